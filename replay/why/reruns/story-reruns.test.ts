/** A rerun differs from the recorded run only by what it leaves out. */

import { beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { Engine } from '../../../engine/engine.ts';
import { smallStory, workload } from '../../../story/testing/small-stories.ts';
import { readStory } from '../explain-run.ts';
import type { PlayedRerun } from './reruns.ts';
import { StoryReruns } from './story-reruns.ts';

const anyDelay = Array.from({ length: 50 }, (_, i) => ({ slow: { node: 'node-1', by: `${i + 1}ms` } }));
const story = smallStory({
  cluster: { nodes: 2 },
  manifests: workload('web', { pod: { nodeName: 'node-1' } }),
  story: [
    { at: '12s', random: anyDelay, for: '1s' },
    { at: '14s', crash: 'node-2' },
    { at: '15s', restart: 'node-2' },
    { at: '16s', random: anyDelay },
  ],
  end: '18s',
});
let reruns: StoryReruns;
beforeAll(() => {
  reruns = new StoryReruns(story, readStory(story)!.facts);
});

function without(step: number, player = reruns): PlayedRerun {
  return player.play({ without: player.candidates.filter((one) => one.step === step) }, Infinity)!;
}

function faultsOf({ facts }: PlayedRerun): string[] {
  return facts.events.all.flatMap(({ kind, what }) => (kind === 'fault' && what !== '' ? what : []));
}

test('later steps choose as they did', () => {
  expect(faultsOf(without(1))).toEqual(faultsOf(reruns.recorded).slice(1));
});

test('a restart goes with the crash that it has ended', () => {
  expect(reruns.candidates.map(({ step }) => step)).toEqual([1, 2, 4]);
  expect(faultsOf(without(2))).toEqual(faultsOf(reruns.recorded).toSpliced(1, 1));
});

test('a rerun from a snapshot is the run from the start, and costs only its rest', () => {
  // Without the times of the faults, no snapshot is taken.
  const whole = without(2, new StoryReruns(story, reruns.recorded.facts, []));
  const resumed = without(2);
  expect(resumed.outcome!.fingerprint).toBe(whole.outcome!.fingerprint);
  expect(resumed.cost).toBeLessThan(whole.cost / 2);
});

test('the first run releases what its actors own, such as the processes of Node.js programs', () => {
  const release = vi.spyOn(Engine.prototype, 'release');
  onTestFinished(() => release.mockRestore());
  new StoryReruns(story, reruns.recorded.facts);
  expect(release).toHaveBeenCalledOnce();
});
