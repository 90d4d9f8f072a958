package schema

import "slices"

// Code is the class of a problem. Codes are API: people silence and count them. They are
// errors, so that [errors.Is] finds them in [Problems.Err].
type Code string

// Error is the code as it is written.
func (c Code) Error() string { return string(c) }

// What cannot be read.
const (
	FileUnreadable Code = "file.unreadable"
	YAMLSyntax     Code = "yaml.syntax"
	YAMLCycle      Code = "yaml.cycle"
	YAMLLimit      Code = "yaml.limit"
)

// Names of fields.
const (
	FieldDuplicate Code = "field.duplicate"
	FieldCase      Code = "field.case"
	FieldUnknown   Code = "field.unknown"
	FieldRequired  Code = "field.required"
	FieldReserved  Code = "field.reserved"
)

// Values of fields.
const (
	ValueType      Code = "value.type"
	ValueNull      Code = "value.null"
	ValueEnum      Code = "value.enum"
	ValueBound     Code = "value.bound"
	ValueLength    Code = "value.length"
	ValuePattern   Code = "value.pattern"
	ValueFormat    Code = "value.format"
	ValueDuplicate Code = "value.duplicate"
	ValueUnion     Code = "value.union"
	ValueRule      Code = "value.rule"
	ValueInvalid   Code = "value.invalid"
)

// Objects and what is known about their kinds.
const (
	ObjectKind        Code = "object.kind"
	ObjectMetadata    Code = "object.metadata"
	VersionDeprecated Code = "version.deprecated"
	SchemaInvalid     Code = "schema.invalid"
	SchemaUnavailable Code = "schema.unavailable"
	SchemaSource      Code = "schema.source"
)

// Values that are well-formed, and do not mean what they seem to.
const (
	ValueZero        Code = "value.zero-becomes-default"
	ValueEmpty       Code = "value.empty-becomes-default"
	ValueNullIgnored Code = "value.null-ignored"
	FieldRefused     Code = "field.refused"
	ImageRef         Code = "image.reference"
	ResourceBlock    Code = "resources.request"
)

// Documents, their components, and what they become.
const (
	NameDuplicate       Code = "name.duplicate"
	TypeUnknown         Code = "type.unknown"
	TypeMisplaced       Code = "type.misplaced"
	TypeUnhandled       Code = "type.unhandled"
	CapabilityMissing   Code = "capability.missing"
	CapabilityUndefined Code = "capability.undefined"
	LoweringRule        Code = "lowering.rule"
	LoweringLoop        Code = "lowering.loop"
	ObjectDuplicate     Code = "object.duplicate"
	ObjectClaim         Code = "object.claim"
	ObjectScope         Code = "object.scope"
	DependencyCycle     Code = "dependency.cycle"
	ReferenceDangling   Code = "reference.dangling"
	NetworkCutOff       Code = "network.cut-off"
	OperatorRefuses     Code = "operator.refuses"
	DefaultApplied      Code = "default.applied"
	OutputEmpty         Code = "output.empty"
)

// Packages, sources outside of the documents, and delivery.
const (
	ParameterUnknown  Code = "parameter.unknown"
	ParameterMissing  Code = "parameter.missing"
	SourceUnavailable Code = "source.unavailable"
	SourceUnpinned    Code = "source.unpinned"
	ChartInvalid      Code = "chart.invalid"
	DeliveryIgnored   Code = "delivery.ignored"
	DeliveryMoved     Code = "delivery.moved"
	ClusterRefuses    Code = "cluster.refuses"
)

// What the policy of an environment refuses.
const (
	PolicyInvalid         Code = "policy.invalid"
	PolicyReplicas        Code = "policy.replicas"
	PolicyCPU             Code = "policy.cpu"
	PolicyMemory          Code = "policy.memory"
	PolicyStorage         Code = "policy.storage"
	PolicyRegistry        Code = "policy.registry"
	PolicyPrivileged      Code = "policy.privileged"
	PolicyLinuxCapability Code = "policy.linux-capability"
	PolicyHostProcess     Code = "policy.host-process"
	PolicyHostNamespace   Code = "policy.host-namespace"
	PolicyHostPath        Code = "policy.host-path"
	PolicyHostPort        Code = "policy.host-port"
	PolicySysctl          Code = "policy.sysctl"
	PolicyProcMount       Code = "policy.proc-mount"
	PolicyPodField        Code = "policy.pod-field"
	PolicyUngated         Code = "policy.ungated"
	PolicyTraitType       Code = "policy.trait-type"
)

// CodeRow is what is known about one code.
type CodeRow struct {
	Code    Code
	Meaning string // one sentence for the user's documentation
}

