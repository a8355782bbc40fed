/** The state of a hollow node. Times are in ms on its monotonic clock. */

import type { Self } from '../../../protocol/actor.ts';
import type { ContainerProgram } from '../../../protocol/container-program.ts';
import type { TerminationStatus } from '../../../protocol/messages/pod-worker.ts';
import type { Container, ContainerStatus, Pod, PodSpec, PodStatus } from '../../../protocol/objects.ts';
import type { DeadlineHeap } from '../../client-go/deadline-heap.ts';
import type { EventRecorder } from '../../client-go/event-recorder.ts';
import type { PodResourceUse } from '../kubelet/admission/pod-resource-use.ts';
import type { HeartbeatState, KubeletInput } from '../kubelet/state.ts';
import type { BackOffEntry } from '../pod/container-worker/backoff.ts';
import type { ResizeConditions } from '../pod/state.ts';
import type { ContainerTimes } from './container-times.ts';

/** The input with which a hollow node is spawned. */
export interface HollowInput extends KubeletInput {
  registry: string;
  /** How many nodes of its host register before it. */
  nodesAhead: number;
}

/** The ms between the registrations of hollow nodes that start together. */
export const registrationEveryMs = 2;

/** The ms until a write or a start that has failed is tried again, as by a kubelet. */
export const retryMs = 10_000;

/** Everything that a hollow node knows. */
export interface HollowState extends HeartbeatState {
  input: HollowInput;
  startedMs: number;
  /** When it last sent its status; undefined before the first time. */
  postedMs: number | undefined;
  /** Most nodes of a large cluster never have a pod, so these are made at their first use. */
  pods: HollowPods | undefined;
  /** By their full references. */
  images: Map<string, HollowImage> | undefined;
  /** The fields that it has named as not simulated. */
  reported?: Set<string>;
  /** Made at the first Event. */
  events?: EventRecorder;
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
  /** Whether a pod has left or was resized since the deferred resizes were tried. */
  hasNewRoom: boolean;
}

/** A pod that the node plays. */
export interface HollowPod {
  /** As the API has it. */
  pod: Pod;
  /** The init containers come first. */
  readonly containers: readonly HollowContainer[];
  /** The spec with the resources that the node has allocated, and the generation on which it has decided last. */
  spec: PodSpec;
  generation: number | undefined;
  resize: ResizeConditions | undefined;
  /** The main containers have had their turn. */
  isInitialized: boolean;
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
  spec: Container;
  readonly role: 'init' | 'sidecar' | 'main';
  status: ContainerStatus;
  /** When it has started, or while it waits, the earliest time at which it may. */
  startMs: number;
  backOff: BackOffEntry | undefined;
  /** Whether it has had a turn since the node booted. */
  isBegun: boolean;
  /** How far its start is: since when it waits for a pull, and then the image that it has. */
  pullMs: number | undefined;
  pullBackOff: BackOffEntry | undefined;
  image: PulledImage | undefined;
  /** Those of the run that it is in, or about to begin. */
  times: ContainerTimes | undefined;
  /** When it was told to stop, to start again with a new spec. */
  replacedMs: number | undefined;
  /** For a sidecar of a pod that stops: when the containers that need it had ended. */
  turnMs?: number;
  /** The CPU time that it had used at the last reading. */
  usage?: { readonly atMs: number; readonly usedMs: number } | undefined;
}

/** An image that the node has, or is downloading. */
export interface PulledImage {
  readonly imageId: string;
  readonly sizeBytes: number;
  readonly workload: ContainerProgram;
}

/** An image that was asked for. */
export interface HollowImage {
  /** When its download ends, and how long that takes. */
  readonly atMs: number;
  readonly transferMs?: number;
  readonly pulled?: PulledImage | undefined;
  /** Set while the registry is asked. */
  readonly isAsked?: true;
  /** Why the last pull has failed. */
  readonly error?: string;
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
