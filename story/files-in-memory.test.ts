/** Manifests and stories from memory: they are read as from a disk. */

import { expect, test } from 'vitest';
import { filesInMemory } from '../cluster/files/files.ts';
import { formatProblem, readManifests } from '../cluster/manifests/manifests.ts';
import type { InputError } from '../protocol/text/input-error.ts';
import { parseStory } from './parse-story.ts';

const configMap = (name: string) => `apiVersion: v1\nkind: ConfigMap\nmetadata: { name: ${name} }\n`;
const files = filesInMemory({
  'shop/manifests/b.yaml': configMap('b'),
  'shop/manifests/a.yml': configMap('a'),
  'shop/manifests/notes.txt': 'no manifest',
  'shop/manifests/later/c.yaml': configMap('c'),
  'shop/changes.jsonl': '',
  'chart/Chart.yaml': 'name: shop\n',
});
const namesIn = (path: string) => readManifests([path], { files }).manifests.map(({ object }) => object.metadata.name);
const problemsOf = (path: string) => readManifests([path], { files }).problems.map(formatProblem);

test('a folder has its manifests in order, without those of its subfolders', () => {
  expect(namesIn('shop/manifests')).toEqual(['a', 'b']);
  expect(namesIn('./shop/manifests/later/')).toEqual(['c']);
});

test('what cannot be read is named, with the fix', () => {
  expect(problemsOf('shop/manifests/d.yaml')).toEqual([
    'shop/manifests/d.yaml: the path "shop/manifests/d.yaml" does not exist\n    fix: did you mean "shop/manifests/b.yaml"?',
  ]);
  expect(problemsOf('chart')[0]).toContain('the folder needs Helm, which does not run in a browser');
});

test('the paths of a story lead to the files that it was given with', () => {
  const place = { file: 'shop.yaml', folder: 'shop', files };
  const story = 'name: a\ncluster: { nodes: 1 }\nmanifests: manifests/a.yml\nstory: [{ apply: manifests/later }]\n';
  const { manifests } = parseStory(story, place);
  expect(manifests.first.map(({ object }) => object.metadata.name)).toEqual(['a']);
  expect([...manifests.applied.values()].flat().map(({ object }) => object.metadata.name)).toEqual(['c']);
  const wrong = () => parseStory(story.replace('a.yml', 'x.yml'), place);
  expect(wrong).toThrow(
    expect.objectContaining<Partial<InputError>>({
      mistakes: [expect.objectContaining({ file: 'shop/manifests/x.yml', what: expect.stringContaining('not exist') })],
    }),
  );
});
