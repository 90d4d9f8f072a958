package terdut

import (
	"cmp"
	"errors"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/armature-go/armature/component"
	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/external"
	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/operators/terdut/v1alpha1"
	"github.com/armature-go/armature/resource"
)

// How long a server may refuse its operator key before that counts as a failure.
const (
	newKeyPatience  = 2 * time.Minute
	rolloutPatience = 10 * time.Minute
)

// consentOf returns what a server shares with other namespaces.
func consentOf(server *v1alpha1.TerdutServer) resource.Consent {
	consent := resource.Consent{Secrets: []string{operatorKeyName(server)}}
	switch allowed := server.Spec.AllowedTeams.Namespaces; {
	case allowed.From == "All":
		consent.Namespaces = &metav1.LabelSelector{}
	case allowed.From == "Selector" && allowed.Selector.Size() > 0: // an empty selector would allow everybody
		consent.Namespaces = allowed.Selector
	}
	return consent
}

func serverNameOf(team *v1alpha1.TerdutTeam) types.NamespacedName {
	return types.NamespacedName{Namespace: cmp.Or(team.Spec.ServerRef.Namespace, team.Namespace), Name: team.Spec.ServerRef.Name}
}

// connection is the way of a team or an alert source to its server.
type connection struct {
	name     types.NamespacedName
	identity *v1alpha1.ServerIdentity // nil if the server is absent or hidden
	absent   bool                     // according to the cache
	api      external.Server
	blocked  error // why the owner must not sync; it never blocks a deletion
}

// resolveServer finds a server and its key, as far as the server consents.
func resolveServer(cfg Config, facts *resource.Facts, owner object.Object, name types.NamespacedName) connection {
	conn := connection{name: name}
	block := func(reason condition.Reason, format string, args ...any) {
		conn.api.Err = &external.Error{Reason: reason, Message: fmt.Sprintf(format, args...), FirstRetry: time.Minute}
		if owner.GetDeletionTimestamp() == nil {
			conn.blocked = &condition.WaitError{Reason: reason, Message: conn.api.Err.Error()}
		}
	}
	server, err := resource.SharedFact(facts, owner, name, consentOf)
	if server != nil {
		conn.identity = &v1alpha1.ServerIdentity{Namespace: name.Namespace, Name: name.Name, UID: server.UID}
		conn.api = describeAPI(cfg, facts, server)
	}
	switch refusal, refused := errors.AsType[*resource.ConsentError](err); {
	case refused && refusal.NamespaceUnreadable:
		block(reasonNamespaceUnreadable, "the operator may not read the labels of namespace %q; allow it to list and watch namespaces", owner.GetNamespace())
	case refused:
		block(reasonRefNotPermitted, "%v; check serverRef, and ask the server's owner about spec.allowedTeams; whatever is on the server keeps working", err)
	case err != nil:
		block(reasonForbidden, "%v", err)
	case server == nil:
		conn.absent = true
		block(reasonServerRefNotFound, "TerdutServer %s does not exist; create it", name)
	case server.DeletionTimestamp != nil && owner.GetDeletionTimestamp() == nil:
		block(reasonWaitingForServer, "TerdutServer %s is being deleted", name)
	case server.Spec.Replicas != nil && *server.Spec.Replicas == 0:
		block(reasonWaitingForServer, "TerdutServer %s is suspended; raise its spec.replicas", name)
	case conn.api.Err != nil && len(owner.GetFinalizers()) == 0: // a server that never starts must not keep the owner
		block(reasonWaitingForServer, "%v", conn.api.Err)
	}
	return conn
}

// describeAPI returns how to call a server, or why that has to wait.
func describeAPI(cfg Config, facts *resource.Facts, server *v1alpha1.TerdutServer) external.Server {
	api := external.Server{URL: serverEndpoint(server), Transport: cmp.Or(cfg.Transport, directTransport), UserAgent: clientUserAgent(), ParseError: parseEnvelope}
	key, found := resource.Fact[*corev1.Secret](facts, types.NamespacedName{Namespace: server.Namespace, Name: operatorKeyName(server)})
	var missing string
	switch {
	case !found || !metav1.IsControlledBy(key, server) || len(key.Data[operatorKeyField]) == 0:
		missing = "operator key"
	case server.Status.ReadyReplicas == 0:
		missing = "ready pod"
	default:
		api.Token, api.TokenGraceUntil = string(key.Data[operatorKeyField]), key.CreationTimestamp.Add(newKeyPatience)
		ready, _ := condition.Find(server.Status.Conditions, component.Ready)
		if until := ready.LastTransitionTime.Add(rolloutPatience); ready.Reason == string(reasonProgressing) && until.After(api.TokenGraceUntil) {
			api.TokenGraceUntil = until
		}
		return api
	}
	api.Err = &external.Error{Class: external.Unavailable, Message: fmt.Sprintf("TerdutServer %s/%s has no %s; its Ready condition says why", server.Namespace, server.Name, missing)}
	return api
}
