/** Placeholders for objects that pods need and the recording lacks: namespaces, accounts, settings, claims, priorities. */

import { templateOf } from '../../cluster/manifests/pod-templates.ts';
import { findKind, type ResourceKind } from '../../protocol/kubernetes/resources.ts';
import type { KubernetesObject, PodSpec } from '../../protocol/objects.ts';
import { storageClassOf } from './dump.ts';
import { keyOf, type ObjectVersion } from './recording.ts';
import { systemNamespaces } from './select-objects.ts';

/** A ConfigMap or a Secret that is known not to exist, or to lack a key. */
export interface AbsentSetting {
  readonly kind: string;
  readonly namespace: string;
  readonly name: string;
  readonly key: string | undefined;
}

/** Adds placeholders before the first version that needs them. `priorities` has the values of priority classes. */
export function withPlaceholders(
  versions: readonly ObjectVersion[],
  priorities: ReadonlyMap<string, number>,
  absent: readonly AbsentSetting[] = [],
): { standings: ObjectVersion[]; added: ObjectVersion[] } {
  const recordedKeys = new Set(versions.map(({ key }) => key));
  const needed = new Map<string, KubernetesObject>();
  const neededFirstBy = new Map<ObjectVersion, string[]>();
  for (const version of versions) {
    const dependencies = version.object === undefined ? [] : dependenciesOf(version.object, priorities);
    for (const object of dependencies.flatMap((one) => withoutAbsent(one, absent))) {
      const key = keyOf(identityOf(object));
      if (recordedKeys.has(key)) continue;
      const existing = needed.get(key);
      if (existing === undefined) neededFirstBy.set(version, [...(neededFirstBy.get(version) ?? []), key]);
      needed.set(key, existing === undefined ? object : mergeData(existing, object));
    }
  }
  const added: ObjectVersion[] = [];
  const all = versions.flatMap((version) => {
    const own = (neededFirstBy.get(version) ?? []).map((key): ObjectVersion => {
      const object = needed.get(key) as KubernetesObject;
      return { key, atMs: version.atMs, ...identityOf(object), object };
    });
    added.push(...own);
    return [...own, version];
  });
  return { standings: all, added };
}

function withoutAbsent(
  object: KubernetesObject & { data?: object },
  absent: readonly AbsentSetting[],
): KubernetesObject[] {
  const { namespace, name } = object.metadata;
  const own = absent.filter((one) => one.kind === object.kind && one.namespace === namespace && one.name === name);
  if (own.length === 0) return [object];
  const data = Object.entries(object.data ?? {}).filter(([key]) => !own.some((one) => one.key === key));
  return own.some(({ key }) => key === undefined)
    ? []
    : [{ ...object, data: Object.fromEntries(data) } as KubernetesObject];
}

/** Merges the data of two placeholders, as several pods may need different keys of the same ConfigMap or Secret. */
function mergeData(
  one: KubernetesObject & { data?: object },
  other: KubernetesObject & { data?: object },
): KubernetesObject {
  return other.data === undefined ? one : ({ ...one, data: { ...one.data, ...other.data } } as KubernetesObject);
}

function identityOf({ apiVersion, kind, metadata }: KubernetesObject) {
  return { kind: findKind(apiVersion, kind) as ResourceKind, namespace: metadata.namespace ?? '', name: metadata.name };
}

/** Returns all objects that must exist before an object, or before its pods. */
function dependenciesOf(object: KubernetesObject, priorities: ReadonlyMap<string, number>): KubernetesObject[] {
  const { namespace } = object.metadata;
  const namespaces =
    namespace === undefined || systemNamespaces.includes(namespace) ? [] : [makeObject('Namespace', namespace)];
  const template = templateOf(object);
  const classes = storageClassesOf(object);
  if (template === undefined) return [...namespaces, ...classes];
  return [
    ...namespaces,
    ...classes,
    ...classesOf(template.spec, priorities),
    ...podDependenciesOf(template.spec, namespace ?? 'default'),
  ];
}

interface Claim {
  readonly spec?: { readonly storageClassName?: string };
}

/** Returns the storage classes of a claim, or of the claims that a StatefulSet makes. */
function storageClassesOf(object: KubernetesObject): KubernetesObject[] {
  const { volumeClaimTemplates = [] } = (object as { spec?: { volumeClaimTemplates?: readonly Claim[] } }).spec ?? {};
  const claims = object.kind === 'PersistentVolumeClaim' ? [object as Claim] : volumeClaimTemplates;
  const names = claims.flatMap(({ spec }) => spec?.storageClassName || []);
  return names.filter((name) => name !== 'standard').map(storageClassOf);
}

function classesOf(
  { priorityClassName, runtimeClassName }: PodSpec,
  priorities: ReadonlyMap<string, number>,
): KubernetesObject[] {
  const needs: object[] = [];
  if (priorityClassName && !priorityClassName.startsWith('system-')) {
    const value = priorities.get(priorityClassName) ?? 0;
    needs.push({ ...makeObject('PriorityClass', priorityClassName), apiVersion: 'scheduling.k8s.io/v1', value });
  }
  if (runtimeClassName)
    needs.push({ ...makeObject('RuntimeClass', runtimeClassName), apiVersion: 'node.k8s.io/v1', handler: 'runc' });
  return needs as KubernetesObject[];
}

