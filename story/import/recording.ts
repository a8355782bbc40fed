/** The common form of recordings of other tools: versions of objects with their times, and how long pods ran. */

import type { FilePosition } from '../../cluster/manifests/problem.ts';
import { ownField, setField } from '../../protocol/copy-object.ts';
import { decodeBySchema } from '../../protocol/kubernetes/decoding/decode.ts';
import {
  apiVersionOf,
  findKind,
  groupResource,
  type ResourceKind,
  resourceKinds,
} from '../../protocol/kubernetes/resources.ts';
import { schemaOf } from '../../protocol/kubernetes/schema/schema.ts';
import type { KubernetesObject, Node, Pod } from '../../protocol/objects.ts';
import type { ObjectName } from '../value-formats.ts';
import { PodLifetimes } from './pod-lifetimes.ts';
import { unknownFields, withoutNulls } from './record-form.ts';
import { stripServerFields } from './strip-server-fields.ts';

/** How many kinds of things a line names. */
const shownThings = 6;

/** Counts of what is not imported, by reason and kind. */
export class SkippedObjects {
  readonly #reasons = new Map<string, Map<string, number>>();

  /** Counts one or more. `why` continues the phrase "left out". */
  add(why: string, what: string, count = 1): void {
    const counts = this.#reasons.get(why) ?? new Map<string, number>();
    this.#reasons.set(why, counts.set(what, (counts.get(what) ?? 0) + count));
  }

  /** A line for each reason: `2 Secret, 1 Pod: because controllers recreate them`. The most frequent come first. */
  get lines(): string[] {
    return [...this.#reasons].map(([why, counts]) => {
      const things = [...counts].sort(([, a], [, b]) => b - a).map(([what, count]) => `${count} ${what}`);
      const shown = things.slice(0, shownThings);
      if (things.length > shown.length) shown.push(`${things.length - shown.length} more kinds`);
      return `${shown.join(', ')}: ${why}`;
    });
  }
}

/** What a pod used, over all its containers. */
export interface PodUse {
  readonly cpuMilli: number;
  readonly memoryBytes: number;
}

/** An object from a time on, as a client wrote it; `object` is undefined after a deletion. */
export interface ObjectVersion extends ObjectName {
  readonly key: string;
  readonly atMs: number;
  readonly object: KubernetesObject | undefined;
  /** Set where the cluster wrote it. It is not played; the next patch is the difference from it. */
  readonly isByCluster?: boolean;
}

/** A node, and when it existed. */
export interface RecordedNode {
  readonly node: Node;
  readonly fromMs: number;
  readonly untilMs: number | undefined;
}

/** Resources that a cluster's components use among themselves. They are not imported, nor counted as left out. */
export const ignoredResources: ReadonlySet<string> = new Set([
  'events',
  'events.events.k8s.io',
  'leases.coordination.k8s.io',
  'endpoints',
  'endpointslices.discovery.k8s.io',
  'controllerrevisions.apps',
  'csinodes.storage.k8s.io',
  'csistoragecapacities.storage.k8s.io',
  'volumeattachments.storage.k8s.io',
]);

/** Collects what is read. Times are ms since the epoch; without dates, ms since the recording began. */
export class ImportedRecording {
  /** In the order in which they were read. */
  readonly versions: ObjectVersion[] = [];
  readonly nodes = new Map<string, RecordedNode>();
  readonly podLifetimes = new PodLifetimes();
  readonly skipped = new SkippedObjects();
  /** The key of each object's controller, by the object's key. */
  readonly controllers = new Map<string, string>();
  /** The values of priority classes, by name. */
  readonly priorities = new Map<string, number>();
  /** What pods used when they were measured, by their keys. The namespace is empty where the measurement has none. */
  readonly podUse = new Map<string, PodUse & ObjectName>();
  /** The kinds of which a list was read, even an empty one, and those that the cluster refused to list. */
  readonly listedKinds = new Set<string>();
  readonly forbiddenKinds = new Set<string>();
  /** The kinds of which an object was left out for a field of the wrong type. */
  readonly damagedKinds = new Set<string>();
  /** Where the first objects are written, by `sourceKeyOf`. */
  readonly positions = new Map<string, FilePosition>();
  /** Objects that are not imported, but tell the limits of nodes and their pools. */
  readonly #limits: KubernetesObject[] = [];
  /** The name of the format, for people: `SimKube trace, version 2`. */
  format: string;
  /** Whether its times are dates. */
  readonly isDated: boolean;
  /** The first and the last time in the recording. */
  fromMs = Number.POSITIVE_INFINITY;
  toMs = Number.NEGATIVE_INFINITY;
  /** The last version of each object, complete and as a client wrote it. */
  readonly #last = new Map<string, { whole: KubernetesObject; written: KubernetesObject }>();

