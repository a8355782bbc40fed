/** The host that tests of metrics read. */

import { Cluster } from '../../../cluster/cluster.ts';
import { nodesOf, singleControlPlane } from '../../../cluster/cluster-spec.ts';
import { actorDefinitions } from '../../../cluster/components.ts';
import { Engine } from '../../../engine/engine.ts';
import type { HostNetwork, HostView } from '../host-view.ts';
import { Histogram } from '../metric-family.ts';

const roundTrips = new Histogram([0.001, 1]);
roundTrips.observe(0.002);

const network: HostNetwork = {
  hosts: () => 5,
  lease: { isCertainlyValid: () => true, ageMs: 1_500 },
  nats: { isConnected: false },
  transport: {
    statistics: {
      sent: { frames: 1, envelopes: 20, bytes: 300 },
      received: { frames: 2, envelopes: 40, bytes: 600 },
      dropped: { 'connection lost': 7 },
      reconnects: 3,
      roundTripMs: 1,
      openBytes: 11,
      waitingBytes: 12,
    },
  },
  roundTrips,
  pace: { realSpeed: 0.4, slowdown: { limitedBy: 'machine-2' } },
  clocks: new Map([['machine-2', { offsetMs: -250 }]]),
};

/** Returns a host whose cluster has run for ten seconds. */
export function makeExampleHost(): HostView {
  const engine = new Engine({ seed: 1, definitions: actorDefinitions });
  const spec = { name: 'c', nodes: nodesOf([{ count: 1 }]), controlPlane: singleControlPlane };
  new Cluster(engine, { ...spec, settings: {}, images: [] }).start();
  engine.runFor(10_000);
  return {
    cluster: 'c',
    host: 'machine-1',
    version: '1.0.0',
    engine,
    network,
    unwritableFolders: () => ['/data/etcd/0'],
    nodesByState: () => new Map([['Ready', 1]]),
  };
}
