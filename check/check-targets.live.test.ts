/** Whole checks of small repositories: no change that weakens production, or makes it unreadable, passes. */

import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { InputError } from '../protocol/text/input-error.ts';
import { conclusionOf } from './report/base.ts';
import { checkChange, checkUntilFailed } from './testing/pull-requests.ts';
import {
  argo,
  choiceIn,
  documentOf,
  flux,
  localChart,
  type RepositoryTexts,
  release,
  scaling,
  server,
} from './testing/small-repositories.ts';

async function conclude(before: RepositoryTexts, edits: RepositoryTexts): Promise<string> {
  try {
    return conclusionOf(await checkChange(before, edits));
  } catch (error) {
    if (error instanceof InputError) return 'bad input';
    throw error;
  }
}

/** A way to deploy: its files, the one that has the objects, and the edits of its own that do harm. */
type Layout = (at: string, name: string) => { texts: RepositoryTexts; objects: string; harms: RepositoryTexts[] };

const plain = { 'app/all.yaml': server(3) };
const template = 'chart/templates/all.yaml';
const withFile = (texts: RepositoryTexts, objects: string, file: string, good: string, bad: string[]) => ({
  texts: { ...texts, [file]: good },
  objects,
  harms: bad.map((text) => ({ [file]: text })),
});
const pointed =
  (pointer: typeof argo, texts: RepositoryTexts, good: object, bad: object[]): Layout =>
  (at, name) =>
    withFile(
      texts,
      template in texts ? template : 'app/all.yaml',
      `${at}/${name}.yaml`,
      pointer(good, name),
      [...bad, { future: 1 }].map((one) => pointer({ ...good, ...one }, name)),
    );

const layouts: Layout[] = [
  (at, name) => withFile({}, `${at}/${name}/all.yaml`, `${at}/${name}/all.yaml`, server(3), []),
  (at) => {
    const overlay = (more: object) => JSON.stringify({ resources: [`${at.replace(/[^/]+/g, '..')}/app`], ...more });
    const bad = [{ patches: [scaling(1)] }, { replicas: [{ name: 'web', count: 0 }] }, { resources: ['gone.yaml'] }];
    return withFile(
      { ...plain, 'app/kustomization.yaml': 'resources: [all.yaml]' },
      'app/all.yaml',
      `${at}/kustomization.yaml`,
      overlay({}),
      bad.map(overlay),
    );
  },
  (at) =>
    withFile(localChart, template, `${at}/values.yaml`, 'pods: 3', ['pods: 1', 'pods: [', 'pods: many', 'pods: null']),
  pointed(argo, plain, { path: 'app' }, [
    { path: 'absent' },
    { targetRevision: 'v1' },
    { repoURL: 'https://example.com/others/shop' },
    { plugin: { name: 'a' } },
    { directory: { exclude: '*.yaml' } },
  ]),
  pointed(argo, localChart, { path: 'chart' }, [
    { helm: { values: 'pods: 1' } },
    { helm: { valueFiles: ['typo.yaml'] } },
    { chart: 'web' },
  ]),
  pointed(flux, plain, { path: 'app' }, [
    { patches: [scaling(1)] },
    { path: 'absent' },
    { sourceRef: { kind: 'Bucket', name: 'a' } },
  ]),
  pointed(release, localChart, {}, [
    { values: { pods: 1 } },
    { postRenderers: [{ kustomize: { patches: [scaling(1)] } }] },
    { valuesFrom: [{ kind: 'Secret', name: 'a' }] },
  ]),
];

const without = (kind: string) =>
  server(3)
    .split(/^---\n/m)
    .filter((one) => !one.includes(`kind: ${kind}\n`))
    .join('---\n');
const weaker = [
  server(1),
  server(0),
  `${server(3)}\nspec: [`,
  '',
  ...['Service', 'PodDisruptionBudget', 'Deployment'].map(without),
];
const others = { 'dev/all.yaml': server(3, 'debug') };

const folders = fc.constantFrom('prod', 'clusters/prod-eu', 'live');
const names = fc.constantFrom('web', 'review-service', 'integration');
const harmfulChanges = fc
  .tuple(fc.constantFrom(...layouts), folders, names, fc.boolean())
  .chain(([layout, folder, name, hasOthers]) => {
    const { texts, objects, harms } = layout(folder, name);
    const edits = fc.constantFrom(...harms, ...weaker.map((text) => ({ [objects]: text })));
    return fc.record({ before: fc.constant({ ...texts, ...(hasOthers && others) }), edits });
  });
const numRuns = Number(process.env.TROUPE_TEST_SEEDS ?? 20);

test.each(await fc.sample(fc.noBias(harmfulChanges), { seed: 1, numRuns }))(
  'harmful change %# does not pass',
  async ({ before, edits }) => {
    expect(await conclude(before, edits), JSON.stringify([Object.keys(before), edits])).not.toBe('passed');
  },
);

test.each(layouts.map((layout, i) => [i, layout] as const))(
  'a comment, and a change of another environment, pass in layout %i',
  async (_, layout) => {
    const { texts, objects } = layout('prod', 'web');
    expect(
      await conclude(
        { ...texts, ...others },
        { [objects]: `# Ours.\n${texts[objects]}`, 'dev/all.yaml': server(1, 'debug') },
      ),
    ).toBe('passed');
  },
);

test.each<[string, RepositoryTexts]>([
  ['values that no target has', { 'ops/values.yaml': 'replicas: 1' }],
  [
    'a budget that is deployed apart',
    {
      'prod/b.yaml': flux({ path: 'rules' }, 'rules'),
      'rules/a.yaml': documentOf('policy/v1', 'PodDisruptionBudget', { maxUnavailable: 0, selector: {} }, 'all'),
    },
  ],
  [
    'a bare pod, which keeps drains from being simulated',
    { 'app/pod.yaml': documentOf('v1', 'Pod', { containers: [{ name: 'a', image: 'a' }] }, 'tool') },
  ],
])('a change that adds %s does not pass', async (_, edits) => {
  expect(await conclude({ ...plain, ...others, 'prod/a.yaml': flux({ path: 'app' }) }, edits)).not.toBe('passed');
});

test('all targets of production are in one report, and none is simulated twice', async () => {
  const pointers = ['a', 'b', 'absent'].map((path) => flux({ path }, path)).join('');
  const choice = choiceIn({ ...others, 'prod/all.yaml': pointers, 'a/all.yaml': server(3), 'b/all.yaml': server(1) });
  const { coverage, findings } = await checkUntilFailed(choice);
  expect(coverage).toEqual({ targets: { judged: 2, of: 3 }, workloads: { judged: 2, of: 2 } });
  expect(findings.map(({ key }) => key)).toContain('node/web in b');
  const again = await checkUntilFailed(choice, { play: () => Promise.reject(new Error('simulated')) });
  expect(again.findings).toEqual(findings);
});
