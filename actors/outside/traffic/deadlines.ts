/** When the tries of a traffic generator time out. */

import type { TrafficRequest, TrafficSelf, TrafficState } from './state.ts';

/** Returns when something is due next, in ms on the monotonic clock, or Infinity if nothing is. */
export function nextDueMs({ nextSendMs, pending, pauses, connections, arrivals }: TrafficState): number {
  const [first] = pending.values();
  const never = Number.POSITIVE_INFINITY;
  const triesMs = Math.min(first?.deadlineMs ?? never, pauses[0]?.deadlineMs ?? never);
  return Math.min(nextSendMs, triesMs, connections.dueMs ?? never, arrivals?.[0]?.dueMs ?? never);
}

/** Ends a try with the deadline of its request, if that comes first. gRPC tells the server how much time is left. */
export function applyDeadline(self: TrafficSelf, exchange: TrafficRequest, deadlineMs: number): void {
  const { pending } = self.state;
  const at = exchange.sentMs + deadlineMs;
  if (exchange.client.backsOff) exchange.payload = { ...exchange.payload, timeoutMs: at - self.monotonic() };
  if (at >= exchange.deadlineMs) return;
  exchange.deadlineMs = at;
  // The tries stay in the order of their timeouts.
  for (const later of [...pending.values()].filter((other) => other.deadlineMs > at)) {
    pending.delete(later.number);
    pending.set(later.number, later);
  }
  self.raise({ type: 'clock.set' });
}
