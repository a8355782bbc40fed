/** The objects that a command line names: by type and name, by a selector, or in files. */

import { quoted } from '../../../protocol/kubernetes/field-errors.ts';
import type { FlagValues } from '../../../protocol/kubernetes/kubectl/flags.ts';
import { CommandError, isReason, ServerError } from '../../../protocol/kubernetes/kubectl/kubectl-errors.ts';
import { type JsonFields, pathOf, type Query } from '../../../protocol/kubernetes/kubectl/requests.ts';
import { readArguments } from '../../../protocol/kubernetes/kubectl/resource-arguments.ts';
import { apiVersionOf } from '../../../protocol/kubernetes/resources.ts';
import { matchesLabels, parseSelector } from '../../../protocol/kubernetes/selectors/label-selectors.ts';
import { longNameOf, type ResourceMapping } from '../api/discovery.ts';
import type { Invocation } from '../invocation.ts';
import { type ManifestDocument, MissingKind, readManifestFiles } from './manifest-files.ts';
import type { selectionFlags } from './resource-flags.ts';

/** An object that was chosen. */
export interface SelectedObject {
  readonly mapping: ResourceMapping;
  /** Empty for an object of the whole cluster. */
  readonly namespace: string;
  readonly name: string;
  /** The object as the server has it, or as the file has it; empty with `fetches: false`. */
  readonly object: JsonFields;
  /** The file that it comes from. */
  readonly source?: string;
}

/** What was chosen, and what went wrong on the way. */
export interface SelectedObjects {
  readonly objects: readonly SelectedObject[];
  /** Report them at the end, by `throwErrors` or `Invocation.forEach`. */
  readonly errors: Error[];
  /** Whether the user named a single object, so that it is printed without a list around it. */
  readonly isSingle: boolean;
}

/** How a verb chooses its objects. */
export interface SelectionOptions {
  /** The arguments that name objects; by default all. */
  readonly args?: readonly string[];
  /** Whether a type alone means all its objects, as in `get pods`. */
  readonly selectsAll?: boolean;
  /** As `--all`. */
  readonly all?: boolean;
  /** Whether files only name objects, and the server has them. */
  readonly isLatest?: boolean;
  /** False if the verb does not need the objects of arguments with names. */
  readonly fetches?: boolean;
  readonly accept?: string;
  readonly query?: Query;
  readonly subresource?: string;
  readonly fieldSelector?: string;
}

/** Finds the objects of a command line. @throws CommandError where the command line makes no sense */
export async function selectObjects(call: Invocation, options: SelectionOptions = {}): Promise<SelectedObjects> {
  const flags = call.flags as Partial<FlagValues<typeof selectionFlags>>;
  const { types, names, tuples } = readArguments(options.args ?? call.args);
  if (flags.kustomize) throw new CommandError('kustomize is not in this page: use -f with the rendered manifests');
  const filenames = flags.filename ?? [];
  if (filenames.length > 0) {
    if (types.length + tuples.length > 0)
      throw new CommandError(
        names.length > 0 || tuples.length > 0
          ? 'resource/name arguments cannot be provided when a path is specified'
          : 'when paths, URLs, or stdin is provided as input, you may not specify resource arguments as well',
      );
    return selectFromFiles(call, readManifestFiles(call, filenames, flags.recursive), options);
  }
  const selector = flags.selector?.trim() ?? '';
  const fieldSelector = options.fieldSelector ?? '';
  if (options.all && (selector !== '' || fieldSelector !== ''))
    throw new CommandError("setting 'all' parameter but found a non empty selector. ");
  const isSelecting = selector !== '' || fieldSelector !== '' || options.all === true;
  if (isSelecting || (options.selectsAll && types.length > 0 && names.length === 0)) {
    if (names.length > 0) throw new CommandError('name cannot be provided when a selector is specified');
    if (tuples.length > 0)
      throw new CommandError('selectors and the all flag cannot be used when passing resource/name arguments');
    if (types.length === 0) throw new CommandError('at least one resource must be specified to use a selector');
    return selectByList(call, await mappingsOf(call, types), { ...options, selector, fieldSelector });
  }
  return selectByName(call, await namedObjects(call, { types, names, tuples }), options);
}

