import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { Codec, CodecError } from './codec.ts';
import type { WireMessage } from './message.ts';
import { MessageMeter } from './message-size.ts';

/** Plain data as in message bodies. */
const bodies = fc.anything({
  withNullPrototype: false,
  maxDepth: 4,
});
const messages: fc.Arbitrary<WireMessage> = fc.record({
  type: fc.string(),
  body: bodies,
  from: fc.string(),
  to: fc.string(),
  seq: fc.nat({ max: Number.MAX_SAFE_INTEGER }),
  causeFrom: fc.string(),
  causeSeq: fc.nat(),
  sentAt: fc.double({ min: 0, max: 4e12, noNaN: true }).map((ms) => ms + 0),
  request: fc.nat(),
  stream: fc.nat(),
  place: fc.nat(),
  note: fc.constant(undefined),
  role: fc.nat({ max: 7 }),
  options: fc.option(
    fc.record(
      { via: fc.array(fc.string()), resends: fc.constantFrom('data', 'opening'), connection: fc.string() },
      { requiredKeys: [], noNullPrototype: true },
    ),
    { nil: undefined },
  ),
});

/** msgpack has no negative zero. */
const noNegativeZero = (value: unknown): unknown => {
  if (Object.is(value, -0)) return 0;
  if (Array.isArray(value)) return value.map(noNegativeZero);
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, noNegativeZero(item)]));
};
const clean = messages.map((message) => ({ ...message, body: noNegativeZero(message.body) }));

const pod = (name: string): WireMessage => ({
  type: 'object.create',
  body: {
    resource: 'pods',
    object: { kind: 'Pod', metadata: { name, labels: { app: 'web' } }, spec: { containers: [] } },
  },
  from: 'c.client.user',
  to: 'c.master.apiserver',
  seq: 1,
  causeFrom: '',
  causeSeq: 0,
  sentAt: 1_714_564_800_000.25,
  request: 7,
  stream: 0,
  place: 0,
  note: undefined,
  role: 1,
  options: undefined,
});

