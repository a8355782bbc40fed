/** Only the program of an image tells whether a store keeps data. */

import { expect, test } from 'vitest';
import { bedOf } from '../testing/made-up-losses.ts';
import { shopOf } from '../testing/small-shop.ts';
import { findLostData } from './static-findings.ts';

test.each([
  ['proxy.example.com/library/postgres:16', true],
  ['example.com/docker-proxy/postgres:16', true],
  ['bitnami/memcached:1.6', false],
  ['example.com/pgbouncer:1', false],
])('a store with the image %s and no volume loses data: %s', (image, isLost) => {
  const { workloads } = bedOf(shopOf([{ name: 'store', set: { 'container.image': image }, facts: { role: 'store' } }]));
  expect(findLostData(workloads[0]!) !== undefined).toBe(isLost);
});
