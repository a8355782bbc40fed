/** The site in real browsers: a cluster that runs in the tab, from a plain web server, below a path. */

import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, afterEach, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { runOnce } from '../lab/runs/trial/run-once.ts';
import { packValue } from '../page/browser/share/packed-value.ts';
import { hashOf } from '../page/site/site-files.ts';
import {
  formatRelease,
  isLoadedLater,
  laterTables,
  onlineOnlyHeader,
  parseRelease,
  releaseFile,
} from '../page/site/site-release.ts';
import { Firefox, hasFirefox } from '../page/site/testing/firefox.ts';
import { FolderServer } from '../page/site/testing/folder-server.ts';
import { lowContrast } from '../page/site/testing/low-contrast.ts';
import { Browser, hasChromium } from '../replay/export/testing/browser.ts';
import { loadStory } from '../story/load-story.ts';
import { builtProgram } from './built.ts';

const parent = mkdtempSync(join(tmpdir(), 'troupe-site-'));
const folder = join(parent, 'site');
const main = join(builtProgram(), 'cli', 'main.js');
const path = '/a/b/';

/**
 * What the page's own policy says, sent with every file: so it holds for the workers, too, and the server hears of each
 * violation.
 */
const policy = [
  `default-src 'none'`,
  ...['script', 'style', 'font', 'img', 'connect', 'worker'].map((kind) => `${kind}-src 'self'`),
  `report-uri ${path}violation`,
].join('; ');

const serve = (served: string) => FolderServer.start(served, path, { 'content-security-policy': policy });

let server: FolderServer;
beforeAll(async () => {
  const { status, printed } = writeSite();
  expect(status, printed).toBe(0);
  server = await serve(folder);
});
afterAll(async () => {
  await server?.close();
  rmSync(parent, { recursive: true });
});

function writeSite(): { status: number | null; printed: string } {
  const { status, stdout, stderr } = spawnSync(
    process.execPath,
    [main, 'generate', 'site', folder, '--docs', '../manual/'],
    {
      encoding: 'utf8',
    },
  );
  return { status, printed: stdout + stderr };
}

test('as servers send it, all that a visit loads is smaller than 1.6 MB, and a check adds less than 0.2 MB', () => {
  const sizeOf = (names: readonly string[]) =>
    names.reduce((sum, name) => sum + gzipSync(readFileSync(join(folder, name)), { level: 9 }).length, 0);
  const names = readdirSync(folder);
  expect(sizeOf(names.filter((name) => !isLoadedLater(name)))).toBeLessThan(1_600_000);
  const isOfCheck = (name: string) => isLoadedLater(name) && !laterTables.includes(name) && !name.endsWith('.txt');
  expect(sizeOf(names.filter(isOfCheck))).toBeLessThan(200_000);
  expect(sizeOf(laterTables)).toBeLessThan(80_000);
});

test('a folder is updated, and files of somebody else are not lost', () => {
  expect(writeSite().status).toBe(0);
  const icon = join(folder, 'icon.svg');
  const before = readFileSync(icon);
  writeFileSync(icon, 'mine');
  expect(writeSite()).toEqual({ status: 1, printed: expect.stringMatching(/icon\.svg: already exists/) });
  expect(readFileSync(icon, 'utf8')).toBe('mine');
  writeFileSync(icon, before);
});

/** An expression that plays an experiment as fast as it can, in a worker of its own, and returns the fingerprint. */
function fingerprintIn(name: string): string {
  return `fetch('experiments.json').then((response) => response.json()).then(({ stories, files }) => {
    const { text } = stories.find(({ name }) => name === ${JSON.stringify(name)});
    const worker = new Worker('cluster.js', { type: 'module' });
    return new Promise((resolve) => {
      worker.onmessage = ({ data }) => {
        if (data.is === 'outcome') resolve(data.outcome.fingerprint);
        if (data.is === 'refused' || data.is === 'crashed') resolve(JSON.stringify(data));
      };
      worker.postMessage({ do: 'play', story: { name: 'a.yaml', text, files }, speed: 'max' });
    }).finally(() => worker.terminate());
  })`;
}

