/** The mistakes that people make in containers fail as on a real cluster, and their corrections work. */

import { beforeAll, describe, expect, test } from 'vitest';
import type { Pod } from '../../protocol/objects.ts';
import { startTestCluster, type TestCluster } from '../test-cluster.ts';

const sh = (script: string, image = 'busybox:1.37') => ({ image, command: ['sh', '-c', script] });
const asks = (path: string, port = 80) => ({ readinessProbe: { httpGet: { path, port }, periodSeconds: 1 } });
const mounts = (name: string, mountPath: string) => ({ volumeMounts: [{ name, mountPath }] });
const volumes = [
  { name: 'files', configMap: { name: 'files' } },
  { name: 'scripts', configMap: { name: 'files', defaultMode: 0o755 } },
  { name: 'scratch', emptyDir: {} },
];
const data = { 'page.html': 'mounted\n', 'run.sh': '#!/bin/sh\necho "ran $1"\nexit 5\n' };

/** Containers that end: the exit code, and a part of the log or of the runtime's message. */
const ends: Record<string, [container: object, exitCode: number, text: string]> = {
  typo: [{ image: 'busybox', command: ['mkdri', '/a'] }, 128, 'exec: "mkdri": executable file not found in $PATH'],
  'typo-in-args': [{ image: 'busybox', args: ['slep', '9'] }, 128, '"slep"'],
  'one-word': [{ image: 'example.com/app', command: ['npm start'] }, 128, '"npm start"'],
  'flag-as-command': [{ image: 'example.com/app', command: ['--port=80'] }, 128, '"--port=80"'],
  'bash-in-alpine': [{ image: 'alpine:3.22', command: ['/bin/bash'] }, 128, 'stat /bin/bash: no such file'],
  distroless: [sh('true', 'gcr.io/distroless/static'), 128, 'exec: "sh"'],
  'tiny-limit': [{ image: 'example.com/app', resources: { limits: { memory: '2Mi' } } }, 128, 'init was OOM-killed'],
  'curl-in-busybox': [sh('curl -s web'), 127, 'sh: curl: not found'],
  'wget-in-ubuntu': [sh('wget web', 'ubuntu:24.04'), 127, 'sh: wget: not found'],
  'unmounted-script': [sh('/scripts/run.sh'), 127, 'not found'],
  'wrong-key': [
    { ...sh('sh /scripts/start.sh', 'example.com/app'), ...mounts('scripts', '/scripts') },
    2,
    "can't open",
  ],
  'bashism-in-dash': [sh('[[ -n a ]]', 'debian:12'), 127, '[[: not found'],
  'without-c': [{ image: 'busybox', command: ['sh', 'echo hello'] }, 2, "can't open 'echo hello'"],
  'not-executable': [{ ...sh('/scripts/run.sh'), ...mounts('files', '/scripts') }, 126, 'Permission denied'],
  script: [{ image: 'busybox', command: ['/scripts/run.sh', 'it'], ...mounts('scripts', '/scripts') }, 5, 'ran it'],
  'missing-done': [sh('while true; do sleep 1'), 2, 'expecting "done"'],
  'unset-variable': [sh('set -u; echo $DB_HOST'), 2, 'DB_HOST: parameter not set'],
  'set-e': [sh('set -e; cat /data/none; sleep 99'), 1, "can't open"],
  'unknown-tool': [sh('frobnicate; echo after; exit 7', 'example.com/app'), 7, 'after'],
  installed: [sh('apk add curl && curl --max-time 1 localhost', 'alpine'), 7, 'Failed to connect'],
  postgres: [{ image: 'postgres:17' }, 1, 'You must specify POSTGRES_PASSWORD'],
  mysql: [{ image: 'mysql:8', env: [{ name: 'MYSQL_PASSWORD', value: 'x' }] }, 1, 'MYSQL_ROOT_PASSWORD'],
};

/** Containers that run: whether they get ready, and a part of an event. */
const runs: Record<string, [container: object, isReady: boolean, event?: string]> = {
  'probe-path': [{ image: 'nginx', ...asks('/healthz') }, false, 'statuscode: 404'],
  'declared-port': [{ image: 'nginx', ports: [{ containerPort: 8080 }], ...asks('/', 8080) }, false, 'refused'],
  'no-index': [{ image: 'nginx', ...mounts('files', '/usr/share/nginx/html'), ...asks('/') }, false, 'statuscode: 403'],
  'probe-tool': [{ image: 'redis', readinessProbe: { exec: { command: ['curl', 'localhost'] } } }, false, '"curl"'],
  page: [{ image: 'httpd', ...mounts('files', '/usr/local/apache2/htdocs'), ...asks('/page.html') }, true],
  configured: [{ image: 'nginx', ...mounts('files', '/etc/nginx/conf.d'), ...asks('/healthz', 8080) }, true],
  password: [{ image: 'postgres', env: [{ name: 'POSTGRES_PASSWORD', value: 'x' }] }, true],
  terminal: [{ image: 'busybox', command: ['cat'], tty: true }, true],
  bitnami: [{ image: 'bitnami/postgresql' }, true],
  'busybox-httpd': [{ ...sh('httpd -f -p 8080'), ...asks('/', 8080) }, true],
  prepared: [{ ...sh('migrate && echo migrated && exec server', 'example.com/app'), ...asks('/', 3000) }, true],
};

