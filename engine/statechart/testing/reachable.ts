/** The search for states that no transition can reach. */

import type { ActorDefinition } from '../../../protocol/actor.ts';
import { compileChart } from '../compile.ts';
import { type CompiledTable, type CompiledTransition, isComplete, type StateNode } from '../compiled-table.ts';
import { entrySet, planStart } from '../microstep.ts';
import { assertSupported } from '../supported-features.ts';

const DONE_PREFIX = 'xstate.done.state.';

/**
 * Lists the ids of the states that are never entered, in document order, whatever the events and guards are.
 *
 * A state is reached when a transition of a reached state enters it. An `onDone` transition counts only if its state
 * can be complete. A transition that follows an unguarded one for the same event does not count.
 */
export function unreachableStates(definition: ActorDefinition): string[] {
  assertSupported(definition);
  const table = compileChart(definition);
  const reached = new Set(planStart(table.root).nodes);
  // Every round adds the states that the transitions of the previous round reach, until there are no new ones.
  for (let before = 0; before < reached.size;) {
    before = reached.size;
    for (const node of [...reached]) enterAll(possibleTransitions(table, node, reached), reached);
  }
  return table.nodes.filter((node) => !reached.has(node)).map(({ id }) => id);
}

function enterAll(transitions: readonly CompiledTransition[], reached: Set<StateNode>): void {
  for (const transition of transitions) for (const node of entrySet([transition]).nodes) reached.add(node);
}

function possibleTransitions(
  table: CompiledTable,
  node: StateNode,
  reached: ReadonlySet<StateNode>,
): CompiledTransition[] {
  const matching = [...node.on].filter(([descriptor]) => canOccur(table, descriptor, reached));
  return [node.always, ...matching.map(([, transitions]) => transitions)].flatMap(upToUnguarded);
}

/** Returns whether an event can occur. Only the done event of a state that cannot be complete is impossible. */
function canOccur(table: CompiledTable, descriptor: string, reached: ReadonlySet<StateNode>): boolean {
  if (!descriptor.startsWith(DONE_PREFIX)) return true;
  const completedState = table.nodes.find(({ id }) => id === descriptor.slice(DONE_PREFIX.length));
  return completedState === undefined || isComplete(completedState, reached);
}

function upToUnguarded(transitions: readonly CompiledTransition[]): readonly CompiledTransition[] {
  const unguarded = transitions.findIndex(({ test }) => test === undefined);
  return unguarded === -1 ? transitions : transitions.slice(0, unguarded + 1);
}
