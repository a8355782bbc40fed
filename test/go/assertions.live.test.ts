/**
 * Goal: the assertions of the Antithesis SDK in an unchanged program count, with each kind of release of the SDK.
 *
 * Method: the built program, on a Go program that asserts that it starts only once.
 */

import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { builtProgram } from '../built.ts';
import { hasGo } from './has-go.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-go-assertions-'));
afterAll(() => rmSync(folder, { recursive: true }));

/** Returns a function that runs Troupe on the program, with one release of the SDK. */
function troupeWith(release: string): (line: string) => string {
  const cwd = mkdtempSync(join(folder, 'program-'));
  cpSync(join(import.meta.dirname, 'asserting'), cwd, { recursive: true });
  execFileSync('go', ['get', `github.com/antithesishq/antithesis-sdk-go@${release}`], { cwd, stdio: 'pipe' });
  const main = join(builtProgram(), 'cli', 'main.js');
  const options = { cwd, env: { ...process.env, NO_COLOR: '1', COLUMNS: '300' }, encoding: 'utf8' } as const;
  return (line) => {
    const { stdout, stderr } = spawnSync(process.execPath, [main, ...line.split(' ')], options);
    return stdout || stderr;
  };
}

const search = 'lab explore story.yaml --jobs 1 --runs 3 --faults kill';

describe.skipIf(!hasGo)('a program with assertions', { timeout: 600_000 }, () => {
  // The first needs cgo, and the second does nothing without a build tag.
  test.each(['v0.4.3', 'v0.4.3-default-no-op', 'v0.9.0'])('fails a search with the SDK %s', (release) => {
    const output = troupeWith(release)(search);
    expect(output).toContain('pod/db: assertion failed: Always "it starts once", in main.main (main.go:26)');
    expect(output).toContain(
      'Assertions reached: 1 of 2 Sometimes, 1 of 2 Reachable, 1 of 1 Always, 0 of 1 Unreachable',
    );
    expect(output.match(/not reached: .*/g)).toEqual([
      'not reached: Sometimes "it restarts all the time" (main.go:25)',
      'not reached: Reachable "it has never started" (main.go:28)',
    ]);
    expect(output).toMatch(/^FAILED/m);
  });

  test('fails a run and a lab too', () => {
    const troupe = troupeWith('v0.9.0');
    const kill = '--set story=[{"at":"15s","crash":{"pod":"db"}}]';
    const failed = /the programs' assertions hold: pod\/db: assertion failed: Always "it starts once".*^FAILED/ms;
    expect(troupe(`run story.yaml ${kill}`)).toMatch(failed);
    expect(troupe(`lab run story.yaml --seeds 1..2 --no-shrink ${kill}`)).toMatch(failed);
  });

  test('is incomplete if the story allows the failure, since a tag leaves out a file with assertions', () => {
    const output = troupeWith('v0.9.0')(`${search} --set explore.allowPanics=[once]`);
    expect(output).toContain('the assertions in example.com/asserting/debug.go are not checked');
    expect(output).toMatch(/^INCOMPLETE.*assume: \[programs\]/ms);
  });
});
