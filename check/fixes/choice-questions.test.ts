/** The advice for a workload whose disk forces a gap in each rollout. */

import { expect, test } from 'vitest';
import { findWorkloads } from '../../story/application/play/workloads.ts';
import { inputOf, withClaim } from '../update/testing/small-releases.ts';
import { askAboutRecreate } from './choice-questions.ts';

const withDisk = {
  ...withClaim('a'),
  'claim.spec.accessModes': ['ReadWriteOnce'],
  'web.spec.strategy': { type: 'Recreate' },
};

test.each([
  [{ 'container.env': [{ name: 'DB', value: 'sqlite:///data/a.db' }] }, /\(env DB\) to a database server\.$/],
  [{ 'container.image': 'postgres:16' }, /with a disk for each pod\.$/],
  [{}, /not for an embedded database\.$/],
])('with %j, no database is sent to shared storage', (edits, advice) => {
  const { application, manifests } = inputOf({ ...withDisk, ...edits });
  const questions = findWorkloads(application, manifests).map((one) => askAboutRecreate(one, manifests));
  expect(questions).toMatchObject([{ advice: expect.stringMatching(advice) }]);
});
