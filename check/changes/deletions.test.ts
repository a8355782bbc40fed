/** The outcomes of deleted objects. */

import { expect, test } from 'vitest';
import { conclusionOf } from '../report/base.ts';
import {
  argo,
  claimSpec,
  configMap,
  type Edits,
  early,
  flux,
  hookAt,
  job,
  kubectl,
  needingConfig,
  objectOf,
  renamed,
  stateful,
  withCertificate,
  withClaim,
  withConfig,
  withProvider,
  workload,
} from '../update/testing/small-releases.ts';
import {
  type Circumstances,
  cronJob,
  custom,
  database,
  definition,
  ingress,
  monitor,
  outcomesOf,
  reportOn,
} from './testing/small-changes.ts';

const namespace = objectOf('Namespace', 'shop');
const claim = objectOf('PersistentVolumeClaim', 'a', { spec: claimSpec() });
const secret = objectOf('Secret', 'a', { data: { A: '' } });
const needingSecret = { 'container.envFrom': [{ secretRef: { name: 'a' } }] };
const external = custom('external-secrets.io/v1', 'ExternalSecret');
const readingConfig = cronJob({}, { envFrom: [{ configMapRef: { name: 'a' } }] });
const repository = custom('source.toolkit.fluxcd.io/v1', 'HelmRepository');
const helmRelease = custom('helm.toolkit.fluxcd.io/v2', 'HelmRelease', {
  chart: { spec: { sourceRef: { kind: 'HelmRepository', name: 'a' } } },
});
const withDisks = { ...stateful, 'web.spec.volumeClaimTemplates': [{ metadata: { name: 'data' }, spec: claimSpec() }] };
const annotated = (key: string, value: string) => objectOf('Namespace', 'shop', {}, { [key]: value });

