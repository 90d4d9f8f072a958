package apply

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	kresource "k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/kind"
	"github.com/armature-go/armature/object"
)

// Claims have no reference to the owner, so that no watch reports their changes.
const (
	growingRecheck = 5 * time.Second // when to look again at claims that grow
	blockedRecheck = time.Minute     // when to look again at claims that cannot grow yet
)

// growClaims requests the desired size for the claims of a set that was applied, and then deletes the
// set without its pods, so that a later pass recreates it with the desired claim templates. It reads
// from the cluster what is left to do, so that any process can continue after any step.
func (a *Applier) growClaims(ctx context.Context, req request, res Result) (Result, error) {
	g, err := a.planClaims(ctx, req, res.Live)
	if err != nil {
		return Result{}, err
	}
	res.Notes = append(res.Notes, g.notes()...)
	res.RequeueAfter = shorterDelay(res.RequeueAfter, g.requeueAfter)
	for _, c := range g.toResize {
		if _, err := a.resizeClaim(ctx, c.claim, c.to); err != nil {
			return Result{}, err
		}
		res.RequeueAfter = shorterDelay(res.RequeueAfter, time.Second) // to see the claim grow
	}
	switch {
	case req.waitsForClaim != "":
		return Result{}, condition.NewWait(req.waitsForClaim, growingRecheck)
	case !g.recreate || g.incomplete:
		return res, nil
	}
	return a.deleteOrphaningPods(ctx, req, res)
}

// growth is what there is to do about the sizes of a set's claims, and to report.
type growth struct {
	toResize     []resize // claims whose request can change now
	incomplete   bool     // some claim does not request the desired size yet
	recreate     bool     // the set has to be recreated, once no claim is incomplete
	requeueAfter time.Duration

	templates []claimTemplate
	ignored   []kind.Ignored // what else cannot be changed

	shrunk, stuck, resized, refused, growing, next, failed, stays, going []string // texts for notes
}

// resize is a claim and the size that it should have.
type resize struct {
	claim *corev1.PersistentVolumeClaim
	to    kresource.Quantity
}

// planClaims compares the desired sizes with those of the set and its claims. It changes nothing.
func (a *Applier) planClaims(ctx context.Context, req request, existing object.Object) (growth, error) {
	p, err := a.newPayload(req, existing)
	if err != nil {
		return growth{}, err
	}
	set, err := runtime.DefaultUnstructuredConverter.ToUnstructured(existing)
	if err != nil {
		return growth{}, err
	}
	g := growth{templates: p.templates, ignored: p.ignored}
	labels, _, err := unstructured.NestedStringMap(set, "spec", "selector", "matchLabels")
	if err != nil {
		return growth{}, err
	}
	if len(labels) == 0 {
		g.refused = append(g.refused, "its claims stay as they are, because its selector has no matchLabels to tell them by")
		return g, nil
	}
	claims, terminating, err := a.listClaims(ctx, req.key, labels, g.templates)
	if err != nil {
		return growth{}, err
	}
	for _, name := range terminating {
		g.going = append(g.going, fmt.Sprintf("claim %s is being deleted, and a pod that needs it waits for another one", name))
		g.requeueAfter = shorterDelay(g.requeueAfter, growingRecheck)
	}
	var begin []string
	for _, template := range g.templates {
		tooLarge, err := a.checkClaims(ctx, &g, template, claims[template.name])
		if err != nil {
			return growth{}, err
		}
		switch order := template.desired.Cmp(template.live); {
		case order > 0:
			g.recreate = true
			begin = append(begin, fmt.Sprintf("new claims of %s begin with %s and grow to %s", template.name, &template.live, &template.desired))
		case order < 0 && tooLarge:
			g.shrunk = append(g.shrunk, fmt.Sprintf("%s stays %s; %s is desired", template.name, &template.live, &template.desired))
		case order < 0:
			g.recreate = true
			begin = append(begin, fmt.Sprintf("new claims of %s request %s instead of %s", template.name, &template.live, &template.desired))
		}
	}
	if g.recreate {
		against, err := a.whyNotRecreate(ctx, req, &g, existing, set)
		if err != nil {
			return growth{}, err
		}
		if against != "" {
			g.stays = append(begin, against)
		}
	}
	if age := a.now().Sub(existing.GetCreationTimestamp().Time); age < maxCacheLag { // the set before this one may have made claims that the cache does not show yet
		g.requeueAfter = shorterDelay(g.requeueAfter, min(maxCacheLag-age, maxCacheLag))
	}
	return g, nil
}

