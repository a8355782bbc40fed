/** The objects of `-f`: from the session's files, from folders of them, and from the standard input. */

import { goJson } from '../../../protocol/kubernetes/apply/go-json.ts';
import { quoted } from '../../../protocol/kubernetes/field-errors.ts';
import { CommandError } from '../../../protocol/kubernetes/kubectl/kubectl-errors.ts';
import type { JsonFields } from '../../../protocol/kubernetes/kubectl/requests.ts';
import type { Invocation } from '../invocation.ts';
import { normalizePath } from '../kubectl-files.ts';
import { readYamlDocuments } from './yaml-problems.ts';

/** An object of a file, or the error that stands in its place. */
export type ManifestDocument = { readonly source: string } & (
  | { readonly object: JsonFields; readonly error?: undefined }
  | { readonly object?: undefined; readonly error: CommandError }
);

const manifestExtension = /\.(json|yaml|yml)$/;

/** The name that kubectl gives to what it reads from its standard input. */
const stdinName = 'STDIN';

/** Reads the objects of files, folders and `-`. @throws CommandError for a file that does not exist */
export function readManifestFiles(call: Invocation, paths: readonly string[], isRecursive = false): ManifestDocument[] {
  const files = paths.flatMap((path) => findFiles(call, path, isRecursive));
  return files.flatMap(({ source, text }) => readDocuments(source, text));
}

interface NamedText {
  readonly source: string;
  readonly text: string;
}

function findFiles(call: Invocation, path: string, isRecursive: boolean): NamedText[] {
  if (path === '-') return [{ source: stdinName, text: call.stdin ?? '' }];
  if (/^https?:\/\//.test(path))
    throw new CommandError(
      `this page loads nothing from other servers: save ${path} and drop the file into the window`,
    );
  const text = call.session.files.read(path);
  if (text !== undefined) return [{ source: path, text }];
  const folder = normalizePath(path);
  const prefix = folder === '' ? '' : `${folder}/`;
  const inside = call.session.files.paths().filter((name) => name.startsWith(prefix));
  if (inside.length === 0) throw new CommandError(`the path ${quoted(path)} does not exist`);
  const chosen = inside.filter(
    (name) => manifestExtension.test(name) && (isRecursive || !name.slice(prefix.length).includes('/')),
  );
  if (chosen.length === 0)
    throw new CommandError(`error reading [${path}]: recognized file extensions are [.json .yaml .yml]`);
  const written = path.endsWith('/') ? path.slice(0, -1) : path;
  return chosen.map((name) => ({
    source: written === '.' ? name : `${written}/${name.slice(prefix.length)}`,
    text: call.session.files.read(name) ?? '',
  }));
}

function readDocuments(source: string, text: string): ManifestDocument[] {
  return readYamlDocuments(text).map(({ value, error }): ManifestDocument => {
    if (error !== undefined)
      return { source, error: new CommandError(`error parsing ${source}: error converting YAML to JSON: ${error}`) };
    const problem = findKindError(source, value);
    return problem === undefined ? { source, object: value as JsonFields } : { source, error: problem };
  });
}

function findKindError(source: string, value: unknown): CommandError | undefined {
  if (typeof value !== 'object' || value === null || Array.isArray(value))
    return new CommandError(`unable to decode ${quoted(source)}: json: cannot unmarshal into Go value of type map`);
  const { kind, apiVersion } = value as JsonFields;
  const missing = [apiVersion ? '' : 'apiVersion', kind ? '' : 'kind'].filter((field) => field !== '');
  return missing.length === 0 ? undefined : new MissingKind(source, missing, value);
}

/** An object that does not say what it is. Verbs that validate objects word it in another way. */
export class MissingKind extends CommandError {
  readonly validation: CommandError;

  constructor(source: string, missing: readonly string[], value: unknown) {
    const field = missing.includes('kind') ? 'Kind' : 'apiVersion';
    super(`unable to decode ${quoted(source)}: Object '${field}' is missing in '${goJson(value)}'`);
    const list = missing.map((one) => `${one} not set`).join(', ');
    this.validation = new CommandError(
      `error validating ${quoted(source)}: error validating data: ${missing.length > 1 ? `[${list}]` : list}; ` +
        'if you choose to ignore these errors, turn validation off with --validate=false',
    );
  }
}
