/**
 * Goal: a pod waits for exactly the volumes that its containers use, and says why one cannot be mounted.
 *
 * Method: pods name volumes whose sources are missing or do not fit, with and without a container that uses them.
 */

import { describe, expect, test } from 'vitest';
import { reasonsOf } from '../../lab/runs/trial/reasons.ts';
import { runOnce } from '../../lab/runs/trial/run-once.ts';
import type { KubernetesObject, Node, Pod } from '../../protocol/objects.ts';
import { parseStory } from '../../story/parse-story.ts';
import { silentReporter } from '../../story/play/run-reporter.ts';
import { startTestCluster, type TestCluster } from '../test-cluster.ts';

const volumeMounts = [{ name: 'v', mountPath: '/data' }];
const volumeDevices = [{ name: 'v', devicePath: '/dev/xvdb' }];
const claimed = { persistentVolumeClaim: { claimName: 'data' } };

const object = (kind: string, name: string, more: object, apiVersion = 'v1') =>
  ({ apiVersion, kind, metadata: { name }, ...more }) as KubernetesObject;
const driver = (spec: object, name = 'vault.example.com') => object('CSIDriver', name, { spec }, 'storage.k8s.io/v1');
const claimSpec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
const claim = (spec = {}, name = 'data') => object('PersistentVolumeClaim', name, { spec: { ...claimSpec, ...spec } });

/** Makes a volume, and the claim that asks for it. */
function boundTo(source: object, volumeMode = 'Filesystem'): KubernetesObject[] {
  const both = { accessModes: ['ReadWriteOnce'], storageClassName: '', volumeMode };
  const volume = object('PersistentVolume', 'pv', { spec: { ...both, capacity: { storage: '1Gi' }, ...source } });
  return [volume, claim({ ...both, volumeName: 'pv' })];
}

function localOn(key: string, value: string): object {
  const nodeSelectorTerms = [{ matchExpressions: [{ key, operator: 'In', values: [value] }] }];
  return { local: { path: '/mnt' }, nodeAffinity: { required: { nodeSelectorTerms } } };
}

function pod(source: object, use: object = { volumeMounts }, spec: object = { nodeName: 'node-1' }, name = 'p') {
  const containers = [{ name: 'main', image: 'nginx', ...use }];
  return object('Pod', name, { spec: { containers, volumes: [{ name: 'v', ...source }], ...spec } });
}

function start(objects: readonly KubernetesObject[]): TestCluster {
  const cluster = startTestCluster({ nodes: 2 });
  for (const one of objects) {
    cluster.create(one);
    cluster.advance(1000);
  }
  cluster.advance(15_000);
  return cluster;
}

const isReady = (cluster: TestCluster) => cluster.readyPods().some(({ metadata }) => metadata.name === 'p');
const failures = (cluster: TestCluster) =>
  cluster
    .events('p')
    .filter((one) => one.startsWith('Failed'))
    .join('\n');

describe('a volume that no container uses', () => {
  test.each([
    { secret: { secretName: 'gone' } },
    { configMap: { name: 'gone' } },
    { projected: { sources: [{ secret: { name: 'gone' } }] } },
    { hostPath: { path: '/etc/hosts', type: 'Directory' } },
    { csi: { driver: 'vault.example.com' } },
    claimed,
  ])('does not hold back the kubelet: %j', (source) => {
    const cluster = start([pod(source, {})]);
    cluster.patch('pods', 'p', { metadata: { labels: { mounted: 'again' } } });
    cluster.advance(1000);
    expect([isReady(cluster), failures(cluster)]).toEqual([true, '']);
  });

  test('still holds back the scheduler, if it is a claim', () => {
    expect(failures(start([pod(claimed, {}, {})]))).toContain('persistentvolumeclaim "data" not found');
  });

  test('is attached, but not reported in use', () => {
    const disk = { csi: { driver: 'ebs.csi.aws.com', volumeHandle: 'vol-1' } };
    const cluster = start([driver({}, 'ebs.csi.aws.com'), ...boundTo(disk), pod(claimed, {})]);
    const { volumesAttached, volumesInUse } = cluster.get<Node>('nodes', 'node-1').status ?? {};
    expect([isReady(cluster), volumesAttached?.length, volumesInUse]).toEqual([true, 1, undefined]);
  });

  test('is mounted when an ephemeral container needs it', () => {
    const cluster = start([pod({ configMap: { name: 'late' } }, {})]);
    const ephemeralContainers = [{ name: 'debug', image: 'busybox', command: ['cat', '/data/a'], volumeMounts }];
    cluster.patch('pods', 'p', { spec: { ephemeralContainers } }, 'ephemeralcontainers');
    const ended = () => cluster.get<Pod>('pods', 'p').status?.ephemeralContainerStatuses?.[0]?.state?.terminated;
    cluster.advance(10_000);
    expect([isReady(cluster), ended()]).toEqual([true, undefined]);
    expect(failures(cluster)).toContain('configmap "late" not found');
    cluster.create(object('ConfigMap', 'late', { data: { a: 'b' } }));
    cluster.until('it has read the file', () => ended()?.exitCode === 0);
  });
});

