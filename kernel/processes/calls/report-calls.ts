/** The call by which a watched program reports to its runtime. */

import type { LinuxCall } from '../../linux/linux-kernel.ts';
import { transferCalls } from '../../linux/transfer-calls.ts';
import type { ProcessCalls } from '../process-kernel.ts';
import { reportDescriptor } from '../program-watcher.ts';

const write = transferCalls.write as LinuxCall;

export const reportCalls: ProcessCalls = {
  write(k, fd, at, size) {
    if (fd !== reportDescriptor) return write(k, fd, at, size);
    k.watcher.onReport(k.memory.read(at, size).toString());
    return size;
  },
};
