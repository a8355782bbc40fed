/**
 * The page as people come to it: they run the installed command, open the URL that it prints, click and press keys.
 * With TROUPE_PICTURES, that folder gets a picture of each entrance at both widths.
 */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { afterAll, afterEach, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { formatTime, parseTime } from '../../page/browser/words.ts';
import type { Firefox } from '../../page/site/testing/firefox.ts';
import { FolderServer } from '../../page/site/testing/folder-server.ts';
import { browsers, Visitor } from '../../page/testing/visitor.ts';
import { Project } from './project.ts';

let project: Project;
beforeAll(() => {
  project = new Project();
  project.run('run partition.yaml --seed 32 --record partition.troupe');
  project.run('trace export partition.troupe -o partition.html');
  project.run('lab run partition.yaml --seeds 31..32 --no-shrink --report lab.html');
  project.run('run shop.yaml --record shop.troupe');
  project.run('run ring.yaml --record ring.troupe');
  project.run('generate site site');
}, 300_000);
afterEach(() => project.interrupt());
afterAll(() => project?.remove());

const up = 'up --nodes 3 --seed 1 --port 0 --kubeconfig kubeconfig --apply pods.yaml --page';
const fileUrl = async (name: string) => pathToFileURL(join(project.folder, name)).href;

describe.each(Object.entries(browsers))('in %s', (name, isInstalled) => {
  let visitor: Visitor;
  const visit = test.skipIf(!isInstalled);
  beforeAll(async () => {
    if (isInstalled) visitor = await Visitor.open(name);
  });
  afterAll(() => visitor?.browser.close());

  async function takePictures(title: string): Promise<void> {
    const folder = process.env.TROUPE_PICTURES;
    for (const width of folder === undefined ? [] : [390, 1440]) {
      await visitor.browser.resize(width, width === 390 ? 844 : 900);
      await sleep(700);
      writeFileSync(join(folder!, `${name}-${title}-${width}.png`), await visitor.browser.screenshot());
    }
  }

  /** Waits until the URL has a field, and returns it. */
  async function urlWith(field: string): Promise<string> {
    await expect.poll(() => visitor.url()).toContain(field);
    return visitor.url();
  }

  /** Does something that leads to another entry of the history, and waits for it: it follows a moment later. */
  async function navigate(act: () => Promise<void>): Promise<void> {
    const before = await visitor.url();
    await act();
    await expect.poll(async () => (await visitor.url()) || before).not.toBe(before);
  }

  visit.each([
    ['trace-view', () => project.serve('trace view partition.troupe')],
    ['run', () => project.serve('run partition.yaml --seed 32 --page')],
    ['export', () => fileUrl('partition.html')],
    ['lab', () => fileUrl('lab.html')],
  ])('a failed run opens paused at the time of its answer: %s', async (entrance, open) => {
    await visitor.visit(await open());
    await visitor.see('node-3 was NotReady at 1:17.9', '.story-outcome summary');
    await visitor.see('At 1:17.9: node-3 is not ready', '.headline h1');
    await visitor.see('Failed at 1:17.9', '.top');
    if (entrance === 'lab') await visitor.click('Failed at');
    await takePictures(entrance);
    await visitor.see('✗ 2:00.0', '.failed-claim');
    await visitor.pressUntil('Tab', 'node/node-3 was');
    await visitor.browser.press(' ');
    await visitor.see('it last renewed its lease', '.story-outcome');
    expect(await visitor.read('output')).toBe('1:17.9');
  });

  visit('Back, Forward, a reload and a pasted URL show the same views', async () => {
    const { browser } = visitor;
    await visitor.visit(await project.serve('trace view shop.troupe'));
    await visitor.see('Failed from 1:00.1', '.top');
    await takePictures('requests');
    await navigate(() => visitor.click('Steps: node-2 NotReady'));
    await visitor.click('1:43.7', { within: '.diagram' });
    await urlWith('message=');
    const first = await visitor.see('Body', '.row-details');
    await navigate(() => visitor.click('Cause'));
    await expect.poll(() => visitor.read('.row-details')).not.toBe(first);
    await navigate(() => browser.traverse(-1));
    await visitor.see(first, '.row-details');
    const url = await visitor.url();
    await takePictures('message');
    await navigate(() => browser.traverse(-1));
    await navigate(() => browser.traverse(-1));
    await visitor.see('The story failed', '.stage');
    await visitor.click('Failures');
    await visitor.click('Follow a request');
    const followed = await visitor.see('Hop by hop', '.panel');
    await urlWith('request=');
    await browser.reload();
    await visitor.see(followed, '.panel');
    await browser.goTo(url);
    await visitor.see(first, '.row-details');
    await navigate(() => browser.traverse(-1));
    await visitor.see(followed, '.panel');
    await navigate(() => browser.traverse(1));
    await visitor.see(first, '.row-details');
    await visitor.fill('Subject', 'request/2');
    await browser.press('Enter');
    await visitor.see(/2:43\.4 .{0,80}arrives only now/, '.diagram');
  });

  visit('a what-if refuses a wrong time, and ends with both verdicts, also after a reload', async () => {
    await visitor.visit(await project.serve('trace view shop.troupe'));
    await visitor.click('What if…');
    await visitor.fill('Time', 'abc', '.panel');
    await visitor.see('“abc” is not a time', '.panel');
    await visitor.fill('Time', '100s', '.panel');
    await visitor.see('--at 100s', '.panel');
    await visitor.see('without power off node-2', '.panel option');
    await visitor.browser.press('Tab');
    await visitor.pressUntil('ArrowDown', 'without power off node-2');
    await visitor.click('Run it');
    const result = await visitor.see('With this change the story passes', '.moved');
    expect(result).toMatch(/without power off node-2.*The original fails.*100% of.*Original: ✗ 98/);
    await takePictures('what-if');
    await urlWith('without=60000');
    await visitor.browser.reload();
    await visitor.see(result, '.moved');
    await visitor.browser.traverse(-1);
    await visitor.see('Failed from', '.top');
  });

  visit("a run that has passed opens its messages, with a lane for each replica of a user's actor", async () => {
    await visitor.visit(await project.serve('trace view ring.troupe'));
    await visitor.see(/ring-0.*ring-1.*ring-2/, '.lane-heads');
    await visitor.see('holding, warm', '.diagram');
    await takePictures('ring-messages');
    await visitor.click('Cluster');
    await visitor.browser.press('End');
    await visitor.see(/#0 \w+, warm/, '.control-plane');
    await takePictures('ring');
  });

  visit('a pod shows the log of its Node.js program, and the machines inside it', async () => {
    await visitor.visit(await project.serve('run door.yaml --page'));
    await visitor.see('of 0:20.0', '.time');
    await visitor.browser.press('End');
    await visitor.click('door', { within: '.node' });
    await visitor.see(/the door is there.*Machine door: leaf › closed, light › off.*floor: 3/, '.pod-log');
    await visitor.see('leaf.closed', '.machine svg');
    await takePictures('node-program');
  });

  visit('a moment of a live cluster has the same text if the page is opened early, late, or goes back', async () => {
    const url = await project.serve(up);
    const crash = 'fault crash node-2 --forever';
    const step = (seconds: number) => `cluster step --for ${seconds}s`;
    for (const command of [step(15), crash, step(70), 'fault heal --all', step(20), crash, step(35)])
      project.run(command);
    await visitor.visit(url);
    await visitor.click('talker', { within: '.node' });
    await visitor.see(/node-2 is dead and still counts as Ready for (\d|1\d|20) s/, '.headline');
    await visitor.see('Statechart', '.panel');
    // Only the messages of an actor are followed from its selection on.
    const parts = 'output, .top, .stage, .details > section:not(:last-child, .break-it)';
    const atOnce = await visitor.see(/line \d+/, parts);
    const laterMs = parseTime(await visitor.read('output'))! + 30_000;
    project.run(step(30));
    await visitor.see(formatTime(laterMs), 'output');
    await visitor.see('node-2 is dead; its pods will be replaced in 4 min', '.headline');
    const early = await visitor.see(`line ${Number(/.*line (\d+)/.exec(atOnce)![1]) + 15}`, parts);
    await visitor.visit(url);
    await visitor.see(/node-2 NotReady.*node-2 Ready.*node-2 NotReady/, '.happened');
    await visitor.click('talker', { within: '.node' });
    await visitor.see(early, parts);
    for (let second = 0; second < 30; second++) await visitor.browser.press('ArrowLeft');
    await visitor.see(atOnce, parts);
  });

  visit('the controls of a live cluster do only what they say, and an old token is called wrong', async () => {
    const url = await project.serve(up);
    for (const command of ['cluster step --for 15s', 'fault crash node-2 --forever']) project.run(command);
    await visitor.visit(url);
    await visitor.click('crasher', { within: '.node' });
    await visitor.see(/Log of setup prepared.*Log of app cannot go on/, '.panel');
    await visitor.fill('Next message', 'raft.vot');
    await visitor.browser.press('Enter');
    await visitor.see('Did you mean raft.vote?', '.time');
    await visitor.fill('Next message', 'raft.vote');
    await visitor.click('Go');
    await visitor.see("It did not come in 10 s of the cluster's time", '.time');
    await visitor.click('node-3', { within: '.node' });
    await visitor.click('Do it now', { count: 2 });
    await visitor.see('End End', '.fault-end');
    expect(await visitor.read('.fault-end')).toBe('End End');
    await takePictures('live');
    await visitor.click('End the fault: crash node-2');
    await visitor.see(/^End$/, '.fault-end');

    await project.interrupt();
    const newUrl = await project.serve(`${up} --page-port ${new URL(url).port}`);
    await visitor.browser.reload();
    await visitor.see('The token in this URL is wrong', '.headline');
    await takePictures('old-token');
    await visitor.browser.goTo(newUrl);
    await visitor.see('3/3', '.sums');
  });

  visit('the panel follows its pod through a reload, and shows a container without power as dead', async () => {
    const url = await project.serve(up);
    project.run('cluster step --for 15s');
    await visitor.visit(url);
    await visitor.click('talker', { within: '.node' });
    await urlWith('pod');
    await visitor.browser.reload();
    await visitor.see('Break it', '.panel');
    await visitor.click('container', { within: '.actor-choice' });
    const [node] = /node-\d/.exec(await visitor.read('.panel dl'))!;
    project.run(`fault crash ${node} --forever`);
    await visitor.see('It is not running, so no state is active', '.panel');
  });

  visit('the site judges an edited story without steps, with a new file and its own question', async () => {
    const server = await FolderServer.start(join(project.folder, 'site'), '/', {});
    onTestFinished(() => server.close());
    await visitor.visit(`${server.url}#story=bad-rollout`);
    await visitor.see('nodes ready', '.sums');
    await visitor.click('Editor');
    await visitor.click('New manifest');
    const spec = { containers: [{ name: 'app', image: 'nginx' }] };
    const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'added', labels: { app: 'added' } }, spec };
    await visitor.fill('new.yaml', JSON.stringify(pod), '.file');
    await visitor.click('bad-rollout.yaml', { within: '.editor' });
    const claims = [{ pods: { matching: 'app=added', ready: true, count: 99 } }];
    const story = { name: 'mine', question: 'Are there 99?', manifests: 'new.yaml', expect: claims };
    // The middle of this long text is out of sight, so it cannot be clicked.
    await (visitor.browser as Firefox).evaluate(`document.querySelector('.file:not([hidden]) textarea').focus()`);
    await visitor.browser.selectAll();
    await visitor.browser.type(JSON.stringify(story));
    await visitor.click('Run', { within: '.editor' });
    await visitor.see(/The story failed.*Are there 99\?/, '.story-outcome');
  });

  visit('the site plays an edited manifest, and a link keeps what was done after its moment', async () => {
    const server = await FolderServer.start(join(project.folder, 'site'), '/', {});
    onTestFinished(() => server.close());
    await visitor.visit(server.url);
    await visitor.see('Up and running');
    await takePictures('start');
    await visitor.click('guestbook');
    await visitor.click('Editor');
    await visitor.click('frontend.yaml', { within: '.editor' });
    const manifest = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'edited' } };
    const spec = { containers: [{ name: 'app', image: 'nginx' }] };
    await visitor.fill('frontend.yaml', JSON.stringify({ ...manifest, spec }), '.file');
    await visitor.click('Run', { within: '.editor' });
    await visitor.see('edited', '.node');
    await visitor.click('Close the editor');
    await takePictures('site');

    await visitor.see('6/6', '.sums');
    await visitor.click('Terminal');
    for (const pod of ['first', 'second']) {
      await visitor.fill('Command', `kubectl run ${pod} --image=nginx`);
      await visitor.browser.press('Enter');
      await visitor.see(`started ${pod}`, '.happened');
    }
    await visitor.click('Pause');
    await visitor.click('started first');
    await visitor.click('Share');
    await visitor.visit(await visitor.see('http', '.share input'));
    await visitor.see('first', '.node');
    await visitor.browser.reload();
    await visitor.see('first', '.node');
    await visitor.click('Play');
    await visitor.see('second', '.node');
  });
});
