/** Encoding of watch events, which is done once for all watches that send the same. */

import { describe, expect, it } from 'vitest';
import type { Message } from '../protocol/message.ts';
import type { ObjectChanged } from '../protocol/messages/api.ts';
import type { KubernetesObject } from '../protocol/objects.ts';
import type { ResponseForm } from '../protocol/rest/api-core.ts';
import type { Representation } from '../protocol/rest/representation.ts';
import { eventEncoder } from '../protocol/rest/watch-events.ts';
import type { IncomingStream } from './cluster/cluster-client.ts';
import { watchResponse } from './watch-response.ts';

const plain: Representation = {
  as: '',
  asVersion: '',
  includeObject: 'Metadata',
  kind: { group: '', version: 'v1', kind: 'ConfigMap' },
};
const table: Representation = { ...plain, as: 'Table', asVersion: 'v1' };
const form = { format: 'json', isPretty: false, representation: plain } as ResponseForm;
const now = () => 0;

function added(name: string): ObjectChanged['body'] {
  const object = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name, namespace: 'default' }, data: { a: 'b' } };
  return { type: 'ADDED', object: object as unknown as KubernetesObject };
}

const text = (bytes: Uint8Array) => new TextDecoder().decode(bytes);

describe('an encoded event', () => {
  it('is a line of JSON, with the same bytes for every watch', () => {
    const event = added('a');
    const one = eventEncoder(plain, 'json', now);
    const other = eventEncoder(plain, 'json', now);
    expect(JSON.parse(text(one(event)))).toEqual({ type: 'ADDED', object: event.object });
    expect(text(one(event)).endsWith('}\n')).toBe(true);
    expect(other(event)).toBe(one(event));
  });

  it('has its own type, even if another event had the same object', () => {
    const event = added('a');
    const write = eventEncoder(plain, 'json', now);
    write(event);
    expect(JSON.parse(text(write({ ...event, type: 'MODIFIED' })))).toMatchObject({ type: 'MODIFIED' });
  });

  it('differs between formats', () => {
    const event = added('a');
    const line = eventEncoder(plain, 'json', now)(event);
    const frame = eventEncoder(plain, 'protobuf', now)(event);
    expect(frame).not.toEqual(line);
    expect(eventEncoder(plain, 'protobuf', now)(event)).toBe(frame);
  });

  it('is not shared between watches if it is a table, since only the first one has columns', () => {
    const one = eventEncoder(table, 'json', now);
    const other = eventEncoder(table, 'json', now);
    const columns = (bytes: Uint8Array) => JSON.parse(text(bytes)).object.columnDefinitions?.length ?? 0;
    const event = added('a');
    expect([columns(one(event)), columns(one(event))]).toEqual([expect.any(Number), 0]);
    expect(columns(other(event))).toBeGreaterThan(0);
  });
});

describe('a slow watch', () => {
  it('sends all pending events at once, in order, and so does the next one', async () => {
    const a = added('a');
    const b = added('b');
    const c = added('c');
    const sentEvents = async (events: readonly ObjectChanged['body'][]) => {
      const { body } = await watchResponse(streamOf(events), form, eventEncoder(plain, 'json', now));
      const all: string[] = [];
      for await (const piece of body as AsyncIterable<Uint8Array>) all.push(text(piece));
      const lines = all
        .join('')
        .split('\n')
        .filter((line) => line !== '');
      return lines.map((line) => JSON.parse(line).object.metadata.name);
    };
    expect(await sentEvents([a, b, c])).toEqual(['a', 'b', 'c']);
    expect(await sentEvents([a, b, c])).toEqual(['a', 'b', 'c']);
    expect(await sentEvents([a, c, b])).toEqual(['a', 'c', 'b']);
    expect(await sentEvents([a, b])).toEqual(['a', 'b']);
  });
});

describe('a watch that begins with large objects', () => {
  it('encodes each only when the one before is sent', async () => {
    const encoded: string[] = [];
    const write = (event: ObjectChanged['body']) => {
      encoded.push(event.object.metadata.name ?? '');
      return eventEncoder(plain, 'json', now)(event);
    };
    const events = ['a', 'b', 'c'].map((name) => ({ type: 'ADDED' as const, object: largeObject(name) }));
    const { body } = await watchResponse(streamOf(events), form, write);
    const sent: string[] = [];
    for await (const piece of body as AsyncIterable<Uint8Array>) {
      sent.push(JSON.parse(text(piece)).object.metadata.name);
      expect(encoded).toEqual(sent);
    }
    expect(sent).toEqual(['a', 'b', 'c']);
  });
});

function largeObject(name: string): KubernetesObject {
  const object = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name }, data: { a: 'x'.repeat(100_000) } };
  return object as unknown as KubernetesObject;
}

/** Makes a stream that has all its events at once, then ends. */
function streamOf(events: readonly ObjectChanged['body'][]): IncomingStream {
  const waiting = events.map((body) => ({ type: 'object.changed', body }) as unknown as Message);
  return {
    endReason: undefined,
    close: () => {},
    next: async () => waiting.splice(0),
    async *[Symbol.asyncIterator]() {
      yield* waiting;
    },
  };
}
