/** Takes a trace from the flight recorders of several hosts: copies their segments, and merges them. */

import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import type { TraceHeader } from '../format/header.ts';
import { TraceError } from '../format/trace-error.ts';
import { lossReasons } from '../hosts/loss-reasons.ts';
import { MergedTrace } from '../hosts/merged-trace.ts';
import { type CopiedSegment, isSameProcess, SegmentCopier } from './copied-segments.ts';
import { quietFlushEveryMs } from './flight-recorder.ts';
import type { FlightSource } from './flight-sources.ts';
import { type HostSegments, readHost } from './host-records.ts';

/** What is known about a host without its records. */
export interface AbsentHost {
  readonly why: string;
  /** When it left the cluster, if it has. */
  readonly leftAt?: number | undefined;
  /** Whether it runs without a flight recorder, so that a folder can only have its earlier processes. */
  readonly isUnrecorded: boolean;
}

/** A host that runs has written within this many ms. */
const writesWithinMs = quietFlushEveryMs + 3_000;

/** What to take. Times are ms since the Unix epoch. */
export interface TakeOptions {
  readonly sources: readonly FlightSource[];
  /** The hosts that the cluster has now, by name, in case the sources lack some. */
  readonly absent: ReadonlyMap<string, AbsentHost>;
  readonly lastMs: number;
  /** By default, the trace ends now, or with the last record if no host runs. */
  readonly untilMs: number | undefined;
  /** A private folder for copies and for the result. */
  readonly folder: string;
  readonly warn: (line: string) => void;
}

/** A merged trace. Each host begins with a segment, so the file may begin before the time that was asked for. */
export interface TakenTrace {
  readonly path: string;
  /** The time that was asked for, or the part of it in which the cluster ran. */
  readonly fromMs: number;
  readonly untilMs: number;
  /** The hosts of which it has no records. */
  readonly missing: readonly string[];
}

/** @throws TraceError where no source has records of that time; Error of the system; the signal's reason */
export async function takeTrace(options: TakeOptions, signal: AbortSignal): Promise<TakenTrace> {
  const { sources, absent, lastMs, folder, warn } = options;
  const copiers = sources.map((source, i) => new SegmentCopier(source, join(folder, String(i))));
  const copyBackTo = (clockMs: number) => Promise.all(copiers.map((copier) => copier.copyBackTo(clockMs, signal)));
  await copyBackTo(Number.POSITIVE_INFINITY);
  const untilMs = Math.min(options.untilMs ?? Number.POSITIVE_INFINITY, endOf(copiers));
  const askedMs = untilMs - lastMs;
  await copyBackTo(askedMs);
  const begun = copiers.flatMap((copier) => copier.segments.filter(({ fromMs }) => fromMs <= untilMs));
  const newest = begun.sort((a, b) => a.fromMs - b.fromMs).at(-1);
  if (newest === undefined) throw holdsNothing(copiers);

  const hosts = new Map<string, HostSegments>();
  for (const copier of copiers) {
    const host = selectSegments(copier, newest, { fromMs: askedMs, untilMs }, warn);
    if (host === undefined || hosts.has(host.host)) continue;
    const { why, isUnrecorded } = absent.get(host.host) ?? {};
    hosts.set(host.host, isUnrecorded ? { ...host, missingAfter: host.missingAfter ?? why } : host);
  }
  const selected = [...hosts.values()].flatMap(({ segments }) => segments);
  if (selected.length === 0) throw holdsNothing(copiers);
  const beginMs = Math.min(...[...hosts.values()].map(beginOf));
  // A cluster that is younger has no more. Nor has the trace if all flight recorders have deleted the time before.
  const fromMs = Math.max(askedMs, beginMs);
  if (fromMs > askedMs && [...hosts.values()].some(({ segments }) => segments[0]?.header.segment.index))
    warn(`the flight recorders hold only the last ${((untilMs - fromMs) / 1000).toFixed(1)} s`);
  for (const [name, host] of hosts) if (beginOf(host) <= fromMs) hosts.set(name, { ...host, missingBefore: undefined });

  const known = new Set([...absent.keys(), ...selected.flatMap(({ header }) => header.segment.hosts)]);
  const missing = [...known].filter((name) => !hosts.has(name) && !((absent.get(name)?.leftAt ?? untilMs) < fromMs));
  for (const host of missing.sort()) {
    const missingBefore = absent.get(host)?.why ?? 'its flight recorder was not read';
    hosts.set(host, { host, segments: [], missingBefore, missingAfter: undefined });
  }
  const { segment, ...header } = newest.header;
  const path = join(folder, 'merged.troupe');
  await merge(path, { ...header, epochMs: beginMs }, [...hosts.values()], { fromMs, untilMs }, signal);
  return { path, fromMs, untilMs, missing };
}

