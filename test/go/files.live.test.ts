/**
 * Goal: the files of a Go program behave as on Linux.
 *
 * Method: the commands of `probe/disk.go` print what they see. `FILE_SEEDS=50` compares more seeds with this machine.
 */

import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { SavedState } from '../../engine/saved-state.ts';
import { hasGo } from './has-go.ts';
import { buildProbe, create, finish, folder, notSimulatedIn, run, start, startCluster } from './probe-cluster.ts';

const mounted = { workingDir: '/data', volumeMounts: [{ name: 'data', mountPath: '/data' }] };
const claimed = { volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }] };
const emptyDir = { volumes: [{ name: 'data', emptyDir: {} }] };

function clusterWithClaim(seed = 1) {
  const cluster = startCluster({ nodes: 1, seed });
  const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
  create(cluster, 'PersistentVolumeClaim', 'data', { spec });
  return cluster;
}

/** Returns what a command prints on this machine, in an empty folder. */
function runOnLinux(...command: string[]): string[] {
  const cwd = mkdtempSync(join(tmpdir(), 'troupe-files-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  const args = ['run', '-exec', `env -C ${cwd}`, '.', ...command];
  return execFileSync('go', args, { cwd: folder, encoding: 'utf8' }).split('\n').slice(0, -1);
}

/** Returns what a command prints when it starts again after a power cut. */
function logAfterPowerCut(command: string, seed: number, volumes: object): string[] {
  const cluster = clusterWithClaim(seed);
  start(cluster, [command], mounted, { ...volumes, restartPolicy: 'Always' });
  cluster.advance(15_000);
  cluster.engine.powerOff('node-1');
  cluster.engine.powerOn('node-1');
  cluster.advance(30_000);
  return cluster.logs(command);
}

describe.skipIf(!hasGo)('the files of a Go program', { timeout: 300_000 }, () => {
  beforeAll(buildProbe, 900_000);

  const seeds = Array.from({ length: Number(process.env.FILE_SEEDS ?? 1) }, (_, i) => String(i + 1));
  test.skipIf(process.platform !== 'linux').each(seeds)('answer random calls as Linux does: seed %s', (seed) => {
    const real = runOnLinux('shuffle', seed);
    const cluster = clusterWithClaim();
    expect(run(cluster, ['shuffle', seed], mounted, claimed)).toEqual(real);
    expect(run(cluster, ['tree'], mounted, claimed)).toEqual(real.slice(-1));
  });

  test.skipIf(process.platform !== 'linux')('get each write to a large mapping, as on Linux', () => {
    expect(run(clusterWithClaim(), ['sparse'], mounted, claimed)).toEqual(runOnLinux('sparse'));
  });

  test.each([
    [['write', '5000', '8191', '8192'], 'SIGBUS for a write beyond the end of the mapped file /data/log'],
    [['write', `${2 ** 30}`, '8191', `${2 ** 29}`], 'using more than the first 256 MiB of a mapping is not simulated'],
    [['read', `${2 ** 30}`, '8191', `${2 ** 29}`], 'using more than the first 256 MiB of a mapping is not simulated'],
  ])('end their program where a mapping cannot be used: %j', (args, message) => {
    const cluster = clusterWithClaim();
    const assumed = notSimulatedIn(cluster, 'programs');
    const lines = run(cluster, ['bus', ...args], mounted, claimed);
    expect(assumed).toHaveLength(message.startsWith('SIGBUS') ? 0 : 1);
    expect(lines.slice(0, 2)).toEqual([expect.stringMatching(/^8191 /), `fatal error: ${message}`]);
  });

  test.each([
    ['a claim', claimed],
    ['an emptyDir', emptyDir],
  ])('in %s survive a power cut if they themselves were synced', (_, volumes) => {
    const logs = [1, 2, 3].map((seed) => logAfterPowerCut('save', seed, volumes));
    for (const log of logs) expect(log.slice(1)).toEqual(['flagged 4', 'synced 4']);
    expect(logs.map(([cached]) => cached)).toContain('cached 0');
  });

  test('are not saved by a new size, by new blocks, or by a sync of other pages', () => {
    const logs = [1, 2, 3].map((seed) => logAfterPowerCut('almost-save', seed, claimed));
    for (const log of logs) expect(log[0]).toBe('synced "s"');
    expect(logs.map((log) => log.slice(1))).toContainEqual([
      'allocated "o"',
      'flagged "o"',
      'grown "o"',
      'mapped "o"',
      'renamed "\\x00"',
      'shrunk "o"',
    ]);
  });

  test.each([
    [{}, 'ok 3s'],
    [{ failure: 'broken' }, 'input/output error 3s'],
  ])('stop only the caller of a sync, on a disk with %j', (fault, result) => {
    const cluster = clusterWithClaim();
    start(cluster, ['overtake'], mounted, claimed);
    cluster.advance(15_000);
    cluster.engine.setDisk('node-1', { fsyncMs: 3000, ...fault });
    expect(finish(cluster, 'overtake')).toEqual(['other 1s', result]);
  });

  test('have locks that exclude another pod until their owner exits', () => {
    const cluster = clusterWithClaim();
    start(cluster, ['lock'], mounted, claimed);
    cluster.advance(10_000);
    expect(run(cluster, ['lock'], mounted, claimed)).toEqual(['resource temporarily unavailable', 'ok 1']);
    expect(cluster.logs('lock')).toEqual(['ok', 'ok 0']);
  });

  test('let two pods upgrade their shared locks, without a deadlock', () => {
    const cluster = clusterWithClaim();
    start(cluster, ['relock'], mounted, claimed);
    cluster.advance(10_000);
    expect(run(cluster, ['relock'], mounted, claimed)).toEqual(['ok', 'ok']);
  });

  test('are mapped in a checkpoint too, and the run names what is not simulated', () => {
    const cluster = clusterWithClaim();
    const named = notSimulatedIn(cluster);
    start(cluster, ['outgrow'], mounted, claimed);
    cluster.advance(15_000);
    const saved = new SavedState([cluster.engine]);
    const lines = ['/root function not implemented', 'new', 'fatal error: mapping more than 256 MiB is not simulated'];
    cluster.advance(20_000);
    saved.restore();
    expect(finish(cluster, 'outgrow').slice(0, 3)).toEqual(lines);
    // It gets the same instance, which now has more than 2 GiB.
    expect(run(cluster, ['outgrow'], mounted, claimed).slice(0, 3)).toEqual(lines);
    expect(named).toContain('the system call chroot');
  });
});
