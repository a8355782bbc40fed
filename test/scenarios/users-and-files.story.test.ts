/** Security contexts, modes, owners and mounts, from a pod's spec to what its commands find. The messages are BusyBox's. */

import { beforeAll, describe, expect, test } from 'vitest';
import type { Pod } from '../../protocol/objects.ts';
import { startTestCluster, type TestCluster } from '../test-cluster.ts';

let cluster: TestCluster;
let count = 0;

beforeAll(() => {
  const images = [
    { image: 'example.com/named', workload: { user: 'app' } },
    { image: 'example.com/writer', workload: { user: '1000', writes: [{ to: '/var/lib/data' }] } },
  ];
  cluster = startTestCluster({ nodes: 1, images });
  const metadata = { name: 'app' };
  cluster.create({ apiVersion: 'v1', kind: 'Secret', metadata, stringData: { key: 'sesame\n' } });
  const data = { 'run.sh': 'echo ran\n' };
  cluster.create({ apiVersion: 'v1', kind: 'ConfigMap', metadata, data, binaryData: { bytes: '3sr+' } });
});

const statusOf = (name: string) => cluster.get<Pod>('pods', name).status?.containerStatuses?.[0];

function createPod(container: object, spec: object = {}): string {
  const name = `pod-${++count}`;
  const containers = [{ name: 'main', image: 'busybox', ...container }];
  cluster.create({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name },
    spec: { restartPolicy: 'Never', containers, ...spec },
  });
  return name;
}

/** Runs a container to its end, and returns its log. */
function logOf(container: object, spec?: object): string[] {
  const name = createPod(container, spec);
  cluster.until(`${name} has ended`, () => statusOf(name)?.state?.terminated !== undefined);
  return cluster.logs(name);
}

const sh = (script: string) => ({ command: ['sh', '-c', script] });
const run = (script: string, container: object = {}, spec?: object) => logOf({ ...sh(script), ...container }, spec);
const user = { securityContext: { runAsUser: 1000 } };
const data = { volumes: [{ name: 'data', emptyDir: {} }] };
const mounted = (more: object = {}) => ({ volumeMounts: [{ name: 'data', mountPath: '/data', ...more }] });

/** Returns why a container is not created, or that it runs. */
function outcomeOf(container: object, spec?: object): string | undefined {
  const name = createPod(container, spec);
  const state = () => statusOf(name)?.state;
  cluster.until('it is decided', () => state()?.running !== undefined || /Error/.test(state()?.waiting?.reason ?? ''));
  const { waiting } = state() ?? {};
  return waiting === undefined ? 'runs' : `${waiting.reason}: ${waiting.message?.replace(/ \(pod: .*/, '')}`;
}

describe('a container runs', () => {
  test('as the user and with the groups of its security context, also in its status', () => {
    const securityContext = { runAsUser: 5, runAsGroup: 4200, fsGroup: 4300 };
    expect(run('id; id -G; whoami; echo $HOME', user, { securityContext })).toEqual([
      'uid=1000 gid=4200 groups=4200,4300',
      '4200 4300',
      'whoami: unknown uid 1000',
      '/',
    ]);
    expect(statusOf(`pod-${count}`)?.user?.linux).toEqual({ uid: 1000, gid: 4200, supplementalGroups: [4200, 4300] });
  });

  test.each([
    ['Merge', '1000 50000 7'],
    ['Strict', '1000 7'],
  ])('with the groups of its image by the policy %s', (supplementalGroupsPolicy, groups) => {
    const image = 'registry.k8s.io/e2e-test-images/agnhost:2.63.0';
    const securityContext = { supplementalGroups: [7], supplementalGroupsPolicy };
    expect(run('id -G', { image, ...user }, { securityContext })).toEqual([groups]);
  });

  const error = 'CreateContainerConfigError: container has runAsNonRoot and image';
  test.each([
    ['nginx', `${error} will run as root`],
    ['example.com/named', `${error} has non-numeric user (app), cannot verify user is non-root`],
    ['bitnami/redis', 'runs'],
    ['example.com/unknown', 'runs'],
  ])('with runAsNonRoot only if the user of %s allows it', (image, outcome) => {
    expect(outcomeOf({ image, securityContext: { runAsNonRoot: true } })).toBe(outcome);
  });
});

