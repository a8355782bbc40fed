/** Tests of which pods a drain takes, leaves, or stops at. */

import { expect, test } from 'vitest';
import type { Pod } from '../../objects.ts';
import { type DrainRules, judgePod } from './drained-pods.ts';

const careful: DrainRules = { force: false, ignoresDaemonSets: false, deletesLocalData: false, skipAfterMs: 0 };
const pod = (owner?: string, more: object = {}, phase = 'Running') =>
  ({
    metadata: {
      name: 'a',
      ...(owner && { ownerReferences: [{ kind: owner, name: 'b', controller: true }] }),
      ...more,
    },
    spec: { containers: [], ...more },
    status: { phase },
  }) as unknown as Pod;
const localData = { volumes: [{ name: 'tmp', emptyDir: {} }] };

test.for([
  ['takes the pod of a ReplicaSet', pod('ReplicaSet'), careful, { isTaken: true }],
  [
    'stops at a pod that nobody makes again',
    pod(),
    careful,
    { isTaken: false, error: expect.stringContaining('--force') },
  ],
  [
    'takes it with --force, and says so',
    pod(),
    { ...careful, force: true },
    { isTaken: true, warning: expect.any(String) },
  ],
  ['takes a pod that has ended', pod(undefined, localData, 'Succeeded'), careful, { isTaken: true }],
  ['stops at local data', pod('ReplicaSet', localData), careful, { isTaken: false, error: expect.any(String) }],
  ['takes local data if told', pod('ReplicaSet', localData), { ...careful, deletesLocalData: true }, { isTaken: true }],
  ['stops at a DaemonSet', pod('DaemonSet'), careful, { isTaken: false, error: expect.any(String) }],
  [
    'leaves the pod of a DaemonSet if told',
    pod('DaemonSet'),
    { ...careful, ignoresDaemonSets: true },
    { isTaken: false, warning: expect.any(String) },
  ],
  [
    'leaves a pod that has long been deleted',
    pod('ReplicaSet', { deletionTimestamp: '1970-01-01T00:00:00Z' }),
    { ...careful, skipAfterMs: 1000 },
    { isTaken: false },
  ],
] as const)('%s', ([, one, rules, verdict]) => {
  expect(judgePod(one, rules, 60_000)).toEqual(verdict);
});

test('takes the pod of a lost DaemonSet only with --force', () => {
  const lost = 'daemonsets.apps "b" not found';
  expect(judgePod(pod('DaemonSet'), careful, 0, lost)).toEqual({ isTaken: false, error: lost });
  expect(judgePod(pod('DaemonSet'), { ...careful, force: true }, 0, lost)).toEqual({ isTaken: true });
});
