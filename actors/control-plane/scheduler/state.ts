/** The state of a scheduler. All of it comes from the API server, and is lost with the process. */

import type { Self } from '../../../protocol/actor.ts';
import type * as resourcev1 from '../../../protocol/api-types/resource-v1.ts';
import type {
  ObjectCreate,
  ObjectDelete,
  ObjectGet,
  ObjectPatch,
  ObjectReplace,
} from '../../../protocol/messages/api.ts';
import type { RecordedPlacement } from '../../../protocol/messages/user.ts';
import type { PodDisruptionBudget, Service } from '../../../protocol/objects.ts';
import { type DeadlineHeap, makeDeadlineHeap } from '../../client-go/deadline-heap.ts';
import { type EventRecorder, makeEventRecorder } from '../../client-go/event-recorder.ts';
import { makeRateLimitedQueue, type RateLimitedQueue } from '../../client-go/rate-limited-queue.ts';
import { makeStore, type Store } from '../../client-go/store.ts';
import { makeCache, type SchedulerCache } from './cache.ts';
import { type DeviceObjects, makeDeviceObjects } from './devices/device-objects.ts';
import type { RequestMapping } from './devices/extended-claim.ts';
import type { ResourceClaim } from './devices/requested-devices.ts';
import type { SchedulerConfig } from './flags.ts';
import { makeNominations, type Nominations } from './nominations.ts';
import { makeOwners, type SpreadOwners } from './owners.ts';
import { makeQueue, type QueuedPod, type SchedulingQueue } from './queue.ts';
import type { RunningPreemption, VictimNote } from './running-preemption.ts';
import type { SearchPosition } from './select-node.ts';
import { type ClaimProvision, makeStorage, type StorageObjects } from './storage.ts';

/** The input of a scheduler. */
export interface SchedulerInput {
  /** The address of the API servers' queue group, or of one API server. */
  apiserver: string;
  config: SchedulerConfig;
  /** The values of the flags of the add-ons that have plugins, by their names. */
  pluginConfigs?: Readonly<Record<string, unknown>>;
}

/** A binding in progress. The pod is assumed to be on the node until the API server replies. */
export interface PendingBinding {
  readonly queued: QueuedPod;
  readonly uid: string;
  readonly node: string;
  /** The deadline for its storage, in ms, or undefined if it does not wait for storage. */
  storageDue: number | undefined;
  /** The volumes that it has requested for its unbound claims. */
  provisions?: readonly ClaimProvision[];
  /** The claims for devices that are being written. */
  readonly claims: ClaimBinding | undefined;
  areDevicesReady?: boolean;
}

/** The purpose of a request to the API server, which is kept with the request. */
export type SchedulerRequestNote =
  { about: 'bind' | 'doubt' | 'storage'; key: string; uid: string } | ClaimNote | VictimNote | { about: 'write' };

/** A request that is subject to the client's rate limit. */
export type RateLimitedWrite =
  | { type: 'object.create'; body: ObjectCreate['body']; note: SchedulerRequestNote }
  | { type: 'object.replace'; body: ObjectReplace['body']; note: SchedulerRequestNote }
  | { type: 'object.patch'; body: ObjectPatch['body']; note: SchedulerRequestNote }
  | { type: 'object.delete'; body: ObjectDelete['body']; note: SchedulerRequestNote }
  | { type: 'object.get'; body: ObjectGet['body']; note: SchedulerRequestNote };

/** The state of a scheduler. */
export interface SchedulerState {
  readonly input: SchedulerInput;
  /** The resources whose informers have sent all existing objects. */
  synced: Set<string>;
  cache: SchedulerCache;
  queue: SchedulingQueue;
  nominations: Nominations;
  /** The preemptions whose victims are being deleted, by the key of the preemptor. */
  preemptions: Map<string, RunningPreemption>;
  sweep: SearchPosition;
  services: Store<Service>;
  budgets: Store<PodDisruptionBudget>;
  owners: SpreadOwners;
  storage: StorageObjects;
  devices: DeviceObjects;
  bindings: Map<string, PendingBinding>;
  /** The keys of the bindings that wait for storage. */
  unsecured: Set<string>;
  outbox: RateLimitedQueue<RateLimitedWrite>;
  /** The bindings without a reply, by key, with the time at which to read the pod; also waits for storage and devices. */
  doubts: DeadlineHeap;
  /** The requests without a reply yet. They are cancelled when the state is reset. */
  pending: Set<number>;
  recorder: EventRecorder;
  /** When the timer fires, in ms. Undefined while no timer runs. */
  armedFor: number | undefined;
  /** Where the pods of an imported trace ran. Each entry is used once. */
  placements?: RecordedPlacement[];
}

/** The `self` of a scheduler. */
export type SchedulerSelf = Self<SchedulerState, SchedulerRequestNote>;

/** Makes the initial state. */
export function initialState(input: SchedulerInput): SchedulerState {
  const { config } = input;
  return {
    input,
    synced: new Set(),
    cache: makeCache(),
    queue: makeQueue(
      config['pod-initial-backoff-seconds'] * 1000,
      config['pod-max-backoff-seconds'] * 1000,
      config['pod-max-in-unschedulable-pods-duration'],
    ),
    nominations: makeNominations(),
    preemptions: new Map(),
    sweep: { percentage: config['percentage-of-nodes-to-score'], next: 0 },
    services: makeStore(),
    budgets: makeStore(),
    owners: makeOwners(),
    storage: makeStorage(),
    devices: makeDeviceObjects(),
    bindings: new Map(),
    unsecured: new Set(),
    outbox: makeRateLimitedQueue(config['kube-api-qps'], config['kube-api-burst']),
    doubts: makeDeadlineHeap(),
    pending: new Set(),
    recorder: makeEventRecorder(config['scheduler-name']),
    armedFor: undefined,
  };
}

/** The claims of a pod that is being bound. */
export interface ClaimBinding {
  /** They are written one after the other. */
  readonly open: OpenClaim[];
  readonly reserved: ResourceClaim[];
  /** The claim for extended resources, as soon as the API has it. */
  created?: ResourceClaim;
  /** Whether all are written, and some of their devices are not ready yet. */
  isWaiting?: boolean;
}

/** A claim that is not yet reserved for the pod. */
export interface OpenClaim {
  claim: ResourceClaim;
  /** Its devices, if it has none yet. */
  readonly allocation: resourcev1.AllocationResult | undefined;
  /** How often it was read again, because others had changed it. */
  reads: number;
  /** What the containers get of it, if it is the claim for extended resources. */
  readonly mappings?: readonly RequestMapping[];
}

/** The note of a request for a claim. */
export interface ClaimNote {
  about: 'claim';
  key: string;
  uid: string;
  step: 'create' | 'finalizer' | 'status' | 'read' | 'pod';
}
