/** The metrics of a host, each with the way to read it. docs/reference/metrics.md has the same table for people. */

import { readyCount } from '../../actors/client-go/work-queue.ts';
import type { ControllerState } from '../../actors/control-plane/controller-manager/controller/reconciler.ts';
import { componentsOf } from '../../cluster/components.ts';
import type { LossReason } from '../../engine/nats/loss-counter.ts';
import type { HostNetwork, HostView } from './host-view.ts';
import type { HistogramFamily, MetricFamily, NumberFamily } from './metric-family.ts';

/** A metric whose values are numbers: one, or one for each set of labels. */
interface NumberMetric extends Omit<NumberFamily, 'series'> {
  readonly read: (host: HostView) => number | NumberFamily['series'] | undefined;
}

/** A metric that is a distribution. */
interface HistogramMetric extends Omit<HistogramFamily, 'series'> {
  readonly read: (host: HostView) => HistogramFamily['series'] | undefined;
}

/** How many messages to and from other hosts were lost, before any was. So the first loss is an increase, too. */
const noLosses: Readonly<Record<LossReason, number>> = {
  disconnected: 0,
  'connection lost': 0,
  'fenced off': 0,
  'too much under way': 0,
  'too large': 0,
  'cannot be sent': 0,
  'not permitted': 0,
  damaged: 0,
  incomplete: 0,
  'engine behind': 0,
};

/** All metrics of a host. One that does not apply to a host is absent there. */
export const hostMetrics: readonly (NumberMetric | HistogramMetric)[] = [
  {
    name: 'troupe_host_info',
    type: 'gauge',
    help: 'Always 1. The labels name the cluster, the host and the version.',
    read: ({ cluster, host, version }) => [[{ cluster, host, version }, 1]],
  },
  {
    name: 'troupe_lag_seconds',
    type: 'gauge',
    help: 'How far the actors lag behind the clock. If this stays above a second, a machine is too slow for its host.',
    read: ({ engine }) => engine.lagMs() / 1000,
  },
  {
    name: 'troupe_messages_total',
    type: 'counter',
    help: 'Messages received by actors on this host.',
    read: ({ engine }) => engine.statistics.messages,
  },
  {
    name: 'troupe_messages_dropped_total',
    type: 'counter',
    help: 'Messages that reached no actor: a fault dropped them, or their receiver had stopped.',
    read: ({ engine }) => engine.statistics.dropped,
  },
  {
    name: 'troupe_actors',
    type: 'gauge',
    help: 'Running actors.',
    read: ({ engine }) => engine.actorCount(),
  },
  {
    name: 'troupe_actor_failures_total',
    type: 'counter',
    help: 'Actors that crashed because of a bug. Please report each one.',
    read: ({ engine }) => engine.failures.length,
  },
  {
    name: 'troupe_controller_queue_length',
    type: 'gauge',
    help: 'Objects in the work queue of a controller. Reported only by the host of the leading controller manager.',
    read: readControllerQueues,
  },
  {
    name: 'troupe_unwritable_folders',
    type: 'gauge',
    help: 'Data folders that cannot be written, for example on a full disk. The cluster is read-only while there are any.',
    read: ({ unwritableFolders }) => unwritableFolders().length,
  },
  {
    name: 'troupe_nodes',
    type: 'gauge',
    help: 'Nodes in the whole cluster, by state. Every host with an API server counts all of them: use max, not sum.',
    read: ({ nodesByState }) => {
      const counts = nodesByState?.();
      return counts && [...counts].map(([state, count]) => [{ state }, count]);
    },
  },
  ofNetwork({
    name: 'troupe_hosts',
    type: 'gauge',
    help: 'Hosts that have joined the cluster and not left, as seen by this host. Includes lost hosts.',
    read: ({ hosts }) => hosts(),
  }),
  ofNetwork({
    name: 'troupe_lease_valid',
    type: 'gauge',
    help: '1 while the lease of this host is known to be valid. At 0 the host sends and receives nothing.',
    read: ({ lease }) => Number(lease.isCertainlyValid()),
  }),
  ofNetwork({
    name: 'troupe_lease_age_seconds',
    type: 'gauge',
    help: 'Time since the last confirmed renewal of the lease.',
    read: ({ lease }) => lease.ageMs / 1000,
  }),
  ofNetwork({
    name: 'troupe_nats_connected',
    type: 'gauge',
    help: '1 while there is a connection to NATS.',
    read: ({ nats }) => Number(nats.isConnected),
  }),
  ofNetwork({
    name: 'troupe_nats_reconnects_total',
    type: 'counter',
    help: 'Reconnections to NATS.',
    read: ({ transport }) => transport.statistics.reconnects,
  }),
  {
    name: 'troupe_nats_round_trip_seconds',
    type: 'histogram',
    help: 'Round trips to the NATS server, measured every two seconds.',
    read: ({ network }) => network && [[{}, network.roundTrips]],
  },
  ofNetwork({
    name: 'troupe_remote_messages_sent_total',
    type: 'counter',
    help: 'Messages sent to actors on other hosts.',
    read: ({ transport }) => transport.statistics.sent.envelopes,
  }),
  ofNetwork({
    name: 'troupe_remote_messages_received_total',
    type: 'counter',
    help: 'Messages received from actors on other hosts.',
    read: ({ transport }) => transport.statistics.received.envelopes,
  }),
  ofNetwork({
    name: 'troupe_remote_messages_lost_total',
    type: 'counter',
    help: 'Messages lost between hosts, by reason. Requests without a reply are retried.',
    read: ({ transport }) =>
      Object.entries({ ...noLosses, ...transport.statistics.dropped }).map(([reason, count]) => [{ reason }, count]),
  }),
  ofNetwork({
    name: 'troupe_remote_sent_bytes_total',
    type: 'counter',
    help: 'Bytes sent to other hosts.',
    read: ({ transport }) => transport.statistics.sent.bytes,
  }),
  ofNetwork({
    name: 'troupe_remote_received_bytes_total',
    type: 'counter',
    help: 'Bytes received from other hosts.',
    read: ({ transport }) => transport.statistics.received.bytes,
  }),
  ofNetwork({
    name: 'troupe_remote_send_queue_bytes',
    type: 'gauge',
    help: 'Bytes queued for the NATS server. At 8 MiB or more, the actors have to wait.',
    read: ({ transport }) => transport.statistics.openBytes,
  }),
  ofNetwork({
    name: 'troupe_remote_receive_queue_bytes',
    type: 'gauge',
    help: 'Bytes from other hosts queued for the actors on this host.',
    read: ({ transport }) => transport.statistics.waitingBytes,
  }),
  ofNetwork({
    name: 'troupe_real_speed_ratio',
    type: 'gauge',
    help: "Seconds of the cluster's time per second of real time.",
    read: ({ pace }) => pace.realSpeed,
  }),
  ofNetwork({
    name: 'troupe_speed_limited_by',
    type: 'gauge',
    help: 'Always 1, while the cluster lags or runs at speed max. The label names the host that the others wait for.',
    read: ({ pace: { slowdown } }) => (slowdown === undefined ? [] : [[{ peer: slowdown.limitedBy }, 1]]),
  }),
  ofNetwork({
    name: 'troupe_clock_offset_seconds',
    type: 'gauge',
    help: "How far another host's clock is ahead of this one's.",
    read: ({ clocks }) => [...clocks].map(([peer, { offsetMs }]) => [{ peer }, offsetMs / 1000]),
  }),
];

