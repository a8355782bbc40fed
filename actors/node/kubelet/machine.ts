/**
 * The kubelet: the agent of a node. Its statechart has these parallel regions:
 *
 *   runtime       links to the container runtime:   connecting ─► connected ─► lost ─► connecting
 *   registration  makes its node known:             creating ─► (adopting ─► updating) ─► registered
 *   lease         shows that it lives, every 10 s:  unowned ─► reading ─► (creating) ─► resting ⇄ renewing
 *   report        posts the node's status:          resting ─ every 10 s ─► deciding ─► (posting)
 *   pods          runs what is bound to the node:   starting (the runtime is not known yet) ─► serving ⇄ preempting
 *   eviction      evicts pods from a full node:     calm ─► waiting ─► looking ─► (cleaning) ─► easing ─► calm
 *   images        deletes unused images:            resting ─► waiting ⇄ listing
 *   mirrors       shows static pods in the API:     idle ─ one could not be written ─► waiting ─► idle
 *   plugins       drivers of devices:               idle ─ one is gone ─► waiting ─► wiped ─► idle
 *   shutdown      terminates pods before power-off: up ─► regular ─► critical ─► releasing ─► over
 *
 * Each pod has a worker actor of its own (../pod), in the same process as the kubelet.
 */

import { actions, delays, guards, isAbout } from '../../../protocol/declare-names.ts';
import type { WithNote } from '../../../protocol/message.ts';
import type { RequestRefused, RequestSucceeded } from '../../../protocol/messages/api.ts';
import type { CgroupsList } from '../../../protocol/messages/container.ts';
import type {
  ContainerChanged,
  CriRefused,
  DiskPressured,
  ImagePulled,
  MemoryExhausted,
  MemoryPressured,
  ProcessesPressured,
  RuntimeChanged,
  RuntimeListed,
  RuntimeUsage,
  SandboxChanged,
} from '../../../protocol/messages/cri.ts';
import type {
  ClaimsPrepare,
  ClaimUnprepare,
  DevicesReported,
  PluginRegister,
} from '../../../protocol/messages/device-plugin.ts';
import type { InformerChanged, InformerSynced } from '../../../protocol/messages/informer.ts';
import type { ManifestPlace, ManifestRemove } from '../../../protocol/messages/manifest.ts';
import type { PacketForward } from '../../../protocol/messages/network.ts';
import type { NodeShutdown } from '../../../protocol/messages/node-shutdown.ts';
import type {
  EventOccurred,
  ImageObtain,
  PodStopped,
  ServiceVariables,
  VolumesAwait,
} from '../../../protocol/messages/pod-worker.ts';
import type { ContainerFind, NodePods, NodeStats } from '../../../protocol/messages/streaming.ts';
import type {
  ActorEnded,
  FastForwardSwitched,
  RequestExpired,
  StreamBroken,
} from '../../../protocol/messages/system.ts';
import { setup } from '../../../protocol/setup.ts';
import type { ImageListed, ImagesRemoved } from '../runtime/image-list.ts';
import { pluginRegion } from './devices/plugin-region.ts';
import { evictionRegion } from './eviction/eviction-region.ts';
import { leaseRegion } from './heartbeat/lease-region.ts';
import { registrationRegion } from './heartbeat/registration-region.ts';
import { reportRegion } from './heartbeat/report-region.ts';
import { imageCollectionRegion } from './image-collection/image-collection-region.ts';
import { shutdownRegion } from './node-shutdown.ts';
import type { KubeletNote, PullNote } from './state.ts';

type InternalEvent =
  | { type: 'runtime.known' }
  | { type: 'node.registered' }
  /** The node exists already, and its labels are not those that this kubelet would register. */
  | { type: 'node.differs' }
  /** The node became ready for the first time, which is reported at once. */
  | { type: 'node.readied' }
  /** The node shuts down, which is reported at once too. */
  | { type: 'node.closing' }
  /** The pods that a shutdown waits for have stopped. */
  | { type: 'group.stopped' }
  | { type: 'lease.missing' }
  | { type: 'lease.failed' }
  | { type: 'mirror.failed' }
  /** The runtime has reported that something of the node is short. */
  | { type: 'shortage.reported' }
  /** Images have to be deleted soon, or not any more. */
  | { type: 'images.abundant' }
  | { type: 'images.few' }
  /** A driver of claims has ended, or did not return after a restart of the kubelet. */
  | { type: 'driver.gone' };

