/** Tests of stories that define kinds of their own, and use them. */

import { expect, test } from 'vitest';
import { InputError } from '../../deploy/input-error.ts';
import { runOnce } from '../trial/run-once.ts';
import { parseStory } from './prepared-story.ts';

const definition = `
  - apiVersion: apiextensions.k8s.io/v1
    kind: CustomResourceDefinition
    metadata: { name: boxes.example.com }
    spec:
      group: example.com
      scope: Namespaced
      names: { plural: boxes, kind: Box }
      versions:
        - name: v1
          served: true
          storage: true
          schema:
            openAPIV3Schema:
              type: object
              properties: { spec: { type: object, properties: { size: { type: integer }, tags: { type: array, items: { type: string } } } } }
`;
const box = (spec: string) => `{ apiVersion: example.com/v1, kind: Box, metadata: { name: a }, spec: ${spec} }`;
const reporter = { begin() {}, line() {}, table() {}, end() {} };

function parse(text: string) {
  return parseStory(`name: boxes\ncluster: { nodes: 1 }\n${text}`, { file: 'story.yaml', folder: '' });
}

test('a story applies custom resources together with their definition, and changes them later', () => {
  const story = parse(`
manifests:${definition}
  - ${box('{ size: 1, tags: [red, big] }')}
story:
  - after: 5s
    apply: ${box('{ size: 2, tags: [blue] }')}
end: 20s
expect:
  - ready: all
  - cel: 'boxes.exists(b, b.spec.size == 2 && b.spec.tags == ["blue"])'
`);
  const { outcome, error } = runOnce(story, reporter);
  expect(error).toBeUndefined();
  expect(outcome?.verdicts.filter(({ holds }) => !holds)).toEqual([]);
  expect(outcome?.stop).toBeUndefined();
});

test.each([
  ['an unknown field', `manifests:${definition}\n  - ${box('{ sice: 1 }')}`, 'unknown field "spec.sice"'],
  ['a value of the wrong type', `manifests:${definition}\n  - ${box('{ size: big }')}`, 'must be of type integer'],
])('%s is refused before the run', (_, text, refusal) => {
  expect(() => parse(text)).toThrow(InputError);
  expect(() => parse(text)).toThrow(refusal);
});

test('a kind without a definition is left out', () => {
  const { first, leftOut } = parse(`manifests:\n  - ${box('{}')}`).manifests;
  expect(first).toEqual([]);
  expect(leftOut.map(({ mistake }) => mistake.fix)).toEqual([
    'add the CustomResourceDefinition for this kind before it',
  ]);
});
