/** What decides whether a server starts, ends and stops: its shell, its command, its disk and its memory. */

import { beforeAll, expect, test } from 'vitest';
import { type ContainerProgram, programAnnotation } from '../../protocol/container-program.ts';
import type { Pod } from '../../protocol/objects.ts';
import { startTestCluster, type TestCluster } from '../test-cluster.ts';

let cluster: TestCluster;
let count = 0;

function createPod(container: object, more: object = {}, annotations = {}): string {
  const name = `pod-${++count}`;
  const spec = { restartPolicy: 'Never', containers: [{ name: 'c', ...container }], ...more };
  cluster.create({ apiVersion: 'v1', kind: 'Pod', metadata: { name, annotations }, spec });
  cluster.advance(60_000);
  return name;
}

/** Returns the reason for which a pod's container has ended, or `running` or `waiting`. */
function stateOf(name: string): string | undefined {
  const state = cluster.get<Pod>('pods', name).status?.containerStatuses?.[0]?.state ?? {};
  return state.terminated?.reason ?? Object.keys(state)[0];
}

beforeAll(() => {
  cluster = startTestCluster({ nodes: 3 });
  const data = { 'plain.sh': 'echo starting\nserver\n', 'exec.sh': 'echo starting\nexec server\n' };
  cluster.create({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'start' }, data });
  const apiVersion = 'storage.k8s.io/v1';
  const provisioner = 'ebs.csi.aws.com';
  cluster.create({ apiVersion, kind: 'CSIDriver', metadata: { name: provisioner }, spec: { attachRequired: true } });
  for (const name of ['ext4', 'xfs']) {
    const parameters = { 'csi.storage.k8s.io/fstype': name };
    cluster.create({ apiVersion, kind: 'StorageClass', metadata: { name }, provisioner, parameters });
  }
});

// As measured with bash 5.2, dash 0.5.12 and BusyBox 1.35 in a PID namespace.
test.each([
  [['bash', '/start/plain.sh'], false],
  [['bash', '/start/exec.sh'], true],
  [['bash', '-c', 'echo a; server'], true],
  [['bash', '-c', 'server > /tmp/log'], false],
  [['bash', '-c', 'sh /start/exec.sh'], true],
  [['dash', '-c', 'sh /start/exec.sh'], false],
  [['dash', '-c', 'server'], false],
  [['ash', '-c', 'echo a; server'], true],
  [['ash', '-c', 'echo a\nserver\n'], false],
  [['sh', '-c', 'server'], true],
  [['sh', '-c', 'server | cat'], false],
  [['sh', '-c', 'server & wait'], false],
  [['sh', '-c', 'trap "kill $!" TERM; server & wait'], true],
  [['bash', '-c', 'trap "exit" TERM; server'], false],
  [['tini', '--', 'bash', '/start/plain.sh'], true],
])('SIGTERM to %j stops the server: %s', (command, stops) => {
  const name = createPod(
    {
      image: 'example.com/web',
      command,
      ports: [{ containerPort: 80 }],
      volumeMounts: [{ name: 's', mountPath: '/start' }],
    },
    { volumes: [{ name: 's', configMap: { name: 'start' } }] },
  );
  expect(stateOf(name)).toBe('running');
  cluster.delete('pods', name);
  cluster.advance(20_000);
  expect(cluster.list<Pod>('pods').some(({ metadata }) => metadata.name === name)).toBe(!stops);
});

test.each([
  [{ image: 'valkey/valkey' }, false],
  [{ image: 'redis', args: ['--port', '7000'] }, false],
  [{ image: 'redis', command: ['sh', '-c', 'exec redis-server'] }, false],
  [{ image: 'nginx', command: ['nginx', '-t'] }, true],
  [{ image: 'kong', args: ['kong', 'migrations', 'up'] }, true],
  [{ image: 'postgres', command: ['pg_restore', 'backup'] }, true],
])('%j ends as a task and as an init container: %s', (container, ends) => {
  expect(stateOf(createPod(container, {}, { 'helm.sh/hook': 'test' }))).toBe(ends ? 'Completed' : 'running');
  const initContainers = [{ name: 'init', ...container }];
  expect(stateOf(createPod({ image: 'nginx' }, { initContainers }))).toBe(ends ? 'running' : 'waiting');
});

