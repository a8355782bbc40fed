/** The queries of a program's own resolver. Each is one question to the cluster's DNS, without a search list or a retry. */

import { clusterDnsIp } from '../../../actors/network/resolver/pod-dns.ts';
import { dnsSettingsOf } from '../../../actors/node/container/app/name-lookups.ts';
import type { DnsQuery } from '../../../kernel/sockets/dns.ts';
import type { DnsResponse } from '../../../protocol/messages/dns-records.ts';
import type { NameRefused, NameResolve, NameResolved } from '../../../protocol/messages/network.ts';
import { ageOf, type KernelProcess } from '../process-state.ts';
import { noteSent } from './start-up.ts';

/** The longest timeout of glibc's resolver. An answer that takes longer is lost. */
const answerMsMax = 30_000;

const streamOf = ({ localPort, name }: DnsQuery) => `dns ${localPort} ${name}`;

/** Returns the name that the program has looked up, to which its resolver may have added a domain of the search list. */
function askedName({ input, state }: KernelProcess, query: DnsQuery): string {
  const name = query.name.toLowerCase().replace(/\.$/, '');
  const domains = dnsSettingsOf(input).searches.filter((domain) => name.endsWith(`.${domain}`));
  const names = [...domains.map((domain) => name.slice(0, -domain.length - 1)), name];
  const isSought = (one: string) => state.startUp.awaited.get(one)?.untilMs === Number.POSITIVE_INFINITY;
  return names.find(isSought) ?? (names[0] as string);
}

/** Notes an answer, for the servers that the program awaits at its start. */
export function noteDnsAnswer({ state }: KernelProcess, query: DnsQuery, response: DnsResponse | undefined): void {
  if (query.type !== 'AAAA') state.heard.push({ kind: response?.answer.length ? 'open' : 'end', id: streamOf(query) });
}

export function sendDnsQuery(process: KernelProcess, query: DnsQuery): void {
  const { actor, input, state } = process;
  const { name, type, server, localPort, connection } = query;
  if (type !== 'AAAA')
    noteSent(state.startUp, { kind: 'lookup', id: streamOf(query), head: askedName(process, query) }, ageOf(process));
  const body: NameResolve['body'] = {
    name,
    namespace: input.namespace,
    type: 'A',
    names: [name],
    types: 1,
    packets: 1,
    port: localPort,
    question: connection === undefined ? { type } : { type, isTcp: true },
  };
  if (server.ip !== clusterDnsIp) body.server = server.ip;
  actor.request<NameResolve>(input.dns, 'name.resolve', body, { deadlineMs: answerMsMax, note: { dns: query } });
}

/** Returns the response in a reply, or undefined if no server listens at the address. */
export function responseOf({ body }: NameResolved | NameRefused): DnsResponse | undefined {
  const code = 'code' in body ? body.code : 'SERVFAIL';
  const empty = { name: body.name, code, isAuthoritative: false, answer: [], authority: [], additional: [] };
  return body.response ?? (code === 'UNREACHABLE' ? undefined : empty);
}
