/** Tests that `troupe cluster traffic` goes on when a busy cluster answers late. */

import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { createServer, type Server } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { RunFile } from '../../deploy/live/run-file.ts';
import { captureOutput } from '../shared/testing/captured-output.ts';
import { runTroupe } from '../troupe.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-traffic-'));
const output = captureOutput();
/** How long a cluster takes for an answer, in ms: longer than other commands wait. */
const lateMs = 2_500;
let server: Server;
let state: RunFile;
const asked: string[] = [];

beforeAll(async () => {
  vi.stubEnv('XDG_STATE_HOME', folder);
  mkdirSync(join(folder, 'troupe'));
  const control = join(folder, 'control.sock');
  state = RunFile.create(join(folder, 'troupe', 'run.json'), { since: 0, server: 'https://127.0.0.1:1', control });
  server = createServer((socket) => {
    socket.on('data', (data) => {
      const request = JSON.parse(String(data));
      asked.push(request.do);
      const results = { answered: 9, failed: 1, failures: { timeout: 1 }, p50Ms: 1, p99Ms: 2 };
      const answer = request.do === 'traffic' ? { name: 'traffic-1' } : results;
      setTimeout(() => socket.write(`${JSON.stringify(answer)}\n`), request.do === 'traffic-results' ? lateMs : 0);
    });
  });
  await new Promise<void>((resolve) => void server.listen(state.state.control, resolve));
});
afterAll(() => {
  server.close();
  state.release();
  vi.unstubAllEnvs();
  rmSync(folder, { recursive: true, force: true });
});

test('troupe cluster traffic waits for late results', async () => {
  expect(await runTroupe(['cluster', 'traffic', 'http://shop/', '--for', '3s'])).toBe(0);
  expect(output.out).toBe('90.0% of 10 answered  p50 1.0 ms  p99 2.0 ms  failed: 1 timeout\n');
  expect(asked).toEqual(['traffic', 'traffic-results', 'traffic-stop']);
});
