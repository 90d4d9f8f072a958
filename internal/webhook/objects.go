package webhook

import (
	"net"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/armature-go/armature/internal/certificate"
	"github.com/armature-go/armature/object"
)

type tree = map[string]any

// timeoutSeconds is how long the API server waits for an admission webhook.
const timeoutSeconds = 10

// objectName returns the name of an object in the operator's namespace.
func (s *Set) objectName(suffix string) string {
	return object.Name(validation.DNS1035LabelMaxLength, strings.ReplaceAll(s.operator, ".", "-")+"-"+suffix)
}

// CertManagerSecret returns the name of the Secret that cert-manager fills.
func (s *Set) CertManagerSecret() string { return s.objectName("webhook-tls") }

func (s *Set) serviceName(a action) string {
	if a == converting {
		return s.objectName("conversion")
	}
	return s.objectName("webhook")
}

func (s *Set) serviceNames() []string {
	var all []string
	for _, r := range s.routes {
		all = append(all, s.serviceName(r.action))
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// configurationName differs between installations of the operator in different namespaces.
func (s *Set) configurationName(settings Settings) string {
	return s.operator + "." + settings.Namespace
}

// hosts returns the names by which the API server reaches the server.
func (s *Set) hosts(settings Settings) []string {
	if settings.URL != "" {
		return []string{settings.parseURL().Hostname()}
	}
	var all []string
	for _, name := range s.serviceNames() {
		all = append(all, name+"."+settings.Namespace+".svc")
	}
	return all
}

// CertificateOptions says which objects an operator writes if it makes its own certificates.
func (s *Set) CertificateOptions(settings Settings) certificate.Options {
	opts := certificate.Options{Secret: types.NamespacedName{Namespace: settings.Namespace, Name: s.objectName("webhook-ca")}, Hosts: s.hosts(settings)}
	for _, r := range s.routes {
		target := certificate.Target{Resource: schema.GroupVersionResource{Group: r.action.group, Version: "v1", Resource: r.action.resource}, Name: s.configurationName(settings)}
		if r.action == converting {
			target.Name = r.resource.String()
		}
		if !slices.Contains(opts.Targets, target) {
			opts.Targets = append(opts.Targets, target)
		}
	}
	return opts
}

// Objects returns the Services, the objects for cert-manager and the webhook configurations that
// the settings need. No namespaces means all.
func (s *Set) Objects(settings Settings, namespaces []string, podLabels map[string]string) []map[string]any {
	var all []tree
	if settings.URL == "" {
		all = s.services(settings, podLabels)
	}
	if settings.CertDir != "" {
		all = append(all, s.certManagerObjects(settings)...)
	}
	for _, a := range []action{defaulting, validating} {
		var webhooks []any
		for _, r := range s.routes {
			if r.action == a {
				webhooks = append(webhooks, s.admissionWebhook(r, settings, namespaces))
			}
		}
		if len(webhooks) > 0 {
			configuration := s.newTarget(a, s.configurationName(settings), settings)
			configuration["webhooks"] = webhooks
			all = append(all, configuration)
		}
	}
	return all
}

// ConversionPatches returns, by name, the fields that the definitions of converted kinds need.
func (s *Set) ConversionPatches(settings Settings) map[string]map[string]any {
	all := map[string]tree{}
	for _, r := range s.routes {
		if r.action == converting {
			patch := s.newTarget(converting, r.resource.String(), settings)
			patch["spec"] = tree{"conversion": tree{
				"strategy": "Webhook", "webhook": tree{"conversionReviewVersions": []any{"v1"}, "clientConfig": s.clientConfig(r, settings)},
			}}
			all[r.resource.String()] = patch
		}
	}
	return all
}

func (s *Set) services(settings Settings, podLabels map[string]string) []tree {
	_, port := settings.listenAddress()
	var all []tree
	for _, name := range s.serviceNames() {
		spec := tree{"selector": podLabels, "ports": []any{tree{"name": "https", "port": 443, "targetPort": port}}}
		if name == s.serviceName(converting) { // a pod needs conversions to fill its caches and become ready
			spec["publishNotReadyAddresses"] = true
		}
		all = append(all, tree{"apiVersion": "v1", "kind": "Service", "metadata": tree{"name": name, "namespace": settings.Namespace}, "spec": spec})
	}
	return all
}

// certManagerObjects returns a long-lived CA and a certificate that it signs, so that renewing the
// certificate does not change the caBundle.
func (s *Set) certManagerObjects(settings Settings) []tree {
	newObject := func(kind, name string, spec tree) tree {
		return tree{"apiVersion": "cert-manager.io/v1", "kind": kind, "metadata": tree{"name": name, "namespace": settings.Namespace}, "spec": spec}
	}
	selfSigned, root, serving := s.objectName("webhook-selfsigned"), s.objectName("webhook-root"), s.CertManagerSecret()
	hostField := "dnsNames"
	if net.ParseIP(settings.parseURL().Hostname()) != nil {
		hostField = "ipAddresses"
	}
	return []tree{
		newObject("Issuer", selfSigned, tree{"selfSigned": tree{}}),
		newObject("Certificate", root, tree{
			"issuerRef": tree{"name": selfSigned}, "secretName": root, "commonName": root, "isCA": true, "duration": "87600h0m0s", "privateKey": tree{"rotationPolicy": "Never"},
		}),
		newObject("Issuer", root, tree{"ca": tree{"secretName": root}}),
		newObject("Certificate", serving, tree{"issuerRef": tree{"name": root}, "secretName": serving, hostField: s.hosts(settings)}),
	}
}

// newTarget returns the type and metadata of an object that gets a caBundle.
func (s *Set) newTarget(a action, name string, settings Settings) tree {
	metadata := tree{"name": name}
	if settings.CertDir != "" {
		metadata["annotations"] = tree{"cert-manager.io/inject-ca-from": settings.Namespace + "/" + s.CertManagerSecret()}
	}
	return tree{"apiVersion": a.group + "/v1", "kind": a.kind, "metadata": metadata}
}

func (s *Set) admissionWebhook(r *route, settings Settings, namespaces []string) tree {
	webhook := tree{
		"name": r.name(), "clientConfig": s.clientConfig(r, settings), "admissionReviewVersions": []any{"v1"},
		"failurePolicy": "Fail", "matchPolicy": "Equivalent", "sideEffects": "None", "timeoutSeconds": timeoutSeconds,
		"matchConditions": []any{tree{"name": "changes-content", "expression": needsAdmission}},
		"rules": []any{tree{
			"apiGroups": []any{r.kind.Group}, "apiVersions": []any{r.kind.Version}, "resources": []any{r.resource.Resource},
			"operations": []any{"CREATE", "UPDATE"}, "scope": "*",
		}},
	}
	if len(namespaces) > 0 {
		webhook["namespaceSelector"] = tree{"matchExpressions": []any{tree{"key": corev1.LabelMetadataName, "operator": "In", "values": namespaces}}}
	}
	return webhook
}

func (s *Set) clientConfig(r *route, settings Settings) tree {
	if settings.URL != "" {
		return tree{"url": settings.URL + "/" + r.name()}
	}
	return tree{"service": tree{"namespace": settings.Namespace, "name": s.serviceName(r.action), "path": "/" + r.name()}}
}
