/**
 * Goal: image pulls take as long as on real nodes: one after the other or sharing the line, without the layers that the
 * node has, and within the limits of the kubelet and of Docker Hub.
 *
 * Method: pods with images of 1 GB start at once on nodes that receive 100 MB/s.
 */

import { describe, expect, test } from 'vitest';
import type { RegistryImage } from '../../protocol/container-program.ts';
import type { Pod } from '../../protocol/objects.ts';
import { startTestCluster, type TestCluster } from '../test-cluster.ts';

const gigabyte = 1e9;
const registry = { 'bandwidth-bytes-per-second': 100_000_000 };

function pod(name: string, image: string, spec: object = {}): Pod {
  const containers = [{ name: 'main', image, ports: [{ containerPort: 80 }] }];
  return { apiVersion: 'v1', kind: 'Pod', metadata: { name }, spec: { containers, ...spec } };
}

/** Starts a pod for each image, and returns when their containers started, in seconds from then on, the first one first. */
function startTimes(cluster: TestCluster, images: readonly string[]): number[] {
  const since = cluster.engine.now();
  for (const [index, image] of images.entries()) cluster.create(pod(`p${index}`, image));
  const startedAt = (index: number) =>
    cluster.get<Pod>('pods', `p${index}`).status?.containerStatuses?.[0]?.state?.running?.startedAt;
  cluster.until('all run', () => images.every((_, index) => startedAt(index) !== undefined), { withinMs: 200_000 });
  const seconds = images.map((_, index) => Math.round((Date.parse(startedAt(index) ?? '') - since) / 1000));
  return seconds.sort((a, b) => a - b);
}

const large = ['a:1', 'b:1', 'c:1', 'd:1'].map((image): RegistryImage => ({ image, sizeBytes: gigabyte }));
const names = large.map(({ image }) => image);

describe('four images of 1 GB at 100 MB/s', () => {
  test('take 10, 20, 30 and 40 s one at a time', () => {
    const cluster = startTestCluster({ nodes: 1, images: large, settings: { registry } });
    const expected = [10, 20, 30, 40];
    for (const [index, at] of startTimes(cluster, names).entries()) {
      expect(Math.abs(at - (expected[index] ?? 0))).toBeLessThanOrEqual(2);
    }
  });

  test('take 40 s each in parallel', () => {
    const settings = { registry, kubelet: { 'serialize-image-pulls': false } };
    const cluster = startTestCluster({ nodes: 1, images: large, settings });
    for (const at of startTimes(cluster, names)) expect(Math.abs(at - 40)).toBeLessThanOrEqual(2);
  });
});

test('an image costs only the layers that the node does not have', () => {
  const images: RegistryImage[] = [
    { image: 'shop', base: 'node:22', sizeBytes: 1.1 * gigabyte },
    { image: 'cart', base: 'node:22', sizeBytes: 1.2 * gigabyte },
    { image: 'node', sizeBytes: gigabyte },
  ];
  const cluster = startTestCluster({ nodes: 1, images, settings: { registry } });
  const [first = 0, second = 0] = startTimes(cluster, ['shop:1', 'cart:1']);
  expect(first).toBeGreaterThanOrEqual(11);
  expect(second - first).toBeLessThanOrEqual(3);
});

test('Docker Hub refuses an address that pulls too much, in containerd’s words', () => {
  const settings = { registry: { 'docker-hub-pulls-per-hour': 2 } };
  const cluster = startTestCluster({ nodes: 1, settings });
  for (const name of ['one', 'two', 'three']) cluster.create(pod(name, `example/${name}:1`));
  const waitingOf = (name: string) => cluster.get<Pod>('pods', name).status?.containerStatuses?.[0]?.state?.waiting;
  const refused = () => ['one', 'two', 'three'].filter((name) => waitingOf(name)?.reason === 'ErrImagePull');
  cluster.until('one is refused', () => refused().length === 1);
  const [name = ''] = refused();
  const reference = `docker.io/example/${name}:1`;
  expect(waitingOf(name)?.message?.replace(/sha256:\w{64}/, 'DIGEST')).toBe(
    `rpc error: code = Unknown desc = failed to pull and unpack image "${reference}": failed to copy: httpReadSeeker: failed open: ` +
      `unexpected status code https://registry-1.docker.io/v2/example/${name}/manifests/DIGEST: 429 Too Many Requests - Server message: ` +
      'toomanyrequests: You have reached your unauthenticated pull rate limit. https://www.docker.com/increase-rate-limit',
  );
});

test('more than 10 pulls at once exceed the rate of the kubelet, and are tried again', () => {
  const settings = { kubelet: { 'serialize-image-pulls': false } };
  const cluster = startTestCluster({ nodes: 1, settings });
  const pods = Array.from({ length: 30 }, (_, index) => `p${index}`);
  for (const name of pods) cluster.create(pod(name, `registry.example/${name}:1`));
  cluster.until('all run', () => pods.every((name) => cluster.get<Pod>('pods', name).status?.phase === 'Running'));
  const failures = pods.flatMap((name) => cluster.events(name)).filter((event) => event.includes('pull QPS exceeded'));
  expect(failures.length).toBeGreaterThan(0);
});
