/** Tests of the links and redirects in responses that come through the proxy. */

import { gunzipSync, gzipSync } from 'node:zlib';
import { expect, it } from 'vitest';
import type { HttpResponse } from '../../protocol/rest/http.ts';
import { rewriteResponse } from './proxy-links.ts';

const site = { prefix: '/pods/web/proxy', host: 'localhost:8001', backend: '10.244.1.5:80' };
const html = { 'content-type': 'text/html; charset=utf-8' };

async function bodyOf(body: HttpResponse['body'], headers: HttpResponse['headers'] = html): Promise<Buffer> {
  return Buffer.from((await rewriteResponse({ status: 200, headers, body }, site)).body as Uint8Array);
}

it.each([
  ['/new?a=/b#c', '/pods/web/proxy/new?a=/b#c'],
  ['/', '/pods/web/proxy/'],
  ['/pods/web/proxy/new', '/pods/web/proxy/new'],
  ['http://10.244.1.5:80/new/', '/pods/web/proxy/new/'],
  ['http://localhost:8001/new', 'http://localhost:8001/pods/web/proxy/new'],
  ['new', 'new'],
  ['https://example.com/new', 'https://example.com/new'],
  ['//example.com/new', '//example.com/new'],
])('redirects to %s through %s', async (location, expected) => {
  const { headers } = await rewriteResponse({ status: 302, headers: { location }, body: '' }, site);
  expect(headers.location).toBe(expected);
});

it('rewrites the attributes that are links, and nothing in comments, scripts or other attributes', async () => {
  const page = (at: string) => `<A title="a > /b" HREF = '${at}/menü'>ü</A><img hidden src=${at}/a.png alt="/a"/>
    <!-- <a href="/old"> --><script src="${at}/a.js">write('<a href="/x">')</script><p href="/p"><form action="${at}/">`;
  expect(String(await bodyOf(page('')))).toBe(page(site.prefix));
  expect(String(await bodyOf(page(''), { 'content-type': 'text/plain' }))).toBe(page(''));
});

it('rewrites a compressed page that comes in parts', async () => {
  const zipped = gzipSync('<a href="/menu">');
  async function* parts() {
    yield* [zipped.subarray(0, 9), zipped.subarray(9)];
  }
  const body = await bodyOf(parts(), { ...html, 'content-encoding': 'gzip' });
  expect(String(gunzipSync(body))).toBe('<a href="/pods/web/proxy/menu">');
});