describe('a script', () => {
  test('may not write or read what belongs to root', () => {
    const script =
      'echo x > /note; touch /etc/x; mkdir -p /a/b; rm /etc/passwd; ls /root; chown 0 /tmp/x; chmod 777 /etc';
    expect(run(`touch /tmp/x; ${script}; test -w /etc || echo no`, user)).toEqual([
      "sh: can't create /note: Permission denied",
      'touch: /etc/x: Permission denied',
      "mkdir: can't create directory '/a/': Permission denied",
      "rm: can't remove '/etc/passwd': Permission denied",
      "ls: can't open '/root': Permission denied",
      'chown: /tmp/x: Operation not permitted',
      'chmod: /etc: Operation not permitted',
      'no',
    ]);
  });

  test('may write in an unknown image, whose permissions nobody knows', () => {
    expect(run('echo x > /app/cache/x; cat /app/cache/x', { image: 'example.com/unknown', ...user })).toEqual(['x']);
  });

  test('needs capabilities as root', () => {
    const script = 'cd /tmp; touch x; chmod 0 x; cat x; chown 5 x; echo done';
    expect(run(script)).toEqual(['done']);
    expect(run(script, { securityContext: { capabilities: { drop: ['ALL'] } } })).toEqual([
      "cat: can't open 'x': Permission denied",
      'chown: x: Operation not permitted',
      'done',
    ]);
  });

  test('cannot write to what is read-only, and ends there with set -e', () => {
    const container = { securityContext: { readOnlyRootFilesystem: true }, ...mounted({ readOnly: true }) };
    expect(run('touch /data/x; echo x > /dev/shm/x; set -e; echo x > /tmp/x; echo on', container, data)).toEqual([
      'touch: /data/x: Read-only file system',
      "sh: can't create /tmp/x: Read-only file system",
    ]);
  });

  test("gets the shell's errors with the name under which that was started", () => {
    const container = { securityContext: { readOnlyRootFilesystem: true } };
    expect(run('/bin/sh -c "echo x > /x; mkdri x"', container)).toEqual([
      "/bin/sh: can't create /x: Read-only file system",
      '/bin/sh: mkdri: not found',
    ]);
  });

  test('unpacks an archive into new directories, and edits a file that it may only replace', () => {
    const script =
      'mkdir -p a/b c; echo 1 > a/b/x; tar c a | tar x -C c; chmod 444 c/a/b/x; sed -i s/1/2/ c/a/b/x; cat c/a/b/x';
    expect(run(script, { ...user, workingDir: '/tmp' })).toEqual(['2']);
  });

  test('has directories, links, modes and a umask', () => {
    const script = `echo x > /none/x; umask 027; mkdir -p d/e; echo hi > d/f; ln -s d/f l; chmod u+x,o=g l; mv d m; rmdir m
      stat -c '%n %A' m m/*; cat l; ln -sf m/f l; readlink -f l; cp -r m c; rm -r m; find . -type d -o -name f`;
    expect(run(script, { workingDir: '/work' })).toEqual([
      "sh: can't create /none/x: nonexistent directory",
      "rmdir: 'm': Directory not empty",
      ...['m drwxr-x---', 'm/e drwxr-x---', 'm/f -rwxr--r--'],
      "cat: can't open 'l': No such file or directory",
      '/work/m/f',
      ...['.', './c', './c/e', './c/f'],
    ]);
  });
});

