/** The queries of a program's own resolver. Each is one question to the cluster's DNS, without a search list or a retry. */

import { clusterDnsIp } from '../../../actors/network/resolver/pod-dns.ts';
import type { DnsQuery } from '../../../kernel/sockets/dns.ts';
import type { DnsResponse } from '../../../protocol/messages/dns-records.ts';
import type { NameRefused, NameResolve, NameResolved } from '../../../protocol/messages/network.ts';
import type { KernelProcess } from '../process-state.ts';

/** The longest timeout of glibc's resolver. An answer that takes longer is lost. */
const answerMsMax = 30_000;

export function sendDnsQuery({ actor, input }: KernelProcess, query: DnsQuery): void {
  const { name, type, server, localPort, connection } = query;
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
