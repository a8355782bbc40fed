/** What is read from a team's files: manifests, dumps, Compose files and telemetry. */

import { describe, expect, test } from 'vitest';
import { filesInMemory } from '../../cluster/files/files.ts';
import { callsOf, textOf, workload } from '../../story/application/testing/small-applications.ts';
import { readApplication } from './read-application.ts';
import { read } from './testing/small-files.ts';

type Loose = Record<string, Record<string, Record<string, unknown>>>;

const shop = textOf(
  workload('shop', { type: 'LoadBalancer' }),
  workload('cart'),
  workload('db', { image: 'postgres', port: 5432 }),
);
const titlesOf = ({ manifests }: ReturnType<typeof read>) =>
  manifests.map(({ object: { kind, metadata } }) => `${kind} ${metadata.namespace ?? ''}/${metadata.name}`);

describe('a folder', () => {
  test('gives manifests that can be played, and notes on what was changed', () => {
    const container = { envFrom: [{ secretRef: { name: 'keys' } }] };
    const secret = {
      apiVersion: 'v1',
      kind: 'Secret',
      metadata: { name: 'own', annotations: { 'example.com/copy': 'hunter2' } },
      stringData: { key: 'hunter2' },
    };
    const found = read({
      'deep/er/app.yaml': textOf(workload('shop', { namespace: 'prod', type: 'NodePort', container })),
      'more.yml': textOf(secret, {
        apiVersion: 'monitoring.coreos.com/v1',
        kind: 'ServiceMonitor',
        metadata: { name: 'm' },
      }),
      'ci.yaml': 'jobs: { test: {} }',
      '.troupe/story.yaml': textOf(workload('hidden')),
    });
    expect(titlesOf(found)).toEqual([
      'Namespace /prod',
      'Secret prod/keys',
      'Service prod/shop',
      'Secret prod/own',
      'Deployment prod/shop',
    ]);
    expect(found.details).toEqual([
      'Skipped, as they contain no manifests, Compose services or telemetry: ci.yaml.',
      'Left out, as Troupe does not simulate their kinds: 1 ServiceMonitor.',
    ]);
    expect(found.notes).toContain('Empty placeholders replace what pods need and the files lack: Secret keys.');
    expect(JSON.stringify(found)).not.toContain('hunter2');
  });

  test('has its overlays and charts rendered, but not their bases separately', () => {
    const texts = {
      'k8s/base/kustomization.yaml': 'resources: []',
      'k8s/prod/kustomization.yaml': 'resources: [../base]',
      'k8s/chart/Chart.yaml': 'name: shop\ndependencies: [{ name: part, repository: file://../part }]',
      'k8s/part/Chart.yaml': 'name: part',
      'k8s/common/Chart.yaml': 'name: common\ntype: library',
    };
    // Any other folder would need its tool.
    const rendered = new Map(['chart', 'prod'].map((name) => [`k8s/${name}`, textOf(workload(name))]));
    const { mistakes, application } = readApplication(['k8s/'], { files: { ...filesInMemory(texts), rendered } });
    expect([mistakes, application.workloads.map(({ name }) => name)]).toEqual([[], ['chart', 'prod']]);
  });

  test('may have JSON that only looks like an answer of Prometheus', () => {
    const files = {
      'a.yaml': shop,
      'b.json': '{"errorType":"Timeout"}',
      'c.json': '{"status":"error","errorType":"x"}',
    };
    expect(read(files)).toMatchObject({
      mistakes: [],
      details: expect.arrayContaining([expect.stringMatching(/b.json and c.json/)]),
    });
  });

  test('is checked without the hooks of Helm that are tasks, and says so', () => {
    const hook = (name: string, events: string) => {
      const metadata = { name, annotations: { 'helm.sh/hook': events } };
      return { apiVersion: 'v1', kind: 'Pod', metadata, spec: { containers: [{ name, image: 'busybox' }] } };
    };
    const found = read({ 'a.yaml': shop + textOf(hook('migrate', 'pre-install'), hook('try', 'test')) });
    expect(titlesOf(found).filter((title) => title.startsWith('Pod'))).toEqual([]);
    expect(found.notes).toContain('The programs of these hooks are assumed to succeed: Pod migrate.');
  });

  test.each([
    [{ 'a.yaml': textOf(workload('a', { container: { ports: 'x' } })) }, {}, /^a.yaml:1 .*ports/],
    [
      { 'a.yaml': textOf(workload('a')), 'b.yaml': textOf(workload('a', { image: 'b' })) },
      {},
      /defined differently at a.yaml:1/,
    ],
    [{ 'a.yaml': shop }, { entry: ['shpo'] }, /did you mean "shop"/],
    [{ 'a.yaml': shop }, { entry: ['shop:81'] }, /no port 81/],
    [{ 'a.yaml': 'jobs: 1' }, {}, /has no Deployment/],
    [
      { 'a.yaml': shop.replace('"name":"cart"', '$&,"annotations":{"troupe/accept.pod":" "}') },
      {},
      /a.yaml:3 has no reason/,
    ],
  ])('with a mistake names it: %#', (files, options, words) => {
    expect(read(files, options).mistakes.map(({ file, line, what, fix }) => `${file}:${line} ${what} ${fix}`)).toEqual([
      expect.stringMatching(words),
    ]);
  });
});