// whyNotRecreate says what keeps a set from being recreated with resized templates, apart from its
// claims.
func (a *Applier) whyNotRecreate(ctx context.Context, req request, g *growth, existing object.Object, set map[string]any) (string, error) {
	g.recreate = false
	switch {
	case len(g.refused) > 0: // which has its own note
		return "", nil
	case len(g.shrunk) > 0:
		return "the set is not recreated with smaller claims", nil
	case len(g.ignored) > 0:
		return fmt.Sprintf("the set is not recreated while %s is desired otherwise, too", g.ignored[0].Path), nil
	case hasPartitionedRollout(set):
		return "the set is not recreated while a partition holds back a rollout", nil
	}
	v, err := a.checkRecreation(ctx, req, existing)
	switch {
	case err != nil:
		return "", err
	case v == nil:
		g.requeueAfter = shorterDelay(g.requeueAfter, conflictRetry)
	case v.blocked != "":
		if !v.until.IsZero() {
			g.requeueAfter = shorterDelay(g.requeueAfter, blockedRecheck)
		}
		return v.blocked, nil
	default:
		g.recreate = true
	}
	g.next = append(g.next, "its claim templates follow, for which it is recreated while its pods go on running")
	return "", nil
}

// planGrowth adds to a plan what becomes of the claims of a set, and of the set itself.
func (a *Applier) planGrowth(ctx context.Context, req request, p Plan, existing object.Object) (Plan, error) {
	g, err := a.planClaims(ctx, req, existing)
	if err != nil {
		return Plan{}, err
	}
	p.Notes = append(p.Notes, g.notes()...)
	for _, template := range g.templates {
		if g.recreate && template.desired.Cmp(template.live) != 0 {
			path := fmt.Sprintf("%s[metadata.name=%s].%s", strings.Join(kind.ClaimTemplates(req.key.GVK.GroupKind()), "."), template.name, strings.Join(sizePath, "."))
			p.Changes = append(p.Changes, FieldChange{Path: path, Old: template.live.String(), New: template.desired.String(), Reason: "it is recreated once all its claims are as large; its pods go on running"})
		}
	}
	if len(p.Changes)+len(g.toResize) > 0 {
		p.Op = object.OpUpdated
	}
	return p, nil
}

// checkClaims decides what to do about the claims of a template, and reports whether one with a
// volume goes on requesting more than is desired.
func (a *Applier) checkClaims(ctx context.Context, g *growth, template claimTemplate, claims []*corev1.PersistentVolumeClaim) (tooLarge bool, err error) {
	for _, claim := range claims {
		if claim.Spec.Resources.Requests.Storage().Cmp(template.desired) > 0 {
			lowered := a.planLowering(g, template, claim)
			tooLarge = tooLarge || !lowered && claim.Status.Phase != corev1.ClaimPending
		} else if err := a.checkClaim(ctx, g, template, claim); err != nil {
			return false, err
		}
	}
	return tooLarge, nil
}

// loweringSince is the minor version from which every API server lets a claim lower its request.
const loweringSince = 34

// planLowering decides what to do about a claim that requests more than is desired, and reports
// whether it lowers the request. It lowers only requests that came from us or from the template.
func (a *Applier) planLowering(g *growth, template claimTemplate, claim *corev1.PersistentVolumeClaim) bool {
	asked, has := claim.Spec.Resources.Requests.Storage(), claim.Status.Capacity.Storage()
	ours := asked.Cmp(template.live) == 0 || claim.Annotations[requestedAnnotation] == asked.String()
	expanding := claim.Status.Phase == corev1.ClaimBound && has.Cmp(*asked) < 0
	lowerable := ours && expanding && (a.serverMinor == 0 || a.serverMinor >= loweringSince)
	switch {
	case lowerable && template.desired.Cmp(*has) > 0:
		g.incomplete = true
		g.toResize = append(g.toResize, resize{claim, template.desired})
		g.growing = append(g.growing, fmt.Sprintf("claim %s grows from %s to %s instead of %s", claim.Name, has, &template.desired, asked))
		return true
	case lowerable:
		g.stuck = append(g.stuck, fmt.Sprintf("claim %s requests %s, which can only be lowered to more than its capacity of %s", claim.Name, asked, has))
		g.requeueAfter = shorterDelay(g.requeueAfter, growingRecheck)
	case claim.Status.Phase == corev1.ClaimPending:
		g.stuck = append(g.stuck, fmt.Sprintf("claim %s requests %s and cannot change while it is not bound; delete it and its pod to get one of %s", claim.Name, asked, &template.desired))
		g.requeueAfter = shorterDelay(g.requeueAfter, blockedRecheck)
	case asked.Cmp(template.live) > 0:
		g.resized = append(g.resized, fmt.Sprintf("claim %s has %s; %s is desired", claim.Name, asked, &template.desired))
	}
	return false
}

