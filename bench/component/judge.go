package main

import (
	"fmt"
	"time"

	"github.com/armature-go/armature/bench/measure"
)

// textWait is how long Armature puts off a status that differs in text only. Whoever
// takes longer than that to become ready has one more status in between.
const textWait = 5 * time.Second

// judge returns what is wrong with the counts of Armature. Time is never wrong.
func judge(o outcome, n settings) []string {
	var wrong []string
	say := func(where, problem string) {
		if problem != "" {
			wrong = append(wrong, fmt.Sprintf("%s: %s: %s", o.Contender, where, problem))
		}
	}
	for _, r := range o.Rows {
		switch r.Phase {
		case phaseCreate:
			say(r.Phase, created(r.Requests, many))
			say(r.Phase, told(r.Requests, 1, 2+int(r.Wall/textWait)))
		case phaseField:
			say(r.Phase, corrected(r))
		default:
			say(fmt.Sprintf("%s of %d owners", r.Phase, r.Owners), rested(r))
		}
		if least := map[string]int{phaseFull: n.Full, phaseRest: n.Rest, phaseRestart: r.Owners}[r.Phase]; r.Passes < least {
			say(r.Phase, fmt.Sprintf("%d passes of %d", r.Passes, least))
		}
	}
	for _, s := range o.Fleet {
		where := fmt.Sprintf("%d owners", s.All)
		say(where, created(s.Requests, few*s.Owners))
		say(where, told(s.Requests, s.Owners, 2*s.Owners))
		if s.Restart != nil {
			say(where+", "+phaseRestart, rested(s.Restart.Start))
			say(where+", "+phaseRest, rested(s.Restart.Rest))
		}
	}
	return wrong
}

// created says what is wrong with the requests that made so many objects: one write for each, and
// no read but a few, where the next pass is ahead of the cache.
func created(q measure.Requests, objects int) string {
	if q.Reads <= objects/10 && q.Writes == objects && q.DryRuns+q.StatusReads == 0 {
		return ""
	}
	return fmt.Sprintf("%+v, where %d writes create as many objects", q, objects)
}

// told says what is wrong with a number of status writes.
func told(q measure.Requests, least, most int) string {
	if q.StatusWrites >= least && q.StatusWrites <= most {
		return ""
	}
	return fmt.Sprintf("%d status writes, which should be %d to %d", q.StatusWrites, least, most)
}

// corrected says what is wrong with the answer to one changed field.
func corrected(r row) string {
	if q := r.Requests; q.Writes == 1 && q.Sum() == 1+q.StatusWrites && q.StatusWrites <= 2 && r.Changed == 1 {
		return ""
	}
	return fmt.Sprintf("%+v and %d objects changed, where one write of one object and at most two of the status would do", r.Requests, r.Changed)
}

// rested says what is wrong with passes in which nothing is to do.
func rested(r row) string {
	if r.Requests.Sum() == 0 && r.Changed == 0 {
		return ""
	}
	return fmt.Sprintf("%+v and %d objects changed, where nothing was to do", r.Requests, r.Changed)
}
