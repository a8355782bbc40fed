/** Goal: every page of a failed story gives the answer of `troupe trace why`, even one that only reruns find. */

import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { sentencesOf } from '../../protocol/reasons/answer-lines.ts';
import { shortAnswerOf } from '../../protocol/reasons/short-answer.ts';
import { Browser, hasChromium } from '../../replay/export/testing/browser.ts';
import { images, workload } from '../../story/testing/small-stories.ts';
import { builtProgram } from '../built.ts';

const rules = [{ apiGroups: [''], resources: ['services', 'pods', 'namespaces'], verbs: ['list', 'watch'] }];
const web = { dependencies: [{ target: 'api:80', client: 'python-requests' }] };
const story = {
  name: 'DNS without rights',
  cluster: { nodes: 2, dns: 'pods', images: images({ web }) },
  manifests: [...workload('web'), ...workload('api')],
  traffic: [{ name: 'users', to: 'http://web/', rate: '3/s', timeout: '3s' }],
  story: [
    { at: '25s', patch: { 'clusterrole/system:coredns': { rules } } },
    { at: '35s', skew: { node: 'node-2', ahead: '2s' }, for: '20s' },
    { at: '40s', delete: { pod: { namespace: 'kube-system', matching: 'k8s-app=kube-dns', pick: 'all' } } },
  ],
  end: '70s',
  expect: [{ traffic: { success: '>= 99%' } }],
};

describe.skipIf(!hasChromium)('when CoreDNS has lost its rights', () => {
  const cwd = mkdtempSync(join(tmpdir(), 'troupe-answer-test-'));
  const argsOf = (command: string) => [join(builtProgram(), 'cli', 'main.js'), ...command.split(' ')];
  const troupe = (command: string) => spawnSync(process.execPath, argsOf(command), { cwd, encoding: 'utf8' }).stdout;
  const servers: ChildProcess[] = [];
  let browser: Browser;
  let sentences: string[];

  beforeAll(async () => {
    writeFileSync(join(cwd, 'dns.yaml'), JSON.stringify(story));
    troupe('run dns.yaml --quiet --record run.troupe');
    sentences = sentencesOf(shortAnswerOf(JSON.parse(troupe('trace why run.troupe --json')).incidents[0]));
    browser = await Browser.open();
  });
  afterAll(async () => {
    await browser?.close();
    for (const server of servers) if (server.kill('SIGINT')) await once(server, 'exit');
    rmSync(cwd, { recursive: true, force: true });
  });

  async function serve(command: string): Promise<string> {
    const server = spawn(process.execPath, argsOf(command), { cwd });
    servers.push(server);
    let printed = '';
    for await (const part of server.stdout.iterator({ destroyOnReturn: false })) {
      printed += part;
      if (printed.includes('Ctrl-C')) break;
    }
    return /http:\/\/127\S+/.exec(printed)?.[0] ?? '';
  }

  async function write(command: string): Promise<string> {
    troupe(command);
    return pathToFileURL(join(cwd, 'run.html')).href;
  }

  test.each([
    ['run dns.yaml --page', serve],
    ['trace walk run.troupe --page', serve],
    ['trace export run.troupe -o run.html', write],
  ])('the verdict of troupe %s begins with the answer, and nothing contradicts it', async (command, open) => {
    await browser.newPage();
    await browser.goTo(await open(command), 'document.querySelector(".verdict-button") !== null');
    await browser.clickOn('document.querySelector(".verdict-button")');
    await browser.waitFor('document.querySelector(".story-outcome:not(:has(.waiting))") !== null');
    const shown = await browser.evaluate<string[]>(
      `[...document.querySelectorAll('header + .failed-claim + .why-answer :is(summary, dd)')].map((one) => one.textContent)`,
    );
    expect(shown).toEqual(sentences);
    expect(shown.join()).toContain('system:coredns');
    await browser.waitFor('document.querySelector(".graph-card.is-failing") !== null');
    expect(await browser.evaluate('document.body.innerText')).not.toMatch(/Cause|\bdns-0/);
    expect(await browser.textOf('.view-switch')).toContain('Messages');
  });

  test('the timeline labels the edits as well as the fault', async () => {
    await browser.evaluate(
      'window.drawn = []; CanvasRenderingContext2D.prototype.fillText = (text) => drawn.push(text); 0',
    );
    await browser.resize(1600, 900);
    await browser.waitFor('drawn.includes("Faults")');
    const drawn = await browser.evaluate<string>('drawn.join("|")');
    expect(drawn).toMatch(/Edits\|.*patch clusterrole\/system:coredns\|delete pod.*\|Faults\|clock/);
    expect(drawn).not.toMatch(/heal|traffic/);
  });
});
