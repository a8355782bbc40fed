/**
 * Prints what one frame of the built page takes of the processor, on the largest cluster that Kubernetes supports:
 *
 *   node page/testing/measure-frame.ts
 */

import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Browser } from '../../replay/export/testing/browser.ts';
import { PageServer } from '../server/page-server.ts';
import { busyCluster } from './large-cluster.ts';

const nodes = 5000;
const frames = 100;
/** A busy neighbour slows the processor for a while, so the quickest round counts. */
const rounds = 5;

/** Plays a minute of the cluster in Chromium, and measures the process that draws it. */
async function measureFrame(): Promise<number> {
  const run = { name: 'bench', seed: 1, version: '', epochMs: 0, source: 'story', command: 'troupe run' } as const;
  const build = join(import.meta.dirname, '..', '..', 'build.mjs');
  const built = execFileSync(process.execPath, [build, '--print'], { encoding: 'utf8' }).trim();
  const server = new PageServer({ run, folder: join(built, 'page', 'browser') });
  server.session.add(busyCluster(nodes));
  server.session.complete();
  const browser = await Browser.open(1440, 900, true);
  try {
    await browser.goTo(`${await server.listen(0)}&at=30000`, 'document.querySelector(".map canvas") !== null');
    for (const key of ['2', ' '])
      await browser.evaluate(`dispatchEvent(new KeyboardEvent('keydown', { key: '${key}' }))`);
    return await quickestFrameMs(browser);
  } finally {
    await browser.close();
    await server.close();
  }
}

/** The time of a frame of a usual screen, in ms. */
const frameMs = 1000 / 60;

/** Lets the page's time pass with its frames, so that a busy machine draws neither more nor less in it. */
const steadyClock = `{
  let nowMs = performance.now();
  const next = requestAnimationFrame.bind(window);
  const later = setTimeout.bind(window);
  const nextFrame = () => (nowMs = (Math.floor(nowMs / ${frameMs} + 0.01) + 1) * ${frameMs});
  window.requestAnimationFrame = (draw) => next(() => draw(nextFrame()));
  // The pause between two pictures passes in the same time.
  window.setTimeout = (act, ms) => later(() => { if (ms < 30) nowMs += ms; act(); }, ms < 30 ? 0 : ms);
  performance.now = () => nowMs;
}`;

async function quickestFrameMs(browser: Browser): Promise<number> {
  await browser.evaluate(steadyClock);
  const play = `new Promise((done) => {
    const endMs = performance.now() + ${frames * frameMs};
    const look = () => (performance.now() >= endMs ? done() : setTimeout(look, 50));
    look();
  })`;
  await browser.evaluate(play);
  let quickest = Number.POSITIVE_INFINITY;
  for (let round = 0; round < rounds; round++) {
    const before = rendererMs();
    await browser.evaluate(play);
    quickest = Math.min(quickest, (rendererMs() - before) / frames);
  }
  return quickest;
}

/** The unit of processor time in `/proc`, in ms. */
const tickMs = 10;

interface ProcessInfo {
  readonly parent: number;
  readonly isRenderer: boolean;
}

/** Returns the processor time of the main threads of all renderers below this process, in ms. */
function rendererMs(): number {
  const processes = new Map<number, ProcessInfo>();
  for (const name of readdirSync('/proc')) {
    const info = /^\d+$/.test(name) ? infoOf(name) : undefined;
    if (info !== undefined) processes.set(Number(name), info);
  }
  const isBelow = (pid: number): boolean =>
    pid === process.pid || (processes.has(pid) && isBelow(processes.get(pid)!.parent));
  return [...processes]
    .filter(([pid, { isRenderer }]) => isRenderer && isBelow(pid))
    .reduce((sum, [pid]) => sum + mainThreadMs(pid), 0);
}

function infoOf(pid: string): ProcessInfo | undefined {
  try {
    const [, parent] = fieldsOf(`/proc/${pid}/stat`);
    return { parent: Number(parent), isRenderer: commandOf(pid).includes('--type=renderer') };
  } catch {
    return undefined; // It has ended meanwhile.
  }
}

function mainThreadMs(pid: number): number {
  const fields = fieldsOf(`/proc/${pid}/task/${pid}/stat`);
  return (Number(fields[11]) + Number(fields[12])) * tickMs;
}

/** Returns the fields after the name of the program, which may contain spaces. */
function fieldsOf(path: string): string[] {
  const text = readFileSync(path, 'utf8');
  return text.slice(text.lastIndexOf(')') + 2).split(' ');
}

function commandOf(pid: string): string {
  return readFileSync(`/proc/${pid}/cmdline`, 'utf8');
}

console.log(`a frame takes ${(await measureFrame()).toFixed(1)} ms`);
