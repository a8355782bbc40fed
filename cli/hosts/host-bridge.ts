/** Opens a host's bridge to stock NATS clients. */

import type { LiveHost } from '../../deploy/hosts/live-host.ts';
import type { Membership } from '../../deploy/hosts/membership.ts';
import { inboxOf } from '../../deploy/nats/permissions.ts';
import { connectNats, type NatsClient, type NatsOptions } from '../../engine/nats/nats-client.ts';
import { Bridge } from '../../gateway/nats/bridge.ts';
import { NatsBridgeConnection } from '../../gateway/nats/connection.ts';
import { hostAddress } from '../../protocol/subjects.ts';

/** The host that the bridge serves. */
interface BridgedHost {
  readonly client: NatsClient;
  readonly nats: NatsOptions;
  readonly host: LiveHost;
  readonly membership: Membership;
  readonly warn: (line: string) => void;
}

/** Starts the bridge. Returns a function that stops it. */
export function openHostBridge({ client, nats, host, membership, warn }: BridgedHost): () => Promise<void> {
  const connect = () =>
    connectNats({
      ...nats,
      name: `troupe bridge ${membership.host}`,
      inboxPrefix: inboxOf(membership.host),
      connectTimeoutMs: 5_000,
      onEvent: ({ denied }) => {
        if (denied !== undefined)
          warn(
            `cannot reply to a NATS client at ${denied.subject}: it must use the inbox prefix _INBOX.<its user name>`,
          );
      },
    });
  const connection = new NatsBridgeConnection(client, connect, warn);
  const hasApiServer = (host.part.masters.apiserver ?? []).length > 0;
  if (hasApiServer) host.transport.addLocalPattern(`${hostAddress(membership.cluster, membership.host, 'actor')}.*`);
  const bridge = new Bridge({
    cluster: membership.cluster,
    host: membership.host,
    engine: host.liveCluster.engine,
    clock: client.clock,
    connection,
    hasApiServer,
    isValid: () => membership.isCertainlyValid(),
    process: membership.process.id,
    hasLease: (name, process) => membership.readLease(name, process).then(Boolean, () => true),
    warn,
  });
  void bridge.start();
  const removeListener = client.onEvent(({ what }) => {
    if (what === 'reconnected') bridge.handleReconnect();
  });
  return () => {
    removeListener();
    bridge.stop();
    return connection.close();
  };
}
