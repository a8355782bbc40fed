/** The events that the kernel of a living container handles without a change of state, and the handler of each. */

import type { Message, WithNote } from '../../../../protocol/message.ts';
import type { RequestRefused, RequestSucceeded } from '../../../../protocol/messages/api.ts';
import type * as container from '../../../../protocol/messages/container.ts';
import type { ContainerExec, ContainerUpdate } from '../../../../protocol/messages/cri.ts';
import type * as egress from '../../../../protocol/messages/egress.ts';
import type { InformerChanged, InformerSynced } from '../../../../protocol/messages/informer.ts';
import type * as network from '../../../../protocol/messages/network.ts';
import type { AttachRun, ExecRun, InputOpen, InputTyped } from '../../../../protocol/messages/streaming.ts';
import type * as system from '../../../../protocol/messages/system.ts';
import type { TokenProjected } from '../../../../protocol/messages/tokens.ts';
import type { RequestAbandon } from '../../../../protocol/messages/traffic.ts';
import type { PoolHastened } from '../../../network/http/pool-state.ts';
import type { ApiClientMessage, MessageNote } from '../../../programs/built-in-program.ts';
import { forgetAccepted } from './accepted-connections.ts';
import { handleDiskSize } from './claimed-disks.ts';
import { measureUsage } from './cpu.ts';
import * as work from './due-work.ts';
import { explainWait, explainWork } from './explain-wait.ts';
import { changeGrowthRate } from './growth.ts';
import { type Kernel, passMessage, tellAll, tellRunning } from './kernel.ts';
import { storeCgroups, storeCounters } from './kernel-counters.ts';
import { followOutput } from './log.ts';
import { setMemoryGrowth } from './memory.ts';
import * as calling from './outgoing-calls.ts';
import { replyUsage } from './process.ts';
import { continueAfterCall, continueAfterCalls, handleApiReply } from './program-calls.ts';
import { updateResources } from './resources.ts';
import { startAll } from './serve-requests.ts';
import { handleTakenPort } from './sockets/listeners.ts';
import { endSockets, loseSocketPacket, releaseSocket } from './sockets/socket-packets.ts';
import type { ApiNote, CountersNote, LookupNote, TokenNote, VolumesNote, WorkPurpose } from './state.ts';
import { storeToken } from './tokens.ts';
import { handleFullDisk } from './written-files.ts';

/** An event of the table below. */
export type KernelEvent =
  | ContainerExec
  | ContainerUpdate
  | AttachRun
  | container.UsageDescribe
  | WithNote<system.ProcessorMeasured, container.UsageDescribe | RequestAbandon>
  | WithNote<container.NodeMeasured | container.CgroupsListed, CountersNote>
  | WithNote<system.WorkDone, WorkPurpose | undefined>
  | WithNote<
      system.RequestExpired,
      LookupNote | VolumesNote | CountersNote | TokenNote | ApiNote | MessageNote | undefined
    >
  | WithNote<TokenProjected, TokenNote | MessageNote>
  | WithNote<container.VolumesListed, VolumesNote | undefined>
  | container.VolumeWrite
  | container.VolumeMeasured
  | container.DiskFilled
  | RequestAbandon
  | network.ConnectionsEnded
  | network.ConnectionRelease
  | network.PortRefused
  | PoolHastened
  | system.SendFailed
  | WithNote<network.NameResolved | network.NameRefused, LookupNote>
  | WithNote<RequestSucceeded | RequestRefused, ApiNote | MessageNote>
  | InformerChanged
  | InformerSynced
  | container.MemoryLeak
  | container.ClockSkew
  | container.ProbeFail
  | container.ProbeRecover
  | WithNote<egress.ServerResponded | egress.ServerFailed | egress.ContentReceived, MessageNote>
  | WithNote<InputTyped | system.StreamBroken | network.PortsListed | ApiClientMessage, MessageNote>
  | WithNote<container.LocksChecked, MessageNote>
  | egress.ContentRead
  | ExecRun
  | InputOpen
  | container.CallsRequest;

type KernelHandler<Event> = (kernel: Kernel, event: Event) => void;

