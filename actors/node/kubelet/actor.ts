/** The kubelet's actor definition: actions, guards and delays of its statechart. */

import { defineActor } from '../../../protocol/actor.ts';
import type { DiskPressured, MemoryExhausted } from '../../../protocol/messages/cri.ts';
import type { InformerChanged, InformerInput, InformerSynced } from '../../../protocol/messages/informer.ts';
import type { EventOccurred, ServiceVariables, ServiceVariablesGiven } from '../../../protocol/messages/pod-worker.ts';
import type { Service } from '../../../protocol/objects.ts';
import { childAddress } from '../../../protocol/subjects.ts';
import { recordEvent } from '../../client-go/event-recorder.ts';
import { applyChanges, byIndex, byNamespace } from '../../client-go/store.ts';
import { acceptDirectly } from '../network/direct-server.ts';
import { listCgroups, setNodeGroups } from './control-groups.ts';
import * as critical from './critical-pod.ts';
import * as plugins from './devices/plugins.ts';
import * as eviction from './eviction/eviction.ts';
import { recordExceeding } from './eviction/local-storage.ts';
import { leaseBackOffMs } from './heartbeat/lease.ts';
import * as lease from './heartbeat/lease-writer.ts';
import * as writer from './heartbeat/node-writer.ts';
import * as registration from './heartbeat/registration.ts';
import * as images from './image-collection/image-collection.ts';
import { machine } from './machine.ts';
import { forgetImages, handleImages } from './node-images.ts';
import * as shutdown from './node-shutdown.ts';
import { bootId } from './node-status.ts';
import { handlePodChanges, holdPodChanges } from './pod-source.ts';
import * as pods from './pods.ts';
import * as link from './runtime-client.ts';
import * as server from './server.ts';
import { serviceVariables } from './service-variables.ts';
import { initialState, type KubeletSelf, type KubeletState, recordNodeEvent } from './state.ts';
import * as mirrors from './static-pods/static-pod-source.ts';
import { awaitVolumes } from './volumes.ts';

