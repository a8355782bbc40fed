/** The table of traffic results: one row for each flow and phase, split at rollouts, drains and other changes. */

import type { FailureKind } from '../../protocol/messages/traffic.ts';
import { formatPercent } from '../../protocol/text/counts.ts';
import { formatElapsed } from '../../protocol/text/text-output.ts';
import { faultPhaseNames } from '../format/condition-fields.ts';
import type { TrafficPart, TrafficResult, TrafficRow } from '../outcome.ts';
import { describeCauses, sumCauses } from './causes/cause-counts.ts';
import type { PlacedSecond } from './request-places.ts';
import type { RunContext } from './run-context.ts';
import type { PrintedTable } from './run-reporter.ts';
import { latencyOf, secondsOf, successOf, sumOf } from './traffic-meter.ts';

/** Returns the rows, with the results until now. */
export function trafficRows(context: RunContext): TrafficRow[] {
  const { meter, faultPhases } = context;
  return meter.names.flatMap((name) => {
    const all = meter.placedSeconds(name, context);
    return faultPhaseNames.flatMap((phase): TrafficRow[] => {
      const seconds = all.filter((one) => one.phase === phase);
      const measured = sumOf(seconds);
      if (measured.ok + measured.failed === 0) return [];
      // What is changed during a fault is part of it.
      const parts = phase === 'fault' ? [] : (phase === 'before' ? withStartup : partsOf)(seconds, context);
      const row = { name, phase: faultPhases.faultAt === undefined ? ('all' as const) : phase };
      return [{ ...row, seconds: secondsOf(measured), measured, ...(parts.length > 0 && { parts }) }];
    });
  });
}

/**
 * Splits the first seconds off if requests have failed in them. A flow with `from` may begin before the routes exist,
 * and a slow program without a probe is ready long before it listens.
 */
function withStartup(seconds: readonly PlacedSecond[], context: RunContext): TrafficPart[] {
  const { startedAt = 0 } = context.faultPhases;
  const count = seconds.findIndex(({ second, during }) => second.at >= startedAt || during !== undefined);
  const first = seconds.slice(0, Math.max(0, count));
  const rest = seconds.slice(Math.max(0, count));
  // Where requests go on failing as much, the startup is not the cause.
  const [early, next] = [first, rest.slice(0, 10)].map((some) => 1 - successOf(sumOf(some))) as [number, number];
  if (!(early > 2 * next)) return partsOf(seconds, context);
  const partOf = (when: TrafficPart['when'], measured: TrafficResult): TrafficPart => {
    return { when, change: 'startup', atMs: 0, seconds: secondsOf(measured), measured };
  };
  const later = partsOf(rest, context);
  return [partOf('during', sumOf(first)), ...(later.length > 0 ? later : [partOf('after', sumOf(rest))])];
}

/** Splits seconds at the changes among them. The repetitions of a step share their parts. */
function partsOf(seconds: readonly PlacedSecond[], { startMs }: RunContext): TrafficPart[] {
  const first = seconds.find(({ during }) => during !== undefined);
  if (first?.during === undefined) return [];
  const parts: (Omit<TrafficPart, 'measured'> & { seconds: number; own: PlacedSecond[] })[] = [];
  const byAction = { before: new Map(), during: new Map(), after: new Map<object, (typeof parts)[number]>() };
  let last: { part: object; at: number } | undefined;
  for (const one of seconds) {
    const { at } = one.second;
    const when = at < first.second.at ? 'before' : one.during === undefined ? 'after' : 'during';
    const { action, noun, beganAt } = (when === 'before' ? undefined : (one.during ?? one.after)) ?? first.during;
    let part: (typeof parts)[number] | undefined = byAction[when].get(action);
    if (part === undefined) {
      const atMs = byAction.during.get(action)?.atMs ?? beganAt - startMs;
      part = { when, change: noun, atMs, seconds: 0, own: [] };
      byAction[when].set(action, part);
      parts.push(part);
    }
    part.seconds += last?.part === part ? (at - last.at) / 1000 : 1;
    part.own.push(one);
    last = { part, at };
  }
  return parts
    .map(({ own, ...part }) => ({ ...part, measured: sumOf(own) }))
    .filter(({ measured }) => measured.ok + measured.failed > 0);
}

