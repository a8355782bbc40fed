/** The programs of imported pods, which end after the same time as in the recording. */

import { changeTemplate, type RecordedPodTemplate, templateOf } from '../../cluster/manifests/pod-templates.ts';
import {
  type ContainerProgram,
  programAnnotation,
  programGate,
  programListLabel,
} from '../../protocol/container-program.ts';
import { withoutTrailing } from '../../protocol/cut-text.ts';
import { appendTo } from '../../protocol/multimap.ts';
import type { KubernetesObject } from '../../protocol/objects.ts';
import type { PodLifetime } from './pod-lifetimes.ts';
import type { ImportedRecording, ObjectVersion } from './recording.ts';

/** Objects whose pods have programs, and the program lists of objects whose pods differ. */
export interface ObjectsWithPrograms {
  readonly versions: readonly ObjectVersion[];
  readonly programLists: Readonly<Record<string, readonly ContainerProgram[]>>;
  /** How many pods end by themselves, and how many run on. */
  readonly ending: number;
  readonly lasting: number;
}

/** Returns pod lifetimes by the key of the owner that is played, in order of their start. */
export function lifetimesByOwner(
  { podLifetimes, controllers }: ImportedRecording,
  versions: readonly ObjectVersion[],
): Map<string, PodLifetime[]> {
  const played = new Map(versions.map(({ key, kind }) => [key, podLifetimes.areRecordedFor(kind.kind, true)]));
  const found = new Map<string, PodLifetime[]>();
  for (const instance of podLifetimes.all) {
    let key: string | undefined = instance.ownerKey;
    // In a damaged recording an object may own itself, which would make this loop endless.
    for (let level = 0; key !== undefined && !played.has(key) && level < 10; level++) key = controllers.get(key);
    if (key === undefined || played.get(key) !== true) continue;
    appendTo(found, key, instance);
  }
  for (const some of found.values()) some.sort((a, b) => a.startMs - b.startMs);
  return found;
}

/** Gives pods programs that do what was recorded, whatever their own commands and images would do here. */
export function withPrograms(
  versions: readonly ObjectVersion[],
  lifetimes: ReadonlyMap<string, readonly PodLifetime[]>,
  speed: number,
): ObjectsWithPrograms {
  const lists: Record<string, readonly ContainerProgram[]> = {};
  const changes = new Map<string, (template: RecordedPodTemplate) => object>();
  let ending = 0;
  let lasting = 0;
  for (const { key, object, kind, namespace, name } of versions) {
    const template = object && templateOf(object);
    if (template === undefined || changes.has(key)) continue;
    const isRestarted = (template.spec.restartPolicy ?? 'Always') === 'Always';
    if (isRestarted && template.metadata?.annotations?.[programAnnotation] !== undefined) continue;
    const ownLifetimes = isRestarted ? [] : lifetimes.get(key);
    // The recording does not say how long the pods ran, so their own commands decide.
    if (ownLifetimes === undefined) continue;
    const programs = ownLifetimes.map((instance) => programOf(instance, speed));
    // A pod that is always restarted ends by what ended it in the recording: a deletion, a scaling, a rollout.
    const [first = {}] = programs;
    const areAllSame = programs.every((program) => JSON.stringify(program) === JSON.stringify(first));
    const list = areAllSame ? '' : uniqueListName(`${namespace}.${kind.singular}.${name}`, lists);
    if (!areAllSame) lists[list] = programs;
    changes.set(key, areAllSame ? (one) => withProgramAnnotation(one, first) : (one) => withProgramList(one, list));
    for (const { exitAfterMs } of programs) exitAfterMs === undefined ? lasting++ : ending++;
  }
  return {
    versions: versions.map((version) => withChangedTemplate(version, changes)),
    programLists: lists,
    ending,
    lasting,
  };
}

function withChangedTemplate(
  version: ObjectVersion,
  changes: ReadonlyMap<string, (template: RecordedPodTemplate) => object>,
): ObjectVersion {
  const change = changes.get(version.key);
  if (change === undefined || version.object === undefined) return version;
  return { ...version, object: changeTemplate<KubernetesObject>(version.object, change) };
}

/** Returns the program of a pod. It runs without end where the pod still ran at the end, or was deleted. */
function programOf({ startMs, endMs, exitCode }: PodLifetime, speed: number): ContainerProgram {
  if (endMs === undefined || exitCode === undefined) return {};
  const exitAfterMs = Math.round((endMs - startMs) / speed);
  return exitCode === 0 ? { exitAfterMs } : { exitAfterMs, exitCode };
}

function withProgramAnnotation({ metadata }: RecordedPodTemplate, program: ContainerProgram): object {
  const annotations = { ...metadata?.annotations, [programAnnotation]: JSON.stringify(program) };
  return { metadata: { ...metadata, annotations } };
}

function withProgramList({ metadata, spec }: RecordedPodTemplate, list: string): object {
  const labels = { ...metadata?.labels, [programListLabel]: list };
  const schedulingGates = [...(spec.schedulingGates ?? []), { name: programGate }];
  return { metadata: { ...metadata, labels }, spec: { ...spec, schedulingGates } };
}

/** Returns a name that is a valid label value, with at most 63 characters, and that no other list has. */
function uniqueListName(preferredName: string, lists: object): string {
  for (let n = 1; ; n++) {
    const suffix = n === 1 ? '' : `-${n}`;
    const name = withoutTrailing(preferredName.slice(0, 63 - suffix.length), '-.') + suffix;
    if (!(name in lists)) return name;
  }
}
