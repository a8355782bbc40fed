/**
 * The worker of one pod, from its first sync until nothing is left of it. It runs in the kubelet's process.
 *
 *   deciding ─► active ────────────► terminating ─────────► terminated ─────────► gone
 *               one sync after       containers, then       its status is written,
 *               the other, each      sidecars, then         it is deleted if that
 *               step by step         the pause container    was requested, and removed
 *
 * It does one thing at a time. Deletions, exits and failed probes are only noted when they arrive, and the next sync
 * acts on them: see `sync/active-state.ts`.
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
import { releasingState } from './claims/claiming-state.ts';
import type { NoteAbout, PodWorkerNote } from './state.ts';
import { statusRegion } from './status/status-region.ts';
import { activeState } from './sync/active-state.ts';
import { terminatedState } from './terminated-state.ts';
import { remountRegion } from './volumes/remount-region.ts';

type InternalEvent =
  | { type: 'verdict.run' }
  /** The pod must end, and what runs of it is stopped. */
  | { type: 'verdict.end' }
  /** Nothing of the pod runs, and nothing will run any more. */
  | { type: 'verdict.rest' }
  /** The termination has begun. */
  | { type: 'pod.ending' }
  /** An object that the volumes are made from was read, or the read failed. */
  | { type: 'sources.changed' }
  | { type: 'volumes.ready' }
  | { type: 'volumes.failed' }
  /** The kubelet was asked to wait for volumes that have to be attached. */
  | { type: 'volumes.awaited' }
  /** The mounted files are as their sources, or older. */
  | { type: 'files.current' }
  | { type: 'files.outdated' }
  /** The spec, a label or an annotation of the pod has changed. */
  | { type: 'pod.changed' }
  | { type: 'containers.changed' }
  /** The worker of a container has carried out a step of the sync. */
  | { type: 'step.done' }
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
    'observePod',
    'planSync',
    'killContainer',
    'startContainer',
    'recordSandboxChanged',
    'haltAll',
    'haltForRestart',
    'resetContainers',
    'haltSidecar',
    'stopSandbox',
    'endSandbox',
    'resetSandbox',
    'forgetSandbox',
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
    'isSyncDue',
    'isEndRequested',
    'mustEnd',
    'endsDuringLaunchTime',
    'needsVolumes',
    'isSandboxLost',
    'getsAnotherSandbox',
    'restartsAll',
    'isComplete',
    'hasKill',
    'hasStart',
    'awaitsRelist',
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
    'cleanUp',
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
            'verdict.end': 'terminating',
            'verdict.rest': 'terminated',
          },
        },
        active: activeState,
        /** A later deletion with a shorter grace period does not hurry it (kubernetes#83916). */
        terminating: {
          entry: ['startTermination', 'haltAll'],
          initial: 'stoppingContainers',
          states: {
            stoppingContainers: {
              always: { guard: 'areContainersDown', target: 'stoppingSidecars' },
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
                'sandbox.stopped': { actions: 'forgetSandbox' },
                'cri.refused': [
                  { guard: 'isSandboxGone', actions: 'forgetSandbox' },
                  { guard: isAbout('sandbox'), target: 'stopFailed' },
                ],
                'request.expired': { guard: isAbout('sandbox'), target: 'stopFailed' },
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
      on: { 'pod.gone': '.closed', 'deadline.changed': '.choosing', 'pod.ending': '.none' },
      states: {
        choosing: { always: [{ guard: 'hasDeadline', target: 'counting' }, { target: 'none' }] },
        counting: { after: { deadlineCheck: 'checking' } },
        checking: {
          always: [{ guard: 'isPastDeadline', target: 'exceeded' }, { target: 'choosing' }],
        },
        /** The next sync ends the pod. */
        exceeded: {},
        none: {},
        closed: { type: 'final' },
      },
    },
  },
});
