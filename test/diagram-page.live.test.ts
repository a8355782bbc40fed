/** The sequence diagram in a real browser: served by `troupe trace view`, and in the exported file of the same trace. */

import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { podLifeStory } from '../page/diagram/testing/pod-life.ts';
import { findFaintTexts } from '../page/testing/faint-texts.ts';
import { Browser, hasChromium } from '../replay/export/testing/browser.ts';
import { recordOnSite } from '../story/live/testing/recorded-site.ts';
import { VirtualSite } from '../story/live/testing/virtual-site.ts';
import { parseStory } from '../story/parse-story.ts';
import { clusterSpecOf } from '../story/story-cluster.ts';
import { builtProgram } from './built.ts';

describe.skipIf(!hasChromium)('the diagram of a trace of several hosts', () => {
  const folder = mkdtempSync(join(tmpdir(), 'troupe-diagram-'));
  const file = pathToFileURL(join(folder, 'run.html')).href;
  let browser: Browser;
  let server: ChildProcess;
  let url = '';

  beforeAll(async () => {
    const main = join(builtProgram(), 'cli', 'main.js');
    const story = parseStory(podLifeStory(), { file: 'life.yaml', folder });
    recordOnSite(new VirtualSite(clusterSpecOf(story.story)), story, join(folder, 'run.troupe'));
    execFileSync(process.execPath, [main, 'trace', 'export', 'run.troupe', '-o', 'run.html'], { cwd: folder });
    server = spawn(process.execPath, [main, 'trace', 'view', 'run.troupe', 'pod/web-*'], { cwd: folder });
    url = /http:\S+/.exec(String(await once(server.stdout!, 'data')))?.[0] ?? '';
    browser = await Browser.open();
  });
  afterEach(() => browser.newPage());
  afterAll(async () => {
    await browser?.close();
    if (server?.kill('SIGINT')) await once(server, 'exit');
    rmSync(folder, { recursive: true });
  });

  const button = (text: string) =>
    `[...document.querySelectorAll('.diagram button')].find((one) => one.textContent.includes('${text}'))`;
  const count = (selector: string) => `document.querySelectorAll('${selector}').length`;
  const selects = (name: string) =>
    browser.waitFor(`document.querySelector('.row-details h2').textContent === '${name}'`);
  /** The states are there, and the fault is known. */
  const isWhole = `document.querySelector('.diagram-bar small').textContent.endsWith('hidden') && ${count('.diagram [data-is=fault]')}`;

  const cutSentences = `[...document.querySelectorAll('li .row-head > span')]
    .filter((one) => one.offsetHeight > one.closest('li').offsetHeight || one.getBoundingClientRect().right > innerWidth)
    .map((one) => one.textContent)`;

  async function copyAsMermaid(): Promise<string> {
    await browser.evaluate('navigator.clipboard.writeText = (text) => { window.copied = text }');
    await browser.clickOn(button('Copy as Mermaid'));
    return browser.evaluate('copied');
  }

  test('keys step forward, back and to a hidden cause, and the address keeps the selection', async () => {
    await browser.goTo(url, isWhole);
    for (const [key, name] of [
      ['ArrowDown', 'object.create'],
      ['ArrowDown', 'object.create'],
      ['ArrowDown', 'object.changed'],
      ['c', 'key.changed'],
      ['c', 'kv.txn'],
    ] as const) {
      await browser.press(key);
      await selects(name);
      await browser.waitFor(`document.activeElement.dataset.name === '${name}'`);
    }
    await browser.press('ArrowUp');
    await selects('object.create');
    await browser.waitFor('location.hash.includes("scheduler.0%23")');
    const address = await browser.evaluate<string>('location.href');
    await browser.newPage();
    await browser.goTo(address, count('.row-details'));
    expect(await browser.textOf('.row-details')).toMatch(/NATS subjectc\.master\.apiserver.*was changed.*"Binding"/s);
    await browser.press('m');
    await browser.waitFor(`${count('.diagram')} === 0 && document.querySelector('.node').checkVisibility()`);
  });

  test('an arrow moves the clock, and marks its transition in the chart of its receiver', async () => {
    await browser.goTo(url, isWhole);
    await browser.clickOn(button('SIGTERM'));
    await browser.waitFor(`${count('.row-charts .statechart')} === 1 && ${count('.row-charts .taken')}`);
    expect(await browser.textOf('.row-charts figcaption')).toMatch(/goes from running › serving to stopping › closing/);
    await expect.poll(() => browser.textOf('output')).toMatch(/^0:30\./);
  });

  test('a line of what happened opens its episode, whose folds open in place', async () => {
    await browser.goTo(`${file}#at=31000`, count('.happened .episode'));
    await browser.evaluate(`document.querySelector('.episode[aria-label*="scaled down"]').click()`);
    await browser.waitFor(button('scales Deployment web to 0'));
    await browser.evaluate(`document.querySelector('.row-fold').click()`);
    await browser.waitFor(button('writes Deployment web to etcd'));
  });

  test('a host folds into one lane, and only the rows in sight are drawn', async () => {
    await browser.goTo(url, isWhole);
    await browser.clickOn(button('host b'));
    await expect.poll(() => browser.textOf('.lane-heads')).toMatch(/3 actors/);
    await browser.clickOn(button('Every message'));
    await browser.waitFor('document.querySelector(".diagram-grid li").ariaSetSize > 500');
    expect(await browser.evaluate(count('.diagram-grid li'))).toBeLessThan(60);
    await browser.evaluate('document.querySelector(".diagram-grid").scrollTop = 1e6');
    await browser.waitFor(
      `[...document.querySelectorAll('li[aria-posinset]')].some((row) => row.ariaPosInSet === row.ariaSetSize)`,
    );
  });

  test.each(['pod/web-*', 'incident/1', 'lost'])('the exported file has the same diagram of %s', async (subject) => {
    await browser.goTo(`${file}#diagram=${subject}`, isWhole);
    const exported = await copyAsMermaid();
    expect(exported).toMatch(/^sequenceDiagram\n.*Fault: cut.*-xp\d+: [^\n]+ \(lost/s);
    await browser.newPage();
    await browser.goTo(url.replace(/diagram=.*/, `diagram=${subject}`), isWhole);
    await expect.poll(copyAsMermaid).toBe(exported);
  });

  test.each([1440, 390])('at %i px it fits the screen, and can be read in both themes', async (width) => {
    await browser.resize(width, 844);
    await browser.goTo(url, count('.lane-state'));
    await browser.evaluate('document.fonts.ready.then(() => {})');
    expect(await browser.evaluate(cutSentences)).toEqual([]);
    await browser.clickOn(button('binds'));
    await browser.waitFor(count('.changed-fields ins'));
    expect(await browser.evaluate('document.documentElement.scrollWidth')).toBe(width);
    expect(await browser.evaluate(findFaintTexts)).toEqual([]);
    await browser.press('t');
    expect(await browser.evaluate(findFaintTexts)).toEqual([]);
  });
});
