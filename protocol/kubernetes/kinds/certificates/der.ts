/**
 * A minimal reader of PEM and DER. It recognizes certificates and certificate requests and reads their subject, but
 * verifies nothing.
 */

import { decodeBase64 } from '../../base64.ts';

/** One block of PEM. */
export interface PemBlock {
  readonly label: string;
  readonly hasHeaders: boolean;
  readonly bytes: Uint8Array;
}

/** One DER value: its tag and the position of its content. */
interface DerValue {
  readonly tag: number;
  readonly bytes: Uint8Array;
}

const sequence = 0x30;
const set = 0x31;
const integer = 0x02;
const bitString = 0x03;
const objectId = 0x06;

/** Returns the blocks of a PEM text, or undefined if there is anything else between or after them. */
export function parsePem(text: string): PemBlock[] | undefined {
  const blocks: PemBlock[] = [];
  const pattern = /-----BEGIN ([^\n-]*)-----\r?\n((?:[^\n:]+:[^\n]*\n)*\n?)([A-Za-z0-9+/=\s]*?)-----END \1-----\s*/y;
  pattern.lastIndex = text.search(/\S/) < 0 ? text.length : text.search(/\S/);
  while (pattern.lastIndex < text.length) {
    const found = pattern.exec(text);
    const bytes = found === null ? undefined : decodeBase64((found[3] ?? '').replace(/\s/g, ''));
    if (found === null || bytes === undefined) return undefined;
    blocks.push({ label: found[1] ?? '', hasHeaders: (found[2] ?? '').trim() !== '', bytes });
  }
  return blocks;
}

/** Returns whether bytes have the form of a certificate (RFC 5280 §4.1). */
export function isCertificate(bytes: Uint8Array): boolean {
  return signedBody(bytes) !== undefined;
}

/**
 * The subject of a certificate request, by the last number of the attribute's identifier: 3 is the common name, 10 the
 * organization.
 */
export type SubjectNames = ReadonlyMap<number, readonly string[]>;

/** Returns the subject of a certificate request (RFC 2986 §4.1), or undefined if the bytes are not a request. */
export function readRequestSubject(bytes: Uint8Array): SubjectNames | undefined {
  const [version, subject, key, attributes] = signedBody(bytes) ?? [];
  if (version?.tag !== integer || subject?.tag !== sequence || key?.tag !== sequence) return undefined;
  if (attributes !== undefined && attributes.tag !== 0xa0) return undefined;
  return readNames(subject.bytes);
}

/**
 * Returns the parts of the signed body, if the bytes have the form SEQUENCE { SEQUENCE, SEQUENCE algorithm, BIT STRING
 * }.
 */
function signedBody(bytes: Uint8Array): DerValue[] | undefined {
  const [outer, ...beyond] = readAll(bytes) ?? [];
  if (outer?.tag !== sequence || beyond.length > 0) return undefined;
  const parts = readAll(outer.bytes) ?? [];
  const isSigned = parts.length === 3 && parts.map(({ tag }) => tag).join() === [sequence, sequence, bitString].join();
  return isSigned && parts[0] !== undefined ? readAll(parts[0].bytes) : undefined;
}

function readNames(bytes: Uint8Array): SubjectNames | undefined {
  const names = new Map<number, string[]>();
  for (const group of readAll(bytes) ?? []) {
    for (const pair of group.tag === set ? (readAll(group.bytes) ?? []) : []) {
      const [id, value] = readAll(pair.bytes) ?? [];
      if (id?.tag !== objectId || value === undefined) return undefined;
      // The attributes of names have the identifiers 2.5.4.n.
      if (id.bytes.length !== 3 || id.bytes[0] !== 0x55 || id.bytes[1] !== 0x04) continue;
      const number = id.bytes[2] ?? 0;
      names.set(number, [...(names.get(number) ?? []), new TextDecoder().decode(value.bytes)]);
    }
  }
  return names;
}

function readAll(bytes: Uint8Array): DerValue[] | undefined {
  const values: DerValue[] = [];
  for (let at = 0; at < bytes.length;) {
    const tag = bytes[at] ?? 0;
    const first = bytes[at + 1];
    if (first === undefined) return undefined;
    const more = first < 0x80 ? 0 : first & 0x7f;
    if (first === 0x80 || more > 4) return undefined;
    let length = more === 0 ? first : 0;
    for (let i = 0; i < more; i++) length = length * 256 + (bytes[at + 2 + i] ?? 0);
    const start = at + 2 + more;
    if (start + length > bytes.length) return undefined;
    values.push({ tag, bytes: bytes.subarray(start, start + length) });
    at = start + length;
  }
  return values;
}
