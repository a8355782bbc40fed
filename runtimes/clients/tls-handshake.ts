/** What both sides of a handshake of TLS 1.3 need: its numbers, and the exchange of keys (RFC 8446 §4). */

import { createECDH, createHash, createPrivateKey, createPublicKey, diffieHellman } from 'node:crypto';
import { numberOf, prefixed } from './byte-fields.ts';
import type { Suite } from './tls-records.ts';

export const handshakes = {
  clientHello: 1,
  serverHello: 2,
  encryptedExtensions: 8,
  certificate: 11,
  certificateRequest: 13,
  certificateVerify: 15,
  finished: 20,
  keyUpdate: 24,
};
export const extensions = { serverName: 0, groups: 10, signatures: 13, protocols: 16, versions: 43, keyShare: 51 };
export const groups = { p256: 23, x25519: 29 };
export const alerts = {
  closeNotify: 0,
  handshakeFailure: 40,
  badCertificate: 42,
  protocolVersion: 70,
  noProtocol: 120,
};
/** What comes before a raw key in DER. */
const privateKeyPrefix = Buffer.from('302e020100300506032b656e04220420', 'hex');
const publicKeyPrefix = Buffer.from('302a300506032b656e032100', 'hex');

export function extension(type: number, body: Uint8Array): Buffer {
  return Buffer.concat([numberOf(2, type), prefixed(2, body)]);
}

function x25519Of(key: Uint8Array) {
  return createPrivateKey({ key: Buffer.concat([privateKeyPrefix, key]), format: 'der', type: 'pkcs8' });
}

function p256Of(key: Uint8Array) {
  const exchange = createECDH('prime256v1');
  exchange.setPrivateKey(key);
  return exchange;
}

/** Returns the public key in a group. One private key of 32 bytes serves for both. */
export function publicKeyOf(group: number, key: Uint8Array): Buffer {
  if (group === groups.p256) return p256Of(key).getPublicKey();
  return Buffer.from(x25519Of(key).export({ format: 'jwk' }).x ?? '', 'base64url');
}

export function sharedSecretOf(group: number, key: Uint8Array, theirs: Uint8Array): Buffer {
  if (group === groups.p256) return p256Of(key).computeSecret(theirs);
  const publicKey = createPublicKey({ key: Buffer.concat([publicKeyPrefix, theirs]), format: 'der', type: 'spki' });
  return diffieHellman({ privateKey: x25519Of(key), publicKey });
}

/** Returns what a server signs to show that the certificate is its own. */
export function signedContentOf(suite: Suite, transcript: readonly Uint8Array[]): Buffer {
  const hash = createHash(suite.hash).update(Buffer.concat(transcript)).digest();
  return Buffer.concat([Buffer.from(`${' '.repeat(64)}TLS 1.3, server CertificateVerify\0`), hash]);
}