test.each<[string, unknown, Edits, string, Circumstances?]>([
  ['a Namespace', namespace, {}, 'finding'],
  ['a claim that nobody mounts', claim, {}, 'finding'],
  ['a volume', objectOf('PersistentVolume', 'a'), {}, 'finding'],
  ['a definition', definition, {}, 'finding'],
  ['an unknown kind', database, {}, 'blocks'],
  ['a kind that is only named like a known one', custom('example.com/v1', 'ServiceMonitor'), {}, 'blocks'],
  ['a Prometheus, which has data', custom('monitoring.coreos.com/v1', 'Prometheus'), {}, 'blocks'],
  ['a StorageClass', objectOf('StorageClass', 'a', { apiVersion: 'storage.k8s.io/v1' }), {}, 'blocks'],
  ['a monitor', monitor, {}, 'harmless'],
  ['a Job', job('a'), {}, 'harmless'],
  ['a test of Helm', objectOf('Pod', 'a', {}, hookAt('test')), {}, 'harmless', { deployer: flux }],
  ['a ConfigMap that nothing needs', configMap('a'), {}, 'harmless'],
  ['a ConfigMap of the cluster', configMap('a'), { 'a.metadata.namespace': 'kube-system' }, 'blocks'],
  ['a ConfigMap of running pods', configMap('a'), needingConfig('a'), 'finding'],
  ['that of a workload without pods', configMap('a'), { ...needingConfig('a'), 'web.spec.replicas': 0 }, 'finding'],
  ['that of a CronJob', configMap('a'), { readingConfig }, 'finding'],
  [
    'one that is named like a Certificate',
    configMap('a'),
    { ...needingConfig('a'), ...withCertificate('a') },
    'finding',
  ],
  [
    'one of another namespace',
    configMap('a'),
    { readingConfig, 'readingConfig.metadata.namespace': 'b', 'a.metadata.namespace': 'c' },
    'harmless',
  ],
  ['one whose reader has no namespace', configMap('a'), { readingConfig, 'a.metadata.namespace': 'c' }, 'finding'],
  ['one without a namespace', configMap('a'), { readingConfig, 'readingConfig.metadata.namespace': 'b' }, 'finding'],
  ['one that another target needs', configMap('a'), {}, 'finding', { other: { has: { readingConfig } } }],
  [
    'one that another target has for itself',
    configMap('a'),
    {},
    'harmless',
    { other: { has: { readingConfig, a: configMap('a') } } },
  ],
  [
    'one that another target may provide',
    configMap('a'),
    needingConfig('a'),
    'question',
    { other: { has: { a: configMap('a') } } },
  ],
  [
    'one that moves to another target',
    configMap('a'),
    needingConfig('a'),
    'harmless',
    { other: { adds: { a: configMap('a') } } },
  ],
  ['a Secret that a controller creates', secret, { ...needingSecret, ...withCertificate('a') }, 'harmless'],
  [
    'the Secret of an Ingress',
    secret,
    { route: ingress(['a.example.com']), 'route.spec.tls': [{ secretName: 'a' }] },
    'blocks',
  ],
  [
    'a Secret that an annotation names',
    secret,
    { route: ingress(['a.example.com']), 'route.metadata.annotations': { 'example.com/auth-secret': 'default/a' } },
    'blocks',
  ],
  ['a Secret for images', secret, { 'pod.spec.imagePullSecrets': [{ name: 'a' }] }, 'blocks'],
  ['an optional Secret', secret, { 'container.envFrom': [{ secretRef: { name: 'a', optional: true } }] }, 'harmless'],
  ['the ServiceAccount of pods', objectOf('ServiceAccount', 'a'), { 'pod.spec.serviceAccountName': 'a' }, 'finding'],
  ['the ExternalSecret of pods', external, needingSecret, 'finding'],
  ['an ExternalSecret that nothing needs', external, {}, 'harmless'],
  ['a Certificate, whose Secret stays', withCertificate('a').certificate, needingSecret, 'question'],
  ['a HelmRelease whose objects are not compared', helmRelease, {}, 'blocks', { followsPointers: false }],
  ['a source that is in use', repository, { helmRelease }, 'blocks'],
  ['a source that is not', repository, {}, 'harmless'],
  [
    'a Service for something outside',
    objectOf('Service', 'a', { spec: { externalName: 'example.com' } }),
    {},
    'blocks',
  ],
  ['a Namespace under kubectl', namespace, {}, 'question', { deployer: kubectl }],
  ['a Namespace under Argo CD', namespace, {}, 'finding', { deployer: argo }],
  ['one that Argo CD prunes only on request', namespace, {}, 'question', { deployer: { ...argo, prunes: false } }],
  [
    'one with Prune=false',
    annotated('argocd.argoproj.io/sync-options', 'Prune=false'),
    {},
    'harmless',
    { deployer: argo },
  ],
  ['one that Flux does not prune', namespace, {}, 'harmless', { deployer: { ...flux, prunes: false } }],
  ['one that Helm keeps', annotated('helm.sh/resource-policy', 'keep'), {}, 'harmless'],
  ['one that is a hook', objectOf('Namespace', 'shop', {}, early), {}, 'harmless'],
  ['one that moves to another target', namespace, {}, 'question', { deployer: flux, other: { adds: { namespace } } }],
  [
    'one that moves to another folder',
    namespace,
    {},
    'harmless',
    { deployer: kubectl, other: { adds: { namespace } } },
  ],
  ['one that another cluster keeps', namespace, {}, 'finding', { deployer: flux, other: { has: { namespace } } }],
  ['one that may be in an unread chart', namespace, {}, 'blocks', { unread: 'redis' }],
  ['an unknown kind under kubectl', database, {}, 'blocks', { deployer: kubectl }],
])('deleting %s', (_, a, more, outcome, circumstances) => {
  expect(outcomesOf({ a, ...more }, { a: null }, circumstances)).toBe(outcome);
});

const bound = { 'claim.spec.volumeName': 'disk-1' };
const api = { 'deployment/api': null, 'service/api': null };
const apiRoute = { route: ingress(['api.example.com'], 'api') };

