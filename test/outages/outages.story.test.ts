/** The published outages: each fails as it is written and passes with its fix, and the gallery shows these runs. */

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { drawSvg } from '../../lab/runs/figures/figures.ts';
import { outageThemes, type ShippedOutage, shippedOutages } from '../../lab/runs/outages/shipped-outages.ts';
import { loadStory } from '../../story/load-story.ts';
import { describeImpact } from '../../story/report/impact-sentence.ts';
import { experimentNames, packageFolder } from '../../story/shipped-experiments.ts';
import { fixedVariant, originalVariant } from '../../story/variant-choice.ts';
import { playsAllCases, sample } from '../sample.ts';
import { galleryPage } from './gallery-page.ts';
import { outageFigure } from './outage-figure.ts';
import { type PlayedOutage, playVariant } from './played-outage.ts';

const docs = join(packageFolder, 'docs', 'examples');
const outages = shippedOutages();
const played = new Map<string, readonly [published: PlayedOutage, fixed: PlayedOutage]>();

/** Plays an outage without and with its fix, once for all tests. */
function play({ file }: ShippedOutage): readonly [published: PlayedOutage, fixed: PlayedOutage] {
  const runs = played.get(file) ?? [playVariant(file, originalVariant), playVariant(file, fixedVariant)];
  played.set(file, runs);
  return runs;
}

describe.each(outages)('$name', ({ name, file, story }) => {
  test('is short, has no warnings, and says where it is from and what its variants change', () => {
    const { length } = readFileSync(file, 'utf8').trimEnd().split('\n');
    expect(length).toBeGreaterThanOrEqual(40);
    expect(length).toBeLessThanOrEqual(120);
    expect(loadStory([name]).warnings).toEqual([]);
    expect(outageThemes).toContain(story.theme);
    expect(story.question).toMatch(/^.{10,80}\?$/);
    expect(story.outage).toMatchObject({ source: expect.any(String), cluster: expect.any(String) });
    for (const { about } of Object.values(story.variants)) expect(about).toMatch(/\.$/);
  });
});

describe.each(sample(outages))('$name', (outage) => {
  const { name, story } = outage;

  test('fails as it is written, by its own claims alone, and passes with its fix', () => {
    const [published, fixed] = play(outage).map(({ outcome }) => outcome);
    const whole = { stop: undefined, assumptions: [], invariants: { violations: [] }, impact: expect.any(Object) };
    expect(published).toMatchObject({ ...whole, passed: false });
    expect(fixed?.verdicts.filter(({ holds }) => !holds)).toEqual([]);
    expect(fixed).toMatchObject({ ...whole, passed: true });
    expect(fixed?.impact).not.toEqual(published?.impact);
  });

  test('has the picture of these runs', async () => {
    const svg = drawSvg(outageFigure(name, story, ...play(outage)), `troupe run ${name}`);
    await expect(svg).toMatchFileSnapshot(join(docs, 'outages', `${name}.svg`));
  });
});

// It needs the runs of all outages.
if (playsAllCases())
  test('docs/examples/outages.md tells the stories and these runs', async () => {
    const entries = outages.map((outage) => {
      const [{ outcome, steps }, fixed] = play(outage);
      return { ...outage, steps, impact: describeImpact(outcome.impact!, fixed.outcome.impact) };
    });
    await expect(galleryPage(entries)).toMatchFileSnapshot(join(docs, 'outages.md'));
    expect(
      readdirSync(join(docs, 'outages')).filter((file) => !outages.some(({ name }) => file === `${name}.svg`)),
    ).toEqual([]);
  });

test('no outage has the name of another experiment', () => {
  const names = experimentNames();
  expect(new Set(names).size).toBe(names.length);
});