const handlers: { readonly [Type in KernelEvent['type']]: KernelHandler<Extract<KernelEvent, { type: Type }>> } = {
  // Requests of the container runtime.
  'container.exec': (kernel, event) => tellAll(kernel, 'onExec', event, false),
  'container.update': updateResources,
  'attach.run': attach,
  'usage.describe': ({ self }, event) => measureUsage(self, event),

  // The processor, counters and timeouts.
  'processor.measured': handleMeasurement,
  'node.measured': storeCounters,
  'cgroups.listed': storeCgroups,
  'work.done': work.handleWorkDone,
  'request.expired': work.handleTimeout,

  // Files.
  'token.projected': handleToken,
  'volumes.listed': work.handleVolumes,
  'volume.write': changeMountedFile,
  'volume.measured': ({ self }, event) => handleDiskSize(self, event),
  'disk.filled': ({ self }, event) => handleFullDisk(self, event),

  // Connections and names.
  'request.abandon': ({ self }, event) => explainWait(self, event),
  'connections.ended': handleEndedConnections,
  'connection.release': handleRelease,
  'port.refused': (kernel, { body }) => handleTakenPort(kernel, body.port, body.message),
  'pool.hastened': ({ self }) => work.schedulePool(self),
  'send.failed': handleLostPacket,
  'name.resolved': handleDnsReply,
  'name.refused': handleDnsReply,

  // The Kubernetes API.
  'request.succeeded': handleApiReply,
  'request.refused': handleApiReply,
  'informer.changed': (kernel, { body }) => tellRunning(kernel, 'onObjects', body),
  'informer.synced': (kernel, { body }) => tellRunning(kernel, 'onListed', body.resource),

  // Faults.
  'memory.leak': leak,
  'clock.skew': ({ self }, { body }) => {
    self.state.clockOffsetMs = body.offsetMs;
  },
  'probe.fail': failProbes,
  'probe.recover': ({ self }) => {
    self.state.failing = undefined;
  },

  // Messages that go to the programs as they are.
  'server.responded': passMessage,
  'server.failed': passMessage,
  'locks.checked': passMessage,
  'ports.listed': passMessage,
  'content.read': passMessage,
  'content.received': passMessage,
  'exec.run': passMessage,
  'input.open': passMessage,
  'input.typed': passMessage,
  'stream.broken': passMessage,
  'request.routed': passMessage,
  'watch.opened': passMessage,
  'object.changed': passMessage,
  'object.connected': passMessage,
  'container.found': passMessage,
  'container.unfound': passMessage,
  'log.written': passMessage,
  'output.written': passMessage,
  'command.ended': passMessage,
  'calls.request': passMessage,
};

/** The part of the chart that takes each of these events to the action `handleInKernel`. */
export const kernelTransitions = Object.fromEntries(
  Object.keys(handlers).map((type) => [type, { actions: 'handleInKernel' }]),
) as Record<KernelEvent['type'], { actions: 'handleInKernel' }>;

/** Passes an event to its handler. */
export function handleInKernel(kernel: Kernel, event: KernelEvent): void {
  (handlers[event.type] as KernelHandler<KernelEvent>)(kernel, event);
}

/** Stores a token that the kernel has asked for. Any other reply is for a program. */
export function handleToken(kernel: Kernel, event: Message): void {
  if (Object.hasOwn(event.note as object, 'token')) storeToken(kernel.self, event);
  else passMessage(kernel, event);
}

/** Attaches somebody to the terminal of a program, or else to the output of the process. */
function attach(kernel: Kernel, event: AttachRun): void {
  const { self } = kernel;
  if (event.body.containerId !== self.state.input.containerId) self.endStream(event, 'gone');
  else if (!tellRunning(kernel, 'onAttach', event).includes(true)) followOutput(self, event);
}

function handleMeasurement(
  kernel: Kernel,
  event: WithNote<system.ProcessorMeasured, container.UsageDescribe | RequestAbandon>,
): void {
  const question = event.note;
  if (question.type === 'request.abandon') explainWork(kernel.self, question, event);
  else replyUsage(kernel, event);
}

function changeMountedFile(kernel: Kernel, event: container.VolumeWrite): void {
  const { self } = kernel;
  const { volume, path, content } = event.body;
  const others = self.state.fileChanges?.filter((change) => change.path !== path) ?? [];
  self.state.fileChanges = [...others, content === undefined ? { path } : { path, content }];
  tellRunning(kernel, 'onFileChanged', path);
  self.reply<container.VolumeWritten>(event, 'volume.written', { volume, path });
}

function handleEndedConnections(kernel: Kernel, event: network.ConnectionsEnded): void {
  endSockets(kernel.self, event.body);
  continueAfterCalls(kernel, calling.handleEndedConnections(kernel.self, event));
}

function handleRelease(kernel: Kernel, { body }: network.ConnectionRelease): void {
  releaseSocket(kernel.self, body);
  tellRunning(kernel, 'onClientGone', body.flow);
  startAll(kernel, forgetAccepted(kernel.self, body.flow));
}

function handleLostPacket(kernel: Kernel, event: system.SendFailed): void {
  if (!loseSocketPacket(kernel.self, event)) continueAfterCalls(kernel, calling.handleLostPacket(kernel.self, event));
}

function handleDnsReply(kernel: Kernel, event: network.NameResolved | network.NameRefused): void {
  // A lookup without a call is a program's own.
  if (Object.hasOwn(event.note as object, 'call'))
    continueAfterCall(kernel, calling.handleDnsReply(kernel.self, event));
  else passMessage(kernel, event);
}

function leak(kernel: Kernel, { body }: container.MemoryLeak): void {
  const { self } = kernel;
  const { growth, leakedPerSecond = 0 } = self.state;
  const added = body.bytesPerSecond || -leakedPerSecond;
  self.state.leakedPerSecond = leakedPerSecond + added;
  setMemoryGrowth(kernel, changeGrowthRate(growth, self.monotonic(), growth.bytesPerSecond + added));
  self.raise({ type: 'memory.reckoned' });
}

function failProbes({ self }: Kernel, { body }: container.ProbeFail): void {
  self.state.failing ??= [];
  self.state.failing.push({ match: body.match, untilMs: self.monotonic() + (body.forMs ?? Number.POSITIVE_INFINITY) });
}
