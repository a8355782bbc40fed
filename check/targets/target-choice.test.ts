/** Which targets a repository has, and which one is read. Nothing here needs Helm or Kustomize. */

import { describe, expect, test } from 'vitest';
import { filesInMemory } from '../../cluster/files/files.ts';
import { textOf, workload } from '../../story/application/testing/small-applications.ts';
import { TargetChoice, type TargetOptions, type TargetRead } from './target-choice.ts';

type Texts = Record<string, string>;

const choiceOf = (texts: Texts, options: Partial<TargetOptions> = {}) =>
  new TargetChoice(['.'], { files: filesInMemory(texts), applicationFile: 'troupe-app.yaml', ...options });
const namesOf = (texts: Texts) => choiceOf(texts).targets.map(({ name }) => name);
const site = (name: string, shape = {}) => textOf(workload(name, { type: 'LoadBalancer', ...shape }));
const workloadsOf = ({ application }: TargetRead) => application.workloads.map(({ name }) => name);
const chart = (folder: string, values = 'replicas: 1\nimage: a') => ({
  [`${folder}/Chart.yaml`]: 'name: shop',
  [`${folder}/values.yaml`]: values,
  [`${folder}/templates/web.yaml`]: 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: {{ .Release.Name }}',
});

describe('plain files', () => {
  test.each<[string, Texts, string[]]>([
    ['of one application stay together', { 'ui/a.yaml': site('ui'), 'cart/a.yaml': textOf(workload('cart')) }, []],
    [
      'of several environments are apart, production first',
      { 'dev/a.yaml': site('ui'), 'preprod/a.yaml': site('ui'), 'prod-eu/a.yaml': site('ui') },
      ['prod-eu', 'preprod', 'dev'],
    ],
    [
      'are of an environment by their own names only if they have a twin',
      { 'ui-dev.yaml': site('ui'), 'ui-prod.yaml': site('ui'), 'local-cache.yaml': textOf(workload('cache')) },
      ['ui-prod.yaml', 'ui-dev.yaml'],
    ],
    ['that collide are apart', { 'aws/a.yaml': site('ui'), 'gcp/a.yaml': site('ui', { image: 'b' }) }, ['aws', 'gcp']],
    ['with their own ways in are apart', { 'blog/a.yaml': site('blog'), 'web/a.yaml': site('web') }, ['blog', 'web']],
    [
      'that call each other stay together',
      { 'a/a.yaml': site('ui', { env: { API: 'http://api.back' } }), 'b/b.yaml': site('api', { namespace: 'back' }) },
      [],
    ],
    ['of examples come last', { 'examples/prod/a.yaml': site('a'), 'dev/a.yaml': site('b') }, ['dev', 'examples']],
  ])('%s', (_, texts, names) => {
    expect(namesOf(texts)).toEqual(names);
  });

  test('that are of no environment go with each one, as do Compose files', () => {
    const read = choiceOf({
      'k8s/db.yaml': textOf(workload('db')),
      'k8s/prod/ui.yaml': site('ui'),
      'k8s/dev/ui.yaml': site('ui', { image: 'other' }),
      'compose.yaml': 'services:\n  ui:\n    image: a\n    depends_on: [db]\n  db:\n    image: b',
    }).readAll()[0]!;
    expect([workloadsOf(read), read.application.calls.length]).toEqual([['ui', 'db'], 1]);
  });
});

test('overlays are targets, but not their bases; a broken one without workloads is only listed', () => {
  const choice = choiceOf({
    'base/kustomization.yaml': 'resources: [a.yaml]',
    'base/a.yaml': site('ui'),
    'staging/kustomization.yaml': 'resources: [../base]\npatches: [{ patch: "" }]',
    'live/kustomization.yaml': 'resources: [../base]',
    'seed/kustomization.yaml': 'secretGenerator: [{ envs: [absent.env] }]',
  });
  expect(choice.list([]).map(({ command, problem }) => problem?.what ?? command)).toEqual([
    'troupe check live',
    'it needs absent.env, which is not there',
    'troupe check staging',
  ]);
});

test('an overlay of production whose workload is gone is still compared with a base', () => {
  const { ofProduction } = choiceOf({
    'eu-prod/kustomization.yaml': 'resources: [gone.yaml]',
    'us-prod/a.yaml': site('ui'),
    'dev/a.yaml': site('ui'),
  });
  expect(ofProduction.map(({ name }) => name)).toEqual(['us-prod', 'eu-prod']);
});

test('values belong to the chart that knows their keys, wherever they are', () => {
  expect(
    namesOf({
      ...chart('charts/shop'),
      ...chart('charts/mail', 'smtp: {}'),
      '.github/environments/values.prod.yaml': 'replicas: 3',
      'charts/mail/values-dev.yaml': 'smtp: { host: a }',
      'config/production.yaml': 'database: a\nreplicas: 2\npool: 3',
    }),
  ).toEqual([
    'charts/shop with .github/environments/values.prod.yaml',
    'charts/mail',
    'charts/shop',
    'charts/mail with charts/mail/values-dev.yaml',
  ]);
});

test.each(['shop/test-values', 'shop/values-ci', 'e2e_values'])('values in %s are for tests', (folder) => {
  expect(namesOf({ ...chart('shop'), [`${folder}/prod.yaml`]: 'replicas: 3' })).toEqual(['shop']);
});

