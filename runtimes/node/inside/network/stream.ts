/** The handle below a connected socket. It is a stream for Node's native code too, so its TLS, HTTP and HTTP/2 run on it. */

import { encodeBytes } from '../../../../protocol/byte-text.ts';
import { handleOver } from '../handle.ts';
import { builtin, errnoOf, type Internal, nativeBinding } from '../internals.ts';
import { afterClose, defer, inContext } from '../loop.ts';
import { deliverRead } from '../native-callbacks.ts';
import type { Receiver, Wire, WireArrival } from './wires.ts';

const { streamBaseState, kBytesWritten, kLastWriteErr, kLastWriteWasAsync } = nativeBinding('stream_wrap');
const { JSStream } = nativeBinding('js_stream');
const { owner_symbol: owner } = builtin('internal/async_hooks').symbols;
/** libuv reads so much at a time. */
const readBytesMax = 65_536;

/** The errors of Linux, by the kernel's names for them. */
const failures: Readonly<Record<string, string>> = {
  refused: 'ECONNREFUSED',
  unreachable: 'EHOSTUNREACH',
  timeout: 'ETIMEDOUT',
  lost: 'ETIMEDOUT',
  'no-port': 'EADDRNOTAVAIL',
};

/** What waits for room in the send buffer. Without bytes it is the end of all data. */
interface Write {
  bytes: Uint8Array | undefined;
  done(status: number): void;
}

export class Stream extends handleOver(JSStream) implements Receiver {
  wire: Wire | undefined;
  /** The TLS that runs on it. */
  above: Internal;
  /** Set while it connects. */
  onOpen: ((status: number, head?: string) => void) | undefined;
  declare readBuffer: (bytes: Uint8Array) => void;
  declare emitEOF: () => void;
  declare finishWrite: (request: Internal, status: number) => void;
  declare finishShutdown: (request: Internal, status: number) => void;
  #arrived: Uint8Array[] = [];
  readonly #writes: Write[] = [];
  #writtenBytes = 0;
  #readBytes = readBytesMax;
  #isReading = false;
  #isReadDue = false;
  #hasEnded = false;
  #hasPeerEnded = false;
  #isBroken = false;
  /** Linux reports an error to one call. */
  #failure: number | undefined;

  attach(wire: Wire): void {
    this.wire = wire;
    wire.receiver = this;
    this.hold();
  }

  override isActive(): boolean {
    return this.onOpen !== undefined || this.#writes.length > 0 || (this.isReferenced && this.#isReading);
  }

  receive({ kind, head, body = '' }: WireArrival): void {
    if (this.isClosed) return;
    const failure = errnoOf(failures[head ?? ''] ?? 'ECONNRESET');
    if (this.onOpen !== undefined) this.onOpen(kind === 'open' ? 0 : failure, head);
    else if (kind === 'writable') this.#flush();
    else {
      if (kind === 'data') this.#arrived.push(typeof body === 'string' ? encodeBytes(body) : body);
      else if (!head) this.#hasPeerEnded = true;
      else {
        this.#failure = failure;
        this.#isBroken = true;
        this.#flush();
      }
      this.#read();
    }
  }

  onreadstart(): number {
    if (this.wire === undefined) return errnoOf('ENOTCONN');
    this.#isReading = true;
    this.#readLater();
    return 0;
  }

  onreadstop(): number {
    this.#isReading = false;
    return 0;
  }

  #readLater(): void {
    if (this.#isReadDue || (this.#arrived.length === 0 && !this.#hasPeerEnded && !this.#isBroken)) return;
    this.#isReadDue = true;
    defer(() => {
      this.#isReadDue = false;
      this.#read();
    });
  }

  #read(): void {
    if (!this.#isReading || this.isClosed) return;
    if (this.#arrived.length > 0) {
      const bytes = this.#takeArrived();
      this.wire?.consume(bytes.length);
      this.#readLater();
      deliverRead(() => this.readBuffer(bytes));
    } else if (this.#failure !== undefined && !this.#hasPeerEnded) {
      this.#isReading = false;
      // A JSStream can report only an orderly end.
      const { ErrnoException } = builtin('internal/errors');
      (this.above ?? this)[owner]?.destroy(new ErrnoException(this.#takeFailure(), 'read'));
    } else if (this.#hasPeerEnded || this.#isBroken) {
      this.#isReading = false;
      this.emitEOF();
    }
  }

  /** With a buffer of the program's own, a read takes no more than fits into that. */
  useUserBuffer(buffer: Uint8Array): void {
    this.#readBytes = buffer.length;
    JSStream.prototype.useUserBuffer.call(this, buffer);
  }

  #takeArrived(): Uint8Array {
    const parts: Uint8Array[] = [];
    for (let room = this.#readBytes; room > 0 && this.#arrived.length > 0;) {
      const part = this.#arrived.shift() as Uint8Array;
      if (part.length > room) this.#arrived.unshift(part.subarray(room));
      parts.push(part.subarray(0, room));
      room -= part.length;
    }
    return parts.length === 1 ? (parts[0] as Uint8Array) : Buffer.concat(parts);
  }

  #takeFailure(): number {
    const failure = this.#failure;
    this.#failure = undefined;
    return failure !== undefined && !this.#hasPeerEnded ? failure : errnoOf('EPIPE');
  }

