/** Messages for logs, commands and attached clients of containers (CRI's streaming role). */

import type { Message } from '../message.ts';
import type { Pod } from '../objects.ts';
import type { ProcessorUsage } from '../processor.ts';

/** A line of a container's log, without its end. */
export interface LogLine {
  /** ms since the epoch. */
  readonly at: number;
  readonly stream: 'stdout' | 'stderr';
  readonly text: string;
}

/** The purpose of a connection to a pod's container. */
export type StreamPurpose = 'log' | 'exec' | 'attach' | 'portforward';

/**
 * Asks a kubelet for the address of a container or its log; for `portforward`, of the pod's network namespace. Reply:
 * `container.found` or `container.unfound`.
 */
export type ContainerFind = Message<
  'container.find',
  {
    namespace: string;
    pod: string;
    container: string;
    purpose: StreamPurpose;
    previous?: boolean;
    /** The kubelet that an API server asks for the sender. */
    kubelet?: string;
  }
>;
/** Where to open a stream: at the container, or at its runtime for the log of an exited one. */
export type ContainerFound = Message<'container.found', { containerId: string; address: string; tty: boolean }>;
/** The error of the kubelet's server: an HTTP status and a message. */
export type ContainerUnfound = Message<'container.unfound', { code: number; message: string }>;

/**
 * Opens a stream with a container's log. It ends with the reason `ended`; with `follow`, only when the container exits.
 * Stream: `log.written`.
 */
export type LogRead = Message<
  'log.read',
  { containerId: string; tailLines?: number /** ms since the epoch. */; sinceMs?: number; follow: boolean }
>;
export type LogWritten = Message<'log.written', { lines: readonly LogLine[] }>;

/** The streams of a process to connect. `session` is the client's number, for the stream with the input. */
interface Streams {
  containerId: string;
  session: number;
  stdin: boolean;
  stdout: boolean;
  stderr: boolean;
  tty: boolean;
}
/** Opens a stream that runs a command in a container. Stream: `output.written`, `command.ended`. */
export type ExecRun = Message<'exec.run', Streams & { command: readonly string[] }>;
/**
 * Opens a stream with the output of a container's main process, from now until it exits. Stream: `output.written`,
 * `command.ended`.
 */
export type AttachRun = Message<'attach.run', Streams>;
export type OutputWritten = Message<'output.written', { stream: 'stdout' | 'stderr'; text: string }>;
/** The end of a command. `error` is set if it could not be started. */
export type CommandEnded = Message<'command.ended', { exitCode: number; error?: string }>;

/**
 * A container opens this stream to read `stdin` from the client of a command. The end of the stream is the end of the
 * input. Stream: `input.typed`.
 */
export type InputOpen = Message<'input.open', { session: number }>;
export type InputTyped = Message<'input.typed', { text: string }>;

/** The resource usage of a pod since its start. */
export interface ContainerStats {
  name: string;
  /** ms since the epoch. */
  startedAt: number;
  /** Core-milliseconds since then. */
  usedCpuMs: number;
  memoryBytes: number;
  containerId?: string;
  image?: string;
  /** The CPU time with how long it waited for a core and how often its limit stopped it. */
  cpu?: ProcessorUsage;
}
/** Asks a kubelet for the usage of its node and pods (`/metrics/resource`). Reply: `node.stats-given`. */
export type NodeStats = Message<'node.stats', undefined>;
export type NodeStatsGiven = Message<
  'node.stats-given',
  {
    /** ms since the epoch. */
    at: number;
    /** The CPU time of the whole node since it booted, with the kubelet, the runtime and the system. */
    cpu?: ProcessorUsage;
    pods: readonly { namespace: string; name: string; containers: readonly ContainerStats[] }[];
  }
>;

/** Asks a kubelet for the pods that it knows (`/pods`). Reply: `node.pods-given`. */
export type NodePods = Message<'node.pods', undefined>;
export type NodePodsGiven = Message<'node.pods-given', { pods: readonly Pod[] }>;

/** The field of metrics with the length of their time window: a constant, because a literal key looks like the browser's global. */
export const windowField = 'window';
