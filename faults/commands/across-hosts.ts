/**
 * What faults need in a cluster of several hosts. Counts are shared. Each host has its own bandwidth limits and
 * certificates, so a fault that needs one of them for the whole cluster is refused, or comes with a caveat.
 */

import { nodeOf, unescapeToken } from '../../protocol/subjects.ts';
import { type ClusterInventory, machinesOf } from '../cluster-inventory.ts';
import type { MessageChoice } from '../fault-definition.ts';
import { FaultError } from '../fault-error.ts';
import { addressesOf, type FaultTarget, isPlace } from '../fault-target.ts';
import { checkFields, fieldFormats, makeRequired } from '../field-formats.ts';
import { formOf } from '../kinds/fault-catalog.ts';
import { type AimedFault, readFault } from './apply-fault.ts';
import type { FaultCommand } from './fault-command.ts';
import type { AcrossHosts } from './host-faults.ts';
import { parseFault } from './parse-command.ts';
import type { SharedCounters } from './shared-counters.ts';

/** Matches the addresses of one node, one replica or one host. */
const ofOneHost = /^[^.]+\.(?:node\.[^.*>]+|host\.[^.*>]+|master\.[^.*>]+\.\d+)(?:\.|$)/;
/** Matches receivers that the sender's host can recognize. It does not know which member of a group gets a message. */
const knownToSender = /^[^.]+\.(?:(?:node|host)\.|master\.(?:etcd\.|>$|[^.]+$))/;

/** Returns what the faults of a host need because it is one of several. */
export function acrossHosts(host: string, counters: SharedCounters): AcrossHosts {
  return {
    check: checkAcrossHosts,
    counterOf: (name) => counters.use(name),
    answer(request, inventory) {
      if (request.do === 'prepare') {
        const isNeeded = needsCounter(readFault(inventory(), parseFault(request.fault)));
        return { host, did: 'prepare', ...(isNeeded && { counter: counters.open() }) };
      }
      if (request.do !== 'count') return undefined;
      const { counter, count } = request;
      const formats = { counter: makeRequired(fieldFormats.text), count: makeRequired(fieldFormats.count) };
      checkFields('count', { counter, count }, formats);
      const first = counters.take(counter as string, count as number);
      return { host, did: 'count', ...(first !== undefined && { first }) };
    },
  };
}

/**
 * Checks that a fault does on several hosts what it does in one process. Returns a sentence on the difference where the
 * fault is still worth having.
 *
 * @throws FaultError with the reason; every host decides the same
 */
export function checkAcrossHosts(
  inventory: ClusterInventory,
  fault: AimedFault,
  { counter }: Pick<FaultCommand, 'counter'> = {},
): string | undefined {
  if (inventory.hosts.length < 2) return undefined;
  const { kind, aimedAt, parameters } = fault;
  if (needsCounter(fault) && counter === undefined) {
    const fix = 'use troupe fault, or send {"do":"prepare","fault":…} to one host and pass on its "counter"';
    throw new FaultError('command.counter', 'each host would count separately', fix);
  }
  if (kind === 'expire' || kind === 'renew') return checkCertificates(inventory, aimedAt as FaultTarget, parameters);
  if (kind !== 'throttle' || isDecidedByOneHost(aimedAt as MessageChoice)) return undefined;
  return 'each host applies the rate limit separately, so together they can exceed it; --from with one node avoids that';
}

/** Returns whether several hosts would count for a fault. Every fault of an outside client gets a counter. */
export function needsCounter({ kind, aimedAt }: AimedFault): boolean {
  if (formOf(kind) !== 'messages') return formOf(kind) === 'client' && typeof aimedAt === 'string';
  const messages = aimedAt as MessageChoice;
  return (messages.count ?? messages.skip) !== undefined && !isDecidedByOneHost(messages);
}

function isDecidedByOneHost({ link, from = '', to }: MessageChoice): boolean {
  return link === undefined && ofOneHost.test(from) && (to === undefined || knownToSender.test(to));
}

/**
 * A certificate changes only on the host of its owner, and is checked on the host of the server that is called.
 *
 * @throws FaultError unless the owners and the whole control plane are on one host
 */
function checkCertificates(
  inventory: ClusterInventory,
  target: FaultTarget,
  { certificate }: { readonly certificate?: string },
): string | undefined {
  const { machines } = inventory;
  const controlPlane = [...machines.keys()].filter((name) => /^master-\d+$/.test(name));
  const owners = ownersOf(inventory, target);
  const hosts = new Set([...controlPlane, ...owners].flatMap((name) => machines.get(name)?.hosts ?? []));
  if (hosts.size > 1 || certificate === 'apiserver-kubelet-client') {
    throw new FaultError(
      'fault.certificate',
      'these certificates are checked on other hosts, which would not notice the change',
      'use a cluster in one process: troupe run or troupe up without --nats; to lock a node out, use troupe fault cut NODE',
    );
  }
  const mayBeShownToKubelets = certificate === 'ca' || certificate === undefined;
  return mayBeShownToKubelets && owners.some((name) => controlPlane.includes(name))
    ? 'kubelets on other hosts do not notice it, so kubectl logs and exec work there as before'
    : undefined;
}

/** Returns the machines that a target can mean. */
function ownersOf(inventory: ClusterInventory, target: FaultTarget): string[] {
  const all = [...inventory.machines.keys()];
  if (isPlace(target)) return target === '*' ? all : machinesOf(inventory, target);
  const [address = ''] = addressesOf(inventory.cluster, target) ?? [];
  if (address.split('.')[1] === 'master') return ['master-0'];
  return ofOneHost.test(address) ? [unescapeToken(nodeOf(address) ?? '')] : all;
}
