/** Lists of many items are the same, byte for byte, as if they were encoded at once. */

import { expect, test } from 'vitest';
import type { KubernetesList } from '../../protocol/messages/api.ts';
import type { KubernetesObject } from '../../protocol/objects.ts';
import { allFormats } from '../../protocol/rest/all-formats.ts';
import { encodeResponse } from '../../protocol/rest/api-core.ts';
import { type Representation, toRepresentation } from '../../protocol/rest/representation.ts';
import { encodeLargeList } from './large-list.ts';

const kind = { group: '', version: 'v1', kind: 'Pod' };
const podsOf = (count: number) =>
  ({
    kind: 'PodList',
    apiVersion: 'v1',
    metadata: { resourceVersion: '12', continue: 'more' },
    items: Array.from({ length: count }, (_, i) => ({
      metadata: { name: `pod-${i}`, namespace: 'default', annotations: { note: '"items":[] "rows":[] ü' } },
      spec: { containers: [{ name: 'a', image: 'b' }] },
    })),
  }) as unknown as KubernetesList;
const shown = (as: string): Representation => ({ as, asVersion: 'v1', includeObject: 'Metadata', kind });

test.each([
  ['json', '', false],
  ['json', 'Table', false],
  ['json', 'PartialObjectMetadataList', false],
  ['json', '', true],
  ['json', 'Table', true],
  ['yaml', '', false],
  ['yaml', 'Table', false],
  ['protobuf', '', false],
  ['protobuf', 'PartialObjectMetadataList', false],
] as const)('in %s as "%s", indented: %s', async (format, as, isPretty) => {
  const pods = podsOf(601);
  const encoding = { representation: shown(as), nowMs: 0, format, isPretty };
  const parts = await encodeLargeList(200, pods, encoding);
  const whole = encodeResponse(200, toRepresentation(pods, shown(as), 0), { format, isPretty }, allFormats);
  expect(parts?.headers).toEqual(whole.headers);
  expect(Buffer.from(parts?.body as Uint8Array).equals(Buffer.from(whole.body as string))).toBe(true);
  const streamed = await encodeLargeList(200, pods, { ...encoding, mayStream: true });
  const chunks: Uint8Array[] = [];
  for await (const chunk of (streamed?.body ?? []) as AsyncIterable<Uint8Array>) chunks.push(chunk);
  expect(Buffer.concat(chunks).equals(Buffer.from(whole.body as string))).toBe(true);
});

test('a short list, and any other object, are left to others', async () => {
  const encoding = { representation: shown(''), nowMs: 0, format: 'json' } as const;
  expect(await encodeLargeList(200, podsOf(4), encoding)).toBeUndefined();
  const [pod] = podsOf(1).items;
  expect(await encodeLargeList(200, pod as KubernetesObject, encoding)).toBeUndefined();
});
