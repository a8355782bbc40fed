/** Decides which invariants of users' add-ons a host can check. */

import { type Addon, placeOf, tokenOf } from '../../actors/addons/addon.ts';
import { userAddonsOf } from '../../cluster/addons/addon-parts.ts';
import { LiveInvariants } from '../../cluster/addons/live-invariants.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { type ClusterPart, runsOutsideAddons } from '../../cluster/cluster-part.ts';
import { replicaCountOf } from '../../cluster/cluster-spec.ts';
import type { Engine } from '../../engine/engine.ts';

/** Returns what checks them; undefined if there are none. `part` is undefined where one process has the whole cluster. */
export function invariantsOnHost(
  engine: Engine,
  cluster: Cluster,
  part: ClusterPart | undefined,
  warn: (message: string) => void,
): LiveInvariants | undefined {
  const { spec } = cluster;
  const addons = userAddonsOf(spec.addons).map(({ addon }) => addon);
  if (!addons.some(({ invariants }) => invariants !== undefined)) return undefined;
  const isWhole = (addon: Addon) => {
    if (part === undefined) return true;
    if (placeOf(addon) !== 'control-plane') return placeOf(addon) === 'outside' && runsOutsideAddons(part);
    const token = tokenOf(addon);
    return part.masters[token]?.length === replicaCountOf(spec.controlPlane, token, addon.replicas);
  };
  const configOf = ({ name }: Addon) => ({ ...cluster.configsOf(spec.version)[name] });
  return new LiveInvariants({ engine, addons, configOf, isWhole, warn });
}
