/** Goal: Troupe sees the exceptions, timers and statecharts of the real Node.js in an image, and the program is none the wiser. */

import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import type { AppContainerState } from '../../actors/node/container/app/state.ts';
import { ObservedActors } from '../../cluster/addons/observed-actors.ts';
import { keptOf, SavedState } from '../../engine/saved-state.ts';
import { parseStory } from '../../story/parse-story.ts';
import { playStory } from '../../story/play/play-story.ts';
import { silentReporter } from '../../story/play/run-reporter.ts';
import { hasImages } from './images/has-images.ts';
import { testImage } from './images/test-images.ts';
import { LinuxPods } from './pod.ts';

const script = '/usr/local/bin/cases.mjs';
const realScript = join(import.meta.dirname, 'images', 'node', 'cases.mjs');
const nodePods = () => new LinuxPods({}, testImage('node'));

/** Follows the contexts of the machine `counter`, as a claim sees them whenever it is checked. */
function followCounters({ cluster }: LinuxPods) {
  const actors = new ObservedActors(cluster.engine, []);
  const look = () => actors.of('counter').map(({ address, value, context }) => [address, value, context]);
  const seen: string[] = [];
  actors.follow(() => seen.at(-1) !== JSON.stringify(look()) && seen.push(JSON.stringify(look())));
  return { actors, seen, look };
}

describe.skipIf(!hasImages)('the real Node.js', { timeout: 180_000 }, () => {
  test.each([
    ['throws', 1, ['uncaught RangeError: too many orders']],
    ['rejects', 1, ['uncaught RangeError: too many orders']],
    ['handles', 0, []],
    ['exits', 3, []],
  ])('has crashed or not if it %s', (name, code, crashes) => {
    using pods = nodePods();
    const stacks: string[] = [];
    pods.cluster.engine.record({
      reported: (_, evidence) => evidence.type === 'program.panicked' && stacks.push(evidence.stack[0] ?? ''),
    });
    expect([pods.run(`node ${script} ${name}`).code, pods.crashes, pods.omissions]).toEqual([code, crashes, []]);
    expect(stacks).toEqual(crashes.map(() => expect.stringMatching(/explode.* \(cases.mjs:\d+\)/)));
  });

  test.each([
    ['node --permission --print 1', 'with --permission'],
    ['NODE_OPTIONS=--permission node --print 1', 'with --permission'],
    ["echo 'console.log(1)' | node", 'without arguments'],
  ])('runs as %s, and the run says that it is not watched', (command, why) => {
    using pods = nodePods();
    expect([pods.run(command).log, pods.omissions]).toEqual([['1'], [expect.stringContaining(`Node.js ${why}`)]]);
  });

  test('may throw in a probe', () => {
    using pods = nodePods();
    const readinessProbe = { exec: { command: ['node', script, 'throws'] }, periodSeconds: 2 };
    expect([pods.run('sleep 3', { readinessProbe }).code, pods.crashes]).toEqual([0, []]);
  });

  test('has its own arguments, and the folder that its image names but lacks', () => {
    using pods = nodePods();
    expect(pods.run(`pwd; node --no-warnings ${script} arguments`).log).toEqual([
      '/app',
      JSON.stringify([['--no-warnings'], ['node', '--no-warnings', script, 'arguments', '']]),
    ]);
  });

  test('ends as it would, although its statecharts are watched', () => {
    using pods = nodePods();
    expect(pods.run(`node ${script} ends`)).toMatchObject({ code: 0, log: ['once'] });
  });

  test('shows its timers, and a change in place before it waits, also after a checkpoint', () => {
    using pods = nodePods();
    const { engine } = pods.cluster;
    const { actors, look } = followCounters(pods);
    pods.start(`node ${script} changes`);
    engine.runUntil(() => look().length > 0, { withinMs: 30_000 });
    engine.runFor(6000);
    const saved = new SavedState([engine, keptOf(engine), actors]);
    for (let round = 0; round < 2; round++) {
      expect(look()).toEqual([['run-1/counter', 'idle', { items: ['in place'] }]]);
      engine.runFor(6000);
      expect(look()).toEqual([['run-1/counter', 'busy', { items: ['in place', Buffer.from('ab')] }]]);
      if (round === 0) saved.restore();
    }
    saved.release();
    const { programs = {} } = engine.selfOf(engine.actors('>').find((one) => /\.container\.main/.test(one)) ?? '')
      .state as AppContainerState;
    expect(Object.values(programs)).toContainEqual(expect.objectContaining({ timersMs: [5000, 42_000] }));
  });

  test('shows the actors of its children and its workers, until those end', () => {
    using pods = nodePods();
    const { seen } = followCounters(pods);
    pods.start(`node ${script} family`);
    pods.cluster.engine.runFor(30_000);
    const [parent, child, worker] = [
      ['run-1/counter', 'idle', { who: 'parent' }],
      ['run-1/2:counter', 'idle', { who: 'child' }],
      ['run-1/3:counter', 'idle', { who: 'worker' }],
    ];
    const expected = [[parent], [child, parent], [child, worker, parent], [worker, parent], [parent]];
    expect(seen.map((one) => JSON.parse(one))).toEqual(expected);
  });

  describe('that computes', () => {
    /** So many rounds of its loop take this machine about 3 s. */
    let count = 0;
    beforeAll(() => {
      const sample = 1e7;
      count = Math.round((3e6 * sample) / Number(execFileSync(process.execPath, [realScript, 'times', `${sample}`])));
    });

    function play(parts: number, measuresComputing: boolean) {
      const livenessProbe = { httpGet: { port: 8080 }, initialDelaySeconds: 2, periodSeconds: 1, failureThreshold: 1 };
      const container = {
        name: 'app',
        image: 'node',
        command: ['node', script, 'computes', `${count}`, `${parts}`],
        livenessProbe,
      };
      const story = {
        name: 'a busy server',
        cluster: { nodes: 1, images: [{ image: 'node', workload: { linux: testImage('node') } }] },
        manifests: [{ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'app' }, spec: { containers: [container] } }],
        end: '20s',
        expect: [{ event: { reason: 'Unhealthy', count: 0 } }],
      };
      const prepared = parseStory(JSON.stringify(story), { file: 'story.yaml', folder: '.' });
      const { passed, fingerprint, assumptions } = playStory(prepared, silentReporter, undefined, undefined, {
        measuresComputing,
      });
      return { passed, fingerprint, computing: assumptions.find(({ name }) => name === 'computing') };
    }

    test('for longer than its liveness probe allows is named, if the run measures that', () => {
      const measured = play(1, true);
      expect(measured.computing).toMatchObject({
        text: expect.stringMatching(/node in the container app has really computed for [\d.]+ s .* gives up after 1 s/),
        effect: expect.stringContaining('may be restarted'),
      });
      expect(play(1, false)).toEqual({ passed: true, fingerprint: measured.fingerprint, computing: undefined });
    });

    test('as much in parts is not named', () => {
      expect(play(200, true)).toMatchObject({ passed: true, computing: undefined });
    });
  });
});