function beginOf({ segments }: HostSegments): number {
  return segments[0]?.fromMs ?? Number.POSITIVE_INFINITY;
}

/** Returns the time up to which all running hosts have written their records; without any, that of the last record. */
function endOf(copiers: readonly SegmentCopier[]): number {
  const clocks = copiers.flatMap(({ source }) => source.nowMs ?? []);
  if (clocks.length > 0) return Math.min(...clocks);
  return Math.max(...copiers.map(({ segments }) => segments.at(-1)?.toMs ?? 0));
}

/** Returns the segments of a host for a time, of the same cluster as `newest`; undefined where it has none at all. */
function selectSegments(
  copier: SegmentCopier,
  newest: CopiedSegment,
  { fromMs, untilMs }: { fromMs: number; untilMs: number },
  warn: (line: string) => void,
): HostSegments | undefined {
  const { source, failure } = copier;
  if (failure !== undefined) warn(`${source.name} could not be read completely: ${failure}`);
  const clusterOf = ({ header }: CopiedSegment) => `${header.seed} ${header.segment.foundedAt}`;
  const all = copier.segments.filter((segment) => clusterOf(segment) === clusterOf(newest));
  const other = copier.segments.findLast((one) => !all.includes(one) && one.toMs > fromMs && one.fromMs < untilMs);
  if (other !== undefined) {
    const until = new Date(other.toMs).toISOString();
    warn(`${source.name} also has records of another cluster, which are left out; to take those, add --until ${until}`);
  }
  const last = all.at(-1);
  if (last === undefined) return undefined;
  const isWriting = source.isRunning && last === copier.segments.at(-1);
  const trouble = source.trouble && `its flight recorder had stopped: ${source.trouble}`;
  const isStuck = source.nowMs === undefined && last.toMs < untilMs - writesWithinMs;
  const stuck = isStuck ? 'the host has not written since, and may be frozen' : undefined;
  const missingAfter = isWriting ? (trouble ?? stuck) : last.isComplete ? undefined : lossReasons.killed;
  // A process that had ended before the trace begins has no part in it.
  const isOver = (one: CopiedSegment) => one.toMs < fromMs && !(one === last && isWriting);
  const first = all.findIndex((one, i) => !isOver(one) || isSameProcess(one, all[i + 1]));
  const segments = first < 0 || (all[first] as CopiedSegment).fromMs > untilMs ? [] : all.slice(first);
  const { host, index, gap, processEpochMs } = (all[first] ?? last).header.segment;
  const hasRunBefore = first >= 0 && (index > 0 || gap !== undefined) && processEpochMs < untilMs;
  const wasDead = (first < 0 ? last : all[first - 1])?.isComplete === false;
  const ownGap = hasRunBefore ? (gap ?? 'its flight recorder no longer had them') : undefined;
  const missingBefore = ownGap ?? (wasDead ? lossReasons.dead : undefined);
  return { host, segments, missingBefore, missingAfter: segments.length > 0 ? missingAfter : undefined };
}

function holdsNothing(copiers: readonly SegmentCopier[]): TraceError {
  const subject = 'troupe trace record';
  const held = copiers.flatMap(({ segments }) => segments);
  if (held.length === 0) return new TraceError(subject, 'the flight recorders are empty', "check the hosts' warnings");
  const times = [Math.min(...held.map(({ fromMs }) => fromMs)), Math.max(...held.map(({ toMs }) => toMs))];
  const [from, to] = times.map((ms) => new Date(ms).toISOString());
  const what = `the flight recorders have no records of that time; they have some from ${from} to ${to}`;
  return new TraceError(subject, what, 'choose another time with --until');
}

/** Merges the hosts. It always reads on with the one that is furthest behind, so that few records wait in memory. */
async function merge(
  path: string,
  header: TraceHeader,
  hosts: readonly HostSegments[],
  span: { fromMs: number; untilMs: number },
  signal: AbortSignal,
): Promise<void> {
  const trace = new MergedTrace(path, header, () => {});
  const readers = hosts.map((host) => {
    const baseMs = host.segments[0]?.header.segment.processEpochMs ?? header.epochMs;
    const clock = { host: host.host, baseMs, offsetMs: 0 };
    trace.addRecords(clock, []);
    return { clock, batches: readHost(host, span), reachedMs: 0 };
  });
  try {
    for (let [reader] = readers; reader !== undefined; [reader] = readers.sort((a, b) => a.reachedMs - b.reachedMs)) {
      const { done, value } = reader.batches.next();
      if (done) {
        readers.shift();
        trace.endHost(reader.clock.host);
      } else {
        reader.reachedMs = value.at(-1)?.clockMs ?? reader.reachedMs;
        trace.addRecords(reader.clock, value);
      }
      await setImmediate();
      signal.throwIfAborted();
    }
  } finally {
    trace.close();
  }
}
