/** The header of a trace: everything that a rerun needs, and where the records come from. */

import type { ClusterPart } from '../../cluster/cluster-part.ts';
import type { ClusterSpec } from '../../cluster/cluster-spec.ts';
import type { FileName } from '../../protocol/actor.ts';
import type { TraceLevel } from '../../protocol/trace/records.ts';

/** The header of a trace. */
export interface TraceHeader {
  readonly level: TraceLevel;
  /** The version of Troupe; another version may play another run. */
  readonly version: string;
  /** The fingerprint of Troupe's code; empty where it was not computed. */
  readonly code: string;
  /**
   * `run` is the recording of one process, which can be run again from its seed and inputs. `hosts` is the merged
   * recording of several processes; their seeds are at the beginning of each host's records.
   */
  readonly source: 'run' | 'hosts';
  /** The beginning of the run in ms since the Unix epoch; for several hosts, the beginning of the recording. */
  readonly epochMs: number;
  readonly seed: number | string;
  /** Undefined where the recorder did not know the cluster. */
  readonly cluster: ClusterSpec | undefined;
  /** How often the machines had been booted before. */
  readonly boots: number;
  /** In a cluster of several hosts: the part that ran on this one. */
  readonly part?: ClusterPart;
  /** The number after which this process numbered its messages. */
  readonly numbersFrom?: number;
  /** Whether crashed processes are restarted; otherwise the run ends where an actor fails. */
  readonly isSupervised: boolean;
  /** The content of the disks at the beginning, by the address of the actor. */
  readonly disks: ReadonlyMap<string, ReadonlyMap<FileName, readonly unknown[]>>;
  /** The story that was played, if there was one. */
  readonly story?: RecordedStory;
  /** The changes that `troupe trace whatif` made to the original run, the latest last; the recorded inputs have them too. */
  readonly changes?: readonly RecordedChange[];
  /** Whether it comes from flight recorders, which do not keep the packets of the pod network (`left-out.ts`). */
  readonly leavesOutPackets?: boolean;
  /** Whether the states of all actors had a common share of the trace (`keyframes.ts`). A rerun saves them likewise. */
  readonly limitsAllStates?: boolean;
  /** Whether it has what the commands of containers have printed (`protocol/trace/output-notes.ts`). */
  readonly hasOutputNotes?: boolean;
  /** Only in the files that a flight recorder keeps. */
  readonly segment?: SegmentDescription;
}

/** Returns the header of a trace that is merged from the records of hosts. */
export function mergedHeader(
  facts: Pick<TraceHeader, 'level' | 'version' | 'code' | 'epochMs' | 'seed' | 'cluster'>,
): TraceHeader {
  return { ...facts, source: 'hosts', boots: 0, isSupervised: true, disks: new Map() };
}

/** What a segment of a flight recorder says about itself. */
export interface SegmentDescription {
  readonly host: string;
  /** When the process began, which tells its segments from those of the host's other processes. */
  readonly processEpochMs: number;
  /** When the cluster was created, which tells it from an earlier one of the same name; 0 where the seed does. */
  readonly foundedAt: number;
  /** The hosts of the cluster, without those that had left. */
  readonly hosts: readonly string[];
  /** How many segments the process began before this one. */
  readonly index: number;
  /** Why records are missing between the segment before and this one, if the recorder knows that some are. */
  readonly gap?: string;
}

/** A change to a recorded run. */
export interface RecordedChange {
  /** ms since the beginning of the run. */
  readonly atMs: number;
  /** The change as on the command line: `--fault crash: { node: node-2 }`. */
  readonly what: string;
}

/** The header of a run that can be played again. */
export type RunHeader = TraceHeader & { readonly cluster: ClusterSpec };

/** A recorded story, with everything that is needed to play it again. */
export interface RecordedStory {
  /** The path as the user wrote it. */
  readonly file: string;
  readonly text: string;
  /** The folder that its paths are relative to. */
  readonly folder: string;
  /** The manifest files, by the paths they were read from. */
  readonly files: ReadonlyMap<string, string>;
  /** The settings that the command line changed, as `path=value`. */
  readonly set: readonly string[];
}
