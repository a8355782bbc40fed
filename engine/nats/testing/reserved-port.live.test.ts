/** Tests that a reserved port stays with its test, also while nothing listens on it. */

import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { expect, test } from 'vitest';
import { reservePort } from './reserved-port.ts';

test('ports that are reserved at once differ, and are below those that the system chooses', async () => {
  const ports = await Promise.all(Array.from({ length: 5 }, reservePort));
  expect(new Set(ports).size).toBe(5);
  expect(Math.max(...ports)).toBeLessThan(32_768);
});

test('another process cannot reserve the same port', async () => {
  const port = await reservePort();
  const other = createSocket('udp4');
  const bound = once(other, 'listening');
  other.bind(port, '127.0.0.1');
  await expect(bound.finally(() => other.close())).rejects.toMatchObject({ code: 'EADDRINUSE' });
});
