/** Messages from the engine to an actor about its requests, streams, children, disk and processor. */

import type { StopReason } from '../actor.ts';
import type { HeartbeatAges } from '../fast-forward.ts';
import type { Message } from '../message.ts';
import type { ProcessorUsage } from '../processor.ts';

/**
 * A request got no reply. `deadline`: none came in time, so the request may or may not have been executed. `refused`:
 * no actor has the address and its machine is up, like a refused connection.
 */
export type RequestExpired = Message<'request.expired', { to: string; type: string; reason: 'deadline' | 'refused' }>;

/**
 * TCP could not deliver a message that was sent with `resends`. `body` is the message's own.
 * `refused`: no actor has the address and its machine is up, so the kernel there answers with a reset.
 * `timeout`: it was lost each time that it was sent.
 */
export type SendFailed = Message<
  'send.failed',
  { to: string; type: string; body: unknown; reason: 'refused' | 'timeout' }
>;

/**
 * A stream that this actor reads has ended. `gap`: a message was lost. `silent`: no message or keep-alive came in time.
 * `closed`: the server ended it or is gone. `refused`: no actor has the address. Any other reason comes from the
 * server.
 */
export type StreamBroken = Message<'stream.broken', { to: string; type: string; reason: string; lastPlace: number }>;

/**
 * The reader of a stream that this actor serves has closed it, has ended, or does not answer keep-alives. The
 * envelope's `from` and `stream` identify the stream.
 */
export type StreamClosed = Message<'stream.closed', { reason: string }>;

/** A child has reached a top-level final state, has crashed, or was stopped by anybody but this actor. */
export type ActorEnded = Message<'actor.ended', { address: string; kind: string; reason: StopReason; error?: string }>;

/** Everything written before `self.disk.sync` is durable. It arrives only if that call had a note. */
export type DiskSynced = Message<'disk.synced', undefined>;

/** A sync failed (a disk fault). What was written since the last successful one may be lost in the next crash. */
export type DiskFailed = Message<'disk.failed', { message: string }>;

/** Work that was started with `self.processor.begin` is done. */
export type WorkDone = Message<'work.done', undefined>;

/** The result of `self.processor.measure`: the CPU usage and pressure of a cgroup. */
export type ProcessorMeasured = Message<'processor.measured', ProcessorUsage>;

/** Heartbeats are left out from now on, or continue after `skippedMs`. Only in a run with `fastForward`. */
export type FastForwardSwitched = Message<
  'fast-forward.switched',
  { isOn: boolean; skippedMs: number; heartbeats?: HeartbeatAges }
>;

/** From now on, the receiver's renewals also stand for those of the actors at these addresses. */
export type RenewalsShared = Message<'renewals.shared', { addresses: readonly string[] }>;

/** Any message from the engine to an actor. */
export type SystemMessage =
  | RequestExpired
  | SendFailed
  | StreamBroken
  | StreamClosed
  | ActorEnded
  | DiskSynced
  | DiskFailed
  | WorkDone
  | ProcessorMeasured
  | FastForwardSwitched
  | RenewalsShared;
