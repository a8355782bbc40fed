/** The numbers and structures of Linux on arm64, most of which are the generic ones. */

import type { Abi } from './abi.ts';
import { genericAbi, genericNameOf } from './generic-abi.ts';

/** O_DIRECT and O_LARGEFILE have changed places with O_DIRECTORY and O_NOFOLLOW. */
const swappedFlags = { lower: 0xc000, upper: 0x3_0000 } as const;
/** Each architecture may have calls of its own here, and arm64 has none. */
const ownCalls = { first: 244, last: 259 } as const;

export const arm64Abi: Abi = {
  ...genericAbi,
  machine: 'aarch64',
  signalStackBytesMin: 5120,
  swapOpenFlags(flags) {
    const { lower, upper } = swappedFlags;
    return (flags & ~(lower | upper)) | ((flags & lower) << 2) | ((flags & upper) >> 2);
  },
  nameOf: (number) => (ownCalls.first <= number && number <= ownCalls.last ? undefined : genericNameOf(number)),
};
