/** What keeps a first installation from completing. */

import { expect, test } from 'vitest';
import type { Deployer } from '../setup/deployer.ts';
import { checkInstall } from './check-install.ts';
import { actionsOf, breaksOff, type Ending, hangs, playerOf, timeoutAt } from './testing/made-up-trials.ts';
import {
  argo,
  configMap,
  type Edits,
  early,
  helm,
  hookAt,
  inputOf,
  inWave,
  job,
  objectOf,
  readingKey,
  withConfig,
  withProvider,
} from './testing/small-releases.ts';

async function install(edits: Edits, deployer: Deployer, ending = hangs) {
  const { play, stories } = playerOf(ending);
  const { found = [], unread } = await checkInstall({ ...inputOf(edits, deployer), play });
  return { found, unread, runs: stories.map(({ story }) => actionsOf(story)) };
}

const twice = { a: configMap('a'), copy: configMap('a') };
const onlyOne = 'A cluster can have only one of them, and the last was simulated.';

test.each<[string, Edits, Deployer, object[]]>([
  [
    'Helm fails on an exact copy',
    twice,
    helm,
    [
      {
        key: 'install/a',
        headline: 'The chart renders the ConfigMap a twice, so helm install fails.',
        explanation: `The API server refuses the second, as it already exists. ${onlyOne}`,
      },
    ],
  ],
  ['Argo CD does not mind an exact copy', twice, argo, []],
  [
    'Argo CD drops a copy that differs',
    { first: objectOf('ConfigMap', 'a'), ...twice },
    argo,
    [
      {
        headline: 'The chart renders the ConfigMap a 3 times, so Argo CD applies only the last.',
        explanation: onlyOne,
      },
    ],
  ],
])('%s', async (_, edits, deployer, found) => {
  expect((await install(edits, deployer)).found).toMatchObject(found);
});

const withHook = (annotations: object) => ({ ...withConfig('a'), hook: job('migrate', annotations, readingKey('A')) });

test.each<[string, Edits, Deployer, string, string]>([
  [
    'a hook that needs an object of the chart',
    withHook(early),
    helm,
    'the Job migrate needs the ConfigMap a',
    'await job/migrate',
  ],
  [
    'a wave that needs a later one',
    withConfig('a', inWave(1)),
    argo,
    'the Deployment web needs the ConfigMap a',
    'await deployment/web',
  ],
  [
    'a wave before its SecretProviderClass',
    withProvider('a', inWave(1)),
    argo,
    'the Deployment web needs the SecretProviderClass a',
    'await deployment/web',
  ],
])('%s hangs, and its story ends there', async (_, edits, deployer, needs, lastStep) => {
  const { found, runs } = await install(edits, deployer);
  expect(found).toMatchObject([
    {
      headline: `A first installation hangs: ${needs}, which comes after it.`,
      story: expect.stringContaining('a first installation'),
    },
  ]);
  expect(runs.map((steps) => steps.at(-1))).toEqual([lastStep]);
});

test.each<[string, Edits, Deployer]>([
  ['Helm ignores sync waves', withConfig('a', inWave(1)), helm],
  ['a hook runs after what it needs', withHook(hookAt('post-install')), helm],
  ['the waves are in the right order', { ...withConfig('a', inWave(-1)), ...withProvider('a', inWave(-1)) }, argo],
])('nothing is simulated where %s', async (_, edits, deployer) => {
  expect(await install(edits, deployer)).toEqual({ found: [], runs: [] });
});

test.each<[string, Ending]>([
  ['passes', () => ({})],
  ['stops earlier', () => timeoutAt(0)],
])('no hang is reported if the run %s', async (_, ending) => {
  expect(await install(withHook(early), helm, ending)).toMatchObject({ found: [], unread: undefined });
});

test('a run that breaks off is not judged, and repeated names are still reported', async () => {
  expect(await install({ ...withHook(early), copy: configMap('a') }, helm, breaksOff)).toMatchObject({
    found: [{ key: 'install/a' }],
    unread: [{ name: 'install', wasRead: true, what: expect.stringContaining('etcd is full') }],
  });
});
