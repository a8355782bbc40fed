/** What counts for the objects of a real cluster at one moment: which are left out, and their order. */

import { templateOf } from '../../cluster/manifests/pod-templates.ts';
import { isMirror } from '../../protocol/kubernetes/kinds/core/pod/pod-facts.ts';
import { podRequests } from '../../protocol/kubernetes/kinds/core/pod/pod-resources.ts';
import { localPathProvisioner } from '../../protocol/kubernetes/kinds/core/volume-binding.ts';
import type { Job, KubernetesObject, Pod } from '../../protocol/objects.ts';
import type { ImportedRecording, ObjectVersion } from './recording.ts';

type ResourceAmounts = Readonly<Record<string, number>>;

/** Kinds that are left out, with the reason. */
const kindsLeftOut: Readonly<Record<string, string>> = {
  ValidatingWebhookConfiguration: 'because webhook servers do not run here',
  MutatingWebhookConfiguration: 'because webhook servers do not run here',
  APIService: 'because extension API servers do not run here',
  HorizontalPodAutoscaler: 'because the replica counts stay as they were',
  PersistentVolume: 'because the claims get new volumes here',
};

/** Returns why an object of a dump is left out; undefined for one that is played, or for which other rules count. */
export function whyNotInDump(recording: ImportedRecording, version: ObjectVersion): string | undefined {
  const { kind } = version;
  const whole = recording.find(version);
  if (whole !== undefined && isMirror(whole)) return 'because they are static pods: nodes reserve room instead';
  return hasEnded(whole) ? 'because they had terminated' : kindsLeftOut[kind.kind];
}

/** Returns what the static pods of each node ask for, by the name of the node. */
export function staticPodRequests(recording: ImportedRecording): Map<string, ResourceAmounts> {
  const requests = new Map<string, ResourceAmounts>();
  for (const version of recording.versions) {
    const pod = version.kind.kind === 'Pod' ? (recording.find(version) as Pod | undefined) : undefined;
    const node = pod?.spec?.nodeName;
    if (pod === undefined || node === undefined || !isMirror(pod) || templateOf(pod) === undefined) continue;
    const sum: Record<string, number> = { ...requests.get(node) };
    for (const [resource, amount] of Object.entries({ ...podRequests(pod), pods: 1 }))
      sum[resource] = (sum[resource] ?? 0) + amount;
    requests.set(node, sum);
  }
  return requests;
}

/** Returns whether an object is a pod or a Job that has finished. */
export function hasEnded(object: KubernetesObject | undefined): boolean {
  if (object?.kind === 'Pod') return ['Succeeded', 'Failed'].includes((object as Pod).status?.phase ?? '');
  if (object?.kind !== 'Job') return false;
  const { conditions = [] } = (object as Job).status ?? {};
  return conditions.some(({ type, status }) => (type === 'Complete' || type === 'Failed') && status === 'True');
}

/** What must exist before others: objects in namespaces, pods with accounts and classes. All other kinds come last. */
const firstKinds: readonly string[] = [
  'Namespace',
  'PriorityClass',
  'RuntimeClass',
  'StorageClass',
  'ServiceAccount',
  'ConfigMap',
  'Secret',
  'PersistentVolumeClaim',
  'Service',
];

/** Returns the objects in an order in which they can be created, with local storage classes. */
export function prepareDump({ skipped }: ImportedRecording, versions: readonly ObjectVersion[]): ObjectVersion[] {
  const prepared = versions.map((version) => {
    const { kind, object } = version;
    if (object === undefined || kind.kind !== 'StorageClass') return version;
    skipped.add('because volumes are folders on the nodes here', 'StorageClass provisioners');
    return { ...version, object: storageClassOf(object.metadata.name) };
  });
  return inCreationOrder(prepared);
}

/** Returns objects in an order in which they can be created. */
export function inCreationOrder(versions: readonly ObjectVersion[]): ObjectVersion[] {
  const rankOf = ({ kind }: ObjectVersion) =>
    (firstKinds.indexOf(kind.kind) + firstKinds.length + 1) % (firstKinds.length + 1);
  return versions.toSorted((a, b) => rankOf(a) - rankOf(b));
}

/** Returns a class whose volumes are folders of the nodes, as those of the class that every cluster has here. */
export function storageClassOf(name: string): KubernetesObject {
  return {
    apiVersion: 'storage.k8s.io/v1',
    kind: 'StorageClass',
    metadata: { name },
    provisioner: localPathProvisioner,
    volumeBindingMode: 'WaitForFirstConsumer',
  } as KubernetesObject;
}

/** Returns a function for the lines of `kubectl cluster-info dump`, in order. It empties those that are not of objects. */
export function logFilter(): (line: string) => string {
  let isLog = false;
  return (line) => {
    const isOther = isLog || /^(==== START logs for container |Cluster info dumped to )/.test(line);
    // A log may end without a line break.
    isLog = isOther && !line.includes('==== END logs for container ') && (isLog || line.startsWith('='));
    return isOther ? '' : line;
  };
}

interface Selection {
  readonly key?: string;
  readonly topologyKey?: string;
}

/** Returns the keys of the node labels that pods ask for, in selectors, affinity and topology spread. */
export function selectedNodeLabels(versions: readonly ObjectVersion[]): Set<string> {
  const keys = new Set<string>();
  const addAll = (value: unknown): void => {
    if (typeof value !== 'object' || value === null) return;
    const { key, topologyKey } = value as Selection;
    for (const one of [key, topologyKey]) if (typeof one === 'string') keys.add(one);
    for (const inner of Object.values(value)) addAll(inner);
  };
  for (const { object } of versions) {
    const spec = object && templateOf(object)?.spec;
    for (const key of Object.keys(spec?.nodeSelector ?? {})) keys.add(key);
    addAll(spec?.affinity);
    addAll(spec?.topologySpreadConstraints);
  }
  return keys;
}
