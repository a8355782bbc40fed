/**
 * Tells whether a process is still waiting for a server that it needs at its start, such as its database. In Node.js, the
 * usual way to give up on that is an uncaught exception, after which the kubelet tries again.
 */

import { type Frame, parseHead, type RequestHead } from '../../kernel/network/frames.ts';

/** A server is needed at the start if the process asks for it within so many ms, and before its first client. */
const startMs = 10_000;
/** For so long after it was first reached, a server may still turn the process away: it listens, but is not ready. */
const handshakeMs = 1000;

/** A server is a name that is looked up, or a port. Times are in ms since the start of the process. */
export interface StartUp {
  /** The servers that it needs at its start, and until when it waits for each. */
  readonly awaited: Map<string, number>;
  /** The servers of its open streams. */
  readonly streams: Map<number, string>;
  /** The server that it has last asked for or heard from, unless a client has come since. */
  latest: string | undefined;
  hasHadClient: boolean;
}

export function initialStartUp(): StartUp {
  return { awaited: new Map(), streams: new Map(), latest: undefined, hasHadClient: false };
}

/** Returns whether the process was last busy with such a server, and has not reached it, or only just. */
export function isWaitingForServer({ awaited, latest }: StartUp, nowMs: number): boolean {
  return latest !== undefined && nowMs < (awaited.get(latest) ?? 0);
}

/** Follows a frame that the process sends. */
export function noteSent(startUp: StartUp, frame: Frame, nowMs: number): void {
  if (frame.kind === 'close') startUp.streams.delete(frame.id);
  const server = serverOf(frame);
  if (server === undefined) return;
  const isStarting = (nowMs < startMs && !startUp.hasHadClient) || isWaitingForServer(startUp, nowMs);
  if (isStarting && !startUp.awaited.has(server)) startUp.awaited.set(server, Number.POSITIVE_INFINITY);
  if (startUp.awaited.has(server)) startUp.streams.set(frame.id, server);
  startUp.latest = server;
}

/** Follows a frame that the process receives. */
export function noteReceived(startUp: StartUp, { kind, id, head = '' }: Frame, nowMs: number): void {
  if (!['accept', 'request', 'response', 'open', 'data', 'end'].includes(kind)) return;
  // Of its clients, the kubelet says which scheme it uses.
  if (kind === 'request' && (JSON.parse(head) as RequestHead).scheme !== '') return;
  if (kind === 'accept' || kind === 'request') startUp.hasHadClient = true;
  const server = kind === 'request' ? undefined : startUp.streams.get(id);
  startUp.latest = server;
  if (server === undefined) return;
  if (kind === 'end' || server.startsWith('name ')) startUp.streams.delete(id);
  if (kind !== 'end' && startUp.awaited.get(server) === Number.POSITIVE_INFINITY)
    startUp.awaited.set(server, nowMs + handshakeMs);
}

function serverOf({ kind, head = '' }: Frame): string | undefined {
  if (kind === 'lookup') return `name ${head}`;
  if (kind === 'connect') return `port ${parseHead(head).first[1]}`;
  return kind === 'request' ? `port ${parseHead(head).first[3]}` : undefined;
}
