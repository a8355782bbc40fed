/** The kinds that a story names: the built-in ones, those that it defines, and those that come while it runs. */

import { KindLookup } from '../protocol/kubernetes/custom-resources/kind-lookup.ts';
import { findResource, groupResource, type ResourceKind, resourceKinds } from '../protocol/kubernetes/resources.ts';
import type { KubernetesObject } from '../protocol/objects.ts';
import { closestWord } from '../protocol/spelling.ts';
import type { Mistake } from '../protocol/text/input-error.ts';
import type { ChangesFile } from './changes/changes-file.ts';
import type { LeftOutObject, StoryManifests } from './story-manifests.ts';
import type { KindUse } from './validation/story-validator.ts';
import type { YamlSource } from './yaml-source.ts';

/** Returns the CustomResourceDefinitions that a story applies or plays. */
export function definitionsOf(
  { first, applied }: StoryManifests,
  changes: Iterable<ChangesFile> = [],
): KubernetesObject[] {
  const objects = [first, ...applied.values()].flat().map(({ object }) => object);
  const played = [...changes].flatMap(({ definitions = [] }) => definitions);
  return [...objects.filter(({ kind }) => kind === 'CustomResourceDefinition'), ...played];
}

/** Returns a lookup that knows the kinds of some definitions. */
export function kindsOf(definitions: readonly KubernetesObject[]): KindLookup {
  const kinds = new KindLookup();
  for (const definition of definitions) kinds.learn(definition);
  return kinds;
}

/** Returns the objects without a definition in the story whose kinds nothing else has defined either. */
export function unservedIn(kinds: KindLookup, objects: readonly LeftOutObject[]): LeftOutObject[] {
  return objects.filter(({ object }) => kinds.find(object.apiVersion, object.kind) === undefined);
}

/**
 * Returns the mistakes in the names of kinds. A kind that the story does not define is left to the run if it is written
 * with its group, or if the story `hasCode` that could define it; but not if it looks like a typo.
 */
export function checkKinds(
  source: YamlSource,
  uses: readonly KindUse[],
  kinds: KindLookup,
  hasCode: boolean,
): Mistake[] {
  return uses.flatMap(({ path, word, at, subresource }) => {
    const kind = kinds.findByName(word);
    if (kind !== undefined) {
      const fix = subresource && findLack(kind, subresource);
      return fix ? source.mistake(path, `${groupResource(kind)} have no ${subresource} subresource`, fix, at) : [];
    }
    const close = closestKindName(word, kinds);
    // Each short name is close to some other one.
    const isTypo = close !== undefined && word.length > 4;
    if (!isTypo && (hasCode || word.includes('.'))) return [];
    const define = 'add its CustomResourceDefinition to the manifests';
    const fix =
      close === undefined
        ? `for a custom kind, ${define}`
        : `did you mean "${close}"?${hasCode ? ' Otherwise add its group' : ''}`;
    return source.mistake(path, `there is no kind "${word}"`, fix, at);
  });
}

/** Returns the fix for a kind that lacks the subresource that a step needs. */
function findLack(kind: ResourceKind, subresource: string): string | undefined {
  if (kind.subresources.includes(subresource)) return undefined;
  const isCustom = findResource(groupResource(kind)) === undefined;
  // Without the subresource, the status of a custom resource is a field like any other.
  if (subresource === 'status') return isCustom ? undefined : 'change its other fields with "patch"';
  return isCustom
    ? 'add "subresources.scale" to its CustomResourceDefinition, or use "patch"'
    : 'scale a workload, such as a Deployment';
}

/** Returns the known name that an unknown one is probably a typo of. */
export function closestKindName(word: string, kinds: KindLookup): string | undefined {
  const name = word.toLowerCase();
  const dot = name.includes('.') ? name.indexOf('.') : name.length;
  const names = [...kinds.custom, ...resourceKinds].flatMap(({ resource, singular, shortNames, group }) =>
    [resource, singular, ...shortNames].map((own) => ({ own, group })),
  );
  const own = name.slice(0, dot);
  const group = name.slice(dot + 1);
  if (group !== '') {
    const closeGroup = closestWord(
      group,
      names.flatMap((one) => (one.own === own ? one.group : [])),
    );
    const closeOwn = closestWord(
      own,
      names.flatMap((one) => (one.group === group && one.own[0] === own[0] ? one.own : [])),
    );
    return closeGroup ? `${own}.${closeGroup}` : closeOwn && `${closeOwn}.${group}`;
  }
  // Few people mistype the first letter: who writes boxes does not mean nodes.
  return closestWord(
    name,
    names.flatMap((one) => (one.own[0] === own[0] ? one.own : [])),
  );
}
