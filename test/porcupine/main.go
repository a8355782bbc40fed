// Reads one problem of story/invariants/clients/testing/specification.ts from each line, and prints whether Porcupine
// finds it linearizable.
package main

import (
	"encoding/json"
	"fmt"
	"log"
	"os"
	"slices"

	"github.com/anishathalye/porcupine"
)

type operation struct {
	Is, Key       string
	Start, End    int64
	IsUnknown     bool
	Value, Old    int
	Seen, Ignored []int
}

type problem struct {
	Kind       string
	Operations []operation

	// These are only for the kind "watched".
	IsOneLog        bool
	Log             []event
	MayFollowHidden []bool
}

func without(values []int, removed ...int) []int {
	return slices.DeleteFunc(slices.Clone(values), func(value int) bool { return slices.Contains(removed, value) })
}

func isRead(p problem, value int) bool {
	return slices.ContainsFunc(p.Operations, func(op operation) bool {
		return op.Old == value || (slices.Contains(op.Seen, value) && !slices.Contains(op.Ignored, value))
	})
}

// fitsReads tells whether each read has returned the start of a log, or begins with it. A log only grows, so no other
// can become right. Without this, Porcupine tries every order of the appends.
func fitsReads(p problem, entries []int) bool {
	return !slices.ContainsFunc(p.Operations, func(op operation) bool {
		have, seen := without(entries, op.Ignored...), without(op.Seen, op.Ignored...)
		length := min(len(have), len(seen))
		return !slices.Equal(have[:length], seen[:length])
	})
}

// step returns the states that an operation can lead to. Those of a set and of a queue are sorted.
func step(p problem, state []int, op operation) (next []any) {
	kind := p.Kind
	switch {
	case op.Is == "empty":
		if len(state) == 0 {
			next = append(next, state)
		}
	case op.Is == "write" && kind == "register":
		if op.Old == 0 || slices.Equal(state, []int{op.Old}) {
			next = append(next, []int{op.Value})
		}
	case op.Is == "write" && kind == "log":
		// The entries that nobody has read are all alike.
		entry := 0
		if isRead(p, op.Value) {
			entry = op.Value
		}
		if longer := append(slices.Clone(state), entry); fitsReads(p, longer) {
			next = append(next, longer)
		}
	case op.Is == "write":
		longer := append(slices.Clone(state), op.Value)
		slices.Sort(longer)
		next = append(next, longer)
	case kind == "queue" && op.IsUnknown:
		for _, item := range state {
			if !isRead(p, item) {
				next = append(next, without(state, item))
			}
		}
	case kind == "queue":
		next = append(next, without(state, op.Seen...))
	default:
		seen := without(op.Seen, op.Ignored...)
		if kind == "set" {
			slices.Sort(seen)
		}
		if slices.Equal(without(state, op.Ignored...), seen) {
			next = append(next, state)
		}
	}
	// An operation with an unknown outcome ends last, so it can come after all others, and do nothing there.
	if op.IsUnknown && len(next) == 0 {
		next = append(next, state)
	}
	return next
}

func main() {
	for input := json.NewDecoder(os.Stdin); input.More(); {
		var p problem
		if err := input.Decode(&p); err != nil {
			log.Fatal(err)
		}
		if p.Kind == "watched" {
			fmt.Println(isWatchedRight(p))
			continue
		}
		model := porcupine.NondeterministicModel{
			Init:  func() []any { return []any{[]int{}} },
			Step:  func(state, op, _ any) []any { return step(p, state.([]int), op.(operation)) },
			Equal: func(a, b any) bool { return slices.Equal(a.([]int), b.([]int)) },
		}
		var history []porcupine.Operation
		for _, op := range p.Operations {
			// An unknown write that nobody has read can as well never happen. Each would double the search.
			if op.Is == "write" && op.IsUnknown && !isRead(p, op.Value) {
				continue
			}
			history = append(history, porcupine.Operation{Input: op, Call: op.Start, Return: op.End})
		}
		fmt.Println(porcupine.CheckOperations(model.ToModel(), history))
	}
}
