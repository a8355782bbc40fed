/** How a file is opened, in the generic numbers of Linux. */

import { signalsInputFlag } from '../calls/readiness.ts';

/** `O_SYNC` has the bit of `O_DSYNC` too. */
export const openFlags = {
  access: 3,
  create: 0x40,
  exclusive: 0x80,
  noTerminal: 0x100,
  truncate: 0x200,
  append: 0x400,
  nonBlocking: 0x800,
  sync: 0x1000,
  signalsInput: signalsInputFlag,
  direct: 0x4000,
  large: 0x8000,
  directory: 0x1_0000,
  noFollow: 0x2_0000,
  noAccessTime: 0x4_0000,
  closeOnExec: 0x8_0000,
  /** The descriptor only stands for a place in the file system. */
  path: 0x20_0000,
  temporary: 0x40_0000,
} as const;
export const readOnly = 0;
export const writeOnly = 1;
export const readWrite = 2;
