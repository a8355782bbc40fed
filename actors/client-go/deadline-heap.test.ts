import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { earliestDeadline, makeDeadlineHeap, popExpired, removeDeadline, setDeadline } from './deadline-heap.ts';

test('returns keys by deadline, and keys with the same deadline in the order they were added', async () => {
  await fc.assert(
    fc.property(fc.array(fc.tuple(fc.nat(30), fc.nat(10), fc.boolean())), (steps) => {
      const heap = makeDeadlineHeap();
      const model = new Map<string, { dueMs: number; order: number }>();
      steps.forEach(([name, dueMs, isRemoval], order) => {
        const key = `k${name}`;
        if (isRemoval) {
          removeDeadline(heap, key);
          model.delete(key);
        } else {
          setDeadline(heap, key, dueMs);
          if (model.get(key)?.dueMs !== dueMs) model.set(key, { dueMs, order });
        }
      });
      const expected = [...model].sort(([, a], [, b]) => a.dueMs - b.dueMs || a.order - b.order);
      expect(earliestDeadline(heap)).toBe(expected[0]?.[1].dueMs);
      expect(expected.map(() => popExpired(heap, 10))).toEqual(expected.map(([key]) => key));
      expect(popExpired(heap, 10)).toBeUndefined();
    }),
    {
      // A key whose deadline goes back to an earlier value comes after the keys that were added meanwhile.
      examples: [
        [
          [
            [25, 2, false],
            [25, 0, false],
            [0, 2, false],
            [25, 2, false],
          ],
        ],
      ],
    },
  );
});
