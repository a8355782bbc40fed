/** Drivers of devices: the ResourceSlices that they publish, and how kubelets let them prepare claims. */

import { expect, test } from 'vitest';
import type * as resourcev1 from '../../protocol/api-types/resource-v1.ts';
import type { KubernetesObject, Node, Pod, StoredObject } from '../../protocol/objects.ts';
import { nodeAddress } from '../../protocol/subjects.ts';
import { startTestCluster, type TestCluster } from '../test-cluster.ts';

type ResourceSlice = StoredObject<resourcev1.ResourceSlice>;
const slices = 'resourceslices.resource.k8s.io';
const claims = 'resourceclaims.resource.k8s.io';

const slicesOf = (cluster: TestCluster) => cluster.list<ResourceSlice>(slices);
const devicesOf = (cluster: TestCluster) => slicesOf(cluster).flatMap(({ spec }) => spec?.devices ?? []);

/** Creates a claim for one GPU, which is allocated and reserved for a pod on a node without the scheduler. */
function claimDevice(cluster: TestCluster, node: string, device: string, driver = 'gpu.nvidia.com'): Pod {
  const metadata = { name: device };
  const request = { name: 'gpu', exactly: { deviceClassName: driver } };
  const spec = { devices: { requests: [request] } };
  cluster.create({ apiVersion: 'resource.k8s.io/v1', kind: 'ResourceClaim', metadata, spec } as KubernetesObject);
  const pod = cluster.create<Pod>({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: `uses-${device}` },
    spec: {
      schedulingGates: [{ name: 'test/claim' }],
      containers: [{ name: 'main', image: 'nginx', resources: { claims: [{ name: 'gpu' }] } }],
      resourceClaims: [{ name: 'gpu', resourceClaimName: device }],
    },
  });
  const { name, uid } = pod.metadata;
  const results = [{ driver, pool: node, device, request: 'gpu' }];
  const status = { allocation: { devices: { results } }, reservedFor: [{ resource: 'pods', name, uid }] };
  cluster.patch(claims, device, { status }, 'status');
  return pod;
}

/** Binds a pod to a node, as the scheduler does. */
function bind(cluster: TestCluster, pod: Pod, node: string): void {
  cluster.patch('pods', pod.metadata.name, { spec: { schedulingGates: [] } });
  const { name } = pod.metadata;
  const object = { apiVersion: 'v1', kind: 'Binding', metadata: { name }, target: { kind: 'Node', name: node } };
  cluster.call('object.create', { resource: 'pods', subresource: 'binding', namespace: 'default', name, object });
}

const isRunning = (cluster: TestCluster, { metadata }: Pod) =>
  cluster.find<Pod>('pods', metadata.name)?.status?.phase === 'Running';

test('the DRA driver of NVIDIA publishes the GPUs of each node, and its DeviceClasses', () => {
  const cluster = startTestCluster({ nodes: [{ count: 2, gpus: '8 × h100' }, { count: 1 }] });
  cluster.until('both nodes have a slice', () => slicesOf(cluster).length === 2);
  const [slice] = slicesOf(cluster);
  const node = cluster.get<Node>('nodes', 'node-1');
  expect(slice?.metadata.name).toMatch(/^00-gpu\.nvidia\.com-node-1-[a-z0-9]{5}$/);
  expect(slice?.metadata.ownerReferences).toEqual([
    { apiVersion: 'v1', kind: 'Node', name: 'node-1', uid: node.metadata.uid, controller: true },
  ]);
  expect(slice?.spec).toMatchObject({
    driver: 'gpu.nvidia.com',
    nodeName: 'node-1',
    pool: { name: 'node-1', generation: 1, resourceSliceCount: 1 },
  });
  expect(slice?.spec?.devices).toHaveLength(8);
  expect(slice?.spec?.devices?.[0]).toMatchObject({
    name: 'gpu-0',
    attributes: {
      type: { string: 'gpu' },
      productName: { string: 'NVIDIA H100 80GB HBM3' },
      architecture: { string: 'Hopper' },
      cudaComputeCapability: { version: '9.0.0' },
      driverVersion: { version: '580.95.5' },
    },
    capacity: { memory: { value: '81559Mi' } },
  });
  const onSecond = cluster.list<ResourceSlice>(slices, { fieldSelector: 'spec.nodeName=node-2' });
  expect(onSecond.map(({ spec }) => spec?.nodeName)).toEqual(['node-2']);
  expect(new Set(devicesOf(cluster).map(({ attributes }) => attributes?.uuid?.string)).size).toBe(16);
  const classes = cluster.list<KubernetesObject>('deviceclasses.resource.k8s.io').map(({ metadata }) => metadata.name);
  expect(classes).toEqual(['gpu.nvidia.com', 'mig.nvidia.com', 'vfio.gpu.nvidia.com']);
  expect(cluster.get<Node>('nodes', 'node-1').status?.capacity?.['nvidia.com/gpu']).toBeUndefined();

  // Somebody deletes a slice. The driver publishes it again after a while.
  cluster.delete(slices, slice?.metadata.name ?? '');
  cluster.until('it is there again', () => slicesOf(cluster).length === 2);
  cluster.advance(120_000);
  expect(slicesOf(cluster).map(({ spec }) => spec?.pool.generation)).toEqual([1, 1]);
});

