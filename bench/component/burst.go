package main

import (
	"fmt"
	"math"
	"time"

	"github.com/armature-go/armature/bench/measure"
)

// burstMeasures are the rows of the table burst.
var burstMeasures = []struct {
	name string
	of   func(outcome) time.Duration
}{
	{"until all are Ready", outcome.wall},
	{"CPU of the operator", outcome.operatorCPU},
	{"CPU of the plane", func(o outcome) time.Duration { return o.PlaneCPU }},
	{"CPU of both", func(o outcome) time.Duration { return o.PlaneCPU + o.operatorCPU() }},
}

func (o outcome) wall() (sum time.Duration) {
	for _, s := range o.Fleet {
		sum += s.Wall
	}
	return sum
}

func (o outcome) operatorCPU() (sum time.Duration) {
	for _, s := range o.Fleet {
		sum += s.CPU
	}
	return sum
}

// burst compares the first contender with the last one, round by round.
func (r report) burst() []measure.Table {
	rounds := r.Settings.Rounds
	n := len(r.Contenders) / rounds
	t := measure.Table{{"seconds", r.Contenders[0].Contender, r.Contenders[n-1].Contender, "difference", "standard error", "rounds with less"}}
	for _, m := range burstMeasures {
		var first, last, percent []float64
		less := 0
		for round := range rounds {
			a, b := m.of(r.Contenders[round*n]).Seconds(), m.of(r.Contenders[round*n+n-1]).Seconds()
			if first, last, percent = append(first, a), append(last, b), append(percent, 100*(a/b-1)); a < b {
				less++
			}
		}
		t = append(t, []string{
			m.name, fmt.Sprintf("%.2f", mean(first)), fmt.Sprintf("%.2f", mean(last)),
			fmt.Sprintf("%+.1f%%", mean(percent)), formatStandardError(percent), fmt.Sprintf("%d of %d", less, rounds),
		})
	}
	return []measure.Table{t}
}

func mean(values []float64) (sum float64) {
	for _, v := range values {
		sum += v
	}
	return sum / float64(len(values))
}

// formatStandardError returns the standard error of the mean of percentages.
func formatStandardError(percent []float64) string {
	n, m, squares := float64(len(percent)), mean(percent), 0.0
	if n < 2 {
		return "-"
	}
	for _, v := range percent {
		squares += (v - m) * (v - m)
	}
	return fmt.Sprintf("%.1f%%", math.Sqrt(squares/(n-1)/n))
}
