/** Tests of stories that define kinds of their own, and use them. */

import { describe, expect, test } from 'vitest';
import { cluster } from '../../cli/testing/world/cluster.ts';
import { runOnce } from '../../lab/runs/trial/run-once.ts';
import { InputError } from '../../protocol/text/input-error.ts';
import { parseStory } from '../../story/parse-story.ts';
import { playSmall, smallStory } from '../../story/testing/small-stories.ts';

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

describe('steps and conditions', () => {
  const group = 'tea-house.example.com';
  const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
  const additionalPrinterColumns = [{ name: 'Litres', type: 'integer', jsonPath: '.spec.litres' }];
  const kettles = {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: `kettles.${group}` },
    spec: {
      group,
      scope: 'Namespaced',
      names: { kind: 'Kettle', plural: 'kettles', shortNames: ['kt'] },
      versions: [{ name: 'v1', served: true, storage: true, schema, additionalPrinterColumns }],
    },
  };
  const kettle = {
    apiVersion: `${group}/v1`,
    kind: 'Kettle',
    metadata: { name: 'a' },
    spec: { litres: 1, cups: [1, 2] },
  };
  const fields = { cluster: { nodes: 1 }, manifests: [kettles, kettle] };
  const readiness = (status: string) => ({ status: { 'kt/a': { conditions: [{ type: 'Ready', status }] } } });

  test('take a kind that an earlier step defines, in a test too', () => {
    const world = cluster({ nodes: 1 });
    world.apply([kettles, kettle]);
    world.do({ patch: { 'Kettle.tea-house/a': { spec: { litres: 2, cups: [3] } } } });
    expect(world.find('kt/a')).toMatchObject({ spec: { litres: 2, cups: [3] } });
    expect(world.show('kettle')).toMatch(/NAME +LITRES\na +2/);
    world.do({ delete: `kettles.${group}/a` });
    expect(world.get('kettles')).toEqual([]);
  });

  test.each([
    [[], 'kettle/a has no condition Ready'],
    [[readiness('False')], 'kettle/a has Ready=False'],
    [[readiness('True')], '1 object is ready'],
    [[readiness('True'), { delete: 'kt/a' }], 'kettle/a does not exist'],
  ])('ready goes by the condition Ready: %j', (story, seen) => {
    expect(playSmall({ ...fields, story, expect: [{ ready: 'kettle/a' }] }).verdicts[0]?.seen).toBe(seen);
  });

  test('an object that does not exist is not ready, whatever its kind', () => {
    expect(playSmall({ ...fields, expect: [{ ready: 'configmap/none' }] }).passed).toBe(false);
  });

  test('a fault selects the requests for a custom kind, and no others', () => {
    const story = [
      { refuse: { resource: 'kt', error: 409 } },
      { label: { 'node/node-1': { disk: 'ssd' } } },
      { patch: { 'kt/a': { spec: { litres: 2 } } }, refused: 'Conflict' },
    ];
    expect(playSmall({ ...fields, story, expect: [{ messages: { about: 'kt/a' } }] }).passed).toBe(true);
  });

  test.each([
    [{ delete: 'ketles/a' }, 'did you mean "kettles"?'],
    [{ delete: 'teapots/a' }, 'add its CustomResourceDefinition'],
    [{ scale: { 'kt/a': 2 } }, 'have no scale subresource'],
    [{ status: { 'cm/a': { ready: true } } }, 'configmaps have no status subresource'],
  ])('%j is refused before the run', (step, words) => {
    expect(() => smallStory({ ...fields, story: [step] })).toThrow(words);
  });

  test('a kind that nothing has defined by its step stops the run', () => {
    const story = [{ delete: 'teapots.example.org/a' }];
    expect(() => playSmall({ ...fields, story })).toThrow(`doesn't have a resource type "teapots.example.org"`);
  });
});