test('a Rollout is played as a Deployment, with the template of its workloadRef', () => {
  const spec = {
    replicas: 3,
    workloadRef: { kind: 'Deployment', name: 'shop' },
    strategy: { canary: { maxUnavailable: 0 } },
  };
  const rollout = { apiVersion: 'argoproj.io/v1alpha1', kind: 'Rollout', metadata: { name: 'live' }, spec };
  const { manifests, application, notes } = read({ 'a.yaml': textOf(workload('shop'), rollout) });
  const played = manifests.filter(({ kind }) => kind.kind === 'Deployment');
  expect(played).toMatchObject([
    { object: { spec: { replicas: 3, strategy: { rollingUpdate: { maxUnavailable: 0 } } } } },
  ]);
  expect(['spec.replicas', 'spec.template.spec'].map((field) => played[0]?.locate(field).line)).toEqual([3, 1]);
  expect(application.workloads).toMatchObject([
    { object: { kind: 'Rollout', name: 'live' }, templateObject: { name: 'shop' } },
  ]);
  expect(notes.join()).toContain('simulated as Deployments');
});

describe('a dump', () => {
  const owned = (kind: string, name: string) => [{ apiVersion: 'apps/v1', kind, name, uid: name, controller: true }];
  const running = (name: string, readinessProbe: object, readySeconds: number, restartCount = 0) => {
    const [deployment, service] = workload(name, { namespace: 'prod', container: { readinessProbe } }) as Loose[];
    const meta = (own: string, ownerReferences: object) => ({
      name: own,
      namespace: 'prod',
      labels: { 'pod-template-hash': 'x' },
      ownerReferences,
    });
    const status = {
      conditions: [
        { type: 'PodScheduled', status: 'True', lastTransitionTime: '2025-12-31T23:59:56Z' },
        { type: 'Ready', status: 'True', lastTransitionTime: `2026-01-01T00:00:${readySeconds}Z` },
      ],
      containerStatuses: [{ name, restartCount, state: { running: { startedAt: '2026-01-01T00:00:00Z' } } }],
    };
    return [
      { ...deployment, status: { replicas: 1 } },
      service,
      { ...deployment, kind: 'ReplicaSet', metadata: meta(`${name}-x`, owned('Deployment', name)) },
      {
        apiVersion: 'v1',
        kind: 'Pod',
        metadata: meta(`${name}-x-1`, owned('ReplicaSet', `${name}-x`)),
        spec: deployment?.spec?.template?.spec,
        status,
      },
    ];
  };
  const scaler = { scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'shop' }, maxReplicas: 4 };
  const items = [
    ...running('shop', { tcpSocket: { port: 80 }, periodSeconds: 4 }, 22),
    ...running('cart', { tcpSocket: { port: 80 }, initialDelaySeconds: 30 }, 35, 1),
    ...workload('coredns', { namespace: 'kube-system' }),
    {
      apiVersion: 'autoscaling/v2',
      kind: 'HorizontalPodAutoscaler',
      metadata: { name: 'shop', namespace: 'prod' },
      spec: scaler,
    },
    ...['a', 'b'].map((zone) => ({
      apiVersion: 'v1',
      kind: 'Node',
      metadata: { name: zone, labels: { 'topology.kubernetes.io/zone': zone } },
    })),
  ].map((item, i) => ({ ...item, metadata: { ...(item as Loose).metadata, uid: `${i}` } }));
  const dump = JSON.stringify({ apiVersion: 'v1', kind: 'List', items });

  test('is reduced to what owners apply, and gives start times and zones', () => {
    const found = read({ 'dump.json': dump });
    expect(found.manifests.map(({ kind }) => kind.kind).join(' ')).toBe(
      'Namespace Service Service HorizontalPodAutoscaler Deployment Deployment',
    );
    expect(found.application.workloads.map(({ startupMs, startupMsMax }) => [startupMs, startupMsMax])).toEqual([
      [20_000, undefined],
      [undefined, 35_000],
    ]);
    // The start of a container that was restarted says nothing about its launch.
    expect(found.application.workloads.map(({ launchMs }) => launchMs)).toEqual([4000, undefined]);
    expect(found.nodes?.flatMap(({ zones }) => zones)).toEqual(['a', 'b']);
  });

  test('beside manifests adds start times and autoscalers to them, which the file then keeps', () => {
    const manifests = textOf(workload('shop'));
    const found = read({ 'dump.json': dump, 'shop.yaml': manifests });
    expect(titlesOf(found)).toEqual([
      'Namespace /prod',
      'Service prod/shop',
      'HorizontalPodAutoscaler prod/shop',
      'Deployment prod/shop',
    ]);
    expect(found.manifests.at(-1)?.position.file).toBe('shop.yaml');
    const later = read(
      { 'shop.yaml': manifests, 'troupe-app.yaml': found.fileText },
      { applicationFile: 'troupe-app.yaml' },
    );
    expect(later).toMatchObject({ isFileChanged: false, application: { workloads: [{ startupMs: 20_000 }] } });
  });
});

