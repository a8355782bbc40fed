import { expect, test } from 'vitest';
import { RecentObjects } from './recent-objects.ts';

test('an object is found among the last few, by how long ago it was added', () => {
  const objects = new RecentObjects(4);
  const all = Array.from({ length: 6 }, () => ({}));
  for (const object of all) objects.add(object);
  expect(all.map((object) => objects.find(object))).toEqual([0, 0, 4, 3, 2, 1]);
});

test('a forgotten object is not found, and still counts', () => {
  const objects = new RecentObjects(4);
  const before = {};
  const after = {};
  objects.add(before);
  objects.forget();
  expect(objects.add(after)).toBe(1);
  expect([objects.find(before), objects.find(after)]).toEqual([0, 1]);
});
