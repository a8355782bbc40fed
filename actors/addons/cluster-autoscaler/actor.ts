/** The cluster autoscaler's actor: its informers, and what it asks of the cloud and the API server. */

import { defineActor } from '../../../protocol/actor.ts';
import { mayNeedDevices } from '../../../protocol/kubernetes/kinds/resource/pod-claim-names.ts';
import { usesDriver } from '../../../protocol/kubernetes/kinds/storage/csi-volume.ts';
import { objectKey } from '../../../protocol/kubernetes/meta.ts';
import type { WithNote } from '../../../protocol/message.ts';
import type { RequestRefused } from '../../../protocol/messages/api.ts';
import type {
  CloudDone,
  CloudRefused,
  GroupResize,
  GroupsList,
  GroupsListed,
  MachinesEnd,
} from '../../../protocol/messages/cloud.ts';
import type { InformerChanged, InformerInput, InformerSynced } from '../../../protocol/messages/informer.ts';
import type {
  NodeRemovalInput,
  RemovalAgreed,
  RemovalCheck,
  RemovalEnded,
  RemovalRefused,
} from '../../../protocol/messages/node-removal.ts';
import type { RequestExpired } from '../../../protocol/messages/system.ts';
import type { KubernetesObject, Node, Pod } from '../../../protocol/objects.ts';
import { childAddress } from '../../../protocol/subjects.ts';
import { createObject, patchObject, reasonOf, targetOf } from '../../client-go/api-calls.ts';
import { recordEvent, referenceTo } from '../../client-go/event-recorder.ts';
import {
  restartDelayMs,
  startLeaderElection,
  stopLeaderElection,
} from '../../client-go/leader-election/start-leader-election.ts';
import { applyChanges, type Store } from '../../client-go/store.ts';
import {
  applyDeviceChange,
  deviceResources,
  isDeviceResource,
} from '../../control-plane/scheduler/devices/device-objects.ts';
import { lateResources, storageIndexersOf } from '../../control-plane/scheduler/event-handlers.ts';
import type { Effect } from './effects.ts';
import { letRest, readinessIn } from './group-states.ts';
import { findIdleScans, isSettled } from './idle-scans.ts';
import { machine } from './machine.ts';
import { prioritiesName, readPriorities } from './priorities.ts';
import { planRemoval } from './removals.ts';
import { isUnschedulable, scan } from './scan.ts';
import {
  type AutoscalerNote,
  type ClusterAutoscalerSelf,
  type ClusterAutoscalerState,
  type Growth,
  initialState,
} from './state.ts';
import { statusText } from './status-config-map.ts';
import { candidateTaint, deletionTaint } from './templates.ts';

const kind = 'cluster-autoscaler';

/** The cluster autoscaler. */
export const clusterAutoscaler = defineActor({
  kind,
  machine,
  initialState,
  fastForward: { skips: { scanInterval: findIdleScans } },
  implementations: {
    actions: {
      startInformers: (self) => {
        self.state.devices.isNeeded = self.state.input.gpuDriver?.type === 'dra';
        startInformers(self, watchedBy(self.state));
      },
      recordSynced: (self, { body }: InformerSynced) => {
        self.state.synced.add(body.resource);
        if (isSynced(self.state)) self.raise({ type: 'caches.synced' });
      },
      handleChanges,
      standForElection: (self) => {
        const { apiserver, config } = self.state.input;
        const options = { component: kind, reporter: kind, apiserver, releasesOnCancel: true };
        startLeaderElection(self, { ...options, config: { ...config, 'old-behaviours': [] } });
      },
      clearTaints: (self) => {
        for (const node of self.state.nodes.objects.values()) setTaint(self, node, deletionTaint, undefined);
      },
      askGroups: (self) => {
        self.state.isCalled = false;
        self.state.isSettled = false;
        self.request<GroupsList>(self.state.input.cloud, 'groups.list', undefined, { note: 'groups' });
      },
      look,
      handleGrowth,
      handleNoGrowth,
      createStatus,
      checkRemoval: (self, event: RemovalCheck) => {
        const { message, ...pods } = planRemoval(self.state, event.body.node, self.now());
        if (message === undefined) self.reply<RemovalAgreed>(event, 'removal.agreed', pods);
        else self.reply<RemovalRefused>(event, 'removal.refused', { message });
      },
      handleRemoval: (self, { body: { node, isEmpty, error } }: RemovalEnded) => {
        self.state.removals.delete(node);
        if (error !== undefined) return;
        const message = isEmpty
          ? `Scale-down: empty node ${node} removed`
          : `Scale-down: node ${node} removed with drain`;
        tell(self, statusMap(self.state), 'Normal', isEmpty ? 'ScaleDownEmpty' : 'ScaleDown', message);
      },
      resetState: (self) => {
        for (const { resource } of watchedBy(self.state)) self.stop(childAddress(self.address, 'informer', resource));
        for (const node of self.state.removals.keys()) self.stop(childAddress(self.address, 'removal', node));
        stopLeaderElection(self);
        delete self.state.watchesDisks;
        Object.assign(self.state, initialState(self.state.input));
      },
    },
    guards: {
      leadsAlone: ({ state }) => !state.input.config['leader-elect'],
      isAnswered: ({ state }) => state.growing === 0,
      isCalled: ({ state }) => state.isCalled && state.input.config['frequent-loops-enabled'],
    },
    delays: {
      scanInterval: ({ state }) => state.input.config['scan-interval'],
      restartDelay: () => restartDelayMs,
    },
  },
});

