import { expect, test } from 'vitest';
import { InputError } from '../protocol/text/input-error.ts';
import { parseStory } from './parse-story.ts';

const container = '{name: web, image: nginx, env: [{name: MODE, value: a}]}';
const story = `name: a
manifests:
  - apiVersion: apps/v1
    kind: Deployment
    metadata: {name: web}
    spec:
      replicas: 3
      selector: {matchLabels: {app: web}}
      template: {metadata: {labels: {app: web}}, spec: {containers: [${container}]}}
  - {apiVersion: v1, kind: ConfigMap, metadata: {name: web.conf}, data: {a: b}}
`;

/** Returns the objects of the story, or the mistakes that an option has. */
function objectsWith(...set: string[]) {
  try {
    return parseStory(story, { file: 'a.yaml', folder: '' }, { set }).manifests.first.map(({ object }) => object);
  } catch (error) {
    if (error instanceof InputError) return error.message.split('\n');
    throw error;
  }
}

test('an option sets a field of an object, by any name that kubectl takes', () => {
  for (const name of ['deployment/web', 'deploy/web', 'default/deployments/web'])
    expect(objectsWith(`${name}.spec.replicas=6`)).toMatchObject([{ spec: { replicas: 6 } }, {}]);
  expect(objectsWith('cm/[web.conf].data.c=d')).toMatchObject([{}, { data: { a: 'b', c: 'd' } }]);
});

test('an option makes the maps on its way, and names items of a list', () => {
  const path = 'deployment/web.spec.template.spec.containers[web]';
  const set = [`${path}.resources.requests.cpu=500m`, `${path}.env[MODE].value=b`, `${path}.env[1].name=B`];
  const changed = { env: [{ name: 'MODE', value: 'b' }, { name: 'B' }], resources: { requests: { cpu: '500m' } } };
  expect(objectsWith(...set)).toMatchObject([{ spec: { template: { spec: { containers: [changed] } } } }, {}]);
});

test('an option without its object or field is refused', () => {
  expect(objectsWith('deployment/wbe.spec.replicas=6')).toEqual([
    '--set deployment/wbe.spec.replicas=6: no manifest defines "deployment/wbe"',
    '    fix: did you mean "deployment/web"?',
  ]);
  expect(objectsWith('deployment/web=6')).toEqual([
    '--set deployment/web=6: does not name a field of the object',
    '    fix: give the object, a field and a value, such as --set deployment/web.spec.replicas=5',
  ]);
  expect(objectsWith('deployment/web.spec.template.spec.containers[app].image=a')).toEqual([
    '--set deployment/web.spec.template.spec.containers[app].image=a: spec.template.spec.containers.app.image: spec.template.spec.containers has no item app',
    '    fix: it has web',
  ]);
  expect(objectsWith('deployment/web.spec.replicas=-1')).toEqual([
    expect.stringMatching(/^--set deployment\/web\.spec\.replicas=-1: .*must be greater than or equal to 0/),
    expect.stringMatching(/^ {4}fix: /),
  ]);
});
