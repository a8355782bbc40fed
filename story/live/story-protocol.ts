/** What the runner of a story and the hosts of a live cluster exchange. The runner sends all requests. */

import type { LateResults } from '../../actors/outside/traffic/measurements.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import type { ClusterSpec } from '../../cluster/cluster-spec.ts';
import type { FaultBoundary } from '../../engine/core/faults.ts';
import type { EndedActor, SpawnedActor } from '../../engine/core/recorder.ts';
import type { StateValue } from '../../engine/statechart/chart.ts';
import type { HostFaults } from '../../faults/commands/host-faults.ts';
import type { SharedCounters } from '../../faults/commands/shared-counters.ts';
import type { LogLevel } from '../../protocol/actor.ts';
import type { ContainerProgram, RegistryImage } from '../../protocol/container-program.ts';
import type { Evidence } from '../../protocol/evidence.ts';
import type { Message } from '../../protocol/message.ts';
import type { KeyValue } from '../../protocol/messages/etcd.ts';
import type { TrafficSecond } from '../../protocol/messages/traffic.ts';
import type { NodeConfig } from '../../protocol/node-config.ts';
import type { TraceLevel } from '../../protocol/trace/records.ts';
import type { WatchNotes } from '../../trace/hosts/host-notes.ts';
import type { PublishedBlock } from '../../trace/hosts/received-blocks.ts';
import type { CauseCounts } from '../play/causes/cause-counts.ts';

/** How long a host keeps a story whose runner sends nothing, in ms of real time. */
export const storyLeaseMs = 10_000;

/** The host on which stories play. */
export interface StoryHost {
  readonly cluster: Cluster;
  readonly faults: HostFaults;
  /** Absent in a cluster that is one process. */
  readonly counters?: Pick<SharedCounters, 'open'>;
  /** Tells how late the messages of other hosts are. Absent in a cluster that is one process. */
  readonly pacer?: { onDelay: (host: string, delayMs: number) => void };
  readonly watchNotes?: WatchNotes;
  /** Whether NATS lets it run only the nodes that it has. */
  readonly hasFixedNodes?: boolean;
  /** Called with a sentence when a story begins and ends. */
  readonly print: (line: string) => void;
}

/** A request. A host carries it out once, however often it comes, and answers in parts. */
export interface StoryRequest {
  readonly session: string;
  readonly number: number;
  /** The part of the answer, from 0. */
  readonly part: number;
  readonly partBytes: number;
  /** The version of the runner's Troupe. */
  readonly version: string;
  readonly body: RequestBody;
}

/** What a request asks for. */
export type RequestBody =
  | { readonly do: 'describe' }
  | ({ readonly do: 'begin' } & StoryPlan)
  | {
      readonly do: 'exchange';
      /** How far the host may run on until the next request, in ms of the cluster's time. */
      readonly aheadMs: number;
      readonly calls: readonly HostCall[];
      readonly reads: readonly HostCall[];
    }
  | { readonly do: 'end' };

/** The name of a method of `HostCalls`, and its arguments. */
export type HostCall = readonly [name: string, ...args: unknown[]];

/** What a host has to know before a story begins. */
export interface StoryPlan {
  readonly name: string;
  /** Who plays it, for people. */
  readonly by: string;
  readonly seed: number | string;
  /** The revision of etcd up to which the runner knows the objects. */
  readonly revision: number;
  /** Patterns for the types of the messages that conditions count. */
  readonly countedTypes: readonly string[];
  /** What the registry serves during the story. */
  readonly images: readonly RegistryImage[];
  readonly checksInvariants: boolean;
  readonly isOnlyHost: boolean;
  /** Whether the story gives lifetimes of certificates. They are those of the cluster. */
  readonly hasCertificates?: boolean;
  /** The level at which the hosts record; undefined where they do not. */
  readonly level: TraceLevel | undefined;
  /** How often this host has come back to the story after it was lost. */
  readonly returns?: number;
}

/** A story that has begun on all hosts, before its first action. */
export interface BegunStory {
  readonly spec: ClusterSpec;
  readonly hosts: readonly string[];
  /** The time 0 of the story, in ms since the Unix epoch on the cluster's clock. */
  readonly startMs: number;
  /** The objects that were there, as etcd has them, and the actors. */
  readonly objects: readonly KeyValue[];
  readonly actors: readonly { readonly address: string; readonly stateValue: StateValue | undefined }[];
}

