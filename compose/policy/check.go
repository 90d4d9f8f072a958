package policy

import (
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/armature-go/armature/schema"
)

// Check returns what the policy refuses about an object, with paths from its root:
// limits, images, what breaks out of a pod, and requests that do not go with their
// limits, which no policy allows. Pods, and what breaks out of one, are found wherever they
// stand; the row says where else to look.
func (p *Policy) Check(tree map[string]any, row Row) schema.Problems {
	c := checker{policy: p, limits: p.limits(), security: p.security()}
	c.checkReplicas(tree, row)
	for _, at := range row.Resources {
		for _, block := range selectValues(tree, at) {
			c.checkResources(block.value, block.path)
		}
	}
	for _, claim := range row.Claims {
		c.checkClaim(tree, claim)
	}
	for _, at := range row.Contexts {
		for _, context := range selectValues(tree, at) {
			c.checkSecurityContext(context.value, context.path)
		}
	}
	for _, at := range row.Images {
		for _, image := range selectValues(tree, at) {
			c.checkImage(image.value, image.path)
		}
	}
	for _, at := range row.Pods {
		for _, pod := range selectValues(tree, at) {
			spec, _ := pod.value.(map[string]any)
			c.checkResources(spec["resources"], pod.path.Field("resources"))
			c.checkPodFields(spec, pod.path)
		}
	}
	for _, at := range row.HostPaths {
		for _, path := range selectValues(tree, at) {
			c.refuseHostPath(path.path)
		}
	}
	c.guessing = len(row.Pods) == 0
	c.walk(tree, nil)
	c.checkOperatorImage(tree, row)
	return c.problems.Sorted() // some are found by their place and by their name
}

// Notes tell what an object says that no policy can limit, with paths from its root.
func (r Row) Notes(tree map[string]any) schema.Problems {
	var notes schema.Problems
	for _, at := range r.Ungated {
		for _, f := range selectValues(tree, at) {
			notes = append(notes, schema.Problem{
				Code: schema.PolicyUngated, Severity: schema.SeverityNote, Path: f.path,
				Message: "no policy looks at this field, which can run or reach something",
			})
		}
	}
	return notes
}

// checker collects what the policy refuses.
type checker struct {
	policy   *Policy
	limits   Limits
	security Security
	problems schema.Problems
	guessing bool // the values at hand only look like those of a pod
}

const (
	lowerIt  = "lower it, or have the policy changed"
	removeIt = "remove it, or have the policy changed"
)

// hints say what to do about a problem, by its code.
var hints = map[schema.Code]string{
	schema.PolicyReplicas: lowerIt, schema.PolicyCPU: lowerIt, schema.PolicyMemory: lowerIt, schema.PolicyStorage: lowerIt,

	schema.PolicyPrivileged: removeIt, schema.PolicyLinuxCapability: removeIt, schema.PolicyHostProcess: removeIt, schema.PolicyHostNamespace: removeIt,
	schema.PolicyHostPath: removeIt, schema.PolicyHostPort: removeIt, schema.PolicySysctl: removeIt, schema.PolicyProcMount: removeIt,

	schema.ResourceBlock: "change the request or the limit",
}

func (c *checker) report(code schema.Code, at schema.Path, message string) {
	c.problems = append(c.problems, schema.Problem{Code: code, Path: slices.Clone(at), Message: message, Hint: hints[code]})
}

func (c *checker) checkReplicas(tree map[string]any, row Row) {
	if c.limits.Replicas == nil {
		return
	}
	for _, at := range []string{row.Replicas, row.ScalerMin, row.ScalerMax} {
		for _, f := range selectValues(tree, at) {
			if n, ok := f.value.(int64); ok && n > *c.limits.Replicas {
				c.report(schema.PolicyReplicas, f.path, fmt.Sprintf("%d instances are more than the policy's maximum of %d", n, *c.limits.Replicas))
			}
		}
	}
}

// checkResources checks one block of requests and limits.
func (c *checker) checkResources(value any, at schema.Path) {
	block, _ := value.(map[string]any)
	maxima := map[string]struct {
		word  string
		limit *resource.Quantity
		code  schema.Code
	}{
		"cpu":    {"CPU", c.limits.CPU, schema.PolicyCPU},
		"memory": {"memory", c.limits.Memory, schema.PolicyMemory},
	}
	for _, side := range []struct{ field, word string }{{"requests", "request"}, {"limits", "limit"}} {
		amounts := objectField(block, side.field)
		for name, amount := range amounts {
			most := maxima[name]
			c.checkMaximum(amount, most.limit, at.Field(side.field).Field(name), most.code, "the "+side.word+" of "+most.word)
		}
	}
	c.checkRequests(objectField(block, "requests"), objectField(block, "limits"), at)
}

