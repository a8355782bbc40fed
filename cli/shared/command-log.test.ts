/** Tests of what a command prints and logs: each thing is in each place once. */

import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { UsageError } from './arguments.ts';
import { type CommandOutput, runWithLog } from './command-log.ts';
import { captureOutput } from './testing/captured-output.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-command-log-'));
afterAll(() => rmSync(folder, { recursive: true }));
const output = captureOutput();

const messagesIn = (text: string) =>
  text
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line).msg);

async function speak({ print, advise, warn, log }: CommandOutput): Promise<number> {
  print('it begins');
  advise('press Ctrl-C');
  warn('it is late');
  log.write('info', 'a leader is elected');
  return 0;
}

test('without a log, a command prints what it always printed', async () => {
  expect(await runWithLog({}, { fields: {} }, speak)).toBe(0);
  expect(output).toEqual({ out: 'it begins\npress Ctrl-C\n', err: 'warning: it is late\n' });
});

test('a file has what is printed, and more', async () => {
  const log = join(folder, 'a.log');
  await runWithLog({ log }, { fields: { host: 'a' } }, speak);
  expect(output).toEqual({ out: 'it begins\npress Ctrl-C\n', err: 'warning: it is late\n' });
  expect(messagesIn(readFileSync(log, 'utf8'))).toEqual(['it begins', 'it is late', 'a leader is elected']);
});

test('a log on standard error takes the place of what is printed, errors included', async () => {
  const code = await runWithLog({ log: '-' }, { fields: {} }, async (commandOutput) => {
    await speak(commandOutput);
    throw new UsageError('there is no such thing', 'ask for another');
  });
  expect([code, output.out]).toEqual([2, '']);
  const end = expect.stringMatching(/^ended by an error: there is no such thing/);
  expect(messagesIn(output.err)).toEqual(['it begins', 'it is late', 'a leader is elected', end]);
});

test('an error is in the file, and the caller gets it', async () => {
  const log = join(folder, 'b.log');
  const fail = () => Promise.reject(new Error('lost its lease'));
  await expect(runWithLog({ log }, { fields: {} }, fail)).rejects.toThrow('lost its lease');
  expect(messagesIn(readFileSync(log, 'utf8'))).toEqual(['ended by an error: lost its lease']);
});
