import { expect, test } from 'vitest';
import type { StatefulSet } from '../../../../protocol/objects.ts';
import { revisionLabel } from '../history/revisions.ts';
import { pod } from '../testing/objects.ts';
import { holdOf } from './hold.ts';
import type { StatefulSetPlan } from './plan.ts';

test.each([
  [2, 'it updates none below the partition'],
  [1, 'it waits for db-2 to become available'],
])('with the partition %i and only db-2 updated, a rollout is held because %s', (partition, because) => {
  const set = { metadata: { name: 'db' }, spec: { replicas: 3, updateStrategy: { rollingUpdate: { partition } } } };
  const replicas = ['old', 'old', 'new'].map((revision, ordinal) => ({
    ordinal,
    isThere: true,
    pod: pod(`db-${ordinal}`, { meta: { labels: { [revisionLabel]: revision } } }),
  }));
  const members = { replicas, condemned: [], firstUnwell: replicas[2]?.pod };
  const plan = { create: [], remove: [] } as Partial<StatefulSetPlan> as StatefulSetPlan;
  expect(holdOf(set as StatefulSet, members, 'new', plan)?.because).toBe(because);
});
