/**
 * Goal: the calls of real clients to real servers are read as they were made, wherever packets cut their bytes.
 *
 * Method: pg, ioredis and nats talk to this machine's servers through a proxy that keeps the bytes.
 */

import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Redis } from 'ioredis';
import { connect } from 'nats';
import { expect, test } from 'vitest';
import { callsAtAnyCut } from './testing/conversations.ts';
import { isInstalled, startWatched } from './testing/real-servers.ts';

/** The package has no types. */
const { Client } = createRequire(import.meta.url)('pg');
const host = '127.0.0.1';
const password = 'hunter2';

test.skipIf(!isInstalled('initdb'))('PostgreSQL', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'troupe-postgres-'));
  // It refuses to run as root.
  const user = { cwd: folder.path, ...(process.getuid?.() === 0 && { uid: 65_534, gid: 65_534 }) };
  chmodSync(folder.path, 0o777);
  writeFileSync(join(folder.path, 'password'), password, { mode: 0o644 });
  const initdb = '-D data -U app --pwfile password -A scram-sha-256 --no-sync --locale C'.split(' ');
  execFileSync('initdb', initdb, user);
  const command = (port: string) => ['postgres', '-D', 'data', '-h', host, '-p', port, '-k', '', '-F'] as const;
  await using server = await startWatched(command, 'ready to accept connections', user);
  const client = new Client({ host, port: server.port, user: 'app', password, database: 'postgres' });
  const query = (...args: unknown[]) => client.query(...args).catch(() => {});
  await client.connect();
  await query('create table t (n int unique deferrable initially deferred, s text); listen news');
  for (const values of [
    [1, 'a b'],
    [2, null],
    [2, 'again'],
    ['x', ''],
  ])
    await query({ name: 'add', text: 'insert into t values ($1, $2)', values });
  await query('select *\n  from t where n > $1', [0]);
  await query({ text: 'select n from t', rows: 1 });
  await query('selec $1', [1]);
  await query("notify news, 'hello'");
  await query(`alter role app password '${password}'; commit`);
  await client.end();
  expect(await callsAtAnyCut(server.turns)).toEqual([
    'log in as app to postgres → ready',
    'create table t (n int unique deferrable initially deferred, s text); listen news → CREATE TABLE; LISTEN',
    'insert into t values ($1, $2) [1, "a b"] → INSERT 0 1',
    'insert into t values ($1, $2) [2, NULL] → INSERT 0 1',
    expect.stringMatching(/^insert .* \[2, again] → !INSERT 0 1, and then ERROR 23505: duplicate key .*\(n\)=\(2\)/),
    'insert into t values ($1, $2) [x, ""] → !ERROR 22P02: invalid input syntax for type integer: "x"',
    'select * from t where n > $1 [0] → SELECT 2 (1, "a b") (2, NULL)',
    'select n from t → 1 of its rows (1)',
    'select n from t → 1 of its rows (2)',
    'select n from t → SELECT 0',
    'selec $1 [1] → !ERROR 42601: syntax error at or near "selec"',
    "notify news, 'hello' → NOTIFY",
    '→ NOTIFY news hello',
    "alter role app password '(masked)'; commit → ALTER ROLE; COMMIT",
    '→ WARNING 25P01: there is no transaction in progress',
  ]);
});

test.skipIf(!isInstalled('redis-server')).each([2, 3] as const)('Redis with RESP %i', async (protocol) => {
  const command = (port: string) =>
    ['redis-server', '--bind', host, '--port', port, '--save', '', '--requirepass', password] as const;
  await using server = await startWatched(command, 'Ready to accept connections');
  const client = new Redis({ host, port: server.port, password, protocol });
  const other = new Redis({ host, port: server.ownPort, password });
  await once(client, 'ready');
  await client.pipeline().set('a', 'x y').get('a').incr('a').get('b').hset('h', 'f', 1).hgetall('h').exec();
  await client.multi().del('a').exec();
  await client.config('GET', 'requirepass');
  await client.subscribe('one', 'two');
  await Promise.all([once(client, 'message'), other.publish('two', 'hello')]);
  await client.unsubscribe();
  await client.ping();
  client.disconnect();
  other.disconnect();
  const calls = await callsAtAnyCut(server.turns);
  expect(calls.join('\n')).not.toContain(password);
  expect(calls.slice(calls.findIndex((call) => call.startsWith('SET')))).toEqual([
    'SET a "x y" → OK',
    'GET a → "x y"',
    'INCR a → !ERR value is not an integer or out of range',
    'GET b → (nil)',
    'HSET h f 1 → 1',
    protocol === 2 ? 'HGETALL h → ["f", "1"]' : 'HGETALL h → {"f": "1"}',
    'MULTI → OK',
    'DEL a → QUEUED',
    'EXEC → [1]',
    expect.stringMatching(/^CONFIG GET requirepass → ."requirepass". "\(masked\)".$/),
    'SUBSCRIBE one two → ["subscribe", "one", 1] ["subscribe", "two", 2]',
    '→ ["message", "two", "hello"]',
    expect.stringMatching(/^UNSUBSCRIBE → \["unsubscribe", "\w+", 1] \["unsubscribe", "\w+", 0]$/),
    'PING → PONG',
  ]);
});

test.skipIf(!isInstalled('nats-server'))('NATS', async () => {
  const command = (port: string) =>
    ['nats-server', '-a', host, '-p', port, '--user', 'app', '--pass', password] as const;
  await using server = await startWatched(command, 'Server is ready');
  const client = await connect({ servers: `${host}:${server.port}`, user: 'app', pass: password });
  client.subscribe('time', { callback: (_error, message) => void message.respond('noon') });
  await client.request('time', 'now?\r\nPING', { timeout: 60_000 });
  await client.request('nobody', '', { timeout: 60_000 }).catch(() => {});
  await client.close();
  expect((await callsAtAnyCut(server.turns)).map((call) => call.replace(/_INBOX[\w.*]+/, 'INBOX'))).toEqual([
    'CONNECT',
    'SUB time 1',
    'SUB INBOX 2',
    'PUB time now? PING → noon',
    '→ MSG time now? PING (reply to INBOX)',
    'PUB INBOX noon',
    'PUB nobody → !503 no responders',
  ]);
});
