/** The order in which kubectl, Helm, Argo CD and Flux apply, delete and await objects. */

import { describe, expect, test } from 'vitest';
import { valueAt } from '../../cluster/manifests/field-path.ts';
import type { Deployer } from '../setup/deployer.ts';
import {
  argo,
  configMap,
  type Edits,
  early,
  flux,
  helm,
  hookAt,
  inWave,
  job,
  kubectl,
  manifestIn,
  objectOf,
  releaseOf,
  transient,
  withCertificate,
} from './testing/small-releases.ts';
import { untilRefusal, type Wave, wavesOf } from './waves.ts';

/** Returns a line for each wave that does something. */
function summarize(waves: readonly Wave[]): string[] {
  const lineOf = ({ applied = [], deleted = [], awaited = [] }: Wave) =>
    Object.entries({ apply: applied, delete: deleted, await: awaited })
      .filter(([, objects]) => objects.length > 0)
      .map(
        ([verb, objects]) =>
          `${verb} ${objects
            .map(({ object }) => object.metadata.name)
            .sort()
            .join(' ')}`,
      )
      .join(', ');
  return waves.map(lineOf).filter(Boolean);
}

const release = (edits: Edits, deployer: Deployer) => releaseOf({ 'service/web': null, ...edits }, deployer);
const inPhase = (phase: string) => ({ 'argocd.argoproj.io/hook': phase });
const weighing = (weight: number) => ({ ...early, 'helm.sh/hook-weight': String(weight) });
const cronJob = objectOf('CronJob', 'backup', {
  apiVersion: 'batch/v1',
  spec: { schedule: '@daily', jobTemplate: { spec: valueAt(job('backup'), 'spec') } },
});
const hooks = {
  a: job('setup', hookAt('pre-install')),
  b: job('migrate', hookAt('pre-upgrade')),
  c: job('greet', hookAt('post-install')),
};
const web = 'apply web, await web';

test.each<[string, Deployer, Edits, string[]]>([
  [
    'kubectl applies all at once, and only workloads are awaited',
    kubectl,
    { a: configMap('a'), cronJob, job: job('seed') },
    ['apply a backup seed web', 'await web'],
  ],
  [
    'Helm runs its later hooks without waiting for pods',
    helm,
    hooks,
    ['apply setup, await setup', 'apply web', 'apply greet, await greet', 'await web'],
  ],
  [
    'Helm with --wait runs them once the pods are ready',
    { ...helm, waits: true },
    hooks,
    ['apply setup, await setup', 'apply web', 'await web', 'apply greet, await greet'],
  ],
  [
    'Helm deletes a transient hook after all hooks of its event',
    helm,
    { a: configMap('a', transient), b: job('b', weighing(1)) },
    ['apply a', 'apply b, await b', 'delete a', 'apply web', 'await web'],
  ],
  [
    'Argo CD sorts waves as numbers',
    argo,
    {
      a: configMap('a', inWave(10)),
      b: configMap('b', inWave(2)),
      c: configMap('c', inWave(-1)),
      d: configMap('d', inWave(-2)),
    },
    ['apply d', 'apply c', web, 'apply b', 'apply a'],
  ],
  [
    'Argo CD takes a wave that is no number for 0',
    argo,
    { a: configMap('a', inWave('last')) },
    ['apply a web, await web'],
  ],
  [
    'Argo CD puts phases before waves',
    argo,
    {
      a: job('a', { ...inPhase('PostSync'), ...inWave(-1) }),
      b: job('b', inPhase('Sync')),
      c: job('c', { ...inPhase('PreSync'), ...inWave(1) }),
    },
    ['apply c, await c', 'apply b web, await b web', 'apply a, await a'],
  ],
  [
    "Argo CD runs Helm's hooks of both installs and upgrades",
    argo,
    hooks,
    ['apply migrate setup, await migrate setup', web, 'apply greet, await greet'],
  ],
  [
    "Argo CD prefers its own phase to Helm's",
    argo,
    { a: configMap('a', { ...early, ...inPhase('PostSync') }) },
    [web, 'apply a'],
  ],
  [
    "Argo CD takes Helm's weight where there is no wave",
    argo,
    { a: configMap('a', weighing(2)), b: configMap('b', { ...weighing(3), ...inWave(1) }) },
    ['apply b', 'apply a', web],
  ],
  [
    'Argo CD deletes a transient hook after the sync',
    argo,
    { a: configMap('a', { ...inPhase('PreSync'), 'argocd.argoproj.io/hook-delete-policy': 'HookSucceeded' }) },
    ['apply a', web, 'delete a'],
  ],
])('%s', (_, deployer, edits, waves) => {
  expect(summarize(wavesOf(release(edits, deployer)))).toEqual(waves);
});

