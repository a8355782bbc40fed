/** The connections between processes: since when each is open, and who refuses messages on them. */

import type { ActorInstance, ActorSlot } from './actor-slot.ts';
import type { EngineCore } from './engine-core.ts';
import type { Envelope } from './envelope.ts';
import type { FakeAnswer } from './faults.ts';
import type { Machine } from './machines.ts';

/** One end of a connection: a process, and its machine if it is on this host. */
export interface ConnectionEnd {
  /** The address of the process. */
  readonly process: string;
  readonly machine: Machine | undefined;
  /** µs since the run's beginning. */
  readonly startedUs: number;
}

/** The connection that a message arrives on. */
export interface Connection {
  readonly from: ConnectionEnd;
  readonly to: ConnectionEnd;
  /** µs since the run's beginning. */
  readonly sinceUs: number;
}

/** Why a message is refused. */
export interface MessageRefusal {
  readonly reason: string;
  /** The reply that the sender of a request gets. Without one, it could not connect. */
  readonly answer?: FakeAnswer;
  /** The process that says so in its log, and its words. */
  readonly log?: { readonly by: string; readonly message: string; readonly fields?: Record<string, unknown> };
  /** The sender ends because of it, with this error message. */
  readonly endsSender?: string;
}

/**
 * Decides whether a process takes a message of another one, such as by certificates. It sees requests, openings of
 * streams and one-way messages when they arrive. It must not change anything.
 */
export interface ConnectionGuard {
  refusalOf(message: Envelope, connection: Connection, nowMs: number): MessageRefusal | undefined;
}

/** Returns the connection between the processes of two addresses. */
export function connectionOf(core: EngineCore, from: ActorSlot, to: ActorSlot): Connection {
  const sender = from.instance?.root;
  const receiver = to.instance?.root;
  const sinceUs = Math.max(
    sender?.startedUs ?? 0,
    receiver?.startedUs ?? 0,
    closedUs(sender, to.address),
    closedUs(receiver, from.address),
  );
  return { from: endOf(core, from), to: endOf(core, to), sinceUs: Math.min(sinceUs, core.nowUs) };
}

function endOf(core: EngineCore, slot: ActorSlot): ConnectionEnd {
  const root = slot.instance?.root;
  return { process: root?.address ?? slot.address, machine: core.machineOf(slot), startedUs: root?.startedUs ?? 0 };
}

/** Returns when a process last closed its connections to an address. */
function closedUs(root: ActorInstance | undefined, address: string): number {
  let lastUs = 0;
  for (const [to, us] of root?.closedConnections ?? [])
    if (address === to || address.startsWith(`${to}.`)) lastUs = Math.max(lastUs, us);
  return lastUs;
}

/** Records that an actor's process has closed its connections to an address or a group. */
export function closeConnections({ nowUs }: EngineCore, { root }: ActorInstance, to: string): void {
  root.closedConnections ??= new Map();
  root.closedConnections.set(to, nowUs);
}

/** Records whether a process could connect to an address. After a refusal each message tries to open a connection. */
export function recordAttempt({ nowUs }: EngineCore, { root }: ActorInstance, to: string, isRefused: boolean): void {
  if (isRefused) {
    root.closedConnections ??= new Map();
    root.closedConnections.set(to, Number.POSITIVE_INFINITY);
  } else if (root.closedConnections?.get(to) === Number.POSITIVE_INFINITY) root.closedConnections.set(to, nowUs);
}
