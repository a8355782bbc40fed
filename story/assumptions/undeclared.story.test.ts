/** What objects ask for and no model declares is named; what only describes them is not. */

import { expect, test } from 'vitest';
import { definition, deployment, itemsOf, play, service, textOf } from './testing/small-app.ts';

const ingress = (name: string, metadata: object = {}, spec: object = {}) => ({
  apiVersion: 'networking.k8s.io/v1',
  kind: 'Ingress',
  metadata: { name, ...metadata },
  spec: { ingressClassName: 'nginx', defaultBackend: { service: { name: 'web', port: { number: 80 } } }, ...spec },
});
const ingressClass = (name: string, controller: string) => ({
  apiVersion: 'networking.k8s.io/v1',
  kind: 'IngressClass',
  metadata: { name },
  spec: { controller },
});
const nginx = [
  deployment('proxy', { image: 'registry.k8s.io/ingress-nginx/controller:v1.13.0' }),
  ingressClass('nginx', 'k8s.io/ingress-nginx'),
];

test('a cluster assumes nothing about what it brings itself', () => {
  const cluster = {
    nodes: [{ count: 1, gpus: '1 × h100' }],
    dns: 'pods',
    nodeGroups: [{ name: 'more', min: 1, max: 2 }],
  };
  const images = [{ image: 'registry.k8s.io/coredns/coredns', workload: { dnsServer: {} } }];
  expect(play([], { cluster: { ...cluster, images }, end: '1m' }).assumptions).toEqual([]);
});

test('nor about the fields that the API server and the controllers fill in', () => {
  const container = { name: 'a', image: 'nginx', volumeMounts: [{ name: 'data', mountPath: '/data' }] };
  const template = { metadata: { labels: { app: 'a' } }, spec: { containers: [container] } };
  const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
  const volumeClaimTemplates = [{ metadata: { name: 'data' }, spec: claim }];
  const simple = { metadata: template.metadata, spec: { containers: [{ name: 'a', image: 'nginx' }] } };
  const task = { spec: { restartPolicy: 'Never', containers: [{ name: 'a', image: 'busybox' }] } };
  const selector = { matchLabels: { app: 'a' } };
  const scaleTargetRef = { apiVersion: 'apps/v1', kind: 'Deployment', name: 'web' };
  const objects = [
    ['apps/v1', 'StatefulSet', { selector, template, volumeClaimTemplates }],
    ['apps/v1', 'DaemonSet', { selector, template: simple }],
    ['batch/v1', 'Job', { template: task }],
    ['batch/v1', 'CronJob', { schedule: '* * * * *', jobTemplate: { spec: { template: task } } }],
    ['v1', 'Pod', simple.spec],
    ['autoscaling/v2', 'HorizontalPodAutoscaler', { scaleTargetRef, maxReplicas: 2 }],
    ['policy/v1', 'PodDisruptionBudget', { selector, minAvailable: 1 }],
  ].map(([apiVersion, kind, spec]) => ({ apiVersion, kind, metadata: { name: 'a' }, spec }));
  const outcome = play([...objects, deployment('web'), service('web', { type: 'LoadBalancer' })], { end: '70s' });
  expect(itemsOf(outcome)).toEqual([]);
});

test('an object of a custom kind is named, and so is the traffic that waits for its pods', () => {
  const rollout = { apiVersion: 'argoproj.io/v1', kind: 'Rollout', metadata: { name: 'shop' }, spec: { replicas: 3 } };
  const traffic = [{ name: 'visitors', to: 'http://shop/', rate: '1/s' }];
  const outcome = play([definition('argoproj.io', 'Rollout'), rollout, service('shop')], { traffic });
  expect(outcome.passed).toBe(true);
  expect(outcome.assumptions.map(({ text }) => text)).toEqual([
    'the traffic "visitors" never started: it waits until everything applied is ready',
    'nothing acts on Rollout/shop: Argo Rollouts is not simulated',
  ]);
});

