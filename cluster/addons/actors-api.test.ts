/** The reference of `troupe/actors` against its exports. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import * as actorsApi from './actors-api.ts';

const read = (path: string) => readFileSync(join(import.meta.dirname, path), 'utf8');

test('the reference names every export', () => {
  const lists = [...read('actors-api.ts').matchAll(/^export (?:type )?\{([^}]*)\}/gm)];
  const listed = lists.flatMap(([, names = '']) => names.split(',').flatMap((one) => /\w+$/.exec(one.trim()) ?? []));
  const members = Object.entries({ api: actorsApi.api, workQueue: actorsApi.workQueue, flag: actorsApi.flag }).flatMap(
    ([name, group]) => Object.keys(group).map((member) => `${name}.${member}`),
  );
  const page = read('../../docs/reference/addons.md') + read('../../docs/reference/simulated-programs.md');
  const names = [...listed, ...Object.keys(actorsApi), ...members];
  expect(names).toContain('InformerSynced');
  expect(names.filter((name) => !new RegExp(`\`${name}\\b`).test(page))).toEqual([]);
});
