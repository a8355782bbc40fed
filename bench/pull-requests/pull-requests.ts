/** Pull requests for the well-built shop: twenty that each weaken one thing, and twenty harmless ones. */

import { type ShopObjects, wellBuilt } from '../../check/testing/well-built-shop.ts';
import { type FieldPath, withField } from '../../cluster/manifests/field-values.ts';

/** Changes the objects of an application. */
export type PullRequest = (objects: ShopObjects) => ShopObjects;

const set =
  (path: FieldPath, value: unknown): PullRequest =>
  (objects) =>
    withField(objects, path, value) as ShopObjects;
const all =
  (...changes: PullRequest[]): PullRequest =>
  (objects) =>
    changes.reduce((result, change) => change(result), objects);
const add =
  (more: ShopObjects): PullRequest =>
  (objects) => ({ ...objects, ...more });
const spec = (name: string, ...path: FieldPath) => [`deployment/${name}`, 'spec', ...path];
const pod = (name: string, ...path: FieldPath) => spec(name, 'template', 'spec', ...path);
const container = (name: string, ...path: FieldPath) => pod(name, 'containers', 0, ...path);
const object = (apiVersion: string, kind: string, name: string, rest: object = {}) =>
  add({ [`${kind}/${name}`]: { apiVersion, kind, metadata: { name }, ...rest } });
const withItself = (name: string) => ({
  requiredDuringSchedulingIgnoredDuringExecution: [
    { topologyKey: 'kubernetes.io/hostname', labelSelector: { matchLabels: { app: name } } },
  ],
});
const callsPrices = set(container('stock', 'env'), [{ name: 'PRICES_URL', value: 'http://prices:80' }]);

export const weakening: Readonly<Record<string, PullRequest>> = {
  'one replica of web': set(spec('web', 'replicas'), 1),
  'one replica of stock': set(spec('stock', 'replicas'), 1),
  'no replica of stock': set(spec('stock', 'replicas'), 0),
  'no readiness probe for web': set(container('web', 'readinessProbe'), null),
  'no readiness probe for stock': set(container('stock', 'readinessProbe'), null),
  'no preStop hook for web': set(container('web', 'lifecycle'), null),
  'no preStop hook for api': set(container('api', 'lifecycle'), null),
  'a grace period that cuts the hook short': all(
    set(pod('api', 'terminationGracePeriodSeconds'), 0),
    set(container('api', 'lifecycle', 'preStop'), { exec: { command: ['sleep', '10'] } }),
  ),
  'the strategy Recreate': set(spec('api', 'strategy'), { type: 'Recreate' }),
  'all pods may be unavailable in a rollout': set(spec('stock', 'strategy', 'rollingUpdate', 'maxUnavailable'), '100%'),
  'no budget': set(['budget/api'], null),
  'a budget that blocks drains': set(['budget/api', 'spec', 'maxUnavailable'], 0),
  'all pods on one node': set(pod('api', 'affinity'), { podAffinity: withItself('api') }),
  'all pods in one zone': set(pod('stock', 'nodeSelector'), { 'topology.kubernetes.io/zone': 'eu-west-1a' }),
  'a wrong target port': set(['service/api', 'spec', 'ports', 0, 'targetPort'], 8081),
  'a Service that selects nothing': set(['service/stock', 'spec', 'selector'], { app: 'stok' }),
  'a readiness probe on a wrong port': set(container('api', 'readinessProbe', 'httpGet', 'port'), 9090),
  'an impatient liveness probe': set(container('api', 'livenessProbe'), {
    tcpSocket: { port: 8080 },
    periodSeconds: 2,
    failureThreshold: 1,
  }),
  'a policy that shuts the caller out': object('networking.k8s.io/v1', 'NetworkPolicy', 'stock', {
    spec: {
      podSelector: { matchLabels: { app: 'stock' } },
      ingress: [{ from: [{ podSelector: { matchLabels: { app: 'web' } } }] }],
    },
  }),
  'a new dependency with one replica': all(add(wellBuilt('prices', 1)), callsPrices),
};

export const harmless: Readonly<Record<string, PullRequest>> = {
  'a new image': set(container('api', 'image'), 'example.com/api:1.1'),
  'a label': set(spec('web', 'template', 'metadata', 'labels', 'team'), 'shop'),
  'an annotation': set(spec('stock', 'template', 'metadata', 'annotations'), { 'prometheus.io/scrape': 'true' }),
  'a variable': set(container('api', 'env', 1), { name: 'LOG_LEVEL', value: 'debug' }),
  'a third replica': set(spec('api', 'replicas'), 3),
  'two replicas instead of three': set(spec('web', 'replicas'), 2),
  'more memory': set(container('stock', 'resources'), {
    requests: { cpu: '200m', memory: '1Gi' },
    limits: { memory: '1Gi' },
  }),
  'another order of the objects': (objects) => Object.fromEntries(Object.entries(objects).reverse()),
  'a renamed container': set(container('web', 'name'), 'server'),
  'a renamed Deployment': set(['deployment/api', 'metadata', 'name'], 'api-v2'),
  'a second port, also for the caller': all(
    set(
      ['service/stock', 'spec', 'ports'],
      [
        { name: 'old', port: 80, targetPort: 8080 },
        { name: 'http', port: 8080 },
      ],
    ),
    set(container('api', 'env', 0, 'value'), 'http://stock:8080'),
  ),
  'a named port': set(container('api', 'ports', 0, 'name'), 'http'),
  'a ConfigMap': all(
    object('v1', 'ConfigMap', 'web', { data: { THEME: 'dark' } }),
    set(container('web', 'envFrom'), [{ configMapRef: { name: 'web' } }]),
  ),
  'a ServiceAccount': all(object('v1', 'ServiceAccount', 'api'), set(pod('api', 'serviceAccountName'), 'api')),
  'a sidecar for logs': set(pod('web', 'containers', 1), { name: 'logs', image: 'fluent/fluent-bit:3.1' }),
  'a longer preStop hook': set(container('api', 'lifecycle', 'preStop', 'sleep', 'seconds'), 15),
  'a patient liveness probe': set(container('stock', 'livenessProbe'), {
    tcpSocket: { port: 8080 },
    initialDelaySeconds: 60,
  }),
  'anti-affinity': set(pod('api', 'affinity'), { podAntiAffinity: withItself('api') }),
  'an autoscaler instead of replicas': all(
    set(spec('web', 'replicas'), null),
    object('autoscaling/v2', 'HorizontalPodAutoscaler', 'web', {
      spec: {
        scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'web' },
        minReplicas: 3,
        maxReplicas: 9,
      },
    }),
  ),
  'a new dependency that is well built': all(add(wellBuilt('prices', 2)), callsPrices),
};

/** Gives the shop weak points whose losses are small, and so vary with luck. */
export const withWeakPoints: PullRequest = all(
  set(container('web', 'lifecycle'), null),
  set(container('stock', 'lifecycle'), null),
  set(container('api', 'readinessProbe'), null),
);
