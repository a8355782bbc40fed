/** What the calls for files and sockets know of the process that makes them. */

import type { DescriptorTable } from './descriptors.ts';
import type { FileCaller } from './files/file-state.ts';

export interface Caller extends FileCaller {
  readonly pid: number;
  /** Its session and its group. A process that is alone leads both. */
  readonly session?: number;
  readonly group?: number;
  readonly descriptors: DescriptorTable;
}
