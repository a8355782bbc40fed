/** The server's side of a session over a WebSocket (RFC 6455), with its state as plain data. */

import { createHash } from 'node:crypto';
import { agreedChannelProtocol, channels, execProtocols } from '../../protocol/rest/connect/exec-protocols.ts';
import type { HttpRequest } from '../../protocol/rest/http.ts';

export interface WebSocketWire {
  readonly is: 'websocket';
  readonly protocol: string;
  /** The beginning of a frame, and the frames of a message that is not complete. */
  unread: Uint8Array;
  fragments: Uint8Array[];
}

/** What some bytes of a client mean. */
export interface ClientData {
  /** What the protocol answers at once. */
  readonly replies: Uint8Array[];
  /** Input for the command. */
  readonly typed: Uint8Array[];
  isInputOver: boolean;
  isClosed: boolean;
}

const opcodes = { binary: 2, close: 8, ping: 9, pong: 10 } as const;
/** Clients outside of browsers have no use for base64. */
const binaryProtocols = execProtocols.filter((protocol) => !protocol.includes('base64'));

/** Returns a new WebSocket, and the headers that switch to it. @throws KubeletError 400 */
export function acceptWebSocket(request: HttpRequest): { wire: WebSocketWire; headers: Record<string, string> } {
  const protocol = agreedChannelProtocol(request, binaryProtocols);
  const key = `${request.headers['sec-websocket-key']}258EAFA5-E914-47DA-95CA-C5AB0DC85B11`;
  return {
    wire: { is: 'websocket', protocol, unread: new Uint8Array(), fragments: [] },
    headers: {
      connection: 'Upgrade',
      upgrade: 'websocket',
      'sec-websocket-accept': createHash('sha1').update(key).digest('base64'),
      ...(protocol !== '' && { 'sec-websocket-protocol': protocol }),
    },
  };
}

/** Reads bytes of the client. */
export function readWebSocket(wire: WebSocketWire, bytes: Uint8Array): ClientData {
  const data: ClientData = { replies: [], typed: [], isInputOver: false, isClosed: false };
  let rest: Buffer = Buffer.concat([wire.unread, bytes]);
  for (let frame = firstFrame(rest); frame !== undefined; frame = firstFrame(rest)) {
    const { opcode, isLast, payload } = frame;
    rest = rest.subarray(frame.length);
    if (opcode === opcodes.ping) data.replies.push(writeFrame(opcodes.pong, payload));
    if (opcode === opcodes.close) data.replies.push(writeFrame(opcodes.close, payload));
    data.isClosed ||= opcode === opcodes.close;
    if (opcode >= opcodes.close) continue;
    wire.fragments.push(payload);
    if (!isLast) continue;
    const message = Buffer.concat(wire.fragments.splice(0));
    if (message[0] === channels.stdin) data.typed.push(message.subarray(1));
    data.isInputOver ||= message[0] === channels.close && message[1] === channels.stdin;
  }
  wire.unread = rest;
  return data;
}

/** Returns the first frame, if it is complete. Those of clients are masked. */
function firstFrame(bytes: Buffer) {
  const [first = 0, second = 0] = bytes;
  const short = second & 0x7f;
  const maskAt = short < 126 ? 2 : short === 126 ? 4 : 10;
  const start = maskAt + 4;
  if (bytes.length < start) return undefined;
  const length = start + (short < 126 ? short : short === 126 ? bytes.readUInt16BE(2) : bytes.readUIntBE(4, 6));
  if (bytes.length < length) return undefined;
  const payload = bytes.subarray(start, length).map((byte, i) => byte ^ (bytes[maskAt + (i % 4)] as number));
  return { opcode: first & 0x0f, isLast: first >= 0x80, payload, length };
}

function writeFrame(opcode: number, payload: Uint8Array): Uint8Array {
  const { length } = payload;
  const head = Buffer.alloc(length < 126 ? 2 : length < 0x1_0000 ? 4 : 10);
  head[0] = 0x80 | opcode;
  head[1] = head.length === 2 ? length : head.length === 4 ? 126 : 127;
  if (head.length === 4) head.writeUInt16BE(length, 2);
  else if (head.length === 10) head.writeUIntBE(length, 4, 6);
  return Buffer.concat([head, payload]);
}

/** Returns the message with some data of a channel. */
export function writeWebSocket(channel: keyof typeof channels, data: Uint8Array): Uint8Array {
  return writeFrame(opcodes.binary, Buffer.concat([Uint8Array.of(channels[channel]), data]));
}

/** Returns the frames that end a session, with a text for its error channel. The code 1000 is a normal closure. */
export function endWebSocket(text: string): Uint8Array {
  const closing = writeFrame(opcodes.close, Uint8Array.of(1000 >> 8, 1000 & 0xff));
  return text === '' ? closing : Buffer.concat([writeWebSocket('error', Buffer.from(text)), closing]);
}
