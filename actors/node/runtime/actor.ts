/** The container runtime's actor definition: it passes each event to the function that handles it. */

import { defineActor } from '../../../protocol/actor.ts';
import type { Message, WithNote } from '../../../protocol/message.ts';
import type { ProcessExited } from '../../../protocol/messages/container.ts';
import type { SubnetDescribe, SubnetDescribed, SubnetNoted } from '../../../protocol/messages/network.ts';
import type { ActorEnded, RequestExpired } from '../../../protocol/messages/system.ts';
import { clusterOf, nodeAddress } from '../../../protocol/subjects.ts';
import { earliestDeadline, popExpired } from '../../client-go/deadline-heap.ts';
import * as ending from './container-end.ts';
import { serveLog } from './container-logs.ts';
import { refuseCall } from './container-records.ts';
import * as containers from './containers.ts';
import { unavailableMessage } from './error-messages.ts';
import { fillDisk, msUntilNextReport, reportDisk } from './file-systems/disk-pressure.ts';
import { hasKnownDisk } from './file-systems/file-systems.ts';
import { handleFileGrowth } from './file-systems/stored-files.ts';
import * as folders from './folders.ts';
import { listImages, removeImages } from './image-list.ts';
import * as images from './images.ts';
import { machine } from './machine.ts';
import { measureNode } from './node-measurement.ts';
import { handleMemoryGrowth } from './node-memory.ts';
import * as kernel from './out-of-memory.ts';
import * as recovery from './recovery.ts';
import * as teardown from './sandbox-teardown.ts';
import * as sandboxes from './sandboxes.ts';
import { initialState, type RequestNote, type RuntimeSelf } from './state.ts';
import * as usage from './usage.ts';
import * as watchers from './watchers.ts';

/** The runtime of a node. */
export const runtime = defineActor({
  kind: 'container-runtime',
  machine,
  initialState: initialState,
  implementations: {
    actions: {
      readRecords: recovery.readRecords,
      handleRunningProcess: recovery.handleRunningProcess,
      handleMissingProcess: recovery.handleMissingProcess,
      refuse: (self, event: Message) => refuseCall(self, event, 'Unavailable', unavailableMessage),
      endWatch: watchers.endWatch,
      requestSubnet: (self) => {
        const { state } = self;
        state.network = nodeAddress(clusterOf(self.address), state.input.node, 'network');
        // The request is repeated, since a network that already has a subnet reports only changes.
        const options = { deadlineMs: 600_000, retries: 119, note: { subnet: true } };
        self.request<SubnetDescribe>(state.network, 'subnet.describe', undefined, options);
      },
      handleSubnet: (self, event: SubnetDescribed) => {
        const { podCIDR } = event.body;
        const isNews = self.state.podCIDR !== podCIDR;
        self.state.podCIDR = podCIDR;
        if (event.note === undefined) self.reply<SubnetNoted>(event, 'subnet.noted', undefined);
        if (isNews) watchers.notifyConditions(self);
      },
      runSandbox: sandboxes.runSandbox,
      stopSandbox: teardown.stopSandbox,
      removeSandbox: teardown.removeSandbox,
      startPause: (self, event) => sandboxes.startPause(self, event.note.address, event.body),
      failSandbox: (self, event) => {
        sandboxes.failNetwork(self, event.note.address, event.body.message);
      },
      finishTeardown: (self, event) => teardown.finishTeardown(self, event.note.release),
      createContainer: containers.createContainer,
      startContainer: containers.startContainer,
      stopContainer: ending.stopContainer,
      removeContainer: ending.removeContainer,
      execCommand: containers.execCommand,
      handleProcessStarted: (self, event) => {
        const { pause } = event.note;
        if (pause === undefined) containers.handleStarted(self, event);
        else sandboxes.finishRun(self, pause);
      },
      handleProcessExited: (self, { body, from }: ProcessExited) => {
        const sandbox = self.state.sandboxes.get(body.containerId);
        if (sandbox === undefined) ending.handleExit(self, body, from);
        else sandboxes.loseSandbox(self, sandbox);
      },
      handleActorEnded,
      handleRequestExpired,
      handleDiskSynced: (self, event) => continueAfterSync(self, event.note),
      handleDiskFailed: (self, event) => {
        // As in containerd, work continues. The record would only be lost in a power failure.
        self.log('warn', `could not write a record: ${event.body.message}`);
        continueAfterSync(self, event.note ?? {}, true);
      },
      describeImage: images.describeImage,
      pullImage: images.pullImage,
      listImages,
      removeImages,
      handleManifest: (self, event) => finishPauseImagePull(self, images.handleManifest(self, event)),
      handleLayers: (self, event) => finishPauseImagePull(self, images.handleLayers(self, event)),
      failPull: (self, event) => {
        finishPauseImagePull(self, images.handlePullFailure(self, event.note.pull, event.body.code));
      },
      listFolders: folders.listFolders,
      writeFolder: folders.writeFolder,
      damageFolder: folders.damageFolder,
      syncFolders: folders.syncFolders,
      setLocks: folders.setLocks,
      addCloudVolumes: folders.addCloudVolumes,
      listRuntime: watchers.listRuntime,
      addRuntimeWatcher: watchers.addRuntimeWatcher,
      removeRuntimeWatcher: watchers.removeRuntimeWatcher,
      requestContainerUsage: usage.requestContainerUsage,
      handleUsage: (self, event) => usage.handleContainerUsage(self, event.note, event.body),
      measureNode,
      handleNodeUsage: usage.handleNodeUsage,
      killOverdue,
      handleMemoryGrowth,
      judgeMemory: kernel.judgeMemory,
      judgeProcesses: kernel.judgeProcesses,
      killForMemory: kernel.killForMemory,
      handleFileGrowth,
      fillDisk,
      reportDisk,
      serveLog,
    },
    guards: {
      isSure: ({ state }) => state.unsure === 0,
      isNothingToKill: ({ state }) => earliestDeadline(state.kills) === undefined,
      isFull: ({ state }) => state.memory.isFull,
      isFilling: kernel.isFilling,
      isDiskFilling: (self) => hasKnownDisk(self) && msUntilNextReport(self) < Number.POSITIVE_INFINITY,
    },
    delays: {
      untilNextKill: (self) => Math.max(0, (earliestDeadline(self.state.kills) ?? 0) - self.monotonic()),
      untilCrossing: kernel.msUntilCrossing,
      untilDiskReport: msUntilNextReport,
    },
  },
});

