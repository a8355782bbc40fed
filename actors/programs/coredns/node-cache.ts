/**
 * NodeLocal DNSCache (`node-cache` of kubernetes/dns). It adds the addresses of `-localip` to its node, answers from its
 * cache, and asks the cluster's DNS for the rest. It acts as with the Corefile of cluster/addons/dns/nodelocaldns.
 */

import { reportOmission } from '../../../protocol/assumptions.ts';
import type { WithNote } from '../../../protocol/message.ts';
import type {
  AddressesBind,
  Lookup,
  NameRefused,
  NameResolve,
  NameResolved,
} from '../../../protocol/messages/network.ts';
import type { RequestExpired } from '../../../protocol/messages/system.ts';
import type { DnsReply } from '../../network/dns-server/answers.ts';
import { dropOldest } from '../../network/dns-server/outside-answers.ts';
import { answerFromOutside, fullNameOf } from '../../network/resolver/outside-names.ts';
import { type BuiltInProcess, defineBuiltIn } from '../built-in-program.ts';
import { variablesOf } from '../pod-access.ts';
import { forwardLatencyMs, queryCpuMs } from './dns-server.ts';

// As the plugin `cache` in that Corefile, and the timeout of the plugin `forward`.
const successSeconds = 30;
const denialSeconds = 5;
const forwardTimeoutMs = 2000;

/** The replies in the cache by their question, each with its end in ms on the monotonic clock. */
type Cache = Map<string, { readonly reply: DnsReply; readonly untilMs: number }>;
type OpenReply = { readonly lookup: Lookup; readonly reply: DnsReply };
type CacheProcess = BuiltInProcess<Cache, OpenReply>;

/** The program behind `workload.dnsCache`. */
export const nodeCache = defineBuiltIn<Cache, OpenReply>({
  name: 'node-cache',
  runsIn: ({ workload }) => workload.dnsCache === true,
  onStart(process) {
    process.state = new Map();
    bind(process, variablesOf(process).localip?.split(',') ?? []);
    const text = 'NodeLocal DNSCache acts as with its default Corefile, and asks the cluster DNS over UDP, not TCP';
    reportOmission(process.actor, { name: 'dns', subject: 'node-cache', text });
  },
  onLookup: handleLookup,
  onComputed: (process, { lookup, reply }) => process.actor.reply(lookup as NameResolve, reply.type, reply.body),
  // A cache that is killed leaves its addresses behind, so lookups fail until it is back.
  afterExit(process, exitCode) {
    if (exitCode !== 137) bind(process, []);
  },
  on: { 'name.resolved': handleUpstream, 'name.refused': handleUpstream, 'request.expired': handleUpstream },
});

function bind({ actor, input }: CacheProcess, addresses: readonly string[]): void {
  actor.send<AddressesBind>(input.dns, 'addresses.bind', { pause: input.pause, addresses });
}

function keyOf({ body }: Lookup): string {
  return `${body.question ? `?${body.question.type}` : body.type} ${body.names ?? body.name}`;
}

/** Returns whether the first name that the client tries is the one that it was given. */
function isAbsolute({ body }: Lookup): boolean {
  return body.names?.[0] === fullNameOf(body.name);
}

function handleLookup(process: CacheProcess, lookup: Lookup): void {
  const kept = process.state.get(keyOf(lookup));
  if (kept !== undefined && kept.untilMs > process.monotonic()) {
    answer(process, lookup, kept.reply);
    return;
  }
  const { server: _, port: __, tries: ___, ...query } = lookup.body;
  // Names outside of the cluster go to the node's own servers.
  const outside = isAbsolute(lookup) ? (answerFromOutside(query) as DnsReply) : undefined;
  if (outside?.type === 'name.resolved') {
    keep(process, lookup, outside);
    answer(process, lookup, outside, forwardLatencyMs);
    return;
  }
  const options = { deadlineMs: forwardTimeoutMs, note: { lookup } };
  process.actor.request<NameResolve>(process.input.dns, 'name.resolve', query, options);
}

type UpstreamEvent = WithNote<NameResolved | NameRefused | RequestExpired, { lookup?: Lookup } | undefined>;

function handleUpstream(process: CacheProcess, event: UpstreamEvent): void {
  const { lookup } = event.note ?? {};
  if (lookup === undefined) return;
  const isAnswer =
    event.type === 'name.resolved' || (event.type === 'name.refused' && event.body.code !== 'UNREACHABLE');
  if (!isAnswer) {
    answer(process, lookup, { type: 'name.refused', body: { name: lookup.body.name, code: 'SERVFAIL' } });
    return;
  }
  const reply = { type: event.type, body: event.body } as DnsReply;
  keep(process, lookup, reply);
  answer(process, lookup, reply);
}

/** Caches a reply. One that came after denials of other names lasts only as long as those. */
function keep(process: CacheProcess, lookup: Lookup, reply: DnsReply): void {
  const { names = [] } = lookup.body;
  const seconds =
    reply.type === 'name.resolved'
      ? Math.min(reply.body.ttlSeconds, reply.body.name === names[0] ? successSeconds : denialSeconds)
      : denialSeconds;
  process.state.delete(keyOf(lookup));
  process.state.set(keyOf(lookup), { reply, untilMs: process.monotonic() + seconds * 1000 });
  dropOldest(process.state);
}

function answer(process: CacheProcess, lookup: Lookup, reply: DnsReply, waitMs = 0): void {
  process.compute((lookup.body.types ?? 2) * queryCpuMs, { lookup, reply }, waitMs);
}
