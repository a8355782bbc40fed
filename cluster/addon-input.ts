/** Decides with which input the actor of an add-on starts, and so whether it runs at all. */

import type { Addon, Placement } from '../actors/addons/addon.ts';
import { controlPlaneGroup } from '../protocol/subjects.ts';
import type { ClusterSpec } from './cluster-spec.ts';
import type { ComponentConfigs } from './components.ts';

/** Where an add-on's actor is about to start. */
export type AddonSite = Pick<Placement, 'hasSeveralHosts' | 'node' | 'hypervisor'>;

/** Returns the input of an add-on's actor; undefined where the add-on has nothing to do. */
export function addonInput(
  addon: Addon,
  { name, nodeGroups = [], metricsServer }: Omit<ClusterSpec, 'nodes'>,
  configs: ComponentConfigs,
  site: AddonSite,
): unknown {
  const apiserver = controlPlaneGroup(name, 'apiserver');
  const usual = { apiserver, config: { ...configs[addon.name] }, ...(site.node && { node: site.node.name }) };
  const place: Placement = {
    cluster: name,
    nodeGroups,
    hasMetrics: metricsServer === true,
    configOf: (component) => configs[component],
    ...site,
  };
  return addon.input === undefined ? usual : addon.input(usual, place);
}