test('a GPU that can be divided shares its counters with its parts', () => {
  const settings = { 'gpu-driver': { 'dynamic-mig': true } };
  const cluster = startTestCluster({ nodes: [{ count: 1, gpus: '2 × h100' }], settings });
  cluster.until('all slices are there', () => slicesOf(cluster).length === 3);
  const [counters, first] = slicesOf(cluster).map(({ spec }) => spec);
  expect(counters?.sharedCounters?.map(({ name }) => name)).toEqual(['gpu-0-counter-set', 'gpu-1-counter-set']);
  expect(counters?.sharedCounters?.[0]?.counters).toMatchObject({
    multiprocessors: { value: '132' },
    memory: { value: '81152Mi' },
    'memory-slice-7': { value: '1' },
  });
  // The GPU, and 7 + 7 + 4 + 3 + 2 + 1 + 1 parts.
  expect(first?.devices).toHaveLength(26);
  const part = first?.devices?.find(({ name }) => name === 'gpu-0-mig-3g40gb-9-4');
  expect(part?.attributes).toMatchObject({ type: { string: 'mig' }, profile: { string: '3g.40gb' } });
  const [consumed] = part?.consumesCounters ?? [];
  expect(Object.keys(consumed?.counters ?? {}).filter((name) => name.startsWith('memory-slice'))).toEqual(
    [4, 5, 6, 7].map((i) => `memory-slice-${i}`),
  );
});

test('a broken GPU gets a taint, which goes when it is repaired', () => {
  const cluster = startTestCluster({ nodes: [{ count: 1, gpus: '2 × l40s' }] });
  cluster.until('the slice is there', () => slicesOf(cluster).length === 1);
  const driver = nodeAddress('c', 'node-1', 'gpu-driver');
  cluster.engine.inject(driver, 'device.break', { device: 'gpu-1', effect: 'NoSchedule' });
  const taintsOf = (i: number) => devicesOf(cluster)[i]?.taints;
  cluster.until('it is tainted', () => taintsOf(1) !== undefined);
  expect(taintsOf(1)).toMatchObject([{ key: 'gpu.nvidia.com/xid', value: '79', effect: 'NoSchedule' }]);
  expect(taintsOf(0)).toBeUndefined();
  cluster.engine.inject(driver, 'device.repair', { device: 'gpu-1' });
  cluster.until('the taint is gone', () => taintsOf(1) === undefined);
});

test('containers see the GPUs that their pod claims', () => {
  const cluster = startTestCluster({ nodes: [{ count: 1, gpus: '2 × h100' }] });
  const pod = claimDevice(cluster, 'node-1', 'gpu-1');
  bind(cluster, pod, 'node-1');
  cluster.until('the pod runs', () => isRunning(cluster, pod));
  const { name } = pod.metadata;
  expect(cluster.exec(name, ['printenv', 'NVIDIA_VISIBLE_DEVICES']).output).toBe('void\n');
  const uuid = devicesOf(cluster)[1]?.attributes?.uuid?.string;
  expect(cluster.exec(name, ['nvidia-smi', '-L']).output).toBe(`GPU 0: NVIDIA H100 80GB HBM3 (UUID: ${uuid})\n`);
  const { uid } = cluster.get<KubernetesObject>(claims, 'gpu-1').metadata;
  expect(cluster.get<Pod>('pods', name).status?.containerStatuses?.[0]?.allocatedResourcesStatus).toEqual([
    {
      name: 'claim:gpu',
      resources: [{ resourceID: `k8s.gpu.nvidia.com/claim=${uid}-gpu-1`, health: 'Unknown' }],
    },
  ]);
  cluster.delete('pods', name);
  cluster.until('it is gone', () => cluster.find('pods', name) === undefined);
});

test('a pod waits for a driver that is missing, and its slices are deleted after 30 seconds', () => {
  const cluster = startTestCluster({ nodes: [{ count: 1, gpus: '2 × h100' }] });
  const pod = claimDevice(cluster, 'node-1', 'gpu-0');
  const driver = nodeAddress('c', 'node-1', 'gpu-driver');
  cluster.until('the slice is there', () => slicesOf(cluster).length === 1);
  cluster.engine.crash(driver);
  cluster.advance(5000);
  bind(cluster, pod, 'node-1');
  const failure =
    'FailedPrepareDynamicResources: Failed to prepare dynamic resources: prepare dynamic resources: DRA driver gpu.nvidia.com is not registered';
  cluster.until('it cannot start', () => cluster.events(pod.metadata.name).includes(failure));
  expect(slicesOf(cluster)).toHaveLength(1);
  cluster.until('the slices are deleted', () => slicesOf(cluster).length === 0, { withinMs: 40_000 });
  cluster.engine.restart(driver);
  cluster.until('the pod runs', () => isRunning(cluster, pod), { withinMs: 120_000 });
  expect(slicesOf(cluster)).toHaveLength(1);
  // The pod cannot end without the driver, which has to clean up after it.
  cluster.engine.crash(driver);
  cluster.advance(2000);
  cluster.delete('pods', pod.metadata.name);
  cluster.advance(60_000);
  expect(cluster.find('pods', pod.metadata.name)).toBeDefined();
  cluster.engine.restart(driver);
  cluster.until('it is gone', () => cluster.find('pods', pod.metadata.name) === undefined);
});

test('a pod must not use a claim that is reserved for others', () => {
  const cluster = startTestCluster({ nodes: [{ count: 1, gpus: 'h100' }] });
  const pod = claimDevice(cluster, 'node-1', 'gpu-0');
  cluster.patch(claims, 'gpu-0', { status: { reservedFor: null } }, 'status');
  bind(cluster, pod, 'node-1');
  const { name, uid } = pod.metadata;
  const claim = cluster.get<KubernetesObject>(claims, 'gpu-0').metadata;
  const refusal = `pod ${name} (${uid}) is not allowed to use ResourceClaim gpu-0 (${claim.uid})`;
  const isTold = () => cluster.events(name).some((event) => event.endsWith(refusal));
  cluster.until('it is told so', isTold);
});
