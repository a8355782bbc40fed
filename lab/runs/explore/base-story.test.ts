/** A search used to drop all expectations about traffic, and so passed workloads that were ready but served nobody. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import type { StoryAction } from '../../../story/format/step.ts';
import { playStory } from '../../../story/play/play-story.ts';
import { silentReporter } from '../../../story/play/run-reporter.ts';
import { workload } from '../../../story/testing/small-stories.ts';
import { runTrial } from '../trial/run-trial.ts';
import { checkSubjects, loadBaseStory, scriptOf } from './base-story.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-base-story-'));
afterAll(() => rmSync(folder, { recursive: true }));

function baseStoryWith(conditions: readonly object[]) {
  const story = {
    name: 'web',
    cluster: { nodes: 1 },
    manifests: workload('web'),
    traffic: [
      { name: 'visitors', to: 'http://web', rate: '2/s' },
      { name: 'early', to: 'http://web', rate: '1/s', until: '10s' },
    ],
    expect: conditions.map((traffic) => ({ traffic })),
  };
  writeFileSync(join(folder, 'story.yaml'), JSON.stringify(story));
  return loadBaseStory([join(folder, 'story.yaml')]);
}

test('requests may fail during a fault, but not for ever', () => {
  const world = baseStoryWith([{ of: 'visitors', success: '>= 99%' }]);
  const passes = (act: StoryAction) =>
    playStory(scriptOf(world, { schedule: [{ atMs: 12_000, act }], seed: 1 }), silentReporter).passed;
  expect(passes({ crash: { pod: { matching: 'app=web' } } })).toBe(true);
  expect(passes({ delete: 'service/web' })).toBe(false);
});

test("expectations about the story's own faults, or about traffic that ends, are left out", () => {
  const conditions = [
    { success: '< 90%' },
    { failed: '>= 1' },
    { during: 'fault', success: '>= 50%' },
    { of: 'early', failed: 0 },
  ];
  expect(baseStoryWith(conditions)).toMatchObject({
    expect: [],
    leftOut: ['< 90%', 'at least 1', 'during the fault', 'early'].map((words) => expect.stringContaining(words)),
  });
});

test.each<[string, object, boolean]>([
  ['is refused', {}, true],
  ['is searched if the story accepts that', { assume: ['no-subject'] }, false],
  ['is searched if a step brings the subject', { story: [{ apply: workload('wbe') }], end: '20s' }, false],
  ['is refused if no step does', { story: [{ apply: workload('other') }], end: '20s' }, true],
])('a claim without its subject %s', (_, fields, isRefused) => {
  const always = [{ pods: { matching: 'app=wbe', status: 'Error', count: 0 } }];
  const story = { name: 'web', cluster: { nodes: 1 }, manifests: workload('web'), always, ...fields };
  writeFileSync(join(folder, 'story.yaml'), JSON.stringify(story));
  const world = loadBaseStory([join(folder, 'story.yaml')]);
  const calm = runTrial(scriptOf(world, { schedule: [], seed: 1 }));
  // Otherwise it would be a finding of each run.
  expect(calm).toMatchObject({ passed: true, warnings: [{ name: 'no-subject' }] });
  const check = expect(() => checkSubjects(world, calm));
  if (isRefused) check.toThrow('checked nothing: there never was a pod with app=wbe');
  else check.not.toThrow();
});

const [idle, idleService] = workload('idle', { replicas: 0 });

test.each<[string, object, string[]]>([
  ['a pod that a step applies', { story: [{ apply: workload('check', { kind: 'Pod' }) }] }, ['Pod/check never ran']],
  ['a workload that a step starts', { story: [{ scale: { 'deploy/idle': 1 } }] }, ['Deployment/idle never ran']],
  ['no rollout', { story: [{ apply: workload('web', { replicas: 2 }) }] }, []],
  ['the only expectation', { expect: [{ event: { reason: 'Pulled' } }] }, ['the search ignores the only expectation']],
  ['not one of two', { expect: [{ event: { reason: 'Pulled' } }, { ready: 'all' }] }, []],
])('a search has dropped %s', (_, fields, texts) => {
  const story = { name: 'web', cluster: { nodes: 1 }, manifests: [...workload('web'), idle, idleService], ...fields };
  writeFileSync(join(folder, 'story.yaml'), JSON.stringify(story));
  const { dropped } = loadBaseStory([join(folder, 'story.yaml')]);
  expect(dropped.map(({ text }) => text)).toEqual(texts.map((text) => expect.stringContaining(text)));
});