type Event =
  | FastForwardSwitched
  | PacketForward
  | InformerChanged
  | InformerSynced
  | RuntimeListed
  | RuntimeChanged
  | ContainerChanged
  | SandboxChanged
  | MemoryExhausted
  | MemoryPressured
  | ProcessesPressured
  | DiskPressured
  | ImageObtain
  | ServiceVariables
  | PodStopped
  | VolumesAwait
  | EventOccurred
  | ManifestPlace
  | ManifestRemove
  | ContainerFind
  | CgroupsList
  | NodeStats
  | NodePods
  | NodeShutdown
  | PluginRegister
  | DevicesReported
  | ClaimsPrepare
  | ClaimUnprepare
  | ActorEnded
  | WithNote<ImagePulled, PullNote>
  | WithNote<
      | RuntimeUsage
      | ImageListed
      | ImagesRemoved
      | CriRefused
      | RequestSucceeded
      | RequestRefused
      | RequestExpired
      | StreamBroken,
      KubeletNote | undefined
    >
  | InternalEvent;

export const machine = setup({
  types: { events: {} as Event },
  actions: actions(
    'begin',
    'connectRuntime',
    'handleRuntimeList',
    'handleRuntimeConditions',
    'handleRuntimeLost',
    'servePort',
    'countSkippedPosts',
    'forwardContainer',
    'forwardSandbox',
    'createNode',
    'countFailedRegistration',
    'getNode',
    'compareNode',
    'updateNode',
    'storeRegisteredNode',
    'getLease',
    'handleLease',
    'handleLeaseMissing',
    'createLease',
    'renewLease',
    'storeRenewedLease',
    'handleLeaseFailure',
    'decideReport',
    'postStatus',
    'recordStatusPosted',
    'countFailedPost',
    'holdChanges',
    'startStaticPods',
    'servePods',
    'preemptVictim',
    'dropVictim',
    'admitCriticalPod',
    'handleChanges',
    'handleSynced',
    'releasePod',
    'retryResizes',
    'removeWorker',
    'killOrphans',
    'replyServiceVariables',
    'recordOccurrence',
    'queuePull',
    'handleImages',
    'forgetImages',
    'handleDiskPressure',
    'requestImageUse',
    'requestUnused',
    'reclaimDisk',
    'collectImages',
    'endPull',
    'failPulls',
    'addManifest',
    'removeManifest',
    'reportShortage',
    'recordSystemOOM',
    'observeNode',
    'rememberShortage',
    'manageEvictions',
    'awaitVolumes',
    'handleMirrorWritten',
    'handleMirrorFailure',
    'syncMirrors',
    'findContainer',
    'replyPods',
    'listCgroups',
    'requestStats',
    'replyStats',
    'registerPlugin',
    'storeDevices',
    'losePlugin',
    'prepareClaims',
    'unprepareClaim',
    'wipeSlices',
    'beginShutdown',
    'reportAbruptShutdown',
    'stopRegularPods',
    'stopCriticalPods',
    'checkShutdown',
    'syncDisks',
    'endShutdown',
  ),
  guards: guards(
    'isAbout',
    'isAdopted',
    'isRegistering',
    'isReportOwed',
    'mayPostAgain',
    'isPreempting',
    'hasVictim',
    'isVictimStopped',
    'isEvicting',
    'isReclaiming',
    'isCleanedUp',
    'isShort',
    'isUnderPressure',
    'isDriverGone',
    'hasShutdownGrace',
    'isGroupStopped',
  ),
  delays: delays(
    'reconnectPeriod',
    'registrationBackOff',
    'renewInterval',
    'leaseBackOff',
    'statusFrequency',
    'victimTimeout',
    'nextLook',
    'cleanupPoll',
    'pressureEnd',
    'mirrorRetry',
    'nextCollection',
    'nextWipe',
    'regularGrace',
    'criticalGrace',
    'systemStop',
  ),
}).createMachine({
  id: 'kubelet',
  type: 'parallel',
  entry: 'begin',
  on: {
    'packet.forward': { actions: 'servePort' },
    'fast-forward.switched': { actions: 'countSkippedPosts' },
    'container.changed': { actions: 'forwardContainer' },
    'sandbox.changed': { actions: ['forwardSandbox', 'killOrphans'] },
    'runtime.changed': { actions: 'handleRuntimeConditions' },
    'pod.stopped': { actions: ['releasePod', 'checkShutdown'] },
    'volumes.await': { actions: 'awaitVolumes' },
    'pod.resized': { actions: 'retryResizes' },
    'event.occurred': { actions: 'recordOccurrence' },
    'actor.ended': { actions: 'removeWorker' },
    'variables.ask': { actions: 'replyServiceVariables' },
    'image.obtain': { actions: 'queuePull' },
    'image.pulled': { actions: ['endPull', 'forgetImages'] },
    'image.listed': { actions: 'handleImages' },
    'cri.refused': [
      { guard: isAbout('pull'), actions: 'endPull' },
      { guard: isAbout('images'), actions: 'forgetImages' },
      { guard: isAbout('stats'), actions: 'replyStats' },
    ],
    'request.expired': [
      { guard: isAbout('pull'), actions: 'endPull' },
      { guard: isAbout('images'), actions: 'forgetImages' },
      { guard: isAbout('stats'), actions: 'replyStats' },
    ],
    'runtime.usage': { guard: isAbout('stats'), actions: 'replyStats' },
    'container.find': { actions: 'findContainer' },
    'node.pods': { actions: 'replyPods' },
    'cgroups.list': { actions: 'listCgroups' },
    'node.stats': { actions: 'requestStats' },
    'manifest.place': { actions: 'addManifest' },
    'manifest.remove': { actions: 'removeManifest' },
    'memory.pressured': { actions: 'reportShortage' },
    'processes.pressured': { actions: 'reportShortage' },
    'memory.exhausted': { actions: 'recordSystemOOM' },
    'disk.pressured': { actions: 'handleDiskPressure' },
    'informer.synced': { actions: 'handleSynced' },
  },
  states: {
    runtime: {
      initial: 'connecting',
      on: { 'stream.broken': { guard: isAbout('runtime'), actions: 'failPulls', target: '.lost' } },
      states: {
        connecting: {
          entry: 'connectRuntime',
          on: {
            'runtime.listed': { actions: 'handleRuntimeList', target: 'connected' },
            'cri.refused': { guard: isAbout('runtime'), target: 'lost' },
            'request.expired': { guard: isAbout('runtime'), target: 'lost' },
          },
        },
        connected: {},
        lost: { entry: 'handleRuntimeLost', after: { reconnectPeriod: 'connecting' } },
      },
    },
    registration: registrationRegion,
    lease: leaseRegion,
    report: reportRegion,
    pods: {
      initial: 'starting',
      states: {
        starting: {
          on: {
            'informer.changed': { actions: 'holdChanges' },
            'runtime.known': { actions: 'startStaticPods', target: 'serving' },
          },
        },
        serving: {
          entry: 'servePods',
          always: { guard: 'isPreempting', target: 'preempting' },
          on: { 'informer.changed': { actions: 'handleChanges' }, 'runtime.known': { actions: 'killOrphans' } },
        },
        /** The admission of a critical pod waits for each victim. All other changes of pods wait behind it. */
        preempting: {
          initial: 'choosing',
          on: { 'informer.changed': { actions: 'holdChanges' } },
          states: {
            choosing: {
              always: [
                { guard: 'hasVictim', target: 'killing' },
                { actions: ['admitCriticalPod', 'syncMirrors'], target: '#kubelet.pods.serving' },
              ],
            },
            killing: {
              entry: 'preemptVictim',
              exit: 'dropVictim',
              always: { guard: 'isVictimStopped', target: 'choosing' },
              after: { victimTimeout: 'choosing' },
            },
          },
        },
      },
    },
    eviction: evictionRegion,
    images: imageCollectionRegion,
    plugins: pluginRegion,
    shutdown: shutdownRegion,
    mirrors: {
      initial: 'idle',
      on: {
        'request.succeeded': { guard: isAbout('mirror'), actions: 'handleMirrorWritten' },
        'request.refused': { guard: isAbout('mirror'), actions: 'handleMirrorFailure' },
        'request.expired': { guard: isAbout('mirror'), actions: 'handleMirrorFailure' },
      },
      states: {
        idle: { on: { 'mirror.failed': 'waiting' } },
        waiting: { after: { mirrorRetry: { target: 'idle', actions: 'syncMirrors' } } },
      },
    },
  },
});
