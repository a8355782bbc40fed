/** An audit log on a slow disk, and on one that is full for a while. */

import { beforeEach, expect, test } from 'vitest';
import { AuditLogFile } from './log-file.ts';

/** A disk with limited room, whose writes wait until it is ready. */
const disk = { text: '', room: Number.POSITIVE_INFINITY, isReady: Promise.resolve() };

const openLog = () =>
  new AuditLogFile('audit.log', async () => ({
    write: async (bytes, offset = 0) => {
      await disk.isReady;
      const written = Buffer.from(bytes).subarray(offset, offset + disk.room);
      if (written.length === 0) throw new Error('ENOSPC: no space left on device, write');
      disk.text += written;
      disk.room -= written.length;
      return { bytesWritten: written.length };
    },
    close: async () => {},
  }));

beforeEach(() => {
  Object.assign(disk, { text: '', room: Number.POSITIVE_INFINITY, isReady: Promise.resolve() });
});

const line = (text: string) => Buffer.from(text);

test('a log goes on after its disk was full, and says what is missing', async () => {
  const log = openLog();
  disk.room = 'first\nsec'.length;
  for (const text of ['first', 'second', 'third']) log.write(line(text));
  await expect.poll(() => disk.room).toBe(0);
  await new Promise((resolve) => setImmediate(resolve));
  disk.room = 1_000;
  log.write(line('fourth'));
  await expect(log.close()).rejects.toThrow('2 events are missing from the audit log audit.log: ENOSPC');
  expect(disk.text).toBe('first\nsec\nfourth\n');
});

test('requests wait for a slow disk only when very much waits already', async () => {
  const log = openLog();
  let goOn = () => {};
  disk.isReady = new Promise((resolve) => {
    goOn = resolve;
  });
  const large = Buffer.alloc(30 * 1024 * 1024, 'a');
  expect([log.write(large), log.write(large)]).toEqual([undefined, undefined]);
  const waiting = log.write(large);
  expect(waiting).toBeInstanceOf(Promise);
  goOn();
  await waiting;
  expect(log.write(line('small'))).toBeUndefined();
  await log.close();
  expect(disk.text).toHaveLength(3 * (large.length + 1) + 'small\n'.length);
});
