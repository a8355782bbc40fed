/** Numbers of pods over time: by their recorded lifetimes, or else by the replicas that were requested. */

import { type RecordedPodTemplate, templateOf } from '../../cluster/manifests/pod-templates.ts';
import type { PodCountSample } from '../play/pod-counts.ts';
import type { PodLifetime } from './pod-lifetimes.ts';
import type { ImportedRecording, ObjectVersion } from './recording.ts';
import { hasController } from './select-objects.ts';

/** Pods that start, or end where `change` is negative. */
export interface PodChange {
  readonly atMs: number;
  readonly change: number;
  readonly template: RecordedPodTemplate;
  /** The kind of their owner, where the recording does not say how many there really were. */
  readonly guessedKind?: string;
}

/** Returns all starts and ends of pods in order of time. `lives` is by the key of the owner that is played. */
export function podChanges(
  { podLifetimes }: ImportedRecording,
  versions: readonly ObjectVersion[],
  lifetimes: ReadonlyMap<string, readonly PodLifetime[]>,
): PodChange[] {
  const changes: PodChange[] = [];
  const before = new Map<string, { pods: number; template: RecordedPodTemplate }>();
  const seen = new Set<string>();
  for (const { key, kind, atMs, object } of versions) {
    const template = object && templateOf(object);
    if ((template === undefined && !before.has(key)) || !hasController(kind.kind)) continue;
    if (podLifetimes.areRecordedFor(kind.kind, lifetimes.has(key))) {
      if (!seen.has(key) && template !== undefined)
        changes.push(...changesOfLifetimes(lifetimes.get(key) ?? [], template));
      seen.add(key);
      continue;
    }
    const old = before.get(key);
    const { pods, isGuessed } = object === undefined ? { pods: 0, isGuessed: false } : requestedPods(object);
    const guess = isGuessed ? { guessedKind: kind.kind } : {};
    if (old !== undefined) changes.push({ atMs, change: -old.pods, template: old.template, ...guess });
    if (template === undefined) before.delete(key);
    else {
      changes.push({ atMs, change: pods, template, ...guess });
      before.set(key, { pods, template });
    }
  }
  return changes.sort((a, b) => a.atMs - b.atMs);
}

function changesOfLifetimes(lifetimes: readonly PodLifetime[], template: RecordedPodTemplate): PodChange[] {
  return lifetimes.flatMap(({ startMs, endMs }) => [
    { atMs: startMs, change: 1, template },
    ...(endMs === undefined ? [] : [{ atMs: endMs, change: -1, template }]),
  ]);
}

interface WorkloadSpec {
  readonly spec?: {
    readonly replicas?: number;
    readonly parallelism?: number;
    readonly completions?: number;
    readonly jobTemplate?: WorkloadSpec;
    readonly restartPolicy?: string;
  };
}

/** Returns how many pods an object requests. For pods that end by themselves this is a guess. */
function requestedPods(object: { kind: string } & WorkloadSpec): { pods: number; isGuessed: boolean } {
  const { spec = {}, kind } = object;
  if (kind === 'Pod') return { pods: 1, isGuessed: (spec.restartPolicy ?? 'Always') !== 'Always' };
  if (kind === 'Job' || kind === 'CronJob') {
    const { parallelism = 1, completions = parallelism } = (kind === 'Job' ? spec : spec.jobTemplate?.spec) ?? {};
    return { pods: Math.min(parallelism, completions), isGuessed: true };
  }
  return { pods: spec.replicas ?? 1, isGuessed: kind === 'DaemonSet' };
}

/** Returns how many pods ran at each time; or the owner kinds for which the recording does not say that. */
export function runningPods(changes: readonly PodChange[]): PodCountSample[] | string[] {
  const guessed = [...new Set(changes.flatMap(({ guessedKind }) => guessedKind ?? []))];
  if (guessed.length > 0) return guessed;
  const counts: PodCountSample[] = [];
  let pods = 0;
  for (const { atMs, change } of changes) {
    pods += change;
    if (counts.at(-1)?.atMs === atMs) counts.pop();
    if ((counts.at(-1)?.pods ?? 0) !== pods) counts.push({ atMs, pods });
  }
  return counts;
}
