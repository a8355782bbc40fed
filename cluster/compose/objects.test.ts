/** Each field of a Compose service becomes the field of Kubernetes that means the same. */

import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { Deployment } from '../../protocol/objects.ts';
import { renderCompose } from './render.ts';
import { projectWith } from './testing/project-folder.ts';

function render(fields: string, rest = '', files: Record<string, string> = {}) {
  const image = fields.includes('image:') ? '' : 'image: a, ';
  const folder = projectWith({ 'compose.yaml': `services:\n  a: { ${image}${fields} }\n${rest}`, ...files });
  const rendered = renderCompose({ files: join(folder, 'compose.yaml') }, () => '');
  const objects: Deployment[] = JSON.parse(JSON.stringify(rendered.objects.map(({ object }) => object)));
  const all = (kind: string) => objects.filter((one) => new RegExp(`^(${kind})$`).test(one.kind));
  const workloads = all('Deployment|StatefulSet|Job');
  const pod = workloads[0]?.spec.template.spec;
  return { all, workloads, pod, container: pod?.containers[0], notes: rendered.leftOut.map(({ text }) => text) };
}

test('a plain service is one pod behind a headless Service, without what Kubernetes would add', () => {
  const { all, workloads, pod, container } = render('');
  expect(all('Secret|PersistentVolumeClaim')).toEqual([]);
  expect(all('Service').map(({ metadata, spec }) => [metadata, spec])).toEqual([
    [{ name: 'a' }, { clusterIP: 'None', publishNotReadyAddresses: true, selector: { app: 'a' } }],
  ]);
  expect(workloads).toMatchObject([
    { kind: 'Deployment', spec: { replicas: 1, selector: { matchLabels: { app: 'a' } } } },
  ]);
  expect(pod).toMatchObject({
    terminationGracePeriodSeconds: 10,
    enableServiceLinks: false,
    automountServiceAccountToken: false,
  });
  expect([pod?.securityContext, Object.keys(pod?.affinity ?? {})]).toEqual([undefined, ['podAntiAffinity']]);
  expect(container).toEqual({
    name: 'a',
    image: 'a:latest',
    imagePullPolicy: 'IfNotPresent',
    env: [],
    ports: [],
    volumeMounts: [],
  });
});

const untilOpen = (port: number) => ({ tcpSocket: { port }, periodSeconds: 1, failureThreshold: 3600 });
const memory = (bytes: number) => ({ limits: { memory: `${bytes}` }, requests: { memory: '0' } });
const shellCheck = { exec: { command: ['/bin/sh', '-c', 'a || b'] }, timeoutSeconds: 30 };
const check = { exec: { command: ['a', 'b'] }, timeoutSeconds: 5 };

test.each<[string, Record<string, unknown>]>([
  ['command: [x, $$A]', { command: undefined, args: ['x', '$$A'] }],
  ['entrypoint: [e], command: [x]', { command: ['e'], args: ['x'] }],
  ['entrypoint: [], command: [x]', { command: ['x'], args: undefined }],
  ['working_dir: /srv', { workingDir: '/srv' }],
  ['user: "70:71"', { securityContext: { runAsUser: 70, runAsGroup: 71 } }],
  ['user: root', { securityContext: { runAsUser: 0 } }],
  ['user: nobody', { securityContext: { runAsUser: 65_534 } }],
  ['user: stranger', { securityContext: undefined }],
  ['mem_limit: 512m', { resources: memory(512 * 2 ** 20) }],
  ['mem_limit: 2kb', { resources: memory(2048) }],
  ['mem_limit: 7000000', { resources: memory(7_000_000) }],
  ['mem_limit: 0', { resources: undefined }],
  ['deploy: { resources: { limits: { memory: 1.5G } } }', { resources: memory(1.5 * 2 ** 30) }],
  [
    'ports: [9229, 53/udp, "81:80", "82:80"], expose: [90]',
    { ports: [{ containerPort: 80 }, { containerPort: 90 }], startupProbe: untilOpen(80), readinessProbe: undefined },
  ],
  ['image: redis, ports: [1]', { startupProbe: untilOpen(6379) }],
  ['image: redis, ports: [1], command: --port 1', { startupProbe: untilOpen(1) }],
  ['image: postgres, environment: [PGPORT=1]', { startupProbe: undefined }],
  [
    'healthcheck: { test: a || b }',
    {
      startupProbe: { ...shellCheck, periodSeconds: 2, failureThreshold: 3600 },
      readinessProbe: { ...shellCheck, periodSeconds: 30, failureThreshold: 3 },
    },
  ],
  [
    'healthcheck: { test: [CMD, a, b], interval: 100ms, timeout: 5s, retries: 7 }',
    {
      startupProbe: { ...check, periodSeconds: 1, failureThreshold: 3600 },
      readinessProbe: { ...check, periodSeconds: 1, failureThreshold: 7 },
    },
  ],
  ['healthcheck: { test: [NONE] }', { readinessProbe: undefined }],
  ['healthcheck: { test: a, disable: true }', { readinessProbe: undefined }],
])('the container of %s', (fields, expected) => {
  const { container = {} } = render(fields);
  expect(Object.fromEntries(Object.keys(expected).map((name) => [name, Reflect.get(container, name)]))).toEqual(
    expected,
  );
});