function fingerprintInNode(name: string): string | undefined {
  const reporter = { begin() {}, line() {}, table() {}, end() {} };
  return runOnce(loadStory([name]), reporter, { isWatched: false }).outcome?.fingerprint;
}

/** Whether the start page has a shop with visitors. */
const isOpen = 'document.querySelector(".start-state").textContent.startsWith("Up and running")';

describe.skipIf(!hasChromium)('in Chromium', () => {
  let browser: Browser;
  beforeAll(async () => {
    browser = await Browser.open();
  });
  afterAll(() => browser?.close());
  afterEach(async () => {
    await browser.newPage();
    // No request has left the folder, and nothing was tried that the policy forbids.
    expect(server.requested.filter((url) => !url.startsWith(path) || url.includes('violation'))).toEqual([]);
  });

  const text = (selector: string) => browser.textOf(selector);

  test.each([
    [{}, true],
    [{ [onlineOnlyHeader]: 'true' }, false],
  ])('with the headers %j, the page asks for a service worker: %s', async (headers, isAsked) => {
    const own = await FolderServer.start(folder, path, headers);
    onTestFinished(() => own.close());
    await browser.goTo(own.url, isOpen);
    await expect.poll(() => own.requested.includes(`${path}${releaseFile}`)).toBe(isAsked);
  });

  test('the start page says its name and how to install it, and links to the manual', async () => {
    await browser.goTo(server.url, isOpen);
    expect(await text('.start-name')).toContain('Troupe');
    await browser.clickOn('document.querySelector(".start-name a")');
    expect(await browser.evaluate('document.activeElement.textContent')).toContain('npm install -g .');
    expect(await browser.evaluate('document.querySelector(".start-about a").getAttribute("href")')).toBe('../manual/');
  });

  test('a check refuses the cluster of another release', async () => {
    const copy = join(parent, 'mixed');
    cpSync(folder, copy, { recursive: true });
    const program = readFileSync(join(copy, 'cluster.js'), 'utf8');
    writeFileSync(join(copy, 'cluster.js'), program.replace(/release_[0-9a-f]{12}/, 'release_next'));
    const own = await FolderServer.start(copy, path, { [onlineOnlyHeader]: 'true' });
    onTestFinished(() => own.close());
    await browser.goTo(own.url, isOpen);
    const answer = `new Promise((resolve) => {
      const worker = new Worker('check.js', { type: 'module' });
      worker.onerror = worker.onmessage = ({ type }) => resolve(type);
      worker.postMessage({ files: {}, name: 'none', entry: [], parallel: 1 });
    })`;
    expect(await browser.evaluate(answer)).toBe('error');
  });

  test('five experiments have the fingerprints of Node', async () => {
    await browser.goTo(server.url, isOpen);
    for (const name of ['no-room', 'static-pod', 'node-replaced', 'clock-jump', 'jobs'])
      expect(await browser.evaluate(fingerprintIn(name)), name).toBe(fingerprintInNode(name));
  });

  test('by keys alone, a newcomer cuts the power of a node, and finds out why a pod is pending', async () => {
    // What is chosen too early is done as soon as the shop is open.
    await browser.goTo(server.url, 'document.querySelector(".start-actions button")');
    const theme = 'document.documentElement.dataset.theme';
    const before = await browser.evaluate(theme);
    await browser.press('t');
    expect(await browser.evaluate(theme)).not.toBe(before);
    // The links to the installation and the docs come first.
    for (let i = 0; i < 3; i++) await browser.press('Tab');
    expect(await browser.evaluate('document.activeElement.textContent')).toContain('Cut a machine’s power');
    await browser.press('Enter');
    await expect.poll(() => text('.stage')).toContain('No power');
    await expect.poll(() => text('.stage')).toContain('Unscheduled');
    expect(await browser.evaluate('document.activeElement.className')).toBe('stage');
    // The first thing on the stage says how many pods are ready, and leads to the reasons.
    await browser.press('Tab');
    await browser.press('Enter');
    await expect.poll(() => text('.unready')).toContain('4 nodes have less than 2.5 free CPUs');

    // The link has the moment and what was done, so a colleague sees the same.
    await browser.clickOn('[...document.querySelectorAll("button")].find((one) => one.textContent === "Share")');
    await expect.poll(() => text('.share')).toContain('crash node-');
    const link = await browser.evaluate<string>('document.querySelector(".share input").value');
    const shown = await browser.evaluate<string>('document.querySelector(".share li:nth-child(2)").textContent');
    await browser.newPage();
    await browser.goTo(link, `document.querySelector(".stage").textContent.includes("Unscheduled")`);
    await expect.poll(async () => shown.includes(await text('output'))).toBe(true);
  });

  test.each([
    [390, 844],
    [1440, 900],
  ])('at %i px nothing is wider than the page, and all can be read in both themes', async (width, height) => {
    await browser.resize(width, height);
    for (const [hash, isReady] of [
      ['', isOpen],
      ['#story=shop', 'document.querySelector(".node .pod")'],
    ] as const) {
      await browser.goTo(server.url + hash, isReady);
      expect(await browser.evaluate('document.documentElement.scrollWidth - innerWidth')).toBeLessThanOrEqual(0);
      for (const theme of ['light', 'dark']) {
        await browser.evaluate(`void (document.documentElement.dataset.theme = '${theme}')`);
        expect(await browser.evaluate(lowContrast), `${theme} ${hash}`).toEqual([]);
      }
    }
  });

  test('text that tries to be markup stays text', async () => {
    const markup = '<img src=x onerror=alert(1)>';
    const map = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'a' }, data: { a: markup } };
    const story = { name: `${markup}.yaml`, text: JSON.stringify({ name: markup, manifests: [map] }), files: {} };
    await browser.goTo(`${server.url}#own=${await packValue(story)}`, 'document.querySelector(".name b")');
    await expect.poll(() => text('.name b')).toBe(markup);
    // By then the story has applied its manifests.
    await expect.poll(() => text('output')).toMatch(/0:0[5-9]/);
    await browser.clickOn('[...document.querySelectorAll("button")].find((one) => one.textContent === "Terminal")');
    await browser.waitFor('document.activeElement.matches(".terminal textarea")');
    await browser.type('kubectl get configmap a -o yaml');
    await browser.press('Enter');
    await expect.poll(() => text('.terminal')).toContain(`a: ${markup}`);
    expect(await browser.evaluate('document.images.length')).toBe(0);
  });

  test('an object, a story and a dropped manifest are edited and applied beside the cluster', async () => {
    const clickOn = (selector: string, name: string) =>
      browser.clickOn(`[...document.querySelectorAll("${selector}")].find((one) => one.textContent === "${name}")`);
    /** Selects the first place with these words in the shown file. */
    const select = (words: string) =>
      browser.evaluate(`(() => {
        const field = document.querySelector('.file:not([hidden]) textarea');
        const at = field.value.indexOf('${words}');
        field.focus();
        field.setSelectionRange(at, at + ${words.length});
      })()`);
    await browser.goTo(`${server.url}#story=shop`, 'document.querySelector(".node .pod")');
    await clickOn('nav button', 'Terminal');
    await browser.waitFor('document.activeElement.matches(".terminal textarea")');
    await browser.type('kubectl edit deployment shop');
    await browser.press('Enter');
    await browser.waitFor('document.activeElement.value.includes("replicas: 5")');
    await select('replicas: 5');
    await browser.type('replicas: 3');
    await clickOn('.editor footer button', 'Save');
    await expect.poll(() => text('[role=log]')).toContain('deployment.apps/shop edited');
    await expect.poll(() => text('.sums')).toContain('3/3');

    await clickOn('nav button', 'Editor');
    await browser.waitFor('document.activeElement.value.includes("cluster:")');
    await select('cluster:');
    await browser.type('clutser:');
    await expect.poll(() => text('.mistakes')).toMatch(/shop\.yaml:\d+clutser: there is no such field.*"cluster"/);
    await browser.evaluate('document.execCommand("undo")');
    await expect.poll(() => text('.mistakes')).toBe('');

    await browser.evaluate(`(() => {
      const dataTransfer = new DataTransfer();
      const manifest = 'apiVersion: v1\\r\\nkind: ConfigMap\\r\\nmetadata: { name: dropped }\\r\\n';
      dataTransfer.items.add(new File([manifest], 'a b.yaml'));
      dispatchEvent(new DragEvent('drop', { dataTransfer, cancelable: true }));
    })()`);
    await expect.poll(() => text('.dropped')).toContain('ConfigMap "dropped"');
    await clickOn('.dropped button', 'Apply');
    await expect.poll(() => text('[role=log]')).toContain('configmap/dropped created');
  });

  test('the statechart of a component is drawn', async () => {
    await browser.goTo(`${server.url}#story=shop`, 'document.querySelector(".node .pod")');
    await browser.clickOn('document.querySelector(".replica")');
    await expect.poll(() => text('.panel .statechart')).toMatch(/follower|leader|serving/);
  });

  test('the diagram follows a pod while it starts', async () => {
    await browser.goTo(`${server.url}#story=shop`, 'document.querySelector(".node .pod")');
    await browser.clickOn('document.querySelector(".node .pod")');
    await browser.press('m');
    await browser.waitFor(
      '/sandbox.*starts container.*as (Running|Ready)/.test(document.querySelector(".diagram").textContent)',
    );
    expect(await text('.diagram h1')).toMatch(/^Pod /);
  });

  test('the start page shows what happens when a pod is deleted', async () => {
    await browser.goTo(server.url, isOpen);
    await browser.clickOn(
      '[...document.querySelectorAll(".start-actions b")].find((one) => /delete a pod/.test(one.textContent))',
    );
    await browser.waitFor(
      '/deletes pod shop.*creates pod shop.*binds/.test(document.querySelector(".diagram").textContent)',
    );
    expect(await text('.diagram h1')).toMatch(/^kubectl delete pod\/shop-/);
  });

  test('a new address in an open tab works, and a broken one says what is wrong', async () => {
    await browser.goTo(`${server.url}#own=broken`, 'document.querySelector("[role=alert]")');
    expect(await text('[role=alert]')).toMatch(/^The story in this link cannot be read\. It was truncated/);
    await browser.evaluate('void (location.hash = "#story=no-room&seed=2")');
    await expect.poll(() => text('.name')).toBe('a pod fits on no node live cluster, seed 2');
  });

  test('it opens without a network after the first visit, and a new release replaces the old one', async () => {
    const copy = join(parent, 'released');
    cpSync(folder, copy, { recursive: true });
    const own = await serve(copy);
    const { url } = own;
    const isKept = (id: string) => `caches.keys().then((names) => names.some((name) => name.endsWith(" ${id}")))`;
    const { id, files } = parseRelease(readFileSync(join(copy, releaseFile), 'utf8'))!;
    await browser.goTo(url, isOpen);
    await expect.poll(() => browser.evaluate(isKept(id))).toBe(true);

    const page = readFileSync(join(copy, 'index.html'), 'utf8').replace(/<title>.*</, '<title>new<');
    const worker = readFileSync(join(copy, releaseFile), 'utf8').split('\n').slice(1).join('\n');
    const release = formatRelease({ id: 'new', files: { ...files, 'index.html': hashOf(page) } });
    writeFileSync(join(copy, 'index.html'), page);
    writeFileSync(join(copy, releaseFile), release + worker);
    await browser.evaluate(
      'navigator.serviceWorker.ready.then((registration) => registration.update()).then(() => {})',
    );
    // Until the new worker is active, the old one answers.
    const isActive = `navigator.serviceWorker.getRegistration().then(
      ({ installing, waiting, active }) => installing === null && waiting === null && active?.state === 'activated')`;
    const isReplaced = `Promise.all([${isKept('new')}, ${isActive}]).then((all) => all.every(Boolean))`;
    await expect.poll(() => browser.evaluate(isReplaced)).toBe(true);

    await own.close();
    await browser.goTo('about:blank', 'true');
    await browser.goTo(url, 'document.title === "new"');
    await browser.waitFor(isOpen);
  });
});

test.skipIf(!hasFirefox)('Firefox shows the start page, and plays a cluster to the fingerprint of Node', async () => {
  const firefox = await Firefox.open();
  try {
    await firefox.goTo(server.url);
    await expect
      .poll(() => firefox.evaluate('document.querySelector(".start-state")?.textContent'))
      .toContain('Up and running');
    expect(await firefox.evaluate(fingerprintIn('no-room'))).toBe(fingerprintInNode('no-room'));
  } finally {
    await firefox.close();
  }
});
