/** The table of Linux's system calls, by their names. Any other call fails, and the run names it. */

import { CallFailure, fail, refuse } from '../calls/errors.ts';
import type { Wait } from '../calls/waits.ts';
import { descriptorCalls } from './descriptor-calls.ts';
import { fileCalls } from './file-calls.ts';
import type { LinuxCall, LinuxKernel } from './linux-kernel.ts';
import { processCalls } from './process-calls.ts';
import { readinessCalls } from './readiness-calls.ts';
import { socketCalls } from './socket-calls.ts';
import { optionCalls } from './socket-options.ts';
import { transferCalls } from './transfer-calls.ts';

const tables = [descriptorCalls, transferCalls, fileCalls, socketCalls, optionCalls, readinessCalls, processCalls];
const calls: ReadonlyMap<string, LinuxCall> = new Map(tables.flatMap((table) => Object.entries(table)));

/** Makes a call for a thread. Returns its result, a negated error, or what the thread waits for before it calls again. */
export function callLinux(kernel: LinuxKernel, thread: number, number: number, args: readonly number[]): number | Wait {
  const outcome = kernel.takeResult(thread) ?? kernel.call(thread, () => callOf(kernel, number)(kernel, ...args) ?? 0);
  return outcome instanceof CallFailure ? -outcome.errno : outcome;
}

function callOf({ abi, host }: LinuxKernel, number: number): LinuxCall {
  const name = abi.nameOf(number) ?? fail('Function not implemented');
  return calls.get(name) ?? refuse(host, `the system call ${name}`);
}
