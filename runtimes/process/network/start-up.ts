/**
 * Tells whether an error is that of a server which a process awaits at its start, such as its database. A usual way to give
 * up on one is to let its error end the process, after which the kubelet tries again.
 */

import { type Frame, parseHead } from './frames.ts';

/** A server is needed at the start if the process asks for it within so many ms, and before its first client. */
const startMs = 10_000;
/** For so long after it was first reached, a server may still turn the process away: it listens, but is not ready. */
const handshakeMs = 1000;
/** A loop of retries may sleep for so long after its last attempt, before it gives up. */
const backOffMs = 10_000;

/** How Node.js, Go and the drivers of servers say that they cannot reach one. */
const failurePatterns = [
  /\bE(CONN|NOTFOUND|AI_AGAIN|TIME|HOSTUNREACH|NETUNREACH|PIPE|SERVFAIL|NODATA)|\b(EOF|LOADING)\b|\b50[234]\b/,
  /connect|socket|reach(?!ed)|no such host|dial |unavailable|not ready|starting up/i,
  /time(d )?out|deadline exceeded|max retries|giving up|gave up|\bno (database|broker|server)/i,
];
/** An error that says which server it is about. */
const addressPattern = /(\.\d{1,3}|\]|::1):\d|(ENOTFOUND|EAI_AGAIN) \w|no such host/;

/** A frame, or what has happened to a connection, whose ID is that of its link. */
export type StreamEvent = Pick<Frame, 'kind' | 'head'> & { readonly id: number | string };

/** Times are in ms since the start of the process. */
interface AwaitedServer {
  /** Until when the process waits for it. */
  untilMs: number;
  /** When it was last asked for, heard from or given up. */
  lastMs: number;
}

/** A server is a name that is looked up, or the number of a port. */
export interface StartUp {
  readonly awaited: Map<string | number, AwaitedServer>;
  /** The servers of which the run has heard, and whether the wait for each was over by then. */
  readonly told: Map<string | number, boolean>;
  /** The open streams of the kubelet, which is no client. */
  readonly probes: Set<StreamEvent['id']>;
  /** The servers of its open streams, if it has awaited them. */
  readonly streams: Map<StreamEvent['id'], string | number>;
  /** The server that it has last asked for or heard from, unless a client has come since. */
  latest: string | number | undefined;
  hasHadClient: boolean;
  /** Whether its present step handles a client, or the answer to a call that is no part of its start. */
  isServing: boolean;
}

export function initialStartUp(): StartUp {
  return {
    awaited: new Map(),
    told: new Map(),
    probes: new Set(),
    streams: new Map(),
    latest: undefined,
    hasHadClient: false,
    isServing: false,
  };
}

/** Returns whether these words of an error say that such a server cannot be reached. */
export function isErrorOfAwaitedServer({ awaited, streams, latest }: StartUp, words: string, nowMs: number): boolean {
  if (!failurePatterns.some((pattern) => pattern.test(words))) return false;
  const named = new Set(words.toLowerCase().match(/:\d+|[\w-]+(?:\.[\w-]+)*/g));
  return [...awaited].some(([server, { untilMs, lastMs }]) => {
    if (nowMs >= untilMs) return false;
    if (addressPattern.test(words)) return named.has(typeof server === 'number' ? `:${server}` : server);
    return server === latest && (nowMs - lastMs <= backOffMs || [...streams.values()].includes(server));
  });
}

/** Returns the waits that have begun or ended since the last call. */
export function takeWaitChanges({ awaited, told }: StartUp): { server: string | number; isOver: boolean }[] {
  const changes = [];
  for (const server of awaited.keys()) if (!told.has(server)) changes.push({ server, isOver: false });
  for (const [server, isOver] of told)
    if (!isOver && awaited.get(server)?.untilMs !== Number.POSITIVE_INFINITY) changes.push({ server, isOver: true });
  for (const { server, isOver } of changes) told.set(server, isOver);
  return changes;
}

/** Follows a frame that the process sends. */
export function noteSent(startUp: StartUp, frame: StreamEvent, nowMs: number): void {
  if (frame.kind === 'close' && !startUp.probes.delete(frame.id)) noteStream(startUp, frame.id, true, nowMs);
  const server = serverOf(frame);
  if (server === undefined) return;
  const { awaited, latest, isServing } = startUp;
  // A server that is late delays those that the process asks for next.
  const reachedUntilMs = awaited.get(latest ?? '')?.untilMs ?? 0;
  const isNext = Number.isFinite(reachedUntilMs) && nowMs < reachedUntilMs;
  if (isServing) awaited.delete(server);
  else if (!awaited.has(server) && (isNext || (nowMs < startMs && !startUp.hasHadClient)))
    awaited.set(server, { untilMs: Number.POSITIVE_INFINITY, lastMs: nowMs });
  if (awaited.has(server)) startUp.streams.set(frame.id, server);
  noteStream(startUp, frame.id, false, nowMs);
  startUp.latest = server;
}

/** Follows the frames with which a step of the process begins. */
export function noteReceived(startUp: StartUp, frames: readonly StreamEvent[], nowMs: number): void {
  startUp.isServing = false;
  for (const { kind, id } of frames) {
    if (!['accept', 'response', 'open', 'data', 'end'].includes(kind) || startUp.probes.has(id)) continue;
    if (kind === 'accept') startUp.hasHadClient = true;
    const server = startUp.streams.get(id);
    startUp.latest = server;
    if (server === undefined) {
      startUp.isServing ||= kind !== 'end';
      continue;
    }
    const known = noteStream(startUp, id, kind === 'end' || typeof server === 'string', nowMs);
    if (known !== undefined && kind !== 'end') known.untilMs = Math.min(known.untilMs, nowMs + handshakeMs);
  }
}

/** Notes an event of a stream, and returns its server if that is awaited. */
function noteStream(
  startUp: StartUp,
  id: StreamEvent['id'],
  hasEnded: boolean,
  nowMs: number,
): AwaitedServer | undefined {
  const known = startUp.awaited.get(startUp.streams.get(id) ?? '');
  if (known !== undefined) known.lastMs = nowMs;
  if (hasEnded) startUp.streams.delete(id);
  return known;
}

function serverOf({ kind, head = '' }: StreamEvent): string | number | undefined {
  if (kind === 'lookup') return head.toLowerCase().replace(/\.$/, '');
  if (kind === 'connect') return Number(parseHead(head).first[1]);
  return kind === 'request' ? Number(parseHead(head).first[3]) : undefined;
}
