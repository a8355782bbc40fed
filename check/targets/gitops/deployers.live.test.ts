/** What Flux and Argo CD deploy, with the real Helm and Kustomize. The chart has three replicas by default. */

import { expect, test } from 'vitest';
import { stringify } from 'yaml';
import {
  argo,
  choiceIn,
  deployedBy,
  documentOf,
  flux,
  localChart,
  type RepositoryTexts,
  release,
  repoURL,
  scaling,
  server,
} from '../../testing/small-repositories.ts';

const saying = (text: string) => expect.stringContaining(text);
const data = (kind: string, fields: object) =>
  `---\n${stringify({ apiVersion: 'v1', kind, metadata: { name: 'v' }, ...fields })}`;
const ofChart = (pointer: string, more = {}) => ({ ...localChart, 'prod/a.yaml': pointer, ...more });
const helm = (fields: object, more = {}) => ofChart(argo({ path: 'chart', helm: fields }), more);
const ofFiles = (pointer: string, more = {}) => ({ 'app/a.yaml': server(3), 'prod/a.yaml': pointer, ...more });

test.each<[string, RepositoryTexts, unknown[]]>([
  ['postRenderers', ofChart(release({ postRenderers: [{ kustomize: { patches: [scaling(1)] } }] })), [1]],
  [
    'values of a Secret',
    ofChart(
      release({ valuesFrom: [{ kind: 'Secret', name: 'v' }] }) +
        data('Secret', { stringData: { 'values.yaml': 'pods: 1' } }),
    ),
    [1],
  ],
  [
    'a targetPath',
    ofChart(
      release({ valuesFrom: [{ kind: 'ConfigMap', name: 'v', valuesKey: 'count', targetPath: 'pods' }] }) +
        data('ConfigMap', { data: { count: '2' } }),
    ),
    [2],
  ],
  [
    'values that are absent',
    ofChart(release({ valuesFrom: [{ kind: 'Secret', name: 'v' }] })),
    [3, saying('the Secret v')],
  ],
  ['an unknown field', ofChart(release({ future: 1 })), [3, saying('does not apply spec.future')]],
  ['patches of plain files', ofFiles(flux({ path: 'app', patches: [scaling(1)] })), [1]],
  [
    '.sourceignore',
    ofFiles(flux({ path: 'app' }), { 'app/old.yaml': server(1, 'old'), '.sourceignore': 'old.yaml' }),
    [3],
  ],
  [
    'a file outside the folder of a kustomization',
    ofFiles(flux({ path: 'app/eu' }), { 'app/eu/kustomization.yaml': 'resources: [../a.yaml]' }),
    [3],
  ],
  [
    'a file outside the repository',
    { 'prod/a.yaml': flux({ path: 'app' }), 'app/kustomization.yaml': 'resources: [../../a.yaml]' },
    [saying('outside the repository')],
  ],
  ['parameters after values', helm({ values: 'pods: 2', parameters: [{ name: 'pods', value: '1' }] }), [1]],
  ['a pattern of values files', helm({ valueFiles: ['sizes/*.yaml'] }, { 'chart/sizes/a.yaml': 'pods: 1' }), [1]],
  ['a missing values file', helm({ valueFiles: ['typo.yaml'] }), [saying('typo.yaml are not there')]],
  [
    '.argocd-source.yaml',
    helm({}, { 'chart/.argocd-source.yaml': 'helm: { parameters: [{ name: pods, value: "1" }] }' }),
    [1],
  ],
  [
    'a violated schema',
    helm({}, { 'chart/values.schema.json': '{ "properties": { "pods": { "maximum": 2 } } }' }),
    [3, saying('Helm refuses')],
  ],
  ['no subfolders without recurse', ofFiles(argo({ path: 'app' }), { 'app/more/a.yaml': server(1, 'more') }), [3]],
  ['a chart without values', { ...localChart, 'chart/values.yaml': '' }, [saying('it has no values')]],
])('%s', (_, texts, deployed) => {
  expect(deployedBy(choiceIn(texts))).toEqual(deployed);
});

const list = (...elements: object[]) => ({ list: { elements } });
const eu = { name: 'eu', pods: '1' };
const us = { name: 'us', pods: '2' };
const folders = { git: { repoURL, directories: [{ path: 'sites/*' }, { path: 'sites/old', exclude: true }] } };

test.each<[string, object, string, unknown[]]>([
  ['a list', list(eu, us), '{{name}}={{ pods }}', [1, 2]],
  [
    'a selector',
    { ...list(eu, us), selector: { matchExpressions: [{ key: 'name', operator: 'NotIn', values: ['eu'] }] } },
    '{{name}}={{pods}}',
    [2],
  ],
  ['folders', folders, 'n{{path[1]}}={{path.basename}}', [4]],
  [
    'files, with Go templates',
    { git: { repoURL, files: [{ path: 'sites/*.json' }] } },
    'n{{ .path.basename }}={{ .size.pods | default 1 | add 1 }}',
    [6, 2],
  ],
  ['a matrix', { matrix: { generators: [list(eu, us), folders] } }, '{{name}}={{pods}}{{path.basename}}', [14, 24]],
  [
    'a merge',
    { merge: { mergeKeys: ['name'], generators: [list(eu, us), list({ ...us, pods: '5' })] } },
    '{{name}}={{pods}}',
    [1, 5],
  ],
  ['clusters', { clusters: {} }, '{{name}}=1', [saying('its generator clusters depends on more')]],
  ['a parameter that is missing', list(eu), '{{ .name }}={{ .typo }}', [saying('no parameter fills')]],
])('an ApplicationSet of %s', (_, generator, assignment, deployed) => {
  const [name, value] = assignment.split('=');
  const source = { repoURL, path: 'chart', helm: { parameters: [{ name: 'pods', value }] } };
  const spec = {
    generators: [generator],
    goTemplate: assignment.includes('{{ .'),
    template: { metadata: { name }, spec: { source } },
  };
  const sites = { 'sites/4/a.json': '{ "size": { "pods": 5 } }', 'sites/old/a.json': '{ "size": {} }' };
  expect(deployedBy(choiceIn(ofChart(documentOf('argoproj.io/v1alpha1', 'ApplicationSet', spec), sites)))).toEqual(
    deployed,
  );
});

test.each([
  ['chart', 'app'],
  ['app', 'chart'],
])('the chart among the sources %s and %s of an Application is known as one', (...paths) => {
  const sources = paths.map((path) => ({ repoURL, path }));
  const pointer = documentOf('argoproj.io/v1alpha1', 'Application', { sources });
  const reads = choiceIn(ofChart(pointer, { 'app/a.yaml': server(2, 'other') })).readAll();
  expect(reads.flatMap(({ release }) => release?.charts)).toEqual([saying('/chart ')]);
});
