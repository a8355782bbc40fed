/**
 * The container runtime, in the role of containerd or Docker Engine: it runs sandboxes and containers for the kubelet.
 *
 *   ──► recovering ── all processes from before the restart were inspected ──► serving
 *
 *   While serving, in parallel:      kills:    idle ◄──► waiting (until a grace period is over)
 *                                    disk:     calm ◄──► filling (until somebody has to know)
 *                                    memory:   calm ◄──► filling (until it gets short or full) ──► killing
 *
 * Pause and app containers are processes of their own, so they survive the end of the runtime.
 */

import { actions, delays, guards } from '../../../protocol/declare-names.ts';
import type { WithNote } from '../../../protocol/message.ts';
import type * as container from '../../../protocol/messages/container.ts';
import type * as cri from '../../../protocol/messages/cri.ts';
import type * as network from '../../../protocol/messages/network.ts';
import type * as registry from '../../../protocol/messages/registry.ts';
import type { LogRead } from '../../../protocol/messages/streaming.ts';
import type * as host from '../../../protocol/messages/system.ts';
import { setup } from '../../../protocol/setup.ts';
import type { ImageList, ImagesRemove } from './image-list.ts';
import type { MeasurementNote, NoteWith, RequestNote } from './state.ts';

type RuntimeRequest =
  | cri.SandboxRun
  | cri.SandboxStop
  | cri.SandboxRemove
  | cri.ContainerCreate
  | cri.ContainerStart
  | cri.ContainerStop
  | cri.ContainerRemove
  | cri.ContainerExec
  | cri.ImageDescribe
  | cri.ImagePull
  | ImageList
  | ImagesRemove
  | cri.RuntimeList
  | cri.RuntimeStats;

/** Events that the runtime raises to itself. */
type InternalEvent =
  { type: 'recovery.completed' } | { type: 'kill.added' } | { type: 'memory.reckoned' } | { type: 'disk.reckoned' };

const refuse = { actions: 'refuse' } as const;

