/**
 * Goal: a Deployment reports its revisions, progress and history as in Kubernetes.
 *
 * Method: it is rolled out, rolled back, scaled during a rollout, paused, and deleted without its ReplicaSets.
 */

import { expect, test } from 'vitest';
import { controllerOf } from '../../protocol/kubernetes/meta.ts';
import type { Deployment, ReplicaSet } from '../../protocol/objects.ts';
import { startTestCluster, type TestCluster } from '../test-cluster.ts';

const revision = 'deployment.kubernetes.io/revision';
const template = (image: string, more: object = {}) => ({
  metadata: { labels: { app: 'web' } },
  spec: { containers: [{ name: 'server', image, ...more }], terminationGracePeriodSeconds: 1 },
});
const web = (replicas: number, spec: object = {}) =>
  ({
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name: 'web' },
    spec: { replicas, selector: { matchLabels: { app: 'web' } }, template: template('httpd:1'), ...spec },
  }) as Deployment;
const get = (cluster: TestCluster) => cluster.get<Deployment>('deployments.apps', 'web');
const setsOf = (cluster: TestCluster) => cluster.list<ReplicaSet>('replicasets.apps', { namespace: 'default' });
const progressOf = (cluster: TestCluster) =>
  get(cluster).status?.conditions?.find(({ type }) => type === 'Progressing');
const setImage = (cluster: TestCluster, image: string) =>
  cluster.patch('deployments.apps', 'web', { spec: { template: template(image) } });
const untilRolledOut = (cluster: TestCluster, number: string) =>
  cluster.until(`revision ${number} is through`, () => {
    const { metadata, status } = get(cluster);
    const isSeen = status?.observedGeneration === metadata.generation && metadata.annotations?.[revision] === number;
    const isWhole = status?.updatedReplicas === status?.replicas && status?.unavailableReplicas === undefined;
    return isSeen && isWhole && progressOf(cluster)?.reason === 'NewReplicaSetAvailable';
  });

test('status updates of the controller do not change the generation', () => {
  const cluster = startTestCluster();
  cluster.create(web(2));
  untilRolledOut(cluster, '1');
  expect(get(cluster).metadata.generation).toBe(1);
});

test('a rollback gives the old ReplicaSet a new revision, and its old revision stays in the history', () => {
  const cluster = startTestCluster();
  cluster.create(web(2));
  untilRolledOut(cluster, '1');
  const [first] = setsOf(cluster);
  setImage(cluster, 'httpd:2');
  untilRolledOut(cluster, '2');
  setImage(cluster, 'httpd:1');
  untilRolledOut(cluster, '3');
  const back = setsOf(cluster).find(({ metadata }) => metadata.uid === first?.metadata.uid);
  expect(back?.metadata.annotations).toMatchObject({ [revision]: '3', [`${revision}-history`]: '1' });
});

test('a pod that is replaced later does not make the rollout incomplete', () => {
  const cluster = startTestCluster();
  cluster.create(web(2));
  untilRolledOut(cluster, '1');
  const before = progressOf(cluster);
  const [victim] = cluster.pods('app=web');
  cluster.delete('pods', victim?.metadata.name ?? '');
  cluster.advance(60_000);
  expect(cluster.readyPods('app=web')).toHaveLength(2);
  expect(progressOf(cluster)).toEqual(before);
});

test('a Deployment with the same template adopts orphaned ReplicaSets', () => {
  const cluster = startTestCluster();
  cluster.create(web(2));
  untilRolledOut(cluster, '1');
  const pods = cluster.pods('app=web').map(({ metadata }) => metadata.uid);
  cluster.delete('deployments.apps', 'web', { propagationPolicy: 'Orphan' });
  cluster.until('it is gone', () => cluster.find('deployments.apps', 'web') === undefined);
  expect(setsOf(cluster).map(controllerOf)).toEqual([undefined]);
  cluster.create(web(2));
  untilRolledOut(cluster, '1');
  expect(setsOf(cluster).map((set) => controllerOf(set)?.uid)).toEqual([get(cluster).metadata.uid]);
  expect(cluster.pods('app=web').map(({ metadata }) => metadata.uid)).toEqual(pods);
});
