import { expect, test } from 'vitest';
import type { Pod } from '../../protocol/objects.ts';
import { PodTroubles } from './pod-troubles.ts';

function podWith(image: string, status: object): Pod {
  return { metadata: { name: 'web' }, spec: { nodeName: 'n', containers: [{ name: 'app', image }] }, status } as Pod;
}

const waiting = { reason: 'ImagePullBackOff', message: 'pull access denied' };
const stuck = podWith('shop:2', {
  phase: 'Pending',
  conditions: [{ type: 'Ready', status: 'False' }],
  containerStatuses: [{ name: 'app', ready: false, state: { waiting } }],
});
const readyWith = (image: string) =>
  podWith(image, { phase: 'Running', conditions: [{ type: 'Ready', status: 'True' }] });

test('an image fails in the import as in the dump, unless a ready pod needs it', () => {
  const beside = (image: string) => new PodTroubles([stuck, readyWith(image)]).of(stuck);
  expect(beside('shop:1')).toEqual({ image: { image: 'shop:2', failure: 'unauthorized' } });
  expect(beside('shop:2')).toEqual({ program: expect.anything(), guess: expect.stringContaining('what it waits for') });
});
