package main

import (
	"fmt"
	"time"

	"github.com/armature-go/armature/bench/measure"
)

// report is what is written to the file.
type report struct {
	Date       time.Time       `json:"date"`
	Machine    measure.Machine `json:"machine"`
	Settings   settings        `json:"settings"`
	Contenders []outcome       `json:"contenders"`
	Wrong      []string        `json:"wrong,omitempty"`
}

// text is what people read.
func (r report) text() measure.Text {
	s := r.Settings
	flags := "-owners " + s.Owners.String()
	if tables[s.Table].sizes == nil {
		flags = fmt.Sprintf("-creations %d -repeats %d -full %d -rest %d", s.Creations, s.Repeats, s.Full, s.Rest)
	}
	if tables[s.Table].together {
		flags += fmt.Sprint(" -rounds ", s.Rounds)
	}
	if s.Workers != tables[s.Table].workers {
		flags += fmt.Sprint(" -workers ", s.Workers)
	}
	t := measure.Text{
		Facts:  []string{r.Machine.Line(r.Date), fmt.Sprintf("make bench-%s FLAGS='%s'", s.Table, flags)},
		Tables: tables[s.Table].format(r),
		Notes:  []string{fmt.Sprintf("each operator works on up to %d owners at a time", s.Workers)},
	}
	for _, o := range r.Contenders[:len(r.Contenders)/s.Rounds] {
		t.Notes = append(t.Notes, fmt.Sprintf("%s (%s): %s", o.Contender, o.Version, o.Settings))
	}
	return t
}

func micros(d time.Duration, of int) string {
	return measure.Ratio(float64(d)/float64(time.Microsecond), of, 0)
}

// phases is about one owner of twenty objects; requests are those of the whole phase.
func (r report) phases() []measure.Table {
	t := measure.Table{{"contender", "phase", "passes", "µs per pass", "allocations per pass", "ms in all passes", "allocations", "reads", "writes", "status writes", "events", "seconds"}}
	for _, o := range r.Contenders {
		for _, w := range o.Rows {
			q := w.Requests
			t = append(t, []string{
				w.Contender, w.Phase, fmt.Sprint(w.Passes), micros(w.Time, w.Passes), measure.Ratio(float64(w.Mallocs), w.Passes, 0),
				fmt.Sprintf("%.1f", w.Time.Seconds()*1000), fmt.Sprint(w.Mallocs),
				fmt.Sprint(q.Reads + q.StatusReads), fmt.Sprint(q.Writes), fmt.Sprint(q.StatusWrites), fmt.Sprint(q.Events), fmt.Sprintf("%.2f", w.Wall.Seconds()),
			})
		}
	}
	return []measure.Table{t}
}

// scale is about a process that has restarted with so many owners of four objects.
func (r report) scale() []measure.Table {
	t := measure.Table{{"owners", "ms to create each new one", "operator's CPU ms for it", "restart seconds", "restart CPU µs per owner", "requests", "heap MB", "kB per owner", "CPU ms per second at rest"}}
	for _, o := range r.Contenders {
		for _, s := range o.Fleet {
			start, idle := s.Restart.Start, s.Restart.Rest
			t = append(t, []string{
				fmt.Sprint(s.All), measure.Ratio(s.Wall.Seconds()*1000, s.Owners, 1), measure.Ratio(s.CPU.Seconds()*1000, s.Owners, 1),
				fmt.Sprintf("%.1f", start.Wall.Seconds()), micros(start.CPU, s.All),
				fmt.Sprint(start.Requests.Sum() + idle.Requests.Sum()), megabytes(s.Restart.Heap), measure.Ratio((float64(s.Restart.Heap)-float64(o.Empty))/1000, s.All, 1),
				fmt.Sprintf("%.1f", 1000*idle.CPU.Seconds()/idle.Wall.Seconds()),
			})
		}
	}
	return []measure.Table{t}
}

// fleet is about owners of four objects, in steps; CPU and counts are for each new owner.
func (r report) fleet() []measure.Table {
	t := measure.Table{{"contender", "owners", "seconds", "CPU ms", "passes", "reads", "dry runs", "writes", "status writes", "events", "heap MB", "more kB per owner"}}
	for _, o := range r.Contenders {
		before := o.Empty
		t = append(t, []string{o.Contender, "0", "-", "-", "-", "-", "-", "-", "-", "-", megabytes(before), "-"})
		for _, s := range o.Fleet {
			q := s.Requests
			each := func(n int) string { return measure.Ratio(float64(n), s.Owners, 2) }
			t = append(t, []string{
				o.Contender, fmt.Sprint(s.All), fmt.Sprintf("%.1f", s.Wall.Seconds()), measure.Ratio(s.CPU.Seconds()*1000, s.Owners, 1), each(s.Passes),
				each(q.Reads + q.StatusReads), each(q.DryRuns), each(q.Writes),
				each(q.StatusWrites), each(q.Events), megabytes(s.Heap), measure.Ratio((float64(s.Heap)-float64(before))/1000, s.Owners, 1),
			})
			before = s.Heap
		}
	}
	return []measure.Table{t}
}

func megabytes(n uint64) string { return fmt.Sprintf("%.1f", float64(n)/1e6) }
