/**
 * The alignment of two runs by cause: what came of the same cause in both runs is compared, whatever its number is and
 * however late it comes.
 *
 * An event matches an event of the other run that has the same key: the first one that waits under the same cause, or
 * one with another cause at nearly the same time. An event without a match after a minute of the runs' time happened in
 * its run only.
 */

import { appendTo } from '../../protocol/multimap.ts';
import type { CausalEvent } from './causal-event.ts';

/** How long, in ms of the runs' time, an event waits for its match. Only events younger than this are in memory. */
const partnerTimeoutMs = 60_000;

/** Index of one of the two runs. */
export type RunIndex = 0 | 1;

/** A point where two runs diverge: what each did after a cause that both had. */
export interface Divergence {
  /** ms since the beginning, in the run that was faster. */
  readonly atMs: number;
  /** Events of only the first run, and of only the second; both have one where its content differs. */
  readonly acts: readonly [CausalEvent[], CausalEvent[]];
  /** The cause in each run; undefined where the event has no cause there, or the cause has no counterpart. */
  readonly causes: [CausePosition | undefined, CausePosition | undefined];
}

/** Where to find a cause in a trace. */
export interface CausePosition {
  readonly id: string;
  /** ms since the run began, at which the cause had already happened. */
  readonly byMs: number;
}

/** An event with its position in the alignment of both runs. */
interface AlignedEvent {
  readonly event: CausalEvent;
  /** The alignment id of its cause, and its key. */
  readonly causeKey: string;
  /** Shared with its match. */
  readonly alignmentId: string;
  /** ms since the beginning, in the run that was faster. An event is not late if only its cause was late. */
  readonly dueMs: number;
  /** The matching event of the other run, once it is found. */
  partner: AlignedEvent | undefined;
}

/** The recent events of one run. */
class RecentEvents {
  /** In order of time. */
  readonly all: AlignedEvent[] = [];
  readonly byId = new Map<string, AlignedEvent>();
  /** How late each actor was at its last event. */
  readonly lateMs = new Map<string, number>();
  readonly #byCauseKey = new Map<string, AlignedEvent[]>();
  readonly #byKey = new Map<string, AlignedEvent[]>();