test('Compose adds calls, also where its names are written differently', () => {
  const compose = `services:
  shop: { image: a, environment: ["CART=http://cart_service:80"] }
  cart_service: { build: ., depends_on: { db: { condition: service_healthy } } }
  db: { image: postgres }
  seed: { image: b }`;
  const found = read({ 'app.yaml': shop, 'compose.yaml': compose });
  expect(callsOf(found)).toEqual(['shop → cart required', 'cart → db required']);
  expect(found.details).toEqual(['These Compose services match no workload: seed.']);
});

describe('telemetry', () => {
  const answer = (resultType: string, result: object[]) =>
    JSON.stringify({ status: 'success', data: { resultType, result } });
  const vector = (...series: [object, number][]) =>
    answer(
      'vector',
      series.map(([metric, value]) => ({ metric, value: [1, `${value}`] })),
    );
  const measured = (text: string) => {
    const { application, notes, mistakes } = read({ 'app.yaml': shop, 'measured.json': text });
    const calls = application.calls.filter(({ origin }) => origin.source === 'telemetry');
    return {
      calls: calls.map(({ from, to, rate }) => `${from} → ${to} ${rate}`),
      rate: application.entries[0]?.rate,
      notes,
      mistakes,
    };
  };
  const istio = (source_workload: string, destination_service_name: string, more = {}) => ({
    source_workload,
    destination_service_name,
    ...more,
  });

  test('of OpenTelemetry names a database by its product, and visitors as "user"', () => {
    const found = measured(
      vector(
        [{ client: 'user', server: 'shop' }, 40.1],
        [{ client: 'shop', server: 'CartService' }, 12.2],
        [{ client: 'CartService', server: 'postgresql', connection_type: 'database' }, 3],
        [{ client: 'shop', server: 'legacy' }, 1],
      ),
    );
    expect(found).toMatchObject({ calls: ['shop → cart 12', 'cart → db 3'], rate: 40 });
    expect(found.notes).toEqual(['These names in the telemetry match no workload: legacy.']);
  });

  test('of Istio adds up status codes, but not reporters', () => {
    const series = (reporter: string, response_code: string) => istio('shop', 'cart', { reporter, response_code });
    const text = vector(
      [series('source', '200'), 4.5],
      [series('source', '503'), 0.5],
      [series('destination', '200'), 4.5],
    );
    expect(measured(text).calls).toEqual(['shop → cart 5']);
  });

  test('gives no rate for a counter at one time, and the peak for one over time', () => {
    expect(measured(vector([istio('shop', 'cart'), 91_234])).calls).toEqual(['shop → cart undefined']);
    const metric = { __name__: 'hubble_http_requests_total', source_workload: 'shop', destination_workload: 'cart' };
    const values = [
      [0, '1000'],
      [10, '1050'],
      [20, '20'],
    ];
    expect(measured(answer('matrix', [{ metric, values }])).calls).toEqual(['shop → cart 5']);
  });

  test('of Jaeger gives calls without rates', () => {
    expect(measured(JSON.stringify({ data: [{ parent: 'shop', child: 'cart', callCount: 7 }] })).calls).toEqual([
      'shop → cart undefined',
    ]);
  });

  test('without series is a mistake where it is named', () => {
    const files = filesInMemory({ 'a.yaml': shop, 'measured.json': vector() });
    expect(readApplication(['a.yaml', 'measured.json'], { files }).mistakes).toMatchObject([
      { file: 'measured.json', what: 'the answer of Prometheus has no series' },
    ]);
  });

  test('stays in the file until the same kind of telemetry no longer shows it', () => {
    const { fileText } = read({
      'app.yaml': shop,
      'a.json': vector([istio('shop', 'cart'), 2.5], [istio('cart', 'db'), 1.5]),
    });
    const again = (more: object) =>
      read({ 'app.yaml': shop, 'troupe-app.yaml': fileText, ...more }, { applicationFile: 'troupe-app.yaml' });
    expect(again({})).toMatchObject({ isFileChanged: false, application: { calls: [{ rate: 2.5 }, { rate: 1.5 }] } });
    expect(callsOf(again({ 'a.json': vector([istio('shop', 'cart'), 2.5]) }))).toEqual([
      'shop → cart required',
      'shop → db required, assumed',
    ]);
  });
});

