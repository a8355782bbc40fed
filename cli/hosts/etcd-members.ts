/** The members of etcd on a host: their disks, and how one that starts empty gets into the group. */

import { setTimeout as sleep } from 'node:timers/promises';
import { newcomerFile } from '../../actors/control-plane/etcd/newcomer.ts';
import { healthOfMembers } from '../../deploy/hosts/etcd-health.ts';
import type { HostFolder } from '../../deploy/hosts/host-folder.ts';
import type { Membership } from '../../deploy/hosts/membership.ts';
import { writeBelow } from '../../deploy/live/data-error.ts';
import { reportUnexpected } from '../../deploy/nats/unexpected-errors.ts';
import type { DiskFolder } from '../../engine/disk/folder.ts';
import { storeFiles } from '../../engine/disk/store-files.ts';
import type { Engine } from '../../engine/engine.ts';
import type { ClusterClient } from '../../gateway/cluster/cluster-client.ts';
import type { MemberAdd, MemberPromote } from '../../protocol/messages/etcd.ts';
import { controlPlaneAddress } from '../../protocol/subjects.ts';
import type { CommandOutput } from '../shared/command-log.ts';

/** The pause between two attempts to get into the group, and the timeout of a request, in ms. */
const attemptEveryMs = 500;
const deadlineMs = 2_000;

/** Opens the disks of a host's members, by their addresses. From then on these members run only with this data. */
export async function openDisks(
  membership: Membership,
  folder: HostFolder,
  acceptsLoss: boolean,
): Promise<Map<string, DiskFolder>> {
  const disks = new Map<string, DiskFolder>();
  for (const member of membership.entry.roles.etcd ?? []) {
    const disk = folder.disk(member, { acceptsLoss });
    if (membership.document.hasNewcomers && disk.contents().size === 0)
      writeBelow(disk.path, () => storeFiles(disk, new Map([[newcomerFile, [true]]])));
    disks.set(controlPlaneAddress(membership.cluster, 'etcd', member), disk);
    await membership.startMember(member, folder.idOf(member));
  }
  return disks;
}

/**
 * Gets the members of a host that do not vote into the group, as kubeadm does: each is added as a learner, and promoted
 * when it has caught up. The leader refuses a step that is done already, or too early. Returns a function that ends it.
 */
export function joinGroup(
  membership: Membership,
  engine: Engine,
  client: ClusterClient,
  { print, warn }: CommandOutput,
) {
  const { cluster, entry } = membership;
  const stopping = new AbortController();
  const isVoter = (index: number) => healthOfMembers(engine, cluster, [index]).some((one) => one.isVoter);
  const pause = () => sleep(attemptEveryMs, undefined, { signal: stopping.signal });
  const join = async (index: number) => {
    const member = controlPlaneAddress(cluster, 'etcd', index);
    await pause();
    if (isVoter(index)) return;
    print(`etcd ${index} starts empty, and counts once it has caught up`);
    for (let turn = 0; !isVoter(index); turn++) {
      const others = Object.keys(membership.document.members).filter((one) => Number(one) !== index);
      const other = controlPlaneAddress(cluster, 'etcd', Number(others[turn % others.length] ?? index));
      await client.request<MemberAdd>(other, 'member.add', { member, isLearner: true }, { deadlineMs });
      await client.request<MemberPromote>(other, 'member.promote', { member }, { deadlineMs });
      await pause();
    }
    print(`etcd ${index} has caught up`);
  };
  const report = reportUnexpected(warn, 'adding a member of etcd');
  for (const index of membership.document.hasNewcomers ? (entry.roles.etcd ?? []) : []) join(index).catch(report);
  return () => stopping.abort();
}