// checkClaim decides what to do about a claim that requests the desired size or less.
func (a *Applier) checkClaim(ctx context.Context, g *growth, template claimTemplate, claim *corev1.PersistentVolumeClaim) error {
	asked := claim.Spec.Resources.Requests[corev1.ResourceStorage]
	has := claim.Status.Capacity[corev1.ResourceStorage]
	switch order := asked.Cmp(template.desired); {
	case claim.Status.Phase != corev1.ClaimBound && order < 0:
		g.incomplete = true
		g.growing = append(g.growing, fmt.Sprintf("claim %s grows from %s to %s once it is bound", claim.Name, &asked, &template.desired))
		g.requeueAfter = shorterDelay(g.requeueAfter, growingRecheck)
	case order < 0:
		g.incomplete = true
		why, err := a.expansionProblem(ctx, claim.Spec.StorageClassName)
		if err != nil {
			return err
		}
		if why != "" {
			g.refused = append(g.refused, fmt.Sprintf("claim %s stays %s; %s is desired, and %s", claim.Name, &asked, &template.desired, why))
			g.requeueAfter = shorterDelay(g.requeueAfter, blockedRecheck)
			return nil
		}
		g.toResize = append(g.toResize, resize{claim, template.desired})
		g.growing = append(g.growing, fmt.Sprintf("claim %s grows from %s to %s", claim.Name, &asked, &template.desired))
	case claim.Status.Phase == corev1.ClaimBound && has.Cmp(asked) < 0:
		g.noteResizing(claim, has, asked)
	}
	return nil
}

// noteResizing reports on a claim that has requested the desired size and does not have it yet.
func (g *growth) noteResizing(claim *corev1.PersistentVolumeClaim, has, asked kresource.Quantity) {
	trouble, said := resizeProblem(claim)
	text := fmt.Sprintf("claim %s grows from %s to %s", claim.Name, &has, &asked)
	if said != "" {
		text += " (" + said + ")"
	}
	if trouble {
		g.failed = append(g.failed, fmt.Sprintf("claim %s does not grow from %s to %s: %s", claim.Name, &has, &asked, said))
		g.requeueAfter = shorterDelay(g.requeueAfter, blockedRecheck)
		return
	}
	g.growing = append(g.growing, text)
	g.requeueAfter = shorterDelay(g.requeueAfter, growingRecheck)
}

// resizing holds the conditions by which a claim reports on its expansion, and whether they mean
// trouble.
var resizing = map[corev1.PersistentVolumeClaimConditionType]bool{
	corev1.PersistentVolumeClaimControllerResizeError:   true,
	corev1.PersistentVolumeClaimNodeResizeError:         true,
	corev1.PersistentVolumeClaimFileSystemResizePending: false,
}

// infeasible are the states of a claim whose expansion Kubernetes has given up.
var infeasible = []corev1.ClaimResourceStatus{corev1.PersistentVolumeClaimControllerResizeInfeasible, corev1.PersistentVolumeClaimNodeResizeInfeasible}

// resizeProblem returns what a claim reports on its expansion, and whether that is a problem.
func resizeProblem(claim *corev1.PersistentVolumeClaim) (trouble bool, said string) {
	for _, c := range claim.Status.Conditions {
		bad, known := resizing[c.Type]
		if !known || c.Status != corev1.ConditionTrue || trouble {
			continue
		}
		trouble, said = bad, strings.TrimSuffix(string(c.Type)+": "+c.Message, ": ")
	}
	if state := claim.Status.AllocatedResourceStatuses[corev1.ResourceStorage]; !trouble && slices.Contains(infeasible, state) {
		return true, string(state)
	}
	return trouble, said
}

