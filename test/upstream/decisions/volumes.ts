/** Volumes: how many fit on a node, which zone they are in, and who needs them. */

import * as fc from 'fast-check';
import { putObject } from '../../../actors/client-go/store.ts';
import { hasStopped } from '../../../actors/control-plane/controller-manager/attachdetach/cache.ts';
import { makeCache, nodesInOrder, putNode, putPod } from '../../../actors/control-plane/scheduler/cache.ts';
import { makeOwners } from '../../../actors/control-plane/scheduler/owners.ts';
import type { SchedulingContext } from '../../../actors/control-plane/scheduler/plugin.ts';
import { nodeVolumeLimits } from '../../../actors/control-plane/scheduler/plugins/node-volume-limits.ts';
import { volumeZone } from '../../../actors/control-plane/scheduler/plugins/volume-zone.ts';
import { podRequirementsOf } from '../../../actors/control-plane/scheduler/pod-requirements.ts';
import { makeStorage } from '../../../actors/control-plane/scheduler/storage.ts';
import {
  type CSINode,
  csiResources,
  isForManyNodes,
  type VolumeAttachment,
} from '../../../protocol/kubernetes/kinds/storage/csi-volume.ts';
import type { Node, PersistentVolume, PersistentVolumeClaim, Pod, StorageClass } from '../../../protocol/objects.ts';
import { decision } from '../decision.ts';

interface Volumes {
  pod: Pod;
  nodes: Node[];
  pods: Pod[];
  claims: PersistentVolumeClaim[];
  volumes: PersistentVolume[];
  classes: StorageClass[];
  drivers: CSINode[];
  attachments: VolumeAttachment[];
}

const driverNames = ['disks.example.com', 'ebs.csi.aws.com'];
const driver = fc.constantFrom(...driverNames);
const places = [0, 1, 2, 3];
const nodeNames = ['n0', 'n1', 'n2'];
const zoneLabels = ['topology.kubernetes.io/zone', 'failure-domain.beta.kubernetes.io/zone'];

const labels = (zones: readonly string[]) =>
  fc.oneof(
    fc.constant({}),
    fc
      .record({ key: fc.constantFrom(...zoneLabels), zone: fc.constantFrom(...zones) })
      .map(({ key, zone }) => ({ [key]: zone })),
  );

const source = fc.oneof(
  driver.map((name) => (at: number) => ({ csi: { driver: name, volumeHandle: `h${at}` } })),
  fc.constant((at: number) => ({ awsElasticBlockStore: { volumeID: `aws://zone/vol-${at}` } })),
  fc.constant(() => ({ hostPath: { path: '/' } })),
);

const metadata = (name: string) => ({ name, namespace: 'default', uid: name });
const podWith = (name: string, claims: readonly number[], nodeName?: string): Pod => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: metadata(name),
  spec: {
    containers: [{ name: 'c', image: 'c' }],
    ...(nodeName !== undefined && { nodeName }),
    volumes: claims.map((at) => ({ name: `v${at}`, persistentVolumeClaim: { claimName: `c${at}` } })),
  },
});

const volumes: fc.Arbitrary<Volumes> = fc
  .record({
    wanted: fc.subarray(places),
    used: fc.array(fc.record({ claims: fc.subarray(places), node: fc.constantFrom(...nodeNames) }), { maxLength: 3 }),
    nodes: fc.array(labels(['a', 'b']), { minLength: 3, maxLength: 3 }),
    limits: fc.array(fc.option(fc.array(fc.nat(3), { minLength: 2, maxLength: 2 })), { minLength: 3, maxLength: 3 }),
    sources: fc.array(source, { minLength: 4, maxLength: 4 }),
    volumeLabels: fc.array(labels(['a', 'b', 'a__b', 'a__']), { minLength: 4, maxLength: 4 }),
    bound: fc.array(fc.boolean(), { minLength: 4, maxLength: 4 }),
    provisioner: fc.constantFrom(...driverNames, 'kubernetes.io/aws-ebs'),
    attached: fc.array(fc.record({ at: fc.constantFrom(...places), node: fc.constantFrom(...nodeNames) }), {
      maxLength: 3,
    }),
  })
  .map((input) => ({
    pod: podWith('new', input.wanted),
    pods: input.used.map(({ claims, node }, i) => podWith(`p${i}`, claims, node)),
    nodes: nodeNames.map((name, i) => ({
      apiVersion: 'v1',
      kind: 'Node',
      metadata: { name, ...(input.nodes[i] !== undefined && { labels: input.nodes[i] }) },
    })),
    drivers: nodeNames.flatMap((name, i) => {
      const counts = input.limits[i];
      if (counts == null) return [];
      const drivers = driverNames.map((one, at) => ({
        name: one,
        nodeID: name,
        allocatable: { count: counts[at] ?? 0 },
      }));
      return { apiVersion: 'storage.k8s.io/v1', kind: 'CSINode', metadata: { name }, spec: { drivers } };
    }),
    classes: [
      {
        apiVersion: 'storage.k8s.io/v1',
        kind: 'StorageClass',
        metadata: { name: 'late' },
        provisioner: input.provisioner,
        volumeBindingMode: 'WaitForFirstConsumer',
      },
    ],
    volumes: places.map((at) => ({
      apiVersion: 'v1',
      kind: 'PersistentVolume',
      metadata: { name: `v${at}`, labels: input.volumeLabels[at] ?? {} },
      spec: input.sources[at]?.(at) ?? {},
    })),
    claims: places.map((at) => ({
      apiVersion: 'v1',
      kind: 'PersistentVolumeClaim',
      metadata: metadata(`c${at}`),
      spec: { storageClassName: 'late', ...(input.bound[at] && { volumeName: `v${at}` }) },
    })),
    attachments: input.attached.map(({ at, node }, i) => ({
      apiVersion: 'storage.k8s.io/v1',
      kind: 'VolumeAttachment',
      metadata: { name: `a${i}` },
      spec: { attacher: 'disks.example.com', nodeName: node, source: { persistentVolumeName: `v${at}` } },
    })),
  }));

