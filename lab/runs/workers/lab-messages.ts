/**
 * The messages between a lab and its workers, and the names that a lab has in NATS.
 *
 *   troupe-lab-<lab>             the stream; it is deleted when the lab ends
 *   troupe-lab.<lab>.job.<n>     in the stream: the parts of the job, which all workers read
 *   troupe-lab.<lab>.seed.<n>    in the stream: a seed to play, until its result has arrived
 *   troupe-lab.<lab>.worker      requests of workers: each reports every few seconds, and learns whether it may play;
 *                                it also asks for the layers of images that it lacks
 *   troupe-lab.<lab>.trial       requests of workers with a result; the reply confirms it
 */

import type { CodeVersion } from '../../../engine/process/code-version.ts';
import type { Mistake } from '../../../protocol/text/input-error.ts';
import type { TrialProof } from './trial-proof.ts';

/** The version of these messages. Every version can read `format` in a report, and a refusal. */
export const messageFormat = 1;

/** A worker's report to a lab. */
export interface WorkerReport {
  readonly format: number;
  /** A random ID, new for every process. */
  readonly id: string;
  /** Its name for people. */
  readonly name: string;
  /** The number of seeds that it plays at a time. */
  readonly cores: number;
  readonly code: CodeVersion;
  readonly platform: Platform;
  /** Present once the lab has asked for it. */
  readonly proof?: TrialProof;
  /** Present once it has found that it cannot run the lab's programs. */
  readonly problem?: Mistake;
  /** Whether this is its last report. */
  readonly isLeaving?: boolean;
}

/** A worker's request for the contents of a layer, from a byte on. */
export interface LayerRequest {
  /** Its digest. */
  readonly layer: string;
  readonly offset: number;
}

/** The program below Troupe. Two equal ones compute the same. */
export interface Platform {
  /** The version of Node, for people. */
  readonly node: string;
  readonly v8: string;
  /** The architecture of the processor. */
  readonly arch: string;
}

/** The reply of a lab to a report. */
export type ReportReply =
  | WorkerAdmission
  /** The lab does not know yet whether it admits this worker. */
  | { readonly is: 'undecided' }
  /** The worker plays this seed, and reports the proof. */
  | { readonly is: 'proof wanted'; readonly seed: number }
  | WorkerRefusal;

/** The reply to a worker that may not play. `what` is a sentence about it, without its subject. */
export interface WorkerRefusal {
  readonly is: 'refused';
  readonly what: string;
  readonly fix: string;
}

/** The reply to a worker that may play. */
export interface WorkerAdmission {
  readonly is: 'admitted';
  /** The name of the lab's machine. */
  readonly host: string;
  /** The consumer of the lab's stream that has the seeds. */
  readonly consumer: string;
  /** How long NATS waits for a sign of life before it gives a seed to another worker, in ms. */
  readonly redeliverMs: number;
}

/** Returns the platform of this process. */
export function thisPlatform(): Platform {
  return { node: process.version, v8: process.versions.v8, arch: process.arch };
}

const streamPrefix = 'troupe-lab-';

/** Returns the name of a lab's stream. */
export function streamOf(lab: string): string {
  return `${streamPrefix}${lab}`;
}

/** Returns the lab of a stream; undefined for any other stream. */
export function labOfStream(stream: string): string | undefined {
  return stream.startsWith(streamPrefix) ? stream.slice(streamPrefix.length) : undefined;
}

/** Returns the subject of a lab's messages of one kind. */
export function subjectOf(lab: string, kind: 'job' | 'seed' | 'worker' | 'trial'): string {
  return `troupe-lab.${lab}.${kind}`;
}
