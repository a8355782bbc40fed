/** The choice of a server for a process that keeps one connection to a group: the same one until the connection ends. */

import type { ActorSlot, AddressLink } from '../core/actor-slot.ts';
import { closeConnections } from '../core/connections.ts';
import type { EngineCore } from '../core/engine-core.ts';
import { type ConnectionRules, KeptConnection, type ServerGroup } from '../core/kept-connection.ts';
import { chooseSubscriber } from './queue-groups.ts';

/** µs from the start of a host for which its processes wait for its own server. */
const startUpUs = 10_000_000;

/** Returns the server that a message to the group goes to; undefined if any member may get it. */
export function serverFor(
  core: EngineCore,
  group: ServerGroup,
  slot: ActorSlot,
  link: AddressLink,
): string | undefined {
  const root = slot.instance?.root;
  if (root === undefined) return undefined;
  if (root.connection === undefined) {
    const rules = root.definition.machine === undefined ? undefined : group.rulesOf(root.slot);
    if (rules === undefined) return undefined;
    root.connection = new KeptConnection(root, group, rules, core.nowUs);
  }
  const { connection } = root;
  if (!group.hasSeveralServers) return undefined;
  if (connection.server !== '' && isClosedByServer(core, connection)) forgetServer(core, connection);
  if (connection.server !== '') return connection.server;
  const { rules } = connection;
  const server = rules.server ?? chooseSubscriber(core, slot, link)?.instance.address ?? startingServer(core, rules);
  if (server === undefined) return undefined;
  // No server of this host has answered, so the message goes to the group's members on other hosts.
  const isAvoided = (root.slot.ejectedMembers?.get(server) ?? 0) > core.nowUs;
  if (isAvoided && link.to.isRemote && rules.server === undefined) return group.subject;
  connection.server = server;
  connection.openedUs = core.nowUs;
  return server;
}

/** Returns the server that is starting with this host. Clients that went to another host now would stay there for good. */
function startingServer(core: EngineCore, { nearServer }: ConnectionRules): string | undefined {
  if (nearServer === undefined || core.settings.transport === undefined || core.nowUs >= startUpUs) return undefined;
  return core.slotOf(nearServer).instance?.startedUs === 0 ? nearServer : undefined;
}

/**
 * Returns whether a server on this host has ended the connection: with GOAWAY when it left its group, or with a reset
 * when it ended or started again. A machine that is off sends neither.
 */
function isClosedByServer(core: EngineCore, { server, group, openedUs }: KeptConnection): boolean {
  const { instance, isRemote, machine } = core.slotOf(server);
  if (isRemote || machine?.isUp === false) return false;
  return instance?.subscriptions?.has(group.subject) !== true || instance.startedUs > openedUs;
}

/** Ends a connection, so that the next message of its process opens a new one. */
export function forgetServer(core: EngineCore, connection: KeptConnection): void {
  closeConnections(core, connection.root, connection.group.subject);
  connection.server = '';
  connection.isEstablished = false;
  connection.openedUs = core.nowUs;
}
