/** Turns Argo Rollouts into the Deployments that they are played as. */

import type { Manifest } from '../../cluster/manifests/manifests.ts';
import { withFields } from '../../protocol/copy-object.ts';
import type { KubernetesObject } from '../../protocol/objects.ts';
import { joinNames } from '../../protocol/text/lists.ts';
import type { SourceManifest } from '../../story/application/learn/sources.ts';

/** An object with a kind and a name, of which nothing else is checked yet. */
export interface ReadObject
  extends Pick<Manifest, 'object' | 'position' | 'locate'>,
    Pick<SourceManifest, 'isDumped' | 'starts'> {
  /** If it stands for a Rollout: the name of the Deployment that has its template, or else nothing. */
  readonly rollout?: { readonly templateName: string | undefined };
  /** Whether its file names no namespace, so that it has got the likeliest one. */
  readonly isNamespaceGuessed?: boolean;
  /** The checksum that SOPS has written. Only this tells whether its encrypted values have changed. */
  readonly sopsMac?: string;
}

interface Specified extends KubernetesObject {
  readonly spec?: {
    readonly replicas?: unknown;
    readonly selector?: object;
    readonly template?: unknown;
    readonly minReadySeconds?: unknown;
    readonly workloadRef?: { readonly name?: string };
    readonly scaleTargetRef?: { readonly kind?: string };
    readonly strategy?: {
      readonly blueGreen?: unknown;
      readonly canary?: { maxSurge?: unknown; maxUnavailable?: unknown };
    };
  };
}

const isRollout = ({ apiVersion, kind }: KubernetesObject) =>
  kind === 'Rollout' && String(apiVersion).startsWith('argoproj.io/');

/** Replaces each Rollout, and the Deployment that it refers to, by one Deployment. */
export function withoutRollouts(objects: readonly ReadObject[], notes: string[]): readonly ReadObject[] {
  const rollouts = objects.filter(({ object }) => isRollout(object));
  if (rollouts.length === 0) return objects;
  const replaced = new Map<ReadObject, ReadObject[]>();
  const names: string[] = [];
  for (const rollout of rollouts) {
    const { metadata, spec } = rollout.object as Specified;
    const isReferred = ({ object }: ReadObject) =>
      object.kind === 'Deployment' &&
      object.metadata.name === spec?.workloadRef?.name &&
      object.metadata.namespace === metadata.namespace;
    const referred = spec?.workloadRef && objects.find(isReferred);
    if (spec?.workloadRef && !referred) {
      notes.push(
        `The Rollout ${metadata.name} is left out: the files lack the Deployment ${spec.workloadRef.name} that has its pods.`,
      );
      replaced.set(rollout, []);
      continue;
    }
    if (referred) replaced.set(referred, []);
    replaced.set(rollout, [deploymentOf(rollout, referred)]);
    names.push(metadata.name);
  }
  if (names.length > 0)
    notes.push(
      `Argo Rollouts are simulated as Deployments with a rolling update, without their steps and analyses: ${joinNames(names)}.`,
    );
  return objects.flatMap((one) => replaced.get(one) ?? [{ ...one, object: withoutRolloutReferences(one.object) }]);
}

function deploymentOf(rollout: ReadObject, referred: ReadObject | undefined): ReadObject {
  const { metadata, spec = {} } = rollout.object as Specified;
  const { template, selector } = { ...(referred?.object as Specified | undefined)?.spec, ...spec };
  const { replicas, minReadySeconds, strategy } = spec;
  // A blue-green update starts all new pods before it stops an old one.
  const { maxSurge, maxUnavailable } = strategy?.blueGreen
    ? { maxSurge: '100%', maxUnavailable: 0 }
    : (strategy?.canary ?? {});
  const rollingUpdate = withFields({}, { maxSurge, maxUnavailable });
  const fields = withFields({}, { replicas, selector, template, minReadySeconds, strategy: { rollingUpdate } });
  return {
    ...rollout,
    object: { apiVersion: 'apps/v1', kind: 'Deployment', metadata, spec: fields } as KubernetesObject,
    locate: (field) => (referred && field.startsWith('spec.template') ? referred : rollout).locate(field),
    rollout: { templateName: referred?.object.metadata.name },
  };
}

/** Points autoscalers at the Deployment, and frees Services from the one version that Argo has chosen for them. */
function withoutRolloutReferences(object: Specified): KubernetesObject {
  const { kind, spec } = object;
  const changed = (fields: object) => ({ ...object, spec: { ...spec, ...fields } });
  if (spec?.scaleTargetRef?.kind === 'Rollout')
    return changed({ scaleTargetRef: { ...spec.scaleTargetRef, apiVersion: 'apps/v1', kind: 'Deployment' } });
  if (kind !== 'Service' || spec?.selector === undefined) return object;
  return changed({ selector: withFields(spec.selector, { 'rollouts-pod-template-hash': undefined }) });
}
