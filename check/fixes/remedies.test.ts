/** Tests that remedies fit the manifests, and undo no choice of the team. */

import { expect, test } from 'vitest';
import { type RemedyName, remedies } from '../../story/application/remedies/remedies.ts';
import { bedOf } from '../testing/made-up-losses.ts';
import { claimOf, ingressTo, learntShopOf, objectOf, type ShopPart, withDisk } from '../testing/small-shop.ts';

/** Returns the changes of a remedy for the first part, by the ends of their paths. */
function changesOf(remedy: RemedyName, parts: ShopPart[], more: object[] = []) {
  const { checked, workloads } = bedOf(learntShopOf(parts, more));
  const [changes = []] = workloads.map((workload) =>
    remedies[remedy].changesFor({ workload, deployed: checked, troubles: new Set() }),
  );
  return Object.fromEntries(
    changes.map((one) => [
      one.type === 'set' ? one.path.join('.').replace('spec.template.spec.', '') : 'new',
      one.value,
    ]),
  );
}

const scaler = (spec: object) =>
  objectOf('autoscaling/v2', 'HorizontalPodAutoscaler', 'ui', {
    spec: { scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'ui' }, ...spec },
  });
const keda = objectOf('keda.sh/v1alpha1', 'ScaledObject', 'ui', { spec: { scaleTargetRef: { name: 'ui' } } });
const onNode = (path: string) => ({ ...withDisk, 'pod.volumes': [{ name: 'data', hostPath: { path } }] });

test.each<[string, object, object[], object]>([
  ['a plain server', {}, [], { 'spec.replicas': 2 }],
  ['logs on the node', onNode('/var/log'), [], { 'spec.replicas': 2 }],
  ['an autoscaler', {}, [scaler({ maxReplicas: 5 })], { 'spec.minReplicas': 2 }],
  ['an autoscaler for one pod', {}, [scaler({ maxReplicas: 1 })], {}],
  ['KEDA', {}, [keda], {}],
  ['no replicas', { 'spec.replicas': null }, [], {}],
  ['Recreate', { 'spec.strategy': { type: 'Recreate' } }, [], {}],
  ['no surge', { 'spec.strategy': { rollingUpdate: { maxSurge: 0, maxUnavailable: 1 } } }, [], {}],
  ['SQLite', { 'container.env': [{ name: 'DATABASE_URL', value: 'sqlite:////data/app' }] }, [], {}],
  ['a disk', withDisk, [claimOf()], {}],
  ['data on the node', onNode('/srv/data'), [], {}],
  ['a scheduler', { 'container.args': ['celery', 'beat'] }, [], {}],
])('a second replica with %s', (_, set, more, expected) => {
  expect(changesOf('replicas', [{ name: 'ui', set: { 'spec.replicas': 1, ...set } }], more)).toEqual(expected);
});

test('Recreate stays, also with several replicas', () => {
  expect(changesOf('strategy', [{ name: 'ui', set: { 'spec.strategy': { type: 'Recreate' } } }])).toEqual({});
});

const hook = (index: number, value: object) => ({ [`containers.${index}.lifecycle.preStop`]: value });
const sleep = { sleep: { seconds: 5 } };
const exec = (...command: string[]) => ({ exec: { command } });
const alb = ingressTo('ui', undefined, { 'alb.ingress.kubernetes.io/target-type': 'ip' });

test.each<[string, object, object[], object]>([
  ['needs no program in the image', {}, [], hook(0, sleep)],
  [
    'leaves the program its grace period',
    { 'pod.terminationGracePeriodSeconds': 27 },
    [],
    { ...hook(0, sleep), terminationGracePeriodSeconds: 32 },
  ],
  ['does not replace other work', { 'container.lifecycle': { preStop: exec('sh', '-c', 'sleep 1; flush') } }, [], {}],
  [
    'is in the containers that serve, and not in an exporter',
    { 'pod.containers': ['ui', 'php', 'php-exporter'].map((name) => ({ name, image: name })) },
    [],
    { ...hook(0, sleep), ...hook(1, sleep) },
  ],
  [
    'outlasts a cloud balancer, in the form that it has',
    { 'container.lifecycle': { preStop: exec('/bin/sleep', '15') } },
    [alb],
    { ...hook(0, exec('/bin/sleep', '25')), terminationGracePeriodSeconds: 40 },
  ],
])('a hook %s', (_, set, more, expected) => {
  expect(changesOf('preStop', [{ name: 'ui', set: { 'container.lifecycle': null, ...set } }], more)).toEqual(expected);
});

test('a probe uses the port that gets the requests', () => {
  const set = {
    'container.readinessProbe': null,
    'container.ports': [{ containerPort: 9090 }, { containerPort: 8080 }],
  };
  const ports = [
    { name: 'metrics', port: 9090 },
    { name: 'http', port: 80, targetPort: 8080 },
  ];
  expect(changesOf('readiness', [{ name: 'ui', set, service: { ports } }])).toMatchObject({
    'containers.0.readinessProbe': { tcpSocket: { port: 8080 } },
  });
});

test("a new budget has the workload's own selector, unless that covers other pods too", () => {
  const ui = { name: 'ui', budget: null, set: { 'spec.template.metadata.labels.version': '3' } };
  expect(changesOf('budget', [ui])).toHaveProperty('new.spec.selector', { matchLabels: { app: 'ui' } });
  const labels = { app: 'ui', part: 'mail' };
  const set = { 'spec.template.metadata.labels': labels, 'spec.selector.matchLabels': labels };
  expect(changesOf('budget', [ui, { name: 'mail', budget: null, set }])).toEqual({});
});
