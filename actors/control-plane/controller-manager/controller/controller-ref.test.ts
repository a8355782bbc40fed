/** Tests of the decision which objects an owner keeps, adopts and releases, and of the steps of a claim. */

import { describe, expect, test } from 'vitest';
import { selectorFromLabels } from '../../../../protocol/kubernetes/selectors/label-selectors.ts';
import { failure } from '../../../../protocol/kubernetes/status.ts';
import type { ObjectMeta, Pod } from '../../../../protocol/objects.ts';
import { controller, ownedBy, pod } from '../testing/objects.ts';
import {
  adoptCalls,
  type Claim,
  claimCalls,
  claimFailure,
  decideOwnership,
  makeClaim,
  type OwnershipDecision,
  withAdopted,
} from './controller-ref.ts';
import type { ApiCall } from './sync.ts';

const rc = controller(1);
const other = controller(1, { meta: { name: 'other', uid: 'other' } });
const selector = selectorFromLabels({ app: 'web' });
const match = { labels: { app: 'web' } };
const stray = { labels: { app: 'db' } };
const deleted = { deletionTimestamp: '2026-01-01T00:01:00Z' };

/** Returns the decision on one pod. */
function verdictOn(meta: Partial<ObjectMeta>, owner = rc): string {
  const claims = decideOwnership(owner, selector, [pod('a', { meta })]);
  return (['owned', 'adopt', 'release'] as const).find((what) => claims[what].length > 0) ?? 'none of its business';
}

test.each([
  ['its own and matches', { ...ownedBy(rc), ...match }, 'owned'],
  ['its own, matches and is being deleted', { ...ownedBy(rc), ...match, ...deleted }, 'owned'],
  ['its own and matches no more', { ...ownedBy(rc), ...stray }, 'release'],
  ['nobody’s and matches', match, 'adopt'],
  ['nobody’s, matches and is being deleted', { ...match, ...deleted }, 'none of its business'],
  ['nobody’s and does not match', stray, 'none of its business'],
  ['another’s and matches', { ...ownedBy(other), ...match }, 'none of its business'],
  [
    'of one that had its name before',
    { ...ownedBy({ ...rc, metadata: { ...rc.metadata, uid: 'old' } }), ...match },
    'none of its business',
  ],
  ['owned, but not controlled, by another', { ...ownedBy(other, { controller: false }), ...match }, 'adopt'],
] as const)('a pod that is %s', (_, meta, verdict) => {
  expect(verdictOn(meta as Partial<ObjectMeta>)).toBe(verdict);
});

test('does not adopt or release anything for an owner that is being deleted', () => {
  const ending = controller(1, { meta: deleted });
  expect(verdictOn({ ...ownedBy(rc), ...match }, ending)).toBe('owned');
  expect(verdictOn({ ...ownedBy(rc), ...stray }, ending)).toBe('none of its business');
  expect(verdictOn(match, ending)).toBe('none of its business');
});

/** Makes the claim of the controller for pods. */
function claimOf(decision: Partial<OwnershipDecision<Pod>>): Claim<Pod> {
  const resources = { owner: 'replicationcontrollers', object: 'pods' };
  return makeClaim(rc, resources, { owned: [], adopt: [], release: [], ...decision });
}

/** Returns the verbs, objects and changes of calls. */
function describeCalls(calls: readonly ApiCall[]): unknown[] {
  return calls.map(({ type, body }) => [type, 'name' in body && body.name, 'patch' in body && body.patch]);
}

/** The patch that releases pod b. */
const released = { metadata: { ownerReferences: [{ $patch: 'delete', uid: 'rc' }], uid: 'b' } };

describe('a claim', () => {
  const a = pod('a');
  const b = pod('b');

  test('without changes needs no calls', () => {
    const claim = claimOf({ owned: [a] });
    expect([claimCalls([claim]), claimFailure([claim], []), adoptCalls([claim])]).toEqual([[], undefined, []]);
    expect(withAdopted([claim], [])).toEqual([claim]);
  });

  test('removes only the reference of its owner from a released pod', () => {
    expect(describeCalls(claimCalls([claimOf({ release: [b] })]))).toEqual([['object.patch', 'b', released]]);
  });

  test('reads the owner again before an adoption', () => {
    expect(describeCalls(claimCalls([claimOf({ adopt: [a], release: [b] })]))).toEqual([
      ['object.get', 'web', false],
      ['object.patch', 'b', released],
    ]);
  });

  test('adopts pods that were not replaced, and owns those that still exist', () => {
    const claim = claimOf({ owned: [b], adopt: [a, pod('c')] });
    const adoption = { metadata: { ...ownedBy(rc), uid: 'a' } };
    expect(claimFailure([claim], [{ object: rc }])).toBeUndefined();
    expect(describeCalls(adoptCalls([claim]))[0]).toEqual(['object.patch', 'a', adoption]);
    const [{ owned }] = withAdopted([claim], [{ object: a }, { refusal: failure.notFound('pods', 'c') }]);
    expect(owned).toEqual([b, a]);
  });

  test('gets its own results when there are several', () => {
    const claims = [claimOf({ adopt: [a] }), claimOf({ adopt: [b] })];
    const gone = failure.notFound('replicationcontrollers', 'web');
    expect(claimFailure(claims, [{ object: rc }, { refusal: gone }])).toMatchObject({
      do: 'fail',
      message: expect.stringContaining("can't adopt Pod default/b"),
    });
    expect(withAdopted(claims, [{ object: a }, { object: b }]).map(({ owned }) => owned)).toEqual([[a], [b]]);
  });
});

describe('no pod is adopted by an owner that', () => {
  test.each([
    [
      'is being deleted',
      { object: controller(1, { meta: deleted }) },
      "can't adopt Pod default/a (a): default/web has just been deleted at 2026-01-01T00:01:00Z",
    ],
    [
      'is another by now',
      { object: controller(1, { meta: { uid: 'later' } }) },
      "can't adopt Pod default/a (a): can't recheck DeletionTimestamp: original ReplicationController default/web is gone: got uid later, wanted rc",
    ],
    [
      'cannot be read',
      { refusal: failure.notFound('replicationcontrollers', 'web') },
      'can\'t adopt Pod default/a (a): can\'t recheck DeletionTimestamp: replicationcontrollers "web" not found',
    ],
  ])('%s', (_, answer, message) => {
    expect(claimFailure([claimOf({ adopt: [pod('a')] })], [answer])).toEqual({ do: 'fail', message });
  });
});

test('a pod that is gone counts as released, but not one whose release is refused', () => {
  const claim = claimOf({ release: [pod('b')] });
  expect(claimFailure([claim], [{ refusal: failure.notFound('pods', 'b') }])).toBeUndefined();
  expect(claimFailure([claim], [{ refusal: failure.conflict('pods', 'b', 'changed') }])?.do).toBe('fail');
});
