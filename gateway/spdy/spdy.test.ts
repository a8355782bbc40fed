import { Duplex } from 'node:stream';
import { isDeepStrictEqual } from 'node:util';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { headerDictionary } from '../../protocol/rest/connect/spdy-dictionary.ts';
import { readFrames, type SpdyFrame, writeFrame } from '../../protocol/rest/connect/spdy-frames.ts';
import { readBlock, writeBlock } from '../../protocol/rest/connect/spdy-headers.ts';
import { SpdyConnection, type SpdyStream } from './connection.ts';
import { HeaderPacker, HeaderUnpacker } from './headers.ts';

const stream = fc.integer({ min: 1, max: 0x7fff_ffff });
const word = fc.integer({ min: 0, max: 0xffff_ffff });
const bytes = fc.uint8Array({ maxLength: 300 }).map((array) => Buffer.from(array));
const frame: fc.Arbitrary<SpdyFrame> = fc.oneof(
  fc.record({ kind: fc.constant('data' as const), stream, isLast: fc.boolean(), bytes }),
  fc.record({
    kind: fc.constantFrom('syn-stream' as const, 'syn-reply' as const, 'headers' as const),
    stream,
    isLast: fc.boolean(),
    headers: bytes,
  }),
  fc.record({ kind: fc.constant('rst-stream' as const), stream, status: word }),
  fc.record({ kind: fc.constant('ping' as const), id: word }),
  fc.record({ kind: fc.constant('go-away' as const), lastStream: stream, status: word }),
  fc.record({ kind: fc.constant('window-update' as const), stream, delta: stream }),
  fc.record({
    kind: fc.constant('settings' as const),
    entries: fc.array(fc.record({ id: fc.integer({ min: 0, max: 0xff_ffff }), value: word }), { maxLength: 5 }),
  }),
);
const headers = fc.dictionary(fc.stringMatching(/^[a-z-]{1,12}$/), fc.string({ maxLength: 40 }), { maxKeys: 8 });

describe('frames', () => {
  test('are decoded as they were encoded, however the bytes are split', async () => {
    await fc.assert(
      fc.property(fc.array(frame, { maxLength: 8 }), fc.integer({ min: 1, max: 50 }), (frames, size) => {
        const all = Buffer.concat(frames.map(writeFrame));
        const unread = { pieces: [], missing: 0 };
        const read: SpdyFrame[] = [];
        for (let at = 0; at < all.length; at += size) read.push(...readFrames(unread, all.subarray(at, at + size)));
        expect(read).toEqual(frames);
      }),
    );
  });

  test('are put together in a time that grows with their length', () => {
    // Regression: all bytes of a frame were copied for each piece that arrived.
    const large: SpdyFrame = { kind: 'data', stream: 1, isLast: true, bytes: Buffer.alloc(1024 * 1024, 'x') };
    const all = writeFrame(large);
    const unread = { pieces: [], missing: 0 };
    const read: SpdyFrame[] = [];
    for (let at = 0; at < all.length; at += 8) read.push(...readFrames(unread, all.subarray(at, at + 8)));
    // Vitest compares a million bytes one by one.
    expect(isDeepStrictEqual(read, [large])).toBe(true);
  });

  test('are refused if they are invalid, with no other error than a SpdyError', async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 200 }), (noise) => {
        try {
          readFrames({ pieces: [], missing: 0 }, noise);
        } catch (error) {
          expect((error as Error).constructor.name).toBe('SpdyError');
        }
      }),
    );
  });
});

