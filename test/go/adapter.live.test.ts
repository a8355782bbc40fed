/**
 * Goal: with only an adapter in Go, the search finds each bug of a store, and nothing in its fixed version.
 *
 * Method: the story of `troupe init`, and the built program.
 */

import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { builtProgram } from '../built.ts';
import { hasGo } from './has-go.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-go-adapter-'));
afterAll(() => rmSync(folder, { recursive: true }));

function troupe(cwd: string, line: string, ...more: string[]): string {
  const main = join(builtProgram(), 'cli', 'main.js');
  const env = { ...process.env, NO_COLOR: '1', COLUMNS: '200' };
  const { stdout, stderr } = spawnSync(process.execPath, [main, ...line.split(' '), ...more], {
    cwd,
    env,
    encoding: 'utf8',
  });
  return stdout || stderr;
}

/** Returns the folder of a story whose store has a mistake. */
function init(mistake: string, adapter = join(import.meta.dirname, 'store')): string {
  const cwd = mkdtempSync(join(folder, `${mistake}-`));
  troupe(cwd, 'init --adapter', adapter);
  const edit = (name: string, from: string, to: string) =>
    writeFileSync(join(cwd, name), readFileSync(join(cwd, name), 'utf8').replace(from, to));
  edit('manifests.yaml', '[/data]', `[/data/${mistake}]`);
  edit('story.yaml', 'dirtyReads: true', 'valueBytes: 10');
  return cwd;
}

const explore = (cwd: string, options: string) => troupe(cwd, `lab explore story.yaml --jobs 1 ${options}`);

describe.skipIf(!hasGo)('a store with an adapter in Go', { timeout: 600_000 }, () => {
  test('passes if it is correct, and the result names what was never tried', () => {
    const output = explore(init('none'), '--runs 16');
    expect(output).toMatch(/^PASSED {3}nothing failed, with \d assumptions?$/m);
    expect(output).toMatch(/a kill at \d+ of \d+ places between two file calls/);
    expect(output).toContain('Never tried:');
    expect(output).not.toMatch(/failed API calls|a flipped bit|inject/);
  });

  test('is killed between the two calls that leave its file empty, and the finding repeats', () => {
    const cwd = init('in-place');
    // The sweep gets about half of the runs, and draws the store's 17 places in any order.
    const output = explore(cwd, '--runs 36 --faults kill-between-calls');
    expect(output).toContain('kill db-0 right after truncate /data/log');
    expect(output).toMatch(
      /client \d: append \d+: acknowledged\n.*client \d: entries: returned .*(nothing|without \d+)/,
    );
    expect(output).toContain('a power cut (power-cut)');
    const [, repeat = ''] = /repeat: troupe (.*)/.exec(output) ?? [];
    expect(troupe(cwd, repeat)).toContain('an acknowledged write is missing from a later read');
  });

  test('returns half of a record that a power cut has torn', () => {
    const options = '--runs 10 --faults power-cut --set cluster.images.1.workload.clients.valueBytes=200';
    expect(explore(init('no-checksum'), options)).toMatch(/leave writes half done on .*\n.*cut the power/);
  });

  test('loses a write whose sync has failed', () => {
    expect(explore(init('ignores-errors'), '--runs 2 --faults failed-sync')).toMatch(
      /fail each sync on .*\n.*cut the power/,
    );
  });

  test('loses the pages of a failed sync that it only retries, unlike the fixed version', () => {
    const steps =
      '[{ at: 15s, disk: { node: { most: app=db }, failure: broken }, for: 1s }, { at: 20s, crash: { node: { most: app=db } }, for: 1s }]';
    const run = (mistake: string) =>
      troupe(
        init(mistake),
        'run story.yaml --set cluster.images.1.workload.clients.valueBytes=30000 --set',
        `story=${steps}`,
      );
    expect(run('retries-sync')).toContain('a read has returned a value that nobody wrote');
    expect(run('none')).toMatch(/^PASSED/m);
  });

  test('panics in its recovery, which is a finding with its stack unless the story allows it', () => {
    const cwd = init('panics');
    const output = explore(cwd, '--runs 2 --faults kill');
    expect(output).toContain(
      'no program crashes: pod/db-0: panic: assignment to entry in nil map, in store.Open (store.go:',
    );
    expect(output).toMatch(/The stack of the panic in pod\/db-0:\n {2}store.Open \(store.go:\d+\)\n {2}main.main/);
    expect(explore(cwd, '--runs 2 --faults kill -o allowed --set explore.allowPanics=[nil]')).toMatch(/^PASSED/m);
  });

  test('that Troupe ends at one of its own limits gets a finding that says so', () => {
    expect(explore(init('allocates'), '--runs 2 --faults kill')).toContain(
      'this may be no bug, but a limit of Troupe: "the heap has reached 1.75 GiB" at',
    );
  });

  test('may be in a module for an old Go, and gets no call while it closes', () => {
    const adapter = join(folder, 'old');
    cpSync(join(import.meta.dirname, 'store'), adapter, { recursive: true });
    writeFileSync(join(adapter, 'go.mod'), 'module example.com/old\n\ngo 1.13\n');
    const source = readFileSync(join(adapter, 'store.go'), 'utf8');
    writeFileSync(join(adapter, 'store.go'), `//go:build go1.22\n\n${source}`);
    const cwd = init('none', adapter);
    expect(troupe(cwd, 'run story.yaml --set', 'story=[{ at: 15s, delete: pod/db-0 }]')).toMatch(/^PASSED/m);
  });

  test.each([
    ['none', /[1-9][\d,]+ events watched\n.*\nPASSED/s],
    ['skips', /a watch has skipped an event/],
    ['stalls', /the watch does not catch up: it waits for\s+revision \d+/],
  ])('that deletes, compacts and is watched, with the mistake %s', (mistake, expected) => {
    expect(troupe(init(mistake, join(import.meta.dirname, 'watched')), 'run story.yaml')).toMatch(expected);
  });

  test('is refused with the right signature if its Open has another', () => {
    const adapter = join(folder, 'wrong');
    mkdirSync(adapter);
    writeFileSync(join(adapter, 'go.mod'), 'module example.com/wrong\n\ngo 1.27\n');
    writeFileSync(join(adapter, 'wrong.go'), 'package wrong\n\nfunc Open(server string) {}\n');
    expect(troupe(init('none', adapter), 'run story.yaml')).toContain(
      'write func Open(ctx context.Context, server string)',
    );
  });
});
