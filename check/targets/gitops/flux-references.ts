/** Finds the objects that Flux's pointers refer to: their sources, and the ConfigMaps and Secrets with their values. */

import { dirname, join, relative } from 'node:path';
import type { UnreadPart } from '../../../cluster/manifests/render/render-options.ts';
import { deepEqual } from '../../../protocol/deep-equal.ts';
import type { JsonObject } from '../../../protocol/json-object.ts';
import { findBase64Error } from '../../../protocol/kubernetes/base64.ts';
import { fieldsOf, objectsOf, textOf } from '../../../protocol/kubernetes/tables/fields.ts';
import { environmentOf } from '../../sources/environments.ts';
import { renderItYourself } from '../../sources/pipeline-gaps.ts';
import { isIgnoredBy } from './globs.ts';
import type { Pointer, PointerSite } from './pointer.ts';

/** Returns the object that is applied with a pointer or its parents, or else the only one that the files have for it. */
export function lookUp(pointer: Pointer, reference: JsonObject): JsonObject | undefined {
  const { index } = pointer.repository;
  const namespace = textOf(reference.namespace) || pointer.namespace;
  const isMeant = ({ kind, metadata }: JsonObject) => {
    const own = textOf(fieldsOf(metadata).namespace);
    return (
      kind === reference.kind && fieldsOf(metadata).name === reference.name && (!own || !namespace || own === namespace)
    );
  };
  const sites: PointerSite[] = [];
  for (let site: PointerSite | undefined = pointer.site; site !== undefined; site = site.parent) sites.push(site);
  const applied = sites.map(({ documents }) => objectsOf(documents.map(({ value }) => value)).filter(isMeant));
  const { environment } = pointer.site.target;
  // These include a SealedSecret of the name, whose change is one of the pointer.
  const written = index.objectsNamed(textOf(reference.name)).filter(({ path, object }) => {
    const own = environmentOf(index.ownPart(path));
    return textOf(object.kind).endsWith(textOf(reference.kind)) && (!own || !environment || own === environment);
  });
  const candidates = applied.find(({ length }) => length > 0) ?? written.map(({ object }) => object);
  pointer.definition.push(candidates);
  const [first, ...others] = candidates.filter(isMeant);
  return others.every((one) => deepEqual(one, first)) ? first : undefined;
}

/** The data of a ConfigMap or Secret, or why it is not known. One that SOPS has encrypted still shows its keys. */
export type ReferredData =
  { readonly data: Record<string, string> } | { readonly part: UnreadPart; readonly only?: string[] };

/** Returns what an entry of `valuesFrom` or `substituteFrom` refers to. Even an optional one may exist in the cluster. */
export function dataOf(pointer: Pointer, { kind, name }: JsonObject): ReferredData {
  const object = lookUp(pointer, { kind, name });
  const decode = (text: string) =>
    kind !== 'Secret' || findBase64Error(text) !== undefined
      ? text
      : new TextDecoder().decode(Uint8Array.fromBase64(text));
  const data = Object.fromEntries([
    ...Object.entries(fieldsOf(object?.data)).map(([key, value]) => [key, decode(`${value}`)]),
    ...Object.entries(fieldsOf(object?.stringData)).map(([key, value]) => [key, `${value}`]),
  ]);
  if (object !== undefined && object.sops === undefined) return { data };
  const why = object === undefined ? 'the files do not determine' : 'is encrypted';
  const part = {
    name: textOf(name),
    what: `${pointer.name} takes values from the ${kind} ${name}, which ${why}`,
    fix: `if they cannot change a result, accept unread/${name} in troupe-app.yaml`,
    position: pointer.position,
  };
  return { part, ...(object && { only: Object.keys(data) }) };
}

/** A folder of the checkout as a source of Flux has it. */
export interface SourceFolder {
  readonly top: string;
  readonly path: string;
  isIgnored(file: string): boolean;
}

/** Returns the folder at a path of a source, or reports why that is not here. */
export function folderOfSource(pointer: Pointer, sourceRef: JsonObject, path: string): SourceFolder | undefined {
  const { kind, name } = sourceRef;
  const spec = fieldsOf(lookUp(pointer, sourceRef)?.spec);
  if (kind === 'ExternalArtifact')
    return pointer.refuse(`another controller builds its source, the ${kind} ${name}`, renderItYourself);
  if (kind === 'GitRepository' && spec.url !== undefined) {
    const ref = fieldsOf(spec.ref);
    pointer.checkFields(kind, spec);
    if (!pointer.isHere(textOf(spec.url), `${ref.commit ?? ref.name ?? ref.semver ?? ref.tag ?? ref.branch ?? ''}`))
      return pointer.refuseOtherRepository(path, textOf(spec.url));
  } else if (kind === 'GitRepository' && pointer.repository.own.hasName(textOf(name))) {
    pointer.assumptions.push(`The GitRepository ${name} is not in the files, and is taken for this repository.`);
  } else if (kind !== 'GitRepository' || name !== 'flux-system') {
    const what = `${pointer.name} is deployed from the ${kind} ${name}, and the files do not show that this is this repository`;
    pointer.caveat(textOf(name), what, `if it is, accept unread/${name} in troupe-app.yaml`);
  }
  // To Flux, a path with a slash in front also begins at the top.
  const folder = pointer.folderAt(join('.', path));
  if (folder === undefined) return undefined;
  const { index } = pointer.repository;
  const isIgnored = (file: string) => {
    const fromTop = relative(folder.top, file);
    let verdict = isIgnoredBy(textOf(spec.ignore), fromTop);
    for (let at = fromTop; verdict === undefined && at !== '.' && !at.startsWith('../'); at = dirname(at)) {
      const above = join(folder.top, dirname(at));
      verdict = isIgnoredBy(index.file(join(above, '.sourceignore')).text, relative(above, file));
    }
    return (
      verdict ?? (spec.ignore === undefined && /(^|\/)(\.github\/|\.circleci\/|\.(sops|flux)\.yaml$)/.test(fromTop))
    );
  };
  return { ...folder, isIgnored };
}