/** Reads all metrics of a host. */
export function readHostMetrics(host: HostView): MetricFamily[] {
  return hostMetrics.map(({ read, ...metric }) => {
    const value = read(host);
    const series = typeof value === 'number' ? [[{}, value]] : (value ?? []);
    return { ...metric, series } as MetricFamily;
  });
}

/** Makes a metric that only a cluster of several hosts has. */
function ofNetwork({
  read,
  ...metric
}: Omit<NumberFamily, 'series'> & {
  readonly read: (network: HostNetwork) => number | NumberFamily['series'];
}): NumberMetric {
  return { ...metric, read: ({ network }) => network && read(network) };
}

const controllerKinds: ReadonlySet<string> = new Set(componentsOf().controllers.map(({ kind }) => kind));

function readControllerQueues({ engine }: HostView): NumberFamily['series'] {
  const lengths = new Map<string, number>();
  for (const address of engine.actors('*.master.controller-manager.*.*')) {
    const controller = engine.summarizeActor(address)?.kind ?? '';
    if (!controllerKinds.has(controller)) continue;
    const { queue } = engine.selfOf(address).state as ControllerState<unknown>;
    // Two managers have controllers for a moment while the leadership changes.
    lengths.set(controller, (lengths.get(controller) ?? 0) + readyCount(queue));
  }
  return [...lengths].map(([controller, length]) => [{ controller }, length]);
}