export const machine = setup({
  types: {
    events: {} as
      | RuntimeRequest
      | cri.RuntimeWatch
      | LogRead
      | container.ProcessExited
      | container.SignalDelivered
      | container.MemoryGrew
      | container.FilesGrew
      | container.DiskFill
      | container.FoldersRead
      | container.VolumeWrite
      | container.VolumeDamage
      | container.FoldersSync
      | container.LocksSet
      | network.SubnetDescribed
      | host.StreamClosed
      | host.ActorEnded
      | WithNote<container.ProcessInspected, NoteWith<'inspect'>>
      | WithNote<container.ProcessStarted | host.DiskSynced, RequestNote>
      | WithNote<container.UsageDescribed, NoteWith<'usage' | 'containerId'>>
      | WithNote<container.VolumesListed, container.FoldersRead>
      | WithNote<network.AddressAllocated | network.AddressRefused, NoteWith<'address'>>
      | WithNote<network.AddressReleased, NoteWith<'release'>>
      | WithNote<registry.ImageFetched | registry.LayersFetched | registry.ImageUnavailable, NoteWith<'pull'>>
      | WithNote<host.RequestExpired | host.DiskFailed, RequestNote | undefined>
      | container.NodeMeasure
      | WithNote<host.ProcessorMeasured, number | MeasurementNote>
      | InternalEvent,
  },
  actions: actions(
    'readRecords',
    'handleRunningProcess',
    'handleMissingProcess',
    'refuse',
    'endWatch',
    'requestSubnet',
    'handleSubnet',
    'runSandbox',
    'stopSandbox',
    'removeSandbox',
    'startPause',
    'failSandbox',
    'finishTeardown',
    'createContainer',
    'startContainer',
    'stopContainer',
    'removeContainer',
    'execCommand',
    'handleProcessStarted',
    'handleProcessExited',
    'handleActorEnded',
    'handleRequestExpired',
    'handleDiskSynced',
    'handleDiskFailed',
    'describeImage',
    'pullImage',
    'listImages',
    'removeImages',
    'handleManifest',
    'handleLayers',
    'failPull',
    'listRuntime',
    'addRuntimeWatcher',
    'removeRuntimeWatcher',
    'requestContainerUsage',
    'handleNodeUsage',
    'measureNode',
    'handleUsage',
    'killOverdue',
    'handleMemoryGrowth',
    'judgeMemory',
    'judgeProcesses',
    'handleFileGrowth',
    'fillDisk',
    'reportDisk',
    'killForMemory',
    'serveLog',
    'listFolders',
    'writeFolder',
    'damageFolder',
    'syncFolders',
    'setLocks',
    'addCloudVolumes',
  ),
  guards: guards('isSure', 'isNothingToKill', 'isFull', 'isFilling', 'isDiskFilling'),
  delays: delays('untilNextKill', 'untilCrossing', 'untilDiskReport'),
}).createMachine({
  id: 'runtime',
  initial: 'recovering',
  entry: 'requestSubnet',
  on: {
    'subnet.described': { actions: 'handleSubnet' },
    'stream.closed': { actions: 'removeRuntimeWatcher' },
    'process.exited': { actions: 'handleProcessExited' },
    'memory.grew': { actions: 'handleMemoryGrowth' },
    'files.grew': { actions: 'handleFileGrowth' },
    'disk.fill': { actions: 'fillDisk' },
    'volume.damage': { actions: 'damageFolder' },
    'actor.ended': { actions: 'handleActorEnded' },
    'disk.synced': { actions: 'handleDiskSynced' },
    'disk.failed': { actions: 'handleDiskFailed' },
  },
  states: {
    recovering: {
      entry: 'readRecords',
      always: { guard: 'isSure', target: 'serving' },
      on: {
        'process.inspected': { actions: 'handleRunningProcess' },
        'request.expired': { actions: 'handleMissingProcess' },
        'recovery.completed': 'serving',
        'sandbox.run': refuse,
        'sandbox.stop': refuse,
        'sandbox.remove': refuse,
        'container.create': refuse,
        'container.start': refuse,
        'container.stop': refuse,
        'container.remove': refuse,
        'container.exec': refuse,
        'container.update': refuse,
        'image.describe': refuse,
        'image.pull': refuse,
        'image.list': refuse,
        'images.remove': refuse,
        'runtime.list': refuse,
        'runtime.stats': refuse,
        'runtime.watch': { actions: 'endWatch' },
        'log.read': { actions: 'endWatch' },
      },
    },
    serving: {
      type: 'parallel',
      on: {
        'sandbox.run': { actions: 'runSandbox' },
        'sandbox.stop': { actions: 'stopSandbox' },
        'sandbox.remove': { actions: 'removeSandbox' },
        'address.allocated': { actions: 'startPause' },
        'address.refused': { actions: 'failSandbox' },
        'address.released': { actions: 'finishTeardown' },
        'container.create': { actions: 'createContainer' },
        'container.start': { actions: 'startContainer' },
        'container.stop': { actions: 'stopContainer' },
        'container.remove': { actions: 'removeContainer' },
        'container.exec': { actions: 'execCommand' },
        'container.update': { actions: 'execCommand' },
        'process.started': { actions: 'handleProcessStarted' },
        'request.expired': { actions: 'handleRequestExpired' },
        'image.describe': { actions: 'describeImage' },
        'image.pull': { actions: 'pullImage' },
        'image.list': { actions: 'listImages' },
        'images.remove': { actions: 'removeImages' },
        'image.fetched': { actions: 'handleManifest' },
        'layers.fetched': { actions: 'handleLayers' },
        'image.unavailable': { actions: 'failPull' },
        'runtime.list': { actions: 'listRuntime' },
        'runtime.watch': { actions: 'addRuntimeWatcher' },
        'runtime.stats': { actions: 'requestContainerUsage' },
        'usage.described': { actions: 'handleUsage' },
        'node.measure': { actions: 'measureNode' },
        'processor.measured': { actions: 'handleNodeUsage' },
        'log.read': { actions: 'serveLog' },
        'folders.read': { actions: 'listFolders' },
        'volume.write': { actions: 'writeFolder' },
        'folders.sync': { actions: 'syncFolders' },
        'locks.set': { actions: 'setLocks' },
        'volumes.listed': { actions: 'addCloudVolumes' },
      },
      states: {
        kills: {
          initial: 'idle',
          states: {
            idle: { on: { 'kill.added': 'waiting' } },
            waiting: {
              always: { guard: 'isNothingToKill', target: 'idle' },
              on: { 'kill.added': { target: 'waiting', reenter: true } },
              after: { untilNextKill: { target: 'waiting', reenter: true, actions: 'killOverdue' } },
            },
          },
        },
        disk: {
          initial: 'judging',
          on: { 'disk.reckoned': '.judging' },
          states: {
            judging: {
              entry: 'reportDisk',
              always: [{ guard: 'isDiskFilling', target: 'filling' }, { target: 'calm' }],
            },
            calm: {},
            filling: { after: { untilDiskReport: 'judging' } },
          },
        },
        /** The kernel's view: the kubelet hears when memory gets short, and a container is killed when nothing is left. */
        memory: {
          initial: 'judging',
          on: { 'memory.reckoned': '.judging' },
          states: {
            // The memory of all containers is summed only after one of them has changed.
            judging: {
              entry: ['judgeMemory', 'judgeProcesses'],
              always: [
                { guard: 'isFull', target: 'killing' },
                { guard: 'isFilling', target: 'filling' },
                { target: 'calm' },
              ],
            },
            calm: {},
            filling: { after: { untilCrossing: 'judging' } },
            killing: { entry: 'killForMemory' },
          },
        },
      },
    },
  },
});
