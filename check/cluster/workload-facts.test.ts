/** Which workloads are stores, and which can have another pod. */

import { expect, test } from 'vitest';
import { objectOf, runningWorkload } from '../../lab/inputs/dump/made-up-cluster.ts';
import type { TwinWorkload } from '../../lab/inputs/dump/twin-owners.ts';
import type { Pod } from '../../protocol/objects.ts';
import {
  edited,
  type Objects,
  ownedByOperator,
  quotaOf,
  twinWith,
  web,
  without,
  zonalDisk,
} from './testing/made-up-runs.ts';
import { canScale, fitsQuotas, storeOf } from './workload-facts.ts';

test.each([
  ['postgres:17', 'database'],
  ['example.com:5000/library/rabbitmq@sha256:abc', 'queue'],
  ['redis', 'cache'],
  ['example.com/postgres/web:1', undefined],
  ['postgres-operator:1', undefined],
  ['redis-exporter:1', undefined],
  ['mysql-proxy:1', undefined],
])('the store in the image %s is: %s', (image, store) => {
  expect(twinWith(web(['n1'], { image })).workloads.map(storeOf)).toEqual([store]);
});

const withDisk = web(['n1'], { disks: [zonalDisk] });

test.each<[string, boolean, Objects]>([
  ['a plain Deployment', true, web()],
  ['a StatefulSet', false, web(['n1'], { kind: 'StatefulSet' })],
  ['a Deployment that the dump lacks', false, without('Deployment', web())],
  ["an operator's Deployment", false, edited(web(), 'Deployment', ownedByOperator)],
  ['a Deployment with the strategy Recreate', false, edited(web(), 'Deployment', { 'spec.strategy.type': 'Recreate' })],
  ['a scheduler', false, runningWorkload('job-scheduler', ['n1'])],
  ['a database', false, web(['n1'], { image: 'postgres:17' })],
  ['a Deployment with an unready pod', false, web(['n1', 'n2'], { unready: [1] })],
  ['a Deployment with a disk of its own', false, withDisk],
  [
    'a Deployment with a shared disk',
    true,
    edited(withDisk, 'PersistentVolumeClaim', { 'spec.accessModes': ['ReadWriteMany'] }),
  ],
])('%s can scale: %s', (_, can, objects) => {
  const twin = twinWith(objects);
  expect(canScale(twin, twin.workloads[0] as TwinWorkload)).toBe(can);
});

test.each<[string, boolean, Objects]>([
  ['no quota', true, []],
  ['a quota without a status', true, [objectOf('v1', 'ResourceQuota', { name: 'new', namespace: 'shop' })]],
  ['room for exactly one pod', true, [quotaOf({ pods: '2' }, { pods: '1' })]],
  ['no room for a pod', false, [quotaOf({ 'count/pods': '1' }, { 'count/pods': '1' })]],
  ['a full quota of another namespace', true, [quotaOf({ pods: '1' }, { pods: '1' }, 'other')]],
  ['an exceeded quota of something else', true, [quotaOf({ secrets: '1' }, { secrets: '2' })]],
  ['room for its requests', true, [quotaOf({ 'requests.cpu': '200m' }, {})]],
  ['no room for its requests', false, [quotaOf({ pods: '9', 'requests.cpu': '1' }, { 'requests.cpu': '801m' })]],
  ['room for its limits', true, [quotaOf({ 'limits.cpu': '2' }, { 'limits.cpu': '1' })]],
  [
    'no room for its limits',
    false,
    [quotaOf({ pods: '9' }, {}), quotaOf({ 'limits.cpu': '2' }, { 'limits.cpu': '1001m' })],
  ],
])('with %s, another pod fits: %s', (_, fits, quotas) => {
  const resources = { requests: { cpu: '100m' }, limits: { cpu: '500m' } };
  const containers = [
    { name: 'a', image: 'a', resources },
    { name: 'b', image: 'b', resources },
    { name: 'c', image: 'c' },
  ];
  const twin = twinWith([web(['n1'], { pod: { containers } }), ...quotas]);
  expect(fitsQuotas(twin, twin.workloads[0]?.pods[0] as Pod)).toBe(fits);
});