/** Finds the resources of a list of types and categories, each once. @throws CommandError */
export async function mappingsOf(call: Invocation, types: readonly string[]): Promise<ResourceMapping[]> {
  const mappings = new Set<ResourceMapping>();
  for (const type of types) {
    const members = await call.discovery.expandCategory(call.client, type);
    const found = members.length > 0 ? members : [await call.discovery.find(call.client, type)];
    for (const mapping of found) mappings.add(mapping);
  }
  return [...mappings];
}

type NamedObject = Omit<SelectedObject, 'object'>;

async function namedObjects(
  call: Invocation,
  { types, names, tuples }: ReturnType<typeof readArguments>,
): Promise<NamedObject[]> {
  if (types.length > 0 && names.length === 0) {
    await mappingsOf(call, types);
    throw new CommandError('resource(s) were provided, but no name was specified');
  }
  const [type = ''] = types;
  const all = tuples.length > 0 ? tuples : names.map((name) => ({ type, name }));
  if (all.length === 0)
    throw new CommandError(
      'You must provide one or more resources by argument or filename.\n' +
        'Example resource specifications include:\n' +
        "   '-f rsrc.yaml'\n   '--filename=rsrc.json'\n   '<resource> <name>'\n   '<resource>'",
    );
  const found: NamedObject[] = [];
  for (const { type, name } of all) {
    const mapping = await call.discovery.find(call.client, type);
    if (mapping.namespaced && (call.flags as { 'all-namespaces'?: boolean })['all-namespaces'])
      throw new CommandError('a resource cannot be retrieved by name across all namespaces');
    found.push({ mapping, name, namespace: mapping.namespaced ? call.namespace : '' });
  }
  return found;
}

async function selectByName(
  call: Invocation,
  named: readonly NamedObject[],
  options: SelectionOptions,
): Promise<SelectedObjects> {
  const objects: SelectedObject[] = [];
  const errors: Error[] = [];
  for (const one of named) {
    try {
      objects.push({ ...one, object: options.fetches === false ? {} : await fetchObject(call, one, options) });
    } catch (error) {
      call.throwIfInterrupted();
      errors.push(error as Error);
    }
  }
  return { objects, errors, isSingle: named.length === 1 };
}

/** Reads an object again. @throws ServerError */
export function fetchObject(
  call: Invocation,
  { mapping, namespace, name }: NamedObject,
  { accept, query, subresource }: Pick<SelectionOptions, 'accept' | 'query' | 'subresource'> = {},
): Promise<JsonFields> {
  return call.client.get(pathOf(mapping, namespace, name, subresource), {
    ...(accept && { accept }),
    ...(query && { query }),
  });
}

async function selectByList(
  call: Invocation,
  mappings: readonly ResourceMapping[],
  options: SelectionOptions & { readonly selector: string; readonly fieldSelector: string },
): Promise<SelectedObjects> {
  const objects: SelectedObject[] = [];
  const errors: Error[] = [];
  for (const mapping of mappings) {
    try {
      for await (const page of listPages(call, mapping, options)) objects.push(...itemsOf(mapping, page));
    } catch (error) {
      call.throwIfInterrupted();
      errors.push(
        isReason(error, 'BadRequest', 'NotFound') ? withSelectors(error, mapping, options) : (error as Error),
      );
    }
  }
  return { objects, errors, isSingle: false };
}

/** Says what was asked for. */
function withSelectors(
  { status }: ServerError,
  mapping: ResourceMapping,
  { selector, fieldSelector }: { readonly selector: string; readonly fieldSelector: string },
): ServerError {
  const name = quoted(longNameOf(mapping));
  const what =
    selector + fieldSelector === ''
      ? `Unable to list ${name}`
      : `Unable to find ${name} that match label selector ${quoted(selector)}, field selector ${quoted(fieldSelector)}`;
  return new ServerError({ ...status, message: `${what}: ${status.message}` });
}

