/** Writes ConfigMaps with many keys through the gateway, and counts the work. */

import { stringify } from 'yaml';
import { VirtualGateway } from '../../gateway/testing/virtual-gateway.ts';
import { countAsyncWork, findGrowth, type WorkCounts } from './count-work.ts';

const collection = '/api/v1/namespaces/default/configmaps';

const configMap = (keys: number, value: string) => ({
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: { name: `with-${keys}` },
  data: Object.fromEntries(Array.from({ length: keys }, (_, i) => [`key-${i}`, value])),
});

/** The method, the query, the content type and the encoder of each kind of write. */
const writes = {
  'a server-side apply': ['PATCH', '?fieldManager=a&force=true', 'apply-patch+yaml', JSON.stringify],
  'a server-side apply of YAML': ['PATCH', '?fieldManager=b&force=true', 'apply-patch+yaml', stringify],
  'an update': ['PUT', '', 'json', JSON.stringify],
  'a merge patch': ['PATCH', '', 'merge-patch+json', JSON.stringify],
  'a strategic merge patch': ['PATCH', '', 'strategic-merge-patch+json', JSON.stringify],
} satisfies Record<string, readonly [string, string, string, (object: object) => string]>;

export type WriteKind = keyof typeof writes;

/** Returns the functions whose work grows much faster than the number of keys. @throws Error if a write is refused */
export async function playWrites(kind: WriteKind, few: number, many: number): Promise<string[]> {
  const [method, query, type, encode] = writes[kind];
  const headers = { 'content-type': `application/${type}` };
  const gateway = new VirtualGateway({ hasControllers: false });
  const count = async (keys: number): Promise<WorkCounts> => {
    await gateway.request('POST', collection, { body: configMap(keys, 'new') });
    // The first write takes the fields from another manager, and the second changes its own.
    const bodies = ['first', 'second'].map((value) => encode(configMap(keys, value)));
    return countAsyncWork(async () => {
      for (const body of bodies) {
        const { status, text } = await gateway.request(method, `${collection}/with-${keys}${query}`, { body, headers });
        if (status !== 200) throw new Error(text);
      }
    });
  };
  return findGrowth(await count(few), await count(many), (2 * many) / few);
}
