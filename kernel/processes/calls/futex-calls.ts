/** futex(2), on which the locks and the conditions of threads are built. */

import { CallFailure, fail, refuse, wouldBlock } from '../../calls/errors.ts';
import type { CallOutcome } from '../../calls/waits.ts';
import { timeoutAt } from '../../linux/readiness-calls.ts';
import { awaitReadiness } from '../../transfers.ts';
import { anyBits, futexKey, joinQueue, leaveQueue, wakeFutex } from '../futexes.ts';
import { type ProcessCalls, type ProcessKernel, waitFor } from '../process-kernel.ts';
import { awaitTime, clocks } from './time-calls.ts';

const operations = {
  wait: 0,
  wake: 1,
  requeue: 3,
  checkedRequeue: 4,
  wakeAndChange: 5,
  waitUntil: 9,
  wakeSome: 10,
} as const;
const operationBits = 0x7f;
const usesWallClock = 0x100;
const timedOut = new CallFailure('Connection timed out');

export const futexCalls: ProcessCalls = {
  futex(k, at, flags, value, timeAt, otherAt, otherValue) {
    const operation = flags & operationBits;
    if (at % 4 !== 0) fail('Invalid argument');
    switch (operation) {
      case operations.wait:
        return wait(k, at, value, anyBits, () => awaitReadiness(k, [], timeoutAt(k, timeAt, 1e9)));
      case operations.waitUntil: {
        const clock = flags & usesWallClock ? clocks.wall : clocks.monotonic;
        return wait(k, at, value, otherValue | 0, () => (timeAt === 0 ? waitFor() : awaitTime(k, clock, timeAt)));
      }
      case operations.wake:
      case operations.wakeSome:
        return wakeFutex(
          k,
          futexKey(k, at),
          Math.max(1, value | 0),
          operation === operations.wake ? anyBits : otherValue | 0,
        );
      case operations.checkedRequeue:
      case operations.requeue:
        if (operation === operations.checkedRequeue && k.int(at) !== (otherValue | 0)) return wouldBlock;
        return wakeFutex(k, futexKey(k, at), value >>> 0) + requeue(k, at, otherAt, timeAt >>> 0);
      case operations.wakeAndChange: {
        const wakesOthers = changeWord(k, otherAt, otherValue);
        return (
          wakeFutex(k, futexKey(k, at), value >>> 0) +
          (wakesOthers ? wakeFutex(k, futexKey(k, otherAt), timeAt >>> 0) : 0)
        );
      }
      default:
        return refuse(k.host, `the futex operation ${operation}`);
    }
  },
  set_robust_list({ current }, at) {
    current.robustAt = at;
  },
  get_robust_list(k, id, into, sizeAt) {
    k.setNumbers(into, [(k.table.threads.get(id || k.thread) ?? fail('No such process')).robustAt]);
    k.setNumbers(sizeAt, [24]);
  },
};

/** `untilTimeout` returns the wait, or undefined if its time is over. */
function wait(
  k: ProcessKernel,
  at: number,
  value: number,
  bits: number,
  untilTimeout: () => CallOutcome | undefined,
): CallOutcome {
  const { current: thread, table } = k;
  if (bits === 0) fail('Invalid argument');
  if (thread.futex === undefined && k.int(at) !== (value | 0)) return wouldBlock;
  const isWoken = thread.futex !== undefined && thread.futex.key === undefined;
  const outcome = isWoken ? 0 : (untilTimeout() ?? timedOut);
  if (isWoken || outcome === timedOut || k.isInterrupted()) {
    leaveQueue(table, thread);
    thread.futex = undefined;
  } else if (thread.futex === undefined) joinQueue(table, thread, futexKey(k, at), bits);
  return outcome;
}

function requeue(k: ProcessKernel, at: number, toAt: number, countMax: number): number {
  const moved = k.table.futexes.get(futexKey(k, at))?.slice(0, countMax) ?? [];
  for (const thread of moved) {
    leaveQueue(k.table, thread);
    joinQueue(k.table, thread, futexKey(k, toAt), thread.futex?.bits ?? anyBits);
  }
  return moved.length;
}

/** Does what the code of `FUTEX_OP` says to a word, and returns the result of its comparison. */
function changeWord(k: ProcessKernel, at: number, code: number): boolean {
  const old = k.int(at);
  const given = (code << 8) >> 20;
  const operand = code & (1 << 31) ? 1 << given : given;
  const other = (code << 20) >> 20;
  const changed = [operand, old + operand, old | operand, old & ~operand, old ^ operand][(code >> 28) & 7];
  k.setInts(at, [changed ?? fail('Function not implemented')]);
  const results = [old === other, old !== other, old < other, old <= other, old > other, old >= other];
  return results[(code >> 24) & 15] ?? fail('Function not implemented');
}
