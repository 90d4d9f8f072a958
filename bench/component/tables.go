package main

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/armature-go/armature/bench/measure"
)

// table is one benchmark of this program. The target bench-NAME of the Makefile runs it.
type table struct {
	planes   [][]string // the contenders on each fresh plane, in order
	sizes    []int      // default numbers of owners
	workers  int        // of each contender
	together bool       // the planes measure at the same time, in several rounds
	measure  func(*bench, context.Context, contender, *outcome) error
	format   func(report) []measure.Table
}

var tables = map[string]table{
	"component": {planes: [][]string{{"armature"}, {"independent"}, {"update"}}, workers: 4, measure: (*bench).one, format: report.phases},
	"fleet":     {planes: [][]string{{"armature"}, {"update"}}, sizes: []int{500, 1000, 1500, 2000}, workers: 4, measure: (*bench).fleet, format: report.fleet},
	"burst":     {planes: [][]string{{"armature"}, {"update"}}, sizes: []int{500}, workers: 4, together: true, measure: (*bench).fleet, format: report.burst},
	"scale":     {planes: [][]string{{"armature"}}, sizes: []int{500, 1000, 2500, 5000, 10000}, workers: 4, measure: (*bench).scale, format: report.scale},
	// Armature comes last, when the plane is fullest.
	"flux": {planes: [][]string{{"flux", "flux-nowait", "armature"}}, sizes: []int{1000}, workers: 20, measure: (*bench).fleet, format: report.fleet},
}

// sizes are rising numbers of owners.
type sizes []int

// String implements [flag.Value].
func (s *sizes) String() string {
	return strings.ReplaceAll(strings.Trim(fmt.Sprint([]int(*s)), "[]"), " ", ",")
}

// Set implements [flag.Value].
func (s *sizes) Set(text string) error {
	*s = nil
	last := 0
	for field := range strings.SplitSeq(text, ",") {
		n, err := strconv.Atoi(field)
		if err != nil || n <= last {
			return errors.New("write rising numbers, such as 500,1000")
		}
		*s, last = append(*s, n), n
	}
	return nil
}
