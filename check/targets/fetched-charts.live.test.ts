/** Charts on servers: the real Helm fetches them over HTTP and OCI. */

import { expect, test } from 'vitest';
import { stringify } from 'yaml';
import { serveChart } from '../../cluster/manifests/render/testing/chart-server.ts';
import { temporaryTree } from '../../cluster/testing/temporary-tree.ts';
import {
  argo,
  chartFiles,
  choiceIn,
  deployedBy,
  documentOf,
  localChart,
  type RepositoryTexts,
  release,
} from '../testing/small-repositories.ts';

const versions = { '1.0.0': { ...chartFiles(1), 'large.yaml': 'pods: 8' }, '1.1.0': chartFiles(2) };
const source = (kind: string, spec: object) => documentOf('source.toolkit.fluxcd.io/v1', kind, spec);
const ofArgo = (repoURL: string, more = {}) => ({
  'a.yaml': argo({ repoURL, chart: 'web', targetRevision: '1.0.0', ...more }),
});
const dependencies = (repository: string, version: string) =>
  stringify({ dependencies: [{ name: 'web', repository, version }] });
const outer = 'apiVersion: v2\nname: shop\nversion: 1.0.0\n';

test.each<[string, (at: { http: string; oci: string }) => RepositoryTexts, number]>([
  [
    'a HelmRepository, with a range',
    ({ http }) => ({
      'a.yaml':
        source('HelmRepository', { url: http }) +
        release({
          chart: { spec: { chart: 'web', version: '1.x', sourceRef: { kind: 'HelmRepository', name: 'web' } } },
        }),
    }),
    2,
  ],
  [
    'an OCIRepository',
    ({ oci }) => ({
      'a.yaml':
        source('OCIRepository', { url: `${oci}/web`, ref: { tag: '1.0.0' } }) +
        release({ chart: undefined, chartRef: { kind: 'OCIRepository', name: 'web' } }),
    }),
    1,
  ],
  [
    'an Application, with values in the chart',
    ({ oci }) => ofArgo(oci.slice(6), { helm: { valueFiles: ['large.yaml'] } }),
    8,
  ],
  [
    'a dependency, as it is locked',
    ({ http }) => ({ 'Chart.yaml': outer + dependencies(http, '^1'), 'Chart.lock': dependencies(http, '1.0.0') }),
    1,
  ],
  [
    'a kustomization',
    ({ http }) => ({
      'kustomization.yaml': stringify({
        helmCharts: [{ name: 'web', repo: http, version: '1.0.0', valuesInline: { pods: 5 } }],
      }),
    }),
    5,
  ],
])('the chart of %s is fetched, named, and then known offline', async (_, textsOf, replicas) => {
  const server = await serveChart(versions);
  const offline = () => deployedBy(choiceIn(textsOf(server), { isOffline: true }));
  expect(offline()).toEqual([expect.stringContaining('is not in the cache')]);
  const choice = choiceIn(textsOf(server));
  expect(deployedBy(choice)).toEqual([replicas]);
  expect([...choice.fetched, ...choice.readAll().flatMap(({ notes }) => notes)].join()).toContain(server.oci.slice(3));
  await server.stop();
  expect(offline()).toEqual([replicas]);
});

test.each<[string, (outside: string) => RepositoryTexts, object, string]>([
  ['a path out of its archive', () => ({ '../../a': '' }), {}, 'leads out of it'],
  [
    'a dependency on this disk',
    (outside) => ({ 'Chart.yaml': outer + dependencies(`file://${outside}`, '1.0.0') }),
    {},
    'outside the repository',
  ],
  ['a name like an option', () => ({}), { chart: '--untar' }, 'has no HTTP or OCI address'],
  ['a version that the server lacks', () => ({}), { targetRevision: '--untar' }, 'could not be fetched'],
])('a chart with %s is refused', async (_, filesOf, fields, reason) => {
  const { http } = await serveChart({ '1.0.0': { ...chartFiles(), ...filesOf(temporaryTree(localChart)('chart')) } });
  expect(deployedBy(choiceIn(ofArgo(http, fields)))).toEqual([expect.stringContaining(reason)]);
});

test('values cannot lead out of a fetched chart, and no password is shown', async () => {
  const { http } = await serveChart(versions);
  const file = `${'../'.repeat(20)}${temporaryTree(localChart)('chart/values.yaml')}`;
  const choice = choiceIn(ofArgo(http.replace('//', '//me:secret@'), { helm: { valueFiles: [file] } }));
  expect([...deployedBy(choice), ...choice.fetched]).toEqual([
    expect.stringContaining('are not there'),
    `Helm fetched the chart web 1.0.0 from ${http}.`,
  ]);
});
