/** The scheduler and the controllers depend on their default roles. */

import { expect, test } from 'vitest';
import { rbacResources } from '../../protocol/kubernetes/authorization/roles.ts';
import type { KubernetesObject } from '../../protocol/objects.ts';
import { deployment, play, textOf } from '../../story/assumptions/testing/small-app.ts';
import { parseStory } from '../../story/parse-story.ts';
import { ClusterInvariants } from '../../story/play/cluster-invariants.ts';
import { playStory } from '../../story/play/play-story.ts';
import { silentReporter } from '../../story/play/run-reporter.ts';
import { startTestCluster, type TestCluster } from '../test-cluster.ts';

const { clusterRoles, clusterRoleBindings } = rbacResources;
const scheduler = 'system:kube-scheduler';

/** Creates a Deployment, and returns the phases of its pods a little later. */
function deploy(cluster: TestCluster) {
  cluster.create(deployment('web') as KubernetesObject);
  cluster.engine.runFor(20_000);
  return cluster.pods('app=web').map(({ status }) => status?.phase);
}

test.each<[string, (cluster: TestCluster) => unknown]>([
  ['binding', (cluster) => cluster.delete(clusterRoleBindings, scheduler)],
  ['subject', (cluster) => cluster.patch(clusterRoleBindings, scheduler, { subjects: [] })],
  ['rules', (cluster) => cluster.patch(clusterRoles, scheduler, { rules: [] })],
])('without its %s the scheduler places no pod, until another binding lets it', (_, takeAway) => {
  const cluster = startTestCluster({ nodes: 1 });
  takeAway(cluster);
  expect(deploy(cluster)).toEqual(['Pending']);
  cluster.create({
    apiVersion: 'rbac.authorization.k8s.io/v1',
    kind: 'ClusterRoleBinding',
    metadata: { name: 'rescue' },
    roleRef: { kind: 'ClusterRole', name: 'cluster-admin' },
    subjects: [{ kind: 'User', name: scheduler }],
  });
  cluster.until('the pod runs', () => cluster.pods('app=web')[0]?.status?.phase === 'Running');
});

test('without its role a controller is refused, and the others work', () => {
  const cluster = startTestCluster({ nodes: 1 });
  cluster.delete(clusterRoles, 'system:controller:replicaset-controller');
  expect(deploy(cluster)).toEqual([]);
  expect(cluster.list('replicasets.apps')).toHaveLength(1);
});

test('an API server that starts restores the rights', () => {
  const outcome = play([deployment('web')], {
    story: [
      { at: '10s', delete: `clusterrolebinding/${scheduler}` },
      { at: '11s', scale: { 'deployment/web': 2 } },
      { at: '20s', crash: { component: 'kube-apiserver' }, for: '2s' },
    ],
    end: '90s',
    expect: [{ pods: { status: 'Running', count: 2 } }],
  });
  expect(outcome.passed).toBe(true);
  expect(textOf(outcome, 'roles')).toContain(scheduler);
});

test('the run says that kube-proxy is not refused', () => {
  const outcome = play([deployment('web')], { story: [{ at: '5s', delete: 'clusterrole/system:node-proxier' }] });
  expect(textOf(outcome, 'roles')).toContain('system:kube-proxy has lost default permissions, but keeps working');
});

test('no invariant expects a scheduler without rights to place pods', () => {
  const story = [
    { at: '5s', delete: `clusterrolebinding/${scheduler}` },
    { at: '6s', apply: deployment('web') },
  ];
  const text = JSON.stringify({ name: 'a', cluster: { nodes: 1 }, story, end: '10s' });
  const observer = new ClusterInvariants();
  playStory(parseStory(text, { file: 'a.yaml', folder: '' }), silentReporter, observer);
  expect(observer.checked.size).toBeGreaterThan(0);
  expect(observer.violations).toEqual([]);
});
