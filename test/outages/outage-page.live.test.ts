/** The page that `troupe lab outages` serves, in a real browser. */

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { onlineOnlyHeader } from '../../page/site/site-release.ts';
import { lowContrast } from '../../page/site/testing/low-contrast.ts';
import { Browser, hasChromium } from '../../replay/export/testing/browser.ts';
import { builtProgram } from '../built.ts';

describe.skipIf(!hasChromium)('troupe lab outages priorities', () => {
  let troupe: ChildProcess;
  let printed = '';
  let browser: Browser;
  beforeAll(async () => {
    troupe = spawn(process.execPath, [join(builtProgram(), 'cli', 'main.js'), 'lab', 'outages', 'priorities']);
    for (const stream of [troupe.stdout, troupe.stderr]) {
      stream?.setEncoding('utf8').on('data', (text) => {
        printed += text;
      });
    }
    browser = await Browser.open();
  });
  afterAll(async () => {
    troupe.kill();
    await browser?.close();
  });

  const button = (text: string) =>
    `[...document.querySelectorAll("button")].find((one) => one.textContent === "${text}")`;

  test('plays the outage, and at a click its fix; Ctrl-C ends it', { timeout: 400_000 }, async () => {
    await expect.poll(() => printed).toContain('until Ctrl-C');
    const [url = ''] = /http:\/\/127\S+/.exec(printed) ?? [];
    expect((await fetch(`${url.split('#')[0]}experiments.json`)).headers.has(onlineOnlyHeader)).toBe(true);
    await browser.goTo(url, button('With the fix'));
    expect(await browser.textOf('.variant-switch')).toContain('Grafana Labs, 2019-07-19');
    // What happened can be read without a click.
    expect(await browser.evaluate('document.querySelector(".variant-switch").innerText')).toContain('evicts pods');
    await browser.clickOn(button('60×'));
    // The run in the tab is the one of the terminal.
    const [cost = 'nothing'] = /Impact[^;]+/.exec(printed) ?? [];
    await expect.poll(() => browser.textOf('.stage')).toContain(cost);
    expect(await browser.evaluate(lowContrast)).toEqual([]);

    await browser.clickOn(button('With the fix'));
    await expect.poll(() => browser.textOf('.stage')).not.toContain(cost);
    await browser.waitFor(`${button('With the fix')}.ariaPressed === 'true'`);
    await browser.clickOn(button('60×'));
    await expect.poll(() => browser.textOf('.stage')).toContain('no writes failed');
    expect(await browser.evaluate('location.hash')).toContain('variant=fixed');

    // The coloured lines of the editor lie above its text field, and must leave it the clicks.
    await browser.clickOn(button('Editor'));
    await browser.waitFor('document.querySelector(".layer div")');
    await browser.evaluate('void document.activeElement.blur()');
    const box = 'document.querySelector(".layer div").getBoundingClientRect().toJSON()';
    const { x, y } = await browser.evaluate<{ x: number; y: number }>(box);
    await browser.click(x + 40, y + 5);
    expect(await browser.evaluate('document.activeElement.tagName')).toBe('TEXTAREA');

    troupe.kill('SIGINT');
    expect(await once(troupe, 'exit')).toEqual([0, null]);
  });
});
