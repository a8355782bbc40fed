/** The outcomes of changed and added objects. */

import { expect, test } from 'vitest';
import { conclusionOf } from '../report/base.ts';
import { findingOf } from '../update/testing/made-up-trials.ts';
import {
  claimSpec,
  configMap,
  type Edits,
  flux,
  job,
  mounting,
  narrowerService,
  newImage,
  objectOf,
  readingKey,
  stateful,
  withClaim,
  withConfig,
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

const policy = custom('cilium.io/v2', 'CiliumNetworkPolicy');
const budget = objectOf('PodDisruptionBudget', 'a', { apiVersion: 'policy/v1', spec: { maxUnavailable: 1 } });
const route = ingress(['a.example.com']);
const external = custom('external-secrets.io/v1', 'ExternalSecret');
const needingSecret = { 'container.envFrom': [{ secretRef: { name: 'a' } }] };
const unplayed = { report: null };

test.each<[string, unknown, string, Circumstances?]>([
  ['an unknown kind', database, 'named'],
  ['a kind that can turn requests away', policy, 'blocks'],
  ['a monitor', monitor, 'harmless'],
  ['a ConfigMap', configMap('a'), 'harmless'],
  ['a budget without pods', budget, 'named'],
  ['a budget in a target that is not simulated', budget, 'blocks', unplayed],
  ['a pod that runs once', objectOf('Pod', 'a', { spec: { restartPolicy: 'Never' } }), 'named'],
])('adding %s', (_, a, outcome, circumstances) => {
  expect(outcomesOf({}, { a }, circumstances)).toBe(outcome);
});

const morePods = { 'web.spec.replicas': 2 };
const twoKeys = { a: configMap('a'), 'a.data.B': '2' };
const withTls = { route, 'route.spec.tls': [{ secretName: 'a' }] };
const notStarted = { report: { leftOut: undefined as never } };

test.each<[string, Edits, Edits, string, Circumstances?]>([
  ['a workload', {}, morePods, 'simulated'],
  ['one that does not start', {}, newImage, 'blocks', { report: { leftOut: [{ name: 'web', what: 'a', fix: 'b' }] } }],
  ['one of an application that does not start', {}, newImage, 'blocks', notStarted],
  [
    'one of an application that is not judged',
    {},
    newImage,
    'named',
    { report: { ...notStarted.report, verdict: 'not-judged' } },
  ],
  ['an unknown kind', { database }, { 'database.spec.instances': 1 }, 'blocks'],
  ['its version label', { database }, { 'database.metadata.labels': { 'helm.sh/chart': 'shop-2' } }, 'harmless'],
  ['another of its labels', { database }, { 'database.metadata.labels': { hibernate: 'on' } }, 'blocks'],
  ['a monitor', { monitor }, { 'monitor.spec.jobLabel': 'b' }, 'harmless'],
  ['the size of a claim', withClaim('a'), withClaim('a', '3Gi'), 'harmless'],
  [
    'a Job in a target that is not simulated',
    { a: job('a') },
    { 'a.spec.template.spec.containers.0.image': 'b' },
    'finding',
    unplayed,
  ],
  ['a ConfigMap of pods', withConfig('a'), { 'config.data.A': '2' }, 'named'],
  ['a ConfigMap of something else', twoKeys, { 'a.data.A': '2' }, 'named'],
  ['a ConfigMap of the cluster', { ...twoKeys, 'a.metadata.namespace': 'kube-system' }, { 'a.data.A': '2' }, 'blocks'],
  ['a dashboard', { ...twoKeys, 'a.metadata.labels.grafana_dashboard': '1' }, { 'a.data.A': '2' }, 'harmless'],
  ['a key that a CronJob reads', { ...twoKeys, backup: cronJob({}, readingKey('B')) }, { 'a.data.B': null }, 'finding'],
  ['a key that it does not read', { ...twoKeys, backup: cronJob({}, readingKey('A')) }, { 'a.data.B': null }, 'named'],
  ['what an ExternalSecret reads', { external, ...needingSecret }, { 'external.spec.data': [] }, 'named'],
  ['what it creates', { external, ...needingSecret }, { 'external.spec.target.name': 'b' }, 'finding'],
  ['the schema of a definition', { definition }, { 'definition.spec.names.shortNames': ['or'] }, 'harmless'],
  ['its versions', { definition }, { 'definition.spec.versions.0.served': false }, 'blocks'],
  ['the port of a route', { route }, { 'route.spec.rules.0.http.paths.0.backend.service.port.number': 81 }, 'named'],
  ['an annotation of a route', { route }, { 'route.metadata.annotations.timeout': '9' }, 'named'],
  [
    'an annotation of a route, and its port',
    { route },
    { 'route.metadata.annotations.timeout': '9', 'route.spec.rules.0.http.paths.0.backend.service.port.number': 81 },
    'named',
  ],
  [
    'only an annotation, in a target that is not simulated',
    { route },
    { 'route.metadata.annotations.timeout': '9' },
    'named',
    unplayed,
  ],
  [
    'the annotation and the port there',
    { route },
    { 'route.metadata.annotations.timeout': '9', 'route.spec.rules.0.http.paths.0.backend.service.port.number': 81 },
    'blocks',
    unplayed,
  ],
  ['its class', { route, 'route.spec.ingressClassName': 'a' }, { 'route.spec.ingressClassName': 'b' }, 'blocks'],
  ['its certificate', withTls, { 'route.spec.tls.0.secretName': 'b' }, 'named'],
  ['whether it has one', withTls, { 'route.spec.tls': null }, 'blocks'],
  ['the selector of a Service', {}, narrowerService, 'simulated, simulated'],
  ['who may reach its load balancer', {}, { 'service/web.spec.loadBalancerSourceRanges': ['10.0.0.0/8'] }, 'named'],
  [
    'an external name',
    { a: objectOf('Service', 'a', { spec: { externalName: 'a.example.com' } }) },
    { 'a.spec.externalName': 'b' },
    'blocks',
  ],
  ['the labels of a Namespace', { a: objectOf('Namespace', 'a') }, { 'a.metadata.labels.team': 'b' }, 'named'],
])('changing %s', (_, before, change, outcome, circumstances) => {
  expect(outcomesOf(before, change, circumstances)).toBe(outcome);
});

test.each([
  ['new', 'finding'],
  ['unchanged', 'simulated'],
] as const)('a workload whose finding is %s has the outcome %s', (sinceBase, outcome) => {
  const object = { kind: 'Deployment', namespace: 'default', name: 'web' };
  const findings = [{ ...findingOf('rollout/web'), object, sinceBase }];
  expect(outcomesOf({}, morePods, { report: { findings } })).toBe(outcome);
});

test('a new finding about another object is not the outcome of this one', () => {
  const object = { kind: 'Deployment', namespace: 'default', name: 'api' };
  const position = { file: 'api.yaml', line: 1, column: 1 };
  const findings = [{ ...findingOf('rollout/api'), object, position, sinceBase: 'new' as const }];
  expect(outcomesOf({}, morePods, { report: { findings } })).toBe('simulated');
});

test('one line accepts the changes of a kind, and the report shows no value', () => {
  const both = { database, copy: database, 'copy.metadata.name': 'b' };
  const change = { 'database.spec.password': 'hunter2', 'copy.spec.instances': 1 };
  const report = reportOn(both, change);
  expect(conclusionOf(report)).toBe('not-judged');
  expect(report.unread).toMatchObject([
    { key: 'change/cluster.postgresql.cnpg.io', name: 'the Cluster a and the Cluster b' },
  ]);
  expect(report.changes?.map(({ fields }) => fields)).toEqual([['spec.password'], ['spec.instances']]);
  expect(JSON.stringify(report)).not.toContain('hunter2');
  const accepted = { 'change/cluster.postgresql.cnpg.io': 'The database team reviews these.' };
  expect(conclusionOf(reportOn(both, change, { accepted }))).toBe('passed');
});

const rbac = 'rbac.authorization.k8s.io';
const rule = (verbs: string[], more: object = {}) => ({ apiGroups: [''], resources: ['pods'], verbs, ...more });
const withRole = {
  account: objectOf('ServiceAccount', 'a'),
  role: objectOf('Role', 'a', { apiVersion: `${rbac}/v1`, rules: [rule(['get', 'list'])] }),
  binding: objectOf('RoleBinding', 'a', {
    apiVersion: `${rbac}/v1`,
    roleRef: { apiGroup: rbac, kind: 'Role', name: 'a' },
    subjects: [{ kind: 'ServiceAccount', name: 'a' }],
  }),
};
const group = { kind: 'Group', name: 'developers' };

test.each<[string, Edits, Edits, string]>([
  ['a role gets a verb', {}, { 'role.rules': [rule(['get', 'list', 'watch'])] }, 'harmless'],
  ['its rule is split', {}, { 'role.rules': [rule(['get']), rule(['list'])] }, 'harmless'],
  ['it gets all verbs', {}, { 'role.rules': [rule(['*'])] }, 'harmless'],
  ['it loses a verb', {}, { 'role.rules': [rule(['get'])] }, 'blocks'],
  [
    'it loses one of two rules',
    { 'role.rules': [rule(['get']), rule(['list'])] },
    { 'role.rules': [rule(['get'])] },
    'blocks',
  ],
  ['it is limited to some names', {}, { 'role.rules': [rule(['get', 'list'], { resourceNames: ['a'] })] }, 'blocks'],
  ['it is deleted', {}, { role: null }, 'blocks'],
  ['a role for people loses a verb', { 'binding.subjects': [group] }, { 'role.rules': [rule(['get'])] }, 'harmless'],
  [
    'a role for all ServiceAccounts does',
    { 'binding.subjects': [{ ...group, name: 'system:serviceaccounts' }] },
    { 'role.rules': [rule(['get'])] },
    'blocks',
  ],
  [
    'an aggregated role does',
    { binding: null, 'role.metadata.labels': { 'aggregate-to-edit': 'true' } },
    { 'role.rules': [rule(['get'])] },
    'blocks',
  ],
  ['a binding gets a subject', {}, { 'binding.subjects.1': group }, 'harmless'],
  [
    'it names the ServiceAccount of another namespace',
    { 'binding.subjects.0.namespace': 'b' },
    { 'binding.subjects.0.namespace': 'c' },
    'blocks',
  ],
  ['it loses its ServiceAccount', {}, { 'binding.subjects': [group] }, 'blocks'],
  ['it is deleted', {}, { binding: null }, 'blocks'],
  ['all of them are deleted', {}, { account: null, role: null, binding: null }, 'harmless, harmless, harmless'],
])('permissions: %s', (_, before, change, outcomes) => {
  expect(outcomesOf({ ...withRole, ...before }, change)).toBe(outcomes);
});

const withDisks = {
  ...stateful,
  'web.spec.replicas': 3,
  'web.spec.volumeClaimTemplates': [{ metadata: { name: 'data' }, spec: claimSpec() }],
  'container.volumeMounts': [{ name: 'data', mountPath: '/data' }],
};
const withFolders = {
  ...withClaim('a'),
  'container.volumeMounts': ['cache', 'pages'].map((subPath) => ({
    name: 'data',
    mountPath: `/data/${subPath}`,
    subPath,
  })),
};
const withSidecar = {
  ...withClaim('a'),
  'pod.spec.containers.1': { name: 'backup', image: 'a', volumeMounts: [{ name: 'data', mountPath: '/source' }] },
};
const deletingDisks = { ...withDisks, 'web.spec.persistentVolumeClaimRetentionPolicy.whenScaled': 'Delete' };

test.each<[string, Edits, Edits, string, Circumstances?]>([
  ['an emptyDir replaces a claim', withClaim('a'), mounting({ emptyDir: {} }), 'question'],
  ['another folder of it is mounted', withClaim('a'), { 'container.volumeMounts.0.subPath': 'b' }, 'question'],
  ['its path gets a slash', withClaim('a'), { 'container.volumeMounts.0.mountPath': '/data/' }, 'named'],
  [
    'it is renamed, and not pruned',
    withClaim('a'),
    withClaim('b'),
    'harmless, question, harmless',
    { deployer: { ...flux, prunes: false } },
  ],
  ['an emptyDir is no longer mounted', mounting({ emptyDir: {} }), { 'container.volumeMounts': [] }, 'named'],
  ['one of two folders is no longer mounted', withFolders, { 'container.volumeMounts.1': null }, 'question'],
  [
    'one mount replaces both',
    withFolders,
    { 'container.volumeMounts': [{ name: 'data', mountPath: '/data' }] },
    'named',
  ],
  ['a sidecar goes with its mount', withSidecar, { 'pod.spec.containers.1': null }, 'named'],
  ['only the sidecar keeps its mount', withSidecar, { 'container.volumeMounts': [] }, 'question'],
  ['a StatefulSet no longer mounts its claims', withDisks, { 'container.volumeMounts': [] }, 'question'],
  ['it shrinks and keeps them', withDisks, { 'web.spec.replicas': 2 }, 'simulated'],
  ['it shrinks and deletes them', deletingDisks, { 'web.spec.replicas': 2 }, 'question'],
  ['it keeps its size', deletingDisks, newImage, 'named'],
])('data: %s', (_, before, change, outcomes, circumstances) => {
  expect(outcomesOf(before, change, circumstances)).toBe(outcomes);
});

const sealed = custom('bitnami.com/v1alpha1', 'SealedSecret', { encryptedData: { A: 'a', B: 'b' } });
const fetching = custom('external-secrets.io/v1', 'ExternalSecret', { data: [{ secretKey: 'A' }] });

test.each<[string, unknown, Edits, string]>([
  ['a SealedSecret loses it', sealed, { 'a.spec.encryptedData.A': null }, 'finding'],
  ['it loses another one', sealed, { 'a.spec.encryptedData.B': null }, 'named'],
  ['an ExternalSecret renames it', fetching, { 'a.spec.data.0.secretKey': 'B' }, 'finding'],
  ['it fetches all keys instead', fetching, { 'a.spec.data': null, 'a.spec.dataFrom': [{ extract: {} }] }, 'question'],
  ['a template replaces it', fetching, { 'a.spec.target.template.data.B': 'b' }, 'finding'],
  [
    'a template adds another',
    fetching,
    { 'a.spec.target.template': { mergePolicy: 'Merge', data: { B: 'b' } } },
    'named',
  ],
])('a generated key that pods read: %s', (_, a, change, outcome) => {
  const env = [{ name: 'A', valueFrom: { secretKeyRef: { name: 'a', key: 'A' } } }];
  expect(outcomesOf({ a, 'container.env': env }, change)).toBe(outcome);
});

const release = custom('helm.toolkit.fluxcd.io/v2', 'HelmRelease');
const application = custom('argoproj.io/v1alpha1', 'Application', { destination: { name: 'in-cluster' } });
const attached = custom('gateway.networking.k8s.io/v1', 'HTTPRoute', { parentRefs: [{ name: 'public' }] });

test.each<[string, unknown, Edits, string]>([
  ['a release gets another name', release, { 'a.spec.releaseName': 'b' }, 'blocks'],
  ['it is stored elsewhere', release, { 'a.spec.storageNamespace': 'b' }, 'blocks'],
  ['its target namespace becomes part of its name', release, { 'a.spec.targetNamespace': 'shop' }, 'blocks'],
  [
    'its defaults are written out',
    release,
    { 'a.spec': { releaseName: 'a', targetNamespace: 'shop', storageNamespace: 'shop' } },
    'harmless',
  ],
  ['it gets a kubeconfig', release, { 'a.spec.kubeConfig.secretRef.name': 'b' }, 'blocks'],
  ['it moves to another namespace', release, { 'a.metadata.namespace': 'b' }, 'blocks, harmless'],
  ['an Application gets another cluster', application, { 'a.spec.destination.name': 'b' }, 'blocks'],
  [
    'it names its cluster by address',
    application,
    { 'a.spec.destination': { server: 'https://kubernetes.default.svc' } },
    'harmless',
  ],
  ['a route takes the gateway of another namespace', attached, { 'a.spec.parentRefs.0.namespace': 'b' }, 'blocks'],
  ['it writes out the namespace of its gateway', attached, { 'a.spec.parentRefs.0.namespace': 'shop' }, 'named'],
])('moves: %s', (_, a, change, outcomes) => {
  expect(outcomesOf({ a, 'a.metadata.namespace': 'shop' }, change)).toBe(outcomes);
});

test('an accepted host does not hide that its Ingress also leaves its class', () => {
  const before = { route: ingress(['a.com', 'b.com']), 'route.spec.ingressClassName': 'public' };
  const conclusionWith = (className: string) => {
    const change = { route: ingress(['a.com']), 'route.spec.ingressClassName': className };
    const accepted = Object.fromEntries(reportOn(before, change).findings.map(({ key }) => [key, 'it has moved']));
    return conclusionOf(reportOn(before, change, { accepted }));
  };
  expect(['public', 'internal'].map(conclusionWith)).toEqual(['passed', 'not-judged']);
});
