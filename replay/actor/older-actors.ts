/** Adapts what an earlier version recorded of an actor to the code of this one. */

import { type ComponentConfigs, type Components, componentsOf, parseSettings } from '../../cluster/components.ts';
import type { IsolatedActor } from '../../engine/isolated-actor/isolated-actor.ts';
import type { StateValue } from '../../engine/statechart/chart.ts';
import type { StateConfig } from '../../engine/statechart/state-name.ts';
import type { Activity } from '../../protocol/actor.ts';
import { getOrCreate } from '../../protocol/memoize.ts';

const defaults = new Map<Components, ComponentConfigs>();

/** Returns the input or the state of an actor with the defaults of the flags that its `config` does not have yet. */
export function withNewerFlags<T>(kind: string, holder: T, components = componentsOf()): T {
  const config = (holder as { config?: unknown } | undefined)?.config;
  if (typeof config !== 'object' || config === null) return holder;
  const configs = getOrCreate(defaults, components, () => parseSettings({}, undefined, components.flags));
  const flags = configs[components.addons.find(({ actor }) => actor?.kind === kind)?.name ?? kind];
  if (flags === undefined || Object.keys(flags).every((name) => name in config)) return holder;
  return { ...holder, config: { ...flags, ...config } };
}

/** Leaves out the states that a chart no longer has, and adds their names to `removed`. Initial states replace them. */
export function withoutRemovedStates(value: StateValue, { states = {} }: StateConfig, removed: string[]): StateValue {
  const known: Record<string, StateValue> = {};
  for (const [name, below] of Object.entries(typeof value === 'string' ? { [value]: {} } : value)) {
    const state = states[name];
    if (state === undefined) removed.push(name);
    else known[name] = withoutRemovedStates(below, state, removed);
  }
  return known;
}

/** Returns the syncs or requests that an actor works on; none where this version cannot read them in its state. */
export function activitiesOf(actor: IsolatedActor | undefined): readonly Activity[] {
  try {
    return actor?.definition.activities?.(actor.state) ?? [];
  } catch {
    return [];
  }
}
