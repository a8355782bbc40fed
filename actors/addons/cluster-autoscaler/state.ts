/** The state of the cluster autoscaler. All but the input is lost with its process. */

import type { Self } from '../../../protocol/actor.ts';
import type { ResourceSlice } from '../../../protocol/kubernetes/kinds/resource/resource-slice.ts';
import type { Node, Pod, PodDisruptionBudget } from '../../../protocol/objects.ts';
import { type EventRecorder, makeEventRecorder } from '../../client-go/event-recorder.ts';
import { makeStore, type Store } from '../../client-go/store.ts';
import { type DeviceObjects, makeDeviceObjects } from '../../control-plane/scheduler/devices/device-objects.ts';
import { makeStorage, type StorageObjects } from '../../control-plane/scheduler/storage.ts';
import type { KubeletConfig } from '../../node/kubelet/flags.ts';
import type { GpuDriverConfig } from '../gpus/flags.ts';
import type { Effect } from './effects.ts';
import type { ClusterAutoscalerConfig } from './flags.ts';
import { type GroupMemory, makeGroupMemory } from './group-states.ts';
import type { Priorities } from './priorities.ts';
import type { Candidate, PlacementHints } from './snapshot.ts';

/** The input of the cluster autoscaler. */
export interface ClusterAutoscalerInput {
  /** The API servers' queue group. */
  readonly apiserver: string;
  /** The address of the cloud. */
  readonly cloud: string;
  readonly config: ClusterAutoscalerConfig;
  /** The settings of the kubelets, which decide how much of a new node pods can use. */
  readonly kubelet: KubeletConfig;
  /** The settings of the drivers of GPUs, if a group has GPUs. */
  readonly gpuDriver?: GpuDriverConfig;
}

/** What the autoscaler knows, and what it has done. Its times are monotonic. */
export interface ClusterAutoscalerState {
  readonly input: ClusterAutoscalerInput;
  synced: Set<string>;
  nodes: Store<Node>;
  pods: Store<Pod>;
  budgets: Store<PodDisruptionBudget>;
  /** The controllers of pods, by kind. */
  controllers: Map<string, Store>;
  storage: StorageObjects;
  /** Whether it watches what CSI drivers have attached, and their limits. */
  watchesDisks?: boolean;
  devices: DeviceObjects;
  namespaceLabels: Map<string, Readonly<Record<string, string>>>;
  /** The groups by priority, for the expander `priority`. */
  priorities: Priorities | undefined;
  groups: GroupMemory;
  /** The last example of a node of each group. */
  templates: Map<string, NodeTemplate>;
  pendingHints: PlacementHints;
  movingHints: PlacementHints;
  /** The nodes that are not needed, and since when. */
  unneeded: Map<string, number>;
  /** The nodes whose pods cannot move, and until when that is believed. */
  unremovable: Map<string, number>;
  /** The nodes that are being removed. */
  removals: Map<string, { readonly group: string; readonly isEmpty: boolean }>;
  lastGrowthMs: number;
  lastRemovalMs: number;
  lastFailureMs: number;
  /** How many groups shall grow of which the cloud has not answered. */
  growing: number;
  /** Whether there is reason to look again at once. */
  isCalled: boolean;
  /** Whether the last look found nothing to do and nothing to wait for, and no object has changed since. */
  isSettled?: boolean;
  /** The status of each condition in the ConfigMap, and since when. */
  since: Map<string, readonly [string, string]>;
  events: EventRecorder;
}

/** The decision to make a group larger. */
export type Growth = Extract<Effect, { do: 'grow' }>;

/** What a request is about: the list of the groups, the growth of one, or the data of the status ConfigMap. */
export type AutoscalerNote = 'groups' | Growth | { status: string };

export type ClusterAutoscalerSelf = Self<ClusterAutoscalerState, AutoscalerNote>;

const never = Number.NEGATIVE_INFINITY;

/** Makes the state of a process that has just started. */
export function initialState(input: ClusterAutoscalerInput): ClusterAutoscalerState {
  const kinds = ['DaemonSet', 'Job', 'ReplicaSet', 'ReplicationController', 'StatefulSet'];
  const hints = () => ({ last: new Map(), next: new Map() });
  return {
    input,
    synced: new Set(),
    nodes: makeStore(),
    pods: makeStore(),
    budgets: makeStore(),
    controllers: new Map(kinds.map((kind) => [kind, makeStore()])),
    storage: makeStorage(),
    devices: makeDeviceObjects(),
    namespaceLabels: new Map(),
    priorities: undefined,
    groups: makeGroupMemory(),
    templates: new Map(),
    pendingHints: hints(),
    movingHints: hints(),
    unneeded: new Map(),
    unremovable: new Map(),
    removals: new Map(),
    lastGrowthMs: never,
    lastRemovalMs: never,
    lastFailureMs: never,
    growing: 0,
    isCalled: false,
    since: new Map(),
    events: makeEventRecorder('cluster-autoscaler'),
  };
}

/** A node that does not exist yet, its first pods, and its devices. */
export interface NodeTemplate {
  readonly node: Node;
  readonly pods: readonly Candidate[];
  readonly slices?: readonly ResourceSlice[];
}
