/** The files of small repositories that deploy one well-built server. */

import { stringify } from 'yaml';
import { repositoryDisk } from '../../cluster/files/repository-disk.ts';
import { valueAt } from '../../cluster/manifests/field-path.ts';
import { temporaryTree } from '../../cluster/testing/temporary-tree.ts';
import { TargetChoice, type TargetOptions } from '../targets/target-choice.ts';
import { manifestOf, wellBuilt } from './well-built-shop.ts';

export type RepositoryTexts = Record<string, string>;

export const repoURL = 'https://example.com/team/shop';

export const server = (replicas: number, name = 'web') => manifestOf(wellBuilt(name, replicas));

/** The files of a chart whose value `pods` is its replicas, without a `Chart.yaml`. */
export const chartFiles = (pods = 3) => ({
  'values.yaml': `pods: ${pods}\n`,
  'templates/all.yaml': server(9).replace('replicas: 9', 'replicas: {{ .Values.pods }}'),
});

export const localChart: RepositoryTexts = {
  'chart/Chart.yaml': 'apiVersion: v2\nname: web\nversion: 1.0.0',
  ...Object.fromEntries(Object.entries(chartFiles()).map(([name, text]) => [`chart/${name}`, text])),
};

export const documentOf = (apiVersion: string, kind: string, spec: object, name = 'web') =>
  `---\n${stringify({ apiVersion, kind, metadata: { name }, spec })}`;

const sourceRef = { kind: 'GitRepository', name: 'flux-system' };

export const argo = (source: object, name?: string) =>
  documentOf('argoproj.io/v1alpha1', 'Application', { source: { repoURL, ...source } }, name);
export const flux = (spec: object, name?: string) =>
  documentOf('kustomize.toolkit.fluxcd.io/v1', 'Kustomization', { sourceRef, ...spec }, name);
export const release = (spec: object, name?: string) =>
  documentOf(
    'helm.toolkit.fluxcd.io/v2',
    'HelmRelease',
    { chart: { spec: { chart: 'chart', sourceRef } }, ...spec },
    name,
  );

/** A patch of Kustomize that sets the replicas. */
export const scaling = (value: number) => ({
  target: { kind: 'Deployment' },
  patch: JSON.stringify([{ op: 'add', path: '/spec/replicas', value }]),
});

/** Writes a repository, and returns its targets. */
export function choiceIn(texts: RepositoryTexts, options: Partial<TargetOptions> = {}): TargetChoice {
  const root = temporaryTree({ '.git/config': '', ...texts })();
  return new TargetChoice([root], { files: repositoryDisk([root]), namedAs: '.', ...options });
}

/** Returns the replicas of each Deployment of production, and then what could not be read. */
export function deployedBy(choice: TargetChoice): unknown[] {
  const reads = choice.readAll();
  const problems = [
    ...reads.flatMap(({ gaps, mistakes }) => (mistakes.length > 0 ? [] : gaps.unread)),
    ...choice.unreadable,
  ];
  const replicas = reads.flatMap(({ manifests }) =>
    manifests.flatMap(({ object }) => valueAt(object, 'spec.replicas') ?? []),
  );
  return [...replicas, ...problems.map(({ what }) => what)];
}
