/**
 * The egress of a live cluster: requests leave the run here, and their answers come back as recorded inputs. So a rerun
 * of a recorded cluster needs none of the servers.
 */

import type { Cluster } from '../../cluster/cluster.ts';
import { externalMachine } from '../../cluster/cluster-part.ts';
import type { Message } from '../../protocol/message.ts';
import type { ContentRead, ServerCall, ServerConnect, ServerWrite } from '../../protocol/messages/egress.ts';
import type { TokenSign } from '../../protocol/messages/tokens.ts';
import type { TokenKey } from '../authentication/token-key.ts';
import type { KeyedCertificate } from '../certificates/authority.ts';
import { callServer } from './call-server.ts';
import { OpenResponses } from './open-responses.ts';
import { RealConnections } from './real-connections.ts';

/** Options of an egress. */
export interface EgressOptions {
  /** The hosts besides this machine that it may reach. */
  readonly allowedHosts?: readonly string[];
  /** Returns the certificate that the aggregation layer shows to servers. */
  readonly proxyCertificate?: () => Promise<KeyedCertificate>;
  /** Signs the tokens of pods. */
  readonly tokenKey?: TokenKey;
}

/** Serves the requests of a cluster to real servers. */
export function openEgress(cluster: Cluster, options: EgressOptions = {}): void {
  const { allowedHosts = [], proxyCertificate, tokenKey } = options;
  const { engine } = cluster;
  const responses = new OpenResponses();
  const connections = new RealConnections(allowedHosts);
  const answer = async (message: Message) => {
    const call = (message as ServerCall).body;
    const own = call.tls?.isAggregator === true ? await proxyCertificate?.() : undefined;
    const { type, body } = await callServer(call, allowedHosts, responses, own);
    egress.reply(message, type, body);
  };
  const sign = async (message: TokenSign) => {
    const { claims } = message.body;
    const token = claims && (await tokenKey?.sign(claims));
    egress.reply(message, 'token.signed', { ...(tokenKey && { key: tokenKey.publicKey() }), ...(token && { token }) });
  };
  const egress = engine.addExternalActor(
    cluster.hostActorAddress('egress'),
    (message) => {
      if (message.type === 'server.call') void answer(message);
      else if (message.type === 'token.sign') void sign(message as TokenSign);
      else if (message.type === 'content.read') responses.read(egress, message as ContentRead);
      else if (message.type === 'server.connect') connections.open(egress, message as ServerConnect);
      else if (message.type === 'server.write') connections.write(message as ServerWrite);
      else if (message.type === 'stream.closed') for (const open of [responses, connections]) open.close(message);
    },
    { machine: externalMachine },
  );
  egress.keepsReceived = false;
}
