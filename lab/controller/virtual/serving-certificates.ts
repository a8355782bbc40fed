/** Issues the serving certificates of an operator, in place of cert-manager or of a chart's Job. */

import { createHash, createPrivateKey, createPublicKey, type KeyObject, sign } from 'node:crypto';

/** A certificate with its key and its authority, in PEM. */
export interface ServingCertificate {
  readonly certificate: string;
  readonly key: string;
  readonly authority: string;
}

const authorityName = 'troupe-test-ca';

/**
 * Returns a certificate for DNS names. It is the same each time, so that runs repeat: the keys follow from the names, and
 * Ed25519 signs without random numbers. So they are no secret, and of no use outside a simulation.
 */
export function issueCertificate(names: readonly string[]): ServingCertificate {
  const subject = names.join();
  const alternatives = sequence(...names.map((name) => der(0x82, Buffer.from(name))));
  return {
    certificate: certificateOf('server', keyFor(subject), extension('551d11', alternatives)),
    key: keyFor(subject).export({ type: 'pkcs8', format: 'pem' }).toString(),
    authority: certificateOf(authorityName, keyFor(authorityName), extension('551d13', sequence(hex(0x01, 'ff')))),
  };
}

function keyFor(name: string): KeyObject {
  const seed = createHash('sha256').update(name).digest();
  const key = sequence(hex(0x02, '00'), ed25519, der(0x04, der(0x04, seed)));
  return createPrivateKey({ key, format: 'der', type: 'pkcs8' });
}

/** RFC 5280 §4.1. It is valid from 2000 on, and never expires. */
function certificateOf(subject: string, key: KeyObject, ownExtension: Buffer): string {
  const publicKey = createPublicKey(key).export({ type: 'spki', format: 'der' });
  const signed = sequence(
    der(0xa0, hex(0x02, '02')),
    hex(0x02, `01${publicKey.subarray(-8).toString('hex')}`),
    ed25519,
    commonName(authorityName),
    sequence(der(0x17, Buffer.from('000101000000Z')), der(0x18, Buffer.from('99991231235959Z'))),
    commonName(subject),
    publicKey,
    der(0xa3, sequence(ownExtension)),
  );
  const whole = sequence(signed, ed25519, der(0x03, Buffer.of(0), sign(null, signed, keyFor(authorityName))));
  const lines = whole.toString('base64').match(/.{1,64}/g) ?? [];
  return ['-----BEGIN CERTIFICATE-----', ...lines, '-----END CERTIFICATE-----', ''].join('\n');
}

function commonName(name: string): Buffer {
  return sequence(der(0x31, sequence(hex(0x06, '550403'), der(0x0c, Buffer.from(name)))));
}

function extension(id: string, value: Buffer): Buffer {
  return sequence(hex(0x06, id), der(0x04, value));
}

const ed25519 = sequence(hex(0x06, '2b6570'));

function sequence(...parts: readonly Buffer[]): Buffer {
  return der(0x30, ...parts);
}

function hex(tag: number, digits: string): Buffer {
  return der(tag, Buffer.from(digits, 'hex'));
}

function der(tag: number, ...parts: readonly Buffer[]): Buffer {
  const content = Buffer.concat(parts);
  const digits: number[] = [];
  for (let rest = content.length; rest > 0; rest >>= 8) digits.unshift(rest & 0xff);
  const length = content.length < 0x80 ? [content.length] : [0x80 + digits.length, ...digits];
  return Buffer.concat([Buffer.of(tag, ...length), content]);
}
