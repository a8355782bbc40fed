/** A request of NATS and the first message to its own inbox are one call, and all else stands alone. */

import { expect, test } from 'vitest';
import { ConnectionRecords, type Turn } from '../testing/conversations.ts';

const ask = (...lines: string[]): Turn => ['client', lines.map((line) => `${line}\r\n`).join('')];
const tell = (...lines: string[]): Turn => ['server', lines.map((line) => `${line}\r\n`).join('')];
const callsOf = (...turns: Turn[]) =>
  new ConnectionRecords()
    .open()
    .write([tell('INFO {}'), ...turns])
    .calls();

function withStatus(status: string, payload = ''): Turn {
  const head = `NATS/1.0${status}\r\nToken: hunter2\r\n\r\n`;
  return tell(`HMSG _INBOX.a.1 1 ${head.length} ${head.length + payload.length}`, head + payload);
}

test.each<[Turn[], string[]]>([
  [[ask('CONNECT {"pass":"hunter2"}', 'PING'), tell('+OK', 'PONG')], ['CONNECT']],
  [[ask('sub\tjobs  q 1', 'UNSUB 1')], ['SUB jobs q 1', 'UNSUB 1']],
  [[ask('PUB jobs 2', 'hi')], ['PUB jobs hi']],
  [[ask('PUB jobs done 0', '')], ['PUB jobs (reply to done)']],
  [[ask('HPUB jobs 12 14', 'NATS/1.0', '', 'hi')], ['PUB jobs hi']],
  [[tell('MSG jobs 7 back 2', 'hi')], ['→ MSG jobs hi (reply to back)']],
  [[tell('RMSG $G 7 2', 'hi')], ['→ RMSG $G 7 hi']],
  [[tell("-ERR 'Stale Connection'")], ["→ !-ERR 'Stale Connection'"]],
  [[ask('PUB jobs 3', 'hi')], ['PUB jobs 3\\r\\nhi\\r\\n']],
  [[ask('PUB 2', 'hi')], ['PUB 2\\r\\nhi\\r\\n']],
  [[ask('HPUB a 3 2', 'hi')], ['HPUB a 3 2\\r\\nhi\\r\\n']],
  [[ask('SUB a 1', 'WHAT')], ['SUB a 1', 'WHAT\\r\\n']],
])('an operation: %#', (turns, calls) => {
  expect(callsOf(...turns)).toEqual(calls);
});

const request = ask('PUB sum _INBOX.a.1 1', '2');
const reply = tell('MSG _INBOX.a.1 1 1', '4');
const unasked = '→ MSG _INBOX.a.1 4';

test.each<[string, Turn[], string[]]>([
  ['_INBOX.a.*', [request, reply, reply], ['PUB sum 2 → 4', unasked]],
  ['_INBOX.a.1', [request, reply], ['PUB sum 2 → 4']],
  ['_INBOX.b.*', [request, reply], ['PUB sum 2', unasked]],
  ['_INBOX.a.*', [request], ['PUB sum 2 → nothing']],
  ['_INBOX.a.*', [reply, request], [unasked, 'PUB sum 2 → nothing']],
  ['_INBOX.a.*', [request, request, reply], ['PUB sum 2', 'PUB sum 2', unasked]],
  ['_INBOX.a.*', [ask('PUB $JS.MSG.NEXT.c _INBOX.a.1 0', '')], ['PUB $JS.MSG.NEXT.c']],
  ['_INBOX.a.*', [request, withStatus('')], ['PUB sum 2 → (empty)']],
  ['_INBOX.a.*', [request, withStatus('', '4')], ['PUB sum 2 → 4']],
  ['_INBOX.a.*', [request, withStatus(' 503')], ['PUB sum 2 → !503 no responders']],
  ['_INBOX.a.*', [request, withStatus(' 409 Deleted')], ['PUB sum 2 → !409 Deleted']],
  ['_INBOX.a.*', [request, withStatus(' 404 No Messages')], ['PUB sum 2 → 404 No Messages']],
  ['_INBOX.a.*', [request, withStatus(' 100 Idle')], ['PUB sum 2 → 100 Idle']],
])('a request with a subscription to %s: %#', (subject, turns, calls) => {
  expect(callsOf(ask(`SUB ${subject} 1`), ...turns)).toEqual([`SUB ${subject} 1`, ...calls]);
});
