/** The installed `troupe lab run`: worker processes that play seeds, results that a later run continues, and Ctrl-C. */

import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import type { Trial } from '../lab/runs/trial/run-trial.ts';
import { builtProgram } from './built.ts';

const main = join(builtProgram(), 'cli', 'main.js');
const folder = mkdtempSync(join(tmpdir(), 'troupe-lab-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const pod = (name: string) =>
  `{apiVersion: v1, kind: Pod, metadata: {name: ${name}, labels: {of: us}}, spec: {containers: [{name: web, image: web}]}}`;
writeFileSync(
  join(folder, 'either.yaml'),
  `name: either of us
cluster: {nodes: 2}
story:
  - apply: ${pod('a')}
  - apply: ${pod('b')}
  - when: {ready: all}
  - crash: {pod: {matching: of=us, pick: random}, container: web}
  - after: 1s
    when: {ready: all}
expect:
  - pods: {matching: of=us, restarts: 0, count: 1}
    say: one is as it was
  - event: {reason: Started, about: pod/a, count: 1}
    say: it was not me
`,
);

/** Plays more seeds than a test can wait for. */
const endless = ['lab', 'run', 'either.yaml', '--seeds', '1..100000', '--jobs', '1'];

/** Runs the program until it ends. */
function troupe(...args: string[]) {
  return spawnSync(process.execPath, [main, ...args], { cwd: folder, encoding: 'utf8' });
}

/** Reads the trials of a results file by seed. */
function trialsIn(file: string): Trial[] {
  const [, ...lines] = readFileSync(join(folder, file), 'utf8').trimEnd().split('\n');
  return lines.map((line) => JSON.parse(line) as Trial).sort((a, b) => Number(a.seed) - Number(b.seed));
}

describe('troupe lab run', () => {
  test('prints the seeds that fail, and the command that plays the smallest of them again', () => {
    const { stdout, status } = troupe(
      'lab',
      'run',
      'either.yaml',
      '--seeds',
      '1..8',
      '--jobs',
      '2',
      '--output',
      'all.jsonl',
    );
    const trials = trialsIn('all.jsonl');
    const failed = trials.filter(({ passed }) => !passed);
    expect(trials.map(({ seed }) => seed)).toEqual([1, 2, 3, 4, 5, 6, 7, 8]);
    expect(failed.length).toBeGreaterThan(0);
    expect(failed.length).toBeLessThan(8);
    expect(status).toBe(1);
    expect(stdout).toContain(`\nFAILED   ${failed.length} of 8 seeds\n`);
    expect(stdout).toMatch(
      /^INJECTED .*\ncrash container web of [ab] +\d +\d +\d actors\ncrash container web of [ab] +\d +\d +\d actors$/m,
    );

    const [, command = ''] = /repeat: troupe (.*)/.exec(stdout) ?? [];
    expect(command).toBe(`run either.yaml --seed ${failed[0]?.seed}`);
    const again = troupe(...command.split(' '));
    expect(again.status).toBe(1);
    expect(again.stdout).toContain(`fingerprint ${failed[0]?.fingerprint}`);
    expect(again.stdout).toContain(failed[0]?.reasons[0]?.what);
  });

  test('continues from the results of the same story only, and writes a report for CI', () => {
    // The lab was killed while it wrote the last line.
    const [heading, ...lines] = readFileSync(join(folder, 'all.jsonl'), 'utf8').split('\n');
    writeFileSync(join(folder, 'some.jsonl'), [heading, ...lines.slice(0, 5), lines[5]?.slice(0, 40)].join('\n'));
    const { stdout } = troupe(
      'lab',
      'run',
      'either.yaml',
      '--seeds',
      '1..8',
      '--output',
      'some.jsonl',
      '--jobs',
      '1',
      '--junit',
      'ci.xml',
    );
    expect(stdout).toContain('\n5 of them are already in some.jsonl\n');
    expect(trialsIn('some.jsonl')).toEqual(trialsIn('all.jsonl'));
    const report = readFileSync(join(folder, 'ci.xml'), 'utf8');
    const failed = trialsIn('all.jsonl').filter(({ passed }) => !passed);
    expect(report).toContain(`<testsuite name="either of us" tests="8" failures="${failed.length}"`);
    expect(report.match(/<testcase /g)).toHaveLength(8);
    expect(report.match(/<failure message="it was not me: /g)).toHaveLength(failed.length);

    const otherStory = troupe('lab', 'run', 'either.yaml', '--set', 'cluster.nodes=3', '--output', 'some.jsonl');
    expect(otherStory.status).toBe(1);
    expect(otherStory.stderr).toMatch(/^some.jsonl: has results of another story, .*\n {4}fix: choose another file/);
  });

  test('stops at the first failure with the option for it', () => {
    const { stdout, status } = troupe(...endless, '--fail-fast');
    expect(status).toBe(1);
    expect(stdout).toMatch(/\nFAILED {3}1 of \d+ seeds; \d+ were not run\n$/);
  });

  test('continues when a worker process ends, and prints the results so far at Ctrl-C', async () => {
    const lab = spawn(process.execPath, [main, ...endless, '--output', 'cut.jsonl'], { cwd: folder });
    const output = { stdout: '', stderr: '' };
    lab.stdout.on('data', (text) => {
      output.stdout += text;
    });
    lab.stderr.on('data', (text) => {
      output.stderr += text;
    });
    const untilPrinted = async (pattern: RegExp) => {
      while (!pattern.test(output.stderr)) await once(lab.stderr, 'data');
    };
    // The first failure of the story itself shows that seeds are being played.
    await untilPrinted(/it was not me/);
    for (const worker of childrenOf(lab)) process.kill(worker, 'SIGKILL');
    await untilPrinted(/✗ seed \d+: the process that ran it exited \(SIGKILL\)/);
    lab.kill('SIGINT');
    const [code] = await once(lab, 'close');
    expect(code).toBe(1);
    const played = trialsIn('cut.jsonl').length;
    expect(output.stdout).toContain(`of ${played} seeds; ${100_000 - played} were not run\n`);
    expect(output.stdout).toContain('✗ 1 seed: the process that ran it exited (SIGKILL)');
  });
});

test('troupe lab shrink writes a smaller story that fails for the same reason in a separate process', () => {
  writeFileSync(
    join(folder, 'late.yaml'),
    `name: late
cluster: {nodes: 2}
story:
  - apply: ${pod('a')}
  - every: 1s
    times: 3
    random: [{crash: {component: kubelet, node: {pick: random}}, for: 500ms}]
end: 20s
expect:
  - pods: {matching: of=us, restarts: 0, count: 2}
    say: there are two of us
`,
  );
  const { stdout, status } = troupe('lab', 'shrink', 'late.yaml', '--budget', '8', '--jobs', '2', '-o', 'small.yaml');
  expect(status).toBe(0);
  expect(stdout).toMatch(
    /^✗ there are two of us: .*\nremoved: .*\nleft: .*, after \d runs.*\nrepeat: {5}troupe run small.yaml\n$/,
  );
  const again = troupe('run', 'small.yaml', '--quiet');
  expect(again.status).toBe(1);
  expect(again.stdout).toContain(/^✗ (.*)$/m.exec(stdout)?.[1]);

  const passing = troupe('lab', 'shrink', 'late.yaml', '--set', 'expect=[]', '--jobs', '1');
  expect(passing.status).toBe(1);
  expect(passing.stderr).toMatch(
    /^late.yaml: does not fail with seed 1: there is nothing to shrink\n {4}fix: find a seed/m,
  );
});

/** Returns the process ids of a process's children. */
function childrenOf({ pid }: ChildProcess): number[] {
  const { stdout } = spawnSync('ps', ['-o', 'pid=', '--ppid', String(pid)], { encoding: 'utf8' });
  return stdout.trim().split(/\s+/).map(Number);
}
