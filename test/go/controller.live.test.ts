/**
 * Goal: a controller in Go is tested in virtual time. Its planted bugs are found, and nothing is found without one.
 *
 * Method: the Box controller of `experiments/controller/go`, through `testController` and through the command.
 */

import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { type ControllerTestOptions, testController } from '../../lab/controller/virtual/test-controller.ts';
import { buildGoPackage } from '../../runtimes/go/build/build-package.ts';
import { builtProgram } from '../built.ts';
import { hasGo } from './has-go.ts';

const folder = join(import.meta.dirname, '..', '..', 'experiments', 'controller');
const go = join(folder, 'go');
const workload = join(folder, 'resize.yaml');
const crds = join(folder, 'boxes.yaml');
const scratch = mkdtempSync(join(tmpdir(), 'troupe-go-controller-'));
afterAll(() => rmSync(scratch, { recursive: true }));

const testBoxes = (args: string[], options: Partial<ControllerTestOptions> = {}) =>
  testController({ go, args }, { workload, crds: [crds], ...options });

const manifests = [join(folder, 'install.yaml')];
const testInstalled = (args: string[], options: Partial<ControllerTestOptions> = {}, paths = manifests) =>
  testController({ go, args, manifests: paths }, { workload, crds: [crds], ...options });

/** Writes a changed copy of a file of the sample. */
function changed(name: string, before: string, after: string): string {
  const path = join(scratch, name);
  writeFileSync(path, readFileSync(join(folder, name), 'utf8').replace(before, after));
  return path;
}

function troupe(...args: string[]) {
  return spawnSync(process.execPath, [join(builtProgram(), 'cli', 'main.js'), ...args], { encoding: 'utf8' });
}

describe.skipIf(!hasGo)('a controller in Go', { timeout: 300_000 }, () => {
  beforeAll(() => void buildGoPackage(go), 900_000);

  test('without a bug it passes every plan, and every fault reaches it', async () => {
    const result = await testBoxes(['-leader-elect']);
    expect(result).toEqual({ findings: [], played: 34, notPlayed: [], reasons: {}, warnings: [] });
  });

  test.each([
    ['stale', 'stale:boxes.example.com default/a #2', 'configmaps default/a-server   was created'],
    ['hidden', 'hidden:boxes.example.com default/a #2', 'data.size   expected 3, got 2'],
    ['lease', 'lease:delete configmaps/a-server', 'leader election lost'],
  ])('a planted bug: %s', async (bug, plan, report) => {
    const { findings } = await testBoxes(['-bug', bug, '-leader-elect'], { plan });
    expect(findings[0]?.report).toContain(report);
  });

  test('a finding is the same alone as after other plans, with its log', async () => {
    const all = await testBoxes(['-bug', 'crash'], { patterns: ['crash'] });
    const alone = await testBoxes(['-bug', 'crash'], { plan: 'crash:delete configmaps/a-server #2' });
    expect(all.findings).toEqual(alone.findings);
    expect(alone.findings[0]?.log.slice(-2)).toEqual(['--- killed', expect.stringContaining('with size 2')]);
  });

  test('one that keeps exiting is refused with its output', async () => {
    await expect(testBoxes(['-bugs'])).rejects.toThrow(/keeps exiting\s+flag provided but not defined: -bugs/);
  });

  test('the command reports a finding, and records its log and its trace', () => {
    const options = ['--crds', crds, '--workload', workload, '--pattern', 'crash', '--fresh', '--record', scratch];
    const { status, stdout } = troupe('test', 'controller', '--virtual', go, ...options, '--json', '--', '-bug=crash');
    const lines = stdout
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line));
    expect(status).toBe(1);
    expect(lines.at(-1)).toMatchObject({ outcome: 'failed', passed: 7, failed: 1 });
    expect(lines.find(({ verdict }) => verdict === 'failed')).toMatchObject({
      plan: 'crash:delete configmaps/a-server #2',
      difference: { write: 'update configmaps/a-disk #2', isMissing: true },
      log: ['--- killed', expect.stringContaining('reconciling default/a')],
    });
    const files = join(scratch, 'crash-delete-configmaps-a-server-2');
    expect(readFileSync(`${files}.log`, 'utf8')).toContain('with size 1');
    const updates = troupe(
      'trace',
      'cat',
      `${files}.troupe`,
      '--object',
      'configmap/a-disk',
      '--type',
      'object.replace',
    );
    expect(updates.stdout.match(/object\.replace/g)).toHaveLength(1);
    expect(troupe('trace', 'rerun', `${files}.troupe`).stdout).toContain('\nSAME ');
  });

  test('one that only gets and patches has started all the same', async () => {
    const { findings, played } = await testController(
      { go: join(import.meta.dirname, 'poller') },
      { workload, crds: [crds], patterns: ['crash', 'error'] },
    );
    expect([findings, played]).toEqual([[], 6]);
  });

  test.each([1, 2])('from its manifests with %i replicas, it passes, also while its webhook is down', async (count) => {
    const paths = [changed('install.yaml', 'replicas: 2', `replicas: ${count}`)];
    const result = await testInstalled([], { patterns: ['crash', 'stale', 'lease'] }, paths);
    expect(result).toMatchObject({ findings: [], notPlayed: [], warnings: [expect.stringContaining('certificates')] });
    expect(result.played).toBe(14);
  });

  test('its own webhook and its own RBAC apply', async () => {
    await expect(testInstalled([], { workload: changed('resize.yaml', 'size: 1', 'size: 0') })).rejects.toThrow(
      'denied the request: spec.size must be at least 1',
    );
    await expect(testInstalled([], {}, [changed('install.yaml', ', delete]', ']')])).rejects.toThrow(
      'User "system:serviceaccount:default:boxes" cannot delete resource "configmaps"',
    );
  });

  test('a pod that does not start is refused with the cause', async () => {
    await expect(testInstalled(['-bugs'])).rejects.toThrow(/flag provided but not defined: -bugs/);
  });

  test.each([
    ['stale', 'stale:boxes.example.com default/a #2'],
    ['hidden', 'hidden:boxes.example.com default/a #2'],
    ['lease', 'lease:delete configmaps/a-server'],
  ])('in its pods, the bug %s is found, and its trace reruns', (bug, plan) => {
    const options = ['--manifests', ...manifests, '--crds', crds, '--workload', workload, '--record', scratch];
    const { stdout } = troupe('test', 'controller', '--virtual', go, ...options, '--plan', plan, '--', `-bug=${bug}`);
    expect(stdout).toContain('FAILED   1 of 1 plans');
    const trace = join(scratch, `${plan.replaceAll(/[^\w.-]+/g, '-')}.troupe`);
    expect(troupe('trace', 'rerun', trace).stdout).toContain('\nSAME ');
  });
});
