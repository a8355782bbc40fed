/** Tests that a healthy story loses no request at its start, and that waiting for routes hides no outage. */

import { expect, test } from 'vitest';
import { images, playSmall, workload } from '../testing/small-stories.ts';

const unprobed = { container: { readinessProbe: undefined } };
const calling = {
  cluster: { nodes: 2, images: images({ web: { dependencies: [{ target: 'api:80' }] } }) },
  manifests: [...workload('web'), ...workload('api')],
};

function play(story: object, to = 'http://web/') {
  const { traffic } = playSmall({ traffic: [{ name: 'users', to, rate: '20/s' }], end: '20s', ...story });
  const sumOf = (count: 'ok' | 'failed') => traffic.reduce((sum, { measured }) => sum + measured[count], 0);
  return { hasServed: sumOf('ok') > 0, failed: sumOf('failed') };
}

function behindIngress(image: string, role = 'cluster-admin') {
  const metadata = { name: 'edge' };
  const backend = { service: { name: 'web', port: { number: 80 } } };
  const controller = image === 'traefik' ? 'traefik.io/ingress-controller' : 'k8s.io/ingress-nginx';
  const rules = [{ http: { paths: [{ path: '/', pathType: 'Prefix', backend }] } }];
  const args = image === 'traefik' ? ['--providers.kubernetesingress', '--entrypoints.web.address=:80'] : [];
  return {
    cluster: { nodes: 2, images: images({ web: { startupMs: 9000 } }) },
    end: '25s',
    manifests: [
      ...workload('web'),
      ...workload('edge', { container: { image, args, readinessProbe: undefined } }),
      { apiVersion: 'networking.k8s.io/v1', kind: 'IngressClass', metadata, spec: { controller } },
      { apiVersion: 'networking.k8s.io/v1', kind: 'Ingress', metadata, spec: { ingressClassName: 'edge', rules } },
      {
        apiVersion: 'rbac.authorization.k8s.io/v1',
        kind: 'ClusterRoleBinding',
        metadata,
        roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: role },
        subjects: [{ kind: 'ServiceAccount', name: 'default', namespace: 'default' }],
      },
    ],
  };
}

function behindBalancer(kind: string) {
  return {
    cluster: { nodes: 2, settings: { 'kube-controller-manager': { 'load-balancers': kind } } },
    manifests: workload('web', { service: { type: 'LoadBalancer', externalTrafficPolicy: 'Local' } }),
    end: '25s',
  };
}

const nginx = 'registry.k8s.io/ingress-nginx/controller:v1.11.0';

test.each([
  ['a call to another Service', calling, undefined],
  ['a step that waits for it', { ...calling, story: [{ when: { ready: 'all' }, cordon: 'node-1' }] }, undefined],
  ['no readiness probe', { manifests: workload('web', unprobed) }, undefined],
  ['an ingress controller', behindIngress(nginx), 'http://edge/'],
  ['a load balancer that fails open', behindBalancer('aws-nlb'), 'http://203.0.113.1/'],
  ['a load balancer that fails closed', behindBalancer('azure'), 'http://203.0.113.1/'],
])('a healthy application with %s loses no request', (_, story, to) => {
  expect(play(story, to)).toEqual({ hasServed: true, failed: 0 });
});

test('traffic begins although a proxy never gets its routes', () => {
  expect(play(behindIngress('traefik', 'nothing'), 'http://edge/').failed).toBeGreaterThan(20);
});

test('a fault while traffic waits for a load balancer costs its requests', () => {
  const story = [{ at: '8s', hang: { pod: { matching: 'app=web' } }, for: '3s' }];
  expect(play({ ...behindBalancer('aws-nlb'), story }).failed).toBeGreaterThan(20);
});