const ofPod = (spec: object) => ({ template: { spec } });

test.each<[string, object]>([
  ['scale: 2', { replicas: 2 }],
  ['deploy: { replicas: 0 }', { replicas: 0 }],
  ['stop_grace_period: 1m30s', ofPod({ terminationGracePeriodSeconds: 90 })],
  ['hostname: box', ofPod({ hostname: 'box' })],
  ['user: "70"', ofPod({ securityContext: { fsGroup: 1000 } })],
  ['extra_hosts: ["b:10.0.0.1", "c:host-gateway"]', ofPod({ hostAliases: [{ ip: '10.0.0.1', hostnames: ['b'] }] })],
  [
    'volumes: [/data]',
    { serviceName: 'a', ...ofPod({ volumes: [{ persistentVolumeClaim: { claimName: 'a-data' } }] }) },
  ],
  ['volumes: [/data], scale: 2', ofPod({ affinity: { podAffinity: {} } })],
  ['volumes: [/data]', ofPod({ affinity: { podAntiAffinity: {} } })],
  ['volumes: [/app/node_modules]', ofPod({ volumes: [] })],
  [
    'tmpfs: /run',
    ofPod({
      volumes: [{ name: 'temporary-0', emptyDir: { medium: 'Memory' } }],
      containers: [{ volumeMounts: [{ name: 'temporary-0', mountPath: '/run' }] }],
    }),
  ],
])('the workload of %s', (fields, spec) => {
  expect(render(fields).workloads[0]?.spec).toMatchObject(spec);
});

test.each([
  ['"no"', 0, 'Never'],
  ['on-failure', 6, 'OnFailure'],
])('a job with restart: %s', (restart, backoffLimit, restartPolicy) => {
  const waiting = '  b: { image: b, depends_on: { a: { condition: service_completed_successfully } } }';
  const { workloads, container } = render(`restart: ${restart}, ports: [80]`, waiting);
  expect(workloads[0]).toMatchObject({ kind: 'Job', spec: { backoffLimit, ...ofPod({ restartPolicy }) } });
  expect(container?.startupProbe).toBeUndefined();
});

test('services that share a volume have one claim, and one node', () => {
  const { all, workloads } = render('volumes: [d:/a]', '  b: { image: b, volumes: [d:/b] }');
  const labels = { 'volume-d': 'shared' };
  const terms = [{ topologyKey: 'kubernetes.io/hostname', labelSelector: { matchLabels: labels } }];
  const template = {
    metadata: { labels },
    spec: { affinity: { podAffinity: { requiredDuringSchedulingIgnoredDuringExecution: terms } } },
  };
  expect(workloads).toMatchObject([{ spec: { template } }, { spec: { template } }]);
  expect(all('PersistentVolumeClaim')).toMatchObject([
    { metadata: { name: 'd' }, spec: { accessModes: ['ReadWriteOnce'] } },
  ]);
});

test('a name that no Service can have is kept for the DNS', () => {
  expect(render('', '  my_db: { image: b }').all('Service')[1]?.metadata).toEqual({
    name: 'my-db',
    annotations: { 'troupe/name': 'my_db' },
  });
});

test.each([
  ['network_mode: host', 'deployment/b,deployment/c'],
  ['network_mode: host, depends_on: [c]', 'deployment/c'],
])('%s starts after %s', (fields, after) => {
  const { workloads } = render(fields, '  b: { image: b }\n  c: { image: c }');
  expect(workloads[0]?.metadata.annotations).toEqual({ 'troupe/starts-after': after });
});

test('files, configs and secrets come from one Secret, and the last two can only be read', () => {
  const sources = 'configs: { c: { content: two } }\nsecrets: { s: { file: s.txt } }';
  const fields = 'volumes: [./a.txt:/a], configs: [c], secrets: [s]';
  const { all, pod, container } = render(fields, sources, { 'a.txt': 'one', 's.txt': 'three' });
  expect(all('Secret')).toMatchObject([
    { metadata: { name: 'a-files' }, data: { 'file-0': btoa('one'), 'file-1': btoa('two'), 'file-2': btoa('three') } },
  ]);
  const items = [0o644, 0o444, 0o444].map((mode, i) => ({ key: `file-${i}`, path: `file-${i}`, mode }));
  expect(pod?.volumes).toEqual([{ name: 'files', secret: { secretName: 'a-files', items } }]);
  expect(container?.volumeMounts).toEqual(
    ['/a', '/c', '/run/secrets/s'].map((mountPath, i) => ({ name: 'files', mountPath, subPath: `file-${i}` })),
  );
});

test.each([
  ['user: stranger', 'a runs as the user of its image, and not as stranger'],
  ['volumes: [/etc/localtime:/t]', 'a does not get /etc/localtime'],
])('%s has a note', (fields, note) => {
  expect(render(fields).notes).toEqual([note]);
});

test.each([
  ['mem_limit: much', 'its limit of memory is no size'],
  ['stop_grace_period: long', '"long" is no duration'],
  ['secrets: [s]', 'nothing has the content of "s"'],
  ['build: "https://example.com/a.git"', 'is built from a URL'],
  ['build: { dockerfile_inline: FROM a, target: b }', 'its Dockerfile has no stage b'],
])('%s is refused', (fields, what) => {
  expect(() => render(fields)).toThrow(what);
});
