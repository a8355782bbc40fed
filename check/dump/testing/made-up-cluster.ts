/** Makes the objects that `kubectl get` would print for a running cluster, for tests and benchmarks. */

import type { KubernetesObject } from '../../../protocol/objects.ts';
import { ImportedRecording } from '../../../story/import/recording.ts';
import { ClusterDump } from '../cluster-dump.ts';

/** Returns an object. */
export function objectOf(
  apiVersion: string,
  kind: string,
  metadata: { name: string } & Record<string, unknown>,
  rest: object = {},
): KubernetesObject {
  return { apiVersion, kind, metadata: { uid: `${kind}-${metadata.name}`, ...metadata }, ...rest };
}

/** Returns a node. */
export function nodeOf(
  name: string,
  { zone = 'a', cpu = '4', labels = {}, spec = {}, ready = 'True' } = {},
): KubernetesObject {
  const allocatable = { cpu, memory: '32Gi', pods: '110' };
  const status = {
    capacity: allocatable,
    allocatable,
    conditions: [{ type: 'Ready', status: ready }],
    nodeInfo: { kubeletVersion: 'v1.33.4' },
  };
  const all = { 'kubernetes.io/hostname': name, 'topology.kubernetes.io/zone': zone, ...labels };
  return objectOf('v1', 'Node', { name, labels: all }, { spec, status });
}

/** What a workload is like. */
export interface MadeUpWorkload {
  /** `Pod` for bare pods. A kind that Kubernetes does not have is an operator's. */
  readonly kind?: string;
  readonly namespace?: string;
  readonly cpu?: string;
  readonly image?: string;
  readonly startSeconds?: number;
  /** The numbers of the pods that are not ready. */
  readonly unready?: readonly number[];
  readonly budget?: object;
  /** Fields that its pods have, and its template lacks. */
  readonly pod?: object;
  readonly annotations?: object;
  /** Whether the user says that several of its pods can run. */
  readonly isScalable?: boolean;
  /** For each pod, the node label and its value that its disk needs. */
  readonly disks?: readonly (readonly [key: string, value: string])[];
}

/** Returns a workload with a pod on each of some nodes, its Service, and its budget and disks. */
export function runningWorkload(
  name: string,
  nodes: readonly string[],
  options: MadeUpWorkload = {},
): KubernetesObject[] {
  const {
    kind = 'Deployment',
    namespace = 'shop',
    cpu = '100m',
    image = `example.com/${name}:1`,
    startSeconds = 20,
  } = options;
  const { unready = [], budget, disks = [], annotations = {} } = options;
  const labels = { app: name };
  const selector = { matchLabels: labels };
  const readinessProbe = { httpGet: { path: '/ready', port: 8080 } };
  const containers = [
    {
      name: 'main',
      image,
      ports: [{ containerPort: 8080 }],
      readinessProbe,
      resources: { requests: { cpu, memory: '128Mi' } },
    },
  ];
  const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
  const spec = {
    ...(kind !== 'DaemonSet' && { replicas: nodes.length }),
    selector,
    template: { metadata: { labels }, spec: { containers } },
    ...(disks.length > 0 && { volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: claim }] }),
  };
  const isBuiltIn = /^(Deployment|StatefulSet|DaemonSet)$/.test(kind);
  const apiVersion = isBuiltIn ? 'apps/v1' : kind === 'Job' ? 'batch/v1' : 'example.com/v1';
  const ownedBy = (kind: string, name: string) => ({
    ownerReferences: [{ apiVersion, kind, name, uid: `${kind}-${name}`, controller: true }],
  });
  const said = options.isScalable && { annotations: { 'troupe/scalable': 'true' } };
  const setName = `${name}-5d8f6c9b7d`;
  const pods = nodes.map((nodeName, i) => {
    const own =
      kind === 'Deployment'
        ? {
            name: `${setName}-p${i}`,
            labels: { ...labels, 'pod-template-hash': '5d8f6c9b7d' },
            ...ownedBy('ReplicaSet', setName),
          }
        : { name: `${name}-${i}`, labels, ...(kind !== 'Pod' && ownedBy(kind, name)) };
    const conditions = [
      { type: 'PodScheduled', status: 'True', lastTransitionTime: new Date(0).toISOString() },
      {
        type: 'Ready',
        status: unready.includes(i) ? 'False' : 'True',
        lastTransitionTime: new Date(startSeconds * 1000).toISOString(),
      },
    ];
    const volumes = disks[i] && {
      volumes: [{ name: 'data', persistentVolumeClaim: { claimName: `data-${name}-${i}` } }],
    };
    const status = nodeName ? { phase: 'Running', conditions } : { phase: 'Pending' };
    return objectOf(
      'v1',
      'Pod',
      { ...own, namespace, annotations },
      { spec: { containers, ...(nodeName && { nodeName }), ...volumes, ...options.pod }, status },
    );
  });
  const storage = disks.flatMap(([key, value], i) => {
    const volumeName = `pv-${name}-${i}`;
    const nodeAffinity = {
      required: { nodeSelectorTerms: [{ matchExpressions: [{ key, operator: 'In', values: [value] }] }] },
    };
    return [
      objectOf(
        'v1',
        'PersistentVolumeClaim',
        { name: `data-${name}-${i}`, namespace },
        { spec: { ...claim, volumeName } },
      ),
      objectOf(
        'v1',
        'PersistentVolume',
        { name: volumeName },
        { spec: { csi: { driver: 'ebs.csi.aws.com', volumeHandle: volumeName }, nodeAffinity } },
      ),
    ];
  });
  return [
    ...(isBuiltIn ? [objectOf(apiVersion, kind, { name, namespace, ...said }, { spec })] : []),
    ...(kind === 'Deployment'
      ? [objectOf(apiVersion, 'ReplicaSet', { name: setName, namespace, ...ownedBy(kind, name) }, { spec })]
      : []),
    ...(budget
      ? [objectOf('policy/v1', 'PodDisruptionBudget', { name, namespace }, { spec: { selector, ...budget } })]
      : []),
    objectOf(
      'v1',
      'Service',
      { name, namespace },
      { spec: { selector: labels, ports: [{ port: 80, targetPort: 8080 }] } },
    ),
    ...pods,
    ...storage,
  ];
}

/** Returns objects as kubectl prints them. */
export function printedList(items: readonly KubernetesObject[]): string {
  return JSON.stringify({ apiVersion: 'v1', items, kind: 'List', metadata: { resourceVersion: '' } });
}

/** Returns the dump of some objects. */
export function dumpOf(objects: readonly KubernetesObject[]): ClusterDump {
  const recording = new ImportedRecording('dump of API objects', { isDated: false });
  for (const object of objects) recording.recordVersion(0, object);
  return new ClusterDump('cluster.json', recording);
}
