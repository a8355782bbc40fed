/** An excerpt has what a server did for a call, and nothing from before, from after, or from somebody else. */

import { expect, test } from 'vitest';
import type { Call, ConnectionChange, LoggedLine } from './entries.ts';
import { isWrong, kindOf, lastGoodCall, openBeside, unfoldCall } from './excerpts.ts';

const ends = (client: string, server: string) => ({ flow: client + server, client, server, ip: server, port: 80 });

function call(client: string, server: string, atMs: number, tookMs?: number, status = 200): Call {
  const sentMs = atMs + (tookMs ?? 0);
  const answer = { sentMs, arrivedMs: sentMs, text: String(status), isError: status >= 400, status };
  return {
    kind: 'call',
    id: undefined,
    ...ends(client, server),
    protocol: 'http',
    request: 'GET /',
    atMs,
    arrivedMs: atMs,
    expectsAnswer: true,
    answer: tookMs === undefined ? undefined : answer,
  };
}

function line(container: string, atMs: number, text = 'hello'): LoggedLine {
  return { kind: 'line', id: undefined, container, atMs, stream: 'stdout', text };
}

test('a call has the calls and lines of its server until it has answered', () => {
  const outer = call('user', 'web', 10, 10, 500);
  const inner = call('web', 'api', 11, 2, 401);
  const denied = line('api', 12);
  const logged = line('web', 14);
  const others = [line('web', 9), call('job', 'api', 15, 1), line('web', 16, '  at stack'), line('web', 21)];
  const all = [outer, inner, denied, logged, ...others].sort((a, b) => a.atMs - b.atMs);
  expect(unfoldCall(all, outer, 100)).toEqual([
    { entry: outer, depth: 0 },
    { entry: inner, depth: 1 },
    { entry: denied, depth: 2 },
    { entry: logged, depth: 1 },
  ]);
});

test('among many good calls, the one that went wrong stays', () => {
  const outer = call('user', 'web', 0, 100, 500);
  const wrong = call('web', 'api', 1, 0, 409);
  const all = [outer, wrong, ...Array.from({ length: 20 }, (_, i) => call('web', `db-${i}`, 2 + i, 0))];
  expect(unfoldCall(all, outer, 100).map(({ entry }) => entry)).toEqual([outer, wrong, ...all.slice(-4)]);
});

test('a call that is repeated is shown once, with its count', () => {
  const outer = call('user', 'web', 0);
  const tries = [1, 2, 3].map((atMs) => call('web', 'api', atMs, 0, 503));
  expect(unfoldCall([outer, ...tries], outer, 100).slice(1)).toEqual([{ entry: tries[0], depth: 1, times: 3 }]);
});

test('a call without an answer ends with its connection', () => {
  const unanswered = call('web', 'api', 10);
  const end: ConnectionChange = {
    kind: 'connection',
    id: undefined,
    ...ends('web', 'api'),
    atMs: 11,
    change: 'closed',
  };
  expect(unfoldCall([unanswered, end], unanswered, 100).at(-1)).toEqual({ entry: end, depth: 1 });
  expect([unanswered, end, { ...unanswered, expectsAnswer: false }].map(isWrong)).toEqual([true, false, false]);
});

test('the last good call was answered before the wrong one, and went to the same address', () => {
  const good = call('web', 'api', 1, 1);
  const wrong = call('web', 'api', 10, 1, 401);
  expect(lastGoodCall([good, call('web', 'db', 3, 1), call('web', 'api', 5, 20), wrong], wrong)).toBe(good);
});

test('numbers and IDs make no other kind of entry, but a status does', () => {
  const kind = (entry: Call | LoggedLine) => kindOf(entry, (address) => address.slice(0, 3));
  expect(kind(line('web-a', 1, 'order 7 of 3fa9-c1 failed'))).toBe(
    kind(line('web-b', 2, 'order 12 of 77b0-e2 failed')),
  );
  expect(kind(line('web-a', 1, 'order 7 failed'))).not.toBe(kind(line('web-a', 1, 'order 7 paid')));
  expect(kind(call('web', 'api', 1, 1, 401))).not.toBe(kind(call('web', 'api', 1, 1, 503)));
});

test('beside a call that waits stand the earlier ones that wait too, and a transaction that stands still', () => {
  const inTransaction = (one: Call): Call => ({ ...one, answer: { ...one.answer!, isInTransaction: true } });
  const leaked = inTransaction(call('a', 'db', 0, 1));
  const committed = [inTransaction(call('b', 'db', 2, 1)), call('b', 'db', 4, 1)];
  const altering = { ...call('c', 'db', 100), request: 'ALTER TABLE' };
  const waiting = call('d', 'db', 200);
  const all = [leaked, ...committed, altering, { ...call('c', 'cache', 150), request: 'GET a' }, waiting];
  expect(openBeside(all, waiting, 2000)).toEqual([leaked, altering]);
});