/** The kubelet: one for each node, spawned by its host. */
export const kubelet = defineActor({
  kind: 'kubelet',
  machine,
  initialState: initialState,
  readings: { shutdown: shutdown.readShutdown },
  fastForward: {
    renews: { delay: 'renewInterval', everyMs: (self) => lease.renewPeriodMs(self), writes: writer.lastHeartbeats },
    skips: { statusFrequency: writer.findIdleUpdates },
    isTold: true,
  },
  implementations: {
    actions: {
      countSkippedPosts: writer.countSkippedPosts,
      // The API server authenticates the client, and answers it.
      servePort: (self, event) => {
        if (!acceptDirectly(self, event)) self.send(self.state.input.apiserver, event.type, event.body);
      },
      begin,
      connectRuntime: link.connectRuntime,
      handleRuntimeList: link.handleRuntimeList,
      handleRuntimeConditions: link.handleRuntimeConditions,
      handleRuntimeLost: link.handleRuntimeLost,
      forwardContainer: link.forwardContainer,
      forwardSandbox: link.forwardSandbox,
      queuePull: link.queuePull,
      handleImages,
      forgetImages,
      handleDiskPressure: (self, { body }: DiskPressured) => {
        images.checkImageDisk(self, body.observations);
        recordExceeding(self, body.exceeding);
        if (eviction.isToLookAt(self, body)) self.raise({ type: 'shortage.reported' });
      },
      requestUnused: images.requestUnused,
      reclaimDisk: images.reclaimDisk,
      requestImageUse: images.requestImageUse,
      collectImages: images.collectImages,
      endPull: link.endPull,
      failPulls: link.failPulls,
      createNode: registration.createNode,
      countFailedRegistration: registration.countFailedRegistration,
      getNode: registration.getNode,
      compareNode: registration.compareNode,
      updateNode: registration.updateNode,
      storeRegisteredNode: registration.storeRegisteredNode,
      getLease: lease.getLease,
      handleLease: lease.handleLease,
      handleLeaseMissing: lease.handleLeaseMissing,
      createLease: lease.createLease,
      renewLease: lease.renewLease,
      storeRenewedLease: lease.storeRenewedLease,
      handleLeaseFailure: lease.handleLeaseFailure,
      decideReport: writer.decideReport,
      postStatus: writer.postStatus,
      recordStatusPosted: writer.recordStatusPosted,
      countFailedPost: writer.countFailedPost,
      holdChanges,
      startStaticPods: mirrors.startStaticPods,
      servePods,
      preemptVictim: critical.preemptVictim,
      dropVictim: critical.dropVictim,
      admitCriticalPod: critical.admitCriticalPod,
      handleChanges,
      handleSynced,
      releasePod: pods.releasePod,
      retryResizes: pods.retryPendingResizes,
      removeWorker: (self, event) => {
        pods.removeWorker(self, event);
        mirrors.startWaitingStaticPods(self);
      },
      killOrphans: pods.killOrphans,
      replyServiceVariables,
      recordOccurrence: (self, { body }: EventOccurred) =>
        recordEvent(self, self.state.events, self.state.input.apiserver, body),
      addManifest: mirrors.addManifest,
      removeManifest: mirrors.removeManifest,
      reportShortage: (self) => self.raise({ type: 'shortage.reported' }),
      recordSystemOOM: (self, { body }: MemoryExhausted) => {
        const message = `System OOM encountered, victim process: ${body.process}, pid: ${body.pid}`;
        recordNodeEvent(self, 'Warning', 'SystemOOM', message);
      },
      observeNode: eviction.observeNode,
      rememberShortage: eviction.rememberShortage,
      manageEvictions: eviction.manageEvictions,
      awaitVolumes,
      handleMirrorWritten: mirrors.handleMirrorWritten,
      handleMirrorFailure: mirrors.handleMirrorFailure,
      syncMirrors: mirrors.syncMirrors,
      findContainer: server.findContainer,
      replyPods: server.replyPods,
      listCgroups,
      requestStats: server.requestStats,
      replyStats: server.replyStats,
      registerPlugin: plugins.registerPlugin,
      storeDevices: plugins.storeDevices,
      losePlugin: plugins.losePlugin,
      prepareClaims: plugins.prepareClaims,
      unprepareClaim: plugins.unprepareClaim,
      wipeSlices: plugins.wipeSlices,
      beginShutdown: shutdown.beginShutdown,
      reportAbruptShutdown: shutdown.reportAbruptShutdown,
      stopRegularPods: (self) => shutdown.stopGroup(self, false),
      stopCriticalPods: (self) => shutdown.stopGroup(self, true),
      checkShutdown: shutdown.checkShutdown,
      syncDisks: shutdown.syncDisks,
      endShutdown: shutdown.endShutdown,
    },
    guards: {
      isPreempting: ({ state }) => state.preemption !== undefined,
      hasVictim: critical.hasVictim,
      isVictimStopped: critical.isVictimStopped,
      isAbout: (_self, event, { what }) => event.note?.about === what,
      isAdopted: registration.isAlreadyRegistered,
      isRegistering: ({ state }) => state.input.config['register-node'],
      isReportOwed: writer.isReportDue,
      mayPostAgain: writer.mayPostAgain,
      isEvicting: eviction.isEvicting,
      isReclaiming: eviction.isReclaiming,
      isCleanedUp: eviction.isCleanedUp,
      isShort: eviction.isShort,
      isUnderPressure: eviction.isUnderPressure,
      isDriverGone: plugins.isDriverGone,
      hasShutdownGrace: shutdown.hasShutdownGrace,
      isGroupStopped: shutdown.isGroupStopped,
    },
    delays: {
      victimTimeout: critical.victimTimeoutMs,
      reconnectPeriod: () => 1000,
      registrationBackOff: registration.registrationBackOffMs,
      renewInterval: lease.renewPeriodMs,
      leaseBackOff: ({ state }) => leaseBackOffMs(state.leaseTries),
      statusFrequency: writer.statusPeriodMs,
      nextLook: eviction.msUntilNextLook,
      // As the eviction manager's podCleanupPollFreq.
      cleanupPoll: () => 1000,
      pressureEnd: eviction.msUntilPressureEnds,
      mirrorRetry: () => 10_000,
      nextCollection: images.msUntilCollection,
      nextWipe: plugins.msUntilWipe,
      regularGrace: shutdown.regularGraceMs,
      criticalGrace: shutdown.criticalGraceMs,
      systemStop: () => shutdown.systemStopMs,
    },
  },
});

