/**
 * The NATS permissions of each user, so that a host receives the messages of its own actors and of no others.
 *
 * NATS decides by the subject of a message and by the connected user. docs/reference/nats.md explains what that
 * protects.
 */

import { escapeToken } from '../../protocol/subjects.ts';
import { bucketName, escapeKey } from './cluster-buckets.ts';
import { keysBucket } from './cluster-keys.ts';

/** Lists of NATS subject patterns, as in a server's configuration. */
export interface Permissions {
  readonly publish: readonly string[];
  /** The exceptions from `publish`. */
  readonly denied?: readonly string[];
  readonly subscribe: readonly string[];
  /**
   * Whether the user may reply to any request that it gets (`allow_responses`). That is only safe for one that cannot send
   * itself a request: the reply may go to any subject.
   */
  readonly answers: boolean;
}

/** The part of a host that decides on its permissions. */
export interface PermittedHost {
  readonly name: string;
  /** Whether the host may have replicas of the control plane. */
  readonly isControl: boolean;
  readonly nodes: readonly string[] | 'all';
  /** The names of the users' add-ons. */
  readonly addons?: readonly string[];
  /** Whether another user of the host has the `storeSubjects`. */
  readonly hasStoreAccount?: boolean;
}

/** Returns the inbox prefix for the replies to a host or a client. No other host or client may subscribe to it. */
export function inboxOf(user: string): string {
  return `_INBOX.${escapeToken(user)}`;
}

/** Adds the same subjects in any JetStream domain, for hosts at leaf nodes. */
function inAllDomains(subjects: readonly string[]): string[] {
  const inDomains = subjects.flatMap((subject) => {
    if (subject.startsWith('$JS.API.')) return subject.replace('$JS.API.', '$JS.*.API.');
    return subject.startsWith('$KV.') ? `$JS.*.API.${subject}` : [];
  });
  return [...subjects, ...inDomains];
}

/** Returns the subject to which a host writes the leases of its processes. */
export function leaseSubject(cluster: string, host: string): string {
  return `$KV.${bucketName(cluster, 'leases')}.${escapeKey(host)}.*`;
}

/** Returns the subjects of a host that lead to JetStream: its recording, its lease and the cluster's document. */
export function storeSubjects(cluster: string, host: string): string[] {
  const placement = bucketName(cluster, 'placement');
  const leases = bucketName(cluster, 'leases');
  return [
    ...new Set([
      `${escapeToken(cluster)}.host.${escapeToken(host)}.trace.blocks`,
      ...readSubjects(placement),
      ...readSubjects(leases),
      `$KV.${placement}.cluster`,
      leaseSubject(cluster, host),
    ]),
  ];
}

/** Returns the subjects that every host needs: for its messages, its services, its lease and the cluster's document. */
function commonSubjects(
  cluster: string,
  { name, nodes, addons = [], hasStoreAccount = false }: PermittedHost,
): { publish: string[]; subscribe: string[] } {
  const c = escapeToken(cluster);
  const host = escapeToken(name);
  const ofAddons = (prefix: string) => addons.flatMap((addon) => [`${prefix}.${addon}`, `${prefix}.${addon}.>`]);
  return {
    publish: [
      // Requests and answers from components of nodes to those of the control plane, and packets to other nodes.
      `${c}.master.>`,
      `${c}.node.*.network`,
      // Answers to API gateways, fragments of large messages, and requests between hosts.
      `${c}.host.*.gateway`,
      `${c}.host.*.wire.*`,
      `${c}.host.*.clock`,
      `${c}.host.*.faults`,
      // Replies to hosts, operators and clients. An inbox in another account begins with _R_.
      '_INBOX.>',
      '_R_.>',
      // Messages to joined actors.
      `${c}.host.*.actor.*`,
      `${c}.actor.*`,
      // The actors of add-ons on nodes and outside, and the subjects of add-ons.
      ...[`${c}.node.*`, `${c}.host.*`, `${c}.addon`].flatMap(ofAddons),
      ...(hasStoreAccount ? [] : storeSubjects(cluster, name)),
    ],
    subscribe: [
      `${inboxOf(name)}.>`,
      `${c}.host.${host}.>`,
      `${c}.watch`,
      ...(nodes === 'all' ? ['*'] : nodes.map(escapeToken)).map((node) => `${c}.node.${node}.>`),
      ...ofAddons(`${c}.addon`),
    ],
  };
}

/**
 * Returns the permissions of a host. One that only has nodes may send to few others, one of the control plane to all.
 * `actors` are the users that may join as actors.
 */
