/**
 * The worker of one pod, from its first sync until nothing is left of it. It runs in the kubelet's process.
 *
 *   deciding ─► active ────────────────────────────────────────► terminating ─────────► terminated ─────────► gone
 *                 mounting ─► (claiming) ─► networking ─► sandboxing            containers, then       its status is written,
 *                    ▲   ─► initializing ─► running             sidecars, then         it is deleted if that
 *                    └── clearing ◄─ rebuilding ◄──┘             the pause container    was requested, and removed
 *                        (the pause container died)
 *
 * In parallel, `status` keeps the status in the API up to date, `remount` the files of ConfigMaps and Secrets, and
 * `deadline` counts activeDeadlineSeconds.
 */

import { actions, delays, guards, isAbout } from '../../../protocol/declare-names.ts';
import type { WithNote } from '../../../protocol/message.ts';
import type { ObjectChanged, RequestRefused, RequestSucceeded } from '../../../protocol/messages/api.ts';
import type { VolumeMeasure } from '../../../protocol/messages/container.ts';
import type {
  ContainerChanged,
  CriRefused,
  RuntimeListed,
  SandboxChanged,
  SandboxRemoved,
  SandboxStarted,
  SandboxStopped,
} from '../../../protocol/messages/cri.ts';
import type { ClaimsPrepared, ClaimUnprepared, PluginMissing } from '../../../protocol/messages/device-plugin.ts';
import type {
  ContainerReported,
  MirrorSync,
  NetworkChanged,
  PodDevices,
  PodResize,
  PodSync,
  PodTerminate,
  PodVanish,
  VolumesAttached,
} from '../../../protocol/messages/pod-worker.ts';
import type { ContainerFind } from '../../../protocol/messages/streaming.ts';
import type { ActorEnded, RequestExpired, StreamBroken } from '../../../protocol/messages/system.ts';
import { setup } from '../../../protocol/setup.ts';
import { claimingState, releasingState } from './claims/claiming-state.ts';
import type { NoteAbout, PodWorkerNote } from './state.ts';
import { statusRegion } from './status/status-region.ts';
import { terminatedState } from './terminated-state.ts';
import { remountRegion } from './volumes/remount-region.ts';

type InternalEvent =
  | { type: 'verdict.run' }
  /** The pod must end, and what runs of it is stopped. */
  | { type: 'verdict.end' }
  /** Nothing of the pod runs, and nothing will run any more. */
  | { type: 'verdict.rest' }
  /** The pause container died. */
  | { type: 'verdict.rebuild' }
  /** All containers of the pod have to start anew. */
  | { type: 'verdict.restart' }
  /** An object that the volumes are made from was read, or the read failed. */
  | { type: 'sources.changed' }
  | { type: 'volumes.ready' }
  | { type: 'volumes.failed' }
  /** An ephemeral container uses a volume that no other container has. */
  | { type: 'volumes.needed' }
  /** The kubelet was asked to wait for volumes that have to be attached. */
  | { type: 'volumes.awaited' }
  /** The mounted files are as their sources, or older. */
  | { type: 'files.current' }
  | { type: 'files.outdated' }
  /** The spec, a label or an annotation of the pod has changed. */
  | { type: 'pod.changed' }
  | { type: 'containers.changed' }
  | { type: 'pod.initialized' }
  | { type: 'status.changed' }
  /** The informer reported the pod. Its status may not be the wanted one. */
  | { type: 'status.seen' }
  | { type: 'deadline.changed' }
  | { type: 'pod.gone' }
  /** The pod's claims are read, their devices are ready, or one of these steps failed. */
  | { type: 'claims.known' }
  | { type: 'claims.ready' }
  | { type: 'claims.failed' }
  | { type: 'claims.released' };

type Event =
  | PodSync
  | MirrorSync
  | NetworkChanged
  | PodResize
  | PodTerminate
  | PodVanish
  | ContainerReported
  | ContainerChanged
  | SandboxChanged
  | RuntimeListed
  | SandboxStarted
  | VolumesAttached
  | VolumeMeasure
  | SandboxStopped
  | ActorEnded
  | ContainerFind
  | PodDevices
  | PluginMissing
  | WithNote<CriRefused | RequestSucceeded | RequestRefused | RequestExpired, PodWorkerNote | undefined>
  | WithNote<SandboxRemoved, NoteAbout<'removal'>>
  | WithNote<ObjectChanged | StreamBroken, NoteAbout<'remount'>>
  | WithNote<ClaimsPrepared, NoteAbout<'prepare'>>
  | WithNote<ClaimUnprepared, NoteAbout<'release'>>
  | InternalEvent;

/** Devices come after volumes. */
const volumesReady = [
  { guard: 'needsClaims', target: 'claiming' },
  { guard: 'hasSandbox', target: 'initializing' },
  { target: 'networking' },
] as const;

