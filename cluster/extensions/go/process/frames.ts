/** What a Go program and its host send each other. `overlay/troupe/` is the other end. */

import { writeBytes } from '../../../../protocol/byte-text.ts';

/** In the order of their numbers, from 1. */
const kinds = [
  'request',
  'response',
  'data',
  'end',
  'close',
  'unused',
  'open',
  'unused',
  'unlisten',
  'accept',
  'lookup',
  'signal',
  'fileChanged',
  'bind',
  'unbind',
  'datagram',
  'connect',
  'serve',
  'option',
  'writable',
] as const;

export interface Frame {
  readonly kind: (typeof kinds)[number];
  /** The number of a stream, which is odd if the program has opened it, or a port. */
  readonly id: number;
  /** A first line and headers, an address, or the name of an error. */
  readonly head?: string | undefined;
  readonly body?: string | Uint8Array;
  /** The size of the program's data, whose body is text. */
  readonly bytes?: number;
}

export function kindOf(number: number): Frame['kind'] {
  return kinds[number - 1] as Frame['kind'];
}

const numbersBytes = 12;

/** Writes the low 32 bits of a whole number, without the checks of `Buffer`'s methods. */
export function writeWord(bytes: Uint8Array, at: number, value: number): void {
  for (let i = 0; i < 4; i++) bytes[at + i] = value >>> (8 * i);
}

/** A small frame is a part of Node's shared buffer, so do not keep it. */
export function encodeFrame({ kind, id, head = '', body = '' }: Frame): Uint8Array {
  const bytes = Buffer.allocUnsafe(numbersBytes + 3 * head.length + (typeof body === 'string' ? 3 : 1) * body.length);
  const headBytes = head === '' ? 0 : bytes.write(head, numbersBytes);
  writeWord(bytes, 0, kinds.indexOf(kind) + 1);
  writeWord(bytes, 4, id);
  writeWord(bytes, 8, headBytes);
  const start = numbersBytes + headBytes;
  if (typeof body === 'string') return bytes.subarray(0, writeBytes(body, bytes, start));
  bytes.set(body, start);
  return bytes.subarray(0, start + body.length);
}

export function formatHead(first: string, headers: Readonly<Record<string, string | readonly string[]>>): string {
  const lines = Object.entries(headers).flatMap(([name, values]) => [values].flat().map((one) => `${name}: ${one}`));
  return [first, ...lines].join('\n');
}

/** Returns the words of the first line, and the headers with names in lower case. */
export function parseHead(head: string): { first: string[]; headers: Record<string, string> } {
  const [first = '', ...lines] = head.split('\n');
  const headers = new Map<string, string>();
  for (const line of lines) {
    const colon = line.indexOf(': ');
    const name = line.slice(0, colon).toLowerCase();
    const value = line.slice(colon + 2);
    headers.set(name, headers.has(name) ? `${headers.get(name)}, ${value}` : value);
  }
  return { first: first.split(' '), headers: Object.fromEntries(headers) };
}
