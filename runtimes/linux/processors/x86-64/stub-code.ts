/** The code of the stub and of its vDSO for x86-64. */

import type { StubCode } from '../architecture.ts';
import { sharedAt } from '../stub-layout.ts';
import { hex, words } from '../words.ts';

const start = hex(
  'b865000000 31ff 0f05', //       ptrace(PTRACE_TRACEME)
  '4889c7 4885c0 7407', //         if that has failed:
  'b83c000000 0f05', //              exit
  'cc', //                         int3
);
/** The list is at `rbx`. */
const call = hex(
  '488b03 4885c0 7824', //                                       load the number, or go to the end
  '488b7b08 488b7310 488b5318 4c8b5320 4c8b4328 4c8b4b30', //    load the arguments
  '0f05',
);
const afterCall = hex(
  '48894338 4883c340 ebd4', //     store the result, and go on with the next call
  'cc', //                         int3
);

const vdso = {
  __vdso_clock_gettime: hex(
    '83ff07 773f b8f3000000 0fa3f8 7335', //      for a clock of CPU time, or above 7, make the call
    `49b8 ${words(sharedAt).toString('hex')}`,
    '498b00 49034010 493b4008 731e', //           add a step to the time; at the limit, make the call
    '498900 89ff 490344f818', //                  store the time, and add the clock's offset
    '31d2 b900ca9a3b 48f7f1', //                  divide by 10^9
    '488906 48895608 31c0 c3', //                 fill the timespec
    'b8e4000000 0f05 c3', //                      the call
  ),
  __vdso_gettimeofday: hex(
    '4885f6 7404 48832600', //                                the time zone is 0
    '4885ff 741c 4889fe 31ff e89cffffff', //                  clock_gettime(0, rdi)
    '488b4608 31d2 b9e8030000 48f7f1 48894608 31c0 c3', //    divide its ns by 1000
  ),
  __vdso_time: hex(
    '57 50 50 4889e6 31ff e87affffff', //         clock_gettime(0, rsp)
    '58 59 5f 4885ff 7403 488907 c3', //          return its seconds, and store them if rdi is set
  ),
  __vdso_getcpu: hex('31c0 4885ff 7402 8907 4885f6 7402 8906 c3'), //    the core and the node are 0
};

export const stub: StubCode = { start, call, afterCall, vdso };