export function hostPermissions(cluster: string, host: PermittedHost, actors: readonly string[]): Permissions {
  const { publish, subscribe } = commonSubjects(cluster, host);
  // An actor may reply to whatever it is asked, so only the control plane may ask it.
  const denied = actors.map((name) => `${inboxOf(name)}.>`);
  if (!host.isControl) return { publish: inAllDomains(publish), denied, subscribe, answers: false };
  const c = escapeToken(cluster);
  const buckets = [bucketName(cluster, 'placement'), bucketName(cluster, 'leases'), keysBucket(cluster)];
  return {
    // The replicas of a host are only decided when it joins, so it may have any.
    publish: inAllDomains([
      ...publish.filter((subject) => !subject.startsWith(`${c}.`) || subject.startsWith(`${c}.addon.`)),
      `${c}.master.>`,
      `${c}.node.>`,
      `${c}.host.>`,
      `${c}.actor.*`,
      ...buckets.map((bucket) => `$JS.API.STREAM.CREATE.KV_${bucket}`),
      ...buckets.map((bucket) => `$JS.API.STREAM.UPDATE.KV_${bucket}`),
      ...readSubjects(keysBucket(cluster)),
      `$KV.${keysBucket(cluster)}.>`,
    ]),
    subscribe: [`${c}.master.>`, `${c}.actor.>`, ...subscribe],
    answers: false,
  };
}

/**
 * Returns the permissions of a host that runs only add-ons of its own, on a served NATS. Of all components, it reaches only
 * the API servers and DNS. The subjects for its add-on have the host's name.
 */
export function addonHostPermissions(cluster: string, name: string, actors: readonly string[]): Permissions {
  const c = escapeToken(cluster);
  const permissions = hostPermissions(cluster, { name, isControl: false, nodes: [], hasStoreAccount: true }, actors);
  const ofAddon = [`${c}.addon.${name}`, `${c}.addon.${name}.>`];
  const services = ['apiserver', 'apiserver.*', 'dns', 'bridge.watches'].map((one) => `${c}.master.${one}`);
  const rest = permissions.publish.filter((one) => !one.startsWith(`${c}.master.`) && !one.startsWith(`${c}.node.`));
  return {
    ...permissions,
    publish: [...services, ...ofAddon, ...rest],
    subscribe: [...permissions.subscribe, ...ofAddon],
  };
}

/** Returns the permissions of an operator who uses `troupe cluster hosts`, `actors`, `fault` and `record`. */
export function operatorPermissions(cluster: string): Permissions {
  const c = escapeToken(cluster);
  return {
    publish: inAllDomains([`${c}.host.>`, '$JS.API.>', '$JS.ACK.>', ...adminSubjects(cluster)]),
    subscribe: ['_INBOX.>', `${c}.>`],
    answers: false,
  };
}

/**
 * The permissions of a user who runs labs. A lab's stream has a new name each time, and NATS has no wildcard for a part of
 * a name. So this user and workers can read every stream of their account, which must not be that of a cluster.
 */
export const labPermissions: Permissions = {
  publish: inAllDomains(['troupe-lab.>', '_INBOX.>', '$JS.API.>', '$JS.ACK.>']),
  subscribe: ['troupe-lab.>', '_INBOX.>'],
  answers: false,
};

/** The permissions of a lab worker. It cannot queue a lab, which would run its code on the other workers. */
export const workerPermissions: Permissions = {
  publish: inAllDomains([
    'troupe-lab.*.worker',
    'troupe-lab.*.trial',
    '$JS.API.INFO',
    '$JS.API.STREAM.NAMES',
    '$JS.API.STREAM.MSG.GET.*',
    // Workers remove the queues of labs that have died.
    '$JS.API.STREAM.DELETE.*',
    '$JS.API.CONSUMER.MSG.NEXT.>',
    '$JS.ACK.>',
  ]),
  subscribe: ['_INBOX.>'],
  answers: false,
};

/** Returns the permissions of a user who only subscribes, as with `nats sub`. */
export function readerPermissions(cluster: string): Permissions {
  return { publish: [], subscribe: [`${escapeToken(cluster)}.>`], answers: false };
}

/** Returns the permissions of a user who may watch all messages as JSON, including Secrets and tokens. */
export function watcherPermissions(cluster: string, name: string): Permissions {
  return { publish: [`${escapeToken(cluster)}.watch`], subscribe: [`${inboxOf(name)}.>`], answers: false };
}

/** Returns the permissions of a user who may act as the joined actor of the same name, and as no other. */
export function actorPermissions(cluster: string, name: string): Permissions {
  return { publish: [`${escapeToken(cluster)}.actor.${name}.>`], subscribe: [`${inboxOf(name)}.>`], answers: true };
}

/** Returns the subjects that reading a bucket needs. The names of streams may be visible to all users. */
function readSubjects(bucket: string): string[] {
  return [
    '$JS.API.INFO',
    '$JS.API.STREAM.NAMES',
    `$JS.API.STREAM.INFO.KV_${bucket}`,
    `$JS.API.STREAM.MSG.GET.KV_${bucket}`,
  ];
}

/** Returns the subjects that deleting a cluster needs. */
function adminSubjects(cluster: string): string[] {
  return [`$KV.${bucketName(cluster, 'placement')}.>`, `$KV.${bucketName(cluster, 'leases')}.>`];
}
