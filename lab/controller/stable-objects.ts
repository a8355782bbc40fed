/** The objects of a cluster without what differs from run to run by its nature: times, uids, addresses, random names. */

import { templateGeneration } from '../../protocol/kubernetes/kinds/apps/daemon-set.ts';
import { volumeAnnotations } from '../../protocol/kubernetes/kinds/core/volume-binding.ts';
import { appendTo } from '../../protocol/multimap.ts';
import type { KubernetesObject } from '../../protocol/objects.ts';
import type { StoredObjects } from '../../story/invariants/cluster/stored-objects.ts';
import { isObserved } from './observed-objects.ts';

/** Plain JSON. */
export type JsonValue =
  null | boolean | number | string | readonly JsonValue[] | { readonly [field: string]: JsonValue };

/** The objects of a run by their stable names: `statefulsets.apps default/web`. */
export type StableObjects = Readonly<Record<string, JsonValue>>;

/** The labels with the hash in the name of a ReplicaSet and of a ControllerRevision. */
const hashLabels = ['pod-template-hash', 'controller.kubernetes.io/hash'];

/** Fields that say when and how often something was written, not what. */
const ignoredFields: readonly string[] = [
  'uid',
  'resourceVersion',
  'creationTimestamp',
  'managedFields',
  'generation',
  'observedGeneration',
  'selfLink',
  'nodeName',
  volumeAnnotations.nodeNeedNotGrow,
  // Hashes and numbers of pod templates. The templates themselves are compared.
  ...hashLabels,
  'controller-revision-hash',
  'pod-template-generation',
  templateGeneration,
  'deployment.kubernetes.io/revision',
  'deployment.kubernetes.io/revision-history',
];

const replacements: readonly (readonly [RegExp, string])[] = [
  // The volume of a pod's token.
  [/\bkube-api-access-[bcdfghjklmnpqrstvwxz2456789]{5}\b/g, 'kube-api-access-*'],
  // The names of a Deployment's pods and ReplicaSets, wherever they are quoted.
  [/-[4-9bcdf]{6,10}-[bcdfghjklmnpqrstvwxz2456789]{5}\b/g, '-*'],
  [/-[4-9bcdf]{6,10}" (?=has successfully progressed|is progressing|has timed out)/g, '-*" '],
  [/\b\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d+)?(?:Z|[+-]\d\d:\d\d)/g, '<time>'],
  [/\b[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}\b/g, '<uid>'],
  [/\b\d{1,3}(?:\.\d{1,3}){3}\b/g, '<ip>'],
];

/** The random end of a generated name. Pods of a StatefulSet have a number in its place. */
const generatedPart = /[bcdfghjklmnpqrstvwxz2456789]{5}$/;

/** Returns a name that an object has in every run: a generated part of it is `*`. */
export function stableName(name: string, object: KubernetesObject | undefined): string {
  const { generateName = '' } = object?.metadata ?? {};
  const isGenerated = generateName !== '' && name.startsWith(generateName) && generatedPart.test(name);
  const text = stableText(withoutHash(isGenerated ? `${generateName}*` : name, object));
  // Volumes have the uid of their claim as a name.
  const { claimRef } = (object as { readonly spec?: { readonly claimRef?: { readonly name: string } } })?.spec ?? {};
  return claimRef === undefined ? text : `${text} of ${claimRef.name}`;
}

/** Returns a name without the hash of the object's pod template: `web-*` for a ReplicaSet, and for each of its pods. */
function withoutHash(name: string, object: KubernetesObject | undefined): string {
  const { labels = {} } = object?.metadata ?? {};
  const hash = hashLabels.map((label) => labels[label]).find(Boolean) ?? labels['controller-revision-hash'];
  const end =
    hash === undefined ? undefined : [`-${hash}`, `-${hash}-*`, `-${hash}-`].find((one) => name.endsWith(one));
  return end === undefined ? name : `${name.slice(0, -end.length)}-*`;
}

/** Returns the stable key of an object; `key` is `namespace/name`, or `name`. */
export function stableKey(resource: string, key: string, object: KubernetesObject | undefined): string {
  const slash = key.indexOf('/') + 1;
  return `${resource} ${key.slice(0, slash)}${stableName(key.slice(slash), object)}`;
}

/** Returns all observed objects, without the earlier revisions of workloads. */
export function stableObjects(objects: StoredObjects): StableObjects {
  return groupObjects(
    [...objects.resources].flatMap((resource) =>
      [...objects.of(resource)]
        .filter(([key, object]) => isObserved(resource, key, object) && !isEarlierRevision(resource, object, objects))
        .map(([key, object]) => [stableKey(resource, key, object), stableObject(resource, object)] as const),
    ),
  );
}

/** Which of these there are depends on the changes that a controller has seen, and a correct one may skip some. */
function isEarlierRevision(resource: string, object: Revision, objects: StoredObjects): boolean {
  const [owner] = object.metadata.ownerReferences ?? [];
  if (resource === 'replicasets.apps') return owner?.kind === 'Deployment' && object.spec?.replicas === 0;
  if (resource !== 'controllerrevisions.apps' || owner === undefined) return false;
  return [...objects.of<Revision>(resource).values()].some(
    ({ metadata, revision = 0 }) =>
      metadata.ownerReferences?.[0]?.uid === owner.uid && revision > (object.revision ?? 0),
  );
}

/** A ReplicaSet or a ControllerRevision. */
type Revision = KubernetesObject & { readonly spec?: { readonly replicas?: number }; readonly revision?: number };