/** Reads a collection in the pieces of `--chunk-size`. @throws ServerError */
export async function* listPages(
  call: Invocation,
  mapping: ResourceMapping,
  options: Pick<SelectionOptions, 'accept' | 'query' | 'fieldSelector'> & { readonly selector?: string },
): AsyncGenerator<JsonFields, undefined> {
  const flags = call.flags as Partial<FlagValues<typeof selectionFlags>>;
  const { accept, query, selector, fieldSelector } = options;
  const path = pathOf(mapping, flags['all-namespaces'] ? undefined : call.namespace);
  const limit = flags['chunk-size'] || undefined;
  let next: string | undefined;
  do {
    const page = await call.client.get(path, {
      ...(accept && { accept }),
      query: { ...query, labelSelector: selector, fieldSelector, limit, continue: next },
    });
    yield page;
    next = page.metadata?.continue;
  } while (next);
}

/** Splits a list into its objects. A table stays whole. */
function itemsOf(mapping: ResourceMapping, page: JsonFields): SelectedObject[] {
  if (page.kind === 'Table') return [{ mapping, namespace: '', name: '', object: page }];
  return (page.items ?? []).map((item: JsonFields) => ({
    mapping,
    namespace: item.metadata.namespace ?? '',
    name: item.metadata.name ?? '',
    // The items of a list do not repeat their kind.
    object: { apiVersion: apiVersionOf(mapping), kind: mapping.kind, ...item },
  }));
}

async function selectFromFiles(
  call: Invocation,
  documents: readonly ManifestDocument[],
  options: SelectionOptions,
): Promise<SelectedObjects> {
  const { selector = '' } = call.flags as { selector?: string };
  const chosen = selector === '' ? undefined : parseSelector(selector);
  const objects: SelectedObject[] = [];
  const errors: Error[] = [];
  const flat = documents.flatMap(flattenList);
  for (const { source, object, error } of flat) {
    try {
      if (error instanceof MissingKind && isValidating(call)) throw error.validation;
      if (error !== undefined) throw error;
      const one = await recognize(call, source, object);
      if (chosen !== undefined && !matchesLabels(chosen, one.object.metadata?.labels)) continue;
      objects.push(options.isLatest ? { ...one, object: await fetchObject(call, one, options) } : one);
    } catch (problem) {
      call.throwIfInterrupted();
      errors.push(problem as Error);
    }
  }
  return { objects, errors, isSingle: flat.length === 1 };
}

/** Returns whether the verb checks whole objects, and is not told otherwise. */
function isValidating({ flags }: Invocation): boolean {
  const { validate } = flags as { validate?: string };
  return validate !== undefined && validate !== 'false' && validate !== 'ignore';
}

/** Splits `kind: List` into its items. */
function flattenList(document: ManifestDocument): ManifestDocument[] {
  const { object, source } = document;
  if (object === undefined || !Array.isArray(object.items) || !String(object.kind).endsWith('List')) return [document];
  return object.items.flatMap((item: JsonFields) => flattenList({ source, object: item }));
}

/** Finds the resource of an object in a file, and gives it its namespace. @throws CommandError */
async function recognize(call: Invocation, source: string, object: JsonFields): Promise<SelectedObject> {
  const { apiVersion, kind, metadata = {} } = object;
  const { name = '', namespace = '' } = metadata;
  const mapping = await call.discovery.findKind(call.client, apiVersion, kind);
  if (mapping === undefined)
    throw new CommandError(
      `resource mapping not found for name: ${quoted(name)} namespace: ${quoted(namespace)} from ${quoted(source)}: ` +
        `no matches for kind ${quoted(kind)} in version ${quoted(apiVersion)}\nensure CRDs are installed first`,
    );
  if (!mapping.namespaced) return { mapping, namespace: '', name, source, object };
  if (namespace !== '' && call.hasNamespaceFlag && namespace !== call.namespace)
    throw new CommandError(
      `the namespace from the provided object ${quoted(namespace)} does not match the namespace ` +
        `${quoted(call.namespace)}. You must pass '--namespace=${namespace}' to perform this operation.`,
    );
  const there = namespace || call.namespace;
  return {
    mapping,
    namespace: there,
    name,
    source,
    object: { ...object, metadata: { ...metadata, namespace: there } },
  };
}

/** Returns the name of an object as messages have it: `pod/web`, `deployment.apps/web`. */
export function referenceOf({ mapping, name }: Pick<SelectedObject, 'mapping' | 'name'>): string {
  const kind = mapping.kind.toLowerCase();
  return `${mapping.group === '' ? kind : `${kind}.${mapping.group}`}/${name}`;
}
