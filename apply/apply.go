package apply

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/armature-go/armature/condition"
	"github.com/armature-go/armature/internal/fieldset"
	"github.com/armature-go/armature/kind"
	"github.com/armature-go/armature/object"
)

// ComponentLabel is on every applied object; its value is the name of the component that has it.
const ComponentLabel = "armature.dev/component"

// Options tune an [Applier]. The zero value is right for a client that does not read from a cache.
type Options struct {
	APIReader      client.Reader    // reads from the API server; nil means the client itself
	Now            func() time.Time // nil means the system clock
	FormerManagers []string         // field managers that this controller had before, whose fields it takes over
	Kinds          *kind.Table      // nil means [kind.Builtin]
	Minor          int              // minor version of the API server, on which it depends what can be changed; 0 means the newest one known

	// FormerFinalizers are finalizers that this controller used before. They count as its own.
	FormerFinalizers []string

	// AdoptableKinds are the kinds, as Kind or Kind.group, whose objects an owner may take over
	// by its own [AdoptAnnotation]; nil means none.
	AdoptableKinds []string

	// OwnerKinds are the kinds of all owners of this controller; nil means that of the current
	// owner.
	OwnerKinds []schema.GroupVersionKind

	// ListByOwner returns the objects that the client would list by [OwnerIndex], for a cache that can do
	// so without copies. Nil means that the client lists them.
	ListByOwner func(kind schema.GroupVersionKind, owner types.UID) ([]object.Object, error)

	// NoFinalizer keeps the finalizer off the owners of tracked objects, for programs that do not
	// stay to remove it. The objects then outlive their owner.
	NoFinalizer bool

	// UsePatch sends applies with the client's Patch instead of its Apply. They have the same effect, and
	// cost the API server and the caller less.
	UsePatch bool

	Live   client.Reader // Deprecated: use APIReader.
	Former []string      // Deprecated: use FormerManagers.
}

// Applier applies the objects of one controller. It is safe for concurrent use,
// but not for two passes of the same owner at once.
type Applier struct {
	client               client.Client
	apiReader            client.Reader
	listByOwner          func(schema.GroupVersionKind, types.UID) ([]object.Object, error) // nil for none
	now                  func() time.Time
	controller           string
	formerManagers       []string
	formerFinalizers     []string
	kinds                *kind.Table
	serverMinor          int
	records              records
	fieldSets            *fieldset.Cache
	fights               fights
	storageClasses       storageClasses
	ownerLists           ownerLists
	adoptableKinds       []string // kinds
	ownerKinds           []schema.GroupVersionKind
	noFinalizer          bool
	usePatch             bool
	checkedManagedFields atomic.Bool // whether the cache keeps them
}

// New returns an applier for the named controller. The name is part of every field manager, so it must
// not change as long as the objects exist, and may have at most 91 bytes.
func New(c client.Client, controller string, opts Options) *Applier {
	a := &Applier{
		client: c, apiReader: c, now: time.Now, controller: controller, formerManagers: slices.Concat(opts.FormerManagers, opts.Former), kinds: builtin, serverMinor: opts.Minor, //nolint:forbidigo // the system clock is the default
		listByOwner: opts.ListByOwner, fieldSets: &fieldset.Cache{}, adoptableKinds: opts.AdoptableKinds, ownerKinds: opts.OwnerKinds, formerFinalizers: opts.FormerFinalizers, noFinalizer: opts.NoFinalizer,
		usePatch: opts.UsePatch,
	}
	if reader := cmp.Or(opts.APIReader, opts.Live); reader != nil {
		a.apiReader = reader
	}
	if opts.Now != nil {
		a.now = opts.Now
	}
	if opts.Kinds != nil {
		a.kinds = opts.Kinds
	}
	return a
}

// Result says what was done to an object and what it is now.
type Result struct {
	Op           object.Op
	Live         object.Object  // the newest known state, in the Go type of the desired object; nil if there is none
	RequeueAfter time.Duration  // when to apply again, for what no watch reports; 0 if watches suffice
	Ignored      []kind.Ignored // desired changes that the server does not allow
	Notes        []Note         // what could not be honoured, for people; it covers Ignored
	Plan         *Plan          // what a [Planner] would do; nil from an [Applier]

	Outdated bool // the desired state is not applied yet, so that the object may still need what the last one did

	// Deprecated: use RequeueAfter.
	Again time.Duration
}

