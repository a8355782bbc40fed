/** Asks the NATS server what the key of a host allows, before the host claims anything. */

import { errors, type NatsConnection } from 'nats';
import { controlPlaneAddress, nodeAddress } from '../../protocol/subjects.ts';
import { listNames } from '../../protocol/text/lists.ts';
import { HostsError } from '../nats/hosts-error.ts';
import { describeRoles, type HostEntry, nodesOfHost } from './cluster-document.ts';

/** Returns the subjects among these to which the user of a connection may not subscribe. */
export async function forbiddenAmong(connection: NatsConnection, subjects: readonly string[]): Promise<Set<string>> {
  const forbidden = new Set<string>();
  const subscriptions = subjects.map((subject) =>
    connection.subscribe(subject, {
      callback: (error) => {
        if (error instanceof errors.PermissionViolationError) forbidden.add(subject);
      },
    }),
  );
  // The server answers in order, so its refusals come first.
  await connection.flush();
  for (const subscription of subscriptions) subscription.unsubscribe();
  return forbidden;
}

/** @throws HostsError where the key of a host does not let it receive the messages of its nodes or replicas */
export async function checkKeyRights(
  connection: NatsConnection,
  cluster: string,
  host: string,
  entry: HostEntry,
): Promise<void> {
  const nodes = nodesOfHost(entry).map(({ name }) => name);
  const kubeletOf = (node: string) => nodeAddress(cluster, node, 'kubelet');
  const replicas = Object.entries(entry.roles).flatMap(([token, all = []]) =>
    all.map((replica) => controlPlaneAddress(cluster, token, replica)),
  );
  const forbidden = await forbiddenAmong(connection, [...replicas, ...nodes.map(kubeletOf)]);
  if (forbidden.size === 0) return;
  const refuse = (what: string, fix: string) => {
    const release = entry.starts > 1 ? `; to release what it has: troupe cluster hosts --release ${host}` : '';
    return new HostsError('bad-ask', `host ${host}`, `has a key that does not allow ${what}`, fix + release);
  };
  if (replicas.some((address) => forbidden.has(address)))
    throw refuse(describeRoles(entry.roles), 'use the key of a host with "control: true" in users.yaml');
  const names = nodes.filter((node) => forbidden.has(kubeletOf(node)));
  throw refuse(
    names.length === 1 ? `the node ${names[0]}` : `the nodes ${listNames(names)}`,
    `choose --prefix and --nodes to match the nodes of ${host} in users.yaml, or list these nodes there; troupe up takes --nodes 0 for none`,
  );
}
