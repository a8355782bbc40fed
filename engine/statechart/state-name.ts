/** The readable names of states: the name of any state in the chart, or several of them as a path. */

import type { StateValue } from './chart.ts';

/** Returns whether a chart is in a state: `leading`, `leading.idle`. */
export function isIn(value: StateValue | undefined, name: string): boolean {
  if (value === undefined) return false;
  return pathsOf(value).some((path) => `.${path}.`.includes(`.${name}.`));
}

/** Describes the active states in one line: `serving`, `running.ready`, `role.leader log.idle`. */
export function describeState(state: StateValue | undefined): string {
  return state === undefined ? '' : pathsOf(state).join(' ');
}

function pathsOf(state: StateValue): string[] {
  if (typeof state === 'string') return [state];
  return Object.entries(state).flatMap(([name, below]) =>
    typeof below === 'object' && Object.keys(below).length === 0
      ? [name]
      : pathsOf(below).map((path) => `${name}.${path}`),
  );
}

/** The part of a chart's definition that names its states. */
export interface StateConfig {
  readonly states?: Readonly<Record<string, StateConfig>>;
}

/** Lists the names of all states of a chart, on every level. */
export function statesIn({ states = {} }: StateConfig): string[] {
  return Object.entries(states).flatMap(([name, below]) => [name, ...statesIn(below)]);
}
