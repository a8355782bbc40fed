/** The whole response to a question for one type of record, as CoreDNS's plugin `kubernetes` gives it to `dig`. */

import type { DnsRecord, DnsResponse } from '../../../protocol/messages/dns-records.ts';
import type { EndpointSlice, Service } from '../../../protocol/objects.ts';
import { fromRfc3339 } from '../../../protocol/time.ts';
import { clusterDnsIp } from '../resolver/pod-dns.ts';
import {
  aliasesMax,
  aliasOf,
  type DnsZone,
  type EmptyAnswerReason,
  hostnameOf,
  isInZone,
  lookUp,
  readyEndpoints,
} from './records.ts';

/** A zone that can also be searched by address. */
export interface SearchableZone extends DnsZone {
  readonly ttl: number;
  readonly allServices: readonly Service[];
}

/**
 * Answers the first of some names that exists. Unlike the C library, `dig` does not go on after a name without records
 * of the type.
 */
export function answerQuestion(zone: SearchableZone, names: readonly string[], type: string): DnsResponse {
  let name: string = '';
  let found: DnsRecord[] | EmptyAnswerReason = 'NXDOMAIN';
  for (name of names) {
    found = findRecords(zone, name, type, 0);
    if (found !== 'NXDOMAIN') break;
  }
  const answer = listOf(found);
  const code = typeof found === 'string' ? found : 'NOERROR';
  const isAuthoritative = isInZone(name, zone.domain) ? code !== 'SERVFAIL' : type === 'PTR' && answer.length > 0;
  const authority = isAuthoritative && answer.length === 0 ? listOf(findRecords(zone, zone.domain, 'SOA', 0)) : [];
  const targets = type === 'SRV' || type === 'NS' ? answer.map(({ data }) => data.split(' ').at(-1) ?? '') : [];
  const additional = [...new Set(targets)].flatMap((target) => listOf(findRecords(zone, target.slice(0, -1), 'A', 0)));
  return { name, code, isAuthoritative, answer, authority, additional };
}

function listOf(found: DnsRecord[] | EmptyAnswerReason): DnsRecord[] {
  return typeof found === 'string' ? [] : found;
}

function findRecords(zone: SearchableZone, name: string, type: string, depth: number): DnsRecord[] | EmptyAnswerReason {
  const { domain, allServices } = zone;
  const make = (data: string, ttl = zone.ttl): DnsRecord => ({ name, ttl, type, data });
  if (name.endsWith('.in-addr.arpa') && type === 'PTR' && domain !== '') {
    if (zone.isUnsynced) return 'SERVFAIL';
    const hosts = namesOf(zone, name.split('.').slice(0, -2).reverse().join('.'));
    if (hosts.length > 0) return hosts.map((host) => make(host));
  }
  if (isInZone(name, domain) && !zone.isUnsynced) {
    const own = name.toLowerCase().slice(0, -domain.length);
    const server = `ns.dns.${domain}.`;
    if (own === '' && type === 'NS') {
      const service = allServices.find(({ spec }) => spec.clusterIP === clusterDnsIp);
      return [make(service === undefined ? server : fullNameOf(service, domain))];
    }
    if (own === '' && type === 'SOA') {
      const changedMs = allServices.reduce(
        (ms, one) => Math.max(ms, fromRfc3339(one.metadata.creationTimestamp ?? '1970-01-01T00:00:00Z')),
        0,
      );
      return [make(`${server} hostmaster.${domain}. ${changedMs / 1000} 7200 1800 86400 ${zone.ttl}`)];
    }
    if (own === 'dns-version.' && type === 'TXT') return [make('"1.1.0"', 28_800)];
    if (own === 'ns.dns.') return type === 'A' ? [make(clusterDnsIp)] : [];
    const isParent = (one: Service) =>
      own === `${one.metadata.namespace}.svc.` || own === `${one.metadata.namespace}.pod.`;
    if (['', 'svc.', 'pod.'].includes(own) || allServices.some(isParent)) return [];
    const alias = aliasOf(zone, name);
    if (alias !== undefined) {
      const record = { ...make(`${alias}.`), type: 'CNAME' };
      if (type !== 'A' && type !== 'AAAA') return type === 'CNAME' ? [record] : [];
      const rest = depth < aliasesMax ? listOf(findRecords(zone, alias, type, depth + 1)) : [];
      return rest.length === 0 && isInZone(alias, domain) ? [] : [record, ...rest];
    }
  }
  const found = lookUp(zone, name, type === 'SRV' ? 'SRV' : 'A', 0);
  if (typeof found === 'string') return found;
  const { addresses, services = [] } = found;
  const weight = Math.max(1, Math.floor(100 / services.length));
  if (type === 'A') return addresses.map((address) => make(address));
  return services.map(({ port, target }) => make(`0 ${weight} ${port} ${target}.`));
}

function fullNameOf({ metadata }: Service, domain: string): string {
  return `${metadata.name}.${metadata.namespace}.svc.${domain}.`;
}

/** Returns the name of the Service that has an address, or else those of the ready endpoints that have it. */
function namesOf(zone: SearchableZone, ip: string): string[] {
  const { allServices, domain } = zone;
  const owner = allServices.find(({ spec }) => spec.clusterIP === ip);
  if (owner !== undefined) return [fullNameOf(owner, domain)];
  const slicesOf = ({ metadata }: Service): readonly EndpointSlice[] =>
    zone.slices(metadata.namespace ?? '', metadata.name);
  const names = allServices.flatMap((service) =>
    slicesOf(service)
      .flatMap(readyEndpoints)
      .filter(({ addresses }) => addresses.includes(ip))
      .map((endpoint) => `${hostnameOf(endpoint)}.${fullNameOf(service, domain)}`),
  );
  return [...new Set(names)];
}
