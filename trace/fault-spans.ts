/** The faults of a recorded run, with the time at which each began and ended. */

import type { EngineCommand, EngineInput, RecordedInput } from '../engine/core/engine-input.ts';
import type { TraceRecord } from '../protocol/trace/records.ts';
import { isCrashOrRestart, withoutRepeats } from './fault-repeats.ts';
import { atOnceMs, type CommandInput, type FaultReport, FaultReports, inputsOf, isOfStory } from './fault-reports.ts';
import type { FaultMoment, FaultOrigin, FaultSpan } from './recorded-fault.ts';
import { stallIn } from './stall-watch.ts';

/** The kinds of records that show faults. */
export const faultKinds = ['input.entered', 'fault.told'] as const satisfies readonly TraceRecord['what'][];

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
  readonly #reports = new FaultReports();
  /** The reports of each named fault; one from each host that has made one. */
  readonly #reportsOf = new Map<Span, FaultReport[]>();
  /** The messages that were injected into each living actor, and all cuts and message faults. */
  readonly #injected = new Map<string, RecordedInput[]>();
  readonly #numbered: RecordedInput[] = [];
  /** When the effects of these inputs ended. */
  readonly #endsMs = new Map<RecordedInput | undefined, number>();
  #hasHosts = false;

  /** Returns the faults in the order in which they began. */
  get spans(): readonly FaultSpan[] {
    return this.#distinct.map((span) => this.#spanOf(span));
  }

  get #distinct(): Span[] {
    return this.#hasHosts ? withoutRepeats([...this.#spans]) : [...this.#spans];
  }

  /** Returns the faults that each input has begun. */
  get byInput(): ReadonlyMap<RecordedInput, readonly FaultSpan[]> {
    const found = new Map<RecordedInput, FaultSpan[]>();
    for (const span of this.#spans) {
      const shown = this.#spanOf(span);
      for (const input of this.#inputsOf(span)) found.getOrInsert(input, []).push(shown);
    }
    for (const span of this.#spans)
      if (span.input !== undefined && !found.has(span.input)) found.set(span.input, [this.#spanOf(span)]);
    return found;
  }

  /** Whether a fault without an end would end with an actor. A trace of inputs does not show that. */
  get awaitsActors(): boolean {
    return [...this.#spans].some((span) => span.toMs === undefined && this.#inputsOf(span).some(endsWithActor));
  }

  /**
   * Returns the faults as they were commanded: one that has ended with its target has no end here. Before them come those
   * of which the trace has only the end, from -Infinity.
   */
  get origins(): readonly FaultOrigin[] {
    return [...this.#earlier.values(), ...this.#spans];
  }

  /** Returns the beginning of each fault, and its end if that is reported: once, however many hosts recorded them. */
  get moments(): readonly FaultMoment[] {
    return this.#distinct.flatMap((span) => {
      const { what, fromMs, toMs } = this.#spanOf(span);
      const ending = toMs === span.toMs ? span.ending : `${what}: ended with its target`;
      return [
        { what, atMs: fromMs },
        ...(ending === undefined || toMs === undefined ? [] : [{ what: ending, atMs: toMs }]),
      ];
    });
  }

  handleRecord(record: TraceRecord): void {
    const { host, atMs, clockMs } = record;
    this.#hasHosts ||= host !== '';
    if (record.what === 'input.entered') {
      const input = record.input as RecordedInput;
      const { deed } = input;
      const last = this.#last.get(host);
      const isAtOnce = last !== undefined && atMs - last.atMs < atOnceMs;
      const isSame = isAtOnce && nameOf(last.input.deed) === nameOf(deed);
      const report = this.#reports.handleInput(input, clockMs, host);
      if (report !== undefined) this.#nameFault(report, clockMs, isAtOnce ? last.told : []);
      else if ('do' in deed) this.#followEffect(input as CommandInput, host, clockMs);
      this.#last.set(host, { input, atMs, told: isSame ? last.told : [] });
    } else if (record.what === 'fault.told') {
      const last = this.#last.get(host);
      // Actions of the set-up itself, such as the restart of a crashed process, are not faults.
      // A host's stall has the time of its last input, but is listed among the outages.
      if (last?.atMs === atMs && !stallIn(record.fault))
        this.#handleFault(record.fault, last.input, clockMs, last.told);
    } else if (record.what === 'actor.ended') this.handleEnded(record.address, clockMs);
  }

  /** Ends the faults that an actor had in itself, such as a leak. Returns whether it had any. */
  handleEnded(address: string, atMs: number): boolean {
    for (const input of this.#injected.get(address) ?? []) this.#endsMs.set(input, atMs);
    return this.#injected.delete(address);
  }

  #followEffect(input: CommandInput, host: string, atMs: number): void {
    const { deed } = input;
    if (endsWithActor(input)) this.#injected.getOrInsert(String(deed.args[0]), []).push(input);
    // The records of a host may begin after its first faults, so only those of a whole run can be counted.
    else if (host === '' && ['cut', 'fault', 'intercept'].includes(deed.do)) this.#numbered.push(input);
    else if (deed.do === 'lift') this.#endsMs.set(this.#liftedBy(input), atMs);
  }

  #liftedBy({ deed }: CommandInput): RecordedInput | undefined {
    return deed.do === 'lift' ? this.#numbered[deed.args[0]] : undefined;
  }

  #inputsOf(span: Span): CommandInput[] {
    return this.#reportsOf.get(span)?.flatMap(inputsOf) ?? [];
  }

  /** Returns when the last effect of a fault ended, if that was before anybody healed it. */
  #lapseOf(span: Span): number | undefined {
    const endsMs = this.#inputsOf(span).map((input) => this.#endsMs.get(input) ?? Infinity);
    const lastMs = endsMs.reduce((a, b) => Math.max(a, b), span.fromMs);
    return endsMs.length > 0 && lastMs + atOnceMs < (span.toMs ?? Infinity) ? lastMs : undefined;
  }

  #spanOf(span: Span): FaultSpan {
    return { what: span.what, fromMs: span.fromMs, toMs: this.#lapseOf(span) ?? span.toMs };
  }

  /** Handles the name of a lasting fault. Several hosts may each record it. */
  #nameFault(report: FaultReport, atMs: number, unnamed: Span[]): void {
    const { what, id, is, fault } = report;
    for (const span of unnamed.splice(0)) {
      if (isOfStory(report) && fault !== undefined && isCrashOrRestart(span)) continue;
      this.#spans.delete(span);
      for (const [key, open] of this.#open) if (open === span) this.#open.delete(key);
    }
    const open = this.#open.get(id);
    if (is === 'end') {
      // The report says more exactly what has ended than a number does.
      for (const input of inputsOf(report)) this.#endsMs.delete(this.#liftedBy(input));
      if (open !== undefined) Object.assign(open, { toMs: atMs, ending: `${open.what}: healed` });
      else
        this.#earlier.set(id, {
          what: what.replace(/: (ended|healed).*/, ''),
          fromMs: -Infinity,
          toMs: atMs,
          spec: fault,
        });
      return;
    }
    if (open === undefined || (is === 'begin' && this.#spanOf(open).toMs !== undefined))
      this.#begin(id, {
        what,
        fromMs: atMs,
        toMs: is === 'once' ? atMs : undefined,
        spec: fault,
        isOfStory: isOfStory(report),
      });
    this.#reportsOf.getOrInsert(this.#open.get(id) as Span, []).push(report);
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
    const toMs = lastingCommands.includes(command.do) ? undefined : atMs + lengthMsOf(command);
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

/** Returns how long a fault lasts that ends by itself. */
function lengthMsOf(command: EngineCommand): number {
  if (command.do === 'pause') return command.args[1];
  return command.do === 'skip' ? command.args[0] : 0;
}

function endsWithActor({ deed }: CommandInput): boolean {
  return deed.do === 'inject';
}

function nameOf(input: EngineInput): string {
  return 'do' in input ? input.do : input.say;
}
