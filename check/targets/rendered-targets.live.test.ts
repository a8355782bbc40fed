/** Targets that need the real Helm and kubectl: what they lack, and the values that make a fix. */

import { expect, test } from 'vitest';
import { repositoryDisk } from '../../cluster/files/repository-disk.ts';
import { valueAt } from '../../cluster/manifests/field-path.ts';
import { type TreeContents, temporaryTree } from '../../cluster/testing/temporary-tree.ts';
import type { Change } from '../../story/application/remedies/changes.ts';
import { textOf, workload } from '../../story/application/testing/small-applications.ts';
import { withChartValues } from '../edit/chart-values.ts';
import { changeOf, findingOf, reportOf } from '../output/testing/made-up-reports.ts';
import { deployerOf } from '../setup/deployer.ts';
import { checkInstall } from '../update/check-install.ts';
import { RenderedSources } from './rendered-sources.ts';
import { TargetChoice } from './target-choice.ts';

function readBest(contents: TreeContents) {
  const at = temporaryTree({ '.git/config': '', ...contents });
  const read = new TargetChoice([at()], { files: repositoryDisk([at()]) }).readAll()[0]!;
  return { ...read, at, replicas: valueAt(read.manifests.at(-1)?.object, 'spec.replicas') };
}

const chart = (values: string, more: TreeContents = {}, dependencies = '') => ({
  'chart/Chart.yaml': `apiVersion: v2\nname: ui\nversion: 1.0.0\n${dependencies}`,
  'chart/values.yaml': values,
  'chart/templates/ui.yaml': `apiVersion: apps/v1
kind: Deployment
metadata:
  name: ui
spec:
  replicas: {{ .Values.web.count }}
  selector: { matchLabels: { app: ui } }
  {{- with .Values.updateStrategy }}
  strategy: {{ toJson . }}
  {{- end }}
  template:
    metadata: { labels: { app: ui } }
    spec:
      containers:
        - name: ui
          image: ui:{{ .Values.tag }}`,
  ...more,
});
const showing = (expression: string) => ({
  'chart/templates/more.yaml': `apiVersion: v1\nkind: ConfigMap\nmetadata: { name: a }\ndata:\n  a: "{{ ${expression} }}"`,
});

test.each([
  '.Values.key | b64enc',
  'required "a key is needed" .Values.key',
  '.Values.global.host',
  'if .Values.a.b.enabled }}{{ fail "switched on" }}{{ end',
  'include "redis.fullname" .',
])('a chart is rendered with an empty tag, an absent dependency and %s', (expression) => {
  const dependencies =
    'dependencies: [{ name: redis, version: 1.0.0 }, { name: off, version: 1.0.0, condition: useOff }]';
  const { mistakes, replicas, gaps } = readBest(
    chart('web: { count: 2 }\nuseOff: false', showing(expression), dependencies),
  );
  expect([mistakes, replicas, gaps.unread.map(({ name }) => name)]).toEqual([[], 2, ['redis']]);
});

test('a missing number of replicas is open, not the default of Kubernetes', () => {
  expect(readBest(chart('tag: a')).gaps.openValues).toMatchObject([{ placeholder: '.Values.web.count' }]);
});

test('a chart of Applications is rendered for production, and followed', () => {
  const application = `apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: { name: ui }
spec: { source: { path: chart, helm: { valuesObject: { web: { count: {{ .Values.pods }} } } } } }`;
  const { target, replicas } = readBest({
    ...chart('tag: a'),
    'apps/Chart.yaml': 'apiVersion: v2\nname: apps\nversion: 1.0.0',
    'apps/templates/ui.yaml': application,
    'apps/values-production.yaml': 'pods: 4',
    'apps/values-staging.yaml': 'pods: 2',
  });
  expect([target?.name, replicas]).toEqual(['ui', 4]);
});

test('an overlay is rendered with the patches of Flux, and without a Secret that is not committed', () => {
  const patches = [
    { patch: '[{ "op": "add", "path": "/spec/replicas", "value": 5 }]', target: { kind: 'Deployment' } },
  ];
  const { mistakes, replicas, notes } = readBest({
    'base/kustomization.yaml': 'resources: [ui.yaml]\nsecretGenerator: [{ name: keys, envs: [.env] }]',
    'base/ui.yaml': textOf(workload('ui')).replaceAll('--- ', '---\n'),
    'prod/ui.yaml': textOf({
      apiVersion: 'kustomize.toolkit.fluxcd.io/v1',
      kind: 'Kustomization',
      metadata: { name: 'ui' },
      spec: { path: './base', patches },
    }),
  });
  expect([mistakes, replicas]).toEqual([[], 5]);
  expect(notes).toContainEqual(expect.stringContaining('.env is encrypted or not committed'));
});

