/** Tests which routes surely cannot work, which may, and which do. */

import { expect, test } from 'vitest';
import { flowsOf } from '../../story/application/play/flows.ts';
import { findWorkloads } from '../../story/application/play/workloads.ts';
import { ingressTo, learntShopOf, objectOf } from '../testing/small-shop.ts';
import { findMistakes } from './find-mistakes.ts';

const shopWith = (more: object[]) =>
  learntShopOf([{ name: 'web', service: { ports: [{ name: 'http', port: 80, targetPort: 8080 }] } }], more);

function mistakesWith(more: object[]) {
  const { manifests, application } = shopWith(more);
  const workloads = findWorkloads(application, manifests);
  return findMistakes({ manifests, application, workloads, flows: flowsOf(application) }).map(
    ({ headline, explanation, question }) => ({ text: `${headline} ${explanation}`, question }),
  );
}

const group = 'gateway.networking.k8s.io';
const ofApi = (kind: string, spec: object, namespace = 'default') =>
  objectOf(`${group}/v1`, kind, 'main', { metadata: { name: 'main', namespace }, spec });
const route = (backend = {}, spec = {}, kind = 'HTTPRoute', namespace = 'default') =>
  ofApi(
    kind,
    { parentRefs: [{ name: 'main' }], rules: [{ backendRefs: [{ name: 'web', port: 80, ...backend }] }], ...spec },
    namespace,
  );
const attached = (parent: object) => route({}, { parentRefs: [{ name: 'main', ...parent }] });
const gateway = (listener = {}, namespace = 'default') =>
  ofApi('Gateway', { listeners: [{ name: 'http', port: 80, protocol: 'HTTP', ...listener }] }, namespace);
const foreign = route({ namespace: 'default' }, {}, 'HTTPRoute', 'edge');
const grant = (from = {}, to = {}, namespace = 'default') =>
  ofApi(
    'ReferenceGrant',
    { from: [{ group, kind: 'HTTPRoute', namespace: 'edge', ...from }], to: [{ group: '', kind: 'Service', ...to }] },
    namespace,
  );
const ingress = (name: string) => ingressTo('web', { number: 8080 }, { 'kubernetes.io/ingress.class': name });
const proxy = (apiVersion: string, kind: string, backend: object) =>
  objectOf(apiVersion, kind, 'main', { spec: { routes: [{ services: [{ name: 'web', ...backend }] }] } });
const istio = (...gateways: string[]) =>
  objectOf('networking.istio.io/v1', 'VirtualService', 'main', {
    spec: { gateways, http: [{ route: [{ destination: { host: 'web', port: { number: 8080 } } }] }] },
  });
const openShift = (targetPort: unknown) =>
  objectOf('route.openshift.io/v1', 'Route', 'main', {
    spec: { to: { kind: 'Service', name: 'web' }, port: { targetPort } },
  });
const wildcard = gateway({ hostname: '*.example.com' });

type Row = [title: string, objects: object[], words?: string];

test.each<Row>([
  ...['HTTP', 'GRPC', 'TCP', 'TLS', 'UDP'].map(
    (name): Row => [`${name} to the pods' port`, [route({ port: 8080 }, {}, `${name}Route`)]],
  ),
  ["Traefik to the pods' port", [proxy('traefik.io/v1alpha1', 'IngressRoute', { port: 8080 })]],
  ["Contour to the pods' port", [proxy('projectcontour.io/v1', 'HTTPProxy', { port: 8080 })]],
  ["Istio to the pods' port", [istio('public')]],
  ["a mesh to the pods' port", [istio()]],
  ["an ALB to the pods' port", [ingress('alb')]],
  ["OpenShift to the Service's port", [openShift(80)], 'which no endpoint of web has'],
  ['no port', [route({ port: undefined })], 'has no port number'],
  ['a named port', [route({ port: 'http' })], 'has no port number'],
  ['no grant', [foreign], 'No ReferenceGrant'],
  ['a grant for another kind', [foreign, grant({ kind: 'GRPCRoute' })], 'No ReferenceGrant'],
  ['a grant for another Service', [foreign, grant({}, { name: 'api' })], 'No ReferenceGrant'],
  ['a grant beside the route', [foreign, grant({}, {}, 'edge')], 'No ReferenceGrant'],
  ['an unknown section', [gateway(), attached({ sectionName: 'https' })], 'the name https, but finds only http'],
  ['an unknown port of a listener', [gateway(), attached({ port: 443 })], 'the port 443'],
  ['a listener for TCP', [gateway({ protocol: 'TCP' }), route()], 'the kind HTTPRoute'],
  ['a listener for its own namespace', [gateway({}, 'edge'), attached({ namespace: 'edge' })], 'the namespace default'],
  ['another hostname', [wildcard, route({}, { hostnames: ['example.com'] })], 'the hostname example.com'],
])('%s is a finding', (_, objects, words = 'leads to the port 8080 of web') => {
  expect(mistakesWith(objects)).toEqual([{ text: expect.stringContaining(words), question: undefined }]);
});

test.each<Row>([
  ["an unknown controller to the pods' port", [ingress('public')], 'Does your ingress controller'],
  ['a missing Service beside one without a route', [route({ name: 'front' })], 'Is front deployed separately?'],
])('%s is a question', (_, objects, words = '') => {
  expect(mistakesWith(objects)).toMatchObject([{ question: expect.stringContaining(words) }]);
});

test.each<Row>([
  ["ingress-nginx to the pods' port", [ingress('nginx')]],
  ["OpenShift to the pods' port", [openShift(8080)]],
  ['OpenShift to a named port', [openShift('http')]],
  ['a grant', [foreign, grant()]],
  ['a Gateway of other files', [gateway(), attached({ name: 'shared', sectionName: 'https' })]],
  [
    'a listener for all',
    [gateway({ allowedRoutes: { namespaces: { from: 'All' } } }, 'edge'), attached({ namespace: 'edge' })],
  ],
  ['one hostname below a wildcard', [wildcard, route({}, { hostnames: ['other.org', 'a.b.example.com'] })]],
  [
    'a hostname for another parent',
    [wildcard, route({}, { hostnames: ['a.org'], parentRefs: [{ name: 'main' }, { name: 'b' }] })],
  ],
  ['a Gateway with fields of the wrong type', [ofApi('Gateway', { listeners: [null, 7] }), route()]],
])('%s is no mistake', (_, objects) => {
  expect(mistakesWith(objects)).toEqual([]);
});

test('a route may name the namespace that its Service gets only when it is deployed', () => {
  const { application } = shopWith([proxy('traefik.io/v1alpha1', 'IngressRoute', { namespace: 'club', port: 80 })]);
  expect(application.entries).toMatchObject([{ service: 'web', origin: { source: 'manifests' } }]);
});
