/** What the page shows of a cluster, as plain data: the changes of a moment. The server and the browser share it. */

import type { Cause, CauseCode } from '../../protocol/reasons/cause.ts';

/** What the API says of a pod. The page shows it as a shape: square, circle, diamond. */
export const podHealths = ['ready', 'starting', 'not ready', 'ending', 'completed'] as const;
export type PodHealth = (typeof podHealths)[number];

/** Whether a node really runs: not only what the API says. */
export type NodePower = 'on' | 'no kubelet' | 'no power';

/** A node. */
export interface ShownNode {
  readonly name: string;
  readonly zone: string;
  readonly rack: string;
  /** As in `kubectl get nodes`: `Ready`, `NotReady,SchedulingDisabled`. */
  readonly status: string;
  readonly power: NodePower;
  /** How many pods fit. */
  readonly podsMax: number;
  readonly isHollow?: true;
  /** The conditions by which the kubelet says that something is short: `MemoryPressure, DiskPressure`. */
  readonly pressure?: string;
  /** Of a new node that has not been Ready yet: until when that is no trouble. */
  readonly joinsUntilMs?: number;
  /** Of a silent node that counts as Ready: since when it is silent, and when it will count as NotReady. */
  readonly silentFromMs?: number;
  readonly silentToMs?: number;
}

/** How much of something a node has, and how much of that is used. */
export interface ResourceUse {
  readonly name: 'CPU' | 'Memory' | 'Disk' | 'Image disk';
  readonly percent: number;
  /** The part that the pods on the node have requested, in percent; absent for what nobody requests. */
  readonly requested?: number;
  /** Cores or bytes. */
  readonly capacity: number;
  /** Programs wait for it. */
  readonly isShort?: true;
}

/** What is used on a node. */
export interface NodeUse {
  readonly resources: readonly ResourceUse[];
  /** The containers that their CPU limits have stopped, and in how many of their periods. */
  readonly throttled: readonly { readonly name: string; readonly percent: number }[];
}

/** A pod. */
export interface ShownPod {
  /** Its number in this run. */
  readonly id: number;
  readonly namespace: string;
  readonly name: string;
  /** Empty until it is scheduled. */
  readonly node: string;
  readonly health: PodHealth;
  /** As in `kubectl get pods`: `Running`, `ContainerCreating`. */
  readonly status: string;
  /** Whether a container of it really runs. */
  readonly runs: boolean;
  /** The keys of the Services that select it, joined by spaces; without any, its `workloadGroup`. */
  readonly group?: string;
}

/** An Event of Kubernetes about something that is not ready. */
export interface ShownEvent {
  /** When it was last seen, in ms since the start. */
  readonly atMs: number;
  readonly isWarning: boolean;
  readonly reason: string;
  readonly message: string;
  readonly count: number;
}

/** Why something is not ready. */
export interface ShownReason {
  /** `pod/12` by the number of the pod, else the kind and the name: `Deployment default/web`. */
  readonly of: string;
  readonly code: CauseCode;
  /** One sentence, without a full stop. */
  readonly text: string;
  /** What Kubernetes itself says. */
  readonly message?: string;
  /** Since when it is not ready, in ms since the start. */
  readonly sinceMs: number;
  readonly events: readonly ShownEvent[];
  /** Set for what every pod goes through. */
  readonly isUsual?: true;
  /** How many pods do not exist that should. */
  readonly missing?: number;
  /** Where it is felt besides: `service/default/web`, `node/node-4`. */
  readonly concerns?: readonly string[];
}

/** A replica of a control plane component. */
export interface ShownReplica {
  readonly address: string;
  /** As in addresses: `etcd`, `apiserver`, `scheduler`, `controller-manager`, `dns`, `metrics-server`. */
  readonly component: string;
  readonly index: number;
  /** Its role in a word: `leader`, `standby`, `serving`; `dead` where no process runs, `silent` if its host is gone. */
  readonly role: string;
  /** Since when it has this role, in ms since the start; absent where that was before the page was opened. */
  readonly sinceMs?: number;
}

