/**
 * The certificate and the signatures of the API server, for programs that speak TLS to it. They are the same in every run, so
 * this signs by itself: Node's ECDSA draws real random numbers. The keys protect nothing.
 */

import { createHash, X509Certificate } from 'node:crypto';
import { authorityCertificate, standInName } from '../../kernel/files/authority.ts';
import { numberOf } from '../clients/byte-fields.ts';
import { groups, publicKeyOf } from '../clients/tls-handshake.ts';

const sha256 = (...parts: (string | Uint8Array)[]) =>
  parts.reduce((hash, part) => hash.update(part), createHash('sha256')).digest();

const authorityKey = sha256('the authority of the API server in pods');
const serverKey = sha256('the API server in pods');
/** The order of the curve P-256. */
const order = 0xffffffff00000000ffffffffffffffffbce6faada7179e84f3b9cac2fc632551n;
const usualNames = [
  'kubernetes',
  'kubernetes.default',
  'kubernetes.default.svc',
  'kubernetes.default.svc.cluster.local',
];

const tags = {
  integer: 2,
  bits: 3,
  bytes: 4,
  id: 6,
  text: 12,
  sequence: 0x30,
  set: 0x31,
  name: 0x82,
  ip: 0x87,
} as const;
const hex = (text: string) => Buffer.from(text, 'hex');
/** In DER: ECDSA with SHA-256, a key on P-256, and the time from 1970 to 9999. */
const signatureAlgorithm = hex('300a06082a8648ce3d040302');
const keyAlgorithm = hex('301306072a8648ce3d020106082a8648ce3d030107');
const validity = der(tags.sequence, der(0x17, Buffer.from('700101000000Z')), der(0x18, Buffer.from('99991231000000Z')));

function der(tag: number, ...parts: Uint8Array[]): Buffer {
  const content = Buffer.concat(parts);
  const { length } = content;
  const size = length < 0x80 ? [length] : length < 0x100 ? [0x81, length] : [0x82, ...numberOf(2, length)];
  return Buffer.concat([Buffer.of(tag, ...size), content]);
}

function integerOf(bytes: Uint8Array): bigint {
  return BigInt(`0x${Buffer.from(bytes).toString('hex')}`);
}

/** By Fermat's little theorem. */
function inverseOf(number: bigint): bigint {
  let result = 1n;
  for (const bit of (order - 2n).toString(2)) result = (result * result * (bit === '1' ? number : 1n)) % order;
  return result;
}

/** Signs by ECDSA, with a nonce that follows from the key and the content. */
function sign(key: Uint8Array, content: Uint8Array): Buffer {
  const nonce = numberBytes((integerOf(sha256(key, content)) % (order - 1n)) + 1n);
  const r = integerOf(publicKeyOf(groups.p256, nonce).subarray(1, 33)) % order;
  const s = (inverseOf(integerOf(nonce)) * (integerOf(sha256(content)) + r * integerOf(key))) % order;
  return der(tags.sequence, ...[r, s].map((one) => der(tags.integer, numberBytes(one))));
}

/** Returns the fewest bytes for a number, with a zero for its sign. */
function numberBytes(number: bigint): Buffer {
  return hex(number.toString(16).padStart(2 * Math.ceil((number.toString(2).length + 1) / 8), '0'));
}

export function signAsServer(content: Uint8Array): Buffer {
  return sign(serverKey, content);
}

function nameOf(common: string): Buffer {
  const attribute = der(tags.sequence, der(tags.id, hex('550403')), der(tags.text, Buffer.from(common)));
  return der(tags.sequence, der(tags.set, attribute));
}

/** Returns the certificate for a client that has called an address, and maybe asked for a name. */
export function serverCertificate(ip: string, asked: string, isStandIn = false): Buffer {
  // The cluster may have another domain.
  const names = new Set([...usualNames, ...(asked.startsWith('kubernetes.default.svc.') ? [asked] : [])]);
  const places = [...names].map((name) => der(tags.name, Buffer.from(name)));
  const extension = (id: string, ...parts: Uint8Array[]) =>
    der(tags.sequence, der(tags.id, hex(id)), der(tags.bytes, der(tags.sequence, ...parts)));
  const authorityId = createHash('sha1').update(publicKeyOf(groups.p256, authorityKey)).digest();
  const extensions = [
    extension('551d11', ...places, der(tags.ip, Buffer.from(ip.split('.').map(Number)))),
    // It is for servers.
    extension('551d25', der(tags.id, hex('2b06010505070301'))),
    extension('551d23', der(0x80, authorityId)),
  ];
  const signed = der(
    tags.sequence,
    // Version 3, and the serial number.
    der(0xa0, der(tags.integer, Buffer.of(2))),
    der(tags.integer, Buffer.of(2)),
    signatureAlgorithm,
    nameOf(isStandIn ? 'nobody' : new X509Certificate(authorityCertificate).subject.replace('CN=', '')),
    validity,
    nameOf(isStandIn ? standInName : 'kube-apiserver'),
    der(tags.sequence, keyAlgorithm, der(tags.bits, Buffer.of(0), publicKeyOf(groups.p256, serverKey))),
    der(0xa3, der(tags.sequence, ...extensions)),
  );
  return der(tags.sequence, signed, signatureAlgorithm, der(tags.bits, Buffer.of(0), sign(authorityKey, signed)));
}
