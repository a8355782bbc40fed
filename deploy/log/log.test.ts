/** Tests of the log: each line is whole, repetitions are counted, and secrets stay out. */

import { mkdtempSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import pc from 'picocolors';
import { afterAll, expect, test, vi } from 'vitest';
import { LimitedLog } from './limited-log.ts';
import { LogFile } from './log-file.ts';
import { PinoLog, type PinoLogOptions } from './pino-log.ts';
import { readableLine } from './readable-line.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-log-'));
afterAll(() => rmSync(folder, { recursive: true }));

/** Returns a log, and its lines. */
function openLog(options: Partial<PinoLogOptions> = {}) {
  const lines: string[] = [];
  const log = new PinoLog({ level: 'info', destination: { write: (line) => void lines.push(line) }, ...options });
  return { log, lines };
}

test('a line has its time, its level, the bound fields and its own', () => {
  const { log, lines } = openLog();
  log.bind({ host: 'a' });
  log.bind({ cluster: 'c' });
  log.write('debug', 'nobody reads this');
  log.write('warn', 'lost leader', { term: 2 });
  expect(lines.map((line) => JSON.parse(line))).toEqual([
    { level: 'warn', time: expect.stringMatching(/^\d{4}-.*Z$/), host: 'a', cluster: 'c', term: 2, msg: 'lost leader' },
  ]);
  expect(readableLine(lines[0] ?? '', pc.createColors(false))).toMatch(/^\d\d:\d\d:\d\d\.\d{3} warn {2}lost leader$/);
});

test.each([
  ['a password that is known', 'it says open "sesame!"', 'sesame'],
  ['the same one in a URL', 'at open%20%22sesame!%22', 'sesame'],
  ['a URL with a password', 'lost nats://troupe:hunter2@10.0.0.1:4222', 'hunter2'],
  ['a bearer token', 'Authorization: Bearer 9f86d081884c7d659a2f', '9f86d081'],
  ['a web token', 'token eyJhbGciOiJSUzI1NiJ9.eyJzdWIiOiJ4In0.c2lnbmF0dXJl', 'c2lnbmF0dXJl'],
  ['a private key', '-----BEGIN EC PRIVATE KEY-----\nMHcCAQEE\n-----END EC PRIVATE KEY-----', 'MHcCAQEE'],
  ['the key of a kubeconfig', 'client-key-data: LS0tLS1CRUdJTiBFQyBQUklWQVRF', 'BQUklWQVRF'],
  ['the seed of an nkey', `seed SU${'A'.repeat(56)}`, 'AAAA'],
])('%s is in no line', (_, text, secret) => {
  const { log, lines } = openLog({ secrets: ['open "sesame!"'] });
  log.write('info', text, { error: text });
  expect(lines[0]).not.toContain(secret);
  expect(JSON.parse(lines[0] ?? '')).toHaveProperty('error');
});

test('lines that differ only in their numbers are counted, not repeated', () => {
  vi.useFakeTimers();
  const { log, lines } = openLog();
  const limited = new LimitedLog(log);
  for (let i = 0; i < 1000; i++) limited.write('warn', `node-${i} is silent`);
  limited.write('warn', 'something else');
  expect(lines).toHaveLength(21);
  vi.runAllTimers();
  vi.useRealTimers();
  expect(lines).toHaveLength(22);
  expect(lines[21]).toContain('980 more lines like this one: node-999 is silent');
});

test('debug lines are never limited', () => {
  const { log, lines } = openLog({ level: 'debug' });
  const limited = new LimitedLog(log);
  for (let i = 0; i < 100; i++) limited.write('debug', `node-${i} is synced`);
  limited.flush();
  expect(lines).toHaveLength(100);
});

test('a file that was moved is followed by a new one', () => {
  const path = join(folder, 'troupe.log');
  const old = join(folder, 'troupe.log.1');
  const file = new LogFile(path, expect.fail);
  file.write('before\n');
  expect(file.isMoved()).toBe(false);
  renameSync(path, old);
  expect(file.isMoved()).toBe(true);
  file.reopen();
  file.write('after\n');
  file.close();
  expect([old, path].map((name) => readFileSync(name, 'utf8'))).toEqual(['before\n', 'after\n']);
});

test('a file that cannot be opened is refused, and a full disk is reported once', () => {
  expect(() => new LogFile(join(folder, 'none', 'x.log'), () => {})).toThrow('cannot be written');
  const problems: string[] = [];
  const file = new LogFile('/dev/full', (problem) => void problems.push(problem));
  for (let i = 0; i < 100; i++) file.write('a line\n');
  file.close();
  expect(problems).toEqual([expect.stringContaining('ENOSPC')]);
});
