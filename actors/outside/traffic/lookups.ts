/** The DNS queries of a traffic generator, and the node by which they and its connections enter the cluster. */

import type { NameRefused, NameResolve } from '../../../protocol/messages/network.ts';
import type { RequestExpired } from '../../../protocol/messages/system.ts';
import type { TrafficNode } from '../../../protocol/messages/traffic.ts';
import { clusterOf, nodeAddress } from '../../../protocol/subjects.ts';
import { setAddresses } from '../../network/http/round-robin.ts';
import { firstQuery, nextQuery } from '../../network/resolver/look-up.ts';
import { clusterFirstDns } from '../../network/resolver/pod-dns.ts';
import { makeResolver } from '../../network/resolver/resolv-conf.ts';
import type { LookupNote, TrafficRequest, TrafficSelf } from './state.ts';

/** How visitors look names up: like a pod in the default namespace. */
const resolver = makeResolver(clusterFirstDns('default'));

/** Returns the node by which a request enters the cluster. */
export function entryNodeOf({ state }: TrafficSelf, { node }: Pick<TrafficRequest, 'node'>): TrafficNode | undefined {
  if (node !== undefined) return state.nodes.find(({ name }) => name === node);
  return state.nodes[state.entry % state.nodes.length];
}

/** Looks a name up for a request, or for a channel. */
export function lookUp(self: TrafficSelf, name: string, purpose: Omit<LookupNote, 'query'>): void {
  sendQuery(self, { ...purpose, query: firstQuery(resolver, name, 'default') });
}

function sendQuery(self: TrafficSelf, note: LookupNote): void {
  const { asksPods, input, pending } = self.state;
  const exchange = pending.get(note.count);
  const entry = asksPods === true ? entryNodeOf(self, exchange ?? { node: input.node }) : undefined;
  const to = entry === undefined ? input.dns : nodeAddress(clusterOf(self.address), entry.name, 'network');
  const waitMs = Math.min(resolver.timeoutMs, (exchange?.deadlineMs ?? Number.POSITIVE_INFINITY) - self.monotonic());
  const request = self.request<NameResolve>(to, 'name.resolve', note.query, { deadlineMs: waitMs, note });
  if (exchange !== undefined) exchange.lastLookup = request;
}

/**
 * Handles a DNS error, or a look-up without an answer. That is repeated while the request has time. Returns the request
 * if it fails.
 */
export function repeatLookup(
  self: TrafficSelf,
  event: NameRefused | RequestExpired,
  note: LookupNote,
): TrafficRequest | undefined {
  const { count, query, channel } = note;
  const exchange = self.state.pending.get(count);
  if (exchange === undefined && channel === undefined) return undefined;
  if (event.type === 'name.refused' && event.body.isInPods === true) {
    self.state.asksPods = true;
    sendQuery(self, note);
    return undefined;
  }
  const isSilence =
    event.type === 'request.expired' ? event.body.reason !== 'refused' : event.body.code === 'UNREACHABLE';
  const hasTime = exchange === undefined || exchange.deadlineMs > self.monotonic();
  const next = isSilence && hasTime ? nextQuery(resolver, query) : undefined;
  const isUnknown = event.type === 'name.refused' && ['NXDOMAIN', 'NOERROR'].includes(event.body.code);
  if (next !== undefined) sendQuery(self, { ...note, query: next });
  else if (channel !== undefined) setAddresses(self, self.state.connections, channel, isUnknown ? [] : undefined);
  return next === undefined ? exchange : undefined;
}
