/** `node:dns`. The container resolves each name, with its hosts file, its `resolv.conf` and the cluster's DNS server. */

import type { DnsRecord, DnsResponse } from '../../../../protocol/messages/dns-records.ts';
import { builtin, errnoOf, type Internal } from '../internals.ts';
import { defer, type Holder, holders, inContext } from '../loop.ts';
import { refuse, refusing } from '../refusals.ts';
import { openStream, receivers, type WireArrival } from './wires.ts';

/** Asks for the addresses of a name, or for records of a type. Returns a function that cancels the wait. */
function lookUp(name: string, type: string | undefined, onEnd: (arrival: WireArrival) => void): () => void {
  const holder: Holder = { isActive: () => true };
  const receive = inContext((arrival: WireArrival) => {
    receivers.delete(id);
    holders.delete(holder);
    onEnd(arrival);
  });
  const id = openStream({ receive }, { kind: 'lookup', head: name, ...(type && { body: type }) });
  holders.add(holder);
  return () => receivers.delete(id) && defer(() => receive({ kind: 'end', head: 'cancelled' }));
}

function getaddrinfo(request: Internal, name: string, family: number): number {
  lookUp(name, undefined, ({ kind, head = '' }) => {
    if (kind !== 'open') request.oncomplete(errnoOf(head === 'unknown-name' ? 'EAI_NONAME' : 'EAI_AGAIN'));
    else if (family !== 6) request.oncomplete(0, head.split(' '));
    else if (head === '127.0.0.1') request.oncomplete(0, ['::1']);
    else request.oncomplete(errnoOf('EAI_NONAME'));
  });
  return 0;
}

const withoutDot = (name = '') => name.replace(/\.$/, '');
const nameIn = ({ data }: DnsRecord) => withoutDot(data);

/** For each query of the binding: the type of its records, and how it returns one. */
const queries: Readonly<Record<string, readonly [string, (record: DnsRecord) => unknown]>> = {
  queryA: ['A', ({ data }) => data],
  queryAaaa: ['AAAA', ({ data }) => data],
  queryCname: ['CNAME', nameIn],
  queryNs: ['NS', nameIn],
  queryPtr: ['PTR', nameIn],
  queryTxt: ['TXT', ({ data }) => [data.replace(/^"|"$/g, '')]],
  queryMx: ['MX', ({ data }) => ({ exchange: withoutDot(data.split(' ')[1]), priority: Number.parseInt(data, 10) })],
  querySrv: [
    'SRV',
    ({ data }) => {
      const [priority, weight, port] = data.split(' ').map(Number);
      return { name: withoutDot(data.split(' ')[3]), port, priority, weight };
    },
  ],
};
const responseErrors: Readonly<Record<string, string>> = { NXDOMAIN: 'ENOTFOUND', REFUSED: 'EREFUSED' };

/** A resolver of c-ares. It asks for the name as it is, without the search domains. */
class Resolver {
  readonly #cancels = new Set<() => void>();
  #servers: readonly (readonly [ip: string, port: number])[] | undefined;

  query(request: Internal, name: string, [type, resultOf]: (typeof queries)[string]): number {
    const [server = '', port = 53] = this.#servers?.[0] ?? [];
    if (port !== 53) refuse('a DNS server on another port than 53');
    const question = `${type} ${server}`;
    const cancel = lookUp(`${withoutDot(name)}.`, question, ({ kind, head = '' }) => {
      this.#cancels.delete(cancel);
      if (kind !== 'open') return request.oncomplete(head === 'cancelled' ? 'ECANCELLED' : 'ETIMEOUT');
      const { code, answer }: DnsResponse = JSON.parse(head);
      const records = answer.filter((record) => record.type === type);
      if (code !== 'NOERROR') request.oncomplete(responseErrors[code] ?? 'ESERVFAIL');
      else if (records.length === 0) request.oncomplete('ENODATA');
      else
        request.oncomplete(
          0,
          records.map(resultOf),
          records.map(({ ttl }) => ttl),
        );
    });
    this.#cancels.add(cancel);
    return 0;
  }

  getHostByAddr(request: Internal, ip: string): number {
    if (!builtin('net').isIPv4(ip)) return errnoOf('EINVAL');
    return this.query(request, `${ip.split('.').reverse().join('.')}.in-addr.arpa`, ['PTR', nameIn]);
  }

  cancel(): void {
    for (const cancel of this.#cancels) cancel();
  }

  getServers(): readonly (readonly [string, number])[] {
    if (this.#servers !== undefined) return this.#servers;
    const settings: string = builtin('fs').readFileSync('/etc/resolv.conf', 'utf8');
    return [...settings.matchAll(/^nameserver (\S+)/gm)].map(([, ip = '']) => [ip, 53]);
  }

  setServers(servers: readonly (readonly [family: number, ip: string, port: number])[]): number {
    // DNS_ESETSRVPENDING
    if (this.#cancels.size > 0) return -1000;
    this.#servers = servers.map(([, ip, port]) => [ip, port]);
    return 0;
  }

  setLocalAddress(): void {}
}

/** Replaces the binding `cares_wrap`. */
export function nameCalls({ ChannelWrap }: Internal): object {
  const methods: Internal = Resolver.prototype;
  for (const name of Object.getOwnPropertyNames(ChannelWrap.prototype).filter((one) => one.startsWith('query'))) {
    const query = queries[name];
    methods[name] = query
      ? function (this: Resolver, request: Internal, host: string) {
          return this.query(request, host, query);
        }
      : refusing(`a DNS query for ${name.slice('query'.length).toUpperCase()}`);
  }
  return { getaddrinfo, getnameinfo: refusing('dns.lookupService', 'use dns.reverse'), ChannelWrap: Resolver };
}
