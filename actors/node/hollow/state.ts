/** The state of a hollow node. Times are in ms on its monotonic clock. */

import type { Self } from '../../../protocol/actor.ts';
import type { ContainerProgram } from '../../../protocol/container-program.ts';
import type { TerminationStatus } from '../../../protocol/messages/pod-worker.ts';
import type { Container, ContainerStatus, Pod, PodStatus } from '../../../protocol/objects.ts';
import type { DeadlineHeap } from '../../client-go/deadline-heap.ts';
import type { PodResourceUse } from '../kubelet/admission/pod-resource-use.ts';
import type { HeartbeatState, KubeletInput } from '../kubelet/state.ts';
import type { BackOffEntry } from '../pod/container-worker/backoff.ts';

/** The input with which a hollow node is spawned. */
export interface HollowInput extends KubeletInput {
  registry: string;
  /** How many nodes of its host register before it. */
  nodesAhead: number;
}

/** The ms between the registrations of hollow nodes that start together. */
export const registrationEveryMs = 2;

/** Everything that a hollow node knows. */
export interface HollowState extends HeartbeatState {
  input: HollowInput;
  startedMs: number;
  /** When it last sent its status; undefined before the first time. */
  postedMs: number | undefined;
  /** Most nodes of a large cluster never have a pod, so these are made at their first use. */
  pods: HollowPods | undefined;
  images: Map<string, HollowImage> | undefined;
  isShutDown?: true;
}

/** The pods of a node by their uid, their deadlines, and what they occupy. */
export interface HollowPods {
  readonly byUid: Map<string, HollowPod>;
  readonly due: DeadlineHeap;
  readonly used: Record<string, number>;
  readonly ports: Map<string, number>;
  podCount: number;
  readonly addresses: Set<string>;
  /** The place in the node's subnet of the address that was given last. */
  lastAddress: number;
}

/** A pod that the node plays. */
export interface HollowPod {
  /** As the API has it. */
  pod: Pod;
  /** The init containers come first. */
  readonly containers: readonly HollowContainer[];
  readonly startedMs: number;
  readonly startTime: string;
  /** What it occupies; undefined once it has ended. */
  holds: PodResourceUse | undefined;
  podIP: string;
  /** When its containers were told to stop. */
  stoppedMs: number | undefined;
  /** Why the node has ended it. */
  end: TerminationStatus | undefined;
  /** The status that the API should show; undefined while there is nothing to report. */
  status: PodStatus | undefined;
  /** The earliest time of its next write; Infinity while one is under way. */
  writeMs: number;
}

/** A container, which is only a status and its times. */
export interface HollowContainer {
  readonly spec: Container;
  readonly role: 'init' | 'sidecar' | 'main';
  status: ContainerStatus;
  /** When it has started, or while it waits, the earliest time at which it may. */
  startMs: number;
  backOff: BackOffEntry | undefined;
}

/** An image that was asked for. */
export interface HollowImage {
  /** When its download ends, or when a failed pull is tried again. Infinity while the registry is asked. */
  readonly atMs: number;
  readonly pulled?: { readonly imageId: string; readonly sizeBytes: number; readonly workload: ContainerProgram };
  /** Set after a failed pull. */
  readonly backOff?: BackOffEntry;
}

/** What a request is about. */
export type HollowNote =
  | { about: 'node' | 'status' | 'lease' }
  | { about: 'pod'; uid: string; version: string; isDeletion: boolean }
  | { about: 'image'; image: string; hasSecrets: boolean };

/** A hollow node's access to the engine. */
export type HollowSelf = Self<HollowState, HollowNote>;

/** Returns the state of a hollow node that starts. */
export function initialState(input: HollowInput): HollowState {
  return {
    input,
    node: undefined,
    lease: undefined,
    leaseTries: 0,
    registrationTries: 0,
    jitter: 0,
    startedMs: 0,
    postedMs: undefined,
    pods: undefined,
    images: undefined,
  };
}
