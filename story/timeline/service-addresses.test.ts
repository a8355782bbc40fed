/** The addresses of a Service are counted over all its slices. */

import { expect, test } from 'vitest';
import type { KubernetesObject } from '../../protocol/objects.ts';
import { ServiceAddresses } from './service-addresses.ts';

const addresses = (from: number, count: number) =>
  Array.from({ length: count }, (_, i) => `10.0.${Math.floor((from + i) / 250)}.${(from + i) % 250}`);

const slice = (name: string, ready: readonly string[], notReady: readonly string[] = []) =>
  ({
    apiVersion: 'discovery.k8s.io/v1',
    kind: 'EndpointSlice',
    metadata: { name, namespace: 'shop', labels: { 'kubernetes.io/service-name': 'web' } },
    ports: [{ port: 80 }],
    endpoints: [
      ...ready.map((address) => ({ addresses: [address] })),
      ...notReady.map((address) => ({ addresses: [address], conditions: { ready: false } })),
    ],
  }) as unknown as KubernetesObject;

test('more than 1,000 addresses are counted, and one that moves between slices counts once', () => {
  const counts = new ServiceAddresses();
  for (let i = 0; i < 12; i++) counts.handleChange(slice(`web-${i}`, addresses(i * 100, 100)), undefined, 0);
  expect(counts.countOf('shop', 'web')).toBe(1200);

  const [moved = ''] = addresses(0, 1);
  expect(counts.handleChange(slice('web-new', [moved]), undefined, 5)).toBeUndefined();
  const before = slice('web-0', addresses(0, 100));
  expect(counts.handleChange(slice('web-0', addresses(1, 99)), before, 5)).toBeUndefined();
  expect(counts.countOf('shop', 'web')).toBe(1200);
});

test('the timeline tells when the number changes, and endpoints that are not ready do not count', () => {
  const counts = new ServiceAddresses();
  const [one = '', other = ''] = addresses(0, 2);
  const first = slice('web-x', [one], [other]);
  expect(counts.handleChange(first, undefined, 1)).toMatchObject({ subject: 'web', each: ' has 1 address' });
  const second = slice('web-x', [one, other]);
  expect(counts.handleChange(second, first, 2)).toMatchObject({ each: ' has 2 addresses', weight: 'plain' });
  expect(counts.handleChange(undefined, second, 3)).toMatchObject({ each: ' has no address', weight: 'bad' });
});

test('a pod without the named target port is no address', () => {
  const counts = new ServiceAddresses();
  counts.handleChange({ ...slice('web-x', addresses(0, 1)), ports: null } as KubernetesObject, undefined, 1);
  expect(counts.countOf('shop', 'web')).toBe(0);
});
