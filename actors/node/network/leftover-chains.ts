/**
 * The chains of iptables that one version of kube-proxy leaves to another which does not know their names.
 *
 * They get no packets, but still jump to the chains of Services and endpoints. The kernel refuses to delete a chain that
 * is in use, and with it the whole write. Only a boot, or a version that knows them, removes them (kubernetes#132516).
 */

import type { ForwardingRule, IptablesChains, RulesApply } from '../../../protocol/messages/forwarding-rules.ts';
import { endpointKey } from './services.ts';
import type { LeftoverChain, NetworkState } from './state.ts';

/** Notes which chains the kube-proxy that writes now knows. Those in the table that it does not know are left over. */
export function noteChains(state: NetworkState, known: IptablesChains | undefined): void {
  const before = state.chains;
  if (known === before) return;
  state.chains = known;
  const areOld = before === 'old';
  if (known === 'both') state.leftovers = undefined;
  else if (areOld || known === 'old')
    state.leftovers = [...state.services.ports.values()].flatMap(({ rule }) => leftoverOf(rule, areOld) ?? []);
}

/** KUBE-XLB was only for `externalTrafficPolicy: Local`. KUBE-EXT is for all external traffic, and KUBE-SVL for all local. */
function leftoverOf(rule: ForwardingRule, isOld: boolean): LeftoverChain | undefined {
  const { key, nodePort, externalIPs, endpoints, localEndpoints, localTraffic } = rule;
  if (endpoints.length === 0) return undefined;
  if (isOld && (localEndpoints === undefined || localTraffic === 'internal')) return undefined;
  const usesService = nodePort !== 0 || externalIPs.length > 0;
  return { key, usesService, endpoints: (localEndpoints ?? []).map(endpointKey) };
}

/** Returns the key of a rule whose change would delete a chain that is in use; undefined if the write can succeed. */
export function findChainInUse(
  { leftovers }: NetworkState,
  { replace, set, remove }: RulesApply['body'],
): string | undefined {
  return leftovers?.find(({ key, usesService, endpoints }) => {
    const rule = set.find((one) => one.key === key);
    if (rule === undefined && !replace && !remove.includes(key)) return false;
    const kept = [...(rule?.endpoints ?? []), ...(rule?.localEndpoints ?? [])].map(endpointKey);
    return (usesService && kept.length === 0) || endpoints.some((one) => !kept.includes(one));
  })?.key;
}
