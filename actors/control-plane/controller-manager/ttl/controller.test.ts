/** Tests of the TTL controller. The test acts as its informer and the API server. */

import { expect, test } from 'vitest';
import { withMeta } from '../../../../protocol/kubernetes/meta.ts';
import { node } from '../testing/objects.ts';
import { testController } from '../testing/stage.ts';
import { ttlReconciler as rule } from './controller.ts';

const nodes = (count: number) => Array.from({ length: count }, (_, i) => node(`n${i}`));
const secondsOf = (calls: readonly { body: { patch: { metadata: { annotations: object } } } }[]) => [
  ...new Set(calls.map(({ body }) => Object.values(body.patch.metadata.annotations)[0])),
];

test('the nodes of a small cluster are told to ask for ConfigMaps and Secrets at once', () => {
  const first = node('n1');
  const second = withMeta(node('n2'), { annotations: { 'node.alpha.kubernetes.io/ttl': '0' } });
  const { body } = testController(rule, [first, second]).takeOnlyRequest();
  expect(body).toMatchObject({
    name: 'n1',
    patch: { metadata: { annotations: { 'node.alpha.kubernetes.io/ttl': '0' } } },
  });
});

test('those of a larger one may wait longer, until it is clearly smaller again', () => {
  const p = testController(rule, nodes(101));
  const told = () => {
    const calls = [];
    for (let second = 0; second < 60; second++) {
      for (const call of p.takeRequests()) {
        calls.push(call);
        p.ok(call);
      }
      p.advance(1000);
    }
    return secondsOf(calls);
  };
  expect(told()).toEqual(['15']);
  for (const one of nodes(11)) p.remove(one);
  expect(told()).toEqual([]);
  p.remove(node('n50'));
  expect(told()).toEqual(['0']);
});
