/** Shows the bodies of HTTP/2 as bytes. Its other frames are left out, since headers can have passwords in plain text. */

import type { ByteStream } from '../byte-stream.ts';
import type { ValueWords } from '../value-words.ts';
import type { DecodedRequest, ProtocolDecoder } from './decoder.ts';

const preface = 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n';
const frameHeadBytes = 9;
const dataFrame = 0;

export const http2: ProtocolDecoder = {
  protocol: 'bytes',
  decode({ client, server, words }) {
    if (client.text(0, preface.length) !== preface) return undefined;
    const sent = bodiesOf(client, preface.length, words).map((request) => ({ request, expectsAnswer: false }));
    const received = bodiesOf(server, 0, words).map((body) => ({
      answer: { ...body, isError: false },
      expectsAnswer: false,
    }));
    return { calls: [...sent, ...received], clientEnd: client.length, serverEnd: server.length };
  },
};

/** A frame begins with three bytes for its length, and one for its type. */
function bodiesOf(stream: ByteStream, offset: number, words: ValueWords): readonly DecodedRequest[] {
  const view = new DataView(stream.bytes.buffer, stream.bytes.byteOffset, stream.length);
  const bodies: DecodedRequest[] = [];
  for (let at = offset; at + frameHeadBytes <= stream.length;) {
    const start = at + frameHeadBytes;
    const end = Math.min(start + (view.getUint32(at) >>> 8), stream.length);
    if (view.getUint8(at + 3) === dataFrame && end > start)
      bodies.push({ start, end, text: `HTTP/2 data ${words.text(stream.text(start, end))}` });
    at = end;
  }
  return bodies;
}
