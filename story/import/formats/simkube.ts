/** Reads a trace of SimKube, version 2: MessagePack with the applied and deleted objects, and how long pods ran. */

import { Unpackr } from 'msgpackr';
import type { ResourceKind } from '../../../protocol/kubernetes/resources.ts';
import type { KubernetesObject } from '../../../protocol/objects.ts';
import { anyValue, fieldsOf, findFormError, listOf, mapOf, number } from '../record-form.ts';
import { findRecordedKind, ImportedRecording, keyOf } from '../recording.ts';
import { checkObject, importError, type RecordingFile } from '../source.ts';

/** A trace, as SimKube's `sk-core` writes it. Times are whole seconds since the epoch. */
interface SimKubeTrace {
  readonly version: number;
  readonly config?: { readonly trackedObjects?: Readonly<Record<string, { readonly trackLifecycle?: boolean }>> };
  readonly events: readonly {
    readonly ts: number;
    readonly applied_objs: readonly KubernetesObject[];
    readonly deleted_objs: readonly KubernetesObject[];
  }[];
  /** By owner (its kind as `apps/v1.Deployment`, then `namespace/name`), then by a hash of the pods' spec. */
  readonly pod_lifecycles: Map<readonly [string, string], Map<unknown, readonly PodLifecycle[]>>;
}

/** When the containers of a pod started and ended; `Empty` where they never ran. */
type PodLifecycle = 'Empty' | { readonly Running: number } | { readonly Finished: readonly [number, number] };

const supportedVersion = 2;
const eventForm = fieldsOf({ ts: number, applied_objs: anyValue, deleted_objs: anyValue }, 'ts');
const traceForm = fieldsOf({
  version: anyValue,
  index: anyValue,
  pod_lifecycles: anyValue,
  config: fieldsOf({ trackedObjects: mapOf(fieldsOf({ trackLifecycle: anyValue })) }),
  events: listOf(eventForm),
});

/** Returns whether a file begins like a trace: a map whose first key is `version`; before version 2, a list of four. */
export function isSimKube(head: Buffer): boolean {
  const isMap = (head[0] ?? 0) >> 4 === 8 && head.subarray(1, 9).toString('latin1') === '\xa7version';
  return isMap || isFirstVersion(head);
}

function isFirstVersion(head: Buffer): boolean {
  return head[0] === 0x94 && (head[1] ?? 0) >> 4 === 8;
}

/** Reads a trace. @throws InputError */
export async function readSimKube({ path, head, chunks }: RecordingFile): Promise<ImportedRecording> {
  if (isFirstVersion(head)) throw versionError(path, 1);
  const parts: Buffer[] = [];
  for await (const chunk of chunks) parts.push(chunk);
  const trace = unpackTrace(path, Buffer.concat(parts));
  if (trace?.version !== supportedVersion) throw versionError(path, trace?.version);
  if (!Array.isArray(trace.events))
    throw importError(path, 'is not a list: this is not a SimKube trace', 'pass another file', { field: 'events' });
  const error = findFormError(traceForm, trace);
  if (error !== undefined) throw importError(path, error, 'export the trace again');
  const recording = new ImportedRecording(`SimKube trace, version ${supportedVersion}`, { isDated: true });
  recording.nameUnknownFields(traceForm, trace);
  for (const [i, event] of trace.events.entries()) {
    recording.nameUnknownFields(eventForm, event);
    const atMs = event.ts * 1000;
    if (!Number.isSafeInteger(atMs))
      throw importError(path, 'is not a number of seconds', 'export the trace again', { field: `events[${i}].ts` });
    recording.extendTo(atMs);
    for (const object of checkedObjects(path, event.applied_objs, `events[${i}].applied_objs`))
      recording.recordVersion(atMs, object);
    for (const object of checkedObjects(path, event.deleted_objs, `events[${i}].deleted_objs`))
      recording.recordDeletion(atMs, object);
  }
  readPodLifetimes(path, recording, trace);
  return recording;
}