const placeholderClaim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };

/** Returns how these placeholders can change a result, if they can. */
export function describePlaceholders(added: readonly ObjectVersion[]): string[] {
  const claims = added.filter(({ kind }) => kind.kind === 'PersistentVolumeClaim');
  if (claims.length === 0) return [];
  const names = claims.slice(0, 3).map(({ namespace, name }) => `${namespace}/${name}`);
  const more = claims.length > names.length ? ` and ${claims.length - names.length} more` : '';
  return [
    `missing claims (${names.join(', ')}${more}) get 1Gi on one node each, so pods that share one run on the same node; their real size, zone and access mode are unknown`,
  ];
}

/** Returns placeholders of the objects that a pod refers to. */
export function podDependenciesOf(spec: PodSpec, namespace: string): KubernetesObject[] {
  const { serviceAccountName } = spec;
  const needs: KubernetesObject[] = [];
  if (serviceAccountName && serviceAccountName !== 'default')
    needs.push(makeObject('ServiceAccount', serviceAccountName, namespace));
  for (const [name, keys] of referencedKeysOf(spec, 'ConfigMap'))
    needs.push(makeObjectWithKeys('ConfigMap', name, namespace, keys));
  // These databases do not start with an empty password.
  const isDatabase = spec.containers?.some(({ image = '' }) => /(^|\/)(postgres|mysql|mariadb)([:@]|$)/.test(image));
  for (const [name, keys] of referencedKeysOf(spec, 'Secret')) {
    if (isDatabase && keys.size === 0) keys.add('POSTGRES_PASSWORD').add('MYSQL_ROOT_PASSWORD');
    needs.push(makeObjectWithKeys('Secret', name, namespace, keys, isDatabase ? btoa('placeholder') : ''));
  }
  for (const { persistentVolumeClaim, csi } of spec.volumes ?? []) {
    if (csi !== undefined) needs.push(inlineDriverOf(csi.driver));
    if (!persistentVolumeClaim?.claimName) continue;
    const claim = makeObject('PersistentVolumeClaim', persistentVolumeClaim.claimName, namespace);
    needs.push({ ...claim, spec: placeholderClaim } as KubernetesObject);
  }
  return needs;
}

/** The driver of a volume that a pod describes itself, such as the Secrets Store's. */
function inlineDriverOf(name: string): KubernetesObject {
  const spec = { attachRequired: false, volumeLifecycleModes: ['Ephemeral', 'Persistent'] };
  return { ...makeObject('CSIDriver', name), apiVersion: 'storage.k8s.io/v1', spec } as KubernetesObject;
}

function makeObject(kind: string, name: string, namespace?: string): KubernetesObject {
  return { apiVersion: 'v1', kind, metadata: namespace === undefined ? { name } : { name, namespace } };
}

function makeObjectWithKeys(
  kind: string,
  name: string,
  namespace: string,
  keys: ReadonlySet<string>,
  value = '',
): KubernetesObject {
  const data = Object.fromEntries([...keys].map((key) => [key, value]));
  return { ...makeObject(kind, name, namespace), ...(keys.size > 0 && { data }) } as KubernetesObject;
}

/** A reference to a ConfigMap or Secret. Its fields differ between env, envFrom, volumes and projections. */
interface SettingsReference {
  readonly name?: string;
  readonly secretName?: string;
  readonly key?: string;
  readonly items?: readonly { readonly key: string }[];
  readonly optional?: boolean;
}

/** Returns the ConfigMaps or Secrets that pods need, with the keys that they use of each. */
function referencedKeysOf(spec: PodSpec, kind: 'ConfigMap' | 'Secret'): Map<string, Set<string>> {
  const word = kind === 'ConfigMap' ? 'configMap' : 'secret';
  const containers = [...(spec.initContainers ?? []), ...spec.containers];
  const references: (SettingsReference | undefined)[] = [
    ...containers.flatMap(({ env = [] }) => env.map(({ valueFrom }) => valueFrom?.[`${word}KeyRef`])),
    ...containers.flatMap(({ envFrom = [] }) => envFrom.map((from) => from[`${word}Ref`])),
    ...(spec.volumes ?? []).flatMap((volume) => [
      volume[word],
      kind === 'Secret' ? volume.csi?.nodePublishSecretRef : undefined,
      ...(volume.projected?.sources ?? []).map((source) => source[word]),
    ]),
  ];
  const found = new Map<string, Set<string>>();
  for (const { name, secretName, key, items = [], optional } of references.flatMap((one) => one ?? [])) {
    const referencedName = name ?? secretName;
    if (!referencedName || optional === true) continue;
    const keys = found.get(referencedName) ?? new Set<string>();
    for (const one of [key, ...items.map((item) => item.key)]) if (one !== undefined) keys.add(one);
    found.set(referencedName, keys);
  }
  return found;
}
