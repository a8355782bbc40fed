/** The edits of a team's files that may make some changes, the shortest first. None of them is known to work yet. */

import { dirname, relative } from 'node:path';
import { type FieldPath, fieldAt, joinValues } from '../../cluster/manifests/field-values.ts';
import { fieldsOf, objectsOf, textOf } from '../../protocol/kubernetes/tables/fields.ts';
import type { Change } from '../../story/application/remedies/changes.ts';
import type { RenderedSources } from '../targets/rendered-sources.ts';
import { renderedFolderOf } from '../targets/target.ts';
import type { TargetRead } from '../targets/target-choice.ts';
import { editDocument } from './document-edit.ts';
import { whereWritten } from './fix-plan.ts';
import { editManifestText } from './manifest-text.ts';
import { overlayTexts } from './patches.ts';
import { formatBlock } from './yaml-style.ts';

/** The new texts of files, by their paths. */
export type NewTexts = ReadonlyMap<string, string>;

/** Returns the candidates. The changes in a chart must have their values. */
export function candidateEdits(all: readonly Change[], head: TargetRead, sources: RenderedSources): NewTexts[] {
  const changes = all.map((one) => whereWritten(one, head.application));
  const [folder] = changes.flatMap(({ position }) => renderedFolderOf(position) ?? []);
  if (folder === undefined) return inPlace(changes, sources);
  if (sources.isChart(folder)) return inValues(changes, head, sources);
  const written = changes.map((one) => {
    const { value, position = one.position } = sources.writtenObject(folder, one.object) ?? {};
    const { name, namespace } = fieldsOf(fieldAt(value, ['metadata']));
    return { ...one, position, object: { ...one.object, name: textOf(name), namespace: textOf(namespace) } };
  });
  const edits = [
    ...inPlace(written, sources),
    ...[overlayTexts(folder, changes, head.manifests, sources) ?? []].flat(),
  ];
  // Other environments may share a base.
  return written.some(({ position }) => relative(folder, dirname(position.file)).startsWith('..'))
    ? edits.reverse()
    : edits;
}

function inPlace(changes: readonly Change[], sources: RenderedSources): NewTexts[] {
  const texts = new Map<string, string>();
  for (const [file, own] of Map.groupBy(changes, ({ position }) => position.file)) {
    const { text, refused } = editManifestText(sources.textOf(file) ?? '', own);
    if (refused.size > 0) return [];
    texts.set(file, text);
  }
  return [texts];
}

/** Values can be in a file of their own, or in a HelmRelease or an Application, or in a patch of one. */
function inValues(changes: readonly Change[], { target }: TargetRead, sources: RenderedSources): NewTexts[] {
  const set = changes.reduce((all: unknown, { values }) => joinValues(all, values?.set ?? {}), {});
  const { kind, name = '', inputs = [] } = target?.pointer ?? {};
  const file = changes[0]?.values?.position.file ?? '';
  const text = sources.isFetched(file) ? undefined : sources.textOf(file);
  const before = sources.valuesOf(file)[0]?.value;
  const edited =
    text === undefined
      ? undefined
      : before
        ? editDocument(text, joinValues(before, set))
        : `${text}\n${formatBlock(set)}\n`.trimStart();
  const ofFile = edited === undefined ? [] : [new Map([[file, edited]])];
  const inline = inputs
    .filter((path) => sources.textOf(path)?.includes(name))
    .flatMap((path) => sources.valuesOf(path))
    .filter(({ value }) => fieldAt(value, ['kind']) === kind && fieldAt(value, ['metadata', 'name']) === name)
    .reverse()
    .flatMap(({ value, position }) => {
      const path = valuesPathOf(value);
      const object = { kind: textOf(kind), name, namespace: textOf(fieldAt(value, ['metadata', 'namespace'])) };
      return path === undefined
        ? []
        : inPlace(
            [{ type: 'set', title: '', object, position, path, value: joinValues(fieldAt(value, path), set) }],
            sources,
          );
    });
  return target?.source.values?.length ? [...ofFile, ...inline] : [...inline, ...ofFile];
}

/** Undefined for values that are written as a text, which `valuesObject` would replace. */
function valuesPathOf(pointer: unknown): FieldPath | undefined {
  if (fieldAt(pointer, ['kind']) === 'HelmRelease') return ['spec', 'values'];
  const index = objectsOf(fieldAt(pointer, ['spec', 'sources'])).findIndex(({ chart, helm }) => chart ?? helm);
  const helm = ['spec', ...(index < 0 ? ['source'] : ['sources', index]), 'helm'];
  return fieldAt(pointer, [...helm, 'values']) ? undefined : [...helm, 'valuesObject'];
}
