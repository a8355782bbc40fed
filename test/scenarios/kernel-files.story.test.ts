/**
 * Goal: a container learns from its kernel what Linux would tell it, and the kubelet passes on its termination message.
 *
 * Method: scripts read `/proc` and `/sys/fs/cgroup` before and after a resize, set sysctls, and exit in several ways.
 */

import { describe, expect, test } from 'vitest';
import type { Container, Pod, PodSpec } from '../../protocol/objects.ts';
import { startTestCluster } from '../test-cluster.ts';
import { idlePod } from '../web.ts';

const cluster = startTestCluster({
  nodes: [{ count: 1, capacity: { cpu: '6', memory: '2Gi' } }],
  settings: { kubelet: { 'allowed-unsafe-sysctls': 'net.core.*' } },
});
const statusOf = (name: string) => cluster.get<Pod>('pods', name).status;
const run = (name: string, script: string) => cluster.exec(name, ['sh', '-c', script], 'c0').output;

/** Starts a pod with a container for each script, and waits until it is no longer pending. */
function start(name: string, scripts: string[], change: Partial<Container> = {}, spec: Partial<PodSpec> = {}): void {
  const image = 'busybox:1.36';
  const containers = scripts.map((script, i) => ({ name: `c${i}`, image, command: ['sh', '-c', script], ...change }));
  cluster.create(idlePod({ name }, { containers, ...spec }));
  cluster.until(`${name} has started`, () => statusOf(name)?.phase !== 'Pending');
}

function resize(name: string, spec: object): void {
  cluster.patch('pods', name, { spec }, 'resize');
  cluster.advance(5000);
}

test('a pod with a user namespace has a range of ids of its own', () => {
  const [shared, first, second] = [true, false, false].map((hostUsers, i) => {
    start(`users-${i}`, ['sleep 1000'], {}, { hostUsers });
    return run(`users-${i}`, 'cat /proc/self/uid_map');
  });
  expect(shared).toBe('         0          0 4294967295\n');
  expect(first).toMatch(/^ {9}0 +[1-9]\d+ {6}65536\n$/);
  expect(second).not.toBe(first);
});

describe('the cgroup of a container', () => {
  test('has its limits, and counts how often it is throttled', () => {
    start('busy', ['while :; do :; done'], { resources: { limits: { cpu: '250m', memory: '100M' } } });
    cluster.advance(10_000);
    expect(run('busy', 'cd /sys/fs/cgroup; cat cpu.max cpu.weight memory.max')).toBe('25000 100000\n35\n99999744\n');
    const [used = 0, , , periods = 0, throttled = 0] =
      run('busy', 'cat /sys/fs/cgroup/cpu.stat').match(/\d+/g)?.map(Number) ?? [];
    expect(periods).toBeGreaterThan(90);
    expect(throttled / periods).toBeGreaterThan(0.9);
    expect(used / periods / 25_000).toBeCloseTo(1, 1);
  });

  test('follows a resize of its pod, which restarts it if its policy says so', () => {
    const volumes = [{ name: 'node', hostPath: { path: '/sys/fs/cgroup' } }];
    const change = {
      volumeMounts: [{ name: 'node', mountPath: '/node' }],
      resizePolicy: [{ resourceName: 'memory', restartPolicy: 'RestartContainer' }],
    };
    const resources = (cpu: string, memory: string) => ({
      resources: { requests: { cpu, memory }, limits: { cpu, memory } },
    });
    start('shared', ['sleep infinity'], change, { volumes, ...resources('1', '64Mi') });
    const uid = cluster.get<Pod>('pods', 'shared').metadata.uid?.replaceAll('-', '_');
    const read = (file: string) =>
      run('shared', `cat /sys/fs/cgroup/${file} /node/kubepods.slice/*${uid}.slice/${file}`);
    const restarts = () => statusOf('shared')?.containerStatuses?.[0]?.restartCount;
    resize('shared', resources('2', '64Mi'));
    expect([read('cpu.max'), restarts()]).toEqual(['200000 100000\n200000 100000\n', 0]);
    resize('shared', resources('2', '128Mi'));
    expect([read('memory.max'), restarts()]).toEqual(['134217728\n134217728\n', 1]);
  });

  test('keeps a pod-level limit that the resize would put below its usage', () => {
    const resources = (memory: string) => ({ resources: { requests: { memory }, limits: { memory } } });
    const env = [{ name: 'LIMIT', valueFrom: { resourceFieldRef: { resource: 'limits.memory', divisor: '1Mi' } } }];
    start('tight', ['sleep infinity'], { env }, resources('64Mi'));
    expect(run('tight', 'echo $LIMIT')).toBe('64\n');
    resize('tight', resources('10Ki'));
    expect(statusOf('tight')?.resources?.limits).toEqual({ memory: '64Mi' });
    expect(statusOf('tight')?.conditions?.[0]).toMatchObject({ type: 'PodResizeInProgress', reason: 'Error' });
  });
});

