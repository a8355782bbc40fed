/** A strict story used to pass beside a warning that it had checked nothing. */

import { expect, test } from 'vitest';
import { playSmall, smallStory } from '../testing/small-stories.ts';
import { ClusterInvariants, withoutInvariants } from './cluster-invariants.ts';
import { playStory } from './play-story.ts';
import { silentReporter } from './run-reporter.ts';
import { withStrictVerdict } from './strict-verdict.ts';

const frame = { cluster: { nodes: 1 }, strict: true };
const typo = { expect: [{ pods: { matching: 'app=wbe', count: 0 } }] };

function run(fields: object) {
  const prepared = smallStory({ ...frame, ...fields });
  const invariants = new ClusterInvariants(prepared.story);
  return invariants.addResults(playStory(prepared, silentReporter, invariants));
}

test('a claim that has checked nothing fails a strict story, unless it accepts that', () => {
  const { passed, verdicts } = run(typo);
  expect([passed, verdicts.at(-1)?.seen]).toEqual([false, 'not in "assume": unchecked']);
  expect(run({ ...typo, assume: ['unchecked'] }).passed).toBe(true);
});

test('so does a run without invariants', () => {
  const fields = { ...frame, ...typo };
  expect(withoutInvariants(playSmall(fields), smallStory(fields).story).passed).toBe(false);
});

test('so does a live run whose verdict may be wrong, and a fault without effect', () => {
  const { story } = smallStory(frame);
  const outcome = playSmall(frame);
  const liveWith = (name: string) => ({ hosts: [], speed: 1, lagMs: 0, caveats: [{ name, text: '' }] }) as never;
  expect(withStrictVerdict({ ...outcome, live: liveWith('lag') }, story).passed).toBe(false);
  expect(withStrictVerdict({ ...outcome, live: liveWith('invariants') }, story).passed).toBe(true);
  expect(withStrictVerdict({ ...outcome, faults: [{ touched: 0 } as never] }, story).passed).toBe(false);
});
