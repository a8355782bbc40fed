/** Two properties of `check --base`: it accounts for any change of any object, and names do not decide its verdict. */

import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { type FieldPath, fieldAt, withField } from '../cluster/manifests/field-values.ts';
import { ManifestError } from '../cluster/manifests/problem.ts';
import type { KubernetesObject } from '../protocol/objects.ts';
import { InputError } from '../protocol/text/input-error.ts';
import { type ComparedReport, conclusionOf } from './report/base.ts';
import { checkChange } from './testing/pull-requests.ts';
import { repoURL } from './testing/small-repositories.ts';
import { manifestOf, wellBuilt } from './testing/well-built-shop.ts';

/** The objects of a repository, by `FOLDER/KEY`. */
type Repository = Readonly<Record<string, KubernetesObject>>;

const roles = ['web', 'settings', 'files', 'migrate', 'db', 'space'] as const;
type Names = Readonly<Record<(typeof roles)[number], string>>;

/** Argo CD deploys an application from `app/`, and what it needs from `data/`. */
function repositoryOf({ web, settings, files, migrate, db, space }: Names): Repository {
  const application = (path: string) => `
    apiVersion: argoproj.io/v1alpha1
    kind: Application
    metadata: { name: ${path} }
    spec:
      source: { repoURL: "${repoURL}", path: ${path} }
      destination: { namespace: ${space} }
      syncPolicy: { automated: { prune: true } }`;
  const written = (apiVersion: string, kind: string, name: string, rest = '') =>
    `{ apiVersion: ${apiVersion}, kind: ${kind}, metadata: { name: ${name} }, ${rest} }`;
  const task = (more: string) =>
    `template: { spec: { restartPolicy: Never, containers: [{ name: run, image: "example.com/tool:1", ${more} }] } }`;
  const backend = `backend: { service: { name: ${web}, port: { number: 80 } } }`;
  const texts = {
    'prod/app': application('app'),
    'prod/data': application('data'),
    'app/route': written(
      'networking.k8s.io/v1',
      'Ingress',
      web,
      `spec: { rules: [{ host: shop.example.com, http: { paths: [{ path: /, pathType: Prefix, ${backend} }] } }] }`,
    ),
    'app/certificate': written('cert-manager.io/v1', 'Certificate', settings, `spec: { secretName: ${settings} }`),
    'app/migrate': written('batch/v1', 'Job', migrate, `spec: { ${task('')} }`),
    'app/backup': written(
      'batch/v1',
      'CronJob',
      files,
      `spec: { schedule: "@daily", jobTemplate: { spec: { ${task(`envFrom: [{ configMapRef: { name: ${settings} } }]`)} } } }`,
    ),
    'app/monitor': written('monitoring.coreos.com/v1', 'ServiceMonitor', web, 'spec: { jobLabel: shop }'),
    'data/space': written('v1', 'Namespace', space),
    'data/settings': written('v1', 'ConfigMap', settings, 'data: { MODE: live }'),
    'data/files': written(
      'v1',
      'PersistentVolumeClaim',
      files,
      'spec: { accessModes: [ReadWriteMany], resources: { requests: { storage: 2Gi } } }',
    ),
    'data/db': written('postgresql.cnpg.io/v1', 'Cluster', db, 'spec: { instances: 3 }'),
  };
  const own = Object.entries(wellBuilt(web, 2)).map(([key, object]) => [`app/${key.split('/')[0]}`, object]);
  const all = Object.fromEntries([...own, ...Object.entries(texts).map(([key, text]) => [key, parse(text)])]);
  const named = withField(
    all,
    ['app/deployment', 'spec', 'template', 'spec', 'containers', 0, 'image'],
    'example.com/shop:1',
  );
  return withField(named, ['app/service', 'spec', 'type'], null);
}

