/**
 * Which host has the files that an actor keeps: the volumes of a node or of the cloud, or the disk of an add-on. All
 * functions are pure.
 */

import { escapeToken, nodeOf, unescapeToken } from '../../protocol/subjects.ts';
import { listWords } from '../../protocol/text/lists.ts';
import { type ClusterDocument, hostOfReplica, type NodeRange, ownActorsOf } from './cluster-document.ts';

/** Where an actor runs now. */
export interface VolumeOwner {
  readonly host: string;
  /** That of an actor outside the cluster has the name of its host, and so changes with it. */
  readonly address: string;
}

/** The files of an actor that a restored host keeps for their owner. */
export interface HeldFiles {
  readonly holder: string;
  /** The actor's address when they were saved. */
  readonly savedAs: string;
  readonly owner: VolumeOwner | undefined;
}

/** Returns the host of the cloud, and of the other add-ons outside the cluster. */
export function hostOfCloud(document: ClusterDocument): string | undefined {
  return hostOfReplica(document, 'controller-manager', 0);
}

/** Returns the owner of what an actor has kept; undefined while no host runs it. */
export function ownerOf(document: ClusterDocument, address: string): VolumeOwner | undefined {
  const [cluster, place, name = '', last = '', ...ofChild] = address.split('.');
  if (place === 'host') {
    const earlier = document.hosts[unescapeToken(name)];
    const isOwnActor = earlier !== undefined && ownActorsOf(earlier).includes(unescapeToken(last));
    const host = isOwnActor ? unescapeToken(name) : hostOfCloud(document);
    return host === undefined
      ? undefined
      : { host, address: [cluster, place, escapeToken(host), last, ...ofChild].join('.') };
  }
  const host =
    place === 'node' ? hostOfNode(document, nodeOf(address) ?? '') : hostOfReplica(document, name, Number(last));
  return host === undefined ? undefined : { host, address };
}

/** Returns the host that runs a node, or would run it as a machine of a node group. */
export function hostOfNode(document: ClusterDocument, node: string): string | undefined {
  const hasNode = ({ prefix, first, count }: NodeRange) => {
    const number = Number(node.slice(prefix.length));
    return node === `${prefix}${number}` && number >= first && number < first + count;
  };
  const host = Object.keys(document.hosts).find((name) => document.hosts[name]?.nodes.some(hasNode));
  const isOfGroup = document.frame.nodeGroups?.some(({ name }) => node.startsWith(`${name}-`));
  return host ?? (isOfGroup ? hostOfCloud(document) : undefined);
}

/** Returns all files of a restore that have not reached their owners yet. */
export function heldFilesOf(document: ClusterDocument): HeldFiles[] {
  return Object.entries(document.hosts).flatMap(([holder, { heldVolumes = [] }]) =>
    heldVolumes.map((savedAs) => ({ holder, savedAs, owner: ownerOf(document, savedAs) })),
  );
}

/** Names whose files these are, for people: `node-1, node-2 and the cloud`. */
export function describeKeepers(addresses: readonly string[]): string {
  return listWords([...new Set(addresses.map(describeKeeper))], 5);
}

function describeKeeper(address: string): string {
  const [, place, name = '', last = ''] = address.split('.');
  if (place === 'node') return unescapeToken(name);
  return place === 'master' ? `${name} ${last}` : last === 'cloud' ? 'the cloud' : last;
}
