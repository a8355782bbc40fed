/**
 * Generated scripts of socket calls, with pauses, kills and cuts, give the same results on Linux and in Troupe. Each
 * script has a network namespace of its own. `SOCKET_SCRIPTS=1..200` tries other seeds.
 */

import { execFile, execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { BuiltInProgram } from '../../actors/programs/built-in-program.ts';
import { buildGoPackage } from '../../runtimes/go/build/build-package.ts';
import { goProgram } from '../../runtimes/go/program.ts';
import { hasGo } from './has-go.ts';
import {
  folder,
  formatStep,
  inOrder,
  playInTroupe,
  type ScriptStep,
  scriptOf,
  writtenScripts,
} from './socket-scripts.ts';

const [first = 1, last = 30] = process.env.SOCKET_SCRIPTS?.split('..').map(Number) ?? [];
const seeds = Array.from({ length: last - first + 1 }, (_, i) => first + i);
const scripts = [...seeds.map((seed) => [`seed ${seed}`, scriptOf(seed)] as const), ...Object.entries(writtenScripts)];
const canCut = spawnSync('unshare', ['-rn', 'iptables', '-A', 'INPUT', '-j', 'DROP']).status === 0;
/** The time that the two ends get to start and connect, and that between the starts of two scripts on Linux. */
const leadMs = 3000;
const staggerMs = 130;

async function playOnLinux(binary: string, script: readonly ScriptStep[]): Promise<string[]> {
  const args = ['-rn', binary, 'linux', '127.0.0.1', String(Date.now() + leadMs), ...script.map(formatStep)];
  const { stdout } = await promisify(execFile)('unshare', args);
  return inOrder(stdout.split('\n'));
}

describe.skipIf(!hasGo || !canCut)('a script of socket calls', () => {
  const onLinux = new Map<string, string[]>();
  let scratch: string;
  let programs: BuiltInProgram[];

  beforeAll(async () => {
    const { file } = buildGoPackage(folder);
    programs = [goProgram('probe', () => readFileSync(file))];
    scratch = mkdtempSync(join(tmpdir(), 'troupe-sockets-'));
    const binary = join(scratch, 'socket-script');
    execFileSync('go', ['build', '-o', binary, '.'], { cwd: folder });
    const plays = scripts.map(async ([name, script], i) => {
      await sleep(i * staggerMs);
      onLinux.set(name, await playOnLinux(binary, script));
    });
    await Promise.all(plays);
  }, 600_000);
  afterAll(() => rmSync(scratch, { recursive: true }));

  test.each(scripts)('gives the results of Linux: %s', (name, script) => {
    expect(playInTroupe(programs, script), script.map(formatStep).join(' ')).toEqual(onLinux.get(name));
  });
});
