/** Every state of a pod's workers says what it waits for, or that it does not. */

import { describe, expect, test } from 'vitest';
import { machine as containerWorker } from './container-worker/machine.ts';
import { machine as podWorker } from './machine.ts';
import { containerWaits, podWaits, waitIn, waitOfPath } from './waits.ts';

interface Chart {
  readonly states?: Readonly<Record<string, Chart>>;
}

function leavesOf({ states = {} }: Chart): string[] {
  return Object.entries(states).flatMap(([name, inner]) =>
    inner.states ? leavesOf(inner).map((path) => `${name}.${path}`) : name,
  );
}

describe.each([
  ['pod', podWorker, podWaits],
  ['container', containerWorker, containerWaits],
])('the worker of a %s', (_, machine, table) => {
  const leaves = leavesOf(machine.config as Chart);

  test('has no state without an entry in waits.ts', () => {
    expect(leaves.filter((path) => waitOfPath(table, path) === undefined)).toEqual([]);
  });

  test('has a state for each entry', () => {
    expect(Object.keys(table).filter((key) => !leaves.some((path) => `${path}.`.startsWith(`${key}.`)))).toEqual([]);
  });
});

test('a wait is found in any region of a state', () => {
  expect(waitIn(podWaits, { status: 'clean', life: { active: 'sandboxing' } })).toMatchObject({ awaits: 'runtime' });
  expect(waitIn(podWaits, { status: 'clean', life: { active: 'idle' } })).toBeUndefined();
});
