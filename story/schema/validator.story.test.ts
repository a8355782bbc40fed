/** The validator of stories: it finds what Ajv finds. */

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Ajv } from 'ajv';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { storyRandom } from '../play/story-random.ts';
import { storySchema } from './story.ts';
import { violationsIn } from './validator.ts';

const folder = join(import.meta.dirname, '../../experiments');
const stories = readdirSync(folder)
  .filter((name) => name.endsWith('.yaml'))
  .map((name) => parse(readFileSync(join(folder, name), 'utf8')) as object);
const ajv = new Ajv({ allErrors: true, allowUnionTypes: true, inlineRefs: false, code: { optimize: false } });
const validate = ajv.compile(storySchema);

/** Returns what Ajv finds, as `path rule field`. */
function foundByAjv(story: unknown): string[] {
  validate(story);
  return (validate.errors ?? [])
    .map(({ instancePath, keyword, params }) =>
      [instancePath, keyword, params.additionalProperty ?? params.missingProperty ?? ''].join(' '),
    )
    .sort();
}

const found = (story: unknown) =>
  violationsIn(story)
    .map(({ path, rule, field = '' }) =>
      [path.map((step) => `/${String(step).replaceAll('/', '~1')}`).join(''), rule, field].join(' '),
    )
    .sort();

const wrongValues = [null, true, '', 'x', '5s', -1, 0.5, 10 ** 9, [], ['x'], [{}], {}, { x: 1 }, { node: 'node-1' }];

/** Changes a random value in a story, or adds a field. */
function damage(story: unknown, random: () => number): unknown {
  const pick = <T>(list: readonly T[]) => list[Math.floor(random() * list.length)] as T;
  if (typeof story !== 'object' || story === null || random() < 0.1) return pick(wrongValues);
  const key = pick([...Object.keys(story), ...(random() < 0.2 ? ['unknown'] : [])]);
  if (key === undefined) return pick(wrongValues);
  const changed = damage((story as Record<string, unknown>)[key], random);
  return Array.isArray(story) ? story.with(Number(key) || 0, changed) : { ...story, [key]: changed };
}

test('all shipped stories are right', () => {
  expect(stories.flatMap((story) => found(story))).toEqual([]);
});

test('it finds what Ajv finds, in thousands of damaged stories', () => {
  const random = storyRandom('damage');
  const kinds = new Set<string>();
  for (let i = 0; i < 4000; i++) {
    const story = damage(stories[i % stories.length], random);
    const all = found(story);
    expect(all).toEqual(foundByAjv(story));
    for (const one of all) kinds.add(one.split(' ')[1] ?? '');
  }
  expect(kinds.size).toBeGreaterThan(7);
});
