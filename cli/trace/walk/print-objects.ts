/** The command `get` of a walk: prints what `kubectl get` would have printed at that moment. */

import { stringify } from 'yaml';
import { findByAnyName, groupResource, storedKinds } from '../../../protocol/kubernetes/resources.ts';
import type { KubernetesObject } from '../../../protocol/objects.ts';
import { closestWord } from '../../../protocol/spelling.ts';
import { storedObjects } from '../../../replay/walk/stored-objects.ts';
import { WalkError } from '../../../replay/walk/walk-error.ts';
import { kindsOf } from '../../../story/story-kinds.ts';
import { getTable } from '../../../story/tables/get.ts';
import { formatTable } from '../../../story/tables/table.ts';
import type { MaskedCursor } from './masked-cursor.ts';
import { parseWalkOptions } from './options.ts';

const options = {
  namespace: { type: 'string', short: 'n' },
  'all-namespaces': { type: 'boolean', short: 'A' },
  output: { type: 'string', short: 'o' },
} as const;

/** Returns lines about the objects that the words after `get` select: `pods -A`, `pod web -o yaml`. */
export function printObjects(cursor: MaskedCursor, words: readonly string[]): string[] {
  const { values, positionals } = parseWalkOptions(words, options, 'get pods -n shop -o yaml');
  const [names = '', ...objectNames] = positionals;
  const { 'all-namespaces': isAll = false, namespace = 'default', output = '' } = values;
  if (!['', 'wide', 'yaml', 'json', 'name'].includes(output)) {
    throw new WalkError(`-o ${output} is not supported`, 'write -o wide, yaml, json or name');
  }
  return names.split(',').flatMap((name, i) => {
    const { resource, namespaced } = resourceOf(cursor, name);
    const found = storedObjects(cursor, resource, namespaced && !isAll ? namespace : '');
    const named =
      objectNames.length === 0 ? found : found.filter(({ metadata }) => objectNames.includes(metadata.name));
    const objects = named.map((object) => cursor.mask.hide(object));
    if (objects.length === 0) {
      return [`No resources found${namespaced && !isAll ? ` in ${namespace} namespace.` : ''}`];
    }
    if (output === 'name') return objects.map(({ metadata }) => `${resource}/${metadata.name}`);
    if (output === 'json' || output === 'yaml') return formatObjects(objects, output);
    const view = { nowMs: cursor.nowMs, wide: output === 'wide', allNamespaces: isAll && namespaced };
    return [...(i > 0 ? [''] : []), ...formatTable(getTable(resource, objects, view))];
  });
}

function resourceOf(cursor: MaskedCursor, name: string): { resource: string; namespaced: boolean } {
  const kinds = kindsOf(findByAnyName(name) === undefined ? definitionsAt(cursor) : []);
  const kind = kinds.findByName(name);
  if (kind !== undefined) return { resource: groupResource(kind), namespaced: kind.namespaced };
  // Before and after its definition, a custom resource is named by its plural and group.
  if (name.includes('.')) return { resource: name, namespaced: true };
  const close = closestWord(
    name,
    [...storedKinds, ...kinds.custom].map(({ resource }) => resource),
  );
  const fix = close === undefined ? 'write get pods; get crds lists the custom resources' : `did you mean "${close}"?`;
  throw new WalkError(name === '' ? 'get needs the name of a resource' : `there is no resource "${name}"`, fix);
}

/** Without an etcd there are none, so that a typo is still named as one. */
function definitionsAt(cursor: MaskedCursor): KubernetesObject[] {
  try {
    return storedObjects(cursor, 'customresourcedefinitions.apiextensions.k8s.io');
  } catch (error) {
    if (error instanceof WalkError) return [];
    throw error;
  }
}

function formatObjects(objects: readonly KubernetesObject[], output: 'json' | 'yaml'): string[] {
  const [first, ...rest] = objects;
  const document = rest.length === 0 ? first : { apiVersion: 'v1', items: objects, kind: 'List' };
  const text =
    output === 'json'
      ? JSON.stringify(document, undefined, 4)
      : stringify(document, { sortMapEntries: true, version: '1.1' });
  return text.trimEnd().split('\n');
}
