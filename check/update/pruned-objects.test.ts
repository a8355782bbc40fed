/** What an update takes away from the workloads that remain. */

import { expect, test } from 'vitest';
import { findPruned } from './pruned-objects.ts';
import {
  callingApi,
  claimSpec,
  type Edits,
  early,
  flux,
  helm,
  hookAt,
  inputOf,
  kubectl,
  needingConfig,
  needingProvider,
  releaseOf,
  renamed,
  stateful,
  transient,
  withClaim,
  withConfig,
  withProvider,
} from './testing/small-releases.ts';

function prune(base: Edits, head: Edits, deployer = helm, recreated: string[] = []) {
  const releases = [releaseOf(base, deployer), releaseOf(head, deployer)] as const;
  const { harms, warnings } = findPruned(inputOf(base), inputOf(head), releases, new Set(recreated));
  return [...harms.map(({ headline, isLasting }) => (isLasting ? `lasting: ${headline}` : headline)), ...warnings];
}

const lostData = 'This update deletes the PersistentVolumeClaim a, which has the data of web.';
const noStart = (kind: string) => `lasting: This update deletes the ${kind} a, without which no pod of web starts.`;
const withDisks = { ...stateful, 'web.spec.volumeClaimTemplates': [{ metadata: { name: 'data' }, spec: claimSpec() }] };
const bound = { 'claim.spec.volumeName': 'disk-1' };

test.each<[string, Edits, Edits, string[]]>([
  ['a claim that stays is safe', withClaim('a'), withClaim('a'), []],
  ['a renamed claim loses its data', withClaim('a'), withClaim('b'), [lostData]],
  ['it does so under a renamed workload too', withClaim('a'), { ...withClaim('b'), ...renamed }, [lostData]],
  ['a new claim can take over the volume', withClaim('a'), { ...withClaim('b'), ...bound, ...withConfig('a') }, []],
  [
    'a new claim can be restored from a snapshot',
    withClaim('a'),
    {
      ...withClaim('b'),
      'claim.spec.dataSource': { apiGroup: 'snapshot.storage.k8s.io', kind: 'VolumeSnapshot', name: 'a' },
    },
    [],
  ],
  ['pods do not start without their ConfigMap', withConfig('a'), needingConfig('a'), [noStart('ConfigMap')]],
  ['nor without their SecretProviderClass', withProvider('a'), needingProvider('a'), [noStart('SecretProviderClass')]],
  [
    'Helm prunes an object that has become an early hook',
    withConfig('a'),
    withConfig('a', early),
    [noStart('ConfigMap')],
  ],
  ['a later hook brings it back', withConfig('a'), withConfig('a', hookAt('post-upgrade')), []],
  ['a transient hook was not there before either', withConfig('a', transient), withConfig('a', transient), []],
  [
    'a ConfigMap of the old pods gets a warning',
    withConfig('a'),
    withConfig('b'),
    [
      'Helm deletes the ConfigMap a, which the old pods of web need: they cannot restart during the rollout, and kubectl rollout undo would hang.',
    ],
  ],
  ['it gets none if their workload goes too', withConfig('a'), { ...withConfig('b'), ...renamed }, []],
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
  expect(prune(base, head)).toEqual(said);
});

test('kubectl takes nothing away', () => {
  expect(prune(withClaim('a'), withClaim('b'), kubectl)).toEqual([]);
});

test('recreating a claim loses its data, and recreating a ConfigMap is harmless', () => {
  const both = { ...withClaim('a'), ...bound, ...withConfig('a') };
  expect(prune(both, both, flux, ['default/persistentvolumeclaim/a', 'default/configmap/a'])).toEqual([lostData]);
});