let cluster: TestCluster;

function createPod(name: string, containers: readonly object[], spec: object = {}): void {
  const named = containers.map((container, i) => ({ name: `c${i}`, ...container }));
  const whole = { restartPolicy: 'Never', volumes, containers: named, ...spec };
  cluster.create({ apiVersion: 'v1', kind: 'Pod', metadata: { name }, spec: whole });
}

const statusOf = (name: string) => cluster.get<Pod>('pods', name).status?.containerStatuses?.[0];

beforeAll(() => {
  cluster = startTestCluster({ nodes: 2 });
  cluster.create({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'files' }, data });
  for (const [name, [container]] of Object.entries({ ...ends, ...runs })) createPod(name, [container]);
  cluster.advance(60_000);
});

describe('a container', () => {
  test.each(Object.entries(ends))('%s ends', (name, [, exitCode, text]) => {
    const ended = statusOf(name)?.state?.terminated;
    expect(ended).toMatchObject({ exitCode, reason: exitCode === 128 ? 'StartError' : 'Error' });
    expect([ended?.message, ...cluster.logs(name)].join('\n')).toContain(text);
    expect(cluster.get<Pod>('pods', name).status?.phase).toBe('Failed');
  });

  test.each(Object.entries(runs))('%s runs', (name, [, ready, event = 'Started']) => {
    expect(statusOf(name)).toMatchObject({ ready, state: { running: {} } });
    expect(cluster.events(name).join('\n')).toContain(event);
  });

  test('that cannot start is restarted with a back-off, and never counts as started', () => {
    createPod('loop', [{ image: 'busybox', command: ['mkdri'] }], { restartPolicy: 'Always' });
    cluster.until('it backs off', () => statusOf('loop')?.state?.waiting?.reason === 'CrashLoopBackOff');
    cluster.advance(40_000);
    expect(statusOf('loop')?.restartCount).toBeOneOf([2, 3]);
    expect(cluster.events('loop').join()).not.toContain('Started');
  });

  test.each([
    ['loops', "trap 'sleep 2; exit' TERM; while true; do sleep 1; done", 2, 5],
    ['waits', "trap 'exit 0' TERM; sleep 999 & wait", 0, 2],
    ['sleeps', "trap 'exit 0' TERM; sleep 999", 30, 33],
    ['ignores', 'while true; do sleep 1; done', 30, 33],
  ])('whose script %s gets SIGTERM as a first process does', (name, script, fromSeconds, toSeconds) => {
    createPod(name, [sh(script)]);
    cluster.until('it runs', () => statusOf(name)?.ready === true);
    cluster.advance(2500);
    cluster.delete('pods', name);
    const ms = cluster.until('it is gone', () => !cluster.pods().some(({ metadata }) => metadata.name === name));
    expect(ms / 1000).toBeGreaterThanOrEqual(fromSeconds);
    expect(ms / 1000).toBeLessThan(toSeconds);
  });
});

test('nginx serves what a sidecar writes, and logs into a shared folder', () => {
  const volumeMounts = [
    { name: 'scratch', mountPath: '/usr/share/nginx/html', subPath: 'pages' },
    { name: 'scratch', mountPath: '/var/log/nginx', subPath: 'logs' },
  ];
  const script =
    'sleep 30; mkdir -p /s/pages; echo new > /s/pages/a; sleep 1; wget -qO- localhost/a; wget -q localhost/b; sleep 1; cat /s/logs/access.log';
  createPod('shared', [
    { ...sh(script), ...mounts('scratch', '/s') },
    { image: 'nginx', volumeMounts },
  ]);
  cluster.until('the sidecar ends', () => statusOf('shared')?.state?.terminated !== undefined);
  expect(cluster.logs('shared')).toEqual([
    'new',
    'wget: server returned error: HTTP/1.1 404 Not Found',
    expect.stringContaining('"GET /a HTTP/1.1" 200 4'),
    expect.stringContaining('"GET /b HTTP/1.1" 404'),
  ]);
});
