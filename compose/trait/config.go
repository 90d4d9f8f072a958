package trait

import (
	"cmp"
	"slices"
	"sync"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/armature-go/armature/compose"
	"github.com/armature-go/armature/compose/internal/property"
	"github.com/armature-go/armature/compose/lint"
	"github.com/armature-go/armature/schema"
)

func objectNameLint(pattern string) compose.Lint {
	return lint.Rule(pattern, "no object can have this name", "use lower case letters, digits, - and .", lint.Fails(validation.IsDNS1123Subdomain))
}

func configMap() handler {
	return handler{
		about: describe("configmap", "a ConfigMap, which the pods can mount or read as environment", property.Fields{
			"target": targetField, "container": containerField, "mountPath": mountPathField, "envFrom": envFromField,
			"name": property.Required(property.String("the name of the ConfigMap")),
			"data": property.Of[tree]("its content; numbers and booleans keep their spelling"),
		}),
		lints: []compose.Lint{
			objectNameLint("name"),
			lint.Rule("data.*", "a ConfigMap cannot have this key", "use letters, digits, -, _ and .", func(v value) bool { return len(validation.IsConfigMapKey(v.Key())) > 0 }),
			lint.Rule("data.*", "this has to be a string, a number or a boolean", "write a file as a block of text after |", func(v value) bool { return v.IsSet() && v.Is("") }),
			lint.Rule("data", "a ConfigMap holds at most 1 MiB", "split it, or put the data into the image", func(v value) bool {
				size := 0
				for _, text := range v.Strings() {
					size += len(text)
				}
				return size > corev1.MaxSecretSize
			}),
		},
		apply: func(c *call) {
			name := c.objectName()
			c.create("v1", "ConfigMap", name, tree{"data": c.dataAsStrings()})
			c.attach(name, tree{"configMap": tree{"name": name}}, tree{"configMapRef": tree{"name": name}})
		},
	}
}

// dataAsStrings returns the property data with numbers and booleans as their author wrote them.
func (c *call) dataAsStrings() tree {
	spellings := sync.OnceValue(func() map[string]string { return c.Trait.Origin.Spellings(schema.At("data")) })
	data := tree{}
	for _, v := range c.Select("data.*") {
		data[v.Key()] = v.Raw()
		if _, isString := v.Raw().(string); !isString {
			data[v.Key()] = cmp.Or(spellings()[v.Key()], v.Text())
		}
		if _, isFloat := v.Raw().(float64); isFloat && spellings()[v.Key()] == "" {
			c.report(schema.ValueType, v.Path(), "this number comes from a profile or a parameter, and may have lost digits", "put it in quotes there")
		}
	}
	return data
}

func secret() handler {
	return handler{
		about: describe("secret", "gives the pods an existing Secret, as files or as environment", property.Fields{
			"target": targetField, "container": containerField, "mountPath": mountPathField, "envFrom": envFromField,
			"secretName": property.Required(property.String("the name of the Secret")),
		}),
		lints: []compose.Lint{
			objectNameLint("secretName"),
			lint.Rule("mountPath?", "the trait has no effect", "set mountPath or envFrom: true", func(v value) bool { return !v.IsSet() && !v.Sibling("envFrom").Is("true") }),
		},
		apply: func(c *call) { c.attachSecret(c.Get("secretName").Text()) },
	}
}

func (c *call) attachSecret(name string) {
	c.attach(name, tree{"secret": tree{"secretName": name}}, tree{"secretRef": tree{"name": name}})
}

func externalSecret() handler {
	remote := property.Fields{
		"key":              property.String("the key in the store; defaults to <namespace>/<secretName>"),
		"property":         property.String("the part of its value; in data it defaults to secretKey"),
		"version":          property.String("the version in the store"),
		"decodingStrategy": property.String("how to decode the value", "Auto", "Base64", "Base64URL", "None"),
	}
	return handler{
		about: describe("external-secret", "an ExternalSecret, whose Secret the pods can mount or read as environment", property.Fields{
			"container": containerField, "mountPath": mountPathField, "envFrom": envFromField,
			"secretName":       property.Required(property.String("the name of the ExternalSecret")),
			"targetSecretName": property.String("the name of the Secret; defaults to secretName"),
			"provider":         property.String("the name of a ClusterSecretStore; replaces secretStoreRef"),
			"refreshInterval":  property.Default("1h", property.String("how often the operator reads the store")),
			"secretStoreRef": property.Object("the store", property.Fields{
				"name": property.String("its name"),
				"kind": property.Default("ClusterSecretStore", property.String("its kind", "ClusterSecretStore", "SecretStore")),
			}),
			"target": property.Default(tree{}, property.Object("how the operator writes the Secret", property.Fields{
				"creationPolicy": property.String("who owns the Secret", "Owner", "Orphan", "Merge", "None"),
				"deletionPolicy": property.String("what happens when the store loses the value", "Delete", "Merge", "Retain"),
				"template":       property.Of[tree]("a template of the Secret"),
			})),
			"data": property.Objects("single keys", property.Fields{
				"secretKey": property.Required(property.String("the key in the Secret")),
				"remoteRef": property.Default(tree{}, property.Object("its source", remote)),
			}),
			"dataFrom":  property.Of[[]tree]("sources of several keys, as in an ExternalSecret"),
			"remoteRef": property.Object("the source of a single key named secretName", remote),
		}),
		lints: []compose.Lint{
			objectNameLint("secretName|targetSecretName"),
			lint.Duration("refreshInterval"),
			lint.Unique("data", "*.secretKey", "another item has this key", nil),
			lint.Rule("secretStoreRef?", "the trait needs a store", "set secretStoreRef.name or provider, here or in the profile",
				func(v value) bool { return !v.Has("name") && !v.Sibling("provider").IsSet() }),
			lint.Rule("data?", "the Secret would be empty", "set data, dataFrom or remoteRef",
				func(v value) bool { return v.Root().Count("data|dataFrom.*") == 0 && !v.Sibling("remoteRef").IsSet() }),
			lint.Rule("remoteRef", "remoteRef excludes data, dataFrom and envFrom", "write it as an item of data",
				func(v value) bool { return v.Root().Count("data|dataFrom") > 0 || v.Sibling("envFrom").Is("true") }),
			lint.Rule("data.*.secretKey", "envFrom needs the name of an environment variable here", "use letters, digits and _, and no digit first",
				func(v value) bool {
					return v.Root().Get("envFrom").Is("true") && len(validation.IsEnvVarName(v.Text())) > 0
				}),
		},
		apply: applyExternalSecret,
	}
}

