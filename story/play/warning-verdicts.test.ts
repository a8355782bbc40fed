/** Which warnings keep a story from passing. */

import { expect, test } from 'vitest';
import { playSmall, smallStory } from '../testing/small-stories.ts';
import { ClusterInvariants, withoutInvariants } from './cluster-invariants.ts';
import { playStory } from './play-story.ts';
import { silentReporter } from './run-reporter.ts';
import { withFinalVerdict } from './warning-verdicts.ts';

const cluster = { nodes: 1 };
const typo = { pods: { matching: 'app=wbe', count: 0 }, say: 'none is left' };

function run(fields: object) {
  const prepared = smallStory({ cluster, ...fields });
  const invariants = new ClusterInvariants(prepared.story);
  return invariants.addResults(playStory(prepared, silentReporter, invariants));
}

test.each(['expect', 'always', 'eventually', 'sometimes'])(
  'a claim under %s is incomplete without its subject',
  (field) => {
    const text = '"none is left" checked nothing: there never was a pod with app=wbe';
    expect(run({ [field]: [typo] })).toMatchObject({
      passed: false,
      incomplete: { causes: [{ text }], assume: ['no-subject'] },
      // It is not shown as a claim that has held.
      verdicts: [],
      sometimes: [],
    });
  },
);

test('so it is in a run without invariants', () => {
  const fields = { cluster, expect: [typo] };
  expect(withoutInvariants(playSmall(fields), smallStory(fields).story).passed).toBe(false);
});

test.each([false, true])('a story that accepts it passes with the warning, with strict: %s', (strict) => {
  const outcome = run({ expect: [typo], assume: ['no-subject'], strict });
  expect(outcome).toMatchObject({ passed: true, warnings: [{ name: 'no-subject' }] });
});

test('a story that fails keeps its own reason as the only one', () => {
  const { verdicts, incomplete } = run({ expect: [typo, { nodes: { count: 2 }, within: '1s' }] });
  expect(incomplete).toBeUndefined();
  expect(verdicts.map(({ holds }) => holds)).toEqual([true, false]);
});

test('a claim whose phase never came is incomplete, and fails a strict story, unless it accepts that', () => {
  const always = [{ nodes: { count: 1 }, during: 'fault' }];
  expect(run({ always })).toMatchObject({ passed: false, incomplete: { assume: ['unchecked'] } });
  const { passed, verdicts } = run({ always, strict: true });
  expect([passed, verdicts.at(-1)?.seen]).toEqual([false, 'not in "assume": unchecked']);
  expect(run({ always, strict: true, assume: ['unchecked'] }).passed).toBe(true);
});

test('so does a live run whose verdict may be wrong, and a fault without effect', () => {
  const frame = { cluster, strict: true };
  const { story } = smallStory(frame);
  const outcome = playSmall(frame);
  const liveWith = (name: string) => ({ hosts: [], speed: 1, lagMs: 0, caveats: [{ name, text: '' }] }) as never;
  expect(withFinalVerdict({ ...outcome, live: liveWith('lag') }, story).passed).toBe(false);
  expect(withFinalVerdict({ ...outcome, live: liveWith('invariants') }, story).passed).toBe(true);
  expect(withFinalVerdict({ ...outcome, faults: [{ touched: 0 } as never] }, story).passed).toBe(false);
});
