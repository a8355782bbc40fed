/** SPDY/3 headers before their compression: names and values with their lengths. */

import { SpdyError } from './spdy-frames.ts';

export type Headers = Readonly<Record<string, string>>;

/** Largest size of unpacked headers, in bytes. */
export const maxUnpackedBytes = 256 * 1024;

/** Encodes headers before compression. */
export function writeBlock(headers: Headers): Buffer {
  const entries = Object.entries(headers);
  const texts = entries.flatMap(([name, value]) => [name.toLowerCase(), value]);
  return Buffer.concat([numberBytes(entries.length), ...texts.flatMap((text) => withLength(text))]);
}

function withLength(text: string): Buffer[] {
  const bytes = Buffer.from(text, 'utf8');
  return [numberBytes(bytes.length), bytes];
}

function numberBytes(number: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeUInt32BE(number);
  return bytes;
}

/** Decodes decompressed headers, with names in lower case. @throws SpdyError */
export function readBlock(block: Buffer): Headers {
  const headers: Record<string, string> = {};
  let at = 0;
  const number = () => {
    if (at + 4 > block.length) throw new SpdyError('truncated headers');
    at += 4;
    return block.readUInt32BE(at - 4);
  };
  const text = () => {
    const length = number();
    if (at + length > block.length) throw new SpdyError('truncated headers');
    at += length;
    return block.toString('utf8', at - length, at);
  };
  const count = number();
  for (let i = 0; i < count; i++) {
    const name = text().toLowerCase();
    headers[name] = text();
  }
  return headers;
}