/** Returns objects by their names. Of several with the same name, all but the first one get a number. */
export function groupObjects(named: readonly (readonly [string, JsonValue])[]): StableObjects {
  const groups = new Map<string, JsonValue[]>();
  for (const [name, object] of named) appendTo(groups, name, object);
  const entries = [...groups].flatMap(([name, all]) =>
    sortByJson(all).map((object, i) => [i === 0 ? name : `${name} #${i + 1}`, object] as const),
  );
  return Object.fromEntries(entries.sort(([a], [b]) => (a < b ? -1 : 1)));
}

/** Returns a key without the number that tells it from others of its name. */
export function withoutNumber(key: string): string {
  return key.replace(/ #\d+$/, '');
}

function sortByJson(objects: readonly JsonValue[]): readonly JsonValue[] {
  if (objects.length === 1) return objects;
  const keyed = objects.map((object) => ({ object, json: JSON.stringify(object) }));
  return keyed.sort((a, b) => (a.json < b.json ? -1 : 1)).map(({ object }) => object);
}

/** What is stable of stored objects. They never change, and most are asked for often. */
const known = new WeakMap<KubernetesObject, JsonValue>();

/** Returns what is stable of an object, the same value each time. */
export function stableObject(resource: string, object: KubernetesObject): JsonValue {
  return known.getOrInsertComputed(object, () => stablePart(resource, withStableName(object)));
}

/** Returns an object with the name that it has in every run. */
function withStableName(object: KubernetesObject): KubernetesObject {
  const { metadata } = object;
  const { name, generateName, ownerReferences } = metadata;
  const names = {
    name: stableName(name, object),
    generateName: generateName && withoutHash(generateName, object),
    ownerReferences: ownerReferences?.map((owner) => ({ ...owner, name: withoutHash(owner.name, object) })),
  };
  return { ...object, metadata: { ...metadata, ...names } } as KubernetesObject;
}

/** Fields of a status that follow from other objects, or from the names of revisions. */
const ignoredStatus: Readonly<Record<string, readonly string[]>> = {
  nodes: ['images', 'nodeInfo', 'volumesAttached', 'volumesInUse'],
  'statefulsets.apps': ['currentRevision', 'updateRevision'],
};

function stablePart(resource: string, object: KubernetesObject): JsonValue {
  const { status, spec, ...rest } = object as KubernetesObject & {
    readonly status?: { readonly phase?: string; readonly capacity?: object };
    readonly spec?: object;
  };
  const { phase = '', capacity } = status ?? {};
  if (resource === 'pods') return stableValue({ ...rest, spec, status: { phase } });
  // The rest of a claim's status says whether it has grown, or was made with this size.
  if (resource === 'persistentvolumeclaims') return stableValue({ ...rest, spec, status: { phase, capacity } });
  if (resource === 'controllerrevisions.apps') return stableValue({ ...object, revision: undefined });
  const ignored = ignoredStatus[resource];
  if (ignored === undefined || status === undefined) return stableValue(object);
  const kept = Object.entries(status).filter(([name]) => !ignored.includes(name));
  return stableValue({ ...object, status: Object.fromEntries(kept) });
}

/** Returns the key of the object that owns another one; undefined without one. */
export function ownerOf(objects: StableObjects, key: string): string | undefined {
  const metadataOf = (name: string) => (objects[name] as unknown as Partial<KubernetesObject>).metadata;
  const { ownerReferences: [owner] = [], namespace } = metadataOf(key) ?? {};
  if (owner === undefined) return undefined;
  return Object.keys(objects).find((other) => {
    const metadata = metadataOf(other);
    const name = metadata?.name;
    const { kind } = objects[other] as unknown as Partial<KubernetesObject>;
    const isNamed = name?.endsWith('*') ? owner.name.startsWith(name.slice(0, -1)) : name === owner.name;
    return kind === owner.kind && isNamed && (metadata?.namespace ?? namespace) === namespace;
  });
}

/** Returns what a user or a controller wants of an object: not its status, nor what only labels it. */
export function wantedPart(object: KubernetesObject): string {
  const { status, metadata, ...rest } = object as KubernetesObject & { readonly status?: unknown };
  const isDeleted = metadata.deletionTimestamp !== undefined;
  return JSON.stringify(stableValue({ ...rest, ...(isDeleted && { isDeleted }) }));
}

/** Returns whether an object was being deleted when this was wanted of it. */
export function isBeingDeleted(wanted: string): boolean {
  return wanted.endsWith('"isDeleted":true}');
}

function stableValue(value: unknown): JsonValue {
  if (typeof value === 'string') return stableText(value);
  if (Array.isArray(value)) return value.map(stableValue);
  if (typeof value !== 'object' || value === null) return (value ?? null) as JsonValue;
  const kept = Object.entries(value).filter(([name, field]) => field !== undefined && !ignoredFields.includes(name));
  return Object.fromEntries(
    kept.map(([name, field]) => [name, stableValue(name === 'conditions' ? latestConditions(field) : field)]),
  );
}

/** Returns the last condition of each type by its type. Some controllers add one at each change, as to a log. */
function latestConditions(conditions: unknown): unknown {
  const isList = Array.isArray(conditions) && conditions.every((one) => typeof one?.type === 'string');
  return isList ? Object.fromEntries(conditions.map((one) => [one.type, one])) : conditions;
}

function stableText(text: string): string {
  return replacements.reduce((result, [pattern, word]) => result.replace(pattern, word), text);
}