describe('the codec', () => {
  it('decodes every envelope exactly, alone and in frames', async () => {
    const sender = new Codec();
    const reader = new Codec();
    await fc.assert(
      fc.property(fc.array(clean, { maxLength: 5 }), (frame) => {
        expect(reader.decodeFrame(sender.encodeFrame(frame))).toStrictEqual(frame);
        for (const message of frame) expect(reader.decode(sender.encode(message))).toStrictEqual(message);
      }),
    );
  });

  it('leaves room for a header in frames of any size', () => {
    const codec = new Codec();
    for (const length of [1, 7000, 9000, 3_000_000]) {
      const frame = [{ ...pod('a'), body: 'x'.repeat(length) }];
      const bytes = codec.encodeFrame(frame, 5);
      bytes.fill(255, 0, 5);
      expect(codec.decodeFrame(bytes.subarray(5))).toEqual(frame);
    }
  });

  it('refuses an envelope without a role', () => {
    const codec = new Codec();
    const { role, ...without } = pod('a');
    expect(() => codec.decode(codec.encode(without as unknown as WireMessage))).toThrow(CodecError);
  });

  it('distinguishes undefined from absent fields', () => {
    const codec = new Codec();
    const body = { given: undefined, list: [undefined, null], map: new Map([['a', undefined]]) };
    const decoded = codec.decode(codec.encode({ ...pod('a'), body }));
    expect(decoded.body).toStrictEqual(body);
    expect(Object.keys(decoded.body as object)).toEqual(['given', 'list', 'map']);
    expect(codec.decode(codec.encode({ ...pod('a'), body: undefined })).body).toBeUndefined();
  });

  it('does not encode the note', () => {
    const codec = new Codec();
    expect(codec.decode(codec.encode({ ...pod('a'), note: 'mine' })).note).toBeUndefined();
  });

  it('decodes any frame without the earlier ones, so that a lost frame does no harm', () => {
    const one = new Codec();
    const other = new Codec();
    const reader = new Codec();
    const frames = Array.from({ length: 60 }, (_, i) => [
      { ...pod(`a${i}`), body: { [`only${i}`]: { [`deep${i}`]: i } } },
      pod(`b${i}`),
    ]);
    frames.forEach((frame, i) => {
      const bytes = (i % 2 === 0 ? one : other).encodeFrame(frame);
      if (i % 3 !== 0) expect(reader.decodeFrame(bytes)).toStrictEqual(frame);
    });
  });

  it('writes the shape of similar bodies once in a frame', () => {
    const codec = new Codec();
    const size = (count: number) => codec.encodeFrame(Array.from({ length: count }, (_, i) => pod(`pod-${i}`))).length;
    expect(size(2) - size(1)).toBeLessThan(size(1) * 0.7);
  });

  it('supports many shapes in one frame', () => {
    const codec = new Codec();
    const frame = Array.from({ length: 300 }, (_, i) => ({ ...pod('a'), body: { [`k${i}`]: { [`j${i % 90}`]: i } } }));
    expect(codec.decodeFrame(codec.encodeFrame(frame))).toStrictEqual(frame);
  });

  it('refuses bytes that are not a frame', () => {
    const codec = new Codec();
    expect(() => codec.decode(codec.encodeFrame([pod('a'), pod('b')]))).toThrow(CodecError);
    expect(() => codec.decode(codec.encodeFrame([]))).toThrow(CodecError);
    for (const odd of [{ from: 7 }, { seq: 'x' }, { sentAt: undefined }, { causeFrom: undefined }]) {
      expect(() => codec.decode(codec.encode({ ...pod('a'), ...odd } as unknown as WireMessage))).toThrow(CodecError);
    }
    expect(() => codec.decode(Uint8Array.of(7))).toThrow(CodecError);
    expect(() => codec.decode(codec.encode(pod('a')).subarray(0, 40))).toThrow(CodecError);
    expect(() => codec.decodeFrame(Uint8Array.of())).toThrow(CodecError);
  });

  it('encodes a body for many readers once, and decodes it once for all readers on a host', () => {
    const sender = new Codec();
    const reader = new Codec();
    const bodies = [1, 2].map((i) => ({ type: 'MODIFIED', object: { metadata: { name: `node-${i}` } } }));
    const to = (name: string, sequence: number): WireMessage => ({
      ...pod('x'),
      to: `c.node.${name}.network`,
      body: bodies[sequence - 1],
      stream: 1,
      place: sequence,
      role: 4,
    });
    const frames = ['a', 'b', 'c'].map((name) => sender.encodeFrame([to(name, 1), to(name, 2)]));
    const got = frames.map((frame) => reader.decodeFrame(frame));
    for (const [i, name] of ['a', 'b', 'c'].entries()) expect(got[i]).toEqual([to(name, 1), to(name, 2)]);
    expect(got[2]?.[1]?.body).toBe(got[1]?.[1]?.body);
  });

  it('distinguishes bodies of the same length, and caches more than come at once', () => {
    const sender = new Codec();
    const reader = new Codec();
    const bodiesSent = Array.from({ length: 100 }, (_, i) => ({ name: `node-${i + 100}` }));
    for (let round = 0; round < 3; round++) {
      for (const body of bodiesSent) {
        const push = { ...pod('x'), body, stream: 1, place: round + 1, role: 4 };
        expect(reader.decode(sender.encode(push)).body).toEqual(body);
        expect(reader.decode(sender.encode(push)).body).toEqual(body);
      }
    }
  });
});

it('the size of a message is known without encoding it', async () => {
  const codec = new Codec();
  const meter = new MessageMeter();
  const hasSameSize = (message: WireMessage) => {
    // Bodies in streams have several readers: from the second time on, they are encoded by themselves.
    for (let i = 0; i < 3; i++) expect(meter.sizeOf(message)).toBe(codec.encode(message).length);
  };
  await fc.assert(fc.property(clean, hasSameSize), { numRuns: 1000 });
  for (const count of [15, 16, 64, 65, 300]) {
    const body = Array.from({ length: count }, (_, i) => ({
      [`k${i}`]: { [`j${i % 90}`]: -i * 200, name: 'é'.repeat(i) },
    }));
    hasSameSize({ ...pod('a'), body });
  }
});

it('encodes an event once for all hosts that have several readers of it', () => {
  let reads = 0;
  const body = {
    get text() {
      reads++;
      return 'changed';
    },
  };
  const codec = new Codec();
  for (const host of ['a', 'b', 'c']) {
    const events = [1, 2].map((i) => ({ ...pod('web'), body, to: `c.node.${host}${i}.kube-proxy`, place: 1 }));
    const decoded = new Codec().decodeFrame(codec.encodeFrame(events, 0, true));
    expect(decoded).toEqual(events.map((one) => ({ ...one, body: { text: 'changed' } })));
  }
  expect(reads).toBe(1);
});
