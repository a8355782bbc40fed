/** A lab's results say what was played, without the values of Secrets. */

import { expect, test } from 'vitest';
import { smallStory } from '../../../story/testing/small-stories.ts';
import { inputDifferences } from '../compare/lab-differences.ts';
import { headerOf, type LabFileHeader } from './results-file.ts';

const secret = { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'db' }, stringData: { password: 'hush' } };
const annotations = { 'kubectl.kubernetes.io/last-applied-configuration': JSON.stringify(secret) };
const headerWith = (fields: object) => headerOf({ script: smallStory(fields), isWatched: false });

test.each<[string, object]>([
  ['a manifest', { manifests: [secret] }],
  ['the annotation of kubectl apply', { manifests: [{ ...secret, metadata: { name: 'db', annotations } }] }],
  ['a step that applies it', { story: [{ apply: secret }] }],
  [
    'a step that patches it',
    { manifests: [secret], story: [{ patch: { 'secret/db': { stringData: { password: 'hush-2' } } } }] },
  ],
])('the results do not have the value of a Secret in %s', (_, fields) => {
  const text = JSON.stringify(headerWith(fields));
  expect(text).toContain('Secret default/db');
  expect(text).not.toContain('hush');
});

test('they have the data of a ConfigMap', () => {
  const settings = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'db' }, data: { pool: '7' } };
  expect(headerWith({ manifests: [settings] }).origin?.inputs?.['ConfigMap default/db']).toMatchObject(settings);
});

test('a comparison with the results of an earlier release shows nothing of a Secret', () => {
  const now = headerWith({ manifests: [secret] });
  const stored = { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'db', namespace: 'default', annotations } };
  const inputs = { ...now.origin?.inputs, 'Secret default/db': stored };
  const earlier = { ...now, story: 'other', origin: { ...now.origin, inputs } } as LabFileHeader;
  expect(inputDifferences(earlier, now).map(({ what }) => what)).toEqual(['the story or its files']);
});
