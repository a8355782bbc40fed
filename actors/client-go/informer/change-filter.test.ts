/** Tests of the changes that a subscriber gets. */

import { describe, expect, test } from 'vitest';
import type { ChangeFilter, ObjectDelta } from '../../../protocol/messages/informer.ts';
import type { Pod } from '../../../protocol/objects.ts';
import { passesFilter, passingChanges } from './change-filter.ts';

interface PodOptions {
  kind?: string;
  nodeName?: string;
  tolerations?: { key: string }[];
}

function pod({ kind, nodeName, tolerations }: PodOptions): Pod {
  const ownerReferences = kind && [{ apiVersion: 'v1', kind, name: 'web', uid: 'web', controller: true }];
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'a', ...(ownerReferences && { ownerReferences }) },
    spec: { containers: [], ...(nodeName && { nodeName }), ...(tolerations && { tolerations }) },
  };
}

const added = (options: PodOptions): ObjectDelta => ({ type: 'ADDED', object: pod(options) });
const deleted = (options: PodOptions): ObjectDelta => ({ type: 'DELETED', object: pod(options), old: pod(options) });
const modified = (before: PodOptions, now: PodOptions): ObjectDelta => ({
  type: 'MODIFIED',
  object: pod(now),
  old: pod(before),
});

describe('a subscriber to objects controlled by ReplicaSets', () => {
  const interest: ChangeFilter = { controlledBy: 'ReplicaSet' };

  test.each([
    ['an object of a ReplicaSet', added({ kind: 'ReplicaSet' }), true],
    ['an object without a controller', added({}), true],
    ['an object of another controller', added({ kind: 'ReplicationController' }), false],
    ['a deleted object of another controller', deleted({ kind: 'ReplicationController' }), false],
    ['an object that a Job took over from a ReplicaSet', modified({ kind: 'ReplicaSet' }, { kind: 'Job' }), true],
    ['an orphan that a Job took over', modified({}, { kind: 'Job' }), true],
    ['an object released by another controller', modified({ kind: 'Job' }, {}), true],
    ['a changed object of another controller', modified({ kind: 'Job' }, { kind: 'Job', nodeName: 'n1' }), false],
  ] as const)('decides whether it gets %s: %#', (_, change, isTold) => {
    expect(passesFilter(interest, change)).toBe(isTold);
  });
});

test('a subscriber to disrupted pods gets no others', () => {
  const marked = { ...pod({}), status: { conditions: [{ type: 'DisruptionTarget', status: 'True' }] } };
  const told = [pod({}), marked].map((object) => passesFilter({ isDisrupted: true }, { type: 'ADDED', object }));
  expect(told).toEqual([false, true]);
});

describe('a subscriber to changes of some fields', () => {
  const interest: ChangeFilter = { fields: ['spec.nodeName', 'spec.tolerations'] };

  test.each([
    ['a new object', added({}), true],
    ['a deleted object', deleted({ nodeName: 'n1' }), true],
    ['an added field', modified({}, { nodeName: 'n1' }), true],
    ['a removed field', modified({ nodeName: 'n1' }, {}), true],
    ['a changed field', modified({ tolerations: [{ key: 'a' }] }, { tolerations: [{ key: 'b' }] }), true],
    ['an equal field', modified({ tolerations: [{ key: 'a' }] }, { tolerations: [{ key: 'a' }] }), false],
    ['any other field', modified({ nodeName: 'n1' }, { nodeName: 'n1', kind: 'Job' }), false],
  ] as const)('decides whether it gets %s: %#', (_, change, isTold) => {
    expect(passesFilter(interest, change)).toBe(isTold);
  });

  test('passes a change whose previous state is unknown', () => {
    expect(passesFilter(interest, { type: 'MODIFIED', object: pod({}) })).toBe(true);
  });
});

test('passes the same changes of a list whether it has one or several', () => {
  const marked = { ...pod({}), status: { conditions: [{ type: 'DisruptionTarget', status: 'True' }] } };
  const plain = { type: 'ADDED', object: pod({}) } as const;
  const disrupted = { type: 'ADDED', object: marked } as const;
  for (const changes of [[plain], [disrupted], [plain, disrupted, plain]])
    expect(passingChanges({ isDisrupted: true }, changes)).toEqual(changes.filter((change) => change === disrupted));
});
