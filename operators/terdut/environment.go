package terdut

import (
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/armature-go/armature/operators/terdut/v1alpha1"
)

// variable is an environment variable that the operator manages. It is left out if it has neither
// a value nor a Secret.
type variable struct {
	name, value string
	secret      v1alpha1.SecretKeyRef
}

func (in *install) listVariables(db *database) []variable {
	spec, oidc, publicURL := in.Spec, in.Spec.OIDC, ""
	if !oidc.Enabled {
		oidc = v1alpha1.OIDC{}
	}
	if spec.Networking.Hostname != "" {
		publicURL = spec.Networking.Scheme + "://" + spec.Networking.Hostname
	}
	return []variable{
		{name: "PGPASSWORD", secret: db.password},
		{name: "PGUSER", secret: db.user},
		{name: "TERDUT_DATABASE_URL", value: db.dsn},
		{name: "TERDUT_LISTEN_ADDR", value: ":" + strconv.Itoa(containerPort)},
		{name: "TERDUT_PUBLIC_URL", value: publicURL},
		{name: "TERDUT_SWEEPER_STALE_AFTER", value: string(spec.Sweeper.StaleAfter)},
		{name: "TERDUT_SWEEPER_ARCHIVE_AFTER", value: string(spec.Sweeper.ArchiveAfter)},
		{name: "TERDUT_NTFY_URL", value: spec.Notify.NtfyURL},
		{name: "TERDUT_NTFY_FALLBACK_TOPIC", value: string(spec.Notify.FallbackTopic)},
		{name: "TERDUT_NTFY_REPEAT_EVERY", value: string(spec.Notify.RepeatEvery)},
		{name: "TERDUT_NTFY_TOKEN", secret: withDefaultKey(spec.Notify.TokenSecretRef, "token")},
		{name: "TERDUT_OIDC_ENABLED", value: strconv.FormatBool(oidc.Enabled)},
		{name: "TERDUT_OIDC_ISSUER", value: oidc.Issuer},
		{name: "TERDUT_OIDC_CLIENT_ID", value: oidc.ClientID},
		{name: "TERDUT_OIDC_CLIENT_SECRET", secret: withDefaultKey(oidc.ClientSecretRef, "client-secret")},
		{name: "TERDUT_OIDC_NAME", value: oidc.Name},
		{name: "TERDUT_OIDC_SCOPES", value: oidc.Scopes},
		{name: "TERDUT_OIDC_ALLOWED_GROUPS", value: strings.Join(oidc.AllowedGroups, ",")},
		{name: "TERDUT_OIDC_ADMIN_GROUP", value: oidc.AdminGroup},
		{name: "TERDUT_OIDC_USERNAME_CLAIM", value: oidc.UsernameClaim},
		{name: "TERDUT_OIDC_EMAIL_CLAIM", value: oidc.EmailClaim},
		{name: "TERDUT_OIDC_GROUPS_CLAIM", value: oidc.GroupsClaim},
		{name: "TERDUT_OIDC_TRUST_EMAIL", value: strconv.FormatBool(oidc.TrustEmail)},
		{name: "TERDUT_SESSION_MAX_AGE", value: string(spec.OIDC.SessionMaxAge)},
		{name: "TERDUT_PASSWORD_LOGIN", value: strconv.FormatBool(spec.PasswordLogin == nil || *spec.PasswordLogin)},
	}
}

// environment is the environment of the server's container.
type environment struct {
	vars    []corev1.EnvVar
	secrets []v1alpha1.SecretKeyRef // that the user has to provide
	ignored []string                // names in extraEnv
}

func (in *install) buildEnvironment(db *database) environment {
	key := v1alpha1.SecretKeyRef{Name: operatorKeyName(in.TerdutServer), Key: operatorKeyField}
	env := environment{vars: []corev1.EnvVar{newSecretVar("TERDUT_OPERATOR_KEY", key)}}
	managed := map[string]bool{}
	for _, v := range in.listVariables(db) {
		managed[v.name] = true
		if v.secret.Name != "" {
			env.vars, env.secrets = append(env.vars, newSecretVar(v.name, v.secret)), append(env.secrets, v.secret)
		} else if v.value != "" {
			env.vars = append(env.vars, corev1.EnvVar{Name: v.name, Value: v.value})
		}
	}
	for _, v := range in.Spec.Pod.ExtraEnv {
		if managed[v.Name] || strings.HasPrefix(v.Name, "TERDUT_DEADMAN_") { // switches belong to teams
			env.ignored = append(env.ignored, v.Name)
		} else {
			env.vars = append(env.vars, v)
		}
	}
	return env
}

func newSecretVar(name string, ref v1alpha1.SecretKeyRef) corev1.EnvVar {
	selector := &corev1.SecretKeySelector{LocalObjectReference: corev1.LocalObjectReference{Name: ref.Name}, Key: ref.Key}
	return corev1.EnvVar{Name: name, ValueFrom: &corev1.EnvVarSource{SecretKeyRef: selector}}
}