describe('/proc', () => {
  test('shows the size of the node, not the limits of the container', () => {
    start('small', ['sleep infinity'], { resources: { limits: { cpu: '1', memory: '64Mi' } } });
    expect(run('small', 'nproc; grep MemTotal /proc/meminfo; cat /proc/1/oom_score_adj')).toBe(
      '6\nMemTotal:        2097152 kB\n-997\n',
    );
    expect(run('small', 'grep -E "CapEff|Seccomp:" /proc/1/status')).toBe('CapEff:\t00000000a80425fb\nSeccomp:\t0\n');
    expect(run('small', 'free -m')).toMatch(/\nMem: +2048 +[1-9]/);
  });

  test('lets a hook or any other command write to the log of the container', () => {
    const command = ['sh', '-c', 'echo started >/proc/1/fd/1; echo lost'];
    start('hooked', ['sleep infinity'], { lifecycle: { postStart: { exec: { command } } } });
    expect(run('hooked', 'echo visited >>/proc/1/fd/2')).toBe('');
    expect(cluster.logs('hooked')).toEqual(['started', 'visited']);
  });

  test('has the sysctls of the pod, which only a privileged container can change', () => {
    const sysctls = [{ name: 'net/core/somaxconn', value: '1024' }];
    start('tuned', ['sleep infinity'], {}, { securityContext: { sysctls } });
    expect(run('tuned', 'sysctl net.core.somaxconn; sysctl -n net.ipv4.tcp_keepalive_time')).toBe(
      'net.core.somaxconn = 1024\n7200\n',
    );
    expect(run('tuned', 'sysctl -a | grep core')).toBe('net.core.somaxconn = 1024\n');
    const change = 'sysctl -w vm.max_map_count=262144 && ip link add d0 type dummy; echo $?';
    expect(run('tuned', change)).toBe("sysctl: error setting key 'vm.max_map_count': Read-only file system\n1\n");
    expect(run('tuned', 'ip link add d0 type dummy')).toContain('Operation not permitted');
    start('mighty', ['sleep infinity'], { securityContext: { privileged: true } });
    expect(run('mighty', change)).toBe('vm.max_map_count = 262144\n0\n');
    expect(run('mighty', 'ip -o addr show eth0')).toContain(`inet ${statusOf('mighty')?.podIP}/24 `);
  });

  test('has no unsafe sysctl that the kubelet does not allow', () => {
    start('unsafe', ['true'], {}, { securityContext: { sysctls: [{ name: 'kernel.msgmax', value: '1' }] } });
    const message = 'Pod was rejected: forbidden sysctl: "kernel.msgmax" not allowlisted';
    expect(statusOf('unsafe')).toMatchObject({
      phase: 'Failed',
      reason: 'SysctlForbidden',
      message,
      observedGeneration: 1,
    });
  });
});

describe('a termination message', () => {
  const messages = (name: string, scripts: string[], change: Partial<Container>) => {
    start(name, scripts, change, { restartPolicy: 'Never' });
    cluster.until(`${name} has ended`, () => statusOf(name)?.phase !== 'Running');
    return statusOf(name)?.containerStatuses?.map(({ state }) => state?.terminated?.message);
  };

  test('is the end of its file, within the share of its container', () => {
    const change = {
      terminationMessagePath: '/dev/why',
      securityContext: { runAsUser: 1000, readOnlyRootFilesystem: true },
    };
    const [short, none, long = ''] =
      messages('file', ['printf gone >/dev/why', 'echo no; exit 1', 'seq 2000 >/dev/why', 'true'], change) ?? [];
    expect([short, none]).toEqual(['gone', undefined]);
    // The last 4,096 bytes, cut to a quarter of 12 KiB.
    expect([long.slice(0, 6), long.length]).toEqual(['\n1182\n', 3072]);
  });

  test('falls back to the last 80 lines of the log after an error', () => {
    const scripts = ['seq 100; printf end; exit 1', 'echo fine', 'echo log; printf own >/dev/termination-log; exit 1'];
    const [log, ...others] = messages('log', scripts, { terminationMessagePolicy: 'FallbackToLogsOnError' }) ?? [];
    expect(log).toMatch(/^22\n23\n.*\n100\nend$/s);
    expect(others).toEqual([undefined, 'own']);
  });
});
