/** Refuses a fault that needs what a hollow node lacks: containers, a container runtime, a network or disks. */

import { describeHollow, fullNodeFix } from '../../protocol/hollow-nodes.ts';
import { nodeOf } from '../../protocol/subjects.ts';
import { machinesOf } from '../cluster-inventory.ts';
import type { TargetScope } from '../fault-context.ts';
import type { AimedAt, AimForm, MessageChoice } from '../fault-definition.ts';
import { FaultError } from '../fault-error.ts';
import { addressesOf, type FaultLink, type FaultTarget, isPlace, isPod, type PodTarget } from '../fault-target.ts';
import { type FaultKind, formOf } from '../kinds/fault-catalog.ts';
import { hollowPodsOf } from '../match-targets.ts';

/** What works on the machine of a hollow node, besides the faults of messages. */
const machineFaults: readonly FaultKind[] = ['crash', 'restart', 'shutdown', 'pause', 'skew', 'expire', 'renew', 'lag'];

/** @throws FaultError if a part of the fault's target is not simulated, since it is on a hollow node */
export function checkHollowTargets(
  scope: TargetScope,
  kind: FaultKind,
  aimedAt: AimedAt[AimForm],
  parameters: object,
): void {
  const form = formOf(kind);
  const worksOnMachines = form !== 'target' || machineFaults.includes(kind);
  for (const target of targetsOf(form, aimedAt)) {
    if (target === '*' || (isPlace(target) && worksOnMachines)) continue;
    if (kind === 'crash' && isPod(target) && target.container !== 'pause' && !('afterFileCalls' in parameters))
      continue;
    const node = nodesNeededBy(scope, target).find((name) => scope.inventory.machines.get(name)?.isHollow);
    if (node === undefined) continue;
    if (isPod(target)) throw new FaultError('fault', describeHollow(node), fullNodeFix);
    throw new FaultError('fault', `${describeHollow(node)}, disks or pod network`, 'choose a full node');
  }
}

function targetsOf(form: AimForm, aimedAt: AimedAt[AimForm]): FaultTarget[] {
  if (form === 'target' || (form === 'client' && typeof aimedAt === 'object')) return [aimedAt as FaultTarget];
  const link = form === 'links' ? (aimedAt as FaultLink) : (aimedAt as MessageChoice).link;
  if (typeof link !== 'object') return [];
  return ('between' in link ? link.between : [link.from, link.to]).flat().map(({ target }) => target);
}

/** Returns the nodes on which a target is more than the kubelet. */
function nodesNeededBy(scope: TargetScope, target: Exclude<FaultTarget, '*'>): string[] {
  if (isPlace(target)) return machinesOf(scope.inventory, target);
  const addresses = addressesOf(scope.inventory.cluster, target);
  if (addresses === undefined) return hollowPodsOf(scope, target as PodTarget).map(({ spec }) => spec.nodeName ?? '');
  const isOfKubelet = (address: string) => ['kubelet', '*', '>'].includes(address.split('.')[3] ?? '');
  return addresses.flatMap((address) => (isOfKubelet(address) ? [] : (nodeOf(address) ?? [])));
}
