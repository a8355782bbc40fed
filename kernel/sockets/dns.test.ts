/** Queries and responses have the bytes of RFC 1035, and responses the size that RFC 6891 allows. */

import { expect, test } from 'vitest';
import type { DnsResponse } from '../../protocol/messages/dns-records.ts';
import { type DnsQuery, formatDnsResponse, parseDnsQuery } from './dns.ts';

const hex = (text: string) => Buffer.from(text.replaceAll(' ', ''), 'hex');
const parse = (text: string) => parseDnsQuery(hex(text), 40_000, { ip: '10.96.0.10', port: 53 });

/** It asks for `Db.x`, with recursion. */
function queryOf(type = '0001', offeredBytes?: number): string {
  const options = offeredBytes ? `00 0029 ${offeredBytes.toString(16).padStart(4, '0')} 00000000 0000` : '';
  return `beef 0100 0001 0000 0000 000${options ? 1 : 0} 024462 0178 00 ${type} 0001 ${options}`;
}

function respond(query: DnsQuery | undefined, response: Partial<DnsResponse>): Buffer {
  const empty = { name: 'db.x', code: 'NOERROR', isAuthoritative: true, answer: [], authority: [], additional: [] };
  return Buffer.from(formatDnsResponse(query as DnsQuery, { ...empty, ...response }));
}

const record = (type: string, data: string) => ({ name: 'db.x', ttl: 70_000, type, data });

test.each([
  ['0001', 'A'],
  ['001c', 'AAAA'],
  ['0021', 'SRV'],
  ['0041', 'TYPE65'],
])('a query of the type %s asks for %s, by a name in lower case', (number, type) => {
  expect(parse(queryOf(number))).toMatchObject({ name: 'db.x', type, bytesMax: undefined });
});

test.each([
  ['half a head', 'beef 0100 0001'],
  ['a response', queryOf().replace('0100', '8100')],
  ['an update', queryOf().replace('0100', '2800')],
  ['two questions', queryOf().replace('0001', '0002')],
  ['a question that is cut off', queryOf().slice(0, -3)],
])('%s is no query', (_, bytes) => {
  expect(parse(bytes)).toBeUndefined();
});

test.each([
  ['A', '10.0.0.7', '0001', '0004 0a000007'],
  ['CNAME', 'a.x.', '0005', '0005 0161 0178 00'],
  ['CNAME', 'a.db.x.', '0005', '0004 0161 c00c'],
  ['TXT', '"hi"', '0010', '0003 026869'],
  ['SRV', '1 2 80 db.x.', '0021', '000c 0001 0002 0050 026462 0178 00'],
  ['SOA', 'db.x. db.x. 1 2 3 4 65536', '0006', '0018 c00c c00c 00000001 00000002 00000003 00000004 00010000'],
])('the record %s %s', (type, data, number, bytes) => {
  expect(respond(parse(queryOf(number)), { answer: [record(type, data)] })).toEqual(
    hex(`beef 8500 0001 0001 0000 0000 024462 0178 00 ${number} 0001 c00c ${number} 0001 00011170 ${bytes}`),
  );
});

test.each<[Partial<DnsResponse>, string]>([
  [{ code: 'NXDOMAIN', authority: [record('NS', 'db.x.')] }, '8503 0001 0000 0001 0000'],
  [{ code: 'SERVFAIL', isAuthoritative: false }, '8182 0001 0000 0000 0000'],
  [{ additional: Array(40).fill(record('A', '10.0.0.7')) }, '8500 0001 0000 0000 001e'],
])('the head has the code, the flags and the counts: %#', (response, head) => {
  expect(respond(parse(queryOf()), response).subarray(2, 12)).toEqual(hex(head));
});

// The question takes 22 bytes, each address 16, and the options 11.
test.each([
  ['without EDNS', undefined, undefined, 30],
  ['with an offer below 512 bytes', 100, undefined, 29],
  ['with an offer of 1232 bytes', 1232, undefined, 74],
  ['with an offer that is a byte short', 1632, undefined, 99],
  ['with an offer that just fits', 1633, undefined, 100],
  ['over TCP', undefined, 'link', 100],
])('of 100 addresses, a client %s gets what fits, and hears if that is not all', (_, offered, connection, count) => {
  const query = { ...(parse(queryOf('0001', offered)) as DnsQuery), ...(connection && { connection }) };
  const bytes = respond(query, { answer: Array(100).fill(record('A', '10.0.0.7')) });
  expect(bytes.readUInt16BE(6)).toBe(count);
  expect(bytes.length).toBe(22 + 16 * count + (offered ? 11 : 0));
  expect(bytes.readUInt16BE(10)).toBe(offered ? 1 : 0);
  expect((bytes.readUInt16BE(2) & 0x200) !== 0).toBe(count < 100);
});
