/** What a test bed makes of the containers of a team. */

import { expect, test } from 'vitest';
import { valueAt } from '../../cluster/manifests/field-path.ts';
import { bedOf } from '../testing/made-up-losses.ts';
import { learntShopOf, objectOf } from '../testing/small-shop.ts';

test('a second container that repeats the port of the first does not take it', () => {
  const main = { name: 'ui', image: 'ui', ports: [{ containerPort: 8080 }] };
  const jobs = { name: 'jobs', image: 'jobs', ports: [{ containerPort: 8080 }, { containerPort: 9000 }] };
  const { objects } = bedOf(learntShopOf([{ name: 'ui', set: { 'pod.containers': [main, jobs] } }]));
  const { object } = objects.find(({ kind }) => kind.kind === 'Deployment') ?? {};
  expect(valueAt(object, 'spec.template.spec.containers[1].ports')).toEqual([{ containerPort: 9000 }]);
});

test('only what a field refers to is applied, with only the values that a hook names', () => {
  const set = {
    'container.envFrom': [{ configMapRef: { name: 'scripts' } }],
    'container.env': ['DELAY', 'LAY'].map((name) => ({ name, value: '5' })),
    'container.lifecycle': { preStop: { exec: { command: ['sh', '/hooks/stop.sh', '$DELAY'] } } },
  };
  const scripts = objectOf('v1', 'ConfigMap', 'scripts', { data: { 'stop.sh': 'sleep $1', top: 'hush' } });
  const namesakes = [objectOf('v1', 'ConfigMap', 'ui'), objectOf('v1', 'Secret', 'scripts')];
  const { objects } = bedOf(learntShopOf([{ name: 'ui', set }], [scripts, ...namesakes]));
  const ofKinds = (...kinds: string[]) => objects.flatMap(({ object }) => (kinds.includes(object.kind) ? object : []));
  expect(ofKinds('ConfigMap', 'Secret')).toMatchObject([{ data: { 'stop.sh': 'sleep $1', top: '' } }]);
  expect(valueAt(ofKinds('Deployment')[0], 'spec.template.spec.containers[0].env')).toMatchObject([{ name: 'DELAY' }]);
});