describe('headers', () => {
  test('survive compression over a whole connection', async () => {
    await fc.assert(
      fc.property(fc.array(headers, { maxLength: 5 }), async (blocks) => {
        const packer = new HeaderPacker();
        const unpacker = new HeaderUnpacker();
        for (const block of blocks) expect(await unpacker.unpack(await packer.pack(block))).toEqual(block);
        packer.close();
        unpacker.close();
      }),
      { numRuns: 30 },
    );
  });

  test('may be large, and are refused if they are too large', async () => {
    // Regression: with more than 16 KiB, the connection waited forever.
    const packer = new HeaderPacker();
    const unpacker = new HeaderUnpacker();
    for (const length of [100_000, 10, 200_000]) {
      const large = { name: 'x'.repeat(length) };
      expect(await unpacker.unpack(await packer.pack(large))).toEqual(large);
    }
    await expect(unpacker.unpack(await packer.pack({ name: 'x'.repeat(300_000) }))).rejects.toThrow(/too large/);
    packer.close();
  });

  test('are refused if they are truncated or invalid', async () => {
    const block = writeBlock({ name: 'value' });
    expect(() => readBlock(block.subarray(0, block.length - 1))).toThrow(/truncated/);
    await expect(new HeaderUnpacker().unpack(Buffer.from('noise'))).rejects.toThrow(/cannot be unpacked/);
  });

  test('use the dictionary of SPDY/3, whose checksum every peer compares', () => {
    let a = 1;
    let b = 0;
    for (const byte of headerDictionary) {
      a = (a + byte) % 65_521;
      b = (b + a) % 65_521;
    }
    expect(((b * 65_536 + a) >>> 0).toString(16)).toBe('e3c6a7c2');
  });
});

/** The client's side of a connection. */
class Peer {
  readonly sent: SpdyFrame[] = [];
  readonly connection: SpdyConnection;
  readonly packer = new HeaderPacker();
  readonly #socket: Duplex;

  constructor() {
    const unread = { pieces: [], missing: 0 };
    this.#socket = new Duplex({
      read: () => {},
      write: (chunk: Buffer, _encoding, done) => {
        this.sent.push(...readFrames(unread, chunk));
        done();
      },
    });
    this.connection = new SpdyConnection(this.#socket);
  }

  send(one: SpdyFrame): void {
    this.#socket.push(writeFrame(one));
  }

  async open(id: number, named: Record<string, string>): Promise<SpdyStream> {
    const opened = new Promise<SpdyStream>((resolve) => {
      this.connection.onStream = resolve;
    });
    this.send({ kind: 'syn-stream', stream: id, isLast: false, headers: await this.packer.pack(named) });
    return opened;
  }
}

describe('a connection', () => {
  test('accepts streams, and carries data both ways until they end', async () => {
    const peer = new Peer();
    const opened = await peer.open(1, { streamtype: 'data', port: '80' });
    expect(opened.headers).toEqual({ streamtype: 'data', port: '80' });
    peer.send({ kind: 'data', stream: 1, isLast: true, bytes: Buffer.from('question') });
    const got = await new Promise<string>((resolve) => {
      let text = '';
      opened.onBytes = (more) => {
        text += more;
      };
      opened.onEnd = () => resolve(text);
    });
    expect(got).toBe('question');
    opened.write('answer');
    opened.end();
    expect(peer.sent.map(({ kind }) => kind)).toEqual(['syn-reply', 'data', 'data']);
    expect(peer.sent.at(-1)).toMatchObject({ isLast: true });
  });

  test('answers pings, resets unknown streams, and sends GOAWAY', async () => {
    const peer = new Peer();
    await peer.open(1, {});
    peer.send({ kind: 'ping', id: 7 });
    peer.send({ kind: 'data', stream: 9, isLast: false, bytes: Buffer.from('x') });
    const reset = await peer.open(3, {}).then(
      (opened) =>
        new Promise<string>((resolve) => {
          opened.onReset = () => resolve('reset');
          peer.send({ kind: 'rst-stream', stream: 3, status: 5 });
        }),
    );
    expect(reset).toBe('reset');
    peer.connection.close();
    expect(peer.sent.filter(({ kind }) => kind !== 'syn-reply')).toEqual([
      { kind: 'ping', id: 7 },
      { kind: 'rst-stream', stream: 9, status: 2 },
      { kind: 'go-away', lastStream: 3, status: 0 },
    ]);
  });

  test('closes if its peer does not speak SPDY', async () => {
    const peer = new Peer();
    const closed = new Promise<void>((resolve) => {
      peer.connection.onClose = resolve;
    });
    peer.send({ kind: 'syn-stream', stream: 1, isLast: false, headers: Buffer.from('noise') });
    await closed;
  });
});
