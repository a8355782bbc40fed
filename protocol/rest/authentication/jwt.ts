/** JSON Web Tokens with RS256 (RFC 7515, RFC 8017), signed and verified at once, as actors need it. */

import { sha256 } from '@noble/hashes/sha2.js';
import { utf8ToBytes } from '@noble/hashes/utils.js';
import { isJsonObject } from '../../json-object.ts';
import { decodeBase64, decodeBase64Text } from '../../kubernetes/base64.ts';
import type { PublicKey } from '../discovery/token-issuer.ts';

/** The claims of a token. */
export type JwtClaims = Readonly<Record<string, unknown>>;

// The primes of the key of clusters without a gateway. It is no secret, so no gateway accepts its tokens.
const p = (3n << 1022n) + 1037n;
const q = (7n << 1021n) + 309n;
const exponent = 65_537n;

/** The public key of clusters without a gateway. */
export const simulatedKey: PublicKey = {
  use: 'sig',
  kty: 'RSA',
  kid: 'simulated',
  alg: 'RS256',
  n: encodeNumber(p * q),
  e: 'AQAB',
};

/** Returns a token without its signature. */
export function unsignedToken(claims: JwtClaims): string {
  const parts = [{ alg: 'RS256', kid: simulatedKey.kid }, claims];
  return parts.map((part) => encodeUrl(utf8ToBytes(JSON.stringify(part)))).join('.');
}

/** Makes a token with the simulated key. It takes a few ms. */
export function signSimulated(claims: JwtClaims): string {
  const text = unsignedToken(claims);
  const digest = paddedDigest(text, 256);
  const [byP = 0n, byQ = 0n] = [p, q].map((prime) => power(digest, inverse(exponent, prime - 1n), prime));
  return `${text}.${encodeNumber(byQ + q * (((byP - byQ + 2n * p) * inverse(q, p)) % p))}`;
}

/** Returns the claims of a token without checking them; undefined for a text that is no token. */
export function claimsIn(token: string): JwtClaims | undefined {
  const [, claims = '', ...rest] = token.split('.');
  try {
    const value: unknown = JSON.parse(decodeBase64Text(fromUrl(claims)));
    return rest.length === 1 && isJsonObject(value) ? value : undefined;
  } catch {
    return undefined;
  }
}

/** Returns whether a key has signed a token. */
export function isSignedBy(token: string, { n, e }: PublicKey): boolean {
  if (typeof n !== 'string' || typeof e !== 'string') return false;
  const end = token.lastIndexOf('.');
  const signature = token.slice(end + 1);
  if (signature.length !== n.length) return false;
  const digest = paddedDigest(token.slice(0, end), Math.floor((n.length * 3) / 4));
  return power(decodeNumber(signature), decodeNumber(e), decodeNumber(n)) === digest;
}

/** EMSA-PKCS1-v1_5 with SHA-256, for a key of so many bytes. */
function paddedDigest(text: string, bytes: number): bigint {
  return BigInt(
    `0x1${'ff'.repeat(bytes - 54)}003031300d060960864801650304020105000420${sha256(utf8ToBytes(text)).toHex()}`,
  );
}

function power(base: bigint, times: bigint, modulus: bigint): bigint {
  const rest = base % modulus;
  let result = 1n;
  for (const bit of times.toString(2)) {
    result = (result * result) % modulus;
    if (bit === '1') result = (result * rest) % modulus;
  }
  return result;
}

function inverse(value: bigint, modulus: bigint): bigint {
  return value === 1n ? 1n : modulus - (inverse(modulus % value, value) * modulus - 1n) / value;
}

function encodeNumber(value: bigint): string {
  return encodeUrl(Uint8Array.fromHex(value.toString(16).padStart(512, '0')));
}

function decodeNumber(text: string): bigint {
  return BigInt(`0x0${decodeBase64(fromUrl(text))?.toHex() ?? ''}`);
}

function encodeUrl(bytes: Uint8Array): string {
  return bytes.toBase64({ alphabet: 'base64url', omitPadding: true });
}

function fromUrl(text: string): string {
  return text
    .replaceAll('-', '+')
    .replaceAll('_', '/')
    .padEnd(Math.ceil(text.length / 4) * 4, '=');
}
