/** The order service of the examples charges twice, in a search and as real processes. Its fix does not. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { expect, onTestFinished, test } from 'vitest';
import { search } from '../../cli/testing-api.ts';
import { reservePort } from '../../engine/nats/testing/reserved-port.ts';
import { hasNatsServer, NatsServer } from '../../engine/nats/testing/server.ts';
import { hasGo } from '../go/has-go.ts';

const root = join(import.meta.dirname, '..', '..');
const example = join(root, 'examples', 'orders');

test.skipIf(!hasGo)('the search finds it', { timeout: 900_000 }, async () => {
  const output = mkdtempSync(join(tmpdir(), 'troupe-orders-'));
  onTestFinished(() => rmSync(output, { recursive: true }));
  const { findings } = await search(join(example, 'story.yaml'), { runs: 20, bail: true, shrink: false, output });
  expect(findings).toMatchObject([{ claim: 'no order is charged twice' }]);
});

function start(script: string, env: Record<string, string>) {
  const child = spawn(process.execPath, [join(example, script)], {
    env: { ...process.env, ...env },
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  onTestFinished(() => void child.kill('SIGKILL'));
  const lines: { order: string; tries?: number }[] = [];
  createInterface(child.stdout).on('line', (line) => lines.push(JSON.parse(line)));
  return { child, lines };
}

test.skipIf(!hasNatsServer).each([
  ['', 3],
  ['1', 1],
])('as real processes with FIXED=%s, a paused payments service charges an order %i times', async (FIXED, times) => {
  const server = await NatsServer.start();
  onTestFinished(() => server.dispose());
  const port = await reservePort();
  const payments = start('payments.ts', { NATS_URL: server.url, FIXED });
  start('orders.ts', { NATS_URL: server.url, PORT: String(port) });
  const order = async () => (await fetch(`http://127.0.0.1:${port}/`, { method: 'POST' })).text();
  await expect.poll(() => order().catch(String)).toContain('paid');
  payments.child.kill('SIGSTOP');
  const [id] = (await order()).split(' ');
  payments.child.kill('SIGCONT');
  await expect.poll(order).toContain('paid');
  const last = (await order()).split(' ')[0];
  await expect.poll(() => payments.lines.at(-1)?.order).toBe(last);
  expect(payments.lines.filter((line) => line.order === id)).toHaveLength(times);
  payments.child.kill();
  await once(payments.child, 'close');
});