// codes is the vocabulary, in the order of the documentation.
var codes = []CodeRow{
	{FileUnreadable, "A file or directory cannot be read."},
	{YAMLSyntax, "The text is no YAML, or says what JSON cannot say."},
	{YAMLCycle, "An alias stands inside of what it repeats."},
	{YAMLLimit, "The text is too long, too deep, or repeats too much of itself by aliases."},
	{FieldDuplicate, "A key stands twice in one object, or is set again by a merge key (`<<`) below it."},
	{FieldCase, "A field is spelt with the wrong case; the API server would drop it."},
	{FieldUnknown, "There is no field of this name; the API server would drop it."},
	{FieldRequired, "A required field is missing, or null."},
	{FieldReserved, "Only the platform may set this field."},
	{ValueType, "The value has the wrong type."},
	{ValueNull, "A list has an item that is null."},
	{ValueEnum, "The value is none of those that are allowed."},
	{ValueBound, "The number is too small, too large, or no multiple of what it has to be."},
	{ValueLength, "The text, list or object is too short or too long."},
	{ValuePattern, "The text does not have the form that a pattern asks for."},
	{ValueFormat, "The text does not have the form that its format asks for, such as a date or a duration."},
	{ValueDuplicate, "A list that is a set, or has keys, holds the same item twice."},
	{ValueUnion, "None of the alternatives fits, or more than one, or one that is excluded."},
	{ValueRule, "A rule of the kind's author is broken; the message is theirs."},
	{ValueInvalid, "The value is refused for a reason that has no code of its own."},
	{ObjectKind, "The document does not say what it is, or there is no such kind or version."},
	{ObjectMetadata, "The name, namespace, labels or other metadata of an object cannot be what they are."},
	{VersionDeprecated, "The version, field or image works today, and is going to be removed."},
	{SchemaInvalid, "The definition of a kind is itself broken."},
	{SchemaUnavailable, "There is no definition of the kind, so that little could be checked."},
	{SchemaSource, "Objects of the kind are checked with this definition (told if it is asked for)."},
	{ValueZero, "A zero or false would be lost by who writes the object back, and a default would take its place."},
	{ValueEmpty, "An empty text is left out, and a default takes its place."},
	{ValueNullIgnored, "A null seems to remove a value that is set elsewhere, and the value stays."},
	{FieldRefused, "The kind has the field, and it cannot be used here."},
	{ImageRef, "An image has no tag and no digest, or the tag latest."},
	{ResourceBlock, "A request for a resource does not go with its limit."},
	{NameDuplicate, "Two documents, components or entries have the same name."},
	{TypeUnknown, "There is no component, trait or policy entry of this type."},
	{TypeMisplaced, "A trait cannot be on a component of this type."},
	{TypeUnhandled, "Traits of this type are defined, and the program cannot carry them out."},
	{CapabilityMissing, "A trait needs what the platform has to supply in its profile, and the profile does not."},
	{CapabilityUndefined, "A profile says something of traits that nobody carries out or defines."},
	{LoweringRule, "A rule that rewrites a component does not do what a rule has to."},
	{LoweringLoop, "The rules that rewrite a component come to no end."},
	{ObjectDuplicate, "Two components make the same object."},
	{ObjectClaim, "Two objects lay claim to what one of them can have, such as a database or the name of a Service."},
	{ObjectScope, "It is not known whether objects of a kind have a namespace, or an object says otherwise."},
	{DependencyCycle, "Components come after each other in a circle, by policy entries or by their tiers."},
	{ReferenceDangling, "An object refers to one that is not in the build."},
	{NetworkCutOff, "A network policy cuts off a declared endpoint, or a connection that the application needs."},
	{OperatorRefuses, "The definition of the kind allows it, but its operator refuses the object, fails on it or misreads it."},
	{DefaultApplied, "Nobody wrote the value, and the policy, a trait or the kind has set it (told if it is asked for)."},
	{OutputEmpty, "The documents hold no object, so nothing was built or checked."},
	{ParameterUnknown, "A value or a placeholder names a parameter that the package does not declare."},
	{ParameterMissing, "A parameter is required or used, and has no value."},
	{SourceUnavailable, "A URL or a chart cannot be read, or its content has another digest than the document expects."},
	{SourceUnpinned, "A download has no digest, so the next build may give other objects."},
	{ChartInvalid, "Helm cannot load or render a chart."},
	{DeliveryIgnored, "A setting or a Helm hook has no effect with this output."},
	{DeliveryMoved, "An object moves to another Kustomization or Application, and the former one may prune it."},
	{ClusterRefuses, "The cluster does not accept an object, or the object belongs to somebody else."},
	{PolicyInvalid, "The policy itself cannot be followed, such as a quantity in it that is none."},
	{PolicyReplicas, "There are more instances than the policy allows."},
	{PolicyCPU, "A request or limit of CPU is above the policy's maximum."},
	{PolicyMemory, "A request or limit of memory is above the policy's maximum."},
	{PolicyStorage, "A claim is above the policy's maximum."},
	{PolicyRegistry, "An image comes from a registry that the policy does not list, or an operator would choose one."},
	{PolicyPrivileged, "A container is privileged."},
	{PolicyLinuxCapability, "A container adds a Linux capability that the policy does not list."},
	{PolicyHostProcess, "A Windows container runs as a process of the host."},
	{PolicyHostNamespace, "A pod uses the network, processes or IPC of its host."},
	{PolicyHostPath, "A pod mounts a directory of its host."},
	{PolicyHostPort, "A container takes a port of its host."},
	{PolicySysctl, "A pod sets a kernel parameter that the policy does not list."},
	{PolicyProcMount, "A container sees all of /proc."},
	{PolicyPodField, "A pod has a field of which it is not known what it allows."},
	{PolicyUngated, "The field runs or reaches something, and no policy can limit it (told with `--strict`)."},
	{PolicyTraitType, "The policy forbids a type of trait, or requires one that is missing."},
}

// Codes returns a copy of the vocabulary, in the order of its documentation.
func Codes() []CodeRow { return slices.Clone(codes) }
