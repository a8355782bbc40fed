// The model for the problems of story/invariants/clients/testing/watch-specification.ts.

package main

import (
	"maps"

	"github.com/anishathalye/porcupine"
)

type event struct {
	Key   string
	Value int
}

type store struct {
	values map[string]int
	// logged is how many of the known events have happened.
	logged int
}

func stepWatched(p problem, state store, op operation) (next []any) {
	before := state.values[op.Key]
	if op.IsUnknown || (op.Is == "read" && before == op.Value) || (op.Is == "watch" && state.logged >= op.Value) {
		next = append(next, state)
	}
	if op.Is != "write" {
		return next
	}
	values := maps.Clone(state.values)
	values[op.Key] = op.Value
	isAtEnd := state.logged == len(p.Log)
	if !isAtEnd && p.Log[state.logged] == (event{op.Key, op.Value}) {
		next = append(next, store{values, state.logged + 1})
	}
	if isAtEnd || before == op.Value || p.MayFollowHidden[state.logged] {
		next = append(next, store{values, state.logged})
	}
	return next
}

func isWatchedRight(p problem) bool {
	model := porcupine.NondeterministicModel{
		Init: func() []any { return []any{store{values: map[string]int{}}} },
		Step: func(state, op, _ any) []any { return stepWatched(p, state.(store), op.(operation)) },
		Equal: func(a, b any) bool {
			return a.(store).logged == b.(store).logged && maps.Equal(a.(store).values, b.(store).values)
		},
	}
	var history []porcupine.Operation
	for _, op := range p.Operations {
		history = append(history, porcupine.Operation{Input: op, Call: op.Start, Return: op.End})
	}
	return p.IsOneLog && porcupine.CheckOperations(model.ToModel(), history)
}
