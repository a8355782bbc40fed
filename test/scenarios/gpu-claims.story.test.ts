/** GPUs of a DRA driver: extended resources, taints, quotas, and devices that take time to become ready. */

import { expect, test } from 'vitest';
import { deviceClass, driver, slice } from '../../actors/control-plane/scheduler/testing/sample-devices.ts';
import type { KubernetesObject, Pod } from '../../protocol/objects.ts';
import { startTestCluster, type TestCluster } from '../test-cluster.ts';
import { fault } from './fault-words.ts';
import { claimOf, claimResource, devicesOf, gpuPod, gpuTemplate, isRunning } from './sample-gpus.ts';

const hasEvent = (cluster: TestCluster, pod: string, text: string) =>
  cluster.events(pod).some((event) => event.includes(text));

/** Creates pods one after the other, so that they get the devices in order. */
function run(cluster: TestCluster, ...pods: Pod[]): void {
  for (const pod of pods) {
    cluster.create(pod);
    cluster.until(`${pod.metadata.name} runs`, () => isRunning(cluster, pod.metadata.name));
  }
}

test('a pod that asks for nvidia.com/gpu gets a claim from the scheduler, and gives its GPUs back', () => {
  const cluster = startTestCluster({ nodes: [{ count: 1 }, { count: 1, gpus: '4 × h100' }] });
  // All at once: the GPUs of a claim that is not written yet are taken too.
  for (const name of ['one', 'two', 'three']) cluster.create(gpuPod(name, 2));
  cluster.until('two run', () => isRunning(cluster, 'one') && isRunning(cluster, 'two'));
  expect([...devicesOf(cluster, 'one'), ...devicesOf(cluster, 'two')]).toEqual(['gpu-0', 'gpu-1', 'gpu-2', 'gpu-3']);
  expect(cluster.get<Pod>('pods', 'one').status?.extendedResourceClaimStatus).toEqual({
    resourceClaimName: expect.stringMatching(/^one-extended-resources-.{5}$/),
    requestMappings: [{ containerName: 'main', resourceName: 'nvidia.com/gpu', requestName: 'container-0-request-0' }],
  });
  expect(cluster.exec('one', ['nvidia-smi', '-L']).output.match(/H100/g)).toHaveLength(2);
  expect(hasEvent(cluster, 'three', '2 cannot allocate all claims')).toBe(true);

  cluster.delete('pods', 'one');
  cluster.until('the third runs', () => isRunning(cluster, 'three'), { withinMs: 30_000 });
  expect(devicesOf(cluster, 'three')).toEqual(['gpu-0', 'gpu-1']);
  cluster.until('the claim is gone', () => claimOf(cluster, 'one') === undefined);
});

test('a node that has the extended resource itself gives it without a claim', () => {
  const nodes = [
    { count: 1, gpus: 'l4' },
    { count: 1, capacity: { 'nvidia.com/gpu': '2' } },
  ];
  const cluster = startTestCluster({ nodes });
  run(cluster, gpuPod('large', 2), gpuPod('small', 1));
  expect(cluster.get<Pod>('pods', 'large').spec.nodeName).toBe('node-2');
  expect(claimOf(cluster, 'large')).toBeUndefined();
  expect(devicesOf(cluster, 'small')).toEqual(['gpu-0']);
});

test('no new pod gets a broken GPU, and the pod that has it stays', () => {
  const cluster = startTestCluster({ nodes: [{ count: 1, gpus: '2 × h100' }] });
  cluster.create(gpuTemplate('gpu'));
  run(cluster, gpuPod('old', 'gpu'));
  fault(cluster, 'break-gpu', 'node-1');
  const heal = fault(cluster, 'break-gpu', 'node-1', '--device', 'gpu-1');
  cluster.advance(1000);
  cluster.create(gpuPod('new', 'gpu'));
  cluster.during(60_000, 'only the old pod runs', () => isRunning(cluster, 'old') && !isRunning(cluster, 'new'));
  heal();
  cluster.until('the new one runs', () => isRunning(cluster, 'new'), { withinMs: 30_000 });
});

test('a NoExecute taint of a GPU deletes its pod when the toleration has run out', () => {
  const cluster = startTestCluster({ nodes: [{ count: 1, gpus: '5 × h100' }] });
  const toleration = { operator: 'Exists', effect: 'NoExecute' };
  cluster.create(gpuTemplate('plain'));
  for (const name of ['patient', 'spared'])
    cluster.create(gpuTemplate(name, { tolerations: [{ ...toleration, tolerationSeconds: 120 }] }));
  cluster.create(gpuTemplate('tolerant', { tolerations: [toleration] }));
  const names = ['plain', 'patient', 'spared', 'tolerant'];
  run(cluster, ...names.map((name) => gpuPod(name, name)), gpuPod('extended', 1));
  const left = () => cluster.pods().map(({ metadata }) => metadata.name);
  const heals = [0, 1, 2, 3, 4].map((i) => fault(cluster, 'break-gpu', 'node-1', '--device', `gpu-${i}`, '--evicts'));

  cluster.advance(110_000);
  expect(left()).toEqual(['extended', 'patient', 'spared', 'tolerant']);
  expect(cluster.events('plain')).toContain('DeviceTaintManagerEviction: Marking for deletion');
  heals[2]?.();
  cluster.advance(20_000);
  expect(left()).toEqual(['extended', 'spared', 'tolerant']);
  expect(cluster.events('spared')).toContain('DeviceTaintManagerEviction: Cancelling deletion');
});