const controllerKinds: Readonly<Record<string, string>> = {
  'daemonsets.apps': 'DaemonSet',
  'jobs.batch': 'Job',
  'replicasets.apps': 'ReplicaSet',
  replicationcontrollers: 'ReplicationController',
  'statefulsets.apps': 'StatefulSet',
};
const watched = [
  { resource: 'nodes' },
  { resource: 'pods', fieldSelector: 'status.phase!=Succeeded,status.phase!=Failed' },
  { resource: 'namespaces' },
  { resource: 'configmaps', fieldSelector: `metadata.name=${prioritiesName}` },
  { resource: 'poddisruptionbudgets.policy' },
  { resource: 'persistentvolumeclaims' },
  { resource: 'persistentvolumes' },
  { resource: 'storageclasses.storage.k8s.io' },
  ...Object.keys(controllerKinds).map((resource) => ({ resource })),
];

/** What it also watches as soon as a group has devices, or a pod may need some. */
const watchedDevices = Object.values(deviceResources).map((resource) => ({ resource }));

/**
 * What it also watches as soon as a CSI driver is used. As in the original, only nodes that exist have a limit of disks, so
 * pods that lack nothing else get one new node at a time.
 */
const watchedDisks = lateResources.storage.map((resource) => ({ resource }));

function watchedBy({ devices, watchesDisks }: ClusterAutoscalerState) {
  return [...watched, ...(devices.isNeeded ? watchedDevices : []), ...(watchesDisks ? watchedDisks : [])];
}

function isSynced(state: ClusterAutoscalerState): boolean {
  return state.synced.size === watchedBy(state).length;
}

function startInformers(self: ClusterAutoscalerSelf, selections: readonly { resource: string }[]): void {
  const { apiserver } = self.state.input;
  for (const selection of selections) {
    const input: InformerInput = { ...selection, apiserver };
    self.spawn(childAddress(self.address, 'informer', selection.resource), 'informer', input);
  }
}

function storeOf(state: ClusterAutoscalerState, resource: string): Store | undefined {
  if (resource === 'nodes') return state.nodes as Store;
  if (resource === 'pods') return state.pods as Store;
  if (resource === 'poddisruptionbudgets.policy') return state.budgets as Store;
  return (
    (state.storage as unknown as Record<string, Store>)[resource] ??
    state.controllers.get(controllerKinds[resource] ?? '')
  );
}

function handleChanges(self: ClusterAutoscalerSelf, { body: { resource, changes } }: InformerChanged): void {
  const { state } = self;
  state.isSettled = false;
  if (isDeviceResource(resource)) for (const change of changes) applyDeviceChange(state.devices, resource, change);
  const store = storeOf(state, resource);
  if (resource === 'pods') {
    const isNew = (object: KubernetesObject) =>
      isUnschedulable(object as never) &&
      !isUnschedulable((state.pods.objects.get(objectKey(object)) ?? { spec: {}, metadata: {} }) as never);
    if (changes.some(({ type, object }) => type !== 'DELETED' && isNew(object))) state.isCalled = true;
    if (!state.devices.isNeeded && changes.some(({ object }) => mayNeedDevices(object as Pod))) {
      state.devices.isNeeded = true;
      startInformers(self, watchedDevices);
    }
  }
  if (!state.watchesDisks && changes.some(({ object }) => usesDriver(object))) {
    state.watchesDisks = true;
    startInformers(self, watchedDisks);
  }
  if (store !== undefined) applyChanges(store, changes, storageIndexersOf(resource));
  for (const { type, object } of changes) {
    const { name, namespace, labels = {} } = object.metadata;
    const isGone = type === 'DELETED';
    if (resource === 'namespaces' && isGone) state.namespaceLabels.delete(name);
    else if (resource === 'namespaces') state.namespaceLabels.set(name, labels);
    else if (resource === 'configmaps' && namespace === state.input.config.namespace) {
      state.priorities = readPriorities(isGone ? undefined : object);
    }
  }
}

function look(self: ClusterAutoscalerSelf, { body }: GroupsListed): void {
  const { state } = self;
  const { config } = state.input;
  if (!isSynced(state)) return;
  const clock = { nowMs: self.now(), monotonicMs: self.monotonic() };
  const result = scan(state, body.groups, clock, () => self.random());
  for (const effect of result.effects) perform(self, effect);
  if (result.effects.some((effect) => effect.do === 'grow' || effect.do === 'remove')) state.isCalled = true;
  state.isSettled = isSettled(state, result);
  if (!config['write-status-configmap']) return;
  const total = readinessIn([...state.nodes.objects.values()], config, clock);
  const data = { status: statusText(state, result, total, clock) };
  const { metadata } = statusMap(state);
  const target = { resource: 'configmaps', name: metadata.name, namespace: config.namespace };
  patchObject(self, state.input.apiserver, target, { data }, { patchType: 'merge', note: data });
}

