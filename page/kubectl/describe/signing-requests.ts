/** CertificateSigningRequests, in the words of `kubectl describe`. */

import type * as certificates from '../../../protocol/api-types/certificates-v1.ts';
import { decodeBase64 } from '../../../protocol/kubernetes/base64.ts';
import { parsePem, readRequestSubject } from '../../../protocol/kubernetes/kinds/certificates/der.ts';
import { humanDuration } from '../../../protocol/kubernetes/tables/age.ts';
import { formatLabels } from '../../../protocol/kubernetes/tables/labels.ts';
import type { StoredObject } from '../../../protocol/objects.ts';
import { line, lineIf, timeText } from './lines.ts';

export type SigningRequest = StoredObject<certificates.CertificateSigningRequest>;

/** The parts of a subject, by the last number of the attribute's identifier. */
const subjectParts: readonly [number, string][] = [
  [10, 'Organization'],
  [11, 'Organizational Unit'],
  [6, 'Country'],
  [7, 'Locality'],
  [8, 'Province'],
  [9, 'StreetAddress'],
  [17, 'PostalCode'],
];

/** Describes a CertificateSigningRequest and the subject that it asks for. */
export function describeSigningRequest({ metadata, spec, status }: SigningRequest): string {
  const { expirationSeconds, request = '' } = spec;
  const pem = new TextDecoder().decode(decodeBase64(request));
  const bytes = parsePem(pem)?.[0]?.bytes ?? new Uint8Array();
  const subject = readRequestSubject(bytes) ?? new Map<number, string[]>();
  const parts = subjectParts.filter(([id]) => subject.has(id));
  return [
    line('Name', metadata.name),
    line('Labels', formatLabels(metadata.labels)),
    line('Annotations', formatLabels(metadata.annotations)),
    line('CreationTimestamp', timeText(metadata.creationTimestamp)),
    line('Requesting User', spec.username),
    lineIf('Signer', spec.signerName),
    lineIf('Requested Duration', expirationSeconds && humanDuration(expirationSeconds * 1000)),
    line('Status', signingText(status)),
    'Subject:\n',
    line('\tCommon Name', subject.get(3)?.[0]),
    line('\tSerial Number', subject.get(5)?.[0]),
    ...parts.map(([id, title]) => line(`\t${title}`, subject.get(id)?.join('\n\t\t'))),
    alternativeLines(alternativeNames(bytes)),
  ].join('');
}

function signingText({ conditions = [], certificate }: certificates.CertificateSigningRequestStatus = {}): string {
  const has = (name: string) => conditions.some(({ type }) => type === name);
  const decision = has('Denied') ? 'Denied' : has('Approved') ? 'Approved' : 'Pending';
  return `${decision}${has('Failed') ? ',Failed' : ''}${certificate ? ',Issued' : ''}`;
}

/** The kinds of alternative names by their tags (RFC 5280 §4.2.1.6), in the order in which they are shown. */
const alternativeKinds: readonly [number, string][] = [
  [0x82, 'DNS Names'],
  [0x81, 'Email Addresses'],
  [0x86, 'URIs'],
  [0x87, 'IP Addresses'],
];

function alternativeLines(names: ReadonlyMap<number, readonly string[]>): string {
  const kinds = alternativeKinds.filter(([tag]) => names.has(tag));
  if (kinds.length === 0) return '';
  const lines = kinds.map(([tag, title]) => line(`\t${title}`, names.get(tag)?.join('\n\t\t')));
  return `Subject Alternative Names:\n${lines.join('')}`;
}

/** The identifier of the extension with the alternative names, 2.5.29.17, as it stands in DER. */
const extensionId = '6,3,85,29,17,';
const sequence = 0x30;
const octets = 0x04;

/** Returns the alternative names of a certificate request by their tags. */
function alternativeNames(bytes: Uint8Array): ReadonlyMap<number, readonly string[]> {
  const before = `,${bytes.join()},`.split(`,${extensionId}`);
  const names = new Map<number, string[]>();
  if (before.length < 2) return names;
  const from = before[0]!.split(',').length - 1 + extensionId.split(',').length - 1;
  // A flag may stand between the identifier and the value.
  const value = valuesIn(bytes.subarray(from)).find(({ tag }) => tag === octets);
  const list = valuesIn(value?.content ?? new Uint8Array()).find(({ tag }) => tag === sequence);
  for (const { tag, content } of valuesIn(list?.content ?? new Uint8Array())) {
    const text = tag === 0x87 ? addressText(content) : new TextDecoder().decode(content);
    names.set(tag, [...(names.get(tag) ?? []), text]);
  }
  return names;
}

/** Reads DER values that follow each other, up to one that is not complete. */
function valuesIn(bytes: Uint8Array): { tag: number; content: Uint8Array }[] {
  const [tag, first] = bytes;
  if (tag === undefined || first === undefined) return [];
  const more = first < 0x80 ? 0 : first & 0x7f;
  const length = more === 0 ? first : bytes.subarray(2, 2 + more).reduce((sum, byte) => sum * 256 + byte, 0);
  const end = 2 + more + length;
  return end > bytes.length ? [] : [{ tag, content: bytes.subarray(2 + more, end) }, ...valuesIn(bytes.subarray(end))];
}

function addressText(bytes: Uint8Array): string {
  if (bytes.length === 4) return bytes.join('.');
  const parts = Array.from({ length: 8 }, (_, i) => ((bytes[2 * i]! << 8) | bytes[2 * i + 1]!).toString(16));
  return new URL(`http://[${parts.join(':')}]`).hostname.slice(1, -1);
}
