/** The calls for mappings, which a Go program has in its linear memory. */

import { refuse } from '../../../kernel/calls/errors.ts';
import type { CallTable, LinuxKernel } from '../../../kernel/linux/linux-kernel.ts';
import type { Mappings } from './mappings.ts';

export const mappingCalls: CallTable<LinuxKernel & { readonly mappings: Mappings }> = {
  mmap(k, _, length, protection, flags, fd, offset) {
    // 0x20 is MAP_ANONYMOUS.
    const file = flags & 0x20 ? undefined : k.diskFileAt(fd, 'No such device');
    return k.mappings.map({ length, protection, flags, file, offset });
  },
  mremap: (k, address, length, newLength, flags) => k.mappings.remap(address, length, newLength, flags),
  munmap: (k, address, length) => k.mappings.unmap(address, length),
  msync(k, address, length, flags) {
    const { inode, offset, pointer } = k.mappings.at(address);
    const start = offset + address - pointer;
    // 4 is MS_SYNC.
    return inode !== undefined && flags & 4 ? k.disk.sync(inode, { start, end: start + length }) : 0;
  },
  madvise(k, address, _, advice) {
    if (advice === 4 && k.mappings.at(address).inode === undefined) refuse(k.host, 'MADV_DONTNEED for private memory');
  },
};