// Apply brings an object to the desired state, for one component of the owner. Afterwards it has the
// desired fields, the component label and a controller reference to the owner, or what another
// ownership asks for. Fields of others stay. Apply sends nothing if all is so already. It does not
// change the desired object, and adds our finalizer to the owner where a tracked object needs it. Where
// storage grows, it expands the claims of the object, and may delete the object without its pods, with
// a [*condition.WaitError], for the next call to create it again.
//
// A [*condition.WaitError] says that the object cannot exist yet, a [*ContestedError] that somebody
// deletes it each time, a [*condition.InvalidError] that the desired object is wrong, an
// [*OwnerReferenceError] that it may not refer to its owner, a [*ConflictError] that it belongs to
// somebody else, and a [*DeniedError] that a permission is missing. Apart from storage that grows, none
// of them has changed anything.
func (a *Applier) Apply(ctx context.Context, owner object.Object, component string, desired object.Object, options ...object.ApplyOptions) (Result, error) {
	req, err := a.newRequest(ctx, owner, component, desired, options...)
	if err != nil {
		return Result{}, err
	}
	res, err := a.reconcile(ctx, req)
	if isUnreadable(err) {
		if err = a.repairManagedFields(ctx, req.key, err); err == nil {
			res, err = a.reconcile(ctx, req)
		}
		if isUnreadable(err) {
			err = unreadableError(err, req.key)
		}
	}
	if err == nil && req.options.GrowStorage {
		res, err = a.growClaims(ctx, req, res)
	} else if err == nil && req.waitsForClaim != "" {
		err = condition.NewWait(req.waitsForClaim, growingRecheck)
	}
	if err != nil {
		return Result{}, a.addMissingFinalizerPermission(ctx, req, classifyError(err, "patch", req.key))
	}
	a.rememberDigest(req)
	res.Again = res.RequeueAfter
	return res, nil
}

// reconcile applies a request, and remembers the answer until the cache shows it.
func (a *Applier) reconcile(ctx context.Context, req request) (Result, error) {
	cached, err := a.get(ctx, a.client, req.key)
	if err != nil {
		return Result{}, err
	}
	known, err := a.readYourWrites(req.owner.GetUID(), req.key, cached)
	if err != nil {
		return Result{}, err
	}
	var res Result
	if known == nil && a.canCreateUnread(req) {
		res, err = a.createUnread(ctx, req)
	} else {
		res, err = a.createOrUpdate(ctx, req, known)
	}
	if err != nil {
		return Result{}, err
	}
	answered := res.Live != known // by the server
	if res.Live, err = a.convertLike(req.desired, res.Live); err != nil {
		return Result{}, err
	}
	if answered || known == cached {
		a.rememberWrite(req.owner.GetUID(), req.key, cached, res.Live)
	}
	return res, nil
}

// createOrUpdate applies a request to the object as it is known, or as a live read finds it.
func (a *Applier) createOrUpdate(ctx context.Context, req request, existing object.Object) (Result, error) {
	ours, err := a.canUseCached(req, existing)
	if err != nil {
		return Result{}, err
	}
	var res Result
	var last record
	for attempt := range 2 {
		if !ours || attempt > 0 {
			existing, err = a.takeOver(ctx, req)
		}
		switch {
		case err != nil:
		case existing == nil:
			res, err = a.create(ctx, req, last)
		default:
			res, err = a.update(ctx, req, existing)
		}
		if !isObjectReplaced(err) {
			return res, err
		}
		last, _ = a.records.get(req.owner.GetUID(), req.key) // the read was out of date: once more, live
		a.records.remove(req.owner.GetUID(), req.key)
	}
	return Result{}, replacedError(req.key)
}

// canUseCached reports whether an object from the cache shows that the request may be applied to it. If not, a live
// read has to tell, unless it is certain that nothing can be applied now.
func (a *Applier) canUseCached(req request, existing object.Object) (bool, error) {
	if existing == nil {
		return false, a.checkCreationBackoff(req, record{})
	}
	if !a.mayApply(req, existing) {
		if otherController(existing, req.owner) != "" {
			return false, a.conflictError(req, req.key, existing)
		}
		return false, nil
	}
	return ownsByMetadata(req.owner, existing) && !a.needsMigration(req.owner, existing), nil
}

// takeOver returns the object from a live read, with the fields of former managers migrated; nil if there is
// none. It fails if the owner may not have the object.
func (a *Applier) takeOver(ctx context.Context, req request) (object.Object, error) {
	existing, err := a.get(ctx, a.apiReader, req.key)
	if err != nil || existing == nil {
		return nil, err
	}
	restored, err := a.checkAccess(ctx, req, existing)
	if err != nil {
		return nil, err
	}
	if !ownsByMetadata(req.owner, existing) {
		if err := a.ensureOwnerExists(ctx, req.owner, req.ownerKey); err != nil {
			return nil, err
		}
	}
	if restored || a.needsMigration(req.owner, existing) {
		return a.migrateManagers(ctx, req.key, existing, a.migrationTo(req.owner, existing))
	}
	return existing, nil
}

// checkAccess fails if the request may not be applied to a live object. It reports whether the object was
// restored from a backup, for an owner that is gone.
func (a *Applier) checkAccess(ctx context.Context, req request, existing object.Object) (restored bool, err error) {
	if a.mayApply(req, existing) || a.mayAdopt(req, existing) {
		return false, nil
	}
	if restored, err = a.isRestored(ctx, req, existing); err == nil && !restored {
		err = a.conflictError(req, req.key, existing)
	}
	return restored, err
}

