/**
 * Goal: wherever a restore is cut, the next start has the old cluster or the restored one, whole, and never an empty one.
 *
 * Method: a mishap at each call to the file system in turn, also of the start that finishes the restore. A power cut
 * empties the files that are not synced, and undoes the new names in folders that are not.
 */

import { cpSync, existsSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { isBeingRestored } from '../live/folder-swap.ts';
import { openBackup } from './backup-file.ts';
import { restoreFolder } from './restore-folder.ts';
import { readSurvivor, whileLocked } from './surviving-folder.ts';
import { backupOf, processOutline } from './testing/example-backup.ts';
import { FailingFiles, type Mishap } from './testing/failing-files.ts';
import { contentsOf } from './testing/folder-contents.ts';

const failingFiles = new FailingFiles();
beforeAll(() => failingFiles.install());

// Thousands of restores are much faster in memory.
const root = mkdtempSync(join(existsSync('/dev/shm') ? '/dev/shm' : tmpdir(), 'troupe-cut-'));
const data = join(root, 'data');
afterAll(() => rmSync(root, { recursive: true }));

const clusterOf = (name: string) => ({
  hasDescription: true,
  values: [['/name', name]],
  volumes: { 'c.node.n1.runtime': { 'node:notes': { a: name } } },
  key: name,
});
const backups = new Map<string, ReturnType<typeof openBackup>>();
const restoreBackup = (name = 'new', to = data) => restoreFolder(backups.get(name) ?? expect.unreachable(), to, false);

beforeAll(async () => {
  for (const name of ['old', 'new']) {
    const outline = { ...processOutline, keys: { 'ca.key': name } };
    writeFileSync(join(root, name), await backupOf([['/name', name]], clusterOf(name).volumes, outline));
    backups.set(name, openBackup(join(root, name)));
  }
  restoreBackup('old', join(root, 'original'));
  return () => backups.forEach((saved) => void saved.close());
});

function copyFolder(from: string | undefined, to: string): void {
  rmSync(to, { recursive: true, force: true });
  if (from !== undefined) cpSync(from, to, { recursive: true });
}

/** The lock has the ID of this process, which would have ended. */
function cutAt(mishap: Mishap, call: number, task: () => void): boolean {
  const isCut = failingFiles.run(mishap, call, task);
  rmSync(join(data, 'up.json'), { force: true });
  return isCut;
}

/** Runs a restore once for each of its calls, and checks the folder after each. Returns how many there are. */
function atEachCall(mishap: Mishap, before: string | undefined, restore: () => void, check: () => void): number {
  for (let call = 0; ; call++) {
    copyFolder(before, data);
    const isCut = cutAt(mishap, call, restore);
    try {
      check();
    } catch (error) {
      throw new Error(`after a mishap at call ${call}`, { cause: error });
    }
    if (!isCut) return call;
  }
}

/** Returns which cluster a start finds. The old one must still be there beside the new one. */
function expectOldOrNew(): string {
  const found = contentsOf(data);
  expect(found).toEqual(clusterOf(found.key === 'old' ? 'old' : 'new'));
  const aside = readdirSync(data).filter((name) => name.startsWith('before-'));
  expect(aside.map((name) => contentsOf(join(data, name)))).toEqual(found.key === 'old' ? [] : [clusterOf('old')]);
  expect(isBeingRestored(data)).toBe(false);
  return found.key ?? '';
}

describe.each(['kill', 'power cut', 'error'] as const)('with the mishap "%s" at any call', (mishap) => {
  test('a restore over a cluster leaves that or the new one, and the new one from some call on', () => {
    const found: string[] = [];
    const calls = atEachCall(mishap, join(root, 'original'), restoreBackup, () => found.push(expectOldOrNew()));
    expect(calls).toBeGreaterThan(100);
    if (mishap !== 'error') expect(found.join(' ')).toMatch(/^(old )+(new ?)+$/);
  });

  test('a restore from its own folder can be run again, and has all data', () => {
    const restore = () => restoreFolder(readSurvivor(data, false), data, false);
    atEachCall(mishap, join(root, 'original'), restore, () => {
      copyFolder(data, join(root, 'plain'));
      expect(contentsOf(join(root, 'plain'))).toEqual(clusterOf('old'));
      restore();
      expect(contentsOf(data)).toEqual(clusterOf('old'));
    });
  });

  test('a restore into a new folder leaves the cluster, a refusal that says so, or no trace', () => {
    atEachCall(mishap, undefined, restoreBackup, () => {
      const isUntouched = !readdirSync(root).includes('data') || (mishap === 'error' && readdirSync(data).length === 0);
      try {
        if (!isUntouched) expect(contentsOf(data)).toEqual(clusterOf('new'));
      } catch (error) {
        expect((error as Error).message).toContain('a restore into it has not finished');
      }
      restoreBackup();
      expect(contentsOf(data)).toEqual(clusterOf('new'));
    });
  });
});

test('the start that finishes a restore can be cut as well', () => {
  const seen = new Set<string>();
  let trials = 0;
  atEachCall('kill', join(root, 'original'), restoreBackup, () => {
    const names = readdirSync(data, { recursive: true })
      .sort()
      .join()
      .replace(/before-\d+/g, 'before');
    if (!readdirSync(data).includes('restore') || seen.has(names)) return;
    seen.add(names);
    copyFolder(data, join(root, 'half'));
    trials += atEachCall(
      'power cut',
      join(root, 'half'),
      () => whileLocked(data, () => {}),
      () => {
        expect(expectOldOrNew()).toBe('new');
      },
    );
  });
  expect(trials).toBeGreaterThan(500);
});
