import { describe, expect, test, vi } from 'vitest';
import { type AnyStateMachine, assign, createActor, createMachine } from 'xstate';
import { noLatency } from '../../engine/core/latency.ts';
import type { Recorder } from '../../engine/core/recorder.ts';
import { Engine } from '../../engine/engine.ts';
import type { Chart } from '../../engine/statechart/chart.ts';
import { defaultChart } from '../../engine/statechart/default-chart.ts';
import { streamOf } from '../../engine/statechart/testing/chart-test-run.ts';
import { childDefinitionsOf } from '../../engine/statechart/xstate/child-definitions.ts';
import type { ActorDefinition } from '../../protocol/actor.ts';
import type { TraceRecord } from '../../protocol/trace/records.ts';
import { TraceReplay } from '../../replay/actor/replay.ts';
import type { TraceHeader } from '../../trace/format/header.ts';
import { streamRecords } from '../../trace/record-stream.ts';
import { eventTypes, fuelMax, RandomMachine } from './random-machines.ts';

const seeds = Array.from({ length: Number(process.env.TROUPE_TEST_SEEDS ?? 40) }, (_, i) => i + 1);

const epochMs = Date.UTC(2026, 0);

/** One way to run a machine. */
interface Runner {
  send(event: { type: string; fuel: number }): void;
  advance(ms: number): void;
  snapshot(): { value: unknown; context: unknown } | undefined;
}

/** XState's own interpreter, with Node's order of timers. */
function onXState(machine: AnyStateMachine): Runner {
  vi.useFakeTimers();
  const actor = createActor(machine, { logger: () => {} }).start();
  return {
    send: (event) => actor.send(event),
    advance: (ms) => vi.advanceTimersByTime(ms),
    snapshot: () => actor.getSnapshot(),
  };
}

/** Returns a chart that saves and restores its actor before each step. */
function forgetful(chart: Chart): Chart {
  const step: Chart['step'] = (instance, event) => {
    const [value, context, saved] = structuredClone([chart.value(instance), instance.context, chart.save?.(instance)]);
    instance.context = context;
    chart.restore(instance, value as never, saved);
    return chart.step(instance, event);
  };
  return {
    definition: chart.definition,
    start: chart.start.bind(chart),
    value: chart.value.bind(chart),
    step,
  } as Chart;
}

function onEngine(
  machine: AnyStateMachine,
  isRestored: boolean,
  recorderOf?: (all: ActorDefinition[]) => Recorder,
): Runner {
  vi.useRealTimers();
  const definition: ActorDefinition = { kind: 'top', machine, implementations: {}, initialState: () => ({}) };
  const definitions = [definition, ...childDefinitionsOf(definition)];
  const engine = new Engine({
    seed: 1,
    epochMs,
    definitions,
    ...(recorderOf && { recorder: recorderOf(definitions) }),
    latency: noLatency,
    charts: (one) => (isRestored ? forgetful(defaultChart(one)) : defaultChart(one)),
  });
  engine.spawn('c.top', 'top', undefined);
  const outside = engine.addExternalActor('c.test');
  return {
    send({ type, fuel }) {
      outside.send('c.top', type, { fuel });
      engine.runFor(0);
    },
    advance: (ms) => engine.runFor(ms),
    snapshot: () => engine.snapshotOf('c.top'),
  };
}

/** Returns all that a generated machine and its descendants do. */
function play(seed: number, run: (machine: AnyStateMachine) => Runner): string[] {
  const random = streamOf(`machines ${seed}`);
  const lines: string[] = [];
  const runner = run(new RandomMachine(random, (line) => lines.push(line)).make());
  for (let i = 0; i < 30 && lines.length < 2000; i++) {
    if (random.below(3) === 0) runner.advance(100);
    else runner.send({ type: eventTypes[random.below(eventTypes.length)] as string, fuel: fuelMax });
    const { value, context } = runner.snapshot() ?? {};
    lines.push(JSON.stringify([value, (context as { n: number }).n]));
  }
  return lines;
}

describe('generated machines do what they do in XState, in the same order', () => {
  vi.spyOn(console, 'warn').mockImplementation(() => {});
  test.each(seeds)('seed %i, also when saved and restored before each step', (seed) => {
    const expected = play(seed, onXState);
    expect(play(seed, (machine) => onEngine(machine, false))).toEqual(expected);
    expect(play(seed, (machine) => onEngine(machine, true))).toEqual(expected);
  });
});

/** Returns the states of a machine after 100 ms: in XState, in the engine, and there if it is restored before each step. */
function statesAfterStart(machine: AnyStateMachine): unknown[] {
  return [onXState, (one: AnyStateMachine) => onEngine(one, false), (one: AnyStateMachine) => onEngine(one, true)].map(
    (run) => {
      const runner = run(machine);
      runner.advance(100);
      return runner.snapshot()?.value;
    },
  );
}

class Declined extends RangeError {
  readonly code = 51;
  get isFinal() {
    return this.code > 50;
  }
}

test.each<[string, () => Error, (error: Declined) => boolean]>([
  ['built-in class', () => new RangeError('late'), (error) => error instanceof RangeError],
  ['own class', () => new Declined('no'), (error) => error instanceof Declined && error.isFinal],
  ['base class', () => new Declined('no'), (error) => error instanceof RangeError && error.name === 'RangeError'],
  ['class, not its name', () => Object.assign(new Error(), { name: 'TypeError' }), (e) => !(e instanceof TypeError)],
  ['cause', () => new Error('no', { cause: new Declined('') }), (error) => error.cause instanceof Declined],
])("a child's error keeps its %s, also in a context", (_what, make, isIt) => {
  const fail = () => {
    throw make();
  };
  const keep = assign({ error: ({ event }) => event.error });
  const machine = createMachine({
    context: {},
    initial: 'calling',
    states: {
      calling: {
        invoke: {
          src: createMachine({ after: { 20: { actions: fail } } }),
          onError: { target: 'kept', actions: keep },
        },
      },
      kept: {
        after: {
          20: { guard: ({ context }: { context: { error: Declined } }) => isIt(context.error), target: 'known' },
        },
      },
      known: {},
    },
  } as never);
  expect(statesAfterStart(machine)).toEqual(['known', 'known', 'known']);
});

test.each([
  [2 ** 31 - 1, 'running'],
  [2 ** 31, 'over'],
])('after a delay of %i ms has begun, a machine is soon %s, as on the timers of Node.js', (ms, state) => {
  const machine = createMachine({ initial: 'running', states: { running: { after: { [ms]: 'over' } }, over: {} } });
  expect(statesAfterStart(machine)).toEqual([state, state, state]);
});

test.each(seeds)('each actor of seed %i does the same when it is replayed alone', (seed) => {
  const records: TraceRecord[] = [];
  const recorder = streamRecords(epochMs, (some) => records.push(...some));
  let definitions: ActorDefinition[] = [];
  const recorderOf = (all: ActorDefinition[]) => {
    definitions = all;
    return recorder;
  };
  play(seed, (machine) => onEngine(machine, false, recorderOf));
  recorder.flush();
  const differences: unknown[] = [];
  const header = { source: 'run', seed: 1, epochMs, level: 'full', disks: new Map() } as unknown as TraceHeader;
  const replay = new TraceReplay(header, () => true, { definitions, onDifference: (one) => differences.push(one) });
  for (const record of records) replay.handleRecord(record);
  replay.finish();
  expect(differences).toEqual([]);
  expect(replay.replayers.get('c.top.service')?.kind).toMatch(/^top\./);
});