  get bytesWritten(): number {
    return this.#writtenBytes;
  }

  get writeQueueSize(): number {
    return this.#writes.reduce((sum, { bytes }) => sum + (bytes?.length ?? 0), 0);
  }

  /** As in libuv, a write that fits into the send buffer ends at once. Late releases pass no request, and expect one. */
  writeBuffer(request: Internal, all: Uint8Array): unknown {
    streamBaseState[kLastWriteWasAsync] = 0;
    if (this.wire === undefined || this.isClosed) return errnoOf('EBADF');
    if (this.#isBroken || this.#hasEnded) return this.#takeFailure();
    this.#writtenBytes += all.length;
    const bytes = this.#writes.length > 0 ? all : all.subarray(this.wire.write(all));
    streamBaseState[kBytesWritten] = all.length;
    streamBaseState[kLastWriteWasAsync] = Number(bytes.length > 0);
    if (bytes.length === 0) return 0;
    const waiting = request ?? { writeStatus: null };
    if (kLastWriteErr !== undefined) streamBaseState[kLastWriteErr] = 0;
    this.#writes.push({ bytes, done: inContext((status) => waiting.oncomplete(status)) });
    return request ? 0 : waiting;
  }

  writeUtf8String(request: Internal, text: string): unknown {
    return this.writeBuffer(request, Buffer.from(text));
  }

  writeLatin1String(request: Internal, text: string): unknown {
    return this.writeBuffer(request, Buffer.from(text, 'latin1'));
  }

  writeAsciiString(request: Internal, text: string): unknown {
    return this.writeLatin1String(request, text);
  }

  writeUcs2String(request: Internal, text: string): unknown {
    return this.writeBuffer(request, Buffer.from(text, 'ucs2'));
  }

  /** Unless all chunks are buffers, each is followed by its encoding. */
  writev(request: Internal, chunks: Internal[], areBuffers: boolean): unknown {
    const bytesAt = (chunk: Internal, i: number) =>
      typeof chunk === 'string' ? Buffer.from(chunk, chunks[i + 1]) : chunk;
    const parts = areBuffers ? chunks : chunks.flatMap((chunk, i) => (i % 2 === 0 ? [bytesAt(chunk, i)] : []));
    return this.writeBuffer(request, Buffer.concat(parts));
  }

  /** The writes of TLS and HTTP/2. */
  onwrite(request: Internal, parts: Uint8Array[]): number {
    const bytes = Buffer.concat(parts);
    this.#writtenBytes += bytes.length;
    return this.#enqueue({ bytes, done: (status) => this.finishWrite(request, status) });
  }

  onshutdown(request: Internal): number {
    if (this.wire === undefined || this.#hasEnded) return errnoOf('ENOTCONN');
    this.#hasEnded = true;
    return this.#enqueue({ bytes: undefined, done: (status) => this.finishShutdown(request, status) });
  }

  #enqueue(write: Write): number {
    if (this.wire === undefined) return errnoOf('EBADF');
    if (this.#writes.push(write) === 1) this.#flush();
    return 0;
  }

  #flush(): void {
    for (let write = this.#writes[0]; write !== undefined; write = this.#writes[0]) {
      const { bytes, done } = write;
      let status = 0;
      if (this.isClosed) status = errnoOf('ECANCELED');
      else if (this.#isBroken) status = bytes === undefined ? errnoOf('ENOTCONN') : this.#takeFailure();
      else if (bytes === undefined) this.wire?.send('end');
      else {
        write.bytes = bytes.subarray(this.wire?.write(bytes));
        if (write.bytes.length > 0) return;
      }
      this.#writes.shift();
      if (this.isClosed) afterClose(() => done(status));
      else defer(() => done(status));
    }
  }

  isClosing(): boolean {
    return this.isClosed;
  }

  setBlocking(): number {
    return 0;
  }

  override close(done?: () => void): void {
    if (this.isClosed) return;
    this.isClosed = true;
    this.wire?.send('close');
    const { onOpen } = this;
    if (onOpen !== undefined) afterClose(() => onOpen(errnoOf('ECANCELED')));
    this.#flush();
    super.close(done);
  }
}
