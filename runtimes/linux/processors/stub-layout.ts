/** Where the parts of the stub are in every traced process. */

import { layout } from '../../../kernel/memory/address-space.ts';
import { pageBytes } from '../../../protocol/files/pages.ts';

export const stubAt = layout.end;
export const vdsoAt = stubAt + pageBytes;
/** Where the first function is in the vDSO. */
export const vdsoCodeOffset = 0x600;
/** The memory that all traced processes share with Troupe: a page for the clock, then calls, then their texts. */
export const sharedAt = stubAt + 16 * pageBytes;
export const sharedBytes = 16 * pageBytes;
/** The words of the clock's page. After them come the offsets of eight clocks. */
export const clockWords = { now: 0, limit: 1, step: 2, offsets: 3 } as const;
