/** The page draws users' components where they run, with their statecharts, and breaks them. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { Browser, hasChromium } from '../replay/export/testing/browser.ts';
import { writeBellAddon } from '../story/testing/bell-addon.ts';
import { builtProgram } from './built.ts';

test.skipIf(!hasChromium)('the page of a live cluster with add-ons', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'troupe-addon-page-'));
  const places = { mine: "replaces: 'kube-scheduler'", agent: "on: 'nodes'", robot: "on: 'outside'" };
  const addons = Object.entries(places).map(([name, fields]) =>
    writeBellAddon(join(folder, `${name}.ts`), { name, fields }),
  );
  writeFileSync(join(folder, 'a.yaml'), JSON.stringify({ name: 'a', cluster: { nodes: 1, addons } }));
  const args = [
    join(builtProgram(), 'cli', 'main.js'),
    'up',
    '--config',
    'a.yaml',
    '--page',
    '--port',
    '0',
    '--speed',
    '5',
  ];
  const up = spawn(process.execPath, args, {
    cwd: folder,
    stdio: ['ignore', 'pipe', 'inherit'],
    env: { ...process.env, HOME: folder, XDG_STATE_HOME: folder },
  });
  const browser = await Browser.open();
  onTestFinished(async () => {
    await browser.close();
    if (up.kill()) await once(up, 'exit');
    rmSync(folder, { recursive: true });
  });
  let printed = '';
  const address = /http:\/\/\S+#\S+/;
  while (!address.test(printed)) printed += await once(up.stdout, 'data');
  await browser.goTo(address.exec(printed)?.[0] ?? '', 'document.querySelector(".node")');

  const button = (text: string) =>
    `[...document.querySelectorAll('button')].find((one) => one.textContent === '${text}')`;
  const shows = (selector: string, text: string) =>
    browser.waitFor(`[...document.querySelectorAll('${selector}')].some((one) => one.textContent.includes('${text}'))`);
  const scheduler = '[data-place="c.master.scheduler.0"]';
  await shows('.control-plane h3', 'mine');
  await shows(scheduler, 'ringing');
  await shows('[data-place="c.client.robot"]', 'ringing');
  expect(await browser.textOf('body')).not.toContain('no leader');

  for (const [select, target] of [
    [[`document.querySelector('${scheduler}')`], 'master.scheduler.0'],
    [[`document.querySelector('[data-place="c.client.robot"]')`], 'robot'],
    [[`document.querySelector('.node-head')`, button('agent')], 'node.node-1.agent'],
  ] as const) {
    for (const element of select) {
      await browser.waitFor(element);
      await browser.clickOn(element);
    }
    await shows('.break-it', `troupe fault crash ${target}`);
    await shows('.details svg .active', 'ringing');
    await browser.clickOn(button('Do it now'));
    await shows('.details svg .active', 'ticking');
  }
});