/** Starts the kubelet. Informers keep its view of the API; the one for pods starts when the node itself is known. */
function begin(self: KubeletSelf): void {
  const { name } = self.state.input.node;
  self.state.jitter = self.random();
  self.state.startedMs = self.monotonic();
  self.state.eviction.lookedMs = self.state.startedMs;
  self.state.bootID = bootId(name, self.boot);
  setNodeGroups(self);
  mirrors.installManifests(self);
  plugins.restoreDevices(self);
  recordNodeEvent(self, 'Normal', 'Starting', 'Starting kubelet.');
  recordNodeEvent(self, 'Normal', 'NodeAllocatableEnforced', 'Updated Node Allocatable limit across pods');
  startInformer(self, 'nodes', `metadata.name=${name}`);
  startInformer(self, 'services');
}

function startInformer(self: KubeletSelf, resource: string, fieldSelector?: string): void {
  const { apiserver, config } = self.state.input;
  const input: InformerInput = { resource, apiserver };
  if (config['old-behaviours'].includes('kubernetes#59848')) input.startsFromCache = true;
  if (fieldSelector !== undefined) input.fieldSelector = fieldSelector;
  self.spawn(childAddress(self.address, 'informer', resource), 'informer', input);
}

/** Holds back changes of pods until the runtime is known, or a preemption is over. Other changes are handled at once. */
function holdChanges(self: KubeletSelf, event: InformerChanged): void {
  if (event.body.resource === 'pods') holdPodChanges(self, event.body.changes);
  else handleChanges(self, event);
}

function handleChanges(self: KubeletSelf, event: InformerChanged): void {
  const { resource, changes } = event.body;
  if (resource === 'pods') {
    holdPodChanges(self, changes);
    handlePodChanges(self);
  } else if (resource === 'nodes') writer.handleNode(self, event.body);
  else {
    applyChanges<Service>(self.state.services, changes, { namespace: byNamespace });
    self.state.variables.clear();
  }
}

/** Starts to run pods: static pods first, then the pods of the API whose changes were held back. */
function servePods(self: KubeletSelf): void {
  mirrors.startWaitingStaticPods(self);
  handlePodChanges(self);
  pods.killOrphans(self);
}

function handleSynced(self: KubeletSelf, event: InformerSynced): void {
  const { state } = self;
  const { resource } = event.body;
  state.synced.add(resource);
  if (resource === 'nodes') startInformer(self, 'pods', `spec.nodeName=${state.input.node.name}`);
  if (resource === 'pods') {
    pods.killOrphans(self);
    mirrors.syncMirrors(self);
  }
  if (resource !== 'services') return;
  const { asked } = state;
  state.asked = [];
  for (const request of asked) replyServiceVariables(self, request);
}

/** Replies with the variables of a namespace's Services. The API server's address is always among them. */
function replyServiceVariables(self: KubeletSelf, event: ServiceVariables): void {
  const { state } = self;
  const { namespace, enableServiceLinks, isStatic } = event.body;
  if (!isStatic && !state.synced.has('services')) {
    state.asked.push(event);
    return;
  }
  const variables = variablesOf(state, enableServiceLinks ? namespace : '');
  self.reply<ServiceVariablesGiven>(event, 'variables.given', { variables });
}

function variablesOf(state: KubeletState, namespace: string): Readonly<Record<string, string>> {
  const cached = state.variables.get(namespace);
  if (cached !== undefined) return cached;
  const kubernetes = state.services.objects.get('default/kubernetes');
  const linked = [...byIndex(state.services, 'namespace', namespace).values()];
  const services = kubernetes === undefined ? linked : [kubernetes, ...linked.filter((one) => one !== kubernetes)];
  const variables = serviceVariables(services);
  state.variables.set(namespace, variables);
  return variables;
}
