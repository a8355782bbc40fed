/** A Node.js program that has crashed, or could not do its work, passes at no entrance. */

import { copyFileSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { captureOutput } from '../../cli/shared/testing/captured-output.ts';
import { cluster, type WorldOptions } from '../../cli/testing/world/cluster.ts';
import { runTroupe } from '../../cli/troupe.ts';
import { junitOf } from '../../lab/runs/trial/junit.ts';
import { runTrial } from '../../lab/runs/trial/run-trial.ts';
import { summarize } from '../../lab/runs/trial/summary.ts';
import { parseStory } from '../../story/parse-story.ts';
import { workload } from '../../story/testing/small-stories.ts';
import { verdictOf } from '../../story/verdict.ts';

const folder = realpathSync(mkdtempSync(join(tmpdir(), 'troupe-verdicts-')));
afterAll(() => rmSync(folder, { recursive: true }));
const script = join(folder, 'main.js');
writeFileSync(join(folder, 'package.json'), '{ "name": "app" }');
writeFileSync(join(folder, '.env'), 'TOKEN=secret');
copyFileSync(join(import.meta.dirname, 'programs/verdicts.cjs'), script);

const images = [{ image: 'app', workload: { node: script } }];

function manifestsOf(way: string): object[] {
  const containers = [{ name: 'app', image: 'app', env: [{ name: 'WAY', value: way }] }];
  return [...workload('db'), { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'app' }, spec: { containers } }];
}

function textOf(way: string, fields: object = {}): string {
  const frame = { name: way, cluster: { nodes: 1, images }, manifests: manifestsOf(way), end: '20s' };
  return JSON.stringify({ ...frame, expect: [{ ready: 'deploy/db' }], ...fields });
}

const storyOf = (way: string, fields?: object) => parseStory(textOf(way, fields), { file: 'story.yaml', folder });

test.each<[string, object, string]>([
  ['logsIn', {}, 'incomplete'],
  ['sendsLine', {}, 'incomplete'],
  ['awaitsGreeting', {}, 'incomplete'],
  ['awaitsGreeting', { assume: ['protocols'] }, 'passed'],
  ['awaitsGreeting', { expect: [{ nodes: { count: 2 } }] }, 'failed'],
  ['lacksDatabase', {}, 'incomplete'],
  ['checksPort', {}, 'passed'],
  ['hasSpareConnection', {}, 'passed'],
  ['readsProc', {}, 'passed'],
  ['readsEnvFile', {}, 'incomplete'],
  ['readsEnvFile', { assume: ['image-files'] }, 'passed'],
  ['usesTls', {}, 'passed'],
  ['throws', {}, 'failed'],
  ['throws', { explore: { allowPanics: ["reading 'id'"] } }, 'passed'],
  ['exits', {}, 'passed'],
  ['idles', { story: [{ at: '17s', crash: { pod: 'app' } }] }, 'passed'],
])('a program that %s, with %j, is %s', (way, fields, verdict) => {
  expect(verdictOf(runTrial(storyOf(way, fields)))).toBe(verdict);
});

test('a crash fails a run without invariants too', () => {
  expect(runTrial(storyOf('throws'), { isWatched: false }).reasons).toMatchObject([{ group: 'no program crashes' }]);
});

test('a lab counts an incomplete seed as neither passed nor failed, and JUnit has it as an error', () => {
  const story = storyOf('logsIn');
  const trials = [runTrial(story)];
  expect(summarize(trials)).toMatchObject({ failed: 0, incomplete: { trials: 1 }, score: { share: 0 } });
  expect(junitOf(story, trials)).toContain('tests="1" failures="0" errors="1"');
});

describe('troupe run', () => {
  const output = captureOutput();

  test('exits with 3, names the cause once, and prints a line that accepts it', async () => {
    const file = join(folder, 'story.yaml');
    writeFileSync(file, textOf('awaitsGreeting', { assume: ['node'] }));
    expect(await runTroupe(['run', file, '--quiet'])).toBe(3);
    expect(output.out.match(/waits for a greeting on port 80/g)).toHaveLength(1);
    const [, accepted] = /^INCOMPLETE .* assume: (.*)$/m.exec(output.out) ?? [];
    expect(accepted).toBe('[node, protocols]');
    expect(await runTroupe(['run', file, '--quiet', '--set', `assume=${accepted}`])).toBe(0);
  });

  test('records a trace in which troupe trace why finds the cause again', async () => {
    const file = join(folder, 'story.yaml');
    const trace = join(folder, 'run.troupe');
    writeFileSync(file, textOf('idles', { expect: [{ pods: { matching: 'app=bd', count: 0 } }] }));
    expect(await runTroupe(['run', file, '--quiet', '--record', trace])).toBe(3);
    output.out = '';
    expect(await runTroupe(['trace', 'why', trace])).toBe(0);
    expect(output.out).toContain('checked nothing: there never was a pod with app=bd');
  });
});

describe('cluster()', () => {
  function worldOf(way: string, options: WorldOptions = {}) {
    const world = cluster({ nodes: 1, images, ...options });
    world.apply(manifestsOf(way));
    world.until({ ready: 'all' });
    return world;
  }

  test('fails the step in which a program crashes, unless it may', () => {
    expect(() => worldOf('throws').runFor('15s')).toThrow(/no program crashes: pod\/app: uncaught TypeError/);
    worldOf('throws', { allowPanics: true }).runFor('15s');
  });

  test('fails an expectation once the run is incomplete, unless it accepts that', () => {
    const check = (options?: WorldOptions) => {
      const world = worldOf('logsIn', options);
      world.runFor('3s');
      world.expect({ ready: 'all' });
      world.end();
    };
    expect(check).toThrow(/incomplete.*protocols.*assume: \['protocols'\]/s);
    check({ assume: ['protocols'] });
  });

  test('fails at its end for a claim or an expectation that checked nothing', () => {
    const world = worldOf('idles', { always: [{ pods: { matching: 'app=wbe', count: 0 } }] });
    world.expect({ pods: { matching: 'app=bd', count: 0 } });
    expect(() => world.end()).toThrow(/never was a pod with app=wbe.*never was a pod with app=bd/s);
  });
});
