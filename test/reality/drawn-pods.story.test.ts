/** Holds Troupe against what drawn pods have done on real kubelets. */

import { expect, test } from 'vitest';
import { drawPodStory, keptPodSeeds } from './cluster/drawn-pods.ts';
import { describePodFigures, podDifferences, type RealPodFigures, simulatedPodFigures } from './cluster/pod-figures.ts';
import { knownDifferences } from './differences.ts';
import { readMeasured } from './measured.ts';

const measured = readMeasured<RealPodFigures>();

for (const story of keptPodSeeds.map(drawPodStory))
  test(`${story.name}, ${story.about}`, () => {
    const real = measured[story.name];
    if (real === undefined) throw new Error("it was not measured: npm run check:linux -- 'drawn pod' --keep");
    const ours = simulatedPodFigures(story);
    expect(podDifferences(real, ours), `\n${describePodFigures(real, ours)}\n`).toEqual(
      knownDifferences[story.name] ?? [],
    );
  });

test('a long wait may be 25 % off that of any real run', () => {
  const goneAt = (seconds: number) => ({ phase: `Running 0 → gone ${seconds}` });
  expect(podDifferences([goneAt(40)], goneAt(30))).toEqual([]);
  expect(podDifferences([goneAt(40)], goneAt(29))).toEqual(['wait in phase']);
  expect(podDifferences([goneAt(40), goneAt(36)], goneAt(29))).toEqual([]);
});

test('a brief status may be missing, but not a lasting one, nor a brief run of a container', () => {
  const ours = { ready: 'false 0' };
  expect(podDifferences([{ ready: 'false 0 → true 20 → false 21' }], ours)).toEqual([]);
  expect(podDifferences([{ ready: 'false 0 → true 20 → false 25' }], ours)).toEqual(['ready']);
  expect(podDifferences([{ ...ours, web: 'Started 20 → Killing 20' }], ours)).toEqual(['web']);
});
