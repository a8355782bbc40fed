/** The server's side of a session over SPDY/3.1, with its state as plain data. */

import { constants, inflateSync } from 'node:zlib';
import { agreedSpdyProtocol, spdyExecProtocols } from '../../protocol/rest/connect/exec-protocols.ts';
import { headerDictionary } from '../../protocol/rest/connect/spdy-dictionary.ts';
import { readFrames, type UnreadBytes, writeFrame } from '../../protocol/rest/connect/spdy-frames.ts';
import { maxUnpackedBytes, readBlock } from '../../protocol/rest/connect/spdy-headers.ts';
import type { HttpRequest } from '../../protocol/rest/http.ts';
import type { ClientData } from './web-socket-wire.ts';

export interface SpdyWire {
  readonly is: 'spdy';
  readonly protocol: string;
  readonly unread: UnreadBytes;
  /** The IDs of the client's streams, by their types. */
  readonly streams: Map<string, number>;
  /** All compressed headers so far, and their length after decompression. Each block depends on the earlier ones. */
  packed: Uint8Array;
  unpackedLength: number;
}

/** Returns a new connection, and the headers that switch to it. @throws KubeletError 403 */
export function acceptSpdy(request: HttpRequest): { wire: SpdyWire; headers: Record<string, string> } {
  const protocol = agreedSpdyProtocol(request, spdyExecProtocols);
  const unread = { pieces: [], missing: 0 };
  return {
    wire: { is: 'spdy', protocol, unread, streams: new Map(), packed: new Uint8Array(), unpackedLength: 0 },
    headers: { connection: 'Upgrade', upgrade: 'SPDY/3.1', 'x-stream-protocol-version': protocol },
  };
}

/** The start of a zlib stream without a dictionary. */
const zlibHeader = [0x78, 0x01];
/** No headers, as an uncompressed block of four zeros, and the empty block that flushes it (RFC 1951 §3.2.4). */
const noHeaders = [0, 4, 0, 0xfb, 0xff, 0, 0, 0, 0, 0, 0, 0, 0xff, 0xff];

/** Reads bytes of the client. @throws for what is not SPDY */
export function readSpdy(wire: SpdyWire, bytes: Uint8Array): ClientData {
  const data: ClientData = { replies: [], typed: [], isInputOver: false, isClosed: false };
  for (const frame of readFrames(wire.unread, bytes)) {
    if (frame.kind === 'ping') data.replies.push(writeFrame(frame));
    else if (frame.kind === 'headers') unpack(wire, frame.headers);
    else if (frame.kind === 'syn-stream') {
      const headers = Buffer.from(wire.streams.size === 0 ? [...zlibHeader, ...noHeaders] : noHeaders);
      wire.streams.set(unpack(wire, frame.headers).streamtype ?? '', frame.stream);
      data.replies.push(writeFrame({ kind: 'syn-reply', stream: frame.stream, isLast: false, headers }));
    } else if ('stream' in frame && frame.stream === wire.streams.get('stdin')) {
      if (frame.kind === 'data') data.typed.push(frame.bytes);
      data.isInputOver ||= frame.kind === 'rst-stream' || (frame.kind === 'data' && frame.isLast);
    }
  }
  return data;
}

/** Decompresses the next headers. A session has at most five, so all of them are decompressed again. */
function unpack(wire: SpdyWire, packed: Uint8Array) {
  wire.packed = Buffer.concat([wire.packed, packed]);
  const options = {
    dictionary: headerDictionary,
    finishFlush: constants.Z_SYNC_FLUSH,
    maxOutputLength: maxUnpackedBytes,
  };
  const block = inflateSync(wire.packed, options).subarray(wire.unpackedLength);
  wire.unpackedLength += block.length;
  return readBlock(block);
}

/** Largest data frame that is sent, in bytes. */
const chunkBytes = 32 * 1024;

/** Returns the frames with some data of a stream. */
export function writeSpdy({ streams }: SpdyWire, type: string, data: Uint8Array): Uint8Array {
  const stream = streams.get(type) ?? 0;
  const all = Buffer.from(data);
  const frames: Uint8Array[] = [];
  for (let at = 0; at < all.length; at += chunkBytes)
    frames.push(writeFrame({ kind: 'data', stream, isLast: false, bytes: all.subarray(at, at + chunkBytes) }));
  return Buffer.concat(frames);
}

/** Returns the frames that end a session, with a text for its error stream. */
export function endSpdy(wire: SpdyWire, text: string): Uint8Array {
  const ids = [...wire.streams.values()];
  return Buffer.concat([
    writeSpdy(wire, 'error', Buffer.from(text)),
    ...ids.map((stream) => writeFrame({ kind: 'data', stream, isLast: true, bytes: Buffer.alloc(0) })),
    writeFrame({ kind: 'go-away', lastStream: Math.max(...ids), status: 0 }),
  ]);
}
