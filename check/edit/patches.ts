/** Formats changes as patches, for the objects whose text Troupe does not edit: those of overlays, charts and dumps. */

import { join } from 'node:path';
import { fieldAt, withField } from '../../cluster/manifests/field-values.ts';
import type { Manifest } from '../../cluster/manifests/object.ts';
import { deepEqual } from '../../protocol/deep-equal.ts';
import { isJsonObject } from '../../protocol/json-object.ts';
import { listOf, textOf } from '../../protocol/kubernetes/tables/fields.ts';
import type { ManifestName } from '../../story/application/application.ts';
import type { Change, FieldChange } from '../../story/application/remedies/changes.ts';
import { findObject, newObjectBeside } from '../report/object-changes.ts';
import type { RenderedSources } from '../targets/rendered-sources.ts';
import { renderedFolderOf } from '../targets/target.ts';
import { editDocument } from './document-edit.ts';
import { formatBlock } from './yaml-style.ts';

/** YAML to be copied, and a sentence on what to do with it. */
export interface CaptionedYaml {
  readonly caption: string;
  readonly yaml: string;
  /** Whether each line begins with `+`, `-` or a space. */
  readonly isDiff?: boolean;
}

/** The changes of one object. */
interface ObjectPatch {
  readonly name: ManifestName;
  readonly object: unknown;
  readonly fields: readonly FieldChange[];
  readonly changes: readonly Change[];
}

/** Returns the patches for changes that are all in one file, chart or overlay. */
export function patchesOf(
  changes: readonly Change[],
  manifests: readonly Pick<Manifest, 'object'>[],
  reason: string,
): CaptionedYaml[] {
  const [first] = changes;
  if (first === undefined) return [];
  const patches = byObject(changes, manifests);
  const folder = renderedFolderOf(first.position);
  const caption =
    folder === undefined
      ? `${first.position.file} was not changed for these fixes: ${reason}. Apply these patches yourself:`
      : 'No edit of your files was found that makes these changes. Make them by hand:';
  const documents = patches.flatMap((patch) => {
    const { name, namespace } = patch.name;
    const metadata = { name, ...(namespace !== 'default' && { namespace }) };
    const added = patch.changes.flatMap((one) => (one.type === 'add' ? [newObjectBeside({ metadata }, one)] : []));
    return [...(patch.fields.length > 0 ? [mergePatchOf(patch, metadata)] : []), ...added].map((value) =>
      formatBlock(value),
    );
  });
  return [{ caption, yaml: documents.join('\n---\n') }];
}

function byObject(changes: readonly Change[], manifests: readonly Pick<Manifest, 'object'>[]): ObjectPatch[] {
  const names = [...new Map(changes.map(({ object }) => [JSON.stringify(object), object])).values()];
  return names.map((name) => {
    const own = changes.filter(({ object }) => deepEqual(object, name));
    const played = name.kind === 'Rollout' ? { ...name, kind: 'Deployment' } : name;
    const object = findObject(manifests, played, (one) => one.object)?.object;
    return { name, object, changes: own, fields: own.filter((one) => one.type === 'set') };
  });
}