// notes returns the texts as notes, by reason.
func (g *growth) notes() []Note {
	var notes []Note
	for _, n := range []struct {
		note Note
		said []string
		end  string
	}{
		{Note{Reason: "StorageShrinkRefused"}, g.shrunk, ", and claims cannot shrink"},
		{Note{Reason: "StorageShrinkRefused"}, g.stuck, ""},
		{Note{Reason: "ExternallyResized"}, g.resized, ", and claims cannot shrink"},
		{Note{Reason: "StorageGrowthRefused"}, g.refused, ""},
		{Note{Reason: "StorageGrowthFailed"}, g.failed, ""},
		{Note{Reason: "ClaimTemplatesStay"}, g.stays, ""},
		{Note{Reason: "StorageGrowing", Progress: true}, g.growing, ""},
		{Note{Reason: "StorageGrowing", Progress: true}, g.next, ""},
		{Note{Reason: "ClaimsTerminating", Progress: true}, g.going, ""},
	} {
		if len(n.said) > 0 {
			n.note.Message = joinLimited(n.said) + n.end
			notes = append(notes, n.note)
		}
	}
	return notes
}

// mostNamed limits the claims that one message names.
const mostNamed = 5

// joinLimited joins the first texts and counts the others.
func joinLimited(texts []string) string {
	if more := len(texts) - mostNamed; more > 0 {
		return strings.Join(texts[:mostNamed], "; ") + fmt.Sprintf("; and %d more", more)
	}
	return strings.Join(texts, "; ")
}

// shorterDelay returns the shorter of two delays; 0 is none.
func shorterDelay(a, b time.Duration) time.Duration {
	if a == 0 || b != 0 && b < a {
		return b
	}
	return a
}

// replicasPath leads to the number of pods of a set.
var replicasPath = []string{"spec", "replicas"}

// limitReplicas lowers the replicas in the tree of a request whose storage grows, and returns the reason: no
// pod may come back while its old claim is being deleted. It would start with old data or, as the StatefulSet
// controller does not look again once the claim is gone, not at all.
func (a *Applier) limitReplicas(ctx context.Context, req request) (why string, err error) {
	path := kind.ClaimTemplates(req.key.GVK.GroupKind())
	if path == nil || req.options.Ownership == object.Shared {
		return "", &condition.InvalidError{Field: req.key.Short(), Problem: "its storage cannot grow: only an object that makes claims, and is not shared, can be recreated without its pods", Fix: "leave out GrowStorage"}
	}
	yielded, _ := req.yielded()
	desired, found, _ := unstructured.NestedInt64(req.tree, replicasPath...)
	if !found || slices.ContainsFunc(yielded, func(p object.Path) bool { return p.String() == strings.Join(replicasPath, ".") }) {
		return "", nil
	}
	existing, err := a.get(ctx, a.client, req.key)
	if err != nil || existing == nil { // it may have been deleted to be recreated while its pods run, and fewer replicas would delete some
		return "", err
	}
	has, err := readReplicas(existing)
	if err != nil || desired <= has {
		return "", err
	}
	var templates []claimTemplate
	for _, template := range listAt(req.tree, path) {
		templates = append(templates, claimTemplate{name: templateName(template)})
	}
	labels, _, _ := unstructured.NestedStringMap(req.tree, "spec", "selector", "matchLabels")
	_, terminating, err := a.listClaims(ctx, req.key, labels, templates)
	if err != nil {
		return "", err
	}
	first, _, _ := unstructured.NestedInt64(req.tree, "spec", "ordinals", "start")
	can, until := desired, ""
	for _, claim := range terminating {
		ordinal, err := strconv.ParseInt(claim[strings.LastIndexByte(claim, '-')+1:], 10, 64)
		if n := ordinal - first; err == nil && n >= has && n < can {
			can, until = n, claim
		}
	}
	if can == desired {
		return "", nil
	}
	why = fmt.Sprintf("%s has %d of %d pods until claim %s is deleted", req.key.Short(), can, desired, until)
	return why, unstructured.SetNestedField(req.tree, can, replicasPath...)
}

func readReplicas(obj object.Object) (int64, error) {
	if set, ok := obj.(*appsv1.StatefulSet); ok && set.Spec.Replicas != nil { // converting all of it is slow
		return int64(*set.Spec.Replicas), nil
	}
	tree, err := runtime.DefaultUnstructuredConverter.ToUnstructured(obj)
	replicas, _, _ := unstructured.NestedInt64(tree, replicasPath...)
	return replicas, err
}
