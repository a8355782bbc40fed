/** A Node.js process: what the kernel knows of it, and the real process that has its memory. */

import type { KernelProcess, UnchangedState } from '../../process/process-state.ts';
import type { ValueMirror } from '../statecharts/value-mirror.ts';
import type { RealProcess } from './real-process.ts';
import type { SocketTable } from './sockets.ts';

export interface NodeState extends UnchangedState {
  readonly memory: RealProcess;
  readonly sockets: SocketTable;
  /** A Map with the contexts of its XState actors, by their names. It is in no trace. */
  contexts?: ValueMirror;
}

export type NodeProcess = KernelProcess<NodeState>;