/** A host, before a story. */
export interface HostDescription {
  readonly host: string;
  /** With the nodes that the host was started with. */
  readonly spec: ClusterSpec;
  /** The nodes that run here now. */
  readonly nodes: readonly NodeConfig[];
  /** Whether a story cannot add nodes to it. */
  readonly hasFixedNodes?: boolean;
  /** The addresses of the control plane's processes that run here. */
  readonly replicas: readonly string[];
  /** What the addresses of the add-ons outside the cluster begin with, if they run here. */
  readonly outside: string | undefined;
  readonly speed: number | 'max';
  readonly isPaused: boolean;
  /** The versions of Kubernetes that its API servers and kubelets have. */
  readonly versions: readonly string[];
  /** The faults that are in force, in words. */
  readonly faults: readonly string[];
  /** The images that containers on its nodes use, with their programs. */
  readonly images: readonly { readonly image: string; readonly workload: ContainerProgram }[];
  /** The objects of the etcd member here that knows most. */
  readonly etcd: { readonly revision: number; readonly versions: readonly KeyValue[] } | undefined;
}

/** Something that has happened on a host. */
export type HostEvent =
  | { readonly is: 'spawned'; readonly actor: SpawnedActor; readonly process: string }
  | { readonly is: 'ended'; readonly actor: EndedActor }
  | { readonly is: 'state' | 'stepped'; readonly address: string; readonly value: StateValue }
  | { readonly is: 'sent' | 'delivered' | 'received'; readonly message: Message; readonly receiver: string }
  | {
      readonly is: 'logged';
      readonly address: string;
      readonly level: LogLevel;
      readonly text: string;
      readonly fields: Record<string, unknown> | undefined;
    }
  | { readonly is: 'reported'; readonly address: string; readonly evidence: Evidence }
  | { readonly is: 'fault'; readonly what: string; readonly boundary: FaultBoundary | undefined }
  | {
      readonly is: 'committed';
      readonly member: string;
      readonly versions: readonly KeyValue[];
      readonly revision: number;
      readonly compactRevision: number;
      /** Whether the member has read its store again, so that these are all its versions. */
      readonly isWhole: boolean;
    }
  | {
      readonly is: 'measured';
      readonly address: string;
      readonly flow: string;
      readonly timeoutMs: number;
      readonly seconds: readonly (readonly [index: number, TrafficSecond, CauseCounts | undefined])[];
      readonly late: readonly (readonly [index: number, LateResults])[];
      /** When the requests in flight were sent. */
      readonly sentTimes: readonly number[];
    }
  /** The runner adds these itself. `actors` are those that it can no longer see. */
  | { readonly is: 'lost'; readonly host: string; readonly actors: readonly string[] }
  | { readonly is: 'back'; readonly host: string }
  /** The host waits before a message, or after a step, that may be a trigger point. */
  | { readonly is: 'stopped'; readonly message: Message | undefined; readonly receiver: string };

/** An event with its time on the cluster's clock, and on the real clock of its host. */
export interface TimedEvent {
  readonly atMs: number;
  readonly realMs: number;
  readonly event: HostEvent;
}

/** The answer to `begin` and `exchange`. */
export interface HostReport {
  readonly nowMs: number;
  readonly realMs: number;
  readonly speed: number;
  /** Whether it waits at a trigger point. */
  readonly isStopped: boolean;
  readonly events: readonly TimedEvent[];
  readonly blocks: readonly PublishedBlock[];
  /** How many messages its actors have sent since the story began there. */
  readonly sent: number;
  /** The messages from other hosts that were late since the last report. */
  readonly lags: readonly { readonly atMs: number; readonly delayMs: number; readonly host: string }[];
  /** One for each call. */
  readonly results: readonly unknown[];
  /** The values of the reads that have changed, by the read as JSON. */
  readonly values: ReadonlyMap<string, unknown>;
  /** Its nodes, if they have changed. */
  readonly nodes: readonly NodeConfig[] | undefined;
}

/** An answer, or why there is none. */
export type StoryAnswer<Value = unknown> = { readonly value: Value } | HostRefusal;

/** Why a host does not do what it was asked. `busy`: it runs another story. `lost`: it is silent, or has left the story. */
export interface HostRefusal {
  readonly refusal: string;
  readonly code?: 'busy' | 'lost';
}

/** Returns the name of a host's recording of a story. */
export function recordingNameOf(host: string, returns = 0): string {
  return returns === 0 ? `story-${host}` : `story-${host}/${returns}`;
}

/** Returns the real time in ms since the Unix epoch. It never goes back. */
export function realNow(): number {
  return performance.timeOrigin + performance.now();
}

/** Returns the fields of a message, without what the engine keeps in it. */
export function plainMessage({ type, body, from, to, seq, request, stream, sentAt, note, options }: Message): Message {
  return {
    type,
    body,
    from,
    to,
    seq,
    request,
    stream,
    sentAt,
    note,
    ...(options?.skipsHops && { options }),
  } as Message;
}