function finishPauseImagePull(self: RuntimeSelf, finished: images.FinishedPull | undefined): void {
  for (const id of finished?.sandboxes ?? []) {
    if (finished !== undefined) sandboxes.handlePauseImage(self, id, finished.pulled);
  }
}

/** Continues with what had to wait for a record on disk. */
function continueAfterSync(self: RuntimeSelf, { made, created, ended, written }: RequestNote, hasFailed = false): void {
  folders.endFolderSync(self, written, hasFailed);
  if (made !== undefined) sandboxes.requestAddress(self, made);
  if (created !== undefined) containers.finishCreate(self, created);
  const sandbox = ended === undefined ? undefined : ending.reapContainer(self, ended);
  if (sandbox !== undefined) teardown.continueTeardown(self, sandbox);
}

/** Handles the end of a process. A container that exits normally reports that itself, so this one was cut off. */
function handleActorEnded(self: RuntimeSelf, { body }: ActorEnded): void {
  const id = self.state.byAddress.get(body.address);
  if (id === undefined) return;
  if (self.state.sandboxes.has(id)) sandboxes.handlePauseExit(self, id);
  else ending.forceEnd(self, id);
}

function handleRequestExpired(self: RuntimeSelf, event: WithNote<RequestExpired, RequestNote | undefined>): void {
  const note = event.note ?? {};
  const isRefused = event.body.reason === 'refused';
  const reason = isRefused ? 'connect: connection refused' : 'context deadline exceeded';
  if (note.address !== undefined)
    sandboxes.failNetwork(self, note.address, `plugin type="flannel" failed (add): ${reason}`);
  if (note.pause !== undefined) sandboxes.failPause(self, note.pause);
  if (note.ending !== undefined) teardown.stopUnresponsivePause(self, note.ending);
  if (note.release !== undefined) teardown.failTeardown(self, note.release);
  if (note.pull !== undefined) {
    finishPauseImagePull(self, images.handlePullFailure(self, note.pull, isRefused ? 'unreachable' : 'timeout'));
  }
  if (note.usage !== undefined && note.containerId !== undefined) {
    usage.handleContainerUsage(self, { usage: note.usage, containerId: note.containerId }, undefined);
  }
  const dead = note.start ?? note.SIGKILL ?? (isRefused ? note.SIGTERM : undefined);
  if (dead !== undefined) ending.forceEnd(self, dead);
}

function killOverdue(self: RuntimeSelf): void {
  const { kills, containers } = self.state;
  for (
    let id = popExpired(kills, self.monotonic() + 0.001);
    id !== undefined;
    id = popExpired(kills, self.monotonic() + 0.001)
  ) {
    const container = containers.get(id);
    if (container !== undefined) ending.killContainer(self, container);
  }
}
