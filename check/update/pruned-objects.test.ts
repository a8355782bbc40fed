/** What a deployer prunes, and what the workloads that remain leave behind. */

import { expect, test } from 'vitest';
import { findLeftBehind, findPruned } from './pruned-objects.ts';
import {
  callingApi,
  claimSpec,
  type Edits,
  early,
  hookAt,
  inputOf,
  kubectl,
  needingConfig,
  releaseOf,
  renamed,
  stateful,
  transient,
  withClaim,
  withConfig,
} from './testing/small-releases.ts';

test.each<[string, Edits, Edits, string[]]>([
  ['Helm prunes what the chart no longer has', withConfig('a'), needingConfig('a'), ['default/configmap/a']],
  [
    'it prunes an object that has become an early hook',
    withConfig('a'),
    withConfig('a', early),
    ['default/configmap/a'],
  ],
  ['a later hook brings it back', withConfig('a'), withConfig('a', hookAt('post-upgrade')), []],
  ['a transient hook was not there before either', withConfig('a', transient), withConfig('a', transient), []],
])('%s', (_, base, head, pruned) => {
  expect([...findPruned(releaseOf(base), releaseOf(head))]).toEqual(pruned);
});

test('kubectl takes nothing away', () => {
  expect(findPruned(releaseOf(withClaim('a'), kubectl), releaseOf(withClaim('b'), kubectl)).size).toBe(0);
});

const withDisks = { ...stateful, 'web.spec.volumeClaimTemplates': [{ metadata: { name: 'data' }, spec: claimSpec() }] };

test.each<[string, Edits, Edits, string[]]>([
  [
    'a ConfigMap of the old pods gets a warning',
    withConfig('a'),
    withConfig('b'),
    [
      'Helm deletes the ConfigMap a, which the old pods of web need: they cannot restart during the rollout, and kubectl rollout undo would hang.',
    ],
  ],
  ['it gets none if their workload goes too', withConfig('a'), { ...withConfig('b'), ...renamed }, []],
  ['one that the new pods need too has a finding instead', withConfig('a'), needingConfig('a'), []],
  ['so has a claim', withClaim('a'), withClaim('b'), []],
  ['a new workload has nothing to lose', {}, callingApi, []],
  ['a StatefulSet keeps its disks with its name', withDisks, withDisks, []],
  [
    'a renamed StatefulSet leaves them behind',
    withDisks,
    { ...withDisks, ...renamed },
    ['After this update, web-2 starts with empty disks.'],
  ],
  ['a Deployment that becomes a StatefulSet had none', {}, withDisks, []],
])('%s', (_, base, head, said) => {
  const { harms, warnings } = findLeftBehind(inputOf(base), inputOf(head), [releaseOf(base), releaseOf(head)]);
  expect([...harms.map(({ headline }) => headline), ...warnings]).toEqual(said);
});
