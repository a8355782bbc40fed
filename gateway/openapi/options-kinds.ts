/** Kinds that every group has: DeleteOptions and WatchEvent. */

import type { ServedGroup } from '../../protocol/rest/discovery/group-priority.ts';
import type { GroupVersionKind } from '../../protocol/rest/discovery/json-schema.ts';
import type { ServedResource } from '../../protocol/rest/discovery/served-resource.ts';

/** Returns whether the API server itself defines a resource. */
export function isBuiltIn({ custom }: ServedResource): boolean {
  return custom === undefined;
}

/** Returns such a kind in each version of each group that is built in, in alphabetical order. */
export function optionsKinds(groups: readonly ServedGroup[], kind: string): readonly GroupVersionKind[] {
  return groups
    .flatMap(({ name, versions }) =>
      versions
        .filter(({ resources }) => resources.some(isBuiltIn))
        .map(({ version }) => ({ group: name, kind, version })),
    )
    .sort((a, b) => (`${a.group}/${a.version}` < `${b.group}/${b.version}` ? -1 : 1));
}