test.each([
  ['{ enabled: false }', { pdb: { enabled: true, maxUnavailable: 1 } }],
  ['{ enabled: true, maxUnavailable: 1 }', {}],
])('a fix names the values that make it, and none that only sounds right, with the budget %s', (pdb, forBudget) => {
  const budget = `{{- if and .Values.pdb.enabled (gt (int .Values.web.count) 1) }}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: ui }
spec: { maxUnavailable: {{ .Values.pdb.maxUnavailable }}, selector: { matchLabels: { app: ui } } }
{{- end }}`;
  const values = `web: { count: 1 }\ntag: a\npdb: ${pdb}\nlifecycle: {}`;
  const { files, target, at } = readBest(chart(values, { 'chart/templates/pdb.yaml': budget }));
  const set = (path: string, value: unknown) => changeOf('ui', '', path, value, `${at('chart')} (as rendered)`);
  const added = {
    apiVersion: 'policy/v1',
    kind: 'PodDisruptionBudget',
    metadata: { name: 'ui' },
    spec: { maxUnavailable: 1 },
  };
  const changes: Change[] = [
    set('spec.replicas', 2),
    set('spec.strategy.rollingUpdate.maxUnavailable', 0),
    set('spec.template.spec.containers.0.lifecycle.preStop', { sleep: { seconds: 5 } }),
    { ...set('', null), type: 'add', value: added },
  ];
  const report = reportOf([findingOf('node/ui', 5, 9, { fix: { changes, result: '' } })]);
  const named = withChartValues(report, files, new RenderedSources(files), { ...target?.source });
  expect(named.findings[0]?.fix?.changes.map(({ values }) => values?.set)).toEqual([
    { web: { count: 2 } },
    { updateStrategy: { rollingUpdate: { maxUnavailable: 0 } } },
    undefined,
    forBudget,
  ]);
});

const budget = (app: string) =>
  `apiVersion: policy/v1\nkind: PodDisruptionBudget\nmetadata: { name: a }\nspec: { selector: { matchLabels: { app: ${app} } } }`;

test.each([
  ['HelmRelease', 'ui', ['helm install fails.']],
  ['HelmRelease', 'other', ['helm install fails.']],
  ['Application', 'other', ['Argo CD applies only the last.']],
  ['Application', 'ui', []],
])('a %s whose chart names two budgets alike, for %s and ui', async (kind, app, outcomes) => {
  const templates = { 'chart/templates/a.yaml': budget(app), 'chart/templates/b.yaml': budget('ui') };
  const read = readBest(chart('web: { count: 2 }\ntag: a', templates));
  const play = () => Promise.reject(new Error('this needs no run'));
  const { found = [] } = await checkInstall({ ...read, deployer: deployerOf(kind, {}), triesFixes: false, play });
  expect(found.map(({ headline }) => headline.split('twice, so ')[1])).toEqual(outcomes);
  const kept = read.manifests.find(({ object }) => object.kind === 'PodDisruptionBudget');
  expect(valueAt(kept?.object, 'spec.selector.matchLabels.app')).toBe('ui');
});

const overlay = (replicas: string, more = '') => ({
  'kustomization.yaml': `resources: [a.yaml]\n${more}`,
  'a.yaml': `${budget('ui')}\n---\napiVersion: apps/v1\nkind: Deployment\nmetadata: { name: ui }\nspec:\n  replicas: ${replicas}`,
});

test.each([
  ['a wrong value', overlay('two'), 'a.yaml', 10],
  ['bad YAML', overlay('a: b'), 'a.yaml', 10],
  ['a repeated key', overlay('1\n  replicas: 2'), 'a.yaml', 11],
  [
    'a patch',
    overlay('1', 'patches: [{ target: { name: ui }, patch: "- { op: add, path: /spec/replicas, value: two }" }]'),
    'kustomization.yaml',
    1,
  ],
  ['a template', chart('web: { count: two }\ntag: a'), 'chart/templates/ui.yaml', 6],
])('the error for %s names the file that people edit', (_, contents, file, line) => {
  const { mistakes, at } = readBest(contents);
  expect(mistakes[0]).toMatchObject({ file: at(file), line });
});

test('a file outside an overlay is refused with the command that renders it', () => {
  const { mistakes } = readBest({
    'shared/a.yaml': textOf(workload('tickets')),
    'prod/kustomization.yaml': 'resources: [../shared/a.yaml]',
  });
  expect(mistakes).toMatchObject([
    { fix: expect.stringMatching(/--load-restrictor LoadRestrictionsNone \S*prod \| troupe check -$/) },
  ]);
});