// create applies an object that does not exist. Last is the record of one that somebody else has deleted, if
// there was any.
func (a *Applier) create(ctx context.Context, req request, last record) (Result, error) {
	if err := a.checkCreationBackoff(req, last); err != nil {
		return Result{}, err
	}
	if err := a.ensureFinalizerIfTracked(ctx, req); err != nil {
		return Result{}, err
	}
	d, err := a.decide(ctx, req, nil)
	if err != nil {
		return Result{}, err
	}
	if d, err = d.withGenerated(req); err != nil {
		return Result{}, err
	}
	live, err := a.sendCreation(ctx, req, d)
	if apierrors.IsForbidden(err) {
		err = classifyError(err, "create", req.key)
	}
	if err != nil {
		return Result{}, err
	}
	a.countCreation(req, last)
	return a.recordResult(ctx, req, d, d.op, live)
}

// update applies a request to an object that is the owner's, unless that would change nothing.
func (a *Applier) update(ctx context.Context, req request, existing object.Object) (Result, error) {
	if existing.GetDeletionTimestamp() != nil {
		return Result{}, terminatingError(req.key)
	}
	if err := a.ensureFinalizerIfTracked(ctx, req); err != nil {
		return Result{}, err
	}
	fight := a.getFight(req.owner, req.key, object.OpUpdated)
	why, later := a.findReapplyCause(req, fight)
	upToDate, err := a.isUpToDate(ctx, req, existing)
	if err != nil {
		return Result{}, err
	}
	if upToDate || later {
		rec, _ := a.records.get(req.owner.GetUID(), req.key)
		res := a.newResult(req, object.OpNone, existing, rec.ignored)
		res.Outdated = !upToDate && why == renderedOtherwise
		return res, nil
	}
	if existing, err = a.rereadIfUnsure(ctx, req, existing, fight); err != nil {
		return Result{}, err
	}
	d, err := a.decide(ctx, req, existing)
	if err != nil {
		return Result{}, err
	}
	if d.op == object.OpDeleted {
		return Result{}, a.deleteToRecreate(ctx, req, d)
	}
	if req.options.Ownership == object.Tracked { // whose marks may be out of date in the cache
		if err := a.ensureOwnerExists(ctx, req.owner, req.ownerKey); err != nil {
			return Result{}, err
		}
	}
	if d, err = d.withGenerated(req); err != nil {
		return Result{}, err
	}
	live, err := a.send(ctx, req, d)
	if apierrors.IsInvalid(err) && !isObjectReplaced(err) && d.precedingOwner == "" {
		live, err = a.repair(ctx, req, d, err)
	}
	if err != nil {
		return Result{}, err
	}
	if a.isUnchanged(req, existing, live) {
		return a.recordResult(ctx, req, d, object.OpNone, live)
	}
	if why != "" {
		a.countUpdate(req, d, why, live)
	}
	return a.recordResult(ctx, req, d, d.op, live)
}

// rereadIfUnsure returns the object from a live read where the cache is not enough: for a value that seems to
// be missing, and for who wrote the object.
func (a *Applier) rereadIfUnsure(ctx context.Context, req request, existing object.Object, current fight) (object.Object, error) {
	missing, err := req.missesGeneratedValue(existing)
	if err != nil || !missing && !current.isNearThreshold() {
		return existing, err
	}
	live, err := a.get(ctx, a.apiReader, req.key)
	if err == nil && (live == nil || live.GetUID() != existing.GetUID()) {
		err = replacedError(req.key)
	}
	return live, err
}

// deleteToRecreate deletes an object that cannot be changed as desired, so that the next pass creates it
// again.
func (a *Applier) deleteToRecreate(ctx context.Context, req request, d decision) error {
	if _, err := a.Delete(ctx, req.owner, req.desired); err != nil {
		return err
	}
	return &condition.WaitError{Message: fmt.Sprintf("%s is recreated, because %s cannot be changed", req.key.Short(), d.payload.ignored[0].Path)}
}

// recordResult stores the server's answer to a decision in the record, and returns it as the result.
func (a *Applier) recordResult(ctx context.Context, req request, d decision, op object.Op, live object.Object) (Result, error) {
	if err := a.recordAnswer(ctx, req, d.payload, live); err != nil {
		return Result{}, err
	}
	return a.newResult(req, op, live, d.payload.ignored), nil
}

// newResult returns the result for an object that exists.
func (a *Applier) newResult(req request, op object.Op, live object.Object, ignored []kind.Ignored) Result {
	notes, again := a.fightNotes(req.owner, req.key)
	return Result{Op: op, Live: live, RequeueAfter: shorterDelay(a.requeueAfter(req), again), Ignored: ignored, Notes: append(ignoredNotes(ignored, req.options.Secrets), notes...)}
}
