/** What a test bed makes of the containers of a team. */

import { expect, test } from 'vitest';
import { valueAt } from '../../cluster/manifests/field-path.ts';
import { bedOf } from '../testing/made-up-losses.ts';
import { learntShopOf } from '../testing/small-shop.ts';

test('a second container that repeats the port of the first does not take it', () => {
  const main = { name: 'ui', image: 'ui', ports: [{ containerPort: 8080 }] };
  const jobs = { name: 'jobs', image: 'jobs', ports: [{ containerPort: 8080 }, { containerPort: 9000 }] };
  const { objects } = bedOf(learntShopOf([{ name: 'ui', set: { 'pod.containers': [main, jobs] } }]));
  const { object } = objects.find(({ kind }) => kind.kind === 'Deployment') ?? {};
  expect(valueAt(object, 'spec.template.spec.containers[1].ports')).toEqual([{ containerPort: 9000 }]);
});
