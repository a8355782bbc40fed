/** The server side of a SPDY/3.1 connection over any duplex stream. The client opens its streams. */

import type { Duplex } from 'node:stream';
import { readFrames, type SpdyFrame, type UnreadBytes, writeFrame } from '../../protocol/rest/connect/spdy-frames.ts';
import type { Headers } from '../../protocol/rest/connect/spdy-headers.ts';
import { HeaderPacker, HeaderUnpacker } from './headers.ts';

/** A stream that the client has opened. */
export interface SpdyStream {
  readonly id: number;
  readonly headers: Headers;
  /** Called with each chunk of data. */
  onBytes: ((bytes: Buffer) => void) | undefined;
  onEnd: (() => void) | undefined;
  /** Called when the client resets the stream, or the connection is lost. */
  onReset: (() => void) | undefined;
  write(bytes: Uint8Array | string): void;
  /** Ends the stream on this side. */
  end(): void;
  /** Resets the stream. */
  reset(): void;
}

/** The status of a reset stream (`CANCEL`). */
const cancelled = 5;
const goAwayOk = 0;

/** A SPDY connection. `head` has the bytes that arrived with the upgrade request. */
export class SpdyConnection {
  /** Called with each new stream, after the reply to it. */
  onStream: ((stream: SpdyStream) => void) | undefined;
  /** Called once when the connection is closed. */
  onClose: (() => void) | undefined;
  readonly #socket: Duplex;
  readonly #unread: UnreadBytes = { pieces: [], missing: 0 };
  readonly #unpacker = new HeaderUnpacker();
  readonly #packer = new HeaderPacker();
  readonly #streams = new Map<number, Stream>();
  #lastStreamId = 0;
  /** Frames are handled one after the other, since headers must be unpacked in order. */
  #work: Promise<void> = Promise.resolve();
  #isClosed = false;

  constructor(socket: Duplex, head?: Uint8Array) {
    this.#socket = socket;
    if (head !== undefined && head.length > 0) this.#handleBytes(head);
    socket.on('data', (bytes: Buffer) => this.#handleBytes(bytes));
    socket.on('end', () => this.close());
    socket.on('error', () => this.close());
    socket.on('close', () => this.close());
  }

  /** Closes the connection after everything was sent. */
  close(): void {
    if (this.#isClosed) return;
    this.#send({ kind: 'go-away', lastStream: this.#lastStreamId, status: goAwayOk });
    this.#isClosed = true;
    this.#socket.end();
    for (const stream of [...this.#streams.values()]) stream.onReset?.();
    this.#streams.clear();
    this.#unpacker.close();
    this.#packer.close();
    this.onClose?.();
  }

  #handleBytes(bytes: Uint8Array): void {
    let frames: SpdyFrame[];
    try {
      frames = readFrames(this.#unread, bytes);
    } catch {
      this.close();
      return;
    }
    for (const frame of frames) {
      this.#work = this.#work.then(() => this.#handleFrame(frame)).catch(() => this.close());
    }
  }

  async #handleFrame(frame: SpdyFrame): Promise<void> {
    if (this.#isClosed) return;
    switch (frame.kind) {
      case 'syn-stream':
        await this.#handleSynStream(frame);
        break;
      case 'headers':
        await this.#unpacker.unpack(frame.headers);
        break;
      case 'data':
        this.#handleData(frame);
        break;
      case 'rst-stream':
        this.#streams.get(frame.stream)?.onReset?.();
        this.#streams.delete(frame.stream);
        break;
      case 'ping':
        this.#send(frame);
        break;
      case 'go-away':
        break;
      default: // SETTINGS and WINDOW_UPDATE are ignored: Kubernetes's SPDY clients do not wait for them.
    }
  }

  async #handleSynStream(frame: Extract<SpdyFrame, { kind: 'syn-stream' }>): Promise<void> {
    const headers = await this.#unpacker.unpack(frame.headers);
    const packed = await this.#packer.pack({});
    const id = frame.stream;
    this.#lastStreamId = id;
    this.#send({ kind: 'syn-reply', stream: id, isLast: false, headers: packed });
    const stream = new Stream(id, headers, (sent) => this.#sendFor(sent));
    this.#streams.set(id, stream);
    this.onStream?.(stream);
    if (frame.isLast) stream.finishReading();
  }

  #handleData(frame: Extract<SpdyFrame, { kind: 'data' }>): void {
    const stream = this.#streams.get(frame.stream);
    if (stream === undefined) {
      this.#send({ kind: 'rst-stream', stream: frame.stream, status: 2 });
      return;
    }
    if (frame.bytes.length > 0) stream.take(frame.bytes);
    if (frame.isLast) stream.finishReading();
    if (stream.isOver) this.#streams.delete(frame.stream);
  }

  #sendFor(frame: SpdyFrame): void {
    this.#send(frame);
    if (frame.kind === 'rst-stream') this.#streams.delete(frame.stream);
    if (frame.kind === 'data' && this.#streams.get(frame.stream)?.isOver) this.#streams.delete(frame.stream);
  }

  #send(frame: SpdyFrame): void {
    if (!this.#isClosed && this.#socket.writable) this.#socket.write(writeFrame(frame));
  }
}

/** Largest data frame that is sent, in bytes. */
const chunkBytes = 32 * 1024;

class Stream implements SpdyStream {
  readonly id: number;
  readonly headers: Headers;
  onReset: (() => void) | undefined;
  readonly #send: (frame: SpdyFrame) => void;
  #onBytes: ((bytes: Buffer) => void) | undefined;
  #onEnd: (() => void) | undefined;
  /** Data that arrived before a handler was set. */
  #early: Buffer[] = [];
  #isRead = false;
  #isWritten = false;

  constructor(id: number, headers: Headers, send: (frame: SpdyFrame) => void) {
    this.id = id;
    this.headers = headers;
    this.#send = send;
  }

  get isOver(): boolean {
    return this.#isRead && this.#isWritten;
  }

  set onBytes(handler: ((bytes: Buffer) => void) | undefined) {
    this.#onBytes = handler;
    if (handler !== undefined) for (const bytes of this.#early.splice(0)) handler(bytes);
  }

  set onEnd(handler: (() => void) | undefined) {
    this.#onEnd = handler;
    if (this.#isRead) handler?.();
  }

  take(bytes: Buffer): void {
    if (this.#onBytes === undefined) this.#early.push(bytes);
    else this.#onBytes(bytes);
  }

  finishReading(): void {
    if (this.#isRead) return;
    this.#isRead = true;
    this.#onEnd?.();
  }

  write(data: Uint8Array | string): void {
    if (this.#isWritten) return;
    const all = Buffer.from(data as Uint8Array);
    for (let at = 0; at < all.length; at += chunkBytes) {
      const bytes = all.subarray(at, at + chunkBytes);
      this.#send({ kind: 'data', stream: this.id, isLast: false, bytes });
    }
  }

  end(): void {
    if (this.#isWritten) return;
    this.#isWritten = true;
    this.#send({ kind: 'data', stream: this.id, isLast: true, bytes: Buffer.alloc(0) });
  }

  reset(): void {
    this.#isWritten = true;
    this.#isRead = true;
    this.#send({ kind: 'rst-stream', stream: this.id, status: cancelled });
  }
}
