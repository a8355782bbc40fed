/** The objects that a command line of kubectl names: by type, name and selector, or in files. */

import { CommandError, isReason } from '../../../../protocol/kubernetes/kubectl/kubectl-errors.ts';
import { type JsonFields, pathOf } from '../../../../protocol/kubernetes/kubectl/requests.ts';
import { readArguments } from '../../../../protocol/kubernetes/kubectl/resource-arguments.ts';
import {
  apiVersionOf,
  findByAnyName,
  findKind,
  type ResourceKind,
  resourceKinds,
} from '../../../../protocol/kubernetes/resources.ts';
import { readYamlValues } from '../../../../protocol/yaml.ts';
import { readAll } from '../standard-streams.ts';
import { type PodCall, UnsimulatedUse } from './pod-call.ts';

/** An object, or without a name all that the selectors match. */
export interface KubectlTarget {
  readonly kind: ResourceKind;
  readonly namespace: string;
  readonly name: string;
  /** The object as it was listed, or as a file has it, and that file. */
  readonly object?: JsonFields;
  readonly source?: string;
}

export function targetPath({ kind, namespace, name }: KubectlTarget, subresource?: string): string {
  return pathOf(kind, namespace, name, subresource);
}

/** Returns the kinds that discovery has besides the built-in ones: those of one version of a group, or of all groups. */
function customKinds(call: PodCall, apiVersion?: string): ResourceKind[] {
  const groups: JsonFields[] = call.request('GET', '/apis').groups;
  const versions = groups
    .filter(({ name }) => !resourceKinds.some(({ group }) => group === name))
    .flatMap(({ versions }): string[] => versions.map(({ groupVersion }: JsonFields) => groupVersion))
    .filter((one) => one === (apiVersion ?? one));
  return versions.flatMap((one) => {
    const [group, version] = one.split('/');
    const resources: JsonFields[] = call.request('GET', `/apis/${one}`).resources;
    const whole = resources.filter(({ name }) => !name.includes('/'));
    return whole.map(
      (found) =>
        ({
          shortNames: [],
          ...found,
          group,
          version,
          resource: found.name,
          singular: found.singularName,
        }) as unknown as ResourceKind,
    );
  });
}

/** Finds a kind by any of its names. @throws CommandError */
export function kindNamed(call: PodCall, name: string): ResourceKind {
  if (name === 'all') throw new UnsimulatedUse('with the category all');
  const kind = findByAnyName(name) ?? findByAnyName(name, customKinds(call));
  if (kind === undefined) throw new CommandError(`the server doesn't have a resource type "${name.split('.')[0]}"`);
  return kind;
}

/** Returns the target for an object of a file. @throws CommandError */
export function manifestTarget(call: PodCall, object: JsonFields, source = ''): KubectlTarget {
  const { apiVersion = '', metadata: { name = '', namespace = '' } = {} } = object;
  const kind =
    findKind(apiVersion, object.kind) ??
    customKinds(call, apiVersion).find((one) => one.kind === object.kind && apiVersionOf(one) === apiVersion);
  if (kind === undefined)
    throw new CommandError(
      `resource mapping not found for name: "${name}" namespace: "${namespace}" from "${source}": no matches for kind "${object.kind}" in version "${apiVersion}"\nensure CRDs are installed first`,
    );
  if (kind.namespaced && namespace && (call.flags.namespace || namespace) !== namespace)
    throw new CommandError(
      `the namespace from the provided object "${namespace}" does not match the namespace "${call.flags.namespace}". You must pass '--namespace=${namespace}' to perform this operation.`,
    );
  return { kind, namespace: namespace || call.namespace, name, object, source };
}

function fileTargets(call: PodCall, path: string): KubectlTarget[] {
  const { files } = call.session;
  const text = path === '-' ? call.once(() => readAll(call.run)) : files.read(path);
  if (text === undefined) {
    const folder = path.replace(/\/?$/, '/');
    const inside = files
      .paths()
      .filter((one) => one.startsWith(folder) && /^[^/]+\.(ya?ml|json)$/.test(one.slice(folder.length)));
    // The image may have the file, and a URL leads out of the cluster.
    if (inside.length === 0) throw new UnsimulatedUse(`-f ${path}`);
    return inside.flatMap((one) => fileTargets(call, one));
  }
  const source = path === '-' ? 'STDIN' : path;
  const values = call.once(() => readYamlValues(text));
  if (typeof values === 'string') throw new CommandError(`error parsing ${source}: ${values}`);
  return (values as JsonFields[])
    .flatMap((value): JsonFields[] => (value.kind === 'List' ? value.items : [value]))
    .map((object) => manifestTarget(call, object, source));
}

/** Returns what the arguments name. */
export function namedTargets(call: PodCall): KubectlTarget[] {
  const { types, names, tuples } = readArguments(call.args);
  const namespace = call.flags['all-namespaces'] ? '' : call.namespace;
  const named = [
    ...tuples,
    ...types.flatMap((type) => (names.length > 0 ? names : ['']).map((name) => ({ type, name }))),
  ];
  const targets = named.map(({ type, name }) => ({ kind: kindNamed(call, type), namespace, name }));
  if (targets.length + call.flags.filename.length === 0)
    throw new CommandError('You must provide one or more resources by argument or filename.');
  return [...call.flags.filename.flatMap((path) => fileTargets(call, path)), ...targets];
}

/** Reads an object or a list. */
export function readTarget(call: PodCall, target: KubectlTarget, accept?: string): JsonFields {
  const { selector, 'field-selector': fieldSelector, subresource } = call.flags;
  const query = target.name ? {} : { labelSelector: selector, fieldSelector };
  return call.request('GET', targetPath(target, subresource), { query, ...(accept && { accept }) });
}

/** Returns the items of a list, each with its kind. */
export function itemsOf({ kind }: KubectlTarget, list: JsonFields): JsonFields[] {
  return list.items.map((item: JsonFields) => ({ apiVersion: apiVersionOf(kind), kind: kind.kind, ...item }));
}

/** Returns the single objects that the arguments name. A type alone needs a selector or `--all`, unless `selectsAll`. */
export function singleTargets(call: PodCall, selectsAll = false): KubectlTarget[] {
  const { all, selector, 'field-selector': fieldSelector } = call.flags;
  return namedTargets(call).flatMap((target): KubectlTarget[] => {
    if (target.name || target.object) return [target];
    if (!(selectsAll || all || selector || fieldSelector))
      throw new CommandError('resource(s) were provided, but no name was specified');
    return itemsOf(target, readTarget(call, target)).map((object) => ({
      ...target,
      name: object.metadata.name,
      namespace: object.metadata.namespace ?? '',
      object,
    }));
  });
}

/** Returns what is read, or undefined if it does not exist. */
export function unlessMissing<Result>(read: () => Result): Result | undefined {
  try {
    return read();
  } catch (error) {
    if (isReason(error, 'NotFound')) return undefined;
    throw error;
  }
}
