/** The faults that a Go program meets in its system calls: a kill after one of them, a full volume, and damaged files. */

import { beforeAll, describe, expect, test } from 'vitest';
import { beginFaultIn } from '../fault-words.ts';
import { hasGo } from './has-go.ts';
import { buildProbe, endOf, finish, run, start, startCluster } from './probe-cluster.ts';

const mounted = { workingDir: '/data', volumeMounts: [{ name: 'data', mountPath: '/data' }] };
const onNode = { volumes: [{ name: 'data', hostPath: { path: '/mnt' } }] };

/** Returns a cluster in which the container of the pod `db` exists, and its program has not run yet. */
function startPod(...command: string[]) {
  const cluster = startCluster({ nodes: 1 });
  start(cluster, command, mounted, onNode, 'db');
  cluster.engine.runUntil(() => cluster.engine.actors('*.node.*.pod.*.container.main').length > 0);
  return cluster;
}

describe.skipIf(!hasGo)('a Go program under faults', { timeout: 300_000 }, () => {
  beforeAll(buildProbe, 900_000);

  test.each([
    [1, 'create /data/new', 'new=""', []],
    [2, 'write /data/new', 'new="data"', ['created']],
    [3, 'fsync /data/new', 'new="data"', ['created', 'written']],
    [4, 'write /data/new', 'new="Data"', ['created', 'written']],
    [5, 'rename /data/new', 'db="Data"', ['created', 'written']],
  ])('is killed right after its file call %i: %s', (count, call, found, printed) => {
    const cluster = startPod('replace');
    const calls: unknown[] = [];
    cluster.engine.record({
      reported: (_, evidence) => evidence.type === 'container.killed-after-call' && calls.push(evidence.call),
    });
    beginFaultIn(cluster, `crash pod/db --after-file-calls ${count}`);
    expect(finish(cluster, 'db')).toEqual(['', ...printed]);
    expect([calls, endOf(cluster, 'db')?.exitCode]).toEqual([[call], 137]);
    expect(run(cluster, ['replace'], mounted, onNode)[0]).toBe(found);
  });

  test('runs as without the fault until it is killed', () => {
    const [plain = [], armed = []] = [false, true].map((isArmed) => {
      const cluster = startPod('pace');
      cluster.advance(2000);
      if (isArmed) beginFaultIn(cluster, 'crash pod/db --after-file-calls 100');
      cluster.advance(10_000);
      return cluster.logs('db');
    });
    expect(armed.length).toBeGreaterThan(50);
    expect(armed.length).toBeLessThan(plain.length);
    expect(armed).toEqual(plain.slice(0, armed.length));
  });

  test.each([
    ['flip', '/data/db has bit 4 flipped at offset 2', 'db="Dada"'],
    ['truncate', '/data/db is cut off at offset 2', 'db="Da"'],
  ])('finds a file that %s has damaged while it was down', (damage, detail, found) => {
    const cluster = startPod('replace');
    cluster.advance(1500);
    beginFaultIn(cluster, 'crash pod/db');
    cluster.advance(100);
    expect(beginFaultIn(cluster, `decay pod/db --damage ${damage}`).detail).toBe(detail);
    expect(run(cluster, ['replace'], mounted, onNode)[0]).toBe(found);
  });

  test.each([
    ['server', []],
    ['nil', [undefined]],
    ['disk', [true]],
    ['later', [undefined]],
  ])('that panics is excused only for the error of a server or of the disk itself: %s', (how, expected) => {
    const cluster = startPod('giveUp', how);
    const panics: unknown[] = [];
    cluster.engine.record({
      reported: (_, evidence) => evidence.type === 'program.panicked' && panics.push(evidence.isDiskError),
    });
    cluster.advance(1000);
    beginFaultIn(cluster, 'fill pod/db');
    finish(cluster, 'db');
    expect([endOf(cluster, 'db')?.exitCode, panics]).toEqual([2, expected]);
  });

  test('gets SIGBUS for a hole of a mapped file on a full volume', () => {
    const cluster = startPod('bus', 'write', '9000', '4095', '4096');
    cluster.advance(3000);
    beginFaultIn(cluster, 'fill pod/db');
    const message = 'fatal error: SIGBUS for a write to the mapped file /data/log: no space left on device';
    expect(finish(cluster, 'db').slice(0, 2)).toEqual(['4095 2', message]);
  });

  test('can only write into the blocks that it has on a full volume', () => {
    const cluster = startPod('cram');
    cluster.advance(3000);
    const fault = beginFaultIn(cluster, 'fill pod/db');
    cluster.advance(5000);
    fault.end();
    const full = 'no space left on device';
    expect(finish(cluster, 'db')).toEqual([
      'overwrite 3 ok',
      `append 4092 ${full}`,
      'preallocated 8192 ok',
      `hole 0 ${full}`,
      `fallocate ${full}`,
      `mkdir ${full}`,
      'create, truncate and rename ok ok ok',
      'free 0',
      'later 5000 ok',
    ]);
  });
});