/** A Service. */
export interface ShownService {
  /** `namespace/name`. */
  readonly key: string;
  readonly ports: readonly number[];
}

/** The requests of one second to a Service. */
export interface RequestCount {
  readonly service: string;
  /** ms since the start: when the second begins. */
  readonly atMs: number;
  readonly answered: number;
  readonly failed: number;
  /** How many of the failed ones got no address for its name. */
  readonly unresolved?: number;
  /** How many of the failed ones were sent, but came to none of its pods. */
  readonly unreached?: number;
  /** What one of its pods has told about its failures. */
  readonly cause?: Cause;
  /** The median and the 99th percentile of the latency, in ms; 0 without an answer. */
  readonly p50Ms: number;
  readonly p99Ms: number;
  /** By node: how many were answered, and how many failed there. */
  readonly nodes: Readonly<Record<string, readonly [answered: number, failed: number]>>;
  /** The same by who has sent them: `visitors`, or the `group` of a pod. The control plane and the checks of a story are left out. */
  readonly callers?: Readonly<Record<string, readonly [answered: number, failed: number]>>;
}

/** The messages of one second between two places: a replica's address, or `node/<name>`. */
export type MessageCount = readonly [from: string, to: string, count: number];

/** A fault, from its beginning to its end. */
export interface ShownFault {
  readonly id: number;
  readonly text: string;
  readonly fromMs: number;
  /** Absent while it lasts. */
  readonly toMs?: number;
  /** What `troupe fault heal` takes to end it; absent for one that ends by itself. */
  readonly healId?: string;
}

/** A sentence of what happened. */
export interface TrackLine {
  readonly atMs: number;
  /** The component that said it, or `story`. */
  readonly who: string;
  /** `chapter`: what the story says at a step; `act`, `fault`: what it does; else good, bad or plain news. */
  readonly weight: 'chapter' | 'act' | 'fault' | 'good' | 'bad' | 'plain';
  readonly text: string;
}

/** A pod on its way to the browser; a cluster can have 150,000. `state` is made by `packPodState`. */
export type PackedPod = readonly [
  id: number,
  namespace: string,
  name: string,
  node: string,
  state: number,
  status: string,
  group?: string,
];

/** Everything that changed at a moment. */
export interface ClusterChange {
  /** ms since the start of the run. */
  readonly atMs: number;
  /** Set where this is all there is: whatever it does not name does not exist. */
  readonly isWhole?: true;
  readonly nodes?: readonly ShownNode[];
  readonly removedNodes?: readonly string[];
  /** What is used on nodes where that has changed; null on those without power. */
  readonly nodeUses?: readonly (readonly [node: string, use: NodeUse | null])[];
  /** New pods, and pods that were scheduled or have another group. */
  readonly pods?: readonly PackedPod[];
  /** The new states of known pods. */
  readonly podStates?: readonly (readonly [id: number, state: number, status: string])[];
  readonly removedPods?: readonly number[];
  readonly reasons?: readonly ShownReason[];
  /** What is ready now, or gone. */
  readonly removedReasons?: readonly string[];
  readonly replicas?: readonly ShownReplica[];
  readonly services?: readonly ShownService[];
  readonly removedServices?: readonly string[];
  readonly faults?: readonly ShownFault[];
  readonly requests?: readonly RequestCount[];
  readonly messages?: readonly MessageCount[];
  readonly lines?: readonly TrackLine[];
}

const runsBit = 8;

/** Packs the health of a pod, and whether it runs, into one number. */
export function packPodState(health: PodHealth, runs: boolean): number {
  return podHealths.indexOf(health) + (runs ? runsBit : 0);
}

/** Packs a pod. */
export function packPod({ id, namespace, name, node, health, runs, status, group = '' }: ShownPod): PackedPod {
  return [id, namespace, name, node, packPodState(health, runs), status, group];
}

/** Unpacks a number of `packPodState`. */
export function unpackPodState(state: number): Pick<ShownPod, 'health' | 'runs'> {
  return { health: podHealths[state % runsBit] ?? 'starting', runs: state >= runsBit };
}

/** The role of a replica whose state the records do not have. */
export const unknownRole = 'running';
