/** What kubectl, Helm, Argo CD and Flux do differently when they deploy a change. */

import { valueAt } from '../../cluster/manifests/field-path.ts';
import { isKeptByHelm, listIn } from '../../cluster/manifests/helm-release.ts';
import type { JsonObject } from '../../protocol/json-object.ts';
import { fieldsOf, objectsOf, textsOf } from '../../protocol/kubernetes/tables/fields.ts';
import type { KubernetesObject } from '../../protocol/objects.ts';
import type { UpdateResult } from '../report/check-report.ts';

/** A tool with its settings. */
export interface Deployer {
  readonly tool: UpdateResult['deployer'];
  /** Whether it deletes what the files no longer have, and whether it first waits until the rest is healthy. */
  readonly prunes: boolean;
  readonly prunesLast?: boolean;
  /** For Helm, it is absent where the version decides. */
  readonly isServerSide?: boolean;
  /** Whether it fails at a field that another manager has changed, instead of taking it over. */
  readonly stopsAtConflicts?: boolean;
  /** Whether it overwrites objects instead of patching them. */
  readonly replaces?: boolean;
  /** Whether it deletes and creates an object whose update is refused. */
  readonly recreates?: boolean;
  /** For Helm: `--take-ownership` and `--wait`. */
  readonly adopts?: boolean;
  readonly waits?: boolean;
  /** The workloads whose replicas it leaves alone. */
  readonly ignoredReplicas?: readonly { readonly kind?: unknown; readonly name?: unknown }[];
}

export const kubectlDeployer: Deployer = { tool: 'kubectl apply', prunes: false };
export const helmDeployer: Deployer = { tool: 'Helm', prunes: true };

/** Returns the deployer that a HelmRelease, a Kustomization of Flux or an Application of Argo CD sets up. */
export function deployerOf(kind: string, spec: unknown): Deployer {
  const isOn = (path: string) => valueAt(spec, path) === true;
  const forReplicas = (path: string) => objectsOf(valueAt(spec, path)).filter(ignoresReplicas);
  if (kind === 'HelmRelease')
    return {
      ...helmDeployer,
      replaces: isOn('upgrade.force'),
      adopts: !isOn('upgrade.disableTakeOwnership'),
      waits: !isOn('upgrade.disableWait'),
      ...serverSideOf(spec),
      stopsAtConflicts: false,
    };
  if (kind === 'Kustomization') {
    const ignoredReplicas = forReplicas('ignore').map(({ target }) => fieldsOf(target));
    return { tool: 'Flux', prunes: isOn('prune'), isServerSide: true, recreates: isOn('force'), ignoredReplicas };
  }
  const has = (option: string) => textsOf(valueAt(spec, 'syncPolicy.syncOptions')).includes(`${option}=true`);
  return {
    tool: 'Argo CD',
    prunes: isOn('syncPolicy.automated.prune'),
    prunesLast: has('PruneLast'),
    replaces: has('Replace'),
    isServerSide: has('ServerSideApply') && !has('Replace'),
    // Without this option, the rules only hide the difference.
    ignoredReplicas: has('RespectIgnoreDifferences') ? forReplicas('ignoreDifferences') : [],
  };
}

/** Returns what a HelmRelease says about server-side apply. With `auto`, an upgrade does what the installation did. */
function serverSideOf(spec: unknown): Pick<Deployer, 'isServerSide'> {
  const upgrade = valueAt(spec, 'upgrade.serverSideApply');
  if (upgrade === 'enabled' || upgrade === 'disabled') return { isServerSide: upgrade === 'enabled' };
  const install = valueAt(spec, 'install.serverSideApply');
  return typeof install === 'boolean' ? { isServerSide: install } : {};
}

/** Returns a deployer with the defaults of the user's Helm. Helm 4 applies the releases that it installs on the server. */
export function withHelmDefaults(deployer: Deployer, helmVersion = 3): Deployer {
  if (deployer.tool !== 'Helm' || helmVersion < 4) return deployer;
  const { isServerSide = !deployer.replaces, stopsAtConflicts = isServerSide } = deployer;
  return { ...deployer, isServerSide, stopsAtConflicts };
}

/** Returns whether a rule of Flux's `ignore`, or of Argo CD's `ignoreDifferences`, covers the replicas of a workload. */
function ignoresReplicas({ paths, jsonPointers, jqPathExpressions, managedFieldsManagers }: JsonObject): boolean {
  const lastFilterOf = (expression: string) => expression.split('|').at(-1)?.trim();
  return (
    [...textsOf(paths), ...textsOf(jsonPointers)].includes('/spec/replicas') ||
    textsOf(jqPathExpressions).map(lastFilterOf).includes('.spec.replicas') ||
    textsOf(managedFieldsManagers).includes('kube-controller-manager')
  );
}

/** Returns the settings for one object, whose annotations can change them. */
export function settingsFor(
  deployer: Deployer,
  object: KubernetesObject,
): Deployer & { readonly onlyCreates?: boolean } {
  const { tool, prunes, prunesLast, replaces, recreates } = deployer;
  if (tool === 'Helm') return { ...deployer, prunes: !isKeptByHelm(object) };
  if (tool === 'Flux') {
    const { labels, annotations } = object.metadata;
    const is = (key: string, value: string) =>
      String({ ...labels, ...annotations }[`kustomize.toolkit.fluxcd.io/${key}`]).toLowerCase() === value;
    return {
      ...deployer,
      prunes: prunes && !is('prune', 'disabled'),
      recreates: recreates || is('force', 'enabled'),
      onlyCreates: is('ssa', 'ifnotpresent'),
    };
  }
  const has = (option: string) =>
    tool === 'Argo CD' && listIn(object, 'argocd.argoproj.io/sync-options').includes(option);
  return {
    ...deployer,
    prunes: prunes && !has('prune=false') && !has('prune=confirm'),
    prunesLast: prunesLast || has('prunelast=true'),
    replaces: replaces || has('replace=true'),
    recreates: has('force=true'),
  };
}
