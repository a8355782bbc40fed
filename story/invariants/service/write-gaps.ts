/** Measures how long clients go without an acknowledged write. Times are in ms since the start. */

import {
  type CallCompletion,
  type CallInvocation,
  dataKinds,
  describeFailure,
} from '../../../protocol/client-history.ts';

export interface Period {
  readonly fromMs: number;
  readonly untilMs: number;
}

/** A period in which the clients have kept trying, and no write was acknowledged. */
export interface Wait extends Period {
  /** What went wrong last. */
  readonly problem: string;
}

/** After a call that has failed, a client tries again within this time. */
const retryMsMax = 8000;

/** Shorter waits are not kept. No story can set a lower bound. */
const shortestMs = 100;

const reads = new Set<string>(Object.values(dataKinds).map(({ read }) => read));

export class WriteGaps {
  /** The calls that have succeeded in each second, and the writes among them. */
  readonly succeeded: number[] = [];
  readonly written: number[] = [];
  private readonly waits: Wait[] = [];
  private readonly open = new Map<number, { readonly call: CallInvocation; readonly startMs: number }>();
  private waiting: Wait | undefined;
  private longest: Period | undefined;
  private writtenMs: number | undefined;

  /** Returns the call of a client that has not ended. */
  callOf(client: number): CallInvocation | undefined {
    return this.open.get(client)?.call;
  }

  handleStart(call: CallInvocation, nowMs: number): void {
    this.open.set(call.client, { call, startMs: nowMs });
  }

  /** Returns the server, if it has served the call. */
  handleEnd({ client, error, isRefused }: CallCompletion, nowMs: number): string | undefined {
    const { call, startMs = nowMs } = this.open.get(client) ?? {};
    this.open.delete(client);
    const isWrite = call?.value !== undefined;
    if (call === undefined || isRefused || !(isWrite || reads.has(call.name))) return undefined;
    if (error !== undefined) {
      this.#wait(startMs, nowMs, describeFailure(call.name, call.server, error));
      return undefined;
    }
    count(this.succeeded, nowMs);
    if (isWrite) this.#noteWrite(startMs, nowMs);
    return call.server;
  }

  /** Returns the longest time from an acknowledged write to the next, or to the end of the run. */
  findLongest(endMs: number): Period | undefined {
    return this.writtenMs === undefined ? undefined : longer(this.longest, { fromMs: this.writtenMs, untilMs: endMs });
  }

  /** Includes the wait that lasts. */
  findWaits(): Wait[] {
    return [...this.waits, ...(this.waiting && lengthOf(this.waiting) >= shortestMs ? [this.waiting] : [])];
  }

  #noteWrite(startMs: number, nowMs: number): void {
    count(this.written, nowMs);
    this.#wait(startMs, nowMs);
    this.#endWait();
    this.longest = this.findLongest(nowMs);
    this.writtenMs = nowMs;
  }

  /** Slow clients leave long gaps without asking. Only calls that fail or take long show an outage. */
  #wait(startMs: number, nowMs: number, problem?: string): void {
    if (this.waiting !== undefined && startMs > this.waiting.untilMs + retryMsMax) this.#endWait();
    const fromMs = Math.max(this.writtenMs ?? 0, Math.min(startMs, this.waiting?.fromMs ?? startMs));
    this.waiting = { fromMs, untilMs: nowMs, problem: problem ?? this.waiting?.problem ?? 'a write took that long' };
  }

  #endWait(): void {
    if (this.waiting !== undefined && lengthOf(this.waiting) >= shortestMs) this.waits.push(this.waiting);
    this.waiting = undefined;
  }
}

export function lengthOf({ fromMs, untilMs }: Period): number {
  return untilMs - fromMs;
}

export function longer<One extends Period>(one: One | undefined, other: One): One {
  return one !== undefined && lengthOf(one) >= lengthOf(other) ? one : other;
}

function count(perSecond: number[], nowMs: number): void {
  const second = Math.floor(nowMs / 1000);
  while (perSecond.length <= second) perSecond.push(0);
  perSecond[second] = (perSecond[second] ?? 0) + 1;
}
