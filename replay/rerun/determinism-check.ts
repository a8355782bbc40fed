/** Plays a recorded run twice, and compares the two at every random number, message, timer and write. */

import { isDeepStrictEqual } from 'node:util';
import { RunFailure } from '../../engine/core/actor-failure.ts';
import type { Recorder } from '../../engine/core/recorder.ts';
import { ReplayDivergedError } from '../../engine/input-replay.ts';
import type { Message } from '../../protocol/message.ts';
import type { RecordedRun } from './recorded-run.ts';
import { Rerun, type RerunOptions } from './rerun.ts';

/** An event of a run. */
export interface RunEvent {
  readonly what: 'drew' | 'sent' | 'received' | 'lost' | 'timer' | 'born' | 'ended' | 'wrote' | 'logged' | 'reported';
  /** The address of the actor that the event belongs to. */
  readonly who: string;
  /** The type of a message, or the name of a timer or a file. */
  readonly name: string;
  /** A count, or the random number. */
  readonly number: number;
  readonly atMs: number;
  readonly message?: Message & { readonly role?: number; readonly digest?: number };
  readonly data?: unknown;
}

/** Two runs with the same code, seed and inputs that differ: the behaviour of some actor is not deterministic. */
export class NondeterminismError extends Error {
  override readonly name = 'NotRepeatable';
  /** The first event that differs, in the first run and in the second; undefined where a run has no more events. */
  readonly first: RunEvent | undefined;
  readonly second: RunEvent | undefined;
  /** The input that the actor was handling when the runs diverged. */
  readonly during: RunEvent | undefined;

  constructor(first: RunEvent | undefined, second: RunEvent | undefined, during: RunEvent | undefined) {
    super(`two runs of the same seed and inputs diverge at ${(first ?? second)?.who}`);
    this.first = first;
    this.second = second;
    this.during = during;
  }
}

/**
 * How many events one run plays before the other follows. That takes several ms of real time, so that an actor that
 * reads a real clock gets two different times. It is also few enough to keep all their records in memory.
 */
const eventsPerStep = 5_000;

/**
 * Plays a run twice and returns the number of equal events.
 *
 * @throws NondeterminismError where the two differ; ReplayDivergedError where both differ from the record
 */
export function checkDeterminism(
  run: Pick<RecordedRun, 'header' | 'entries'>,
  options: Pick<RerunOptions, 'definitions'> = {},
): { readonly rerun: Rerun; readonly happenings: number } {
  const first = new ObservedRun(run, options);
  const second = new ObservedRun(run, options);
  try {
    return { rerun: first.rerun, happenings: compareToEnd(first, second) };
  } finally {
    first.rerun.engine.release();
    second.rerun.engine.release();
  }
}

/** Returns the number of equal events. */
function compareToEnd(first: ObservedRun, second: ObservedRun): number {
  let happenings = 0;
  for (;;) {
    first.stride();
    second.stride();
    assertSame(first.happenings, second.happenings);
    happenings += first.happenings.length;
    const { ended } = first;
    if (ended instanceof Error && !(ended instanceof RunFailure)) throw ended;
    if (ended !== undefined) return happenings;
  }
}

/** One of the two runs, with the events of its last step. */
class ObservedRun {
  readonly rerun: Rerun;
  happenings: RunEvent[] = [];
  /** True when the run is over, or the error that has ended it. */
  ended: true | Error | undefined;

  constructor(run: Pick<RecordedRun, 'header' | 'entries'>, options: RerunOptions) {
    this.rerun = new Rerun(run, { ...options, recorder: this.#recorder() });
  }

  /** Plays the next events. Those of the set-up belong to the first step. */
  stride(): void {
    // The events of the set-up are there before the first step.
    if (this.#hasBegun) this.happenings = [];
    this.#hasBegun = true;
    try {
      for (let i = 0; i < eventsPerStep; i++) {
        if (this.rerun.advance()) continue;
        this.ended = true;
        return;
      }
    } catch (error) {
      if (!(error instanceof ReplayDivergedError || error instanceof RunFailure)) throw error;
      this.ended = error;
    }
  }

  #hasBegun = false;

  #recorder(): Recorder {
    const add = (event: RunEvent) => void this.happenings.push(event);
    return {
      randomDrawn: (who, number, atMs) => add({ what: 'drew', who, name: '', number, atMs }),
      sent: (message, atMs) => add(messageEvent('sent', message.from, message, atMs)),
      delivered: (message, who, atMs) => add(messageEvent('received', who, message, atMs)),
      dropped: (message, who, why, atMs) => add({ ...messageEvent('lost', who, message, atMs), data: why }),
      timerFired: (who, { name }, number, atMs) => add({ what: 'timer', who, name, number, atMs }),
      spawned: ({ address, kind, incarnation, input }, atMs) =>
        add({ what: 'born', who: address, name: kind, number: incarnation, atMs, data: input }),
      ended: ({ address, kind, reason }, atMs) =>
        add({ what: 'ended', who: address, name: kind, number: 0, atMs, data: reason }),
      diskWritten: (who, operation, file, data, atMs) =>
        add({ what: 'wrote', who, name: `${operation} ${file}`, number: data.length, atMs, data }),
      logged: (who, level, text, fields, atMs) =>
        add({ what: 'logged', who, name: `${level} ${text}`, number: 0, atMs, data: fields }),
      reported: (who, data, atMs) => add({ what: 'reported', who, name: data.type, number: 0, atMs, data }),
    };
  }
}

function messageEvent(what: RunEvent['what'], who: string, message: Message, atMs: number): RunEvent {
  return { what, who, name: message.type, number: message.seq, atMs, message };
}

function assertSame(first: readonly RunEvent[], second: readonly RunEvent[]): void {
  const longer = Math.max(first.length, second.length);
  for (let i = 0; i < longer; i++) {
    const a = first[i];
    const b = second[i];
    if (a !== undefined && b !== undefined && isSame(a, b)) continue;
    const who = (a ?? b)?.who;
    const lastInput = first.slice(0, i).findLast((one) => one.who === who && isInput(one));
    throw new NondeterminismError(a, b, lastInput);
  }
}

function isInput({ what }: RunEvent): boolean {
  return what === 'received' || what === 'timer' || what === 'born';
}

function isSame(a: RunEvent, b: RunEvent): boolean {
  const hasSameFields =
    a.what === b.what && a.who === b.who && a.name === b.name && Object.is(a.number, b.number) && a.atMs === b.atMs;
  if (!hasSameFields) return false;
  if (a.message !== undefined && b.message !== undefined && !isSameMessage(a.message, b.message)) return false;
  return a.data === b.data || isDeepStrictEqual(a.data, b.data);
}

type EventMessage = NonNullable<RunEvent['message']>;

function isSameMessage(a: EventMessage, b: EventMessage): boolean {
  const hasSameFields =
    a.from === b.from &&
    a.to === b.to &&
    a.request === b.request &&
    a.stream === b.stream &&
    a.place === b.place &&
    a.role === b.role;
  if (!hasSameFields) return false;
  // The fingerprint's hash of the whole message, where there is one.
  if (a.digest !== undefined && a.digest !== 0 && b.digest !== 0) return a.digest === b.digest;
  return isDeepStrictEqual(a.body, b.body);
}
