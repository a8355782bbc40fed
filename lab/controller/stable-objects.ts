/** The objects of a cluster without what differs from run to run by its nature: times, uids, addresses, random names. */

import { volumeAnnotations } from '../../protocol/kubernetes/kinds/core/volume-binding.ts';
import { getOrCreate } from '../../protocol/memoize.ts';
import type { KubernetesObject } from '../../protocol/objects.ts';
import type { StoredObjects } from '../invariants/cluster/stored-objects.ts';

/** Plain JSON. */
export type JsonValue =
  | null
  | boolean
  | number
  | string
  | readonly JsonValue[]
  | { readonly [field: string]: JsonValue };

/** The objects of a run by their stable names: `statefulsets.apps default/web`. */
export type StableObjects = Readonly<Record<string, JsonValue>>;

/** Kinds that other components write all the time, or that only repeat what other objects say. */
const ignoredResources: readonly string[] = [
  'events',
  'events.events.k8s.io',
  'leases.coordination.k8s.io',
  'nodes',
  'endpoints',
  'endpointslices.discovery.k8s.io',
  'controllerrevisions.apps',
  'csinodes.storage.k8s.io',
  'componentstatuses',
];
const systemNamespaces = /^kube-(system|public|node-lease)\//;
/** The ConfigMap with the cluster's own certificate, which every namespace has. */
const rootCertificate = /\/kube-root-ca\.crt$/;
/** With this annotation client-go's older leader election keeps its lock in any object. */
const lockAnnotation = 'control-plane.alpha.kubernetes.io/leader';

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
];

const replacements: readonly (readonly [RegExp, string])[] = [
  // The volume of a pod's token.
  [/\bkube-api-access-[bcdfghjklmnpqrstvwxz2456789]{5}\b/g, 'kube-api-access-*'],
  [/\b\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d+)?(?:Z|[+-]\d\d:\d\d)/g, '<time>'],
  [/\b[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}\b/g, '<uid>'],
  [/\b\d{1,3}(?:\.\d{1,3}){3}\b/g, '<ip>'],
];

/** Returns whether writes of an object say something about a controller. */
export function isObserved(resource: string, key: string, object: KubernetesObject | undefined): boolean {
  if (ignoredResources.includes(resource) || systemNamespaces.test(key)) return false;
  if (resource === 'configmaps' && rootCertificate.test(key)) return false;
  return !isLeaderLock(object);
}

/** Returns whether a write of a controller is left out although it does work: nobody would see what is wrong with it. */
export function isLeftOut(resource: string, key: string, object: KubernetesObject | undefined): boolean {
  if (isObserved(resource, key, object) || isLeaderLock(object)) return false;
  return !['events', 'events.events.k8s.io', 'leases.coordination.k8s.io'].includes(resource);
}

/** Returns whether an object is a lock of client-go's older leader election. */
export function isLeaderLock(object: KubernetesObject | undefined): boolean {
  return object?.metadata.annotations?.[lockAnnotation] !== undefined;
}

/** Returns who has such a lock; undefined without anybody. */
export function leaderOf({ metadata }: KubernetesObject): string | undefined {
  try {
    const { holderIdentity } = JSON.parse(metadata.annotations?.[lockAnnotation] ?? '{}') ?? {};
    return holderIdentity;
  } catch {
    return undefined;
  }
}

/** The random end of a generated name. Pods of a StatefulSet have a number in its place. */
const generatedPart = /[bcdfghjklmnpqrstvwxz2456789]{5}$/;

/** Returns a name that an object has in every run: a generated part of it is `*`. */
export function stableName(name: string, object: KubernetesObject | undefined): string {
  const { generateName = '' } = object?.metadata ?? {};
  const isGenerated = generateName !== '' && name.startsWith(generateName) && generatedPart.test(name);
  const text = stableText(isGenerated ? `${generateName}*` : name);
  // Volumes have the uid of their claim as a name.
  const { claimRef } = (object as { readonly spec?: { readonly claimRef?: { readonly name: string } } })?.spec ?? {};
  return claimRef === undefined ? text : `${text} of ${claimRef.name}`;
}

/** Returns the stable key of an object; `key` is `namespace/name`, or `name`. */
export function stableKey(resource: string, key: string, object: KubernetesObject | undefined): string {
  const slash = key.indexOf('/') + 1;
  return `${resource} ${key.slice(0, slash)}${stableName(key.slice(slash), object)}`;
}

/** Returns all observed objects. Of several with the same stable name, all but the first one get a number. */
export function stableObjects(objects: StoredObjects): StableObjects {
  const groups = new Map<string, JsonValue[]>();
  for (const resource of objects.resources)
    for (const [key, object] of objects.of(resource)) {
      if (!isObserved(resource, key, object)) continue;
      const name = stableKey(resource, key, object);
      groups.set(name, [...(groups.get(name) ?? []), stableObject(resource, object)]);
    }
  const entries = [...groups].flatMap(([name, all]) =>
    sortByJson(all).map((object, i) => [i === 0 ? name : `${name} #${i + 1}`, object] as const),
  );
  return Object.fromEntries(entries.sort(([a], [b]) => (a < b ? -1 : 1)));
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
  return getOrCreate(known, object, () => stablePart(resource, withStableName(object)));
}

/** Returns an object with the name that it has in every run. */
function withStableName(object: KubernetesObject): KubernetesObject {
  const { metadata } = object;
  return metadata.generateName === undefined
    ? object
    : { ...object, metadata: { ...metadata, name: stableName(metadata.name, object) } };
}

function stablePart(resource: string, object: KubernetesObject): JsonValue {
  const { status, spec, ...rest } = object as KubernetesObject & {
    readonly status?: { readonly phase?: string; readonly capacity?: object };
    readonly spec?: object;
  };
  const { phase = '', capacity } = status ?? {};
  if (resource === 'pods') return stableValue({ ...rest, spec, status: { phase } });
  // The rest of a claim's status says whether it has grown, or was made with this size.
  if (resource === 'persistentvolumeclaims') return stableValue({ ...rest, spec, status: { phase, capacity } });
  return stableValue(object);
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
