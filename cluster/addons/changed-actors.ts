/** Applies the changes that users' add-ons make to built-in statecharts. */

import type { AnyStateMachine } from 'xstate';
import type { ChartParts } from '../../actors/addons/addon.ts';
import { findUnreachedStates, findUnusedNames, listChartChanges } from '../../engine/statechart/chart-changes.ts';
import { assertSupported } from '../../engine/statechart/supported-features.ts';
import { childDefinitionsOf } from '../../engine/statechart/xstate/child-definitions.ts';
import { type ActorDefinition, defineActor } from '../../protocol/actor.ts';
import { isUnbound } from '../../protocol/declare-names.ts';
import { closestWord } from '../../protocol/spelling.ts';
import { InputError } from '../../protocol/text/input-error.ts';
import type { UserAddon } from './addon-parts.ts';
import { asOwnCode, guardChange } from './guards/guard-change.ts';

/** A built-in actor as an add-on has changed it. */
export interface ChangedActor {
  readonly addon: string;
  readonly definition: ActorDefinition;
  /** What differs, in words. */
  readonly changes: readonly string[];
}

/** Returns the actors that add-ons change. @throws InputError if a change is wrong, or changes nothing */
export function changedActorsOf(addons: readonly UserAddon[], builtIn: readonly ActorDefinition[]): ChangedActor[] {
  const changed: ChangedActor[] = [];
  for (const { addon, file, files } of addons) {
    for (const [kind, change] of Object.entries(addon.changes ?? {})) {
      const refuse = (what: string, fix: string) => new InputError([{ file, field: `changes.${kind}`, what, fix }]);
      const found = builtIn.find((one) => one.kind === kind);
      if (found === undefined) throw refuse('no built-in actor has this kind', suggestKind(kind, builtIn));
      const original = { ...found, implementations: asOwnCode(found.implementations) };
      const other = changed.find(({ definition }) => definition.kind === kind);
      if (other !== undefined) throw refuse(`${other.addon} changes it already`, 'make both changes in one add-on');
      let parts: ChartParts;
      let definition: ActorDefinition;
      try {
        parts = { ...original, ...change(original) };
        definition = withParts(original, parts);
      } catch (error) {
        throw refuse((error as Error).message, `see the names with troupe generate chart ${kind}`);
      }
      const [unreached] = findUnreachedStates(original.machine, parts.machine);
      if (unreached !== undefined) throw refuse(`no transition leads to the new state ${unreached}`, 'check its name');
      const [unused] = findUnusedNames(original.machine, parts.machine);
      if (unused !== undefined) throw refuse(`the statechart does not use ${unused}`, 'check its name');
      const changes = listChartChanges(original, parts);
      if (changes.length === 0)
        throw refuse('changes nothing', 'return { machine } or { implementations } with a change');
      changed.push({ addon: addon.name, definition: guardChange(definition, files), changes });
    }
  }
  return changed;
}

function suggestKind(kind: string, builtIn: readonly ActorDefinition[]): string {
  const kinds = builtIn.map((one) => one.kind);
  const close = closestWord(kind, kinds);
  return close === undefined ? `the kinds are ${kinds.join(', ')}` : `write ${close}`;
}

/** The engine's short cuts rest on the original statechart, so a changed actor has none. */
function withParts(original: ActorDefinition, { machine, implementations }: ChartParts): ActorDefinition {
  const { nextHop: _nextHop, fastForward: _fastForward, ...rest } = original;
  const definition = defineActor({ ...rest, machine, implementations: stillNeeded(implementations, machine) } as never);
  if (childDefinitionsOf(definition).length > 0) throw new Error('a built-in actor cannot invoke or spawn machines');
  assertSupported(definition);
  return definition;
}

/** Leaves out the implementations of the names that `provide` has given others. */
function stillNeeded(implementations: ChartParts['implementations'], machine: AnyStateMachine): object {
  return Object.fromEntries(
    (['actions', 'guards', 'delays'] as const).map((part) => {
      const provided: Record<string, unknown> = machine.implementations[part];
      const all = Object.entries(implementations[part] ?? {});
      return [part, Object.fromEntries(all.filter(([name]) => !(name in provided) || isUnbound(provided[name])))];
    }),
  );
}
