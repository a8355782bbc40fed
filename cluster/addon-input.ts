/** Decides with which input the actor of an add-on starts, and so whether it runs at all. */

import { type Addon, type Placement, placeOf, tokenOf } from '../actors/addons/addon.ts';
import { controlPlaneAddress, controlPlaneGroup } from '../protocol/subjects.ts';
import { type ClusterSpec, replicaCountOf } from './cluster-spec.ts';
import type { ComponentConfigs } from './components.ts';

/** Where an add-on's actor is about to start. */
export type AddonSite = Pick<Placement, 'hasSeveralHosts' | 'node' | 'hypervisor'>;

/** Returns the input of an add-on's actor; undefined where the add-on has nothing to do. */
export function addonInput(
  addon: Addon,
  { name, nodeGroups = [], metricsServer, controlPlane }: Omit<ClusterSpec, 'nodes'>,
  configs: ComponentConfigs,
  site: AddonSite,
  address = controlPlaneAddress(name, tokenOf(addon), 0),
): unknown {
  const apiserver = controlPlaneGroup(name, 'apiserver');
  const usual = { apiserver, config: { ...configs[addon.name] }, ...(site.node && { node: site.node.name }) };
  const token = tokenOf(addon);
  const length = placeOf(addon) === 'control-plane' ? replicaCountOf(controlPlane, token, addon.replicas) : 0;
  const peers = Array.from({ length }, (_, i) => controlPlaneAddress(name, token, i)).filter((one) => one !== address);
  const input = { ...usual, address, peers };
  const place: Placement = {
    cluster: name,
    nodeGroups,
    hasMetrics: metricsServer === true,
    configOf: (component) => configs[component],
    ...site,
  };
  return addon.input === undefined ? input : addon.input(input, place);
}
