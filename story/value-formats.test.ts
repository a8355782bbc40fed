import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import {
  describeComparison,
  parseComparison,
  parseMs,
  parseObjectName,
  parseRate,
  satisfies,
} from './value-formats.ts';

test('durations and rates are parsed as in Kubernetes', () => {
  expect(['90s', '1m30s', '500ms', '1.5h'].map(parseMs)).toEqual([90_000, 90_000, 500, 5_400_000]);
  expect(['50/s', '300/m', '3600/h'].map(parseRate)).toEqual([50, 5, 1]);
});

test('a comparison can be for a count, a share or a latency', () => {
  expect(parseComparison(3)).toEqual({ operator: '==', value: 3 });
  expect(parseComparison('>= 99.9%')).toEqual({ operator: '>=', value: 0.9990000000000001 });
  expect(parseComparison('< 100ms')).toEqual({ operator: '<', value: 100 });
});

test('a comparison holds for exactly the numbers that its operator allows', async () => {
  const operators = { '>=': (a: number, b: number) => a >= b, '<': (a: number, b: number) => a < b };
  await fc.assert(
    fc.property(fc.constantFrom('>=', '<'), fc.nat(100), fc.nat(100), (operator, value, actual) => {
      const wanted = operators[operator as keyof typeof operators](actual, value);
      expect(satisfies(parseComparison(`${operator} ${value}`), actual)).toBe(wanted);
    }),
  );
});

test('a comparison can be described in words', () => {
  expect(['>= 3', 2, '< 2', '== 0'].map(describeComparison)).toEqual(['at least 3', '2', 'fewer than 2', 'no']);
});

test('an object is named by kind and name, with a namespace in front if it is not default', () => {
  expect(parseObjectName('rc/web')).toMatchObject({ namespace: 'default', name: 'web' });
  expect(parseObjectName('shop/rc/web')).toMatchObject({ namespace: 'shop', name: 'web' });
  expect(parseObjectName('node/node-1')).toMatchObject({ namespace: '', name: 'node-1' });
  expect(parseObjectName('rd/web')).toBeUndefined();
});
