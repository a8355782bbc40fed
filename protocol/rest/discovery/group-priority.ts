/** The order of groups and versions in discovery. Clients prefer the first ones. */

import { byVersionPriority } from '../../kubernetes/custom-resources/version-priority.ts';
import { groupPriorityOf } from '../../kubernetes/kinds-priority.ts';
import type { ServedResource } from './served-resource.ts';

/** The versions of a group, the preferred one first. */
export interface ServedGroup {
  readonly name: string;
  readonly versions: readonly ServedVersion[];
}

/** The resources of one version of a group, by name. */
export interface ServedVersion {
  readonly version: string;
  /** `v1`, `apps/v1`. */
  readonly groupVersion: string;
  readonly resources: readonly ServedResource[];
}

/** Groups resources by group and version, in the order of discovery. The core group is the first. */
export function groupResources(resources: readonly ServedResource[]): readonly ServedGroup[] {
  const names = [...new Set(resources.map(({ group }) => group))].sort(compareGroups);
  return names.map((name) => ({
    name,
    versions: versionsOf(
      name,
      resources.filter(({ group }) => group === name),
    ),
  }));
}

function versionsOf(group: string, resources: readonly ServedResource[]): readonly ServedVersion[] {
  const versions = [...new Set(resources.map(({ version }) => version))].sort(byVersionPriority);
  return versions.map((version) => ({
    version,
    groupVersion: group === '' ? version : `${group}/${version}`,
    resources: resources.filter((one) => one.version === version).sort((a, b) => (a.resource < b.resource ? -1 : 1)),
  }));
}

function compareGroups(a: string, b: string): number {
  const difference = groupPriorityOf(b) - groupPriorityOf(a);
  return difference === 0 ? (a < b ? -1 : 1) : difference;
}