const old = { old: configMap('old') };
const secret = { old: objectOf('Secret', 'old') };
const kept = ['apply web', 'await web'];
const pruned = ['apply web, delete old', 'await web'];

test.each<[string, Deployer, Edits, Edits, string[]]>([
  ['Helm runs only the hooks of an upgrade', helm, {}, hooks, ['apply migrate, await migrate', ...kept]],
  ['kubectl deletes nothing', kubectl, old, {}, kept],
  ['Helm deletes at once', helm, old, {}, pruned],
  [
    'Helm respects resource-policy: keep',
    helm,
    { old: configMap('old', { 'helm.sh/resource-policy': 'keep' }) },
    {},
    kept,
  ],
  ['a Secret that a controller now creates stays', flux, secret, withCertificate('old'), kept],
  ['another Secret goes', flux, secret, withCertificate('new'), pruned],
  [
    'a ServiceAccount with the name of that Secret goes',
    flux,
    { old: objectOf('ServiceAccount', 'old') },
    withCertificate('old'),
    pruned,
  ],
  ['Argo CD prunes before it waits', argo, old, {}, ['apply web, delete old, await web']],
  [
    'Argo CD prunes in a wave that has nothing else',
    argo,
    { old: configMap('old', inWave(-1)) },
    {},
    ['delete old', web],
  ],
  ['Argo CD with PruneLast waits first', { ...argo, prunesLast: true }, old, {}, [web, 'delete old']],
])('in an update, %s', (_, deployer, base, head, waves) => {
  expect(summarize(wavesOf(release(head, deployer), release(base, deployer)))).toEqual(waves);
});

test('an object beside a chart comes first, and Helm never deletes it', () => {
  const chart = release(old, helm);
  const withNeighbour = { ...chart, neighbours: new Set([manifestIn(chart, 'configmap/old')]) };
  expect(summarize(wavesOf(withNeighbour))).toEqual(['apply old', ...kept]);
  expect(summarize(wavesOf(release({}, helm), withNeighbour))).toEqual(kept);
});

describe('a refusal', () => {
  const edits = { a: configMap('a', inWave(-1)), b: configMap('b'), c: configMap('c', inWave(1)), job: job('seed') };

  test.each<[string, Deployer, string[], string[]]>([
    ['lets Helm apply the rest, but not prune', helm, ['b'], ['apply a c seed web, await web']],
    ['lets Argo CD finish its wave', argo, ['b'], ['apply a', 'apply seed web, delete old, await web']],
    ['in the first wave stops all later ones', argo, ['a'], []],
    ['stops Flux in its dry run', flux, ['b'], []],
    ['of nothing stops nothing', flux, [], ['apply a b c seed web, delete old', 'await web']],
  ])('%s', (_, deployer, names, waves) => {
    const head = release(edits, deployer);
    const refused = names.map((name) => manifestIn(head, `configmap/${name}`));
    expect(summarize(untilRefusal(wavesOf(head, release(old, deployer)), refused, head))).toEqual(waves);
  });
});
