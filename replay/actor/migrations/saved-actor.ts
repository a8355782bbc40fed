/** Migrates what an earlier release recorded of an actor when it is read, so that actors know only today's state. */

import { type ComponentConfigs, type Components, componentsOf, parseSettings } from '../../../cluster/components.ts';
import type { SavedActor } from '../../../engine/core/saved-actor.ts';
import { IsolatedActor, type IsolatedActorOptions } from '../../../engine/isolated-actor/isolated-actor.ts';
import type { Chart, StateValue } from '../../../engine/statechart/chart.ts';
import type { StateConfig } from '../../../engine/statechart/state-name.ts';
import { migrateContainer, migrateState } from './states.ts';

/** Where and when an actor is restored. */
interface RestorePlace extends Pick<IsolatedActorOptions, 'address' | 'seed' | 'epochMs' | 'disk' | 'isLiving'> {
  readonly atMs: number;
  /** As `withNewerFlags`, with the components of the run. */
  withFlags<T>(kind: string, holder: T): T;
}

const defaults = new Map<Components, ComponentConfigs>();

/** Returns the input or the state of an actor with the defaults of the flags that its `config` does not have yet. */
export function withNewerFlags<T>(kind: string, holder: T, components = componentsOf()): T {
  const config = (holder as { config?: unknown } | undefined)?.config;
  if (typeof config !== 'object' || config === null) return holder;
  const configs = defaults.getOrInsertComputed(components, () => parseSettings({}, undefined, components.flags));
  const flags = configs[components.addons.find(({ actor }) => actor?.kind === kind)?.name ?? kind];
  if (flags === undefined || Object.keys(flags).every((name) => name in config)) return holder;
  return { ...holder, config: { ...flags, ...config } };
}

/** Leaves out the states that a chart no longer has, and adds their names to `removed`. Initial states replace them. */
function withoutRemovedStates(value: StateValue, { states = {} }: StateConfig, removed: string[]): StateValue {
  const known: Record<string, StateValue> = {};
  for (const [name, below] of Object.entries(typeof value === 'string' ? { [value]: {} } : value)) {
    const state = states[name];
    if (state === undefined) removed.push(name);
    else known[name] = withoutRemovedStates(below, state, removed);
  }
  return known;
}

/** Returns an actor that continues from a saved state of any release, and the states that its statechart no longer has. */
export function restoreActor(
  chart: Chart,
  recorded: SavedActor,
  { atMs, withFlags, ...place }: RestorePlace,
): { actor: IsolatedActor; removed: readonly string[] } {
  const { kind, parent, incarnation, numbers, machine, clocks } = recorded;
  const { definition } = chart;
  const saved = migrateContainer(recorded);
  const input = withFlags(kind, saved.input);
  const memory = withFlags(kind, { ...definition.initialState(input), ...(saved.memory as object) });
  if ('input' in memory) memory.input = withFlags(kind, memory.input);
  const removed: string[] = [];
  const state = withoutRemovedStates(saved.state, definition.machine, removed);
  const options = { ...place, parent, incarnation, input, numbers, machine, clocks };
  const actor = new IsolatedActor(chart, options, atMs, { ...saved, memory, state });
  migrateState(kind, actor.self, definition.stages?.[kind]);
  // Nothing of the migration has happened in the run.
  actor.outputs.length = 0;
  return { actor, removed };
}
