/**
 * Makes the moving picture of the manual: the page of a shipped story, around the moment at which a node dies.
 *
 *   npm run build && node page/testing/record-picture.ts docs/pictures/page.webp
 *
 * It needs Chromium, which also encodes the pictures. The same sources make the same run.
 */

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Browser } from '../../replay/export/testing/browser.ts';
import { type AnimationFrame, animatedWebp } from './animated-webp.ts';

const width = 1600;
const height = 900;
// The shown part of the run and the step between two pictures, in ms.
const fromMs = 116_000;
const toMs = 176_000;
const stepMs = 1_000;
const frameMs = 130;
const lastFrameMs = 3_000;
const story = ['run', 'guestbook', '--seed', '1', '--quiet', '--page'];

/**
 * Runs in the page that encodes: returns the blocks that have changed since the last picture, with the rest transparent.
 * WebP encodes blocks of 16 px, so whole ones keep text sharp.
 */
const encoder = `
  const size = 16;
  let last;
  window.encode = async (png) => {
    const bitmap = await createImageBitmap(await (await fetch('data:image/png;base64,' + png)).blob());
    const { width, height } = bitmap;
    const context = new OffscreenCanvas(width, height).getContext('2d', { willReadFrequently: true });
    context.drawImage(bitmap, 0, 0);
    const picture = context.getImageData(0, 0, width, height);
    const pixels = new Uint32Array(picture.data.buffer);
    const before = last;
    last = pixels.slice();
    const perRow = Math.ceil(width / size);
    const blockOf = (i) => Math.floor(i / width / size) * perRow + Math.floor((i % width) / size);
    const changed = new Uint8Array(perRow * Math.ceil(height / size));
    for (let i = 0; i < pixels.length; i++) if (before?.[i] !== pixels[i]) changed[blockOf(i)] = 1;
    let left = width;
    let top = height;
    let right = 0;
    let bottom = 0;
    changed.forEach((isChanged, block) => {
      if (!isChanged) return;
      const x = (block % perRow) * size;
      const y = Math.floor(block / perRow) * size;
      left = Math.min(left, x); right = Math.max(right, Math.min(x + size, width));
      top = Math.min(top, y); bottom = Math.max(bottom, Math.min(y + size, height));
    });
    if (right === 0) return undefined;
    for (let i = 0; i < pixels.length; i++) if (!changed[blockOf(i)]) pixels[i] = 0;
    const part = new OffscreenCanvas(right - left, bottom - top);
    part.getContext('2d').putImageData(picture, -left, -top);
    const bytes = new Uint8Array(await (await part.convertToBlob({ type: 'image/webp', quality: 0.75 })).arrayBuffer());
    const webp = bytes.toBase64();
    return { x: left, y: top, width: part.width, height: part.height, webp };
  }`;

type EncodedPicture = Omit<AnimationFrame, 'webp' | 'durationMs'> & { readonly webp: string };

/** Plays the story. Returns the process and the address of the page once the run is over. */
async function playStory(): Promise<{ served: ChildProcess; url: string }> {
  const main = join(import.meta.dirname, '..', '..', 'dist', 'cli', 'main.js');
  const served = spawn(process.execPath, [main, ...story], { stdio: ['ignore', 'pipe', 'inherit'] });
  let output = '';
  for await (const part of served.stdout) {
    output += String(part);
    if (output.includes('until Ctrl-C')) break;
  }
  const [url] = /http:\S+/.exec(output) ?? [];
  if (url === undefined) throw new Error(`the story has no page: ${output}`);
  return { served, url };
}

/** Takes the pictures, from moment to moment. */
async function takePictures(page: Browser, encoding: Browser): Promise<AnimationFrame[]> {
  const frames: AnimationFrame[] = [];
  for (let atMs = fromMs; atMs <= toMs; atMs += stepMs) {
    const seconds = `${Math.floor(atMs / 60_000)}:${String((atMs / 1000) % 60).padStart(2, '0')}.0`;
    await page.waitFor(`document.querySelector('output').textContent === '${seconds}'`);
    await page.evaluate(
      'new Promise((done) => requestAnimationFrame(() => setTimeout(() => requestAnimationFrame(done), 100)))',
    );
    const png = (await page.screenshot()).toString('base64');
    const picture = await encoding.evaluate<EncodedPicture | undefined>(`encode('${png}')`);
    const durationMs = atMs + stepMs > toMs ? lastFrameMs : frameMs;
    if (picture !== undefined) frames.push({ ...picture, webp: Buffer.from(picture.webp, 'base64'), durationMs });
    await page.evaluate(`dispatchEvent(new KeyboardEvent('keydown', { key: 'ArrowRight' }))`);
  }
  return frames;
}

const [path = 'docs/pictures/page.webp'] = process.argv.slice(2);
const { served, url } = await playStory();
const page = await Browser.open(width, height, true);
const encoding = await Browser.open(width, height, true);
try {
  await encoding.evaluate(encoder);
  await page.goTo(`${url}&at=${fromMs}`, 'document.querySelector(".node") !== null');
  const file = animatedWebp(width, height, await takePictures(page, encoding));
  writeFileSync(path, file);
  console.log(`${path}: ${Math.round(file.length / 1000)} kB`);
} finally {
  await Promise.all([page.close(), encoding.close()]);
  served.kill('SIGINT');
  await once(served, 'exit');
}
