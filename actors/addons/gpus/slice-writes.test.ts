/** Which ResourceSlices a driver writes when its devices change, and with which generation. */

import { expect, test } from 'vitest';
import type { ResourceSlice } from '../../../protocol/kubernetes/kinds/resource/resource-slice.ts';
import { decideWrites } from './slice-writes.ts';

/** Makes a pool with one device in each slice. */
const poolOf = (...devices: string[]) => ({
  driver: 'gpu.example.com',
  node: 'n1',
  nodeUid: 'uid-n1',
  slices: devices.map((name) => ({ devices: [{ name }] })),
});

const published = decideWrites(poolOf('a', 'b', 'c'), [], new Map()).flatMap((write): ResourceSlice[] =>
  write.do === 'create' ? [{ ...write.slice, metadata: { name: `${write.slice.metadata.generateName}x` } }] : [],
);

/** Describes the writes that turn the published pool into one with these devices. */
const writesFor = (...devices: string[]) =>
  decideWrites(poolOf(...devices), published, new Map()).map((write) =>
    write.do === 'delete'
      ? 'delete'
      : `${write.do} ${write.slice.spec?.devices?.[0]?.name} in generation ${write.slice.spec?.pool.generation}`,
  );

test('a pool that has not changed is not written', () => {
  expect(writesFor('a', 'b', 'c')).toEqual([]);
});

test('a change of one slice keeps the generation', () => {
  expect(writesFor('a', 'x', 'c')).toEqual(['replace x in generation 1']);
});

test('a change of several slices starts a new generation, so that the scheduler never uses half of it', () => {
  expect(writesFor('x', 'y', 'c')).toEqual(['x', 'y', 'c'].map((name) => `replace ${name} in generation 2`));
});
