/** The code of the stub and of its vDSO for arm64. */

import type { StubCode } from '../architecture.ts';
import { sharedAt } from '../stub-layout.ts';
import { hex, words } from '../words.ts';

/** Takes instructions as a disassembler shows them. */
const code = (...lines: string[]) => hex(...lines).swap32();

const start = code(
  'd2800000 d2800ea8 d4000001', //    ptrace(PTRACE_TRACEME)
  'b4000060', //                      if that has failed:
  'd2800ba8 d4000001', //               exit
  'd4200000', //                      brk
);
/** The list is at `x19`. */
const call = code(
  'f9400268 b7f80108', //             load the number, or go to the end
  'a9408660 a9418e62 a9429664', //    load the arguments
  'd4000001',
);
const afterCall = code(
  'f9001e60 91010273 17fffff8', //    store the result, and go on with the next call
  'd4200000', //                      brk
);

const readClock = code(
  '71001c1f 540002a8 52801e62 1ac02442 36000242', //             for a clock of CPU time, or above 7, make the call
  '58000282', //                                                 load the address that follows this code
  'a9401043 f9400845 8b050063 eb04007f 54000182', //             add a step to the time; at the limit, make the call
  'f9000043 8b204c42 f9400c44 8b040063', //                      store the time, and add the clock's offset
  'd2994005 f2a77345 9ac50864 9b058c83', //                      divide by 10^9
  'a9000c24 d2800000 d65f03c0', //                               fill the timespec
  'd2800e28 d4000001 d65f03c0', //                               the call
);

const vdso = {
  // It is the first, so that its address is known. Unwinders recognize these two instructions.
  __kernel_rt_sigreturn: code('d2801168 d4000001'),
  __kernel_clock_gettime: Buffer.concat([readClock, words(sharedAt)]),
  __kernel_gettimeofday: code(
    'b4000041 f900003f', //                                      the time zone is 0
    'b4000140 aa0003e1 d2800000 aa1e03e9 97ffffdf aa0903fe', //  clock_gettime(0, x0)
    'f9400422 d2807d03 9ac30842 f9000422 d65f03c0', //           divide its ns by 1000
  ),
};

export const stub: StubCode = { start, call, afterCall, vdso };
