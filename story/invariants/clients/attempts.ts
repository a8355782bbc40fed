/** Turns the calls of a history into the attempts of a `CallTable`. */

import { type CallOutcome, describeFailure } from '../../../protocol/client-history.ts';
import { type Attempt, replayName } from '../service/call-table.ts';
import type { FinalCalls } from '../service/final-calls.ts';
import type { Period } from '../service/periods.ts';
import { type HistoryCall, isDelete, isRead, isWatch, isWrite, type Watch } from './calls.ts';
import { type ClientHistory, findMissed } from './history.ts';

/** A call that has ended, with its times in ms since the start, and the place of its end. */
export interface EndedCall extends Period {
  readonly call: HistoryCall;
  readonly outcome: CallOutcome;
  readonly end: number;
  readonly prepares: string | undefined;
}

/** A client that follows all changes. */
interface Follower {
  /** Its own server, which it has begun with. */
  readonly home: string;
  /** The place and the time at which it has last got anything. */
  movedAt: number;
  movedMs: number;
  /** When the first write was acknowledged that began after that. */
  behindSinceMs: number | undefined;
}

export class AttemptReader {
  private readonly history: ClientHistory;
  /** By client. */
  private readonly followers = new Map<number, Follower>();

  constructor(history: ClientHistory) {
    this.history = history;
  }

  /** Returns what a call shows. A refused swap, or a watch without news, shows nothing. */
  read(ended: EndedCall, final: FinalCalls | undefined): Attempt[] {
    const { call, outcome, prepares, fromMs, untilMs, end } = ended;
    const { name, key, server, start } = call;
    const { error, isRefused } = outcome;
    const problem = error === undefined ? undefined : describeFailure(name, server, error);
    const attempt = { name, key, server, start, end, fromMs, untilMs, problem, isWrite: isWrite(call) };
    if (isWatch(call)) return this.#readWatch(call, outcome, attempt, final);
    if (name === 'replaceMember' || isRefused) return [];
    if (problem !== undefined) return [attempt, ...(prepares ? [{ ...attempt, name: prepares, isUnmade: true }] : [])];
    if (isWrite(call) && !isDelete(call))
      for (const follower of this.followers.values()) if (start > follower.movedAt) follower.behindSinceMs ??= untilMs;
    // A read that may be stale is final only once it has all that was acknowledged before.
    const isFinalRead = final !== undefined && isRead(call) && this.history.setup.kind !== 'queue';
    const missed = isFinalRead ? findMissed(this.history, call, Math.min(start, final.dueFrom(key))) : undefined;
    return [{ ...attempt, lag: missed && `reads${server && ` at ${server}`} miss the write of ${missed.value}` }];
  }

  /** A follower speaks only for its own server. Otherwise a visitor's new watch would hide one that is stuck. */
  #readWatch(
    call: Watch,
    { events = [], oldest }: CallOutcome,
    attempt: Attempt,
    final: FinalCalls | undefined,
  ): Attempt[] {
    const { client, server, revision, isReplay } = call;
    const { problem, fromMs, untilMs, end } = attempt;
    if (isReplay) return problem === undefined && events.length === 0 ? [] : [{ ...attempt, name: replayName }];
    const follower = this.followers.get(client) ?? {
      home: server,
      movedAt: end,
      movedMs: untilMs,
      behindSinceMs: undefined,
    };
    this.followers.set(client, follower);
    if (events.length > 0 || oldest !== undefined)
      Object.assign(follower, { movedAt: end, movedMs: untilMs, behindSinceMs: undefined });
    if (server !== follower.home) return [];
    if (problem !== undefined) return [attempt];
    const waits = `the watch${server && ` at ${server}`} does not catch up: it waits for revision`;
    const last = events.at(-1);
    if (last !== undefined) {
      const isFinal = events.some(
        ({ value }) => (this.history.writes.get(value)?.start ?? -1) >= (final?.endedAt ?? 0),
      );
      return [{ ...attempt, lag: isFinal ? undefined : `${waits} ${last.revision + 1}` }];
    }
    const isSilent = fromMs > (follower.behindSinceMs ?? Number.POSITIVE_INFINITY) + this.history.setup.staleForMs;
    return isSilent ? [{ ...attempt, problem: `${waits} ${revision}`, silentSinceMs: follower.movedMs }] : [];
  }
}
