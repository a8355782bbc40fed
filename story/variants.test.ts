import { expect, test } from 'vitest';
import { InputError } from '../protocol/text/input-error.ts';
import { parseStory } from './parse-story.ts';
import { choiceOf } from './variant-choice.ts';

const story = `name: a
variants:
  fixed:
    set:
      cluster.nodes: 5
      story[0]: null
      story[1].say: now
      deployment/web.spec.replicas: 2
      deployment/web.spec.minReadySeconds: null
manifests:
  - apiVersion: apps/v1
    kind: Deployment
    metadata: {name: web}
    spec:
      replicas: 3
      minReadySeconds: 9
      selector: {matchLabels: {app: web}}
      template: {metadata: {labels: {app: web}}, spec: {containers: [{name: web, image: nginx}]}}
story:
  - {after: 1s, say: one}
  - {after: 2s, say: two}
`;

/** Returns the story as it is played, or the mistakes in it. */
function read(text: string, ...set: string[]) {
  try {
    const { story, manifests } = parseStory(text, { file: 'a.yaml', folder: '' }, { set });
    return { ...story, deployment: (manifests.first[0]?.object as { spec?: object } | undefined)?.spec };
  } catch (error) {
    if (error instanceof InputError) return error.message.split('\n');
    throw error;
  }
}

test('a variant sets and removes fields of the story and of objects', () => {
  expect(read(story)).toMatchObject({ story: [{ say: 'one' }, { say: 'two' }], deployment: { replicas: 3 } });
  const fixed = read(story, choiceOf('fixed'));
  expect(fixed).toMatchObject({ cluster: { nodes: 5 }, story: [{ after: '2s', say: 'now' }] });
  expect(fixed).toMatchObject({ deployment: { replicas: 2 } });
  expect(fixed).not.toHaveProperty('deployment.minReadySeconds');
});

test('options change what the variant has set, wherever they stand', () => {
  const set = ['cluster.nodes=7', choiceOf('fixed'), 'deployment/web.spec.replicas=4'];
  expect(read(story, ...set)).toMatchObject({ cluster: { nodes: 7 }, deployment: { replicas: 4 } });
  expect(read(story, choiceOf('original'))).toEqual(read(story));
});

test('an unknown variant gets the list of those that there are', () => {
  expect(read(story, choiceOf('fixd'))).toEqual([
    '--variant fixd: a.yaml has no variant "fixd"',
    '    fix: did you mean "fixed"? its variants are fixed',
  ]);
  expect(read('name: a\n', choiceOf('fixed'))).toEqual([
    '--variant fixed: a.yaml has no variant "fixed"',
    expect.stringMatching(/^ {4}fix: omit --variant, or add/),
  ]);
});

test('every variant is checked, whichever is played, and its mistakes are at its lines', () => {
  const withLine = (line: string) => read(story.replace('cluster.nodes: 5', line));
  expect(withLine('deployment/wbe.spec.replicas: 5')).toEqual([
    'a.yaml:5:7: no manifest defines "deployment/wbe"',
    '    fix: did you mean "deployment/web"?',
  ]);
  expect(withLine('cluster.nods: 5')).toEqual([
    'a.yaml:5:7: cluster.nods: there is no such field',
    '    fix: did you mean "nodes"?',
  ]);
  expect(withLine('story[7].say: a')).toEqual([
    'a.yaml:5:7: story[7].say: story has no item 7',
    '    fix: the next free index is story[2]',
  ]);
  expect(withLine('deployment/web.spec.template.spec.containers[0].image: null')).toEqual([
    expect.stringMatching(/^a\.yaml:5:7: .*image/),
    expect.stringMatching(/^ {4}fix: /),
  ]);
  expect(withLine('cluster.zones: null')).toEqual([
    'a.yaml:5:7: cluster.zones: there is no such field to remove',
    expect.stringMatching(/^ {4}fix: /),
  ]);
  expect(withLine('name: null')).toEqual(['a.yaml:5:7: "name" is missing', '    fix: set it instead of removing it']);
  expect(read('name: a\nvariants: {original: {set: {seed: 2}}}\n')).toEqual([
    'a.yaml:2:12: variants.original: this name is reserved for the unmodified story',
    '    fix: choose another',
  ]);
});

test('null removes a field, except where a step has null as a value', () => {
  const steps = `name: a
story:
  - at: {written: pod/web, field: spec.nodeName, value: node-1}
    patch: {deployment/web: {spec: {replicas: 2}}}
`;
  expect(read(steps, 'story[0].at.value=null', 'story[0].patch[deployment/web].spec.replicas=null')).toMatchObject({
    story: [{ at: { value: null }, patch: { 'deployment/web': { spec: { replicas: null } } } }],
  });
  expect(read(steps, 'story[0].at.field=null')).not.toHaveProperty('story[0].at.field');
});

const withAliases = `name: a
manifests: &all
  - {apiVersion: v1, kind: ConfigMap, metadata: {name: a}, data: &data {x: one, z: two}}
story:
  - &again {after: 1s, apply: *all}
  - apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: b}, data: *data}
  - {<<: *again, after: 2s}
`;

/** Returns the data of the ConfigMaps that are applied first, and by each step. */
function appliedData(...set: string[]) {
  const { story, manifests } = parseStory(withAliases, { file: 'a.yaml', folder: '' }, { set });
  const applied = [manifests.first, ...(story.story ?? []).map((step) => manifests.applied.get(step) ?? [])];
  return applied.map((all) => all.map(({ object }) => (object as { data?: object }).data));
}

// Regression: such a step applied nothing, and did not say so.
test('a step applies the objects that an alias or a merge gives it', () => {
  expect(appliedData()).toEqual(Array(4).fill([{ x: 'one', z: 'two' }]));
});

test('a change behind an alias or a merge stays there, and one at an anchor holds for its aliases', () => {
  const both = [{ x: 'one', z: 'two' }];
  expect(appliedData('story[1].apply.data.x=null')).toEqual([both, both, [{ z: 'two' }], both]);
  expect(appliedData('story[2].apply[0].data.x=null')).toEqual([both, both, both, [{ z: 'two' }]]);
  expect(appliedData('story[0].apply[0].data.x=null')).toEqual([both, [{ z: 'two' }], both, [{ z: 'two' }]]);
  expect(appliedData('manifests[0].data.x=null')).toEqual(Array(4).fill([{ z: 'two' }]));
});
