/** `world.fetch` sends what Node's fetch would send, and treats the answers of the cluster as that would. */

import { gzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { decodeBytes } from '../../../protocol/byte-text.ts';
import type { RequestAction } from '../../../story/format/action-fields.ts';
import type { CallResult } from '../../../story/play/calls/call-result.ts';
import { type FetchOptions, fetchIn } from './fetch.ts';
import type { TestCalls } from './test-calls.ts';
import type { VirtualTime } from './virtual-time.ts';

const answer = (status: number, content = '', headers = {}): CallResult => ({
  is: 'response',
  status,
  headers,
  content,
});

async function fetchWith(options: FetchOptions, ...results: CallResult[]) {
  const sent: RequestAction[] = [];
  const request = async (action: RequestAction) => results[sent.push(action) - 1] ?? answer(200);
  const time = { hold: (work: Promise<unknown>) => work } as VirtualTime;
  const response = await fetchIn({ request } as unknown as TestCalls, time, 'http://app:3000/a?b', options);
  return { sent, response };
}

test.each<[FetchOptions['body'], object]>([
  [null, {}],
  ['grün\n', { body: 'grün\n' }],
  ['a\r\n', { base64: btoa('a\r\n') }],
  [Uint8Array.of(255), { base64: '/w==' }],
  [new Blob(['late']), { body: 'late' }],
])('body %# is sent as %j', async (body, fields) => {
  const { sent } = await fetchWith({ method: 'PUT', body: body ?? null, headers: { token: 'x' }, timeout: '90s' });
  const headers = expect.objectContaining({ token: 'x' });
  expect(sent).toEqual([{ url: 'http://app:3000/a?b', method: 'PUT', headers, timeout: '1m30s', ...fields }]);
  expect(Object.keys(sent[0]?.headers ?? {})).not.toContain('content-length');
});

test('a form can be read back, and is the same each time', async () => {
  const body = new FormData();
  body.set('name', 'tea');
  const [first] = (await fetchWith({ method: 'POST', body })).sent;
  const form = await new Response(atob(first?.base64 ?? ''), { headers: first?.headers ?? {} }).formData();
  expect(form.get('name')).toBe('tea');
  expect((await fetchWith({ method: 'POST', body })).sent).toEqual([first]);
});

test('a redirect is followed, and the body is decoded', async () => {
  const packed = answer(404, decodeBytes(gzipSync('none')), { 'content-encoding': 'gzip' });
  const { sent, response } = await fetchWith(
    { method: 'POST', body: 'a' },
    answer(307, '', { location: '/c' }),
    packed,
  );
  expect(sent[1]).toMatchObject({ url: 'http://app:3000/c', method: 'POST', body: 'a' });
  expect([response.redirected, response.statusText, await response.text()]).toEqual([true, 'Not Found', 'none']);
});

test.each([
  ['GET', 200, '2'],
  ['HEAD', 200, null],
  ['GET', 204, null],
  ['GET', 304, null],
])('%s with %i has the length %s', async (method, status, length) => {
  const { response } = await fetchWith({ method }, answer(status, 'ab'));
  expect([response.headers.get('content-length'), await response.text()]).toEqual([length, length ? 'ab' : '']);
});

test.each([
  ['reset', 'ECONNRESET'],
  ['unreachable', 'EHOSTUNREACH'],
  ['no-port', 'EADDRNOTAVAIL'],
] as const)('the failure %s is %s', async (failure, code) => {
  await expect(fetchWith({}, { is: 'failure', failure, text: '' })).rejects.toMatchObject({
    name: 'TypeError',
    cause: { code },
  });
});

test('a timeout names the request without its query, which may be a secret', async () => {
  const late = fetchWith({ timeout: '2s' }, { is: 'failure', failure: 'timeout', text: '' });
  await expect(late).rejects.toThrow('GET http://app:3000/a got no whole response within 2s');
});