const postgres = '/var/lib/postgresql/data';
test.each([
  { image: 'postgres:16', path: postgres, state: 'Error' },
  { image: 'postgres:16', path: postgres, state: 'running', PGDATA: `${postgres}/pgdata` },
  { image: 'postgres:16', path: postgres, state: 'running', subPath: 'pg' },
  { image: 'postgres:16', path: postgres, state: 'running', storageClassName: 'xfs' },
  { image: 'postgres:16', path: postgres, state: 'running', first: `rm -rf ${postgres}/lost+found` },
  { image: 'mysql:5.7', path: '/var/lib/mysql', state: 'Error' },
  { image: 'mysql:5.7', path: '/var/lib/mysql', state: 'running', args: ['--ignore-db-dir=lost+found'] },
  { image: 'mysql:8.4', path: '/var/lib/mysql', state: 'running' },
])('a database on a new disk: %j', (row) => {
  const { image, path, state, PGDATA = '', subPath, storageClassName = 'ext4', first = 'true', args } = row;
  const claimName = `claim-${count}`;
  const spec = { storageClassName, accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
  cluster.create({ apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: { name: claimName }, spec });
  const variables = { POSTGRES_PASSWORD: 'pw', MYSQL_ROOT_PASSWORD: 'pw', PGDATA };
  const env = Object.entries(variables).map(([name, value]) => ({ name, value }));
  const volumeMounts = [{ name: 'data', mountPath: path, subPath }];
  const initContainers = [{ name: 'init', image: 'busybox', command: ['sh', '-c', first], volumeMounts }];
  const volumes = [{ name: 'data', persistentVolumeClaim: { claimName } }];
  expect(stateOf(createPod({ image, args, env, volumeMounts }, { initContainers, volumes }))).toBe(state);
});

const search = 'docker.elastic.co/elasticsearch/elasticsearch:7.16.3';
test.each([
  [search, 'ES_JAVA_OPTS', '-Xms1g -Xmx1g', 'OOMKilled'],
  [search, 'ES_JAVA_OPTS', '-Xms512m -Xmx512m', 'running'],
  ['example.com/app', 'JAVA_TOOL_OPTIONS', '-Xms1g -XX:+AlwaysPreTouch', 'OOMKilled'],
  ['example.com/app', 'JAVA_TOOL_OPTIONS', '-Xms2g -Xmx2g', 'running'],
  ['example.com/app', 'JAVA_OPTS', '-Xms1g -XX:+AlwaysPreTouch', 'running'],
])('%s with %s=%s in 1Gi is %s', (image, name, value, state) => {
  const resources = { requests: { memory: '1Mi' }, limits: { memory: '1Gi' } };
  expect(stateOf(createPod({ image, env: [{ name, value }], resources }))).toBe(state);
});

const fill = (path: string, megabytes: number) => `dd if=/dev/zero of=${path} bs=1M count=${megabytes}`;
test.each([
  [`${fill('/cache/a', 200)} && rm /cache/a`, 'OOMKilled'],
  [`${fill('/cache/a', 60)}; sleep 1; ${fill('/dev/shm/a', 60)}`, 'OOMKilled'],
  [`${fill('/cache/a', 90)}; sleep 1; rm /cache/a; sleep 1; ${fill('/cache/b', 90)}`, 'Completed'],
  [fill('/dev/shm/a', 70), 'Error'],
  [fill('/tmp/a', 200), 'Completed'],
])('%s in 100Mi is %s', (script, state) => {
  const container = { image: 'busybox', command: ['sh', '-c', script], resources: { limits: { memory: '100Mi' } } };
  const volumeMounts = [{ name: 'cache', mountPath: '/cache' }];
  const volumes = [{ name: 'cache', emptyDir: { medium: 'Memory' } }];
  expect(stateOf(createPod({ ...container, volumeMounts }, { volumes }))).toBe(state);
});

const described = (program: ContainerProgram) => ({ [programAnnotation]: JSON.stringify(program) });

// The end of the connection could overtake the last response of a server that finishes its requests.
test.each([
  { onSigterm: 'finish', inFlight: 'answered', isListening: false, exit: [0, 4] },
  { onSigterm: 'exit', inFlight: 'reset', isListening: false, exit: [143, 0] },
  { onSigterm: 'ignore', inFlight: 'answered', isListening: true, exit: [137, 30] },
] as const)('a server with onSigterm: $onSigterm', ({ onSigterm, inFlight, isListening, exit }) => {
  const container = { image: 'example.com/web', ports: [{ containerPort: 80 }] };
  const name = createPod(container, {}, described({ onSigterm, cpuMsPerRequest: 64_000, latencyMs: 0 }));
  cluster.patch('pods', name, { metadata: { finalizers: ['example.com/keep'] } });
  const url = `http://${cluster.get<Pod>('pods', name).status?.podIP}/`;
  // Its request has 4 s left when the server is deleted.
  const script = `wget -qO- ${url} && echo answered || echo reset; sleep 3600`;
  const client = createPod({ image: 'busybox', command: ['sh', '-c', script] });
  cluster.delete('pods', name);
  cluster.advance(100);
  expect(cluster.exec(client, ['nc', '-z', url.slice(7, -1), '80']).exitCode).toBe(isListening ? 0 : 1);
  cluster.advance(40_000);
  expect(cluster.logs(client).at(-1)).toContain(inFlight);
  const { metadata, status } = cluster.get<Pod>('pods', name);
  const { exitCode, finishedAt = '' } = status?.containerStatuses?.[0]?.state?.terminated ?? {};
  const deletedMs = Date.parse(metadata.deletionTimestamp ?? '') - (metadata.deletionGracePeriodSeconds ?? 0) * 1000;
  expect(exitCode).toBe(exit[0]);
  expect(Math.abs((Date.parse(finishedAt) - deletedMs) / 1000 - exit[1])).toBeLessThanOrEqual(1);
});

test('launchMs includes the init containers, and delays no restart', () => {
  const initContainers = [{ name: 'init', image: 'busybox' }];
  const more = { initContainers, restartPolicy: 'Always' };
  const name = createPod({ image: 'example.com/web' }, more, described({ launchMs: 20_000, exitAfterMs: 30_000 }));
  const { metadata, status } = cluster.get<Pod>('pods', name);
  const { lastState, state } = status?.containerStatuses?.[0] ?? {};
  const secondsAt = (time = '') => (Date.parse(time) - Date.parse(metadata.creationTimestamp ?? '')) / 1000;
  expect([20, 21]).toContain(secondsAt(lastState?.terminated?.startedAt));
  expect(secondsAt(state?.running?.startedAt)).toBeLessThan(54);
});

test('a pod that is deleted during its launch never starts', () => {
  const name = createPod({ image: 'example.com/web' }, {}, described({ launchMs: 300_000 }));
  expect(stateOf(name)).toBe('waiting');
  cluster.delete('pods', name);
  cluster.advance(5000);
  expect(cluster.find('pods', name)).toBeUndefined();
});

test('a stock server no longer serves a page of its image after it was removed', () => {
  const name = createPod({ image: 'nginx', readinessProbe: { httpGet: { path: '/', port: 80 } } });
  const isReady = () => cluster.get<Pod>('pods', name).status?.containerStatuses?.[0]?.ready;
  expect(isReady()).toBe(true);
  cluster.exec(name, ['rm', '/usr/share/nginx/html/index.html']);
  cluster.advance(40_000);
  expect(isReady()).toBe(false);
});
