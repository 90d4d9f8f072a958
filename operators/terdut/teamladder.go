package terdut

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/armature-go/armature/component"
	"github.com/armature-go/armature/external"
	"github.com/armature-go/armature/object"
	"github.com/armature-go/armature/operators/terdut/v1alpha1"
	"github.com/armature-go/armature/operators/terdut/wire"
)

// syncLadder replaces the ladder if it differs, or if the server cannot show it.
func (c apiClient) syncLadder(ctx context.Context, spec *v1alpha1.Escalation) error {
	desired, err := convertLadder(spec)
	if err != nil {
		return err
	}
	live := &wire.LadderSpec{}
	if c.teamID != 0 {
		if err = c.call(ctx, wire.GetLadder, nil, live); isRouteMissing(err) {
			live = nil
		} else if err != nil {
			return err
		}
	}
	for live == nil || !isSameLadder(desired, *live) { // each further round has one user less
		action := component.Action{Op: object.OpUpdated, Kind: partLadder, Reason: "EscalationApplied", Message: "the ladder of the spec replaces that of the server"}
		err := c.Change(action, func() error { return c.call(ctx, wire.PutLadder, desired, nil) })
		user, unknown := findUnknownUser(err, desired)
		switch {
		case !unknown:
			return err
		case user == "" || spec.UnknownUserPolicy != "Skip":
			return explainError(err, external.Rejected, reasonUnknownUser, time.Minute, "the previous ladder stays active; have the user sign in once, or correct spec.escalation")
		}
		c.Warn(string(reasonUnknownUser), fmt.Sprintf("the ladder leaves out %q until that user has signed in once", user))
		removeUser(desired.Levels, user)
	}
	return nil
}

func convertLadder(spec *v1alpha1.Escalation) (wire.LadderSpec, error) {
	ladder := wire.LadderSpec{Levels: []wire.Level{}}
	if spec == nil {
		return ladder, nil
	}
	ladder.RepeatCount, ladder.FallbackTopic = int(spec.RepeatCount), string(spec.FallbackTopic)
	for i, level := range spec.Levels {
		if err := checkTimeout(fmt.Sprintf("spec.escalation.levels[%d]", i), level.Timeout); err != nil {
			return ladder, err
		}
		out := wire.Level{Timeout: string(level.Timeout)}
		for _, target := range level.Targets {
			out.Targets = append(out.Targets, wire.Target(target))
		}
		ladder.Levels = append(ladder.Levels, out)
	}
	return ladder, nil
}

func isSameLadder(a, b wire.LadderSpec) bool {
	return a.RepeatCount == b.RepeatCount && a.FallbackTopic == b.FallbackTopic && slices.EqualFunc(a.Levels, b.Levels, func(a, b wire.Level) bool {
		return parseTimeout(a.Timeout) == parseTimeout(b.Timeout) && slices.Equal(a.Targets, b.Targets)
	})
}

// findUnknownUser reports whether the server has refused a ladder for a user, and whom it names.
func findUnknownUser(err error, ladder wire.LadderSpec) (user string, unknown bool) {
	e, ok := errors.AsType[*external.Error](err)
	if !ok || e.Code != wire.CodeUnknownUser && (e.Code != "" || e.Status != http.StatusUnprocessableEntity) {
		return "", false
	}
	for _, level := range ladder.Levels {
		for _, target := range level.Targets {
			unknown = unknown || target.Username != ""
			if target.Username != "" && strings.Contains(e.Message, strconv.Quote(target.Username)) {
				user = target.Username
			}
		}
	}
	return user, unknown
}

// removeUser takes a user out of all levels. A level that becomes empty pages whoever is on call.
func removeUser(levels []wire.Level, user string) {
	for i, level := range levels {
		levels[i].Targets = slices.DeleteFunc(level.Targets, func(t wire.Target) bool { return t.Username == user })
		if len(levels[i].Targets) == 0 {
			levels[i].Targets = []wire.Target{{Kind: "oncall"}}
		}
	}
}

// parseTimeout returns 0 for a malformed timeout.
func parseTimeout(timeout string) time.Duration {
	d, _ := time.ParseDuration(timeout)
	return d
}

func checkTimeout(parent string, timeout v1alpha1.Duration) error {
	if parseTimeout(string(timeout)) < time.Minute {
		return &external.Error{Class: external.Rejected, Message: fmt.Sprintf("%s.timeout is %q; write a duration of at least 1m", parent, timeout)}
	}
	return nil
}