  constructor(format: string, { isDated }: { isDated: boolean }) {
    this.format = format;
    this.isDated = isDated;
  }

  /** Whether it has one moment: the objects of a cluster, and none of their changes. */
  get isDump(): boolean {
    return !this.isDated && this.fromMs === this.toMs;
  }

  /** The last versions of all objects, complete. */
  get objects(): KubernetesObject[] {
    const nodes = [...this.nodes.values()].map(({ node }) => node);
    return [...nodes, ...[...this.#last.values()].map(({ whole }) => whole), ...this.#limits];
  }

  /** Extends the recording to a time. */
  extendTo(atMs: number): void {
    this.fromMs = Math.min(this.fromMs, atMs);
    this.toMs = Math.max(this.toMs, atMs);
  }

  /** Names the fields of a record that its form does not have: nobody knows what they mean. */
  nameUnknownFields(form: object, record: object): void {
    for (const name of unknownFields(form as Readonly<Record<string, unknown>>, record))
      this.skipped.add('because this importer does not know them', `fields "${name}"`);
  }

  /** Records a version of an object. */
  recordVersion(atMs: number, recorded: KubernetesObject): void {
    this.extendTo(atMs);
    const object = withoutNulls(recorded) as KubernetesObject;
    const isPool = object.kind === 'NodePool' && String(object.apiVersion).startsWith('karpenter.sh/');
    if (this.isDump && (isPool || (object.kind === 'CSINode' && hasRightTypes(object)))) {
      this.#limits.push(object);
      return;
    }
    const identity = this.#identify(object);
    if (identity === undefined) return;
    if (identity.kind.kind === 'Node') {
      const { fromMs } = this.nodes.get(identity.name) ?? { fromMs: atMs };
      this.nodes.set(identity.name, { fromMs, node: object as Node, untilMs: undefined });
      return;
    }
    const key = keyOf(identity);
    if (identity.kind.kind === 'Pod') this.#seePod(key, atMs, object as Pod);
    this.recordController(identity, object);
    const before = this.#last.get(key);
    const written = shareUnchanged(before?.written, stripServerFields(object, identity.kind)) as KubernetesObject;
    this.#last.set(key, { whole: object, written });
    if (written !== before?.written) this.versions.push({ key, atMs, ...identity, object: written });
  }

  /** Records what a pod used. */
  recordPodUse({ metadata }: KubernetesObject, use: PodUse): void {
    const { namespace = 'default', name } = metadata;
    const pod = { kind: podKind, namespace, name };
    this.podUse.set(keyOf(pod), { ...pod, ...use });
  }

  /** Records that an object was deleted. */
  recordDeletion(atMs: number, object: KubernetesObject): void {
    this.extendTo(atMs);
    const identity = this.#identify(object);
    if (identity === undefined) return;
    const node = identity.kind.kind === 'Node' ? this.nodes.get(identity.name) : undefined;
    if (node !== undefined) this.nodes.set(identity.name, { ...node, untilMs: atMs });
    const key = keyOf(identity);
    if (identity.kind.kind === 'Pod') this.podLifetimes.handlePod(key, atMs, undefined);
    if (this.#last.delete(key)) this.versions.push({ key, atMs, ...identity, object: undefined });
  }

  /** Returns the last version of an object, complete; undefined where it does not exist. */
  find(identity: ObjectName): KubernetesObject | undefined {
    if (identity.kind.kind === 'Node') return this.nodes.get(identity.name)?.node;
    return this.#last.get(keyOf(identity))?.whole;
  }

  /** Returns all existing objects of a kind. */
  *all(kind: ResourceKind): Generator<KubernetesObject> {
    const prefix = `${groupResource(kind)} `;
    for (const [key, { whole }] of this.#last) if (key.startsWith(prefix)) yield whole;
  }

  /** Returns the identity of an object; undefined for one of a kind that is not imported. */
  #identify(object: KubernetesObject): ObjectName | undefined {
    const { apiVersion, metadata } = object;
    const name = object.kind;
    const kind = findRecordedKind(apiVersion, name);
    if (kind === undefined) this.skipped.add('because Troupe does not support these kinds', name);
    if (kind === undefined || kind.verbs !== undefined || ignoredResources.has(groupResource(kind))) return undefined;
    const field = wrongField(object);
    if (field !== undefined) {
      this.damagedKinds.add(name);
      this.skipped.add(`because ${field || 'a field'} has the wrong type`, name);
      return undefined;
    }
    return { kind, namespace: kind.namespaced ? (metadata.namespace ?? 'default') : '', name: metadata.name };
  }

  #seePod(key: string, atMs: number, pod: Pod): void {
    const { priorityClassName, priority } = pod.spec ?? {};
    if (priorityClassName && priority !== undefined) this.priorities.set(priorityClassName, priority);
    this.podLifetimes.handlePod(key, atMs, pod);
  }

  /** Records the controller of an object. */
  recordController(identity: ObjectName, { metadata }: KubernetesObject): void {
    const { namespace } = identity;
    const owner = metadata.ownerReferences?.find(({ controller }) => controller === true);
    const kind = owner?.apiVersion ? findRecordedKind(owner.apiVersion, owner.kind) : undefined;
    if (owner === undefined || kind === undefined) return;
    this.controllers.set(
      keyOf(identity),
      keyOf({ kind, namespace: kind.namespaced ? namespace : '', name: owner.name }),
    );
  }
}

const podKind = findKind('v1', 'Pod') as ResourceKind;
const metadataSchema = schemaOf('v1', 'ConfigMap')?.fields?.metadata;

/** Returns whether all fields that the object's kind has are of their types. Of an unknown kind, only the metadata count. */
export function hasRightTypes(object: KubernetesObject): boolean {
  return wrongField(object) === undefined;
}

/** Returns the first field that has the wrong type, such as `spec.replicas`; undefined where there is none. */
function wrongField({ apiVersion, ...object }: KubernetesObject): string | undefined {
  // An audit log may leave it out.
  const kind = findRecordedKind(typeof apiVersion === 'string' ? apiVersion : '', object.kind);
  const schema = kind && schemaOf(apiVersionOf(kind), kind.kind);
  const decoded = schema === undefined ? decodeMetadata(object.metadata) : decodeBySchema(object, schema);
  return decoded?.typeError === undefined ? undefined : (decoded.typeErrorField ?? '');
}

function decodeMetadata(metadata: object) {
  return metadataSchema && decodeBySchema(metadata, metadataSchema);
}

/** Returns the key of an object, the same in all tables of an import. */
export function keyOf({ kind, namespace, name }: ObjectName): string {
  return `${groupResource(kind)} ${namespace}/${name}`;
}

/** Returns a key for an object of any kind, known or not. */
export function sourceKeyOf({
  kind,
  namespace = '',
  name,
}: {
  kind: string;
  namespace?: string;
  name: string;
}): string {
  return `${kind} ${namespace}/${name}`;
}

/** Finds a kind by its group and name. A version that is no longer served counts as the one that is. */
export function findRecordedKind(apiVersion: string, name: string): ResourceKind | undefined {
  const group = apiVersion.includes('/') ? apiVersion.slice(0, apiVersion.indexOf('/')) : '';
  return resourceKinds.find((one) => one.kind === name && (one.group === group || group === 'extensions'));
}

type Fields = Record<string, unknown>;

/**
 * Returns `now`, with unchanged parts taken from `before`, so that they are in memory once; `before` itself where nothing
 * changed. Plain JSON only.
 */
function shareUnchanged(before: unknown, now: unknown): unknown {
  if (before === now || typeof before !== 'object' || typeof now !== 'object' || before === null || now === null)
    return now;
  if (Array.isArray(now)) return Array.isArray(before) ? shareList(before, now) : now;
  return Array.isArray(before) ? now : shareFields(before as Fields, now as Fields);
}

function shareList(before: readonly unknown[], now: readonly unknown[]): readonly unknown[] {
  const shared = now.map((item, i) => shareUnchanged(before[i], item));
  return shared.length === before.length && shared.every((item, i) => item === before[i]) ? before : shared;
}

function shareFields(before: Fields, now: Fields): Fields {
  const shared: Fields = {};
  const fields = Object.keys(now);
  let isSame = fields.length === Object.keys(before).length;
  for (const field of fields) {
    setField(shared, field, shareUnchanged(ownField(before, field), now[field]));
    isSame &&= Object.hasOwn(before, field) && shared[field] === before[field];
  }
  return isSame ? before : shared;
}
