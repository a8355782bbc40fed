/** A drill lists what the user has changed, without the values of Secrets. */

import { expect, test } from 'vitest';
import type { HttpRequest, HttpResponse } from '../../protocol/rest/http.ts';
import { describeChange } from './client-changes.ts';

function described(line: string, body: object, status = 200): string | undefined {
  const [method = '', path] = line.split(' ');
  const request = { method, url: `/api/v1/namespaces/${path}`, headers: {}, body: Buffer.from(JSON.stringify(body)) };
  return describeChange(request as HttpRequest, { status } as HttpResponse);
}

const data = { data: { key: 'hush' } };

test.each<[string, object, string | undefined]>([
  ['PATCH default/secrets/db', data, 'patch secrets/db'],
  ['PATCH default/configmaps/db', data, 'patch configmaps/db {"data":{"key":"hush"}}'],
  [
    'PATCH default/pods/db',
    { 'kubectl.kubernetes.io/last-applied-configuration': 'hush', '$setElementOrder/a': [] },
    'patch pods/db {}',
  ],
  ['PUT shop/configmaps/db', data, 'update configmaps/db in shop'],
  ['POST default/secrets', { metadata: { name: 'db' }, ...data }, 'create secrets/db'],
  ['POST default/pods/db/eviction', {}, 'evict pods/db'],
  ['PATCH default/replicationcontrollers/db/scale', { spec: { replicas: 2 } }, 'scale replicationcontrollers/db to 2'],
  ['DELETE default/pods', {}, 'delete pods'],
  ['DELETE default/pods/db', { dryRun: ['All'] }, undefined],
  ['PUT default/pods/db?dryRun=All', {}, undefined],
  ['GET default/pods/db', {}, undefined],
  ['POST default/events', {}, undefined],
])('%s with %j', (line, body, change) => {
  expect(described(line, body)).toBe(change);
});

test('a refused request has changed nothing', () => {
  expect(described('DELETE default/pods/db', {}, 403)).toBeUndefined();
});
