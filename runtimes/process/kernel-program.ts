/** A runtime's program as a program of containers: each event goes to the kernel or becomes a frame, and the program runs until it is idle. */

import type { BuiltInProgram } from '../../actors/programs/built-in-program.ts';
import type { Socket } from '../../actors/programs/program.ts';
import { expire } from '../../kernel/calls/waits.ts';
import { handleLockReply } from '../../kernel/files/file-locks.ts';
import { reportKubeletUpdate } from '../../kernel/files/file-watches.ts';
import { reportOthersChanges } from '../../kernel/files/volume-watches.ts';
import { endSync } from '../../kernel/kernel-state.ts';
import {
  handleClosed,
  handleData,
  handleDnsAnswer,
  handleOpened,
  handleWritable,
} from '../../kernel/sockets/arrivals.ts';
import type { DnsQuery } from '../../kernel/sockets/dns.ts';
import type { WithNote } from '../../protocol/message.ts';
import type { LocksChecked } from '../../protocol/messages/container.ts';
import type { NameRefused, NameResolved } from '../../protocol/messages/network.ts';
import { apiHandlers, isApiNote } from '../api/api-client.ts';
import { relayRequest } from '../clients/client-layers.ts';
import { ContainerHost, networkOf } from './container-host.ts';
import { noteDnsAnswer, responseOf } from './network/dns-queries.ts';
import type { Frame } from './network/frames.ts';
import { apiClientOf, lookupFrame } from './network/network.ts';
import type { KernelNote, KernelProcess, UnchangedState } from './process-state.ts';
import { handleTimer, pollVolumes, type Runtime, step } from './steps.ts';

const sigterm = 15;

/** Returns the program that runs in the containers whose workload has this name. */
export function kernelProgram<State extends UnchangedState>(
  name: string,
  runtime: Runtime<State>,
): BuiltInProgram<State, KernelNote> {
  const api = apiHandlers((view, work) => {
    const process = view as unknown as KernelProcess<State>;
    if ((view.state as State | undefined)?.hasEnded !== false) return;
    work(apiClientOf(process));
    if (process.state.inbox.length > 0) step(runtime, process);
  }) as unknown as BuiltInProgram<State, KernelNote>;
  const stepFor = (process: KernelProcess<State>, { id, protocol }: Socket, kind: Frame['kind']) => {
    if (protocol === 'tcp') process.state.heard.push({ kind, id });
    step(runtime, process);
  };
  const takeDnsReply = (process: KernelProcess<State>, event: NameResolved | NameRefused) => {
    const { dns } = (event.note ?? {}) as { dns?: DnsQuery };
    if ((process.state as State | undefined)?.hasEnded !== false || dns === undefined) return;
    noteDnsAnswer(process, dns, responseOf(event));
    if (dns.connection === undefined) handleDnsAnswer(networkOf(process), dns, responseOf(event));
    else runtime.relayDnsAnswer?.(process.state, dns, responseOf(event));
    step(runtime, process);
  };
  return {
    ...api,
    name,
    isLoaded: true,
    runsIn: ({ workload }) => workload.program === name,
    onStart: (process) => runtime.start(process),
    on: {
      ...api.on,
      'name.resolved': takeDnsReply,
      'name.refused': takeDnsReply,
      'locks.checked'(process, { note, body }: WithNote<LocksChecked, { locker: number }>) {
        if ((process.state as State | undefined)?.hasEnded !== false || note.locker === 0) return;
        const { files, waits } = process.state;
        handleLockReply({ host: new ContainerHost(process), state: files }, waits, note.locker, body);
        step(runtime, process);
      },
    },
    onTimer(process, note) {
      if (isApiNote(note)) return api.onTimer?.(process, note);
      if (note?.isPoll) return pollVolumes(process);
      if (note?.thread === undefined) return handleTimer(runtime, process);
      expire(process.state.waits, note.thread);
      step(runtime, process);
    },
    onRequest: relayRequest,
    onResponse: (process, result, note) => step(runtime, process, lookupFrame(note?.stream ?? 0, result)),
    onConnection(process, socket, note) {
      if (isApiNote(note)) return api.onConnection?.(process, socket, note);
      if (socket.protocol === 'udp') return;
      const kind = process.state.network.connections.has(socket.id) ? 'open' : 'accept';
      if (kind === 'accept' && process.isFromKubelet(socket)) process.state.startUp.probes.add(socket.id);
      handleOpened(networkOf(process), socket);
      stepFor(process, socket, kind);
    },
    onData(process, socket, text) {
      handleData(networkOf(process), socket, text);
      stepFor(process, socket, 'data');
    },
    onWritable(process, socket) {
      handleWritable(networkOf(process), socket);
      step(runtime, process);
    },
    onClose(process, socket, error, note) {
      if (isApiNote(note)) return api.onClose?.(process, socket, error, note);
      handleClosed(networkOf(process), socket, error);
      stepFor(process, socket, 'end');
    },
    onSynced(process, note) {
      const { files, waits } = process.state;
      const isWatching = files.volumeWatches.size > 0;
      if (isWatching) reportOthersChanges(files, process.fileSystem(true).store);
      // Other volumes are fetched without a note.
      if (note?.synced !== undefined) endSync(process.state, note.synced, note.hasFailed === true);
      else if (!isWatching || waits.woken.length + waits.signals.length === 0) return;
      step(runtime, process);
    },
    onFileChanged(process, path) {
      reportKubeletUpdate(process.state.files, process.input.config, path);
      step(runtime, process, { kind: 'fileChanged', id: 0, head: path });
    },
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
