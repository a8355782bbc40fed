/** Tests of images that a story reads from other files. */

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { parseStory } from './parse-story.ts';
import { loadImages } from './story-images.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-images-'));
const secret = 'apiVersion: v1\nkind: Secret\nmetadata: { name: tls }\n';

beforeAll(() => {
  mkdirSync(join(folder, 'ours', 'objects'), { recursive: true });
  writeFileSync(join(folder, 'ours', 'a.yaml'), '- { image: cart, workload: { startupMs: 900 } }\n');
  writeFileSync(
    join(folder, 'ours', 'b.yaml'),
    'images:\n  - image: keygen\n    workload: { applies: objects/secret.yaml }\n',
  );
  writeFileSync(join(folder, 'ours', 'objects', 'secret.yaml'), secret);
  writeFileSync(join(folder, 'wrong.yaml'), '- { image: cart, workload: { startMs: 900 } }\n');
  writeFileSync(join(folder, 'empty.yaml'), '- { image: cart, workload: { applies: { kind: Secret } } }\n');
});
afterAll(() => rmSync(folder, { recursive: true }));

test('a story names folders with images, whose paths count from their own file', () => {
  const text = 'name: a\ncluster:\n  images: [ours, { image: web }]\n';
  const { story, warnings } = parseStory(text, { file: 'a.yaml', folder });
  expect(story.cluster?.images).toEqual([
    { image: 'web' },
    { image: 'cart', workload: { startupMs: 900 } },
    { image: 'keygen', workload: { applies: [{ apiVersion: 'v1', kind: 'Secret', metadata: { name: 'tls' } }] } },
  ]);
  // A shared file may have images that this story does not use.
  expect(warnings.map(({ what }) => what)).toEqual(['no container uses "web"']);
});

test.each([
  ['wrong.yaml', /wrong\.yaml: cluster\.images\[0\]\.workload\.startMs: there is no such field\n.*"startupMs"/],
  ['empty.yaml', /is not an API object\n.*write its apiVersion, kind and metadata\.name/],
  ['nowhere.yaml', /the path ".*nowhere\.yaml" does not exist/],
])('a mistake in %s is reported with its file', (file, message) => {
  expect(() => loadImages([join(folder, file)])).toThrow(message);
});
