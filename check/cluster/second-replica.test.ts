/** Which workloads may have another pod. */

import { expect, test } from 'vitest';
import type { Pod } from '../../protocol/objects.ts';
import type { CopiedWorkload } from '../dump/copied-owners.ts';
import { type MadeUpWorkload, objectOf, runningWorkload } from '../dump/testing/made-up-cluster.ts';
import { fitsQuotas, scalabilityOf } from './second-replica.ts';
import {
  copyWith,
  edited,
  mounting,
  type Objects,
  ownedByOperator,
  quotaOf,
  web,
  without,
  zonalDisk,
} from './testing/made-up-runs.ts';

const plain = (options: MadeUpWorkload = {}) => runningWorkload('web', ['n1'], options);
const withContainer = (fields: object) => plain({ pod: { containers: [{ name: 'main', image: 'a', ...fields }] } });
const withDisk = web(['n1'], { disks: [zonalDisk] });

function autoscaler(maxReplicas: number) {
  const spec = { maxReplicas, scaleTargetRef: { kind: 'Deployment', name: 'web' } };
  return objectOf('autoscaling/v2', 'HorizontalPodAutoscaler', { name: 'web', namespace: 'shop' }, { spec });
}

test.each<[string, string, Objects]>([
  ['nothing else', 'unknown', plain()],
  ['the annotation', 'yes', web()],
  [
    'the annotation set to false',
    'no',
    edited(plain(), 'Deployment', { 'metadata.annotations': { 'troupe/scalable': 'false' } }),
  ],
  ['two pods', 'yes', runningWorkload('web', ['n1', 'n1'])],
  ['an autoscaler', 'yes', [plain(), autoscaler(2)]],
  ['an autoscaler for one pod', 'unknown', [plain(), autoscaler(1)]],
  ['leader election', 'yes', withContainer({ args: ['--leader-elect'] })],
  ['leader election turned off', 'unknown', withContainer({ args: ['--leader-elect=false'] })],
  ['the kind StatefulSet', 'no', web(['n1'], { kind: 'StatefulSet' })],
  ['no Deployment in the dump', 'no', without('Deployment', web())],
  ['an operator', 'no', edited(web(), 'Deployment', ownedByOperator)],
  [
    'an add-on manager',
    'no',
    edited(web(), 'Deployment', { 'metadata.labels': { 'addonmanager.kubernetes.io/mode': 'Reconcile' } }),
  ],
  [
    'a Helm release in kube-system',
    'unknown',
    edited(plain({ namespace: 'kube-system' }), 'Deployment', { 'metadata.labels': { 'helm.sh/chart': 'a' } }),
  ],
  ['the strategy Recreate', 'no', edited(plain(), 'Deployment', { 'spec.strategy.type': 'Recreate' })],
  ["a database's image, despite an autoscaler", 'no', [plain({ image: 'postgres:17' }), autoscaler(2)]],
  ["a database's port", 'no', withContainer({ ports: [{ containerPort: 1433 }] })],
  ['a database in a file', 'no', withContainer({ env: [{ name: 'URL', value: 'sqlite:///a.db' }] })],
  ['a host path', 'no', plain({ pod: mounting('a', { hostPath: { path: '/srv' } }) })],
  ['an unready pod', 'no', web(['n1', 'n2'], { unready: [1] })],
  ['a disk of its own', 'no', withDisk],
  ['a shared disk', 'yes', edited(withDisk, 'PersistentVolumeClaim', { 'spec.accessModes': ['ReadWriteMany'] })],
])('a workload with %s can scale: %s', (_, answer, objects) => {
  const copy = copyWith(objects);
  expect(scalabilityOf(copy, copy.workloads[0] as CopiedWorkload)).toBe(answer);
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
  const copy = copyWith([web(['n1'], { pod: { containers } }), ...quotas]);
  expect(fitsQuotas(copy, copy.workloads[0]?.pods[0] as Pod)).toBe(fits);
});