test.each<[string, Edits, Edits, string, Circumstances?]>([
  ['a renamed claim', withClaim('a'), withClaim('b'), 'finding, named, harmless'],
  [
    'a claim whose volume may be taken over',
    withClaim('a'),
    { ...withClaim('b'), ...bound },
    'question, named, harmless',
  ],
  [
    'a claim that Flux creates anew',
    withClaim('a'),
    withClaim('a', '1Gi'),
    'finding',
    { deployer: { ...flux, recreates: true } },
  ],
  ['a ConfigMap that becomes an early hook', withConfig('a'), withConfig('a', early), 'finding'],
  ['one that a later hook brings back', withConfig('a'), withConfig('a', hookAt('post-upgrade')), 'named'],
  ['a SecretProviderClass of pods', withProvider('a'), { provider: null }, 'finding'],
  ['a StatefulSet with claims', withDisks, renamed, 'finding, named'],
  ['a workload with its Service', workload('api'), api, 'simulated, simulated'],
  [
    'the same with its route',
    { ...workload('api'), ...apiRoute },
    { ...api, route: null },
    'simulated, simulated, harmless',
  ],
  ['the same without its route', { ...workload('api'), ...apiRoute }, api, 'simulated, finding'],
  ['a whole target', { claim, monitor }, {}, 'blocks, blocks, question, blocks', { isRemoved: true, report: null }],
])('%s', (_, before, change, outcomes, circumstances) => {
  expect(outcomesOf(before, change, circumstances)).toBe(outcomes);
});

test('the finding on a claim names whose data it has, also that of a CronJob', () => {
  const volumes = [{ name: 'data', persistentVolumeClaim: { claimName: 'a' } }];
  const backup = cronJob({ volumes }, { volumeMounts: [{ name: 'data', mountPath: '/data' }] });
  expect(reportOn({ claim, backup }, { claim: null }).findings).toMatchObject([
    {
      key: 'delete/default/persistentvolumeclaim/a',
      headline: 'This update deletes the PersistentVolumeClaim a, which has the data of backup.',
    },
  ]);
});

test.each([
  ['Delete', /and with it the claims that have its data/],
  ['Retain', /nothing serves the data on its claims/],
])('the finding on a StatefulSet says what whenDeleted: %s does', (whenDeleted, words) => {
  const before = { ...withDisks, 'web.spec.persistentVolumeClaimRetentionPolicy': { whenDeleted } };
  expect(reportOn(before, renamed).findings[0]?.headline).toMatch(words);
});

test('a deletion that no run has covered is accepted by its own key', () => {
  const { changes } = reportOn(workload('api'), { 'deployment/api': null }, { report: null });
  expect(changes).toMatchObject([{ outcome: 'not-judged', key: 'delete/default/deployment/api' }]);
});

const other = objectOf('PersistentVolumeClaim', 'b', { spec: claimSpec() });
const clusterKey = 'default/cluster.postgresql.cnpg.io/a';

test.each<[string, Edits, string, string]>([
  ['its own key', { claim }, 'delete/default/persistentvolumeclaim/a', 'passed'],
  ['the key of another claim', { claim, other }, 'delete/default/persistentvolumeclaim/a', 'failed'],
  ['its own key, for an unknown kind', { database }, `delete/${clusterKey}`, 'passed'],
  ['the key of its changes', { database }, `change/${clusterKey}`, 'not-judged'],
  ['the key of its kind', { database }, 'change/cluster.postgresql.cnpg.io', 'not-judged'],
])('a deletion that is accepted with %s', (_, before, key, conclusion) => {
  const change = Object.fromEntries(Object.keys(before).map((name) => [name, null]));
  expect(conclusionOf(reportOn(before, change, { accepted: { [key]: 'Intended.' } }))).toBe(conclusion);
});

test('accepting the update of a workload covers its claim, as in earlier releases', () => {
  const report = reportOn(withClaim('a'), withClaim('b'), { accepted: { 'update/web': 'Only a cache.' } });
  expect([conclusionOf(report), report.findings[0]?.accepted]).toEqual(['passed', 'Only a cache.']);
});
