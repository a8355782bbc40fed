/** A fix is printed at a place only if rendering the edited files shows it. */

import { relative } from 'node:path';
import { expect, test } from 'vitest';
import { changeOf, findingOf, reportOf } from '../output/testing/made-up-reports.ts';
import { RenderedSources } from '../targets/rendered-sources.ts';
import {
  choiceIn,
  flux,
  localChart,
  type RepositoryTexts,
  release,
  scaling,
  server,
} from '../testing/small-repositories.ts';
import { withChartValues } from './chart-values.ts';
import { TriedEdits } from './tried-edits.ts';

const overlays = (text: string) => ({
  'base/a.yaml': text,
  'base/kustomization.yaml': 'resources: [a.yaml]\n',
  'prod/kustomization.yaml': 'resources: [../base]\n',
  'staging/kustomization.yaml': 'resources: [../base]\n',
});

test.each<[string, RepositoryTexts, files: string[], alsoChanges?: string[]]>([
  [
    'goes into the overlay, not into a shared base',
    overlays(server(1)),
    ['prod/kustomization.yaml', 'prod/troupe-patch.yaml'],
  ],
  [
    'goes into the values of production',
    { ...localChart, 'chart/values-prod.yaml': 'pods: 1\n', 'chart/values-dev.yaml': 'pods: 1\n' },
    ['chart/values-prod.yaml'],
  ],
  ['goes into the HelmRelease', { ...localChart, 'prod/a.yaml': release({ values: { pods: 1 } }) }, ['prod/a.yaml']],
  [
    'names the other targets of a shared file',
    { 'app/a.yaml': server(1), 'prod/a.yaml': flux({ path: 'app' }), 'dev/a.yaml': flux({ path: 'app' }, 'trial') },
    ['app/a.yaml'],
    ['trial'],
  ],
  [
    'is advice if a patch of Flux would undo it',
    { 'app/a.yaml': server(3), 'prod/a.yaml': flux({ path: 'app', patches: [scaling(1)] }) },
    [],
  ],
  ['is advice if the chart has no value for it', { ...localChart, 'chart/templates/all.yaml': server(1) }, []],
])('a second replica %s', (_, texts, files, alsoChanges) => {
  const choice = choiceIn(texts);
  const head = choice.read(choice.ofProduction[0]);
  const { position } = head.manifests.find(({ kind }) => kind.kind === 'Deployment')!;
  const changes = [{ ...changeOf('web', '', 'spec.replicas', 2), position }];
  const sources = new RenderedSources(head.files, head.target?.source.overrides);
  const report = withChartValues(
    reportOf([findingOf('node/web', 5, 9, { fix: { changes, result: '' } })]),
    head.files,
    sources,
    { ...head.target?.source },
  );
  const fix = new TriedEdits(choice, head, sources).place(report).findings[0]?.fix;
  expect(fix?.diff?.map(({ file }) => relative(choice.index?.root ?? '', file))).toEqual(files);
  expect([fix?.alsoChanges, fix?.changes[0]?.isAdvice === true]).toEqual([alsoChanges, files.length === 0]);
});

const secret = 'apiVersion: v1\nkind: Secret\nmetadata: { name: login }\nstringData: { password: CANARY }\n';
const deployment = `apiVersion: apps/v1
kind: Deployment
metadata: { name: web }
spec:
  selector: { matchLabels: { app: web } }
  template:
    metadata: { labels: { app: web } }
    spec: { containers: [{ name: web, image: web }] }
  replicas: 1
`;
const itemOf = (text: string) => `- ${text.trimEnd().replaceAll('\n', '\n  ')}\n`;

test.each([
  ['another document', `${deployment}---\n${secret}`, true],
  ['the same list', `apiVersion: v1\nkind: List\nitems:\n${itemOf(deployment)}${itemOf(secret)}`, false],
])('a fix has a diff unless that may quote a Secret: one in %s', (_, text, hasDiff) => {
  const choice = choiceIn({ 'app/a.yaml': text });
  const head = choice.read(choice.ofProduction[0]);
  const { position } = head.manifests.find(({ kind }) => kind.kind === 'Deployment')!;
  const fix = { changes: [{ ...changeOf('web', '', 'spec.replicas', 2), position }], result: '' };
  const edits = new TriedEdits(choice, head, new RenderedSources(head.files, undefined));
  const [finding] = edits.place(reportOf([findingOf('node/web', 5, 9, { fix })])).findings;
  expect(finding?.fix?.diff?.length).toBe(hasDiff ? 1 : undefined);
});
