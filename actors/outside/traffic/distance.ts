/**
 * Clients that are far away. They learn of everything one round trip late, which takes as long as half of it each way:
 * a new connection costs two round trips, and a request can cross the end of its connection.
 */

import type { Arrival, TrafficRequest, TrafficSelf } from './state.ts';

/** Keeps a message from the cluster until it reaches the clients. Returns false if it is to be handled at once. */
export function holdArrival(self: TrafficSelf, { type, body }: Arrival['event']): boolean {
  const { state } = self;
  const { latencyMs } = state.input;
  if (latencyMs === undefined) return false;
  // The connections of a load balancer that is a proxy are its own, and it is near.
  if (state.targets?.get(state.destination?.host ?? '')?.proxyClient !== undefined) return false;
  state.arrivals ??= [];
  state.arrivals.push({ dueMs: self.monotonic() + latencyMs, event: { type, body } as Arrival['event'] });
  if (state.arrivals.length === 1) self.raise({ type: 'clock.set' });
  return true;
}

/** Takes the messages that have reached the clients. */
export function takeArrivals(self: TrafficSelf): Arrival['event'][] {
  const { arrivals = [] } = self.state;
  const count = arrivals.findIndex(({ dueMs }) => dueMs > self.monotonic());
  return arrivals.splice(0, count < 0 ? arrivals.length : count).map(({ event }) => event);
}

/** Takes the round trip to a load balancer that is a proxy from the time of a try. */
export function chargeRoundTrip(self: TrafficSelf, exchange: TrafficRequest): void {
  const { latencyMs } = self.state.input;
  if (latencyMs === undefined || exchange.isRepeated) return;
  exchange.sentMs -= latencyMs;
  exchange.triedMs -= latencyMs;
  exchange.deadlineMs -= latencyMs;
  self.raise({ type: 'clock.set' });
}
