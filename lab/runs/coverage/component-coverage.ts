/** Coverage by component: which states and transitions of its chart were reached, and which never. */

import { actorDefinitions } from '../../../cluster/components.ts';
import { type ChartOutline, type OutlinedTransition, outlineOf } from '../../../engine/statechart/chart-outline.ts';
import type { ActorDefinition } from '../../../protocol/actor.ts';
import type { Coverage } from './coverage.ts';

/** The coverage of one component's chart. */
export interface ComponentCoverage {
  /** The component, by the kind of its actors. */
  readonly component: string;
  /** Number of its actors. */
  readonly actors: number;
  readonly states: readonly CoverageCount<string>[];
  readonly transitions: readonly CoverageCount<OutlinedTransition>[];
}

/** A state or transition, and how often it occurred. */
export interface CoverageCount<What> {
  readonly what: What;
  readonly times: number;
}

/** Cached by definition, since compiling a chart takes a while. */
const outlinesByDefinition = new Map<ActorDefinition, ChartOutline>();

function cachedOutline(definition: ActorDefinition): ChartOutline {
  return outlinesByDefinition.getOrInsertComputed(definition, () => outlineOf(definition));
}

/** Returns the coverage of each component in the order of their definitions, even if it never ran. */
export function componentCoverage(
  coverage: Coverage,
  cast: readonly ActorDefinition[] = actorDefinitions,
): ComponentCoverage[] {
  return cast.map((definition) => coverageOfChart(cachedOutline(definition), coverage[definition.kind] ?? []));
}

function coverageOfChart({ kind, states, transitions }: ChartOutline, counts: readonly number[]): ComponentCoverage {
  const entered = states.map(() => 0);
  for (const [number, { enters }] of transitions.entries()) {
    for (const state of enters) entered[state] = (entered[state] ?? 0) + (counts[number] ?? 0);
  }
  return {
    component: kind,
    actors: counts[0] ?? 0,
    states: states.map((what, i) => ({ what, times: entered[i] ?? 0 })),
    transitions: transitions.map((what, number) => ({ what, times: counts[number] ?? 0 })).slice(1),
  };
}

/** Lists the transitions that are new in a run: `kube-scheduler leading: leadership.lost → starting`. */
export function newTransitions(
  before: Coverage,
  now: Coverage,
  cast: readonly ActorDefinition[] = actorDefinitions,
): string[] {
  return cast.flatMap((definition) => {
    const { kind } = definition;
    const isNew = (times: number, number: number) => number > 0 && times > 0 && !before[kind]?.[number];
    if (now[kind]?.some(isNew) !== true) return [];
    const { transitions } = cachedOutline(definition);
    return transitions
      .filter((_, number) => isNew(now[kind]?.[number] ?? 0, number))
      .map((one) => `${kind} ${describeTransition(one)}`);
  });
}

/** Returns how many different transitions were taken. */
export function countTransitions(coverage: Coverage): number {
  return Object.values(coverage).reduce((sum, taken) => sum + taken.filter((times, i) => i > 0 && times > 0).length, 0);
}

/** Describes a transition: `leading.waiting: after untilNextDue → leading.idle`. */
export function describeTransition({ from, event, guard, to }: OutlinedTransition): string {
  const condition = guard === undefined ? '' : ` [${guard}]`;
  const target = to.length === 0 ? '' : ` → ${to.join(' ')}`;
  return `${from === '' ? '' : `${from}: `}${event}${condition}${target}`;
}
