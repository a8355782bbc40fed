/**
 * The conformance suite for charts: it steps a definition with both charts in parallel and reports the first
 * difference.
 */

import { inspect, isDeepStrictEqual } from 'node:util';
import type { AnyStateNode } from 'xstate';
import type { ActorDefinition, AnyEvent } from '../../../protocol/actor.ts';
import type { Random } from '../../hash/random.ts';
import type { Chart } from '../chart.ts';
import { compiledChart } from '../compiled-chart.ts';
import { childrenOf, onOf } from '../machine-parts.ts';
import { xstateChart } from '../xstate/xstate-chart.ts';
import { anything } from './anything.ts';
import {
  ChartTestRun,
  type ObservedStep,
  streamOf,
  withRandomImplementations,
  withRecording,
} from './chart-test-run.ts';

/** The options of a conformance run. */
export interface ConformanceOptions {
  /** How many random runs there are, each with one or several incarnations of the actor; 20 by default. */
  readonly seeds?: number;
  /** How many events a run has; 100 by default. */
  readonly steps?: number;
  /** Whether the definition's own implementations run. They may then use only state, context and random of `self`. */
  readonly own?: boolean;
  /** Makes these runs different from others of the same definition. */
  readonly salt?: string;
}

/** What was tested, so that a test can require a minimum. */
export interface ConformanceCounts {
  steps: number;
  answered: number;
  /** Steps that threw in both charts. */
  thrown: number;
  /** Actors that reached a final state. */
  done: number;
  /** The state values that occurred, as JSON. */
  readonly places: Set<string>;
}

/**
 * Steps both charts with random events and compares them after each: state value, context, the actions with their order
 * and arguments, timers, whether the chart is done, and whether it reacted to the event.
 *
 * Random implementations replace the definition's own (guards pass at random, the same in both). Bodies and input are
 * `anything`.
 *
 * @throws Error at the first difference, with the chart, the seed and the events that lead there
 */
export function assertConforms(definition: ActorDefinition, options: ConformanceOptions = {}): ConformanceCounts {
  const { seeds = 20, steps = 100, own = false, salt = '' } = options;
  const tried: ConformanceCounts = { steps: 0, answered: 0, thrown: 0, done: 0, places: new Set() };
  const observed = own ? withRecording(definition) : withRandomImplementations(definition);
  const charts = [xstateChart(observed), compiledChart(observed)] as const;
  const types = eventTypes(definition);
  for (let seed = 1; seed <= seeds; seed += 1) {
    const random = streamOf(`${salt} ${definition.kind} ${seed}`);
    for (let left = steps; left > 0;) {
      const instance = new ChartPair(definition, charts, `${salt} ${seed} ${left}`, tried);
      for (instance.start(); left > 0 && instance.isAlive; left -= 1)
        instance.step(nextEvent(random, types, instance.timers), random);
      // An actor that ends in its first step counts as one step, too.
      left -= 1;
    }
  }
  return tried;
}

/** The same actor twice, stepped by each chart. */
class ChartPair {
  isAlive = true;
  readonly #definition: ActorDefinition;
  readonly #reference: ChartTestRun;
  readonly #compiled: ChartTestRun;
  readonly #seed: string;
  readonly #tried: ConformanceCounts;
  readonly #events: string[] = [];

  constructor(definition: ActorDefinition, charts: readonly [Chart, Chart], seed: string, tried: ConformanceCounts) {
    this.#definition = definition;
    this.#seed = seed;
    this.#tried = tried;
    this.#reference = new ChartTestRun(charts[0], seed);
    this.#compiled = new ChartTestRun(charts[1], seed);
  }

  get timers(): ReadonlyMap<string, AnyEvent> {
    return this.#reference.timers;
  }

  start(): void {
    this.#both('start', (trial) => trial.start(anything));
  }

  step(event: AnyEvent, random: Random): void {
    this.#tried.steps += 1;
    const { answered } = this.#both(event.type, (trial) => trial.step(event));
    if (answered === true) this.#tried.answered += 1;
    if (this.isAlive && random.below(16) === 0) this.#both('(restored)', (trial) => trial.restore());
  }

  #both(what: string, act: (trial: ChartTestRun) => ObservedStep): ObservedStep {
    this.#events.push(what);
    const expected = act(this.#reference);
    const actual = act(this.#compiled);
    const difference = firstDifference(expected, actual);
    if (difference !== undefined) throw new Error(this.#story(difference, expected, actual));
    if (expected.error !== undefined) this.#tried.thrown += 1;
    if (expected.done) this.#tried.done += 1;
    if (expected.value !== undefined) this.#tried.places.add(JSON.stringify(expected.value));
    this.isAlive = expected.error === undefined && !expected.done;
    return expected;
  }

  #story(difference: string, expected: ObservedStep, actual: ObservedStep): string {
    const show = (observed: ObservedStep) => inspect(observed, { depth: 8, breakLength: 120 });
    return [
      `the two charts of "${this.#definition.kind}" differ in ${difference} (seed "${this.#seed}")`,
      `after ${this.#events.join(', ')}`,
      `XState gives ${show(expected)}`,
      `compiled gives ${show(actual)}`,
      `the chart is ${showChart(this.#definition)}`,
    ].join('\n');
  }
}

function firstDifference(expected: ObservedStep, actual: ObservedStep): string | undefined {
  if (expected.error !== undefined && actual.error !== undefined) {
    // XState wraps errors of guards, so its message may be longer. Both stop an endless step, at about the same point.
    const isSame = expected.error.includes(actual.error) || isEndless(expected.error, actual.error);
    return isSame ? undefined : 'the error';
  }
  const parts = ['error', 'answered', 'value', 'context', 'done', 'deeds', 'timers'] as const;
  return parts.find((part) => !isDeepStrictEqual(expected[part], actual[part]));
}

function isEndless(...errors: string[]): boolean {
  return errors.every((error) => error.includes('does not come to rest'));
}

function nextEvent(random: Random, types: readonly string[], timers: ReadonlyMap<string, AnyEvent>): AnyEvent {
  const due = [...timers.values()];
  if (due.length > 0 && random.below(4) === 0) return due[random.below(due.length)];
  return { type: types[random.below(types.length)], body: anything };
}

/** Returns the event types to test a chart with: those it names, some that its wildcards match, and unknown ones. */
function eventTypes({ machine }: ActorDefinition): string[] {
  const types = descriptorsOf(machine.root).flatMap((descriptor) => {
    if (!descriptor.endsWith('*')) return [descriptor];
    const stem = descriptor.slice(0, -2);
    return stem === '' ? [] : [stem, `${stem}.some`, `${stem}.some.more`];
  });
  return [...new Set([...types, 'never.heard'])];
}

/** Lists the event descriptors of a state and its descendants. */
function descriptorsOf(state: AnyStateNode): string[] {
  return [...onOf(state).keys(), ...childrenOf(state).flatMap(descriptorsOf)];
}

/** Prints a chart as it was defined, functions by their source. */
function showChart({ machine }: ActorDefinition): string {
  return JSON.stringify(
    machine.config,
    (_key, value: unknown) => {
      if (typeof value !== 'function') return value;
      const built = Object.entries(value).filter(([, part]) => part !== undefined && typeof part !== 'function');
      return built.length > 0 ? Object.fromEntries(built) : String(value);
    },
    1,
  );
}
