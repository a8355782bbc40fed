/**
 * The errors that stop a run, when an actor throws or the run makes no progress, with everything needed to find the
 * cause.
 */

import { AddonError } from '../../protocol/addon-error.ts';
import { messageId } from '../../protocol/message.ts';
import type { StateValue } from '../statechart/chart.ts';
import type { Envelope } from './envelope.ts';

/** A recent message of an actor, as a failure lists it. */
export interface RecentMessage {
  readonly atMs: number;
  readonly direction: 'received' | 'sent';
  readonly message: Envelope;
}

/** An exception thrown by an actor's behaviour. */
export interface ActorFailure {
  readonly seed: number | string;
  /** ms since the Unix epoch on the engine's clock. */
  readonly atMs: number;
  readonly address: string;
  readonly kind: string;
  readonly incarnation: number;
  /** The state value of its chart before the step; undefined when it failed in its first step. */
  readonly state: StateValue | undefined;
  readonly event: unknown;
  readonly error: unknown;
  /** Its last messages, the newest last. */
  readonly recentMessages: readonly RecentMessage[];
}

/** Stops a run because an actor has failed; with `onFailure: 'crash'` the run continues instead. */
export class RunFailure extends Error {
  override readonly name = 'RunFailure';
  readonly failure: ActorFailure;

  constructor(failure: ActorFailure) {
    super(describeFailure(failure), { cause: failure.error });
    this.failure = failure;
    // The engine's own frames say nothing about a mistake in an add-on.
    if (failure.error instanceof AddonError) this.stack = this.message;
  }
}

/** Stops a run whose virtual time no longer advances. */
export class LivelockError extends Error {
  override readonly name = 'LivelockError';
}

/** Describes a failure in several lines for people. */
export function describeFailure(failure: ActorFailure): string {
  const { error, address, kind, incarnation, state, event, recentMessages } = failure;
  const errorText = error instanceof AddonError ? error.message : String(error);
  const frames = error instanceof Error ? (error.stack ?? '').split('\n').filter((line) => /^\s+at /.test(line)) : [];
  const stack = frames.slice(0, 8).join('\n');
  return [
    `${kind} ${address} failed: ${errorText}`,
    `  seed ${failure.seed}, virtual time ${new Date(failure.atMs).toISOString()}, start ${incarnation}`,
    `  state ${state === undefined ? '(starting)' : JSON.stringify(state)}`,
    `  event ${formatBriefly(event)}`,
    ...(recentMessages.length > 0 ? ['  its last messages:', ...recentMessages.map(describeEntry)] : []),
    ...(stack === '' ? [] : ['  thrown', stack]),
  ].join('\n');
}

function describeEntry({ atMs, direction, message }: RecentMessage): string {
  const peer = direction === 'sent' ? `-> ${message.to}` : `<- ${message.from}`;
  const id = message.seq > 0 ? ` (${messageId(message)})` : '';
  return `    ${new Date(atMs).toISOString().slice(11, 23)} ${peer} ${message.type}${id} ${formatBriefly(message.body)}`;
}

/** Formats a value on one line, cut off when it is long. */
function formatBriefly(value: unknown): string {
  try {
    const text = JSON.stringify(value, toPlainValue) ?? '';
    return text.length > 300 ? `${text.slice(0, 300)}…` : text;
  } catch (error) {
    // A value that cannot be formatted must not hide the failure that it belongs to.
    return `(cannot be written: ${String(error)})`;
  }
}

function toPlainValue(_key: string, part: unknown): unknown {
  if (part instanceof Map) return Object.fromEntries(part);
  if (part instanceof Set) return [...part];
  return typeof part === 'bigint' ? `${part}n` : part;
}