test('a file is no dump because a schema in it has the fields of one', () => {
  const schema = 'apiVersion: example.com/v1\nkind: Schema\nmetadata:\n  name: a\nspec:\n  uid: {}\n  items: {}\n';
  const dumped = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'a', uid: '1' } };
  const { index } = choiceOf({ 'schema.yaml': schema, 'dump.json': JSON.stringify({ kind: 'List', items: [dumped] }) });
  expect(index?.paths.filter((path) => index.file(path).isClue)).toEqual(['dump.json']);
});

test('the charts of a Helmfile are not played with their defaults', () => {
  const helmfile = 'environments:\n  production: {}\nreleases:\n  - chart: ../shop';
  const { mistakes } = choiceOf({ ...chart('shop'), 'ops/helmfile.yaml': helmfile }).readAll()[0]!;
  expect(mistakes[0]?.fix).toContain(
    'helmfile --file ops/helmfile.yaml --environment production template | troupe check -',
  );
});

describe('a pointer', () => {
  const flux = (spec: object) =>
    textOf({ apiVersion: 'kustomize.toolkit.fluxcd.io/v1', kind: 'Kustomization', metadata: { name: 'shop' }, spec });
  const argo = (source: object) =>
    textOf({ apiVersion: 'argoproj.io/v1alpha1', kind: 'Application', metadata: { name: 'shop' }, spec: { source } });
  // biome-ignore lint/suspicious/noTemplateCurlyInString: it is a variable of Flux.
  const scaled = site('ui').replace('"spec":{', '"spec":{"replicas":${pods:=1},');

  test('of Flux is followed with its variables, also those of a ConfigMap', () => {
    const postBuild = { substituteFrom: [{ kind: 'ConfigMap', name: 'vars' }] };
    const read = choiceOf({
      'app/a.yaml': scaled,
      'prod/shop.yaml': flux({ path: './app', postBuild }),
      'prod/vars.yaml': textOf({
        apiVersion: 'v1',
        kind: 'ConfigMap',
        metadata: { name: 'vars' },
        data: { pods: '3' },
      }),
    }).readAll()[0]!;
    expect(read.manifests.at(-1)?.object).toMatchObject({ spec: { replicas: 3 } });
    expect([read.target?.environment, read.gaps.openValues]).toEqual(['production', []]);
  });

  test('of Argo CD brings its values in their order, and replaces the chart', () => {
    const helm = { valueFiles: ['../eu.yaml'], values: 'a: 1', parameters: [{ name: 'web.pods', value: '3' }] };
    expect(
      choiceOf({ ...chart('chart'), 'eu.yaml': '', 'app.yaml': argo({ path: 'chart', helm }) }).targets,
    ).toMatchObject([
      {
        source: {
          found: ['chart'],
          values: ['eu.yaml'],
          inlineValues: [{ a: 1 }],
          parameters: [{ assignment: 'web.pods=3' }],
        },
      },
    ]);
  });

  test.each(['../outside', '/etc'])('does not lead to %s', (path) => {
    const choice = choiceOf({ 'a.yaml': argo({ path }), '../outside/a.yaml': site('a'), '/etc/a.yaml': site('a') });
    expect(choice.readAll()[0]!.mistakes).toMatchObject([{ what: `${path} is not in this repository` }]);
  });

  test('of a HelmRelease brings its values, its name and its namespace', () => {
    const sourceRef = { kind: 'GitRepository', name: 'flux-system' };
    const spec = { chart: { spec: { chart: 'chart', sourceRef } }, targetNamespace: 'shop', values: { replicas: 1 } };
    const release = { apiVersion: 'helm.toolkit.fluxcd.io/v2', kind: 'HelmRelease', metadata: { name: 'web' }, spec };
    expect(choiceOf({ ...chart('chart'), 'web.yaml': textOf(release) }).targets).toMatchObject([
      { source: { inlineValues: [{ replicas: 1 }], release: 'shop-web', namespace: 'shop' }, unread: [] },
    ]);
  });

  test('to its own folder ends', () => {
    expect(namesOf({ 'a/flux.yaml': flux({ path: './a' }), 'a/ui.yaml': site('ui') })).toEqual(['shop']);
  });
});

describe('the choice', () => {
  const texts = { 'prod/a.yaml': site('ui'), 'dev/a.yaml': site('ui') + textOf(workload('debug')) };

  test('is never stored, but the team can name a target', () => {
    const { fileText } = choiceOf(texts).readAll()[0]!;
    expect(fileText).not.toContain('target:');
    expect(choiceOf({ ...texts, 'troupe-app.yaml': fileText }).readAll()[0]!.isFileChanged).toBe(false);
    const changed = { ...texts, 'troupe-app.yaml': `target: dev\n${fileText}` };
    expect(workloadsOf(choiceOf(changed).readAll()[0]!)).toEqual(['ui', 'debug']);
  });

  test('of another target for one check leaves that file alone', () => {
    const stored = { ...texts, 'troupe-app.yaml': choiceOf(texts).readAll()[0]!.fileText };
    const read = choiceOf(stored, { target: 'dev/' }).readAll()[0]!;
    expect([workloadsOf(read), read.isFileChanged]).toEqual([['ui', 'debug'], false]);
    expect(() => choiceOf(stored, { target: 'prd' }).readAll()[0]!).toThrow('did you mean "prod"?');
  });

  test('never falls to another environment, and stores nothing, if production cannot be read', () => {
    const read = choiceOf({ ...texts, 'prod/a.yaml': site('ui-prod', { container: { ports: 'x' } }) }).readAll()[0]!;
    expect([read.target?.name, read.mistakes.length > 0, read.isFileChanged]).toEqual(['prod', true, false]);
  });
});