/** Creates the ConfigMap if it does not exist. */
function createStatus(self: ClusterAutoscalerSelf, event: RequestRefused): void {
  const { apiserver, config } = self.state.input;
  if (event.note === undefined || reasonOf(event) !== 'NotFound') return;
  const object = { ...statusMap(self.state), data: event.note } as KubernetesObject;
  createObject(self, apiserver, { resource: 'configmaps', namespace: config.namespace }, object, { isUnheard: true });
}

function statusMap({ input: { config } }: ClusterAutoscalerState): KubernetesObject {
  const metadata = { name: config['status-config-map-name'], namespace: config.namespace };
  return { apiVersion: 'v1', kind: 'ConfigMap', metadata };
}

function tell(
  self: ClusterAutoscalerSelf,
  about: KubernetesObject,
  type: 'Normal' | 'Warning',
  reason: string,
  message: string,
): void {
  const { events, input } = self.state;
  recordEvent(self, events, input.apiserver, { regarding: referenceTo(about), type, reason, message });
}

function perform(self: ClusterAutoscalerSelf, effect: Effect): void {
  const { state } = self;
  const { cloud } = state.input;
  if (effect.do === 'note') tell(self, effect.about, effect.type, effect.reason, effect.message);
  else if (effect.do === 'report') tell(self, statusMap(state), effect.type, effect.reason, effect.message);
  else if (effect.do === 'end machines') {
    self.request<MachinesEnd>(cloud, 'machines.end', { machines: effect.machines }, { isUnheard: true });
  } else if (effect.do === 'remove') removeNode(self, effect.node, effect.isEmpty);
  else if (effect.do === 'grow') {
    const { group, size, from, max } = effect;
    const message = `Scale-up: setting group ${group} size to ${size} instead of ${from} (max: ${max})`;
    tell(self, statusMap(state), 'Normal', 'ScaledUpGroup', message);
    state.growing++;
    self.request<GroupResize>(cloud, 'group.resize', { group, size }, { note: effect });
  } else {
    const value = effect.do === 'mark candidate' ? `${Math.floor(self.now() / 1000)}` : undefined;
    setTaint(self, effect.node, candidateTaint, value);
  }
}

/** Sets a taint of a node, or removes it. If others change the node meanwhile, the next look tries again. */
function setTaint(self: ClusterAutoscalerSelf, node: Node, key: string, value: string | undefined): void {
  const before = node.spec?.taints ?? [];
  const others = before.filter((taint) => taint.key !== key);
  if (value === undefined && others.length === before.length) return;
  const taints = value === undefined ? others : [...others, { key, value, effect: 'PreferNoSchedule' }];
  const isCordoned = key === deletionTaint && self.state.input.config['cordon-node-before-terminating'];
  const patch = {
    metadata: { resourceVersion: node.metadata.resourceVersion },
    spec: { taints, ...(isCordoned && { unschedulable: null }) },
  };
  patchObject(self, self.state.input.apiserver, targetOf('nodes', node), patch, {
    patchType: 'merge',
    isUnheard: true,
  });
}

function handleGrowth(self: ClusterAutoscalerSelf, event: WithNote<CloudDone, Growth>): void {
  const { group, size, from, max, pods, message } = event.note;
  self.state.growing--;
  const words = `Scale-up: group ${group} size set to ${size} instead of ${from} (max: ${max})`;
  tell(self, statusMap(self.state), 'Normal', 'ScaledUpGroup', words);
  for (const pod of pods) tell(self, pod, 'Normal', 'TriggeredScaleUp', message);
}

/** Lets a group rest that the cloud does not make larger. */
function handleNoGrowth(
  self: ClusterAutoscalerSelf,
  event: WithNote<CloudRefused | RequestExpired, AutoscalerNote | undefined>,
): void {
  const { state } = self;
  const growth = event.note;
  if (typeof growth !== 'object' || !('do' in growth)) return;
  const { group } = growth;
  const reason = event.type === 'cloud.refused' ? event.body.message : 'the cloud does not answer';
  state.growing--;
  state.groups.growths.delete(group);
  const error = { code: 'cloudProviderError', message: `failed to increase node group size: ${reason}` };
  letRest(state.groups, group, error, state.input.config, self.monotonic());
  tell(self, statusMap(state), 'Warning', 'FailedToScaleUpGroup', `Scale-up failed for group ${group}: ${reason}`);
}

function removeNode(self: ClusterAutoscalerSelf, node: Node, isEmpty: boolean): void {
  const { apiserver, cloud, config } = self.state.input;
  const input: NodeRemovalInput = {
    apiserver,
    cloud,
    node,
    isEmpty,
    cordons: config['cordon-node-before-terminating'],
    settleMs: config['node-delete-delay-after-taint'],
    evictionMs: config['max-pod-eviction-time'],
    maxGraceSeconds: config['max-graceful-termination-sec'],
  };
  self.spawn(childAddress(self.address, 'removal', node.metadata.name), 'node-removal', input);
}
