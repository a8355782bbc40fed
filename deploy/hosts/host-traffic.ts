/**
 * The traffic that one host sends, to the nodes of all hosts. It answers the requests of `live-traffic.ts` in JSON:
 *
 *   nats request c.host.a.traffic '{"do":"traffic","to":"http://shop/","ratePerSecond":10}'
 */

import type { NatsConnection, Subscription } from 'nats';
import type { Cluster } from '../../cluster/cluster.ts';
import type { NatsTransport } from '../../engine/nats/nats-transport.ts';
import { deepEqual } from '../../protocol/deep-equal.ts';
import type { TrafficNode } from '../../protocol/messages/traffic.ts';
import { hostAddress } from '../../protocol/subjects.ts';
import { isTrafficCommand, LiveTraffic, type TrafficCommand } from '../live/live-traffic.ts';
import { serveJson } from '../nats/json-service.ts';
import { nodesIn } from './document-inventory.ts';
import type { Membership } from './membership.ts';

/** Returns the subject on which a host accepts requests about traffic. */
export function trafficSubject(cluster: string, host: string): string {
  return hostAddress(cluster, host, 'traffic');
}

/** The traffic of one host, until `stop`. */
export class HostTraffic {
  readonly #membership: Membership;
  readonly #traffic: LiveTraffic;
  readonly #subscription: Subscription;
  /** The nodes that the generators know; undefined before the first one. */
  #nodes: readonly TrafficNode[] | undefined;

  constructor(cluster: Cluster, nats: NatsConnection, transport: NatsTransport, membership: Membership) {
    const { host, clock, joinedAtChange } = membership;
    // All hosts may send to these addresses.
    const actors = hostAddress(membership.cluster, host, 'actor');
    this.#membership = membership;
    this.#traffic = new LiveTraffic(cluster, {
      clock,
      nodes: () => (this.#nodes ??= nodesIn(membership.document)),
      generator: (number) => {
        transport.addLocalPattern(`${actors}.*`);
        // No joined actor has an underscore in its name, and no other start of any host has this number.
        const name = `traffic_${joinedAtChange}_${number}`;
        return { name, address: `${actors}.${name}` };
      },
    });
    this.#subscription = serveJson(nats, trafficSubject(membership.cluster, host), (text) => {
      const request: unknown = JSON.parse(text);
      if (!isTrafficCommand(request)) throw new Error('ask for "traffic", "traffic-results" or "traffic-stop"');
      return this.answer(request);
    });
  }

  /** Carries out a request. @throws Error with what is wrong in it */
  async answer(request: TrafficCommand): Promise<object> {
    // A host may have joined just now.
    if (request.do === 'traffic') await this.#membership.refresh();
    return this.#traffic.answer(request);
  }

  /** Tells the generators of the nodes in a new document. */
  update(): void {
    const nodes = this.#nodes && nodesIn(this.#membership.document);
    if (nodes === undefined || deepEqual(nodes, this.#nodes)) return;
    this.#nodes = nodes;
    this.#traffic.setNodes(nodes);
  }

  stop(): void {
    this.#subscription.unsubscribe();
    this.#traffic.stop();
  }
}
