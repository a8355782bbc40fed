/** A run with calls between Services in a real browser: its graph, and that nothing of the page is cut off or covered. */

import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { callingStory, shopCalls } from '../page/testing/calling-story.ts';
import { findFaintTexts } from '../page/testing/faint-texts.ts';
import { Browser, hasChromium } from '../replay/export/testing/browser.ts';
import { builtProgram } from './built.ts';

describe.skipIf(!hasChromium)('the page of a shop whose Redis is gone', () => {
  const folder = mkdtempSync(join(tmpdir(), 'troupe-graph-test-'));
  const main = join(builtProgram(), 'cli', 'main.js');
  let browser: Browser;
  let troupe: ChildProcess;
  let served = '';

  beforeAll(async () => {
    writeFileSync(join(folder, 'shop.yaml'), JSON.stringify(callingStory('shop', shopCalls, 'redis')));
    for (const words of [
      'run shop.yaml --seed 1 --quiet --record shop.troupe',
      'trace export shop.troupe -o shop.html',
    ])
      expect(spawnSync(process.execPath, [main, ...words.split(' ')], { cwd: folder })).toMatchObject({ status: 0 });
    troupe = spawn(process.execPath, [main, 'run', 'shop.yaml', '--seed', '1', '--page'], { cwd: folder });
    let printed = '';
    for await (const part of troupe.stdout!.iterator({ destroyOnReturn: false })) {
      printed += part;
      if (printed.includes('until Ctrl-C')) break;
    }
    [served = ''] = /http:\/\/127\S+/.exec(printed) ?? [];
    browser = await Browser.open();
  });
  afterAll(async () => {
    await browser?.close();
    if (troupe?.kill('SIGINT')) await once(troupe, 'exit');
    rmSync(folder, { recursive: true, force: true });
  });

  const card = (name: string) => `document.querySelector('.graph-card[data-id="default/${name}"]')`;
  const press = (key: string) => browser.evaluate(`dispatchEvent(new KeyboardEvent('keydown', { key: '${key}' }))`);
  const places = `[...document.querySelectorAll('.graph li')].map(({ offsetLeft, offsetTop }) => [offsetLeft, offsetTop])`;

  async function open(address: string, width = 1440, height = 900): Promise<void> {
    await browser.newPage(width, height);
    await browser.goTo(address, `${card('redis')}.matches('.is-failing')`);
  }

  test('it opens with the graph, which says where requests fail, follows the time and keeps its places', async () => {
    await open(`${served}&at=35000`);
    expect(await browser.textOf('.run-graph > p')).toContain(
      'Requests fail at redis: it has no ready endpoint (there is no pod with',
    );
    expect(await browser.evaluate(`${card('cart')}.ariaLabel`)).toMatch(
      /^cart; failing; 1 of 1 pods ready; all fail; calls redis \([\d.]+ requests\/s, 0\.0% answered\)$/,
    );
    const during = await browser.evaluate(places);
    await browser.clickOn(
      `[...document.querySelectorAll('.happened button')].find((one) => /kubectl scale/.test(one.textContent))`,
    );
    await browser.waitFor('document.querySelector(".call.failing") === null');
    expect(await browser.evaluate(places)).toEqual(during);
    await press('g');
    await browser.waitFor('document.querySelector(".graph") === null');
  });

  test('an exported file has the graph, too', async () => {
    await open(`${pathToFileURL(join(folder, 'shop.html')).href}#at=35000`);
    expect(await browser.evaluate('document.querySelectorAll(".call.failing").length')).toBe(5);
  });

  test('keys go from card to card, and a Service leads to its calls and its pods', async () => {
    await open(`${served}&at=35000`);
    await browser.evaluate(`${card('redis')}.focus()`);
    await browser.press('ArrowLeft');
    await browser.press('Enter');
    await expect.poll(() => browser.textOf('.details h2')).toBe('cart');
    expect(await browser.textOf('output')).toBe('0:35.0');
    expect(await browser.textOf('.details')).toMatch(/Callsredis[\d.]+ requests\/s, 0\.0% answered/);
    expect(await browser.textOf('.node .of-service')).toMatch(/^cart-/);
    for (const key of ['t', 't']) {
      await press(key);
      expect(await browser.evaluate(findFaintTexts)).toEqual([]);
    }
    await browser.clickOn('document.querySelector(".details .pod")');
    await expect.poll(() => browser.textOf('.details h2')).toMatch(/^cart-/);
  });

  test.each([390, 1440])('at %i px no card and no statechart is cut off', async (width) => {
    await open(`${served}&at=35000&node=node-1`, width);
    await browser.waitFor('document.querySelector(".overview figcaption").textContent.includes("lease › ")');
    const clipped = `[...document.querySelectorAll('.graph, .graph-card :is(b, small), .service, .service :is(h3, p), .stage, html')]
      .filter((one) => one.scrollWidth > one.clientWidth + 1).map((one) => one.textContent)`;
    expect(await browser.evaluate(clipped)).toEqual([]);
    const outside = `[...document.querySelectorAll('.statechart .state')].filter((state) => {
      const [own, chart] = [state, state.closest('svg')].map((one) => one.getBoundingClientRect());
      return own.left < chart.left - 1 || own.right > chart.right + 1 || own.bottom > chart.bottom + 1;
    }).length`;
    expect(await browser.evaluate(outside)).toBe(0);
  });

  test('on a phone the sheet leaves what is selected in view, until it is expanded', async () => {
    await open(`${served}&at=35000&service=default/redis`, 390, 844);
    const sheetTop = 'document.querySelector(".panel.open").getBoundingClientRect().top';
    await browser.waitFor(`${card('redis')}.getBoundingClientRect().bottom < ${sheetTop} && ${sheetTop} > 380`);
    await browser.clickOn('document.querySelector(".sheet-edge [aria-expanded]")');
    await browser.waitFor(`${sheetTop} < 100`);
  });
});
