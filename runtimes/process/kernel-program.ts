/** A runtime's program as a program of containers: each event becomes a frame, and the program runs until it is idle. */

import type { BuiltInProgram } from '../../actors/programs/built-in-program.ts';
import type { WithNote } from '../../protocol/message.ts';
import type { LocksChecked } from '../../protocol/messages/container.ts';
import { apiHandlers, isApiNote } from '../api/api-client.ts';
import { relayRequest } from '../clients/client-layers.ts';
import { handleLockReply } from './files/file-locks.ts';
import { datagramFrame, refusalFrames } from './network/datagrams.ts';
import { apiClientOf, connectionFrame, lookupFrame, streamOf } from './network/network.ts';
import { type KernelNote, type KernelProcess, type KernelState, wake } from './process-state.ts';
import { endSync, handleTimer, type Runtime, step } from './steps.ts';

const sigterm = 15;

/** Returns the program that runs in the containers whose workload has this name. */
export function kernelProgram<State extends KernelState>(
  name: string,
  runtime: Runtime<State>,
): BuiltInProgram<State, KernelNote> {
  const api = apiHandlers((view, work) => {
    const process = view as unknown as KernelProcess<State>;
    if ((view.state as State | undefined)?.hasEnded !== false) return;
    work(apiClientOf(process));
    if (process.state.inbox.length > 0) step(runtime, process);
  }) as unknown as BuiltInProgram<State, KernelNote>;
  return {
    ...api,
    name,
    isLoaded: true,
    runsIn: ({ workload }) => workload.program === name,
    onStart: (process) => runtime.start(process),
    on: {
      ...api.on,
      'locks.checked'(process, { note, body }: WithNote<LocksChecked, { locker: number }>) {
        if ((process.state as State | undefined)?.hasEnded !== false || note.locker === 0) return;
        handleLockReply(process, note.locker, body.isGranted);
        step(runtime, process);
      },
    },
    onTimer(process, note) {
      if (isApiNote(note)) return api.onTimer?.(process, note);
      if (note?.retrying === undefined) return handleTimer(runtime, process);
      wake(process.state, note.retrying);
      step(runtime, process);
    },
    onRequest: relayRequest,
    onResponse: (process, result, note) => step(runtime, process, lookupFrame(note?.stream ?? 0, result)),
    onConnection(process, socket, note) {
      if (isApiNote(note)) api.onConnection?.(process, socket, note);
      else if (socket.protocol !== 'udp') step(runtime, process, connectionFrame(process, socket, note));
    },
    onData(process, socket, body, note) {
      if (socket.protocol === 'udp') step(runtime, process, datagramFrame(process, socket, body));
      else step(runtime, process, { kind: 'data', id: streamOf(process.state, socket, note), body });
    },
    onWritable: (process, socket, note) =>
      step(runtime, process, { kind: 'writable', id: streamOf(process.state, socket, note) }),
    onClose(process, socket, error, note) {
      if (isApiNote(note)) api.onClose?.(process, socket, error, note);
      else if (socket.protocol === 'udp') step(runtime, process, ...refusalFrames(process, socket, error));
      else step(runtime, process, { kind: 'end', id: streamOf(process.state, socket, note), head: error });
    },
    // Other volumes are fetched without a note.
    onSynced: (process, note) => note?.synced && endSync(runtime, process, note.synced, note.hasFailed),
    onFileChanged: (process, path) => step(runtime, process, { kind: 'fileChanged', id: 0, head: path }),
    // The runtime sends a signal again if its acknowledgement is lost.
    onSignal(process) {
      if (process.state.hasSignal) return;
      process.state.hasSignal = true;
      step(runtime, process, { kind: 'signal', id: sigterm });
    },
    onHang({ state }) {
      state.isHung = true;
    },
    onResume(process) {
      process.state.isHung = false;
      step(runtime, process);
    },
    onExit: (process) => apiClientOf(process).close(),
  };
}
