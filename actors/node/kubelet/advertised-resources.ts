/**
 * The resources that somebody else has written into the node's capacity. The kubelet makes them allocatable, and restores
 * its own numbers (`MachineInfo` in nodestatus/setters.go).
 */

import { amountsOf, type ResourceAmounts } from '../../../protocol/kubernetes/kinds/core/pod/pod-resources.ts';
import { canonicalQuantity } from '../../../protocol/kubernetes/quantity.ts';
import { isExtendedResource } from '../../../protocol/kubernetes/validation/resource-validation.ts';
import type { Node } from '../../../protocol/objects.ts';
import type { KubeletState } from './state.ts';

type NodeResources = Pick<NonNullable<Node['status']>, 'capacity' | 'allocatable'>;

/** The resources in a patch of the node's status. Null removes one. */
type ResourcePatch = Record<keyof NodeResources, Record<string, string | null>>;

/** Returns the resources to post: the kubelet's own, and what follows from the others that the node shows. */
export function resourcePatchOf(own: NodeResources, shown: NodeResources = {}): ResourcePatch {
  const patch: ResourcePatch = { capacity: { ...own.capacity }, allocatable: { ...own.allocatable } };
  for (const [name, amount] of Object.entries(shown.capacity ?? {})) {
    if (Object.hasOwn(patch.allocatable, name)) continue;
    // The kubelet measures huge pages itself.
    if (name.startsWith('hugepages-')) patch.capacity[name] = '0';
    patch.allocatable[name] = patch.capacity[name] ?? amount;
  }
  for (const name of Object.keys(shown.allocatable ?? {}))
    if (!Object.hasOwn(patch.allocatable, name) && isExtendedResource(name)) patch.allocatable[name] = null;
  return patch;
}

/** Returns whether a patch would leave the node's resources as they are. */
export function showsResources(patch: ResourcePatch, shown: NodeResources = {}): boolean {
  return (['capacity', 'allocatable'] as const).every((field) =>
    Object.entries(patch[field]).every(([name, amount]) => {
      const other = shown[field]?.[name];
      return (
        amount === other ||
        (amount !== null && other !== undefined && canonicalQuantity(amount) === canonicalQuantity(other))
      );
    }),
  );
}

/** Returns what the kubelet admits pods for. The devices of plugins are checked when they are assigned. */
export function admissibleAmounts({ allocatable, node, devices }: KubeletState): ResourceAmounts {
  const isAdvertised = ([name]: [string, string]) => allocatable[name] === undefined && !devices?.resources.has(name);
  const advertised = Object.entries(node?.status?.allocatable ?? {}).filter(isAdvertised);
  return advertised.length === 0 ? allocatable : { ...amountsOf(Object.fromEntries(advertised)), ...allocatable };
}
