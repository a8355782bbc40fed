/** Finds the objects in a team's documents that exist while the application runs. */

import { basename } from 'node:path';
import { valueAt } from '../../cluster/manifests/field-path.ts';
import { hookEventsOf, isUnusedHook, listIn } from '../../cluster/manifests/helm-release.ts';
import type { FilePosition, LocatedValue, ManifestProblem } from '../../cluster/manifests/manifests.ts';
import { flattenList, readObject } from '../../cluster/manifests/object.ts';
import { isJsonObject, type JsonObject } from '../../protocol/json-object.ts';
import type { KindLookup } from '../../protocol/kubernetes/custom-resources/kind-lookup.ts';
import { withMeta } from '../../protocol/kubernetes/meta.ts';
import { fieldsOf, textOf } from '../../protocol/kubernetes/tables/fields.ts';
import type { KubernetesObject } from '../../protocol/objects.ts';
import { withoutNullFields } from '../../story/application/learn/sources.ts';
import { filledObject } from './filled-objects.ts';
import type { PipelineGaps } from './pipeline-gaps.ts';
import { inServedVersion, isRemovedVersion } from './removed-versions.ts';
import type { ReadObject } from './rollouts.ts';

/** What a reading collects besides the objects that stay in the cluster. */
interface OtherObjects {
  readonly hooks: ReadObject[];
  /** Tests, pods that run once, objects without a fixed name, and those that cannot be read or are no longer served. */
  readonly leftOut: ReadObject[];
  readonly gaps: PipelineGaps;
  readonly problems: ManifestProblem[];
}

/** Returns the objects, without hooks and tasks. It adds to `others`. */
export function deployedObjects(
  documents: readonly LocatedValue[],
  kinds: KindLookup,
  others: OtherObjects,
): (ReadObject & { readonly isListed: boolean })[] {
  return documents.flatMap((document) =>
    flattenList(document, kinds).flatMap((item) => {
      const read = deployedObject(item, kinds, others);
      return read === undefined ? [] : { ...read, isListed: item.value !== document.value };
    }),
  );
}

function deployedObject(
  { value: written, position, locate }: LocatedValue,
  kinds: KindLookup,
  { hooks, leftOut, gaps, problems }: OtherObjects,
): ReadObject | undefined {
  const sopsMac = textOf(valueAt(written, 'sops.mac'));
  const place = { position, locate, ...(sopsMac !== '' && { sopsMac }) };
  const leaveOut = (value: unknown) => void leftOut.push({ ...place, object: withSomeName(value, position) });
  if (isUnusedHook(written)) return leaveOut(written);
  const value = isJsonObject(written) ? asDeployed(written, position, gaps) : written;
  if (value === undefined) return leaveOut(written);
  const { apiVersion, kind, metadata } = (value ?? {}) as Partial<KubernetesObject>;
  if (isHook(value)) {
    const name = metadata?.name ?? `${metadata?.generateName}hook`;
    hooks.push({ ...place, object: withMeta(withoutNullFields(value as KubernetesObject), { name }) });
    if (kind === 'Job' || kind === 'Pod') return undefined;
  }
  const isTask = kind === 'Pod' && /^(Never|OnFailure)$/.test(String(valueAt(value, 'spec.restartPolicy')));
  if (isTask && metadata?.uid === undefined) {
    gaps.details.push(`The Pod ${metadata?.name ?? metadata?.generateName} runs once, like a Job, and was left out.`);
    return leaveOut(value);
  }
  if ([apiVersion, kind, metadata?.name].every((field) => typeof field === 'string'))
    return { ...place, object: withoutNullFields(value as KubernetesObject) };
  if (metadata?.generateName) return leaveOut(value);
  problems.push(...readObject({ value, position, locate }, kinds).problems);
  return undefined;
}

/** Returns an object that can be told from others. One that is encrypted as a whole is named after its file. */
function withSomeName(value: unknown, { file }: FilePosition): KubernetesObject {
  const { apiVersion, kind, metadata } = fieldsOf(value);
  if (isEncrypted(fieldsOf(value)))
    return { apiVersion: 'v1', kind: 'EncryptedFile', metadata: { name: basename(file) } };
  const name = textOf(fieldsOf(metadata).name ?? fieldsOf(metadata).generateName);
  return {
    ...fieldsOf(value),
    apiVersion: textOf(apiVersion),
    kind: textOf(kind),
    metadata: { ...fieldsOf(metadata), name },
  };
}

const isEncrypted = ({ kind }: JsonObject) => String(kind).startsWith('ENC[');

/** Returns whether an object is a hook of Helm or Argo CD. */
export function isHook(object: unknown): boolean {
  return hookEventsOf(object).length + listIn(object, 'argocd.argoproj.io/hook').length > 0;
}

/** Returns an object with stand-ins, and in a version that is served; undefined where there is none. */
function asDeployed(written: JsonObject, position: FilePosition, gaps: PipelineGaps): JsonObject | undefined {
  if (isEncrypted(written)) {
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
