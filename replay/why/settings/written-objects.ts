/** The manifests and patches of a story: where each is written, and how to play the story with another in its place. */

import { LineCounter, parseAllDocuments, visit } from 'yaml';
import { type FieldPath, withField } from '../../../cluster/manifests/field-values.ts';
import { type FilePosition, locateIn } from '../../../cluster/manifests/manifests.ts';
import { apiVersionOf, findKind, groupResource } from '../../../protocol/kubernetes/resources.ts';
import type { KubernetesObject } from '../../../protocol/objects.ts';
import { fieldOf } from '../../../story/field-path.ts';
import type { PreparedStory } from '../../../story/prepared-story.ts';
import { allActions } from '../../../story/story-actions.ts';
import { definitionsOf, kindsOf } from '../../../story/story-kinds.ts';
import type { ValidManifest } from '../../../story/story-manifests.ts';
import { findObjectName } from '../../../story/value-formats.ts';
import { YamlSource } from '../../../story/yaml-source.ts';
import { titleOf } from '../facts/object-versions.ts';

/** A part of a story or of its files that has settings. */
export interface SettingSource {
  /** Returns the story with another value at a path. Null leaves the field out; with an empty path, all of it. */
  edit(script: PreparedStory, path: FieldPath, value: unknown): PreparedStory;
  /** Returns where a field is written, or else the nearest one around it. */
  locate(path: FieldPath): FilePosition;
}

export interface WrittenObject extends SettingSource {
  readonly role: 'first' | 'applied' | 'patch';
  /** Has at least the kind and the name of the object. */
  readonly target: KubernetesObject;
  readonly fields: object;
  /** Absent for a patch. */
  readonly manifest?: ValidManifest;
}

/** Returns the manifests, and then the patches. `files` has the texts of the story's other files. */
export function writtenObjectsOf(script: PreparedStory, files: ReadonlyMap<string, string>): WrittenObject[] {
  const { first, applied } = script.manifests;
  const ofManifest = (manifest: ValidManifest, role: WrittenObject['role']): WrittenObject => {
    const { object, position } = manifest;
    const text = position.file === script.file ? script.text : files.get(position.file);
    return {
      role,
      target: object,
      fields: object,
      manifest,
      edit: (story, path, value) => withManifest(story, manifest, (current) => withField(current, path, value)),
      locate: (path) => locateField(text ?? '', position, path),
    };
  };
  return [
    ...first.map((one) => ofManifest(one, 'first')),
    ...[...applied.values()].flat().map((one) => ofManifest(one, 'applied')),
    ...patchesOf(script),
  ];
}

/** Returns an object as `--set` names it. */
export function ownerOf({ target }: Pick<WrittenObject, 'target'>): string {
  const { namespace } = target.metadata;
  return namespace && namespace !== 'default' ? `${namespace}/${titleOf(target)}` : titleOf(target);
}

function patchesOf(script: PreparedStory): WrittenObject[] {
  const kinds = kindsOf(definitionsOf(script.manifests));
  return allActions(script.story).flatMap(([path, { patch = {} }]) =>
    Object.entries(patch).flatMap(([text, fields]): WrittenObject[] => {
      const named = findObjectName(kinds, text);
      if (named === undefined) return [];
      const { kind, name, namespace } = named;
      const target = { apiVersion: apiVersionOf(kind), kind: kind.kind, metadata: { name, namespace } };
      return [{ role: 'patch', target, fields, ...partOfStory(script, [...path, 'patch', text]) }];
    }),
  );
}

/** Returns the place for a further object among the first manifests. */
export function newManifestAt(position: FilePosition): SettingSource {
  const edit = (script: PreparedStory, _path: FieldPath, value: unknown) => {
    const object = value as KubernetesObject;
    const kind = findKind(object.apiVersion, object.kind);
    const added = kind ? [{ object, kind, resource: groupResource(kind), position }] : [];
    return { ...script, manifests: { ...script.manifests, first: [...script.manifests.first, ...added] } };
  };
  return { edit, locate: () => position };
}

/** Returns what the story itself has at a path. */
export function partOfStory({ file, text }: PreparedStory, base: FieldPath): SettingSource {
  return {
    edit: (script, path, value) => ({ ...script, story: withField(script.story, [...base, ...path], value) }),
    locate: (path) => ({ file, line: new YamlSource(file, text).place([...base, ...path], 'key').line }),
  };
}

/** A manifest keeps its position when it is edited, so that further edits find it. */
function withManifest(
  script: PreparedStory,
  { position, object: { kind, metadata } }: ValidManifest,
  edit: (object: KubernetesObject) => KubernetesObject | null,
): PreparedStory {
  const isMeant = ({ object, ...one }: ValidManifest) =>
    one.position === position && object.kind === kind && object.metadata.name === metadata.name;
  const edited = (one: ValidManifest) => {
    const object = edit(one.object);
    return object === null ? [] : [{ ...one, object }];
  };
  const replace = (list: readonly ValidManifest[]) => list.flatMap((one) => (isMeant(one) ? edited(one) : [one]));
  const { manifests } = script;
  const applied = new Map([...manifests.applied].map(([action, list]) => [action, replace(list)]));
  return { ...script, manifests: { ...manifests, first: replace(manifests.first), applied } };
}

/** Finds a field of the object that begins at a position. Without the text, as for a rendered chart, there is no line. */
function locateField(text: string, { file, line, column }: FilePosition, path: FieldPath): FilePosition {
  const lineCounter = new LineCounter();
  const positionAt = (offset: number) => ({ file, line: lineCounter.linePos(offset).line });
  let found: FilePosition = { file };
  for (const document of parseAllDocuments(text, { lineCounter }))
    visit(document, {
      Map(_, map) {
        const start = lineCounter.linePos(map.range?.[0] ?? 0);
        if (start.line === line && start.col === column)
          found = locateIn(document, map, positionAt).locate(fieldOf(path));
      },
    });
  return found;
}
