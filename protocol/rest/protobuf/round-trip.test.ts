/** Encoded objects decode to the same objects for every kind, and have the bytes that Kubernetes writes. */

import * as fc from 'fast-check';
import { describe, expect, it, test } from 'vitest';
import { resourceKinds } from '../../kubernetes/resources.ts';
import { kinds } from '../../kubernetes/schema/openapi-fields.ts';
import { readEnvelope, writeEnvelope } from './envelope.ts';
import { messageNameOf } from './layout.ts';
import { captures } from './testing/captures.ts';
import { messagesOf } from './testing/objects.ts';

describe('a request of kubectl', () => {
  it.each(captures)('is encoded to the same bytes: $command', ({ body, object }) => {
    expect(Buffer.from(writeEnvelope(object) ?? []).toString('base64')).toBe(body);
  });
});

describe('an object survives encoding and decoding', () => {
  it.each(Object.keys(kinds))('%s', async (key) => {
    const [apiVersion = '', kind = ''] = key.split(' ');
    const objects = messagesOf(messageNameOf(apiVersion, kind) ?? '', 5);
    await fc.assert(
      fc.property(objects, (fields) => {
        const object = { kind, apiVersion, ...(fields as object) };
        const read = readEnvelope(writeEnvelope(object) ?? new Uint8Array(), { apiVersion: '', kind: '' });
        expect(read).toEqual({ object });
      }),
      { numRuns: 25 },
    );
  });
});

test('absent fields are encoded as in Go, and decoded as Go would show them', () => {
  for (const { group, version, kind } of resourceKinds) {
    const apiVersion = group === '' ? version : `${group}/${version}`;
    const once = readEnvelope(writeEnvelope({ apiVersion, kind }) ?? new Uint8Array(), { apiVersion: '', kind: '' });
    const twice = readEnvelope(writeEnvelope('object' in once ? once.object : {}) ?? new Uint8Array(), {
      apiVersion: '',
      kind: '',
    });
    expect(once).toMatchObject({ object: { apiVersion, kind } });
    expect(twice).toEqual(once);
  }
});