test('an object of an add-on without its definition is left out, and a misspelt built-in kind is refused', () => {
  const object = (apiVersion: string, kind: string) => ({ apiVersion, kind, metadata: { name: 'a' } });
  const addOns = [object('monitoring.coreos.com/v1', 'PrometheusRule'), object('serving.knative.dev/v1', 'Service')];
  expect(itemsOf(play([deployment('web'), ...addOns]))).toEqual(['left-out:PrometheusRule/a', 'left-out:Service/a']);
  for (const [apiVersion, kind] of [
    ['apps/v1', 'Deploymnt'],
    ['app/v1', 'Deployment'],
    ['networking.k8.io/v1', 'Ingress'],
    ['networking.k8s.io/v1', 'Firewall'],
    ['policy/v1beta1', 'PodSecurityPolicy'],
  ] as const)
    expect(() => play([object(apiVersion, kind)])).toThrow(`no matches for kind "${kind}"`);
  expect(() => play([definition('example.com', 'Widget'), object('example.com/v1', 'Widgte')])).toThrow('"Widget"');
});

test('annotations are named unless the proxy that runs reads them', () => {
  const annotations = Object.fromEntries(
    ['affinity', 'limit-connections', 'canary-weight', 'proxy-read-timeout'].map((name) => [
      `nginx.ingress.kubernetes.io/${name}`,
      '20',
    ]),
  );
  const outcome = play([...nginx, ingress('shop', { annotations })]);
  expect(textOf(outcome, 'annotations')).toBe(
    'the annotations nginx.ingress.kubernetes.io/affinity and limit-connections of Ingress/shop have no effect',
  );
  expect(textOf(outcome, 'proxies')).toContain('the proxy nginx is simplified');
  expect(itemsOf(play([ingress('shop', { annotations })]))).toContain(
    'annotations:nginx.ingress.kubernetes.io/proxy-read-timeout',
  );
});

test('the flags of a proxy and the keys of its ConfigMap are named unless it reads them', () => {
  const args = ['--configmap=$(POD_NAMESPACE)/proxy', '--shutdown-grace-period=45', '--enable-topology-aware-routing'];
  const data = { 'proxy-read-timeout': '600', 'load-balance': 'ewma' };
  const outcome = play([
    deployment('proxy', { image: 'registry.k8s.io/ingress-nginx/controller:v1.13.0', args }),
    { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'proxy' }, data },
  ]);
  expect(textOf(outcome, 'proxies')).toMatch(
    /; it ignores --enable-topology-aware-routing, and load-balance of its ConfigMap$/,
  );
});

test('the keys of an add-on that nobody has heard of are named, and descriptive ones never', () => {
  const annotations = {
    'warp.example.dev/drive': 'fast',
    'troupe/workloda': '{}',
    'prometheus.io/scrape': 'true',
    'checksum/config': 'abc',
    'example.com/owner': 'me',
    version: '2',
  };
  const labels = {
    'warp.example.dev/queue': 'a',
    'app.kubernetes.io/name': 'web',
    tier: 'front',
    'example.com/shard': '1',
  };
  const outcome = play([
    deployment('web', {}, {}, { annotations, labels }),
    service('web', { selector: { 'example.com/shard': '1' } }),
  ]);
  expect(itemsOf(outcome).sort()).toEqual([
    'annotations:troupe/workloda',
    'annotations:warp.example.dev/drive',
    'labels:warp.example.dev/queue',
  ]);
});

test('a program on the Deployment in place of its template has no effect', () => {
  const metadata = { name: 'web', annotations: { 'troupe/workload': '{"errorRate": 1}' } };
  expect(itemsOf(play([{ ...deployment('web'), metadata }]))).toEqual(['annotations:troupe/workload']);
});

