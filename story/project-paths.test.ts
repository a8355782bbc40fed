/** A story that is written to another folder names the same files, and keeps the other settings of its project. */

import { expect, test } from 'vitest';
import type { Story } from './format/story.ts';
import { movedProjectOf } from './project-paths.ts';

test.each<[Partial<Story>, Partial<Story>]>([
  [{}, {}],
  [{ compose: 'compose.yaml' }, { compose: { files: ['../compose.yaml'] } }],
  [
    { compose: { files: ['a.yaml', 'b.yaml'], envFile: '.env', execPath: 'bin' } },
    { compose: { files: ['../a.yaml', '../b.yaml'], envFile: '../.env', execPath: '../bin' } },
  ],
  [{ secrets: { one: '.env', two: ['a', 'b'] } }, { secrets: { one: ['../.env'], two: ['../a', '../b'] } }],
  [
    { clients: { node: 'adapter.js', servers: ['db:5432'], count: 5, include: ['data'] } },
    { clients: { node: '../adapter.js', servers: ['db:5432'], count: 5, include: ['data'] } },
  ],
])('%j', (project, moved) => {
  expect(movedProjectOf({ name: 'shop', ...project } as Story, (path) => `../${path}`)).toEqual(moved);
});
