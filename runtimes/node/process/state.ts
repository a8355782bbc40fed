/** A Node.js process: what the kernel knows of it, and the real process that has its memory. */

import type { ReportedState } from '../../preload/report-handler.ts';
import type { KernelProcess } from '../../process/process-state.ts';
import type { RealProcess } from './real-process.ts';
import type { SocketTable } from './sockets.ts';

export interface NodeState extends ReportedState {
  readonly memory: RealProcess;
  readonly sockets: SocketTable;
}

export type NodeProcess = KernelProcess<NodeState>;
