/** The kubelet's gRPC probe as HTTP/2 without TLS (RFC 9113): one call of the health service on a connection of its own. */

import { createRequire } from 'node:module';
import type { ClientLayer, LayerInput, RequestPayload } from '../../actors/programs/built-in-program.ts';
import { decodeBytes, encodeBytes } from '../../protocol/byte-text.ts';
import type { Payload } from '../../protocol/messages/network.ts';
import { FieldReader, numberOf, prefixed } from './byte-fields.ts';

/** What is used of the package hpack.js, which has no types. */
interface Hpack {
  readonly compressor: { create(options: object): { write(fields: object[]): void; read(): Buffer } };
  readonly decompressor: {
    create(options: object): {
      write(block: Buffer): void;
      execute(): void;
      read(): { name: string; value: string } | null;
    };
  };
}

const preface = 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n';
const frames = { data: 0, headers: 1, reset: 3, settings: 4, ping: 6, goAway: 7, continuation: 9 };
const flags = { endStream: 1, ack: 1, endHeaders: 4 };
const frameHeadBytes = 9;
const table = { table: { size: 4096 } };
/** `HealthCheckResponse.ServingStatus` */
const statuses = ['UNKNOWN', 'SERVING', 'NOT_SERVING', 'SERVICE_UNKNOWN'];

const loadHpack = (): Hpack => createRequire(import.meta.url)('hpack.js');

export class GrpcProbe implements ClientLayer {
  readonly request: RequestPayload;
  /** What has arrived of the next frame, of the response's headers and trailers, and of its message. */
  input: Uint8Array = new Uint8Array();
  readonly blocks: Uint8Array[] = [];
  readonly data: Uint8Array[] = [];

  /** The kubelet sends and takes the messages as JSON. */
  constructor(request: RequestPayload) {
    this.request = request;
  }

  /** Returns the call, in place of its request in HTTP/1. */
  wrap(): string {
    const { path, host, content = '{}' } = this.request;
    const headers = {
      ':method': 'POST',
      ':scheme': 'http',
      ':path': path,
      ':authority': host,
      'content-type': 'application/grpc',
      te: 'trailers',
    };
    const compressor = loadHpack().compressor.create(table);
    compressor.write(Object.entries(headers).map(([name, value]) => ({ name, value })));
    const service = Buffer.from(JSON.parse(content).service ?? '');
    const length = service.length < 128 ? [service.length] : [128 + (service.length % 128), service.length >> 7];
    const message = Buffer.concat([Buffer.of(0), prefixed(4, Buffer.of(0x0a, ...length), service)]);
    return (
      preface +
      frameOf(frames.settings, 0, 0) +
      frameOf(frames.headers, flags.endHeaders, 1, compressor.read()) +
      frameOf(frames.data, flags.endStream, 1, message)
    );
  }

  unwrap(written: string): LayerInput {
    this.input = Buffer.concat([this.input, encodeBytes(written)]);
    if (written.startsWith('HTTP/1'))
      return { text: '', answer: failure('error reading server preface: http2: frame too large') };
    let reply = '';
    while (this.input.length >= frameHeadBytes) {
      const fields = new FieldReader(this.input);
      const length = fields.number(3);
      if (this.input.length < frameHeadBytes + length) break;
      const type = fields.number(1);
      const set = fields.number(1);
      fields.take(4);
      const content = fields.take(length);
      this.input = fields.rest;
      if (type === frames.settings && !(set & flags.ack)) reply += frameOf(type, flags.ack, 0);
      else if (type === frames.ping && !(set & flags.ack)) reply += frameOf(type, flags.ack, 0, content);
      else if (type === frames.reset) return { text: '', reply, answer: failure('stream terminated by RST_STREAM') };
      else if (type === frames.data) this.data.push(content);
      else if (type === frames.headers || type === frames.continuation) this.blocks.push(content);
      if (type <= frames.headers && set & flags.endStream) return { text: '', reply, answer: responseOf(this) };
    }
    return { text: '', reply };
  }

  close(): string {
    return frameOf(frames.goAway, 0, 0, Buffer.alloc(8));
  }
}

function frameOf(type: number, set: number, stream: number, content: Uint8Array = Buffer.alloc(0)): string {
  return decodeBytes(Buffer.concat([numberOf(3, content.length), Buffer.of(type, set), numberOf(4, stream), content]));
}

function failure(message: string): Payload {
  return { kind: 'reset', reason: 'refused', message };
}

function responseOf({ blocks, data }: GrpcProbe): Payload {
  const decompressor = loadHpack().decompressor.create(table);
  const fields = new Map<string, string>();
  try {
    decompressor.write(Buffer.concat(blocks));
    decompressor.execute();
  } catch {
    return failure('connection error: COMPRESSION_ERROR');
  }
  for (let field = decompressor.read(); field !== null; field = decompressor.read())
    fields.set(field.name, field.value);
  const { ':status': status, ...headers } = Object.fromEntries(fields);
  // After five bytes of framing, the message has one field, which is left out if it is 0.
  const content = JSON.stringify({ status: statuses[Buffer.concat(data)[6] ?? 0] ?? 'UNKNOWN' });
  return { kind: 'response', status: Number(status), bytes: content.length, headers, content };
}
