/** What is guessed about programs, their calls and their surroundings is named, until a description replaces the guess. */

import { describe, expect, test } from 'vitest';
import { encodeBase64 } from '../../protocol/kubernetes/base64.ts';
import { deployment, itemsOf, play, service, textOf } from './testing/small-app.ts';

const shelf = [deployment('shelf'), service('shelf')];
const variable = (name: string, value: string) => ({ env: [{ name, value }] });

describe('calls', () => {
  const desk = [deployment('desk', variable('SHELF_ADDR', 'shelf:80')), service('desk')];
  const traffic = [{ name: 'readers', to: 'http://desk/', rate: '10/s' }];
  const story = [{ at: '8s', scale: { 'deployment/shelf': 0 } }];
  const expectAll = [{ traffic: { success: '>= 99%' } }];

  test('a shop passes without its backend, and says why', () => {
    const outcome = play([...desk, ...shelf], { traffic, story, expect: expectAll });
    expect(outcome.passed).toBe(true);
    expect(outcome.assumptions.map(({ text }) => text)).toEqual([
      'desk refers to the Service shelf (SHELF_ADDR), but no call to it is described',
      '2 images are unknown, and are assumed to start in 0.5 s and to serve their ports',
    ]);
  });

  test('with the call described, by a pattern without a tag, it fails', () => {
    const images = [{ image: '*/desk', workload: { dependencies: [{ target: '$(SHELF_ADDR)' }] } }];
    const outcome = play([...desk, ...shelf], { cluster: { images }, traffic, story, expect: expectAll });
    expect(outcome.passed).toBe(false);
    expect(itemsOf(outcome)).toEqual([]);
  });

  test('a description that matches no image is named', () => {
    const images = [{ image: '*/dsek', workload: {} }];
    expect(itemsOf(play([deployment('desk')], { cluster: { images } }))).toEqual(['unused-images:*/dsek']);
  });

  test.each([
    ['SHELF_HOST', 'shelf', true],
    ['STORE', 'postgres://desk:secret@shelf/books', true],
    ['STORE', 'http://shelf.default.svc.cluster.local/', true],
    ['STORES', 'a:1,shelf.default:80', true],
    ['DATABASE', 'shelf', false],
    ['STORE', 'postgres://shelf:secret@db.example.com/books', false],
    ['STORE', 'http://shelf.other/', false],
  ])('%s=%s names the Service: %s', (name, value, isNamed) => {
    const outcome = play([deployment('desk', variable(name, value)), ...shelf]);
    expect(itemsOf(outcome)).toEqual([isNamed ? 'calls:shelf' : 'uncalled-services:shelf']);
  });

  test('names count in arguments, mounted files and Secrets, whose values are never printed', () => {
    const metadata = { name: 'settings' };
    const outcome = play([
      { apiVersion: 'v1', kind: 'Secret', metadata, data: { DSN: encodeBase64('mysql://a:hunter2@shelf/b') } },
      { apiVersion: 'v1', kind: 'ConfigMap', metadata, data: { 'app.conf': 'proxy_pass http://shelf;' } },
      deployment('a', { args: ['--backend', 'shelf'] }),
      deployment('b', { envFrom: [{ secretRef: metadata }] }),
      deployment(
        'c',
        { volumeMounts: [{ name: 'v', mountPath: '/v' }] },
        { volumes: [{ name: 'v', configMap: metadata }] },
      ),
      ...shelf,
    ]);
    expect(textOf(outcome, 'calls')).toBe(
      'the settings of a, b and c name the Service shelf, but no call to it is described',
    );
    expect(JSON.stringify(outcome.assumptions)).not.toContain('hunter2');
  });
});

