/** Whether this machine can run Linux programs. */

import { firstProcess, TracingError } from './first-process.ts';

/** Returns why it cannot, and the way out. */
export function findTracingProblem(): { what: string; fix: string } | undefined {
  if (process.platform !== 'linux' || process.arch !== 'x64')
    return {
      what: `Linux programs run only on Linux with x86-64, and this is ${process.platform} with ${process.arch}`,
      fix: 'run Troupe on such a machine',
    };
  try {
    firstProcess();
    return undefined;
  } catch (error) {
    if (!(error instanceof TracingError)) throw error;
    return {
      what: `this machine cannot run Linux programs: ${error.message}`,
      fix: 'use Linux 5.9 or later with kernel.yama.ptrace_scope at 0 or 1, and no debugger on Troupe; in a container, allow ptrace with --cap-add SYS_PTRACE',
    };
  }
}