/** Returns the paths of all values in an object, besides its kind. */
function leavesOf(value: unknown, path: FieldPath = []): FieldPath[] {
  if (typeof value !== 'object' || value === null) return /^(apiVersion|kind)$/.test(path.join()) ? [] : [path];
  return Object.entries(value).flatMap(([key, inner]) => leavesOf(inner, [...path, Array.isArray(value) ? +key : key]));
}

/** Deletes the object at a path of one step, and otherwise gives a field another value. */
function changed(repository: Repository, path: FieldPath): Repository {
  const value = fieldAt(repository, path);
  if (path.length === 1) return withField(repository, path, null);
  return withField(
    repository,
    path,
    typeof value === 'number' ? value + 1 : typeof value === 'boolean' ? !value : `${value}x`,
  );
}

/** Returns undefined if the head is refused as bad input. */
async function check(base: Repository, path: FieldPath): Promise<ComparedReport | undefined> {
  const textsOf = (repository: Repository) =>
    Object.fromEntries(
      ['prod', 'app', 'data'].map((folder) => [
        `${folder}/all.yaml`,
        manifestOf(Object.fromEntries(Object.entries(repository).filter(([key]) => key.startsWith(`${folder}/`)))),
      ]),
    );
  const before = textsOf(base);
  const edits = Object.entries(textsOf(changed(base, path))).filter(([file, text]) => text !== before[file]);
  return checkChange(before, Object.fromEntries(edits)).catch((error) => {
    if (error instanceof InputError || error instanceof ManifestError) return undefined;
    throw error;
  });
}

const plain = repositoryOf({
  web: 'web',
  settings: 'settings',
  files: 'files',
  migrate: 'migrate',
  db: 'db',
  space: 'shop',
});
const anyChange = fc.constantFrom(...Object.keys(plain)).chain((key) => {
  const fields = leavesOf(plain[key]).map((path) => [key, ...path]);
  return fc.oneof(fc.constant([key]), fc.constantFrom(...fields));
});
const numRuns = Number(process.env.TROUPE_TEST_SEEDS ?? 8);

test.each((await fc.sample(fc.noBias(anyChange), { seed: 1, numRuns })).map((path) => [path]))(
  'the report accounts for a change of %j',
  async (path) => {
    const report = await check(plain, path);
    if (report === undefined) return expect(path.length).toBeGreaterThan(1);
    const { kind, metadata } = plain[path[0] as string] as KubernetesObject;
    const own = report.changes?.filter(({ object }) => object.kind === kind && object.name === metadata.name) ?? [];
    // Where the change leaves a target unreadable, the report names that instead.
    const isUnread = report.unread?.some(({ wasRead }) => !wasRead) === true;
    expect(own.length === 1 || (own.length === 0 && isUnread)).toBe(true);
    const [outcome] = own;
    const isOpen = outcome?.outcome === 'finding' || (outcome?.outcome === 'not-judged' && outcome.key !== undefined);
    const isDispensable = /^(Job|CronJob|Certificate|ServiceMonitor)$/.test(kind);
    if (isOpen || isUnread || (path.length === 1 && !isDispensable)) expect(conclusionOf(report)).not.toBe('passed');
  },
);

/** Names that have parts of placeholders, revisions, kinds and roles. */
const names = ['awesome-app', 'some-tag', 'job-1', 'x-1-y', 'secret', 'name', 'redis', 'worker', 'metrics', 'canary'];
const anyNames = fc
  .shuffledSubarray(names, { minLength: roles.length, maxLength: roles.length })
  .map((drawn) => Object.fromEntries(roles.map((role, i) => [role, drawn[i]])) as Names);

const verdictOf = (report: ComparedReport | undefined) =>
  report && [conclusionOf(report), report.changes?.map(({ object, outcome }) => `${object.kind} ${outcome}`).sort()];

test.each(await fc.sample(fc.noBias(fc.tuple(anyChange, anyNames)), { seed: 2, numRuns }))(
  'the verdict on a change of %j stays with the names %j',
  async (path, others) => {
    expect(verdictOf(await check(repositoryOf(others), path))).toEqual(verdictOf(await check(plain, path)));
  },
);
