/**
 * Makes the still pictures of the docs: the diagram of a pod's life, a graph of Services, and the report of a lab.
 *
 *   npm run build && node page/testing/take-pictures.ts
 *
 * The name of a picture, such as `report`, makes only that one. It needs Chromium. The same sources make the same runs.
 */

import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { Browser } from '../../replay/export/testing/browser.ts';
import { podLifeStory } from '../diagram/testing/pod-life.ts';
import { callingStory, shopCalls } from './calling-story.ts';

const root = join(import.meta.dirname, '..', '..');
const folder = mkdtempSync(join(tmpdir(), 'troupe-pictures-'));

/** Runs a command of the built program in a temporary folder. A lab with failed seeds ends with 1. */
function troupe(...words: string[]): void {
  const main = join(root, 'dist', 'cli', 'main.js');
  const { status, stderr } = spawnSync(process.execPath, [main, ...words], { cwd: folder, encoding: 'utf8' });
  if (status !== 0 && status !== 1) throw new Error(`troupe ${words.join(' ')}: ${stderr}`);
}

/** Opens a file, at the moment after its `#`, waits until it shows something, and returns a picture. */
async function takePicture(
  file: string,
  width: number,
  height: number,
  isReady: string,
  prepare: (page: Browser) => Promise<void>,
) {
  const page = await Browser.open(width, height, true);
  try {
    const [name = '', address = ''] = file.split('#');
    await page.goTo(`${pathToFileURL(join(folder, name)).href}#${address}`, isReady);
    await prepare(page);
    await page.evaluate('document.fonts.ready.then(() => new Promise((drawn) => setTimeout(drawn, 500)))');
    return await page.screenshot();
  } finally {
    await page.close();
  }
}

/** The episode of a pod that is deleted, and replaced. */
async function takePodLife(): Promise<Buffer> {
  const story = podLifeStory('')
    .replace('scale: { deployment/web: 0 }', 'delete: { pod: { matching: app=web } }')
    .replace('readinessProbe:', 'lifecycle: { preStop: { sleep: { seconds: 10 } } }, readinessProbe:')
    .replace('end: 35s', 'end: 45s');
  writeFileSync(join(folder, 'life.yaml'), story);
  troupe('run', 'life.yaml', '--seed', '1', '--quiet', '--record', 'run.troupe');
  troupe('trace', 'export', 'run.troupe', '-o', 'run.html');
  const steps = `document.querySelector('.episode[aria-label*="kubectl delete"]')`;
  // In a narrower window, the lanes of the two containers are out of sight.
  return takePicture('run.html#at=30000', 1760, 1490, steps, async (page) => {
    await page.evaluate(`${steps}.click()`);
    await page.waitFor('document.querySelector(".diagram-bar small").textContent.endsWith("hidden")');
  });
}

/** The report of the story in its own documentation. */
async function takeReport(): Promise<Buffer> {
  const [, story = ''] =
    /```yaml\n(.*?)```/s.exec(readFileSync(join(root, 'docs', 'reference', 'report.md'), 'utf8')) ?? [];
  writeFileSync(join(folder, 'visitors.yaml'), story.replace('experiments/manifests', `${root}/experiments/manifests`));
  troupe('lab', 'run', 'visitors.yaml', '--seeds', '1..30', '--no-shrink', '--report', 'visitors.html');
  return takePicture('visitors.html', 1440, 1300, 'document.querySelector(".node") !== null', async () => {});
}

/** The graph of a shop whose Redis has no pods. */
async function takeGraph(): Promise<Buffer> {
  writeFileSync(join(folder, 'shop.yaml'), JSON.stringify(callingStory('a shop loses its Redis', shopCalls, 'redis')));
  troupe('run', 'shop.yaml', '--seed', '1', '--quiet', '--record', 'shop.troupe');
  troupe('trace', 'export', 'shop.troupe', '-o', 'shop.html');
  return takePicture(
    'shop.html#&at=35000&service=default/cart',
    1440,
    680,
    'document.querySelector(".graph-card.is-failing")',
    async () => {},
  );
}

const pictures = { 'pod-life': takePodLife, graph: takeGraph, report: takeReport };
const wanted = process.argv.slice(2);

try {
  for (const [name, take] of Object.entries(pictures))
    if (wanted.length === 0 || wanted.includes(name))
      writeFileSync(join(root, 'docs', 'pictures', `${name}.png`), await take());
} finally {
  rmSync(folder, { recursive: true, force: true });
}
