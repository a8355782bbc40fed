/** The table of Linux's system calls, by their names. Any other call fails, and the run names it. */

import { CallFailure, fail, refuse } from '../calls/errors.ts';
import type { Wait } from '../calls/waits.ts';
import { controlCalls } from './control-calls.ts';
import { copyCalls } from './copy-calls.ts';
import { descriptorCalls } from './descriptor-calls.ts';
import { fileCalls } from './file-calls.ts';
import type { CallTable, LinuxCall, LinuxKernel } from './linux-kernel.ts';
import { messageCalls } from './message-calls.ts';
import { olderCalls } from './older-calls.ts';
import { processCalls } from './process-calls.ts';
import { readinessCalls } from './readiness-calls.ts';
import { socketCalls } from './socket-calls.ts';
import { optionCalls } from './socket-options.ts';
import { statusCalls } from './status-calls.ts';
import { transferCalls } from './transfer-calls.ts';
import { watchCalls } from './watch-calls.ts';

/** The calls that every runtime has. */
const tables = [
  descriptorCalls,
  controlCalls,
  transferCalls,
  messageCalls,
  copyCalls,
  fileCalls,
  statusCalls,
  watchCalls,
  socketCalls,
  optionCalls,
  readinessCalls,
  processCalls,
];

/** Makes a call for a thread. Returns its result, a negated error, or what the thread waits for before it calls again. */
export type CallEntry<Kernel> = (
  kernel: Kernel,
  thread: number,
  number: number,
  args: readonly number[],
) => number | Wait;

/** Returns the way into a kernel that has further calls, or its own version of some. */
export function callEntryWith<Kernel extends LinuxKernel>(added: readonly CallTable<Kernel>[]): CallEntry<Kernel> {
  const calls = new Map<string, LinuxCall<Kernel>>([...tables, ...added].flatMap((table) => Object.entries(table)));
  const make = (kernel: Kernel, name: string, args: readonly number[]): ReturnType<LinuxCall> => {
    const call = calls.get(name);
    if (call !== undefined) return call(kernel, ...args);
    const [a = 0, b = 0, c = 0] = args;
    const [newer, ...rest] = olderCalls[name]?.(a, b, c) ?? refuse(kernel.host, `the system call ${name}`);
    return make(kernel, newer, rest);
  };
  return (kernel, thread, number, args) => {
    const outcome =
      kernel.takeResult(thread) ??
      kernel.call(thread, () => make(kernel, kernel.abi.nameOf(number) ?? fail('Function not implemented'), args) ?? 0);
    kernel.sendFileSignals();
    return outcome instanceof CallFailure ? -outcome.errno : outcome;
  };
}

export const callLinux = callEntryWith<LinuxKernel>([]);