test('a quota limits the devices of a class', () => {
  const cluster = startTestCluster({ nodes: [{ count: 1, gpus: '8 × h100' }] });
  const name = 'gpu.nvidia.com.deviceclass.resource.k8s.io/devices';
  const spec = { hard: { [name]: '3' } };
  cluster.create({ apiVersion: 'v1', kind: 'ResourceQuota', metadata: { name: 'gpus' }, spec } as KubernetesObject);
  cluster.create(gpuTemplate('pair', { count: 2 }));
  cluster.advance(2000);
  run(cluster, gpuPod('first', 'pair'));
  cluster.create(gpuPod('second', 'pair'));
  cluster.until('it is refused', () => hasEvent(cluster, 'second', `exceeded quota: gpus, requested: ${name}=2`));
  cluster.delete('pods', 'first');
  cluster.until('the second runs', () => isRunning(cluster, 'second'), { withinMs: 60_000 });
});

/** Starts a cluster in which a pod waits for a device with binding conditions. Returns what reports a condition. */
function waitingPod(): [TestCluster, (type: string) => void] {
  const cluster = startTestCluster({ nodes: 1 });
  const device = { name: 'gpu-0', bindingConditions: ['Attached'], bindingFailureConditions: ['Lost'] };
  for (const object of [deviceClass(), slice('node-1', [device]), gpuTemplate('gpu', { deviceClassName: 'gpu' })])
    cluster.create(object);
  cluster.create(gpuPod('train', 'gpu'));
  cluster.until('it waits', () => hasEvent(cluster, 'train', 'BindingConditionsPending'));
  const report = (type: string) => {
    const condition = {
      type,
      status: 'True',
      reason: 'Test',
      message: 'so',
      lastTransitionTime: '2026-01-01T00:00:00Z',
    };
    const devices = [{ driver, pool: 'node-1', device: 'gpu-0', conditions: [condition] }];
    cluster.patch(claimResource, claimOf(cluster, 'train')?.metadata.name ?? '', { status: { devices } }, 'status');
  };
  return [cluster, report];
}

const isBound = (cluster: TestCluster) => cluster.get<Pod>('pods', 'train').spec.nodeName !== undefined;

test('a pod is bound when its device has become ready', () => {
  const [cluster, report] = waitingPod();
  cluster.during(60_000, 'it is not bound', () => !isBound(cluster));
  report('Attached');
  cluster.until('it is bound', () => isBound(cluster), { withinMs: 6000 });
});

test('a device that fails to become ready, or takes ten minutes, is allocated anew', () => {
  const [cluster, report] = waitingPod();
  report('Lost');
  cluster.until('it has failed', () => hasEvent(cluster, 'train', 'reason=Test, message="so"'), { withinMs: 6000 });
  cluster.until('the device is given back', () =>
    hasEvent(cluster, 'train', 'deallocation of ResourceClaim completed'),
  );
  cluster.advance(590_000);
  expect(hasEvent(cluster, 'train', 'device binding timeout')).toBe(false);
  cluster.until('it is late', () => hasEvent(cluster, 'train', 'device binding timeout'), { withinMs: 40_000 });
  expect(isBound(cluster)).toBe(false);
});

test('the example driver publishes devices with binding conditions, and its controller reports them ready', () => {
  const cluster = startTestCluster({ nodes: 1 });
  const image = 'registry.k8s.io/dra-example-driver/dra-example-driver:v0.2.0';
  const containers = [
    { name: 'plugin', image, command: ['dra-example-kubeletplugin', '--binding-conditions=true'] },
    { name: 'controller', image, command: ['dra-example-controller', '--enable-plugin=BindingConditions'] },
  ];
  run(cluster, gpuPod('driver', 0, { containers, automountServiceAccountToken: false }));
  for (const object of [deviceClass(), gpuTemplate('gpu', { deviceClassName: 'gpu' })]) cluster.create(object);
  run(cluster, gpuPod('train', 'gpu'));
  expect(hasEvent(cluster, 'train', 'BindingConditionsPending')).toBe(true);
  expect(cluster.exec('train', ['printenv', 'GPU_DEVICE_0']).output).toBe('gpu-0\n');
  fault(cluster, 'break-gpu', 'node-1', '--evicts');
  cluster.until('the pod is evicted', () => cluster.find('pods', 'train') === undefined);
});

test.each(['--num-devices=1000000000', '--gpu-partitions=1000000000'])('the example driver exits with %s', (flag) => {
  const cluster = startTestCluster({ nodes: 1 });
  const image = 'registry.k8s.io/dra-example-driver/dra-example-driver:v0.2.0';
  const containers = [{ name: 'plugin', image, command: ['dra-example-kubeletplugin', flag] }];
  cluster.create(gpuPod('driver', 0, { containers, restartPolicy: 'Never' }));
  cluster.until('it has failed', () => cluster.get<Pod>('pods', 'driver').status?.phase === 'Failed');
  expect(cluster.list('resourceslices.resource.k8s.io')).toEqual([]);
});