/** Returns the new texts, by their paths, with which the kustomization of a folder makes some changes. */
export function overlayTexts(
  folder: string,
  changes: readonly Change[],
  manifests: readonly Pick<Manifest, 'object'>[],
  sources: RenderedSources,
): Map<string, string> | undefined {
  const kustomization = sources.kustomizationIn(folder);
  if (kustomization === undefined) return undefined;
  const merged: unknown[] = [];
  const added: unknown[] = [];
  const inline: unknown[] = [];
  let wanted = kustomization.value;
  for (const patch of byObject(changes, manifests)) {
    // A patch finds an object by the name and the namespace in its own file.
    const written = sources.writtenObject(folder, patch.name)?.value;
    const name = textOf(fieldAt(written, ['metadata', 'name'])) || sources.nameBelow(folder, patch.name.name);
    const namespace = written === undefined ? patch.name.namespace : fieldAt(written, ['metadata', 'namespace']);
    // The field `replicas` of a kustomization wins over its patches.
    const count = listOf(fieldAt(kustomization?.value, ['replicas'])).findIndex((one) =>
      [name, sources.nameBelow(folder, patch.name.name)].includes(textOf(fieldAt(one, ['name']))),
    );
    const replicas = count >= 0 && patch.fields.find(({ path }) => deepEqual(path, ['spec', 'replicas']));
    if (replicas) wanted = withField(wanted, ['replicas', count, 'count'], replicas.value);
    const rest = { ...patch, fields: patch.fields.filter((one) => one !== replicas) };
    // Kustomize has no schema of a Rollout, so a merge patch would replace all its containers.
    if (rest.fields.length > 0 && patch.name.kind === 'Rollout') {
      inline.push({ target: { kind: 'Rollout', name }, patch: `${formatBlock(jsonPatchOf(rest))}\n` });
    } else if (rest.fields.length > 0) merged.push(mergePatchOf(rest, { name, namespace }));
    const beside = { metadata: { namespace: patch.name.namespace === 'default' ? '' : patch.name.namespace } };
    for (const change of patch.changes.filter((one) => one.type === 'add')) {
      const shortName = sources.nameBelow(folder, change.value.metadata.name ?? '');
      added.push(withField(newObjectBeside(beside, change), ['metadata', 'name'], shortName));
    }
  }
  const patchFile = sources.unusedName(folder, 'troupe-patch');
  const resourceFile = sources.unusedName(folder, 'troupe-resources');
  const entries = {
    resources: added.length > 0 ? [resourceFile] : [],
    patches: [...(merged.length > 0 ? [{ path: patchFile }] : []), ...inline],
  };
  for (const [field, items] of Object.entries(entries))
    if (items.length > 0) wanted = withField(wanted, [field], [...listOf(fieldAt(wanted, [field])), ...items]);
  const { file } = kustomization.position;
  const main = editDocument(sources.textOf(file) ?? '', wanted);
  const newFile = (name: string, values: readonly unknown[]): [string, string][] =>
    values.length === 0 ? [] : [[join(folder, name), values.map((value) => `${formatBlock(value)}\n`).join('---\n')]];
  return main === undefined
    ? undefined
    : new Map([[file, main], ...newFile(patchFile, merged), ...newFile(resourceFile, added)]);
}

/** Returns the strategic merge patch of an object. */
function mergePatchOf({ name, object, fields }: ObjectPatch, metadata: object): unknown {
  const { kind } = name;
  const changed = fields.reduce((result, { path, value }) => withField(result, path, value), object);
  const apiVersion = kind === 'Rollout' ? 'argoproj.io/v1alpha1' : fieldAt(object, ['apiVersion']);
  return { apiVersion, kind, metadata, ...(difference(object, changed, '') as object) };
}

function difference(before: unknown, after: unknown, field: string): unknown {
  if (Array.isArray(before) && Array.isArray(after) && ['containers', 'initContainers'].includes(field)) {
    return after.flatMap((one, i) =>
      deepEqual(before[i], one)
        ? []
        : [{ name: fieldAt(one, ['name']), ...(difference(before[i], one, '') as object) }],
    );
  }
  if (!isJsonObject(before) || !isJsonObject(after)) return after ?? null;
  const changed = Object.keys({ ...before, ...after }).filter((key) => !deepEqual(before[key], after[key]));
  return Object.fromEntries(changed.map((key) => [key, difference(before[key], after[key], key)]));
}

/** Returns the JSON patch (RFC 6902) of a Rollout. */
function jsonPatchOf({ object, fields }: ObjectPatch): unknown[] {
  let result = object;
  return fields.map(({ path, value }) => {
    const missing = path.findIndex((_, i) => fieldAt(result, path.slice(0, i + 1)) === undefined);
    const reached = missing < 0 ? path : path.slice(0, missing + 1);
    const pointer = reached.map((step) => `/${String(step).replaceAll('~', '~0').replaceAll('/', '~1')}`).join('');
    result = withField(result, path, value);
    return value === null
      ? { op: 'remove', path: pointer }
      : { op: 'add', path: pointer, value: fieldAt(result, reached) };
  });
}