test('the injection of sidecars is named where it is switched on', () => {
  const labels = { 'istio.io/dataplane-mode': 'ambient' };
  const outcome = play([
    { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'default', labels } },
    deployment('on', {}, {}, { annotations: { 'linkerd.io/inject': 'enabled' } }),
    deployment('off', {}, {}, { labels: { 'sidecar.istio.io/inject': 'false' } }),
  ]);
  expect(itemsOf(outcome)).toEqual(['sidecars:linkerd.io/inject', 'sidecars:istio.io/dataplane-mode']);
});

test('classes that nobody serves are named', () => {
  const outcome = play([
    ...nginx,
    ingress('served'),
    ingress('other', {}, { ingressClassName: 'alb' }),
    service('proxy', { type: 'LoadBalancer', loadBalancerClass: 'example.com/lb' }),
    service('cloud', { type: 'LoadBalancer', loadBalancerClass: 'service.k8s.aws/nlb' }),
    deployment('batch', {}, { schedulerName: 'volcano' }),
  ]);
  expect(itemsOf(outcome).filter((name) => name.startsWith('classes'))).toEqual([
    'classes:loadBalancerClass=example.com/lb',
    'classes:schedulerName=volcano',
    'classes:ingressClassName=alb',
  ]);
});

test('fields are named where they ask for something, also those of HTTPRoutes', () => {
  const group = 'gateway.networking.k8s.io';
  const spec = {
    parentRefs: [{ name: 'edge' }],
    rules: [{ timeouts: { request: '1s' }, backendRefs: [{ name: 'a' }] }],
  };
  const route = [
    definition(group, 'HTTPRoute'),
    { apiVersion: `${group}/v1`, kind: 'HTTPRoute', metadata: { name: 'a' }, spec },
  ];
  const volumeMounts = [{ name: 'tmp', mountPath: '/tmp', mountPropagation: 'HostToContainer', readOnly: true }];
  const container = { image: 'traefik', securityContext: { runAsNonRoot: true }, volumeMounts };
  const outcome = play([
    deployment('edge', container, { hostPID: false, volumes: [{ name: 'tmp', emptyDir: {} }] }),
    ...route,
  ]);
  expect(
    itemsOf(outcome)
      .filter((name) => name.startsWith('fields'))
      .sort(),
  ).toEqual(['mountPropagation=HostToContainer', 'securityContext', 'timeouts'].map((name) => `fields:${name}`));
  expect(itemsOf(play(route))).toEqual(['kinds:HTTPRoute/a']);
});

test.each([
  ['example.com/app', { runAsNonRoot: true }, 'its image is assumed to have a numeric user other than root'],
  ['example.com/app', { readOnlyRootFilesystem: true }, 'is assumed to need no access that its securityContext denies'],
  ['busybox', { seLinuxOptions: { level: 's0' } }, 'seLinuxOptions'],
  ['busybox', { runAsUser: 5, readOnlyRootFilesystem: true }, undefined],
])('the security context of %s with %j is named where its effect is a guess', (image, securityContext, text) => {
  const { assumptions } = play([deployment('web', { image, command: ['sleep', '999'], securityContext })]);
  expect(assumptions.find(({ name }) => name === 'fields')?.text).toEqual(text && expect.stringContaining(text));
});

test('pull secrets are named unless the image is described as private', () => {
  const manifests = [deployment('web', {}, { imagePullSecrets: [{ name: 'login' }] })];
  expect(itemsOf(play(manifests))).toEqual(['fields:imagePullSecrets']);
  const outcome = play(manifests, { cluster: { images: [{ image: 'example.com/*', credentials: 'ci:secret' }] } });
  expect(itemsOf(outcome)).toEqual([]);
  expect(outcome.assumptions.map(({ name }) => name)).toContain('unknown-images');
});

test('what a step adds is named, also if a later one removes it', () => {
  const patch = (value: string | null) => ({
    'service/web': { metadata: { annotations: { 'example.com/mode': value } } },
  });
  const story = [
    { at: '6s', patch: patch('on') },
    { at: '8s', patch: patch(null) },
  ];
  expect(itemsOf(play([deployment('web'), service('web')], { story }))).toEqual(['annotations:example.com/mode']);
});
