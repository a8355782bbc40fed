/** Tests the selection of pods: by the workload that owns them, and by a share of them. */

import { expect, test } from 'vitest';
import { KindLookup } from '../../protocol/kubernetes/custom-resources/kind-lookup.ts';
import type { KubernetesObject, Pod } from '../../protocol/objects.ts';
import type { TargetChoice } from '../format/target.ts';
import { choosePods } from './choose-targets.ts';
import type { ActionContext } from './run-context.ts';

const ownedBy = (kind: string, name: string) => ({
  ownerReferences: [{ apiVersion: 'apps/v1', kind, name, uid: name, controller: true }],
});

/** Three pods of a Deployment, and two of a StatefulSet. */
const pods = [
  ...['a', 'b', 'c'].map((name) => ({ name: `web-${name}`, ...ownedBy('ReplicaSet', 'web-1') })),
  ...['0', '1'].map((name) => ({ name: `db-${name}`, ...ownedBy('StatefulSet', 'db') })),
].map((metadata) => {
  const nodeName = ['web-a', 'db-0'].includes(metadata.name) ? 'n1' : 'n2';
  return { metadata: { namespace: 'default', ...metadata }, spec: { containers: [], nodeName } } as unknown as Pod;
});
const nodes = [{ metadata: { name: 'n1', labels: { disk: 'ssd' } } }, { metadata: { name: 'n2' } }];

function choose(choice: TargetChoice): string[] {
  const replicaSet = { metadata: { name: 'web-1', ...ownedBy('Deployment', 'web') } } as KubernetesObject;
  const view = {
    pods,
    nodes,
    find: (_: string, __: string, name: string) => (name === 'web-1' ? replicaSet : undefined),
  };
  const context = { view, kinds: new KindLookup(), names: new Map(), chosen: new Map(), random: () => 0 };
  return choosePods(context as unknown as ActionContext, choice).map(({ metadata }) => metadata.name);
}

test.each([
  ['deployment', ['web-a', 'web-b', 'web-c']],
  ['deploy/web', ['web-a', 'web-b', 'web-c']],
  ['replicaset/web-1', ['web-a', 'web-b', 'web-c']],
  ['StatefulSet', ['db-0', 'db-1']],
])('the workload %s has its own pods', (workload, names) => {
  expect(choose({ workload, pick: 'all' })).toEqual(names);
});

test('pods are chosen by the labels of their nodes', () => {
  expect(choose({ node: 'disk=ssd', pick: 'all' })).toEqual(['db-0', 'web-a']);
  expect(choose({ node: 'n2', pick: 'all' })).toEqual(['db-1', 'web-b', 'web-c']);
});

test('a workload that does not exist has no pods', () => {
  expect(() => choose({ workload: 'deployment/db', pick: 'all' })).toThrow('there is no pod now of deployment/db');
});

test('a share is rounded up, and "at most" a share is rounded down to one or more', () => {
  const countOf = (pick: string) => choose({ workload: 'deployment', pick }).length;
  expect([countOf('50%'), countOf('at most 50%'), countOf('at most 10%'), countOf('at most 100%')]).toEqual([
    2, 1, 1, 3,
  ]);
});
