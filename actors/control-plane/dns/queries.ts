/** The state of the cluster's DNS server, and the look-ups that it works on. */

import type { Self } from '../../../protocol/actor.ts';
import type { WithNote } from '../../../protocol/message.ts';
import type { NameRefused, NameResolve } from '../../../protocol/messages/network.ts';
import type { WorkDone } from '../../../protocol/messages/system.ts';
import type { EndpointSlice, Service } from '../../../protocol/objects.ts';
import { nodeOf } from '../../../protocol/subjects.ts';
import type { Store } from '../../client-go/store.ts';
import { type DnsReply, prepareReply } from '../../network/dns-server/answers.ts';
import type { LookalikeNames } from '../../network/dns-server/lookalike-names.ts';
import type { OutsideCache } from '../../network/dns-server/outside-answers.ts';
import type { DnsConfig } from './flags.ts';

/** What comes back when the work for a look-up is done. */
export interface AnsweredLookup {
  readonly event: NameResolve;
  readonly answer: DnsReply;
  readonly forwarded: number;
}

/** The input of a DNS server. */
export interface DnsInput {
  /** The API servers' queue group. */
  apiserver: string;
  config: DnsConfig;
}

/** The state of a DNS server. */
export interface DnsState extends LookalikeNames {
  input: DnsInput;
  services: Store<Service>;
  slices: Store<EndpointSlice>;
  synced: Set<string>;
  outside: OutsideCache;
  /** The queries that other servers have to answer now. */
  forwarded: number;
  /** The key of the Service that has the address of the cluster's DNS, if there is one: pods answer then. */
  successor?: string;
}

/** A DNS server's access to the engine. */
export type DnsSelf = Self<DnsState, AnsweredLookup>;

/** Answers all queries of a look-up when the processor has done the work for them. */
export function answerQueries(self: DnsSelf, event: NameResolve): void {
  const { state } = self;
  const { config } = state.input;
  if (config['in-pods'] || state.successor !== undefined) {
    const isFromOutside = nodeOf(event.from) === undefined;
    if (isFromOutside) refuse(self, event, { code: 'REFUSED', isInPods: true });
    if (isFromOutside || config['in-pods']) return;
  }
  const rules = {
    domain: config['cluster-domain'],
    ttl: config.ttl,
    cache: config.cache,
    maxConcurrent: config['max-concurrent'],
    forwardMs: config['forward-latency'],
  };
  const { reply, queries, waitMs, forwarded } = prepareReply(state, rules, event.body, self.monotonic());
  const note: AnsweredLookup = { event, answer: reply, forwarded };
  self.processor.begin({ group: 'dns', ms: queries * config['query-cpu'], thenMs: waitMs, note });
}

/** Refuses a look-up. */
export function refuse(self: DnsSelf, event: NameResolve, reason: Omit<NameRefused['body'], 'name'>): void {
  self.reply<NameRefused>(event, 'name.refused', { name: event.body.name, ...reason });
}

/** Sends the answer when the server has done the work for it. */
export function sendAnswer(self: DnsSelf, { note }: WithNote<WorkDone, AnsweredLookup>): void {
  const { event, answer, forwarded } = note;
  self.state.forwarded -= forwarded;
  self.reply(event, answer.type, answer.body);
}
