/**
 * What faults cannot do in a cluster of several hosts. Each host has its own counters, bandwidth limits and certificates,
 * so a fault that needs one of them for the whole cluster is refused, or comes with a caveat.
 */

import { nodeOf, unescapeToken } from '../../protocol/subjects.ts';
import type { AimedFault } from './apply-fault.ts';
import { type ClusterInventory, machinesOf } from './cluster-inventory.ts';
import { formOf } from './fault-catalog.ts';
import type { MessageChoice } from './fault-definition.ts';
import { FaultError } from './fault-error.ts';
import { addressesOf, type FaultLink, type FaultTarget, isPlace } from './fault-target.ts';

/** Matches the addresses of one node, one replica or one host. */
const ofOneHost = /^[^.]+\.(?:node\.[^.*>]+|host\.[^.*>]+|master\.[^.*>]+\.\d+)(?:\.|$)/;
/** Matches receivers that the sender's host can recognize. It does not know which member of a group gets a message. */
const knownToSender = /^[^.]+\.(?:(?:node|host)\.|master\.(?:etcd\.|>$|[^.]+$))/;

/**
 * Checks that a fault does on several hosts what it does in one process. `cloudZones` has the zone of each machine that
 * the cloud has started on this host. Returns a sentence on the difference where the fault is still worth having.
 *
 * @throws FaultError with the reason; every host decides the same
 */
export function checkAcrossHosts(
  inventory: ClusterInventory,
  { kind, aimedAt, parameters }: AimedFault,
  { host, cloudZones }: { readonly host: string; readonly cloudZones: readonly string[] },
): string | undefined {
  if (kind === 'expire' || kind === 'renew') return checkCertificates(inventory, aimedAt as FaultTarget, parameters);
  // The sender's host decides on a message, and only the node's own host knows whether it has booted since.
  if (kind === 'flushRoutes') return 'messages from other hosts still reach the node; troupe fault cut stops those too';
  const form = formOf(kind);
  if (form === 'messages') checkCounters(inventory, aimedAt as MessageChoice);
  else if (form !== 'links') return undefined;
  const link = form === 'links' ? (aimedAt as FaultLink) : (aimedAt as MessageChoice).link;
  if (link !== undefined && hasCloudMachines(link, host, cloudZones))
    return 'the machines of node groups are not affected, since the other hosts do not know them';
  if (kind === 'throttle' && !isDecidedByOneHost(aimedAt as MessageChoice))
    return 'each host applies the rate limit separately, so together they can exceed it';
  return undefined;
}

function isDecidedByOneHost({ link, from = '', to }: MessageChoice): boolean {
  return link === undefined && ofOneHost.test(from) && (to === undefined || knownToSender.test(to));
}

/** @throws FaultError where several hosts would count, each by itself */
function checkCounters({ machines }: ClusterInventory, messages: MessageChoice): void {
  const option = (['count', 'skip'] as const).find((name) => messages[name] !== undefined);
  if (option === undefined || isDecidedByOneHost(messages)) return;
  const [host = 'NAME'] = machines.get('master-0')?.hosts ?? [];
  throw new FaultError(
    `fault.${option}`,
    `--${option} needs a single sender in a cluster of several hosts, since each host would count separately`,
    `use --from with one node, replica or host, such as --from host.${host}.gateway for the kubectl requests to host ${host}, and name neither a link nor a single API server; or use --share`,
  );
}

/** Returns whether an end of a link is a zone or a host that has machines of the cloud. */
function hasCloudMachines(link: FaultLink, host: string, cloudZones: readonly string[]): boolean {
  const ends = 'between' in link ? link.between.flat() : [...link.from, ...link.to];
  return ends.some(({ target }) => {
    if (target === '*' || !isPlace(target)) return false;
    return 'zone' in target
      ? cloudZones.includes(target.zone)
      : 'host' in target && target.host === host && cloudZones.length > 0;
  });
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
      'use a story, or troupe up without --nats; to lock a node out, use troupe fault cut NODE',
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