/** Reads the current results and returns their table. */
export function trafficTable(context: RunContext): PrintedTable {
  context.meter.read();
  return { title: 'requests', rows: trafficCells(trafficRows(context)) };
}

/** Formats the rows as cells, with a header. */
export function trafficCells(rows: readonly TrafficRow[]): string[][] {
  // Most clients send each request once, so the table says nothing of retries then.
  const retries = rows.some(({ measured }) => measured.retries !== undefined);
  const header = ['TRAFFIC', 'WHEN', 'FOR', 'SERVED', 'FAILED', ...(retries ? ['RETRIES'] : [])];
  const describe = partDescriber(rows.flatMap(({ parts = [] }) => parts));
  return [
    [...header, 'SUCCESS', 'P50', 'P99', 'WHY IT FAILED'],
    ...rows.flatMap(({ name, phase, parts, ...whole }) =>
      parts === undefined
        ? [[name, phaseWords[phase], ...cellsOf(whole, retries)]]
        : parts.map((part) => [name, describe(part, phase), ...cellsOf(part, retries)]),
    ),
  ];
}

const phaseWords = { before: 'before the fault', fault: 'until healed', after: 'after', all: 'always' };

/** Returns a function that names parts: `during the drain`. Changes of the same kind are told apart by their times. */
function partDescriber(parts: readonly TrafficPart[]): (part: TrafficPart, phase: TrafficRow['phase']) => string {
  const times = new Map(parts.map(({ change, atMs }) => [change, atMs]));
  const repeated = new Set(parts.filter(({ change, atMs }) => times.get(change) !== atMs).map(({ change }) => change));
  return ({ when, change, atMs }, phase) => {
    if (when === 'before' && phase === 'after') return phaseWords.after;
    return `${when} the ${change}${repeated.has(change) ? ` at ${formatElapsed(atMs)}` : ''}`;
  };
}

function cellsOf({ seconds, measured }: Pick<TrafficRow, 'seconds' | 'measured'>, hasRetries: boolean): string[] {
  const { ok, failed } = measured;
  const latency = (share: number) => (ok === 0 ? '-' : `${latencyOf(measured, share).toFixed(1)}ms`);
  return [
    `${seconds}s`,
    String(ok),
    String(failed),
    ...(hasRetries ? [String(measured.retries ?? 0)] : []),
    formatPercent(successOf(measured)),
    latency(0.5),
    latency(0.99),
    whyFailed(measured.failures),
  ];
}

const failureWords: Readonly<Record<FailureKind, string>> = {
  timeout: 'no answer',
  refused: 'refused',
  unreachable: 'unreachable',
  'no-port': 'no free port',
  dns: 'name not resolved',
  'client-error': 'HTTP 4xx',
  'http-error': 'HTTP 5xx',
};

/** Lists the reasons of failed requests with their numbers: `no answer 3, refused 1`. */
export function whyFailed(failures: TrafficRow['measured']['failures']): string {
  const parts = Object.entries(failures).map(([kind, count]) => `${failureWords[kind as FailureKind]} ${count}`);
  return parts.join(', ');
}

/** Says for each flow why its requests have timed out or got server errors. */
export function explainFailures(rows: readonly TrafficRow[]): string[] {
  const names = new Set(rows.map(({ name }) => name));
  return [...names].flatMap((name) => {
    const own = rows.filter((row) => row.name === name).map(({ measured }) => measured);
    const failed = own.reduce((sum, one) => sum + one.failed, 0);
    return describeCauses(name, failed, sumCauses(own));
  });
}
