/** The members of etcd on a host, and their disks. */

import type { HostFolder } from '../../deploy/hosts/host-folder.ts';
import type { Membership } from '../../deploy/hosts/membership.ts';
import type { DiskFolder } from '../../engine/disk/folder.ts';
import { controlPlaneAddress } from '../../protocol/subjects.ts';

/** Opens the disks of a host's members, by their addresses. From then on these members run only with this data. */
export async function openDisks(
  membership: Membership,
  folder: HostFolder,
  acceptsLoss: boolean,
): Promise<Map<string, DiskFolder>> {
  const disks = new Map<string, DiskFolder>();
  for (const member of membership.entry.roles.etcd ?? []) {
    disks.set(controlPlaneAddress(membership.cluster, 'etcd', member), folder.disk(member, { acceptsLoss }));
    await membership.startMember(member, folder.idOf(member));
  }
  return disks;
}
