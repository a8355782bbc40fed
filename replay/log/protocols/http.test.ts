/** Responses of HTTP/1 that are no plain answers: tunnels, farewells, and those that are cut off or compressed. */

import { expect, test } from 'vitest';
import { ConnectionRecords, type Turn } from '../testing/conversations.ts';

const ask = (line = 'GET /'): Turn => ['client', `${line} HTTP/1.1\r\n\r\n`];
const tell = (status: number, rest = 'Content-Length: 0\r\n\r\n'): Turn => [
  'server',
  `HTTP/1.1 ${status} A\r\n${rest}`,
];

test.each<[Turn[], string[]]>([
  [
    [ask(), tell(399), ask(), tell(400)],
    ['GET / → 399', 'GET / → !400'],
  ],
  [
    [ask(), tell(204, '\r\n'), ask(), tell(200)],
    ['GET / → 204', 'GET / → 200'],
  ],
  [[ask(), tell(103, '\r\n'), tell(200)], ['GET / → 200']],
  [
    [ask(), ask(), tell(200)],
    ['GET / → 200', 'GET / → nothing'],
  ],
  [[ask(), tell(200, 'Content-Length: 5\r\n\r\nab')], ['GET / → 200 ab (incomplete)']],
  [[['client', 'PUT / HTTP/1.1\r\nContent-Length: 5\r\n\r\nab']], ['PUT / ab (incomplete) → nothing']],
  [[ask(), tell(200, 'Content-Encoding: gzip\r\nContent-Length: 2\r\n\r\nab')], ['GET / → 200 (2 bytes of gzip)']],
  [
    [ask(), tell(200), tell(408)],
    ['GET / → 200', '→ !408'],
  ],
  [
    [ask(), tell(101, '\r\n'), ask()],
    ['GET / → 101', 'GET / HTTP/1.1\\r\\n\\r\\n'],
  ],
  [
    [ask('CONNECT a:1'), tell(200, '\r\n'), ask()],
    ['CONNECT a:1 → 200', 'GET / HTTP/1.1\\r\\n\\r\\n'],
  ],
  [
    [ask('CONNECT a:1'), tell(300), ask()],
    ['CONNECT a:1 → 300', 'GET / → nothing'],
  ],
])('conversation %#', (turns, calls) => {
  expect(new ConnectionRecords().open().write(turns).calls()).toEqual(calls);
});
