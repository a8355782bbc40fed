/** The faults of a recorded run, with the time at which each began and ended. */

import type { EngineCommand, EngineInput, RecordedInput } from '../engine/core/engine-input.ts';
import type { FaultBoundary } from '../engine/core/faults.ts';
import type { TraceRecord } from '../protocol/trace/records.ts';

/** One fault. Times are ms since the Unix epoch, on the common clock. */
export interface FaultSpan {
  readonly what: string;
  readonly fromMs: number;
  /** Equal to `fromMs` for an instant fault; undefined where the trace does not have its end. */
  readonly toMs: number | undefined;
}

/** A fault with what is needed to inject it again. */
export interface FaultOrigin extends FaultSpan {
  /** Its `FaultSpec`. Releases up to 0.2 record none; nor do stories, except on live clusters after 0.3. */
  readonly spec?: unknown;
  /** Whether a story has named it. All hosts may then have recorded their parts of it as well. */
  readonly isOfStory?: boolean;
  /** The engine's input, for a fault that nobody has named. */
  readonly input?: RecordedInput;
}

/** The beginning or the end of a fault, in words. */
export interface FaultMoment {
  readonly what: string;
  readonly atMs: number;
}

/** The kinds of records that show faults. */
export const faultKinds = ['input.entered', 'fault.told'] as const satisfies readonly TraceRecord['what'][];

/** What follows within this time, in ms, is part of the same command: the clock of a live cluster moves meanwhile. */
export const atOnceMs = 20;

interface Span extends FaultOrigin {
  toMs: number | undefined;
  /** The words for its end, if the record has some. */
  ending?: string;
}

/** The commands of the engine whose faults last until another command ends them. */
const lastingCommands: readonly string[] = ['cut', 'fault', 'intercept', 'unrepeatable', 'setClock', 'powerOff'];

/**
 * Matches the beginnings and ends of faults. It handles the records of a trace in their order.
 *
 * A commander records the name of a lasting fault directly after applying it, and again at its end. The engine has
 * recorded the same fault in other words just before; the name replaces that record.
 */
export class FaultSpans {
  readonly #spans = new Set<Span>();
  /** The faults in force by their IDs, and the machines that are off. */
  readonly #open = new Map<string, Span>();
  /** By host: the last input from outside, and the faults that the engine has recorded for it. */
  readonly #last = new Map<string, { input: RecordedInput; atMs: number; told: Span[] }>();
  /** The faults that began before the trace, by their IDs. */
  readonly #earlier = new Map<string, Span>();

  /** Returns the faults in the order in which they began. */
  get spans(): readonly FaultSpan[] {
    return [...this.#spans].map(({ what, fromMs, toMs }) => ({ what, fromMs, toMs }));
  }

  /** Returns the same with their origins. Before them come those of which the trace has only the end, from -Infinity. */
  get origins(): readonly FaultOrigin[] {
    return [...this.#earlier.values(), ...this.#spans];
  }

  /** Returns the beginning of each fault, and its end if that is reported: once, however many hosts recorded them. */
  get moments(): readonly FaultMoment[] {
    return [...this.#spans].flatMap(({ what, fromMs, toMs, ending }) => [
      { what, atMs: fromMs },
      ...(ending === undefined || toMs === undefined ? [] : [{ what: ending, atMs: toMs }]),
    ]);
  }

  handleRecord(record: TraceRecord): void {
    const { host, atMs, clockMs } = record;
    if (record.what === 'input.entered') {
      const input = record.input as RecordedInput;
      const { deed } = input;
      const last = this.#last.get(host);
      const isAtOnce = last !== undefined && atMs - last.atMs < atOnceMs;
      const isSame = isAtOnce && nameOf(last.input.deed) === nameOf(deed);
      if ('do' in deed && deed.do === 'tellFault') this.#nameFault(...deed.args, clockMs, isAtOnce ? last.told : []);
      this.#last.set(host, { input, atMs, told: isSame ? last.told : [] });
    } else if (record.what === 'fault.told') {
      const last = this.#last.get(host);
      // Actions of the set-up itself, such as the restart of a crashed process, are not faults.
      if (last?.atMs === atMs) this.#handleFault(record.fault, last.input, clockMs, last.told);
    }
  }

  /** Handles the name of a lasting fault. Several hosts may each record it. */
  #nameFault(what: string, { id, is, fault }: FaultBoundary, atMs: number, unnamed: Span[]): void {
    // The IDs of a story begin with the name; those of commands have no spaces.
    const isOfStory = id.includes(' ');
    for (const span of unnamed.splice(0)) {
      if (isOfStory && fault !== undefined && isCrashOrRestart(span)) continue;
      this.#spans.delete(span);
      for (const [key, open] of this.#open) if (open === span) this.#open.delete(key);
    }
    const open = this.#open.get(id);
    if (is === 'end') {
      if (open !== undefined) Object.assign(open, { toMs: atMs, ending: `${open.what}: healed` });
      else
        this.#earlier.set(id, {
          what: what.replace(/: (ended|healed).*/, ''),
          fromMs: -Infinity,
          toMs: atMs,
          spec: fault,
        });
    } else if (open === undefined || (is === 'begin' && open.toMs !== undefined))
      this.#begin(id, { what, fromMs: atMs, toMs: is === 'once' ? atMs : undefined, spec: fault, isOfStory });
  }

  #handleFault(what: string, input: RecordedInput, atMs: number, unnamed: Span[]): void {
    const command = input.deed;
    if (!('do' in command) || command.do === 'tellFault') return;
    if (command.do === 'resume') {
      this.#resume(command.args, atMs);
      return;
    }
    const machine = command.do === 'powerOff' || command.do === 'powerOn' ? `power of ${command.args[0]}` : undefined;
    const open = machine === undefined ? undefined : this.#open.get(machine);
    if (open !== undefined && open.toMs === undefined) {
      if (command.do === 'powerOn') Object.assign(open, { toMs: atMs, ending: what });
      return;
    }
    const isPause = command.do === 'pause';
    const toMs = isPause ? atMs + command.args[1] : lastingCommands.includes(command.do) ? undefined : atMs;
    const span: Span = { what, fromMs: atMs, toMs, input };
    unnamed.push(span);
    this.#begin(isPause ? `pause of ${command.args[0]}` : machine, span);
  }

  #resume([address, inMs]: Extract<EngineCommand, { do: 'resume' }>['args'], atMs: number): void {
    const open = this.#open.get(`pause of ${address}`);
    if (open !== undefined) open.toMs = atMs + inMs;
  }

  #begin(id: string | undefined, span: Span): void {
    this.#spans.add(span);
    if (id !== undefined) this.#open.set(id, span);
  }
}

/** Returns whether a fault is an input that ends or starts processes. A story gives those no name. */
export function isCrashOrRestart({ input }: FaultOrigin): boolean {
  return input !== undefined && ['crash', 'restart', 'powerOff', 'powerOn'].includes(nameOf(input.deed));
}

function nameOf(input: EngineInput): string {
  return 'do' in input ? input.do : input.say;
}