describe('a pod does not start with', () => {
  const inline = { csi: { driver: 'vault.example.com' } };
  const nfs = { nfs: { server: 'files', path: '/' } };
  const elsewhere = localOn('kubernetes.io/hostname', 'node-2');
  const initContainers = [{ name: 'init', image: 'busybox', command: ['true'], volumeMounts }];
  const ephemeral = { ephemeral: { volumeClaimTemplate: { spec: claimSpec } } };
  const limitOf = (containerName: string) => ({
    downwardAPI: { items: [{ path: 'cpu', resourceFieldRef: { containerName, resource: 'limits.cpu' } }] },
  });

  test.each<[string, KubernetesObject[], string]>([
    [
      'a missing Secret of an init container',
      [pod({ secret: { secretName: 'gone' } }, {}, { initContainers })],
      'secret "gone" not found',
    ],
    ['a missing claim as a device', [pod(claimed, { volumeDevices })], 'persistentvolumeclaims "data" not found'],
    ['a claim that only names its volume', [claim({ volumeName: 'pv' }), pod(claimed)], 'PVC is not bound'],
    [
      'files as a device',
      [claim(), pod(claimed, { volumeDevices }, {})],
      'volumeMode Filesystem, but is specified in volumeDevices',
    ],
    [
      'a device as files',
      [...boundTo(localOn('kubernetes.io/os', 'linux'), 'Block'), pod(claimed)],
      'volumeMode Block, but is specified in volumeMounts',
    ],
    [
      'a volume of another node',
      [...boundTo(elsewhere), pod(claimed)],
      'MountVolume.NodeAffinity check failed for volume "pv"',
    ],
    [
      'a device of another node',
      [...boundTo(elsewhere, 'Block'), pod(claimed, { volumeDevices })],
      'MapVolume.NodeAffinity check failed',
    ],
    [
      'a folder of another node',
      [claim(), pod(claimed, {}, { nodeSelector: { 'kubernetes.io/hostname': 'node-2' } }, 'first'), pod(claimed)],
      'no matching NodeSelectorTerms',
    ],
    ['a claim that is not its own', [claim({}, 'p-v'), pod(ephemeral, { volumeMounts }, {})], '(pod is not owner)'],
    [
      'a bound claim that is not its own',
      [boundTo(nfs)[0]!, claim({ storageClassName: '' }, 'p-v'), pod(ephemeral)],
      '(pod is not owner)',
    ],
    ['a driver that is not installed', [pod(inline)], 'vault.example.com not found in the list of registered'],
    ['a driver without inline volumes', [driver({}), pod(inline)], 'volume mode "Ephemeral" not supported'],
    [
      'a driver with only inline volumes',
      [
        driver({ attachRequired: false, volumeLifecycleModes: ['Ephemeral'] }),
        ...boundTo({ csi: { ...inline.csi, volumeHandle: 'a' } }),
        pod(claimed),
      ],
      'volume mode "Persistent" not supported',
    ],
    [
      "a driver's missing Secret",
      [
        driver({ volumeLifecycleModes: ['Ephemeral'] }),
        pod({ csi: { ...inline.csi, nodePublishSecretRef: { name: 'gone' } } }),
      ],
      'fetching NodePublishSecretRef default/gone failed',
    ],
    ['a plugin that was removed', [pod({ cephfs: { monitors: ['ceph'] } })], 'no volume plugin matched'],
    ['a Git repository', [pod({ gitRepo: { repository: 'https://example.com/a.git' } })], 'has been disabled'],
    ['a misspelt medium', [pod({ emptyDir: { medium: 'memory' } })], 'unknown storage medium "memory"'],
    ['huge pages that it has not requested', [pod({ emptyDir: { medium: 'HugePages' } })], 'no resource request'],
    ['the limit of an unknown container', [pod(limitOf('other'))], 'container other not found'],
  ])('%s', (_, objects, reason) => {
    const cluster = start(objects);
    expect(failures(cluster)).toContain(reason);
    expect(cluster.get<Pod>('pods', 'p').status?.podIP).toBeUndefined();
  });

  test('a volume that it can mount once its node has the label, or its driver is installed', () => {
    const labelled = start([...boundTo(localOn('disk', 'ssd')), pod(claimed)]);
    expect(isReady(labelled)).toBe(false);
    labelled.patch('nodes', 'node-1', { metadata: { labels: { disk: 'ssd' } } });
    labelled.until('it runs', () => isReady(labelled));
    const installed = start([pod(inline), driver({ volumeLifecycleModes: ['Ephemeral'] })]);
    expect(isReady(installed)).toBe(true);
  });
});

test('an older kubelet has the plugins of its time', () => {
  const manifests = [pod({ cephfs: { monitors: ['ceph'] } })];
  const story = { name: 'Ceph', cluster: { version: '1.30' }, manifests, expect: [{ ready: 'all', within: '1m' }] };
  const result = runOnce(parseStory(JSON.stringify(story), { file: 'a.yaml', folder: '' }), silentReporter);
  expect(reasonsOf(result)).toEqual([]);
});
