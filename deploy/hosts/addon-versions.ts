/**
 * The users' add-ons of a cluster on several hosts: all hosts run the same versions of the same modules.
 *
 * The document names the modules, but a host only loads those that its own options name.
 */

import { basename } from 'node:path';
import type { AddonModule } from '../../cluster/extensions/typescript/addon-module.ts';
import { HostsError } from '../nats/hosts-error.ts';
import type { ClusterDocument, HostEntry } from './cluster-document.ts';
import { replicasOf } from './role-claims.ts';

const howToChange = 'to change its version, stop all hosts, and start the first one with troupe up and the new file';

/** Checks that a host has the modules of its cluster, and no others. @throws HostsError */
export function checkAddons({ frame }: ClusterDocument, own: readonly AddonModule[]): void {
  const { name, addons = [] } = frame;
  const refuse = (what: string, fix: string) => new HostsError('differs', `cluster ${name}`, what, fix);
  const extra = own.filter(({ hash }) => !addons.some((one) => one.hash === hash));
  const missing = addons.find(({ hash }) => !own.some((one) => one.hash === hash));
  if (missing !== undefined) {
    const file = nameOf(missing);
    const other = extra.find((one) => nameOf(one) === file);
    const copy =
      missing.go === undefined
        ? `copy ${missing.sources.join(', ')} from a running host`
        : 'copy the same source, or the .wasm file from troupe generate wasm';
    const uses = `uses the add-on ${file} with the hash ${missing.hash}`;
    if (other === undefined)
      throw refuse(
        `${uses}, which this host lacks`,
        `${copy}, and add --addon ${missing.go === undefined ? file : 'PATH'}`,
      );
    throw refuse(`${uses}, but ${other.file} has the hash ${other.hash}`, `${copy}; ${howToChange}`);
  }
  if (extra[0] !== undefined)
    throw refuse(`was created without the add-on ${nameOf(extra[0])}`, 'omit it: only a new cluster can get an add-on');
}

/** Returns whether modules have the names of the cluster's, and at least one of them is another version. */
export function areOtherVersions({ frame: { addons = [] } }: ClusterDocument, own: readonly AddonModule[]): boolean {
  const namesOf = (modules: readonly AddonModule[]) => modules.map(nameOf).sort().join('/');
  return namesOf(addons) === namesOf(own) && own.some(({ hash }) => !addons.some((one) => one.hash === hash));
}

/** Gives a cluster the modules that this process has loaded. Its hosts lose the roles that these do not have. */
export function withAddons(document: ClusterDocument, addons: readonly AddonModule[]): ClusterDocument {
  const frame = { ...document.frame, addons };
  const counts = new Map(replicasOf(frame));
  const withValidRoles = (entry: HostEntry): HostEntry => {
    const roles = Object.entries(entry.roles).map(
      ([role, indexes = []]) => [role, indexes.filter((index) => index < (counts.get(role) ?? 0))] as const,
    );
    return { ...entry, roles: Object.fromEntries(roles.filter(([, indexes]) => indexes.length > 0)) };
  };
  return {
    ...document,
    frame,
    hosts: Object.fromEntries(Object.entries(document.hosts).map(([name, entry]) => [name, withValidRoles(entry)])),
  };
}

function nameOf({ file, go, names }: AddonModule): string {
  // A package and its binary are the same program.
  if (go !== undefined) return basename(names[0] ?? '').replace(/@\w+$/, '');
  return basename(file.replaceAll('\\', '/'));
}
