/** The built program on machines that are only home folders. */

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect } from 'vitest';
import { builtProgram } from '../built.ts';
import { eventually, hangLimitMs } from '../hosts/eventually.ts';

/** Returns what runs commands in the tests of a suite. All of them end with it. */
export function loopbackMachines() {
  const root = mkdtempSync(join(tmpdir(), 'troupe-line-'));
  const children: ChildProcess[] = [];
  beforeAll(() => void builtProgram(), hangLimitMs);
  afterAll(() => {
    for (const child of children) child.kill('SIGKILL');
    rmSync(root, { recursive: true, maxRetries: 5 });
  });

  /** Starts a command line on a machine. */
  function start(machine: string, line: string, variables = {}) {
    const env = { PATH: process.env.PATH, HOME: join(root, machine), ...variables };
    const words = line.replace(/^troupe /, '').split(' ');
    const child = spawn(process.execPath, [join(builtProgram(), 'cli', 'main.js'), ...words], { env, cwd: root });
    children.push(child);
    let text = '';
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (more) => (text += more));
    const ended = once(child, 'close').then(([code]) => ({ code, text }));
    const until = async (pattern: RegExp) => {
      await eventually(`${pattern}`, () => pattern.test(text) || child.exitCode !== null || undefined);
      expect(text).toMatch(pattern);
      return text;
    };
    return { child, ended, until };
  }

  async function run(machine: string, line: string): Promise<string> {
    const { code, text } = await start(machine, line).ended;
    expect(code, text).toBe(0);
    return text.trim();
  }

  return { root, start, run };
}
