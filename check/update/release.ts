/** The objects of one commit as a deployer gets them, and what their pods need of each other. */

import { valueAt } from '../../cluster/manifests/field-path.ts';
import { type Manifest, readLocated } from '../../cluster/manifests/manifests.ts';
import { templateOf } from '../../cluster/manifests/pod-templates.ts';
import { deepEqual } from '../../protocol/deep-equal.ts';
import type { KubernetesObject } from '../../protocol/objects.ts';
import type { SourceManifest } from '../../story/application/learn/sources.ts';
import { podDependenciesOf } from '../../story/import/placeholder-objects.ts';
import { hasRightTypes } from '../../story/import/recording.ts';
import { type Deployer, helmDeployer, kubectlDeployer, withHelmDefaults } from '../setup/deployer.ts';
import { withoutSecretValues } from '../sources/blank-secrets.ts';
import { isHook } from '../sources/deployed-objects.ts';
import type { ReleaseParts } from '../sources/read-application.ts';
import type { ReadObject } from '../sources/rollouts.ts';
import type { CheckInput } from '../start/check-input.ts';
import { type GeneratedObject, generatedBy } from './generated-objects.ts';
import { isProvider, providerOf, readProvider } from './secret-providers.ts';

/** One commit of an application. */
export type ReleaseInput = Pick<CheckInput, 'manifests' | 'application' | 'release' | 'deployer'>;

/** What a deployer applies. */
export interface Release {
  readonly deployer: Deployer;
  /** By `idOf`, without hooks and placeholders. */
  readonly objects: ReadonlyMap<string, Manifest>;
  readonly hooks: readonly Manifest[];
  /** The objects that Helm does not deploy: they lie beside the chart, and are taken to come first. */
  readonly neighbours: ReadonlySet<Manifest>;
  /** What the controllers of its custom resources create. */
  readonly generated: readonly GeneratedObject[];
  readonly varyingNames: ReleaseParts['varyingNames'];
}

/** A manifest, or anything else that holds an object. */
export type Holder = { readonly object: KubernetesObject };

/** Returns the name of an object in a story: `shop/deployment/web`. */
export function idOf({ object: { kind, metadata } }: Holder): string {
  return [metadata.namespace, kind.toLowerCase(), metadata.name].filter(Boolean).join('/');
}

/** `the Deployment web` */
export function mention({ object: { kind, metadata } }: Holder): string {
  return `the ${kind} ${metadata.name}`;
}

/** Returns whether an object runs to its end. */
export const isTask = ({ object }: Holder) => object.kind === 'Job' || (object.kind === 'Pod' && isHook(object));

function manifestsOf(objects: readonly ReadObject[]): Manifest[] {
  return objects
    .flatMap((one) => (isProvider(one) ? readProvider(one) : readLocated([{ ...one, value: one.object }]).manifests))
    .filter(({ object }) => hasRightTypes(object))
    .map(withoutSecretValues);
}

/** Returns all besides the manifests on which the result of a deployment depends. */
export function orderedPartsOf(release: ReleaseParts | undefined): unknown[] {
  const { hooks = [], unplayed = [], overwritten = [] } = release ?? {};
  return [
    ...manifestsOf([...hooks, ...unplayed.filter(isProvider)]).map(({ object }) => object),
    ...overwritten.map(({ earlier, last }) => [idOf(last), deepEqual(earlier.object, last.object)]),
  ];
}

/** Returns the release of a commit. */
export function readRelease({ manifests, release, ...input }: ReleaseInput): Release {
  const { hooks = [], unplayed = [], charts = [], rendered = [], varyingNames = new Map() } = release ?? {};
  const tool = input.deployer ?? (charts.length > 0 ? helmDeployer : kubectlDeployer);
  const deployer = withHelmDefaults(tool, release?.helmVersion);
  const hasHooks = deployer.tool === 'Helm' || deployer.tool === 'Argo CD';
  const objects = [...manifests, ...manifestsOf(unplayed.filter(isProvider))].filter(
    ({ object, isStandIn }: SourceManifest) => !isStandIn && !(hasHooks && isHook(object)),
  );
  return {
    deployer,
    objects: new Map(objects.map((one) => [idOf(one), one])),
    hooks: hasHooks ? manifestsOf(hooks) : [],
    neighbours: new Set(objects.filter(({ position }) => deployer.tool === 'Helm' && !charts.includes(position.file))),
    generated: rendered.flatMap(({ object }) => generatedBy(object)),
    varyingNames,
  };
}

/** Returns the objects without which the pods of an object do not start, with the keys that they read. */
export function needsOf({ object }: Holder): Holder[] {
  const { namespace = 'default' } = object.metadata;
  const written = templateOf(object)?.spec;
  if (written === undefined) return [];
  const { imagePullSecrets, ...spec }: typeof written = JSON.parse(JSON.stringify(written), (_, value) =>
    value?.optional === true ? undefined : value,
  );
  const mounts = [...spec.containers, ...(spec.initContainers ?? [])].flatMap(({ volumeMounts = [] }) => volumeMounts);
  const volumes = (spec.volumes ?? []).filter(({ name }) => mounts.some((one) => one.name === name));
  const providers = volumes.flatMap((one) => valueAt(one, 'csi.volumeAttributes.secretProviderClass') ?? []);
  return [
    ...podDependenciesOf({ ...spec, volumes }, namespace).filter(({ kind }) => kind !== 'CSIDriver'),
    ...providers.map((name) => providerOf({ name: String(name), namespace })),
  ].map((needed) => ({ object: needed }));
}

/** Returns the keys of a ConfigMap or Secret. */
export function dataKeysOf(holder: Holder | undefined): string[] {
  return ['data', 'binaryData'].flatMap((field) => Object.keys(valueAt(holder?.object, field) ?? {}));
}