describe('a volume', () => {
  const secret = { volumes: [{ name: 'data', secret: { secretName: 'app', defaultMode: 0o400 } }] };

  test('of a Secret is read-only, has links, and is readable by its mode or by fsGroup', () => {
    const container = { ...user, ...mounted() };
    expect(run('cat /data/key', container, secret)).toEqual(["cat: can't open '/data/key': Permission denied"]);
    const script = "cd /data; cat key; stat -Lc '%a %u %g' key; readlink key; touch x; grep /data /proc/mounts";
    expect(run(script, container, { ...secret, securityContext: { fsGroup: 9 } })).toEqual([
      'sesame',
      '440 0 9',
      '..data/key',
      'touch: x: Read-only file system',
      'tmpfs /data tmpfs ro,relatime 0 0',
    ]);
  });

  test('of a ConfigMap has bytes, and scripts that run only with the mode for it', () => {
    const volumes = (defaultMode: number) => ({ volumes: [{ name: 'data', configMap: { name: 'app', defaultMode } }] });
    const script = '/data/run.sh; base64 /data/bytes';
    expect(run(script, mounted(), volumes(0o644))).toEqual(['sh: /data/run.sh: Permission denied', '3sr+']);
    expect(run(script, mounted(), volumes(0o755))).toEqual(['ran', '3sr+']);
    const name = createPod({ command: ['/data/run.sh'], ...mounted() }, volumes(0o644));
    cluster.until('it has failed', () => statusOf(name)?.state?.terminated !== undefined);
    expect(statusOf(name)?.state?.terminated?.message).toContain('exec: "/data/run.sh": permission denied');
  });

  test('keeps the owners and modes that another container has given', () => {
    const prepare = sh('mkdir /data/mine /data/roots; chown 1000 /data/mine');
    const initContainers = [{ name: 'init', image: 'busybox', ...prepare, ...mounted() }];
    expect(run('touch /data/mine/x /data/roots/x', { ...user, ...mounted() }, { ...data, initContainers })).toEqual([
      'touch: /data/roots/x: Permission denied',
    ]);
  });

  test('shows a script what another container wrote while it slept', () => {
    const writer = { name: 'writer', image: 'busybox', restartPolicy: 'Always', ...mounted() };
    const initContainers = [{ ...writer, ...sh('sleep 5; echo late > /data/x; sleep 99') }];
    expect(run('sleep 9; cat /data/x', mounted(), { ...data, initContainers })).toEqual(['late']);
  });

  test('is mounted in part with subPathExpr, unless that gives a bad path', () => {
    const container = (value: string) => ({
      env: [{ name: 'TEAM', value }],
      volumeMounts: [...mounted({ subPathExpr: '$(TEAM)/logs' }).volumeMounts, { name: 'data', mountPath: '/all' }],
    });
    expect(run('echo a > /data/x; find /all -type f', container('blue'), data)).toEqual(['/all/blue/logs/x']);
    const initContainers = [{ name: 'init', image: 'busybox', ...sh('sleep 1'), ...mounted({ subPath: 'a/b' }) }];
    expect(run('find /data', mounted(), { ...data, initContainers })).toEqual(['/data', '/data/a', '/data/a/b']);
    expect(['', '/etc', '..'].map((value) => outcomeOf(container(value), data))).toEqual([
      'CreateContainerConfigError: missing value for TEAM',
      'CreateContainerConfigError: error SubPath `/etc/logs` must not be an absolute path',
      "CreateContainerConfigError: unable to provision SubPath `../logs`: must not contain '..'",
    ]);
  });

  test("can be the node's hosts file, in place of the kubelet's", () => {
    const volumes = [{ name: 'data', hostPath: { path: '/etc/hosts', type: 'File' } }];
    expect(run('head -n 1 /etc/hosts', mounted({ mountPath: '/etc/hosts' }), { volumes })).toEqual([
      '127.0.0.1\tlocalhost',
    ]);
  });
});

test('a program has a user, and finds modes, mounts and refusals', () => {
  const image = 'registry.k8s.io/e2e-test-images/agnhost:2.63.0';
  const args = ['mounttest', '--fs_type=/data', '--new_file_0644=/x', '--new_file_0660=/data/x'];
  const spec = { volumes: [{ name: 'data', emptyDir: { medium: 'Memory' } }], securityContext: { fsGroup: 9 } };
  const container = { image, args: [...args, '--file_mode=/data/x', '--file_owner=/data/x'], ...user, ...mounted() };
  expect(logOf(container, spec).filter(Boolean)).toEqual([
    'mount type of "/data": tmpfs',
    'error writing new file "/x": open /x: permission denied',
    'content of file "/data/x": mount-tester new file',
    'mode of file "/data/x": -rw-rw----',
    'owner UID of "/data/x": 1000',
    'owner GID of "/data/x": 9',
  ]);
  const setuid = (allowPrivilegeEscalation: boolean) =>
    logOf({
      image: 'registry.k8s.io/e2e-test-images/nonewprivs:1.4',
      securityContext: { runAsUser: 7, allowPrivilegeEscalation },
    });
  expect([true, false].flatMap(setuid)).toEqual(['Effective uid: 0', 'Effective uid: 7']);
});

test('a described program ends if it cannot write where it has to', () => {
  const securityContext = { readOnlyRootFilesystem: true };
  expect(logOf({ image: 'example.com/writer', securityContext })[0]).toBe(
    'error: write /var/lib/data: read-only file system',
  );
});

test('nginx needs its cache directory and its pid file', () => {
  const nginx = { image: 'nginx', securityContext: { readOnlyRootFilesystem: true } };
  const mkdir = 'nginx: [emerg] mkdir() "/var/cache/nginx/client_temp" failed';
  expect(logOf(nginx)[0]).toBe(`${mkdir} (30: Read-only file system)`);
  expect(logOf({ image: 'nginx', ...user })[0]).toBe(`${mkdir} (13: Permission denied)`);
  const volumeMounts = ['/var/cache/nginx', '/var/run'].map((mountPath) => ({ name: 'data', mountPath }));
  expect(logOf({ ...nginx, volumeMounts: volumeMounts.slice(0, 1) }, data)[0]).toContain(
    'open() "/run/nginx.pid" failed',
  );
  const name = createPod({ ...nginx, volumeMounts }, data);
  cluster.advance(20_000);
  expect(statusOf(name)?.ready).toBe(true);
});
