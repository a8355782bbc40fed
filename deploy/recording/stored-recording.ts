/** Writes what NATS holds of earlier recordings into a trace. No host is asked, and the stream is not changed. */

import type { NatsConnection } from 'nats';
import type { TraceHeader } from '../../trace/format/header.ts';
import { TraceError } from '../../trace/format/trace-error.ts';
import { lossReasons } from '../../trace/hosts/loss-reasons.ts';
import { type MergedCounts, MergedTrace } from '../../trace/hosts/merged-trace.ts';
import type { PublishedBlock } from '../../trace/hosts/received-blocks.ts';
import { jetStreamManager, undefinedIfNotFound } from '../nats/kv-bucket.ts';
import { serverOf } from '../nats/nats-error.ts';
import { ClockEstimate } from './clock-estimate.ts';
import { StreamReader } from './stream-reader.ts';
import { explainStreamError, traceStreamName } from './trace-stream.ts';

/** What to fetch. Times are in ms since the Unix epoch, on the clock of NATS. */
export interface FetchOptions {
  readonly connection: NatsConnection;
  readonly cluster: string;
  readonly path: string;
  readonly header: Omit<TraceHeader, 'epochMs'>;
  readonly sinceMs: number;
  readonly untilMs: number;
  /** The speed of the cluster's own clock, if it has one. All hosts follow it, and NATS's clock says nothing about it. */
  readonly clusterSpeed?: number | undefined;
  readonly warn: (line: string) => void;
}

/** What was fetched, and when NATS stored the first and the last of it. */
export interface FetchedRecording {
  readonly counts: MergedCounts;
  readonly fromMs: number;
  readonly toMs: number;
}

/** The records of a block are up to this many ms older than the block. */
const blockAgeMs = 1_000;
/** A host that records publishes twice a second. One that has not for this many ms has stopped. */
const stoppedAfterMs = 5_000;

/** Fetches the blocks of a time span. @throws TraceError where NATS holds none of them; Error of the system */
export async function fetchRecording(options: FetchOptions, signal: AbortSignal): Promise<FetchedRecording> {
  const { connection, cluster, path, header, sinceMs, untilMs, clusterSpeed, warn } = options;
  const state = await streamState(connection, cluster);
  const firstMs = Date.parse(state?.first_ts ?? '');
  const lastMs = Date.parse(state?.last_ts ?? '');
  const holdsNothing = () => {
    const held = state?.messages ? `; it has some from ${isoOf(firstMs)} to ${isoOf(lastMs)}` : '';
    const fix =
      held === '' ? 'hosts only record while troupe trace record is running' : 'choose another time with --since';
    return new TraceError(serverOf(connection), `has no records of cluster ${cluster} from that time${held}`, fix);
  };
  if (!state?.messages || lastMs < sinceMs) throw holdsNothing();
  if (state.first_seq > 1 && firstMs > sinceMs) warn(`NATS has discarded what it stored before ${isoOf(firstMs)}`);

  const over = new AbortController();
  const end = () => over.abort();
  const clocks = new Map<string, ClockEstimate>();
  const lastStoredMs = new Map<string, number>();
  let trace = undefined as MergedTrace | undefined;
  let fromMs = 0;
  let toMs = 0;
  let isPastEnd = false;
  const onBlock = (block: PublishedBlock, storedMs: number) => {
    if (storedMs > untilMs) isPastEnd = true;
    if (isPastEnd) return end();
    const { host, reachedMs, waitedMs = 0 } = block;
    if (trace === undefined) {
      const epochMs =
        clusterSpeed === undefined
          ? storedMs - waitedMs - blockAgeMs
          : Math.floor(reachedMs - blockAgeMs * Math.max(1, clusterSpeed));
      trace = new MergedTrace(path, { ...header, epochMs }, warn);
      fromMs = storedMs;
    }
    const clock = clocks.get(host) ?? new ClockEstimate();
    clocks.set(host, clock);
    if (clusterSpeed === undefined) clock.add(reachedMs, storedMs - waitedMs, 0);
    trace.setOffset(host, clock.offsetMs);
    trace.add(block, storedMs);
    lastStoredMs.set(host, storedMs);
    toMs = storedMs;
  };
  const reader = new StreamReader({ connection, cluster, after: 0, sinceMs, onBlock });
  signal.addEventListener('abort', end);
  try {
    const isAllRead = (await reader.catchUp(over.signal)) || isPastEnd;
    if (trace === undefined && isAllRead) throw holdsNothing();
    if (trace === undefined) throw new TraceError(serverOf(connection), 'has not delivered its records', 'try again');
    for (const [host, storedMs] of lastStoredMs) {
      if (!isAllRead) trace.handleLostHost(host, lossReasons.unread);
      else if (storedMs < untilMs - stoppedAfterMs) trace.handleLostHost(host, lossReasons.gone);
    }
  } finally {
    signal.removeEventListener('abort', end);
    reader.close();
    trace?.close();
  }
  return { counts: trace.counts, fromMs, toMs };
}

async function streamState(connection: NatsConnection, cluster: string) {
  try {
    const { streams } = await jetStreamManager(connection);
    return (await streams.info(traceStreamName(cluster)).catch(undefinedIfNotFound))?.state;
  } catch (error) {
    throw explainStreamError(error, connection);
  }
}

function isoOf(ms: number): string {
  return new Date(ms).toISOString();
}