describe('programs', () => {
  const memoryVolume = { volumes: [{ name: 'v', emptyDir: { medium: 'Memory' } }] };
  const sidecar = { name: 'side', image: 'busybox', command: ['sleep', '999'], restartPolicy: 'Always' };
  const claimSpec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
  const claim = { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: { name: 'c' }, spec: claimSpec };
  const mounted = { volumeMounts: [{ name: 'v', mountPath: '/v' }] };
  const writer = { annotations: { 'troupe/workload': '{"writes": [{"to": "/v/a", "bytes": 1}]}' } };
  const busybox = (script: string) => ({ image: 'busybox', command: ['sh', '-c', script] });

  test.each<[string, string, object[]]>([
    ['probes', 'targets port 81', [deployment('a', { readinessProbe: { tcpSocket: { port: 81 } } })]],
    [
      'probes',
      'both HTTP and gRPC',
      [deployment('a', { startupProbe: { grpc: { port: 80 } }, livenessProbe: { httpGet: { port: 80 } } })],
    ],
    [
      'probes',
      'asks caddy for /deep',
      [deployment('a', { image: 'caddy', livenessProbe: { httpGet: { port: 80, path: '/deep' } } })],
    ],
    [
      'probes',
      'targets 169.254.20.10',
      [deployment('a', { livenessProbe: { httpGet: { port: 80, host: '169.254.20.10' } } })],
    ],
    ['ports', 'targets port 81', [deployment('a'), service('a', { ports: [{ port: 81 }] })]],
    [
      'probes',
      'declares no port',
      [deployment('a', { ports: undefined, readinessProbe: { tcpSocket: { port: 81 } } })],
    ],
    ['pages', 'configuration is not read', [deployment('a', { image: 'nginx', args: ['nginx', '-c', '/a.conf'] })]],
    ['memory', 'limit of 8Mi', [deployment('a', { resources: { limits: { memory: '8Mi' } } })]],
    ['memory', 'memory volume v', [deployment('a', mounted, { ...memoryVolume, initContainers: [sidecar] }, writer)]],
    [
      'disks',
      'never full',
      [
        deployment('a', mounted, { volumes: [{ name: 'v', persistentVolumeClaim: { claimName: 'c' } }] }, writer),
        claim,
      ],
    ],
    [
      'dns',
      'musl',
      [deployment('a', { image: 'node:22-alpine' }, { dnsConfig: { options: [{ name: 'ndots', value: '1' }] } })],
    ],
    [
      'tasks',
      'the container migrate of Deployment/a',
      [deployment('a', {}, { initContainers: [{ name: 'migrate', image: 'example.com/a' }] })],
    ],
    [
      'commands',
      'python -c is not simulated in the container app',
      [deployment('a', { command: ['python', '-c', 'exit(3)'] })],
    ],
    ['outside-servers', 'api.example.com', [deployment('a', busybox('wget -q -O- http://api.example.com/; sleep 99'))]],
  ])('%s: %s', (name, text, objects) => {
    const outcome = play(objects);
    expect(textOf(outcome, name)).toContain(text);
    expect(itemsOf(outcome)).toHaveLength(1);
  });

  test('nothing is guessed about a described program, or about a script that the shell runs whole', () => {
    const images = [{ image: 'example.com/a', workload: { ports: [80, 81] } }];
    const described = deployment('a', { command: ['/app/server'], readinessProbe: { tcpSocket: { port: 81 } } });
    const objects = [described, deployment('b', busybox('echo a > /tmp/a; sleep 99'))];
    expect(play(objects, { cluster: { images } }).assumptions).toEqual([]);
  });

  test('a webhook is named unless a real server is behind it', () => {
    const clientConfig = { service: { namespace: 'default', name: 'hook' } };
    const webhooks = [{ name: 'a.example.com', clientConfig, sideEffects: 'None', admissionReviewVersions: ['v1'] }];
    const configuration = { apiVersion: 'admissionregistration.k8s.io/v1', kind: 'MutatingWebhookConfiguration' };
    const objects = [deployment('hook'), service('hook'), { ...configuration, metadata: { name: 'a' }, webhooks }];
    expect(itemsOf(play(objects))).toEqual(['webhooks:MutatingWebhookConfiguration/a']);
    const images = [{ image: 'example.com/hook', workload: { forward: 'hooks.test:443' } }];
    expect(itemsOf(play(objects, { cluster: { images } }))).toEqual([]);
  });

  test('gRPC clients are named only for a deadline, at which servers do not stop', () => {
    const flow = { to: 'http://shelf/', rate: '1/s' };
    const traffic = [
      { name: 'plain', ...flow, client: 'grpc' },
      { name: 'rpc', ...flow, client: { like: 'grpc', deadline: '1s' } },
    ];
    expect(itemsOf(play(shelf, { traffic }))).toEqual(['grpc:rpc']);
  });
});

test.each([
  ['5s', true],
  ['25s', false],
])('a load balancer that the cloud refuses gets no address, and needs no assumption (at %s)', (at, hasAddress) => {
  const spec = { type: 'LoadBalancer', ports: [{ port: 80 }] };
  const outcome = play([], {
    cluster: { certificates: { 'cloud.conf': '20s' } },
    story: [
      { at, apply: { apiVersion: 'v1', kind: 'Service', metadata: { name: 'web' }, spec } },
      { at: '30s', join: { count: 1 } },
    ],
    end: '45s',
    expect: [
      { cel: `services.exists(s, s.metadata.name == 'web' && has(s.status.loadBalancer.ingress) == ${hasAddress})` },
    ],
  });
  expect(outcome.verdicts).toMatchObject([{ holds: true }]);
  expect(itemsOf(outcome).filter((item) => item.startsWith('fields'))).toEqual([]);
});

describe('connections to the API servers', () => {
  const apiServer = { component: 'kube-apiserver', replica: 0 };

  test.each([
    [3, { cut: { ...apiServer, from: { component: 'etcd', replica: 'all' } } }, true],
    [1, { forget: { from: { component: 'kubelet', node: 'node-1' }, to: apiServer } }, false],
    [1, { cut: apiServer }, false],
    [3, { cut: { node: 'node-1' } }, false],
    [3, { cut: { from: { node: 'node-1' } } }, false],
    [3, { pause: apiServer }, true],
    [3, { slow: { from: '*', by: '1ms' } }, true],
  ])('with %i of them, %j is named: %s', (count, action, isNamed) => {
    const outcome = play([], {
      cluster: { controlPlane: { 'kube-apiserver': count } },
      story: [{ at: '8s', ...action }],
    });
    expect(itemsOf(outcome)).toEqual(isNamed ? ['api-connections:kube-apiserver'] : []);
  });
});
