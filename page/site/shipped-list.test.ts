/** Tests of what the site says about the experiments. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { outageNames, packageFolder } from '../../story/shipped-experiments.ts';
import { shippedExperiments } from './shipped-list.ts';

test('each experiment has a theme and a question, which are those of the docs', () => {
  const index = readFileSync(join(packageFolder, 'docs', 'examples', 'experiments', 'README.md'), 'utf8');
  const themes = index.split(/^\| \*\*/m);
  for (const { name, theme, question } of shippedExperiments().stories) {
    // The gallery is made from the outages themselves.
    if (outageNames().includes(name)) continue;
    const rows = themes.find((one) => one.startsWith(`${theme}**`)) ?? '';
    expect(rows, `docs/examples/experiments/README.md has ${name} below "${theme}"`).toContain(`| [${name}]`);
    expect(rows, `docs/examples/experiments/README.md has the question of ${name}`).toContain(`| ${question}`);
  }
});

test('an experiment has the files that it names', () => {
  const { stories, files } = shippedExperiments();
  const named = Object.fromEntries(stories.map((story) => [story.name, story.files]));
  expect(named.guestbook).toEqual(['manifests/guestbook/frontend.yaml', 'manifests/guestbook/redis.yaml']);
  expect(files['manifests/guestbook/redis.yaml']).toContain('redis-leader');
  expect(named['no-room']).toEqual([]);
});