function checkedObjects(path: string, list: readonly KubernetesObject[], field: string): readonly KubernetesObject[] {
  if (!Array.isArray(list)) throw importError(path, 'is not a list of objects', 'export the trace again', { field });
  for (const [i, object] of list.entries()) checkObject(path, object, { field: `${field}[${i}]` });
  return list;
}

function versionError(path: string, found: unknown): Error {
  const what = `is a SimKube trace of version ${found}, but only version ${supportedVersion} can be read`;
  return importError(path, what, 'export it again with SimKube 2 (skctl export)');
}

/** Reads pod lifetimes. A built-in owner has one kind of pods, so the hash of the spec is ignored, as in SimKube. */
function readPodLifetimes(
  path: string,
  { podLifetimes }: ImportedRecording,
  { config, pod_lifecycles }: SimKubeTrace,
): void {
  for (const [name, { trackLifecycle }] of Object.entries(config?.trackedObjects ?? {})) {
    const kind = parseKind(name);
    if (trackLifecycle === true && kind !== undefined) podLifetimes.recordedKinds.add(kind.kind);
  }
  for (const [key, byHash] of pod_lifecycles instanceof Map ? pod_lifecycles : []) {
    const [kindName, owner] = Array.isArray(key) ? key.map(String) : [];
    const kind = kindName === undefined ? undefined : parseKind(kindName);
    if (kind === undefined || owner === undefined) continue;
    const slash = owner.indexOf('/');
    const of = keyOf({ kind, namespace: owner.slice(0, slash), name: owner.slice(slash + 1) });
    podLifetimes.recordedKinds.add(kind.kind);
    // The decoder reads an empty map as an object.
    for (const lifecycle of byHash instanceof Map ? [...byHash.values()].flat() : []) {
      const times = timesOf(lifecycle);
      if (times === undefined) {
        const what = `${owner} has ${JSON.stringify(lifecycle)}, which is not a pod lifecycle`;
        throw importError(path, what, 'export the trace again', { field: 'pod_lifecycles' });
      }
      const [from, to] = times.map((seconds) => seconds * 1000);
      if (from !== undefined)
        podLifetimes.add({ ownerKey: of, startMs: from, endMs: to, exitCode: to === undefined ? undefined : 0 });
    }
  }
}

/** Returns when a pod's containers started and ended, as far as they did; undefined for an invalid value. */
function timesOf(lifecycle: Partial<PodLifecycle>): readonly number[] | undefined {
  if (lifecycle === 'Empty') return [];
  const { Running, Finished = [Running] } = (lifecycle ?? {}) as { Running?: number; Finished?: number[] };
  return Array.isArray(Finished) && Finished.every(Number.isSafeInteger) ? (Finished as number[]) : undefined;
}

/** Parses `apps/v1.Deployment`, `v1.Pod` or `/v1.Pod`. */
function parseKind(text: string): ResourceKind | undefined {
  const dot = text.lastIndexOf('.');
  return findRecordedKind(text.slice(0, dot).replace(/^\//, ''), text.slice(dot + 1));
}

function unpackTrace(path: string, bytes: Buffer): SimKubeTrace | undefined {
  try {
    const value: unknown = new Unpackr({ mapsAsObjects: false, int64AsType: 'bigint' }).unpack(bytes);
    return mapsToObjects(value) as SimKubeTrace | undefined;
  } catch (error) {
    const { message } = error as Error;
    const isCut = /unexpected end|out of range|outside/i.test(message);
    const what = isCut ? `is truncated after ${bytes.length} bytes` : `is not valid MessagePack: ${message}`;
    throw importError(path, what, 'copy the complete trace again');
  }
}

/** Turns maps whose keys are all strings into objects. Other maps, such as those keyed by owner, stay maps. */
function mapsToObjects(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(mapsToObjects);
  if (typeof value === 'bigint') return Number(value);
  if (!(value instanceof Map)) return value;
  const entries = [...value].map(([key, one]) => [key, mapsToObjects(one)] as const);
  return entries.every(([key]) => typeof key === 'string') ? Object.fromEntries(entries) : new Map(entries);
}
