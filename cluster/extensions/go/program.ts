/** A Go program as a program of containers: each event becomes a frame, and the program runs until it is idle again. */

import type { BuiltInProgram } from '../../../actors/programs/built-in-program.ts';
import type { WithNote } from '../../../protocol/message.ts';
import type { LocksChecked } from '../../../protocol/messages/container.ts';
import { apiHandlers, isApiNote } from './api/api-client.ts';
import { handleLockReply } from './kernel/file-locks.ts';
import { datagramFrame, refusalFrames } from './process/datagrams.ts';
import { apiClientOf, connectionFrame, lookupFrame, requestFrame, streamOf } from './process/network.ts';
import { type GoNote, type GoProcess, type GoState, wake } from './process/state.ts';
import { GoSteps } from './process/steps.ts';
import { InstancePool } from './wasm/process-memory.ts';

const sigterm = 15;

export interface GoProgramOptions {
  /**
   * Whether starts share the initialization of the packages, which takes most of their time. `init` then sees about the
   * start of the day. That time and its random numbers depend on the container's ID, not on the seed.
   */
  readonly reusesInit?: boolean;
}

/** Returns the program in a WebAssembly binary that Troupe has built. `read` is called when a container first runs it. */
export function goProgram(name: string, read: () => Uint8Array, options: GoProgramOptions = {}): BuiltInProgram {
  const pool = new InstancePool(read);
  const steps = new GoSteps(pool, options.reusesInit === true);
  const api = apiHandlers((view, work) => {
    const process = view as unknown as GoProcess;
    if ((view.state as GoState | undefined)?.hasEnded !== false) return;
    work(apiClientOf(process));
    if (process.state.inbox.length > 0) steps.step(process);
  }) as unknown as BuiltInProgram<GoState, GoNote>;
  const program: BuiltInProgram<GoState, GoNote> = {
    ...api,
    name,
    isLoaded: true,
    runsIn: ({ workload }) => workload.program === name,
    onStart: (process) => steps.start(process),
    on: {
      ...api.on,
      'locks.checked'(process, { note, body }: WithNote<LocksChecked, { locker: number }>) {
        if ((process.state as GoState | undefined)?.hasEnded !== false || note.locker === 0) return;
        handleLockReply(process, note.locker, body.isGranted);
        steps.step(process);
      },
    },
    onTimer(process, note) {
      if (isApiNote(note)) return api.onTimer?.(process, note);
      if (note?.retrying === undefined) return steps.wake(process);
      wake(process.state, note.retrying);
      steps.step(process);
    },
    onRequest(process, request) {
      process.hold(request);
      steps.step(process, requestFrame(process, request));
    },
    onResponse: (process, result, note) => steps.step(process, lookupFrame(note?.stream ?? 0, result)),
    onConnection(process, socket, note) {
      if (isApiNote(note)) api.onConnection?.(process, socket, note);
      else if (socket.protocol !== 'udp') steps.step(process, connectionFrame(process, socket, note));
    },
    onData(process, socket, body, note) {
      if (socket.protocol === 'udp') steps.step(process, datagramFrame(process, socket, body));
      else steps.step(process, { kind: 'data', id: streamOf(process.state, socket, note), body });
    },
    onWritable: (process, socket, note) =>
      steps.step(process, { kind: 'writable', id: streamOf(process.state, socket, note) }),
    onClose(process, socket, error, note) {
      if (isApiNote(note)) api.onClose?.(process, socket, error, note);
      else if (socket.protocol === 'udp') steps.step(process, ...refusalFrames(process, socket, error));
      else steps.step(process, { kind: 'end', id: streamOf(process.state, socket, note), head: error });
    },
    // Other volumes are fetched without a note.
    onSynced: (process, note) => note?.synced && steps.endSync(process, note.synced, note.hasFailed),
    onFileChanged: (process, path) => steps.step(process, { kind: 'fileChanged', id: 0, head: path }),
    // The runtime sends a signal again if its acknowledgement is lost.
    onSignal(process) {
      if (process.state.hasSignal) return;
      process.state.hasSignal = true;
      steps.step(process, { kind: 'signal', id: sigterm });
    },
    onHang({ state }) {
      state.isHung = true;
    },
    onResume(process) {
      process.state.isHung = false;
      steps.step(process);
    },
    onExit: (process) => apiClientOf(process).close(),
    afterExit: ({ state }) => state.memory.release(),
    memoryBytes: ({ state }) => state.heapBytes,
  };
  return program as unknown as BuiltInProgram;
}