  add(aligned: AlignedEvent): void {
    const { event, causeKey, dueMs, partner } = aligned;
    this.all.push(aligned);
    this.lateMs.set(event.who, event.atMs - dueMs);
    if (event.id !== '') this.byId.set(event.id, aligned);
    if (partner !== undefined) return;
    appendTo(this.#byCauseKey, causeKey, aligned);
    appendTo(this.#byKey, event.key, aligned);
  }

  /** Returns the event that waits for such a match, and removes it from those that wait. */
  takeMatch(
    causeKey: string,
    { key, isTimer }: CausalEvent,
    dueMs: number,
    toleranceMs: number,
  ): AlignedEvent | undefined {
    // Timers of the same name differ by their time alone.
    const found = (isTimer ? undefined : this.#byCauseKey.get(causeKey)?.[0]) ?? this.#near(key, dueMs, toleranceMs);
    if (found !== undefined) this.#drop(found);
    return found;
  }

  /** Forgets the events before a time. */
  forget(beforeMs: number): void {
    const end = this.all.findIndex(({ event }) => event.atMs >= beforeMs);
    for (const aligned of this.all.splice(0, end < 0 ? this.all.length : end)) {
      if (this.byId.get(aligned.event.id) === aligned) this.byId.delete(aligned.event.id);
      if (aligned.partner === undefined) this.#drop(aligned);
    }
  }

  /** Returns the latest waiting event that is due at nearly the same time. */
  #near(key: string, dueMs: number, toleranceMs: number): AlignedEvent | undefined {
    const waiting = this.#byKey.get(key) ?? [];
    for (let i = waiting.length - 1; i >= 0; i--) {
      const one = waiting[i] as AlignedEvent;
      if (one.dueMs < dueMs - toleranceMs) return undefined;
      if (one.dueMs <= dueMs + toleranceMs) return one;
    }
    return undefined;
  }

  #drop(aligned: AlignedEvent): void {
    remove(this.#byCauseKey, aligned.causeKey, aligned);
    remove(this.#byKey, aligned.event.key, aligned);
  }
}

/** Rules for what counts as a difference between two runs. */
export interface AlignmentRules {
  /** How far apart, in ms, two events with different causes may be and still match. */
  readonly toleranceMs: number;
  /** Returns whether an event of only one run matters; `same` is the latest event of the other run with that key. */
  readonly matters: (event: CausalEvent, same: CausalEvent | undefined) => boolean;
  /** Returns whether two events with the same key have different content. */
  readonly hasOtherContent: (one: CausalEvent, other: CausalEvent) => boolean;
}

/** Aligns the events of two runs, from a point up to which both were the same. */
export class Alignment {
  readonly #runs = [new RecentEvents(), new RecentEvents()] as const;
  readonly #rules: AlignmentRules;
  /** By the alignment id of the cause. */
  readonly #divergences = new Map<string, Divergence>();
  #alignments = 0;
  #settledMs = Number.NEGATIVE_INFINITY;

  constructor(rules: AlignmentRules) {
    this.#rules = rules;
  }

  /** Adds the next event of either run. The caller adds the earlier one first. */
  add(which: RunIndex, event: CausalEvent): void {
    const run = this.#runs[which];
    const cause = run.byId.get(event.cause);
    // A cause from before the alignment has the same id in both runs.
    const causeKey = `${cause?.alignmentId ?? event.cause}|${event.key}`;
    const lateMs = cause === undefined ? (run.lateMs.get(event.who) ?? 0) : cause.event.atMs - cause.dueMs;
    const dueMs = event.atMs - lateMs;
    const partner = this.#runs[otherRun(which)].takeMatch(causeKey, event, dueMs, this.#rules.toleranceMs);
    const alignmentId = partner?.alignmentId ?? `${this.#alignments++}`;
    const aligned = { event, causeKey, alignmentId, dueMs: Math.min(dueMs, partner?.dueMs ?? dueMs), partner };
    run.add(aligned);
    if (partner !== undefined) {
      partner.partner = aligned;
      if (this.#rules.hasOtherContent(event, partner.event)) {
        for (const [one, owner] of [
          [event, which],
          [partner.event, otherRun(which)],
        ] as const) {
          this.#recordDivergence(alignmentId, dueMs, owner, one)[owner] = causePositionOf(one);
        }
      }
    }
    if (event.atMs >= this.#settledMs + partnerTimeoutMs + 1000) this.#settle(event.atMs - partnerTimeoutMs);
  }

  /** The first divergence; undefined while an earlier one can still appear. */
  get firstDivergence(): Divergence | undefined {
    let first: Divergence | undefined;
    for (const one of this.#divergences.values()) if (first === undefined || one.atMs < first.atMs) first = one;
    return first !== undefined && first.atMs < this.#settledMs ? first : undefined;
  }

  /** Ends both runs and returns their first divergence. */
  finish(): Divergence | undefined {
    this.#settle(Number.POSITIVE_INFINITY);
    return this.firstDivergence;
  }

  /** Decides about the events that have waited long enough for a match. */
  #settle(beforeMs: number): void {
    this.#settledMs = beforeMs;
    for (const which of [0, 1] as const) {
      for (const aligned of this.#runs[which].all) {
        if (aligned.event.atMs >= beforeMs) break;
        if (aligned.partner === undefined) this.#settleUnmatched(which, aligned);
      }
    }
    for (const run of this.#runs) run.forget(beforeMs);
  }

  #settleUnmatched(which: RunIndex, { event, alignmentId, dueMs }: AlignedEvent): void {
    const cause = this.#runs[which].byId.get(event.cause);
    // What follows from an event of one run only is no divergence of its own. Nor is a timer, until it has an effect.
    if (event.isTimer || (cause !== undefined && cause.partner === undefined && !cause.event.isTimer)) return;
    const same = this.#runs[otherRun(which)].all.findLast((one) => one.event.key === event.key);
    if (!this.#rules.matters(event, same?.event)) return;
    const causes = this.#recordDivergence(cause?.alignmentId ?? (event.cause || alignmentId), dueMs, which, event);
    causes[which] = causePositionOf(event);
    // What happened before the alignment has the same id in both runs.
    causes[otherRun(which)] ??=
      cause === undefined ? causePositionOf(event) : cause.partner && positionOf(cause.partner.event);
  }

  /** Records an event of one run at a divergence, and returns the causes there. */
  #recordDivergence(alignmentId: string, atMs: number, which: RunIndex, event: CausalEvent): Divergence['causes'] {
    const divergence = this.#divergences.get(alignmentId) ?? { atMs, acts: [[], []], causes: [undefined, undefined] };
    divergence.acts[which].push(event);
    this.#divergences.set(alignmentId, { ...divergence, atMs: Math.min(atMs, divergence.atMs) });
    return divergence.causes;
  }
}

function causePositionOf({ cause, atMs }: CausalEvent): CausePosition | undefined {
  return cause === '' ? undefined : { id: cause, byMs: atMs };
}

function positionOf({ id, atMs }: CausalEvent): CausePosition {
  return { id, byMs: atMs };
}

function otherRun(which: RunIndex): RunIndex {
  return which === 0 ? 1 : 0;
}

function remove(lists: Map<string, AlignedEvent[]>, key: string, aligned: AlignedEvent): void {
  const list = lists.get(key);
  if (list === undefined) return;
  if (list.length === 1) lists.delete(key);
  else list.splice(list.indexOf(aligned), 1);
}
