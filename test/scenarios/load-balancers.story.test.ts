/** Load balancers follow the class of a Service and its health check annotations. */

import { expect, test } from 'vitest';
import { images, playSmall, workload } from '../../story/testing/small-stories.ts';

const aws = 'service.beta.kubernetes.io/aws-load-balancer';
const azure = 'service.beta.kubernetes.io/azure-load-balancer-health-probe';
const visitors = {
  name: 'visitors',
  to: 'http://203.0.113.1/',
  rate: '10/s',
  client: 'python-requests',
  timeout: '1s',
};
const atOnce = { 'troupe/load-balancer': '{"delayMs": 0}' };

/** Plays 50 s of traffic to a DaemonSet on two nodes, with a fault after the first 10 s. */
function play(annotations: object, service: object, fault: object = {}, program: object = {}) {
  const [daemons, plain] = workload('web', { kind: 'DaemonSet', service: { type: 'LoadBalancer', ...service } });
  const { traffic, assumptions = [] } = playSmall({
    cluster: { nodes: 2, images: images({ web: program }) },
    manifests: [daemons, { ...plain, metadata: { name: 'web', annotations } }],
    traffic: [{ ...visitors, from: '20s' }],
    story: [{ at: '30s', say: 'now', ...fault }],
    end: '70s',
  });
  const sum = (field: 'failed' | 'ok') => traffic.reduce((all, { measured }) => all + measured[field], 0);
  return { failed: sum('failed'), served: sum('ok'), assumed: JSON.stringify(assumptions) };
}

test('a Service with the class of AWS gets an NLB', () => {
  const annotations = { [`${aws}-nlb-target-type`]: 'ip', ...atOnce };
  const { failed, served, assumed } = play(annotations, { loadBalancerClass: 'service.k8s.aws/nlb' });
  expect([failed, served > 400]).toEqual([0, true]);
  expect(assumed).not.toContain('loadBalancerClass');
});

test('a dead node is out sooner with shorter checks', () => {
  const crash = { crash: { node: 'node-1' } };
  const nlb = { loadBalancerClass: 'service.k8s.aws/nlb' };
  const quick = {
    [`${aws}-healthcheck-interval`]: '5',
    [`${aws}-healthcheck-timeout`]: '2',
    [`${aws}-healthcheck-unhealthy-threshold`]: '2',
  };
  const local = { ...nlb, externalTrafficPolicy: 'Local' };
  // Half of the requests fail: for 7 to 12 s, and by default for 16 to 26 s.
  const { failed, assumed } = play({ ...quick, ...atOnce }, local, crash);
  expect(failed).toBeGreaterThan(25);
  expect(failed).toBeLessThan(70);
  expect(assumed).not.toContain('healthcheck');
  expect(play(atOnce, local, crash).failed).toBeGreaterThan(75);
});

test('only an HTTP check notices a pod that hangs and stays ready', () => {
  const hang = { hang: { pod: { matching: 'app=web', pick: 'random' } } };
  const annotations = {
    [`${aws}-nlb-target-type`]: 'ip',
    [`${aws}-healthcheck-interval`]: '5',
    [`${aws}-healthcheck-timeout`]: '2',
    ...atOnce,
  };
  expect(play(annotations, {}, hang).failed).toBeGreaterThan(150);
  expect(play({ ...annotations, [`${aws}-healthcheck-protocol`]: 'http' }, {}, hang).failed).toBeLessThan(100);
});

test('Azure sends no traffic to nodes whose probe gets anything but 200', () => {
  const program = { replies: [{ onPath: '/admin', status: 404 }] };
  const probing = (path: string) => ({ [`${azure}-protocol`]: 'http', [`${azure}-request-path`]: path });
  expect(play(probing('/admin'), {}, {}, program).served).toBe(0);
  expect(play(probing('/healthz'), {}, {}, program).failed).toBe(0);
});

test('an invalid annotation is reported, and leaves a load balancer and its pods as they were', () => {
  const annotations = { [`${aws}-healthcheck-interval`]: '10s' };
  const story = { patch: { 'service/web': { metadata: { annotations } } } };
  const reported = { after: '1s', when: { event: { reason: 'FailedBuildModel' } }, within: '1s' };
  expect(play({ [`${aws}-nlb-target-type`]: 'ip', ...atOnce }, {}, { steps: [story, reported] }).failed).toBe(0);
});

test('annotations for another cloud or for a further port stay assumptions', () => {
  const further = 'service.beta.kubernetes.io/port_443_health-probe_interval';
  const annotations = { 'troupe/load-balancer': 'azure', [`${aws}-healthcheck-interval`]: '10', [further]: '10' };
  const { assumed } = play({ ...annotations, [`${azure}-interval`]: '10' }, {});
  expect(assumed).toContain(further);
  expect(assumed).toContain(`${aws}-healthcheck-interval`);
  expect(assumed).not.toContain(`${azure}-interval`);
});
