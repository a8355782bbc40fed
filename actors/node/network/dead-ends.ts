/**
 * What the kernel does with a packet that it cannot deliver. Its ICMP errors are rate limited, and it notices only late that
 * an address is gone. So most clients hear nothing, and send their SYN again until they time out.
 */

import { synResendSeconds } from '../../../protocol/message.ts';
import type { Packet } from '../../../protocol/messages/network.ts';
import { isLoopback, lookupOf } from './packet.ts';
import type { DeadEnds, NetworkSelf } from './state.ts';

/** XRLIM_BURST_FACTOR in net/ipv4/inetpeer.c. */
const errorBurst = 6;
/** The number of peers from which on those with a full bucket are forgotten. */
const peersMax = 1024;
/** net.ipv4.neigh.default: base_reachable_time_ms, delay_first_probe_time, and three probes with retrans_time_ms. */
const reachableMs = 30_000;
const firstProbeMs = 5000;
const probesMs = 3000;
/** The ms by which a timer may come early because of rounding. */
const toleranceMs = 0.001;

/** The time from each SYN to the next. At the last of the times the client gives up. */
const resendGapsMs = synResendSeconds.slice(0, -1).map((at, i) => 1000 * (at - (synResendSeconds[i - 1] ?? 0)));

function deadEndsOf({ state }: NetworkSelf): DeadEnds {
  state.deadEnds ??= { peers: new Map(), gone: new Map(), resolving: new Map(), dropped: [] };
  return state.deadEnds;
}

/** Returns whether the node may send an ICMP error for a packet, as `inet_peer_xrlim_allow`. Its own processes always get one. */
export function takeIcmpToken(self: NetworkSelf, { src: { ip } }: Packet): boolean {
  const { nodeIP, config } = self.state.input;
  if (ip === nodeIP || isLoopback(ip)) return true;
  const { peers } = deadEndsOf(self);
  const now = self.monotonic();
  const costMs = config['icmp-ratelimit'];
  const fullAtMs = Math.max(now, peers.get(ip) ?? now) + costMs;
  if (fullAtMs - now > errorBurst * costMs + toleranceMs) return false;
  peers.delete(ip);
  peers.set(ip, fullAtMs);
  for (const [peer, atMs] of peers) {
    if (peers.size < peersMax || atMs > now) break;
    peers.delete(peer);
  }
  return true;
}

/** Drops a packet. If it is a SYN, it comes again: the node stands in for the kernel of the client, which would send it. */
export function dropPacket(self: NetworkSelf, packet: Packet): void {
  if (packet.payload.kind !== 'open' || packet.protocol !== 'TCP' || lookupOf(packet) !== undefined) return;
  const ends = deadEndsOf(self);
  const { resends = 0, dropped } = ends;
  const gapMs = resendGapsMs[resends];
  if (gapMs === undefined) return;
  dropped[resends] ??= new Map();
  dropped[resends].set(packet.flow, { packet, dueMs: self.monotonic() + gapMs });
  wakeAt(self, ends, self.monotonic() + gapMs);
}

function wakeAt(self: NetworkSelf, ends: DeadEnds, atMs: number): void {
  if (atMs >= (ends.dueMs ?? Number.POSITIVE_INFINITY)) return;
  ends.dueMs = atMs;
  self.raise({ type: 'packet.held' });
}

/** Notes that a pod has left the bridge. The node's neighbour table keeps its entry. */
export function noteGone(self: NetworkSelf, ip: string): void {
  deadEndsOf(self).gone.set(ip, { sinceMs: self.monotonic() });
}

/**
 * Handles a packet to an address of the bridge that no pod has, as `neigh_timer_handler` and `__neigh_event_send`. While the
 * entry of a former pod is valid, the packet is lost. Without one it waits until ARP has failed.
 */
export function sendToNobody(self: NetworkSelf, packet: Packet): void {
  const ends = deadEndsOf(self);
  const now = self.monotonic();
  const { ip } = packet.dst;
  const entry = ends.gone.get(ip);
  if (entry !== undefined) {
    // The entry was at some point of its reachable time, which the kernel draws. It is probed only when it is used.
    entry.staleAtMs ??= entry.sinceMs + self.random() * reachableMs * (0.5 + self.random());
    if (now >= entry.staleAtMs) entry.failsAtMs ??= now + firstProbeMs + probesMs;
    if (now < (entry.failsAtMs ?? Number.POSITIVE_INFINITY)) {
      dropPacket(self, packet);
      return;
    }
    ends.gone.delete(ip);
  }
  const queue = ends.resolving.get(ip) ?? { dueMs: now + probesMs, packets: new Map() };
  ends.resolving.set(ip, queue);
  queue.packets.set(packet.flow, packet);
  wakeAt(self, ends, queue.dueMs);
}

/** Forgets the SYN of a client that has given up. */
export function forgetOpening({ state: { deadEnds } }: NetworkSelf, flow: string): void {
  for (const packets of deadEnds?.dropped ?? []) packets.delete(flow);
  for (const { packets } of deadEnds?.resolving.values() ?? []) packets.delete(flow);
}

/** Sends the SYNs again that are due, and fails the packets for which ARP has had no answer. */
export function handleDue(self: NetworkSelf, resend: (packet: Packet) => void, fail: (packet: Packet) => void): void {
  const ends = deadEndsOf(self);
  const now = self.monotonic() + toleranceMs;
  // Nothing wakes the node until the next time is known.
  ends.dueMs = now;
  for (const { packets } of takeDue(ends.resolving, now)) for (const packet of packets.values()) fail(packet);
  for (const [count, packets] of ends.dropped.entries()) {
    ends.resends = count + 1;
    for (const { packet } of takeDue(packets, now)) resend(packet);
  }
  ends.resends = 0;
  const times = [ends.resolving, ...ends.dropped].flatMap((queue) => queue.values().next().value?.dueMs ?? []);
  ends.dueMs = times.length === 0 ? undefined : Math.min(...times);
}

function takeDue<Entry extends { readonly dueMs: number }>(queue: Map<string, Entry>, nowMs: number): Entry[] {
  const due: Entry[] = [];
  for (const [key, entry] of queue) {
    if (entry.dueMs > nowMs) break;
    queue.delete(key);
    due.push(entry);
  }
  return due;
}