export const machine = setup({
  types: { events: {} as Event },
  actions: actions(
    'updateFromSource',
    'updateMirror',
    'handleResize',
    'measureVolume',
    'replySize',
    'handleTerminate',
    'handlePodDeleted',
    'handleContainerReport',
    'forwardContainer',
    'handleSandboxChange',
    'handleRuntimeList',
    'classifyPod',
    'readVolumeSources',
    'handleSource',
    'mountVolumes',
    'completeMount',
    'recordMountFailure',
    'setNetwork',
    'recordNetworkNotReady',
    'runSandbox',
    'handleSandboxReady',
    'recordSandboxFailure',
    'startNextContainer',
    'recordSandboxChanged',
    'haltAll',
    'haltForRestart',
    'resetContainers',
    'haltSidecar',
    'shortenGrace',
    'stopSandbox',
    'endSandbox',
    'resetSandbox',
    'forgetSandbox',
    'handleSandboxMissing',
    'startTermination',
    'recordTerminated',
    'deletePod',
    'handleDeletionRefused',
    'removeSandboxes',
    'handleSandboxRemoved',
    'leave',
    'sendStatus',
    'handleStatusPatched',
    'handleStatusRefused',
    'exceedDeadline',
    'findContainer',
    'planRemount',
    'remountVolumes',
    'followSources',
    'handleSourceList',
    'handleSourceChange',
    'loseSource',
    'unfollowSources',
    'updateDevices',
    'readClaims',
    'handleClaim',
    'handleClaimMissing',
    'prepareClaims',
    'handlePrepared',
    'handlePluginFailure',
    'recordClaimFailure',
    'releaseClaims',
    'handleReleased',
  ),
  guards: guards(
    'isAbout',
    'isSandboxGone',
    'areSourcesRead',
    'hasSandbox',
    'hasNetwork',
    'areContainersDown',
    'areAllDown',
    'isVanished',
    'mayDelete',
    'isDeleted',
    'isCleared',
    'isStatusOwed',
    'isStatusNew',
    'hasDeadline',
    'isPastDeadline',
    'hasChangingFiles',
    'needsClaims',
    'isReleased',
  ),
  delays: delays(
    'cacheSync',
    'attachTimeout',
    'mountBackOff',
    'stopRetry',
    'retryPeriod',
    'statusRetry',
    'nextRelist',
    'deadlineCheck',
    'remountPeriod',
    'watchBackoff',
    'resyncPeriod',
  ),
}).createMachine({
  id: 'pod',
  type: 'parallel',
  on: {
    'pod.sync': { actions: 'updateFromSource' },
    'mirror.sync': { actions: 'updateMirror' },
    'network.changed': { actions: 'setNetwork' },
    'pod.resize': { actions: 'handleResize' },
    'pod.terminate': { actions: 'handleTerminate' },
    'pod.vanish': { actions: 'handlePodDeleted' },
    'container.reported': { actions: 'handleContainerReport' },
    'container.changed': { actions: 'forwardContainer' },
    'sandbox.changed': { actions: 'handleSandboxChange' },
    'sandbox.started': { actions: 'handleSandboxReady' },
    'sandbox.removed': { actions: 'handleSandboxRemoved' },
    'runtime.listed': { actions: 'handleRuntimeList' },
    'container.find': { actions: 'findContainer' },
    'pod.devices': { actions: 'updateDevices' },
    'volume.measure': { actions: 'measureVolume' },
    'request.succeeded': { guard: isAbout('size'), actions: 'replySize' },
  },
  states: {
    life: {
      initial: 'deciding',
      states: {
        deciding: {
          entry: 'classifyPod',
          on: {
            'verdict.run': 'active',
            'verdict.rebuild': '#pod.life.active.rebuilding',
            'verdict.end': 'terminating',
            'verdict.rest': 'terminated',
          },
        },
        active: {
          initial: 'mounting',
          on: {
            'verdict.end': 'terminating',
            'verdict.rebuild': '.rebuilding',
            'verdict.restart': '.restarting',
            'volumes.needed': '.mounting',
            'request.succeeded': { guard: isAbout('source'), actions: 'handleSource' },
            'request.refused': { guard: isAbout('source'), actions: 'handleSource' },
            'request.expired': { guard: isAbout('source'), actions: 'handleSource' },
          },
          states: {
            mounting: {
              entry: 'readVolumeSources',
              after: { cacheSync: { actions: 'mountVolumes' } },
              on: {
                'sources.changed': { guard: 'areSourcesRead', actions: 'mountVolumes' },
                'volumes.ready': volumesReady,
                'volumes.failed': 'mountFailed',
                'volumes.awaited': 'attaching',
              },
            },
            attaching: {
              after: { attachTimeout: 'attachFailed' },
              on: {
                'volumes.attached': { actions: 'completeMount' },
                'volumes.ready': volumesReady,
              },
            },
            // The kubelet records no event when its wait times out (`!wait.Interrupted(err)` in `SyncPod`).
            attachFailed: { after: { retryPeriod: 'mounting' } },
            mountFailed: { entry: 'recordMountFailure', after: { mountBackOff: 'mounting' } },
            claiming: claimingState,
            networking: { entry: 'recordNetworkNotReady', always: { guard: 'hasNetwork', target: 'sandboxing' } },
            sandboxing: {
              entry: 'runSandbox',
              on: {
                'sandbox.started': { actions: 'handleSandboxReady', target: 'initializing' },
                'cri.refused': { guard: isAbout('run'), actions: 'recordSandboxFailure', target: 'sandboxFailed' },
                'request.expired': { guard: isAbout('run'), actions: 'recordSandboxFailure', target: 'sandboxFailed' },
              },
            },
            sandboxFailed: { after: { retryPeriod: 'sandboxing' } },
            initializing: {
              entry: 'startNextContainer',
              on: {
                'containers.changed': { actions: 'startNextContainer' },
                'pod.changed': { actions: 'startNextContainer' },
                'pod.initialized': 'running',
              },
            },
            running: {
              on: {
                'containers.changed': { actions: 'startNextContainer' },
                'pod.changed': { actions: 'startNextContainer' },
              },
            },
            /** A container has ended in a way after which all are restarted, in the same sandbox. */
            restarting: {
              entry: 'haltForRestart',
              always: { guard: 'areAllDown', actions: 'resetContainers', target: 'initializing' },
              on: { 'containers.changed': { actions: 'haltSidecar' } },
            },
            rebuilding: {
              entry: ['recordSandboxChanged', 'haltAll'],
              always: { guard: 'areAllDown', target: 'clearing' },
              on: { 'containers.changed': { actions: 'haltSidecar' } },
            },
            clearing: {
              entry: 'stopSandbox',
              on: {
                'sandbox.stopped': { actions: 'resetSandbox', target: 'mounting' },
                'cri.refused': [
                  { guard: 'isSandboxGone', actions: 'resetSandbox', target: 'mounting' },
                  { guard: isAbout('sandbox'), target: 'clearFailed' },
                ],
                'request.expired': { guard: isAbout('sandbox'), target: 'clearFailed' },
              },
            },
            clearFailed: { after: { stopRetry: 'clearing' } },
          },
        },
        terminating: {
          entry: ['startTermination', 'haltAll'],
          initial: 'stoppingContainers',
          on: { 'verdict.end': { actions: 'shortenGrace' } },
          states: {
            stoppingContainers: {
              always: { guard: 'areContainersDown', target: 'stoppingSidecars' },
              on: { 'containers.changed': {} },
            },
            stoppingSidecars: {
              entry: 'haltSidecar',
              always: { guard: 'areAllDown', target: 'stoppingSandbox' },
              on: { 'containers.changed': { actions: 'haltSidecar' } },
            },
            stoppingSandbox: {
              entry: 'endSandbox',
              always: [
                { guard: 'isReleased', target: '#pod.life.terminated' },
                { guard: 'isCleared', target: 'releasing' },
              ],
              on: {
                // Another sandbox was requested before the pod's end and is still to come. It has to be stopped too.
                'sandbox.started': { actions: 'handleSandboxReady', target: 'stoppingSandbox', reenter: true },
                'sandbox.stopped': { actions: 'forgetSandbox', target: 'stoppingSandbox', reenter: true },
                'cri.refused': [
                  { guard: isAbout('run'), actions: 'handleSandboxMissing', target: 'stoppingSandbox', reenter: true },
                  { guard: 'isSandboxGone', actions: 'forgetSandbox', target: 'stoppingSandbox', reenter: true },
                  { guard: isAbout('sandbox'), target: 'stopFailed' },
                ],
                'request.expired': [
                  { guard: isAbout('run'), actions: 'handleSandboxMissing', target: 'stoppingSandbox', reenter: true },
                  { guard: isAbout('sandbox'), target: 'stopFailed' },
                ],
              },
            },
            stopFailed: { after: { stopRetry: 'stoppingSandbox' } },
            releasing: releasingState,
          },
        },
        terminated: terminatedState,
        gone: { entry: 'leave', type: 'final' },
      },
    },
    status: statusRegion,
    remount: remountRegion,
    deadline: {
      initial: 'choosing',
      on: { 'pod.gone': '.closed', 'deadline.changed': '.choosing', 'verdict.end': '.none' },
      states: {
        choosing: { always: [{ guard: 'hasDeadline', target: 'counting' }, { target: 'none' }] },
        counting: { after: { deadlineCheck: 'checking' } },
        checking: {
          always: [{ guard: 'isPastDeadline', actions: 'exceedDeadline', target: 'none' }, { target: 'counting' }],
        },
        none: {},
        closed: { type: 'final' },
      },
    },
  },
});
