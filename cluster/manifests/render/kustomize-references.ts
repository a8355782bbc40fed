/** Follows all that a kustomization refers to before Kustomize does, since that reads and fetches whatever it is told. */

import { basename, isAbsolute, join } from 'node:path';
import { isJsonObject } from '../../../protocol/json-object.ts';
import { listOf } from '../../../protocol/kubernetes/tables/fields.ts';
import { FileError } from '../../../protocol/text/file-error.ts';
import type { Files } from '../../files/files.ts';
import { kustomizeFiles } from '../project.ts';
import { readTextFile } from '../text-file.ts';
import { readYaml } from '../yaml-text.ts';

/** The fields of a kustomization with further resources or kustomizations, and those with configurations of plugins. */
const resourceFields = ['resources', 'bases', 'components'];
const pluginFields = ['generators', 'transformers', 'validators'];
/** The fields that name files, in a kustomization, a plugin's configuration, or an item of their lists. */
const fileFields = [
  ...['crds', 'configurations', 'patchesstrategicmerge', 'patches'],
  ...['path', 'paths', 'targetfilepath', 'env', 'envs', 'files'],
];
const listFields = ['patches', 'patchesjson6902', 'replacements', 'openapi', 'configmapgenerator', 'secretgenerator'];

/** As Kustomize tells a repository or a URL from a path. */
export const remoteAddress = /^(git::)?((ssh|https?|file):|github\.com[/:]|[a-z][a-z0-9-]*@)/i;

/**
 * Returns the addresses that Kustomize fetches for a folder. `onFile` gets the path of each file that it reads.
 *
 * @throws FileError for a reference that is refused
 */
export function remoteAddressesOf(folder: string, files: Files, onFile: (path: string) => void = () => {}): string[] {
  const addresses = new Set<string>();
  const seen = new Set<string>();

  /** Returns the path of a reference, if anything is there. Kustomize also tries an address or a patch as a path. */
  const reach = (reference: string, root: string, file: string): string | undefined => {
    const path = isAbsolute(reference) ? reference : join(root, reference);
    const kind = files.kindOf(path);
    const isRemote = /^https?:/i.test(reference) || (remoteAddress.test(reference) && kind !== 'file');
    const refusal =
      kind === undefined && (isRemote || reference.includes('\n')) ? undefined : files.refusalOf?.(path, root);
    if (refusal !== undefined) throw new FileError(file, `refers to ${reference}, which ${refusal.what}`, refusal.fix);
    if (isRemote) {
      checkAddress(reference, file);
      addresses.add(reference);
    }
    if (kind === 'file') onFile(path);
    return kind && path;
  };

  const reachFiles = (fields: Fields, root: string, file: string) => {
    const holders = [fields, ...listFields.flatMap((name) => fields.get(name) ?? []).map(fieldsOf)];
    for (const holder of holders)
      for (const name of fileFields)
        for (const text of textsOf(holder, [name]))
          reach(name === 'files' ? text.slice(text.indexOf('=') + 1) : text, root, file);
  };

  /** `owner` is the kustomization that takes this folder's resources for the configurations of its plugins. */
  const visit = (path: string, owner?: string): void => {
    const root = files.realPath?.(path) ?? path;
    if (seen.has(`${root}\0${owner}`)) return;
    seen.add(`${root}\0${owner}`);
    for (const file of kustomizeFiles.map((name) => join(path, name)).filter((one) => files.kindOf(one) === 'file'))
      for (const fields of documentsOf(readTextFile(file, files), file)) {
        onFile(join(root, basename(file)));
        if (owner !== undefined) checkUnchanged(fields, file);
        reachFiles(fields, root, file);
        for (const reference of textsOf(fields, resourceFields)) follow(reference, root, file, owner);
        for (const reference of textsOf(fields, pluginFields)) follow(reference, root, file, root);
      }
  };

  const follow = (reference: string, root: string, file: string, owner: string | undefined) => {
    const path = reach(reference, root, file);
    if (path !== undefined && files.kindOf(path) === 'folder') visit(path, owner);
    if (owner === undefined) return;
    const inline = documentsOf(/:\s|^\s*\{/.test(reference) ? reference : '', file);
    for (const fields of inline.flatMap(withItems)) reachFiles(fields, owner, file);
    if (path === undefined || files.kindOf(path) !== 'file') return;
    for (const fields of documentsOf(readTextFile(path, files), path).flatMap(withItems))
      reachFiles(fields, owner, path);
  };

  visit(folder);
  return [...addresses];
}

/** The values of a map's fields, always as lists. */
type Fields = ReadonlyMap<string, readonly unknown[]>;

/** Go finds a field however its letters are cased. */
function fieldsOf(value: unknown): Fields {
  const fields = new Map<string, unknown[]>();
  for (const [key, inner] of isJsonObject(value) ? Object.entries(value) : []) {
    const name = key.toUpperCase().toLowerCase().replace(/^\?/, '');
    fields.set(name, [...(fields.get(name) ?? []), ...(Array.isArray(inner) ? listOf(inner) : [inner])]);
  }
  return fields;
}

function textsOf(fields: Fields, names: readonly string[]): string[] {
  return names.flatMap((name) => fields.get(name) ?? []).filter((value) => typeof value === 'string');
}

function withItems(fields: Fields): Fields[] {
  return [fields, ...(fields.get('items') ?? []).map(fieldsOf).flatMap(withItems)];
}

/** Reads a text, unless Kustomize may find more in it than we do. @throws FileError */
function documentsOf(text: string, file: string): Fields[] {
  if (/[\x85\u2028\u2029]|[\s[{,]&[\w-]+[:?]/.test(text))
    throw new FileError(file, 'has a Unicode line break or an anchor that YAML parsers read differently', 'remove it');
  const { values, problems } = readYaml(text, { file });
  const [problem] = problems;
  if (problem !== undefined) throw new FileError(file, `is ${problem.what}`, problem.fix, problem.line);
  return values.flatMap(({ value }) => [value].flat()).map(fieldsOf);
}

/** Kustomize passes the `ref` of an address on to `git fetch`, which takes `--upload-pack=COMMAND`. @throws FileError */
function checkAddress(address: string, file: string): void {
  const query = new URLSearchParams(address.slice(address.indexOf('?') + 1 || address.length));
  if (
    [...query.getAll('ref'), ...query.getAll('version')].some((ref) => ref.startsWith('-')) ||
    /^[^/@]*@-/.test(address)
  )
    throw new FileError(
      file,
      `refers to ${address}, which has an option for git in it`,
      'name a branch, tag or commit',
    );
  if (/^(git::)?file:/i.test(address))
    throw new FileError(file, `refers to ${address}, which is outside the repository`, 'write a relative path');
}

/** A kustomization could put any path into the configuration of a plugin. @throws FileError */
function checkUnchanged(fields: Fields, file: string): void {
  const changing = ['patches', 'patchesstrategicmerge', 'patchesjson6902', 'replacements', 'vars', 'components'];
  if ([...changing, ...pluginFields].some((name) => fields.has(name)))
    throw new FileError(
      file,
      'changes the configurations of plugins, so the files that they read are not known',
      'render the overlay yourself, and check the result',
    );
}