test('clients do not enter at a Service that has only UDP', () => {
  const spec = { type: 'NodePort', selector: { app: 'shop' }, ports: [{ port: 67, protocol: 'UDP' }] };
  const text = textOf(workload('shop'), { apiVersion: 'v1', kind: 'Service', metadata: { name: 'dhcp' }, spec });
  expect(read({ 'a.yaml': text }).application.entries).toMatchObject([{ service: 'shop' }]);
});

test.each([
  ['shop', 'prod'],
  ['grafana', 'default'],
])('beside an Ingress for %s in prod, a shop without a namespace is in %s', (name, namespace) => {
  const spec = { defaultBackend: { service: { name, port: { number: 80 } } } };
  const ingress = { apiVersion: 'networking.k8s.io/v1', kind: 'Ingress', metadata: { name, namespace: 'prod' }, spec };
  const { workloads } = read({ 'a.yaml': textOf(workload('shop'), ingress) }).application;
  expect(workloads).toMatchObject([{ object: { namespace } }]);
});

test('the series that promtool prints show calls', () => {
  const series = [{ metric: { client: 'shop', server: 'cart' }, value: [1, '2.5'] }];
  const files = {
    'app.yaml': textOf(workload('shop', { type: 'LoadBalancer' }), workload('cart')),
    'calls.json': JSON.stringify(series),
  };
  expect(callsOf(read(files))).toEqual(['shop → cart required']);
});