func applyExternalSecret(c *call) {
	name, spec := c.Get("secretName").Text(), c.pick("refreshInterval", "secretStoreRef", "target", "data", "dataFrom")
	for _, ref := range c.Select("data.*.remoteRef") {
		if ref.Get("property").Raw() == nil { // an empty one means the whole value
			ref.Map()["property"] = ref.Sibling("secretKey").Raw()
		}
	}
	for _, ref := range slices.Concat(c.Select("data.*.remoteRef"), c.Select("remoteRef")) {
		ref.Map()["key"] = cmp.Or(ref.Get("key").Text(), c.Namespace+"/"+name)
	}
	if c.Has("remoteRef") {
		spec["data"] = []any{tree{"secretKey": name, "remoteRef": c.Properties["remoteRef"]}}
	}
	if c.Has("provider") && c.Trait.Properties["secretStoreRef"] == nil { // the author's store beats the profile's provider
		spec["secretStoreRef"] = tree{"name": c.Properties["provider"], "kind": "ClusterSecretStore"}
	}
	target := cmp.Or(c.Get("targetSecretName").Text(), name)
	c.Get("target").Map()["name"] = target
	c.create("external-secrets.io/v1", "ExternalSecret", name, tree{"spec": spec})
	c.attachSecret(target)
}

var keySizes = map[string][]string{"RSA": {"2048", "3072", "4096", "8192"}, "ECDSA": {"256", "384", "521"}}

func certificate() handler {
	issuer := lint.Required("issuerRef?.name")
	h := handler{
		about: describe("certificate", "a Certificate of cert-manager, whose Secret the pods can mount", property.Fields{
			"target": targetField, "container": containerField, "mountPath": mountPathField,
			"secretName":  property.Required(property.String("the name of the Certificate and of its Secret")),
			"dnsNames":    property.Required(property.Strings("the names that it is valid for")),
			"duration":    property.Default("2160h", property.String("how long it is valid")),
			"renewBefore": property.String("how long before its end it is renewed; 360h for the default duration"),
			"issuerRef": property.Reserved(property.Object("the issuer", property.Fields{
				"name": property.String("its name"), "group": property.String("its API group"),
				"kind": property.Default("ClusterIssuer", property.String("its kind")),
			})),
			"privateKey": property.Object("the private key", property.Fields{
				"algorithm":      property.String("its algorithm", "RSA", "ECDSA", "Ed25519"),
				"size":           property.Integer("its size in bits"),
				"encoding":       property.String("its encoding", "PKCS1", "PKCS8"),
				"rotationPolicy": property.String("whether a renewal makes a new one", "Never", "Always"),
			}),
		}),
		rendering: []compose.Lint{issuer},
		lints: []compose.Lint{
			issuer, objectNameLint("secretName"), lint.Required("dnsNames"), hostLint("dnsNames.*"), lint.Duration("duration|renewBefore"),
			lint.Rule("privateKey.size", "the size does not go with the algorithm", "write RSA with 2048, 3072, 4096 or 8192, or ECDSA with 256, 384 or 521",
				func(v value) bool { return !v.Is(keySizes[v.Sibling("algorithm").Text()]...) }),
		},
		apply: func(c *call) {
			name, spec := c.Get("secretName").Text(), c.pick("secretName", "dnsNames", "duration", "renewBefore", "issuerRef", "privateKey")
			if !c.Has("renewBefore") && c.Get("duration").Is("2160h") { // otherwise cert-manager renews after two thirds
				spec["renewBefore"] = "360h"
			}
			c.create("cert-manager.io/v1", "Certificate", name, tree{"spec": spec})
			c.attachSecret(name)
		},
	}
	h.about.Needs = h.about.Type
	return h
}
