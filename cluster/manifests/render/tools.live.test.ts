/** Charts and Kustomize folders with the real Helm and kubectl. */

import { relative } from 'node:path';
import { gzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { writeTar } from '../../../actors/programs/shell/tar-format.ts';
import { KindLookup } from '../../../protocol/kubernetes/custom-resources/kind-lookup.ts';
import { repositoryDisk } from '../../files/repository-disk.ts';
import { type TreeContents, temporaryTree } from '../../testing/temporary-tree.ts';
import { readYaml } from '../yaml-text.ts';
import { readManifestFile } from './read-manifest-file.ts';
import type { Gaps, RenderOptions } from './render-options.ts';

const chartFile = (name: string, more = '') => `apiVersion: v2\nname: ${JSON.stringify(name)}\nversion: 1.0.0\n${more}`;
const showing = (expression: string) => `apiVersion: v1\nkind: ConfigMap\ndata: { shown: {{ ${expression} | quote }} }`;
const gaps: Gaps = { fill: String, standIn: String, onUnread: () => {}, tolerated: new Map() };

/** Renders the chart at the root of a repository that is not trusted. Returns what its templates show. */
function shownBy(expression: string, contents: TreeContents = {}, options: RenderOptions = {}) {
  const at = temporaryTree({
    secret: 'outside',
    'repo/.git/config': 'token',
    'repo/Chart.yaml': chartFile('shop'),
    'repo/templates/a.yaml': showing(expression),
    ...contents,
  });
  const values = options.values?.map(at);
  const text = readManifestFile(at('repo'), repositoryDisk([at('repo')]), { ...options, values });
  const documents = readYaml(text, { file: '' }).values.map(({ value }) => value as { data?: { shown: string } });
  return documents.flatMap(({ data }) => data?.shown ?? []).join();
}

function archiveOf(contents: Readonly<Record<string, string>>): Uint8Array {
  const files = Object.entries({ 'Chart.yaml': chartFile('part'), ...contents });
  return gzipSync(writeTar(files.map(([name, text]) => ({ name: `part/${name}`, content: Buffer.from(text) }))));
}

test.each([
  ['My_Shop', 'my-shop'],
  ['shop.v2', 'shop.v2'],
  ['a'.repeat(60), 'a'.repeat(53)],
  ['店', 'release-name'],
  ['--post-renderer=sh', 'post-renderer-sh'],
])('a chart named %s is the release %s', (name, release) => {
  expect(shownBy('.Release.Name', { 'repo/Chart.yaml': chartFile(name) })).toBe(release);
});

test('a file of values may have any name', () => {
  expect(shownBy('.Values.a', { 'repo/--set=a,b.yaml': 'a: 1' }, { values: ['repo/--set=a,b.yaml'] })).toBe('1');
});

test('a chart sees the version, the kinds and the namespace of the simulated cluster', () => {
  const definition = (plural: string, kind: string) => ({
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    spec: { group: 'example.com', names: { plural, kind }, versions: [{ name: 'v1', served: true, storage: true }] },
  });
  const kinds = new KindLookup();
  kinds.learn(definition('kettles', 'Kettle'));
  const asked = [
    'policy/v1/PodDisruptionBudget',
    'policy/v1beta1',
    ...['Kettle', 'Cup', 'Pot'].map((one) => `example.com/v1/${one}`),
  ];
  const answers = asked.map((version) => `(.Capabilities.APIVersions.Has "${version}")`).join(' ');
  const contents = {
    'repo/crds/cups.yaml': JSON.stringify(definition('cups', 'Cup')),
    'repo/charts/part-1.0.0.tgz': archiveOf({
      'templates/a.yaml': showing('.Capabilities.APIVersions.Has "batch/v1beta1"'),
    }),
  };
  const all = `list .Capabilities.KubeVersion.Minor .Release.Namespace ${answers} | join " "`;
  expect(shownBy(all, contents, { kinds, version: '1.29' })).toBe('false,29 default true false true true false');
});

test('a chart gets its local dependencies without helm dependency build', () => {
  const contents = {
    'repo/Chart.yaml': chartFile('shop', 'dependencies: [{ name: common, version: 1.0.0, repository: file://lib }]'),
    'repo/lib/Chart.yaml': chartFile('common', 'type: library'),
    'repo/lib/templates/_name.tpl': '{{ define "common.name" }}from the library{{ end }}',
  };
  expect(shownBy('include "common.name" .', contents)).toBe('from the library');
});

test('a chart can read its own files, also through links, but neither those of git nor any outside', () => {
  const contents = { 'repo/own': 'own', 'repo/in': '-> own', 'repo/out': '-> ../secret', 'repo/git': '-> .git/config' };
  const notes: string[] = [];
  const all = `list ${['in', 'out', 'git', '.git/config'].map((name) => `(.Files.Get "${name}")`).join(' ')} | join "|"`;
  expect(shownBy(all, contents, { onNote: (note) => notes.push(note) })).toBe('own|||');
  expect(notes).toEqual([
    expect.stringContaining('/git, which leads out'),
    expect.stringContaining('/out, which leads out'),
  ]);
});

test.each([
  [{ 'repo/templates/b.yaml': '-> ../../secret' }, 'leads out of its repository'],
  [{ 'repo/files/a': '-> .', 'repo/files/b': '-> .' }, 'leads back to a folder that it is in'],
  [
    { 'repo/Chart.yaml': chartFile('a', 'dependencies: [{ name: b, repository: file://.. }]') },
    'outside the repository',
  ],
  [{ 'repo/Chart.yaml': 'name: [a' }, 'Chart.yaml is not valid YAML'],
  [{ 'repo/Chart.yaml': chartFile('a', 'type: library') }, 'is a library chart'],
  [{ 'repo/charts/a.tgz': 'text' }, 'is no archive of a chart: charts/a.tgz'],
])('a chart with %j is refused', (contents, reason) => {
  expect(() => shownBy('1', contents)).toThrow(reason);
});

test('offline, a schema on a server is refused by its address, also in a dependency', () => {
  const schema = JSON.stringify({ properties: { a: { $ref: 'http://127.0.0.1:1/a.json#/b' } } });
  const contents = { 'repo/charts/part-1.0.0.tgz': archiveOf({ 'values.schema.json': schema }) };
  expect(() => shownBy('1', contents, { isOffline: true })).toThrow(
    'makes Helm fetch http://127.0.0.1:1/a.json, which',
  );
});

test('a schema is applied, unless it refers to files', () => {
  const withSchema = (schema: object) => () => shownBy('1', { 'repo/values.schema.json': JSON.stringify(schema) });
  expect(withSchema({ $schema: 'http://json-schema.org/draft-07/schema#', required: ['a'] })).toThrow(
    'cannot be rendered',
  );
  expect(withSchema({ $ref: 'file:///nowhere.json' })()).toBe('1');
});

test('bad YAML in a Kustomize folder is named by a relative path, if the folder was', () => {
  const at = temporaryTree({ 'kustomization.yaml': 'resources: [a.yaml]', 'a.yaml': 'kind: a\n  b: c' });
  const folder = relative('.', at());
  expect(() => readManifestFile(folder, repositoryDisk([folder]), { gaps })).toThrow(
    expect.objectContaining({ path: `${folder}/a.yaml`, line: 1 }),
  );
});

test('a kustomization with helmCharts fails with its own error, not with the request to enable Helm', () => {
  const at = temporaryTree({
    'kustomization.yaml':
      'helmCharts: [{ name: shop }]\npatches: [{ patch: "{ kind: Pod, metadata: { name: absent } }" }]',
    'charts/shop/Chart.yaml': chartFile('shop'),
    'charts/shop/values.yaml': '{}',
  });
  expect(() => readManifestFile(at(), repositoryDisk([at()]), { gaps })).toThrow(/no .*match.*absent/);
});

test.each(['https://token@', 'git::https://me:token@'])('the credentials in %s are not printed', (start) => {
  const at = temporaryTree({ 'kustomization.yaml': `resources: ["${start}127.0.0.1:1/a/b"]` });
  expect(() => readManifestFile(at(), repositoryDisk([at()]), { isOffline: true })).toThrow('https://127.0.0.1:1/a/b');
});

test('Kustomize takes no folder for an option, and runs nothing through git', () => {
  const at = temporaryTree({
    '--enable-helm/kustomization.yaml': 'configMapGenerator: [{ name: a }]',
    'runs/kustomization.yaml': 'resources: ["file:///.?ref=--upload-pack=touch%20ran"]',
  });
  const files = repositoryDisk([at()]);
  expect(readManifestFile(at('--enable-helm'), files)).toContain('kind: ConfigMap');
  expect(() => readManifestFile(at('runs'), files)).toThrow('has an option for git in it');
});
