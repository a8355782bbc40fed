/** No process outlives the command that has started it, even if a program loops and the command is killed. */

import { spawn } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { builtProgram } from '../built.ts';
import { canTrace } from '../linux/images/has-images.ts';

const story = `
name: a program loops
cluster: { nodes: 1, images: [{ image: app, workload: { node: ./server.js } }] }
manifests: [{ apiVersion: v1, kind: Pod, metadata: { name: app }, spec: { containers: [{ name: app, image: app }] } }]
end: 15s
`;

function readProc(path: string): string {
  try {
    return readFileSync(`/proc/${path}`, 'utf8');
  } catch {
    return '';
  }
}

function descendantsOf(pid: number): number[] {
  const all = readdirSync('/proc').filter((name) => /^\d+$/.test(name));
  const children = all.map(Number).filter((one) => statusOf(one)[1] === String(pid));
  return children.flatMap((child) => [child, ...descendantsOf(child)]);
}

const statusOf = (pid: number) => readProc(`${pid}/stat`).split(') ').at(-1)?.split(' ') ?? [];
const isAlive = (pid: number) => !['', 'Z'].includes(statusOf(pid)[0] ?? '');
/** Only programs are traced. Their start takes less than a second of CPU time. */
const isLooping = (pid: number) =>
  /^TracerPid:\t[1-9]/m.test(readProc(`${pid}/status`)) && Number(statusOf(pid)[11]) > 100;

test.skipIf(!canTrace).each(['run story.yaml', 'lab run story.yaml --seeds 1..2 --jobs 2'])(
  'troupe %s leaves no process after kill -9',
  { timeout: 120_000 },
  async (words) => {
    const cwd = mkdtempSync(join(tmpdir(), 'troupe-orphans-'));
    writeFileSync(join(cwd, 'server.js'), 'for (;;);');
    writeFileSync(join(cwd, 'story.yaml'), story);
    const command = spawn(process.execPath, [join(builtProgram(), 'cli/main.js'), ...words.split(' ')], {
      cwd,
      stdio: 'ignore',
    });
    let all: number[] = [];
    onTestFinished(() => {
      command.kill('SIGKILL');
      for (const pid of all.filter(isAlive)) process.kill(pid, 'SIGKILL');
      rmSync(cwd, { recursive: true });
    });
    await expect
      .poll(() => descendantsOf(command.pid ?? 0).some(isLooping), { timeout: 40_000, interval: 200 })
      .toBe(true);
    all = descendantsOf(command.pid ?? 0);
    command.kill('SIGKILL');
    await expect.poll(() => all.filter(isAlive), { timeout: 10_000 }).toEqual([]);
  },
);