// checkMaximum checks that a value is a quantity, and within the limit unless that is nil.
func (c *checker) checkMaximum(amount any, limit *resource.Quantity, at schema.Path, code schema.Code, what string) {
	if amount == nil || amount == "" {
		return
	}
	text := fmt.Sprint(amount)
	q, err := parseQuantity(strings.TrimSpace(text)) // as the API server does
	if err == nil {
		if limit != nil && q.Cmp(*limit) > 0 {
			c.report(code, at, fmt.Sprintf("%s is %v, and the policy allows at most %s", what, amount, limit.String()))
		}
		return
	}
	message := fmt.Sprintf("%q is not a quantity", text)
	if limit != nil {
		message += ", and the policy allows at most " + limit.String()
	} else if c.guessing || strings.Contains(text, "$") || strings.Contains(text, "{{") {
		return // the kind may have units of its own, or a later step fills in the placeholder
	}
	c.problems = append(c.problems, schema.Problem{Code: schema.ValueFormat, Path: slices.Clone(at), Message: message, Hint: schema.QuantityHint(amount)})
}

// checkRequests checks that requests fit their limits, as the API server does for pods.
func (c *checker) checkRequests(requests, limits map[string]any, at schema.Path) {
	for _, name := range sortedKeys(requests) {
		request, err := parseQuantity(requests[name])
		if err != nil {
			continue
		}
		path := at.Field("requests").Field(name)
		amount, limited := limits[name]
		limit, err := parseQuantity(amount)
		if limited && err != nil {
			continue
		}
		switch {
		case overcommitted(name) && limited && request.Cmp(limit) > 0:
			c.report(schema.ResourceBlock, path, fmt.Sprintf("the request of %s is %v, which is above its limit of %v", name, requests[name], amount))
		case overcommitted(name):
		case !limited:
			c.report(schema.ResourceBlock, path, fmt.Sprintf("%s cannot be shared out twice, so a request of it needs a limit that is the same", name))
		case request.Cmp(limit) != 0:
			c.report(schema.ResourceBlock, path, fmt.Sprintf("%s cannot be shared out twice, so its request of %v has to be its limit, which is %v", name, requests[name], amount))
		}
	}
}

// overcommitted reports whether containers may limit a resource to more than they request.
func overcommitted(name string) bool {
	return slices.Contains([]string{"cpu", "memory", "ephemeral-storage", "storage"}, name)
}

// checkClaim checks the size of a claim against the maximum, and the request in its template, even
// if the size replaces it.
func (c *checker) checkClaim(tree map[string]any, claim Claim) {
	for _, place := range selectValues(tree, claim.At) {
		for _, field := range []string{claim.Size, claim.Request} {
			if field == "" {
				continue
			}
			for _, amount := range selectValues(place.value, field) {
				c.checkMaximum(amount.value, c.limits.Storage, slices.Concat(place.path, amount.path), schema.PolicyStorage, "the claim")
			}
		}
	}
}

func (c *checker) checkImage(value any, at schema.Path) {
	reference, ok := value.(string)
	if !ok || reference == "" {
		return // names no image
	}
	c.problems = append(c.problems, c.policy.CheckImage(reference, slices.Clone(at))...)
}

// checkOperatorImage refuses an object whose operator would choose the image, since no list of
// registries can cover that.
func (c *checker) checkOperatorImage(tree map[string]any, row Row) {
	if len(c.limits.Registries) == 0 || len(row.OperatorImage) == 0 {
		return
	}
	for _, at := range row.OperatorImage {
		for _, f := range selectValues(tree, at) {
			if f.value != "" && f.value != nil {
				return
			}
		}
	}
	c.report(schema.PolicyRegistry, fieldPath(pathBeforeList(row.OperatorImage[0])), "without an image the operator chooses one, and the policy lists the registries that images may come from")
}

// pathBeforeList returns a path up to the first list in it.
func pathBeforeList(path string) string {
	before, _, _ := strings.Cut(path, "[")
	return before
}
