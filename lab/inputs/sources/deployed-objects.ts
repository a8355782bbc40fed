/** Finds the objects in a team's documents that exist while the application runs. */

import { valueAt } from '../../../cluster/manifests/field-path.ts';
import { hookEventsOf, isUnusedHook, listIn } from '../../../cluster/manifests/helm-release.ts';
import type { FilePosition, LocatedValue, ManifestProblem } from '../../../cluster/manifests/manifests.ts';
import { flattenList, readObject } from '../../../cluster/manifests/object.ts';
import { isJsonObject, type JsonObject } from '../../../protocol/json-object.ts';
import type { KindLookup } from '../../../protocol/kubernetes/custom-resources/kind-lookup.ts';
import { withMeta } from '../../../protocol/kubernetes/meta.ts';
import type { KubernetesObject } from '../../../protocol/objects.ts';
import { withoutNullFields } from '../../story/application/learn/sources.ts';
import { filledObject } from './filled-objects.ts';
import type { PipelineGaps } from './pipeline-gaps.ts';
import { inServedVersion, isRemovedVersion } from './removed-versions.ts';
import type { ReadObject } from './rollouts.ts';

/** Returns the objects, without hooks and tasks. It adds to `hooks`, `gaps` and `problems`. */
export function deployedObjects(
  documents: readonly LocatedValue[],
  kinds: KindLookup,
  { hooks, gaps, problems }: { hooks: ReadObject[]; gaps: PipelineGaps; problems: ManifestProblem[] },
): (ReadObject & { readonly isListed: boolean })[] {
  return documents.flatMap((document) =>
    flattenList(document, kinds).flatMap((item) => {
      const place = { position: item.position, locate: item.locate };
      if (isUnusedHook(item.value)) return [];
      const value = isJsonObject(item.value) ? asDeployed(item.value, place.position, gaps) : item.value;
      if (value === undefined) return [];
      const { kind, metadata } = (value ?? {}) as Partial<KubernetesObject>;
      if (isHook(value)) {
        const name = metadata?.name ?? `${metadata?.generateName}hook`;
        hooks.push({ ...place, object: withMeta(withoutNullFields(value as KubernetesObject), { name }) });
        if (kind === 'Job' || kind === 'Pod') return [];
      }
      const isTask = kind === 'Pod' && /^(Never|OnFailure)$/.test(String(valueAt(value, 'spec.restartPolicy')));
      if (isTask && metadata?.uid === undefined) {
        gaps.details.push(
          `The Pod ${metadata?.name ?? metadata?.generateName} runs once, like a Job, and was left out.`,
        );
        return [];
      }
      const isNamed = isJsonObject(value) && isJsonObject(value.metadata) && typeof value.metadata.name === 'string';
      if (isNamed && typeof value.kind === 'string' && typeof value.apiVersion === 'string')
        return [
          {
            ...place,
            object: withoutNullFields(value as object as KubernetesObject),
            isListed: item.value !== document.value,
          },
        ];
      // Hooks of Helm and Argo CD have generated names. They are not there while the application runs.
      if (!(value as KubernetesObject | null)?.metadata?.generateName)
        problems.push(...readObject({ value, ...place }, kinds).problems);
      return [];
    }),
  );
}

/** Returns whether an object is a hook of Helm or Argo CD. */
export function isHook(object: unknown): boolean {
  return hookEventsOf(object).length + listIn(object, 'argocd.argoproj.io/hook').length > 0;
}

/** Returns an object with stand-ins, and in a version that is served; undefined where there is none. */
function asDeployed(written: JsonObject, position: FilePosition, gaps: PipelineGaps): JsonObject | undefined {
  if (String(written.kind).startsWith('ENC[')) {
    gaps.warnings.push(`${position.file} is encrypted as a whole, and was left out.`);
    return undefined;
  }
  if (written.sops !== undefined && written.kind !== 'Secret')
    gaps.warn(position, 'kind', `SOPS has encrypted values of this ${written.kind}, which are not known.`);
  if (!isRemovedVersion(written)) return filledObject(written, gaps);
  const served = inServedVersion(written);
  const outcome = served === undefined ? 'It was left out' : `It was read as ${served.apiVersion}`;
  gaps.warn(
    position,
    'apiVersion',
    `Kubernetes no longer serves ${written.kind} in ${written.apiVersion}. ${outcome}.`,
  );
  gaps.tolerated.set(
    `${written.apiVersion}/${written.kind}`,
    `Kubernetes no longer serves ${written.kind} in ${written.apiVersion}`,
  );
  return served && filledObject(served, gaps);
}
