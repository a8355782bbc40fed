/** What a host says once it has joined: its part of the cluster, and the options that had no effect. */

import { clockOf, speedOf } from '../../deploy/hosts/cluster-clock.ts';
import {
  addonHashesOf,
  type ClusterDocument,
  describeNodes,
  describeRoles,
} from '../../deploy/hosts/cluster-document.ts';
import type { Membership } from '../../deploy/hosts/membership.ts';
import { findNoFreeReplica } from '../../deploy/hosts/role-claims.ts';
import { describeModule } from '../../runtimes/modules/addon-module.ts';
import { formatCount } from '../live/start-up.ts';
import type { CommandOutput } from '../shared/command-log.ts';
import type { HostOptions } from './host-settings.ts';

/** What a host has on its machine. */
interface OwnParts {
  /** Its copy of the document from its last start. */
  readonly saved: ClusterDocument | undefined;
  readonly folder: string | undefined;
  readonly children: readonly string[];
}

/** Prints the report. Returns the line that says what the host has claimed. */
export function reportJoin(
  membership: Membership,
  options: HostOptions,
  { saved, folder, children }: OwnParts,
  { print, warn }: CommandOutput,
): string {
  const { cluster, host, newCluster, roles, seed, parent } = options;
  const { entry, document } = membership;
  if (seed !== undefined && seed !== String(document.seed))
    warn(`--seed ${seed} has no effect: cluster ${cluster} already has the seed ${document.seed}`);
  const speed = speedOf(newCluster ?? {});
  if (speed !== 1 && speed !== speedOf(clockOf(document)))
    warn(`--speed has no effect: cluster ${cluster} already exists; use troupe cluster speed ${speed}`);
  if (saved !== undefined && addonHashesOf(saved.frame) !== addonHashesOf(document.frame))
    warn('the add-ons have changed since the last start of this host; all hosts need the same versions');
  const noReplica = roles.length > 0 && describeRoles(entry.roles) === '' ? findNoFreeReplica(document) : undefined;
  if (noReplica !== undefined) warn(`${noReplica.subject} ${noReplica.what}; ${noReplica.fix}`);
  const parts = [
    `cluster ${cluster}`,
    `host ${host}`,
    describeRoles(entry.roles, document.frame) || 'no replica of the control plane',
    entry.nodes.length === 0 ? 'no nodes' : describeNodes(entry.nodes),
    ...(folder === undefined || parent || options.isDataTemporary ? [] : [`data in ${folder}`]),
    ...(entry.starts > 1 ? [`start ${entry.starts}`] : []),
  ];
  const line = `joined  ${parts.join('  ')}`;
  print(line);
  for (const module of options.modules)
    print(module.isImageSource ? `images from ${module.file}` : `add-on ${describeModule(module)}`);
  const otherHosts = Object.keys(document.hosts)
    .filter((name) => name !== host && !children.includes(name))
    .sort();
  if (otherHosts.length > 0) print(`with ${formatCount(otherHosts.length, 'other host')}: ${otherHosts.join(', ')}`);
  return line;
}
