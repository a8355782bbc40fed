import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { type Ask, compare, mapOrder } from './comparison.ts';
import { decision } from './decision.ts';

const firstPod = decision({
  name: 'which pod is deleted',
  upstream: 'daemon.rollingUpdate',
  input: fc.array(fc.string()),
  decide: (pods) => pods[0],
});

/** Returns a Kubernetes that deletes the first pod once in eight times, and else the last. */
function byMapOrder(): Ask {
  let asked = 0;
  return async (inputs) => inputs.map((pods) => (pods as string[]).at(++asked % 8 === 0 ? 0 : -1));
}

test('an answer that Kubernetes gives only now and then is no difference', async () => {
  const { equal, explained, differences } = await compare(firstPod, [['a'], ['a', 'b'], ['c', 'd']], byMapOrder());
  expect(equal).toEqual([{ input: ['a'], output: 'a' }]);
  expect([...explained]).toEqual([[mapOrder, 2]]);
  expect(differences).toEqual([]);
});

test('an answer that Kubernetes never gives is a difference, also where its answers vary', async () => {
  const secondPod = { ...firstPod, decide: (pods: unknown) => (pods as string[])[1] };
  const { explained, differences } = await compare(secondPod, [['a', 'b', 'c']], byMapOrder());
  expect([...explained]).toEqual([]);
  expect(differences).toEqual([{ input: ['a', 'b', 'c'], ours: 'b', theirs: 'c' }]);
});