function refusals(input: Volumes): Record<string, string> {
  const cache = makeCache();
  for (const node of input.nodes) putNode(cache, node);
  for (const pod of input.pods) putPod(cache, pod);
  const storage = makeStorage();
  for (const one of input.claims) putObject(storage.persistentvolumeclaims, one);
  for (const one of input.volumes) putObject(storage.persistentvolumes, one);
  for (const one of input.classes) putObject(storage['storageclasses.storage.k8s.io'], one);
  for (const one of input.drivers) putObject(storage[csiResources.nodes], one);
  for (const one of input.attachments)
    putObject(storage[csiResources.attachments], one, { node: ({ spec }) => [spec.nodeName] });
  const context: SchedulingContext = {
    pod: input.pod,
    needs: podRequirementsOf(input.pod),
    cache,
    services: [],
    owners: makeOwners(),
    storage,
    hardPodAffinityWeight: 1,
  };
  const filters = [nodeVolumeLimits, volumeZone].flatMap((plugin) => plugin.filter?.(context) ?? []);
  const found: Record<string, string> = {};
  for (const [place, node] of nodesInOrder(cache).entries()) {
    for (const filter of filters) {
      const refusal = typeof filter === 'function' ? filter(node, place) : filter;
      if (refusal !== undefined) found[node.name] ??= `${refusal.plugin}: ${refusal.reasons.join()}`;
    }
  }
  return found;
}

const state = fc.constantFrom({}, { running: {} }, { waiting: {} }, { terminated: { exitCode: 0 } });
const statuses = fc.array(
  state.map((one) => ({ name: 'c', image: 'c', imageID: '', ready: false, restartCount: 0, state: one })),
  { maxLength: 2 },
);
const endingPod = fc
  .record({
    phase: fc.constantFrom('Pending', 'Running', 'Succeeded', 'Failed', 'Unknown'),
    isDeleting: fc.boolean(),
    containerStatuses: statuses,
    initContainerStatuses: statuses,
    ephemeralContainerStatuses: statuses,
  })
  .map(({ isDeleting, ...status }) => ({
    ...podWith('p', []),
    metadata: { ...metadata('p'), ...(isDeleting && { deletionTimestamp: '2026-01-01T00:00:00Z' }) },
    status,
  }));

const modes = ['ReadWriteOnce', 'ReadOnlyMany', 'ReadWriteMany', 'ReadWriteOncePod'];

export const decisions = [
  decision({
    name: 'volumes: limits and zones',
    upstream: 'nodevolumelimits.CSILimits and volumezone.VolumeZone',
    input: volumes,
    decide: refusals,
    kept: 50,
  }),
  decision({
    name: 'volumes: pods that need them no more',
    upstream: 'volume/util.IsPodTerminated',
    input: endingPod,
    decide: hasStopped,
    kept: 30,
  }),
  decision({
    name: 'volumes: for many nodes',
    upstream: 'volume/util.IsMultiAttachAllowed',
    input: fc.subarray(modes).map((accessModes) => ({
      apiVersion: 'v1',
      kind: 'PersistentVolume',
      metadata: { name: 'v' },
      spec: { accessModes, nfs: { server: 's', path: '/' } },
    })),
    decide: isForManyNodes,
    kept: 16,
  }),
];
