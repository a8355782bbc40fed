/** How a Node.js process ends, and what the run hears of it. */

import { afterAll, expect, test } from 'vitest';
import type { ProgramPanic } from '../../protocol/evidence.ts';
import { mainScript, NodePods } from './pods.ts';

const pods = new NodePods(mainScript);
afterAll(() => pods.release());
const panics: ProgramPanic[] = [];
pods.cluster.engine.record({
  reported: (_address, evidence) => evidence.type === 'program.panicked' && panics.push(evidence),
});

function end(name: string, container?: object) {
  panics.length = 0;
  return pods.run(['main.mjs', 'endings', name], container);
}

test.each([
  ['throws', 1, 1],
  ['rejects', 1, 1],
  ['recovers', 0, 0],
  ['setsCode', 3, 0],
  ['waitsForEver', 13, 0],
])('one that %s ends with %i', (name, code, panicCount) => {
  expect([end(name).code, panics.length]).toEqual([code, panicCount]);
});

test('an uncaught exception is a panic, with its place', () => {
  expect(end('throws').log).toContain('RangeError: out of stock');
  expect(panics).toMatchObject([
    { text: 'uncaught RangeError: out of stock', stack: ['Timeout.fail [as _onTimeout] (endings.mjs:7)'] },
  ]);
});

test('a transport of pino logs from its worker thread', () => {
  expect([end('transport'), panics]).toEqual([{ code: 0, log: ['{"level":30,"msg":"sent"}'] }, []]);
});

test('a busy wait takes virtual time', () => {
  expect(pods.resultOf(['endings', 'spins'])).toBe(3);
});

test('a full heap ends the container, and not the run', () => {
  const { code, log } = end('fillsHeap', { env: [{ name: 'NODE_OPTIONS', value: '--max-old-space-size=32' }] });
  // The first process does not get its own SIGABRT, so `abort` ends it with a fault.
  expect([code, log.join()]).toEqual([139, expect.stringContaining('heap out of memory')]);
  expect(panics).toHaveLength(1);
});

test.each([
  [['node', 'main.mjs', 'endings', 'handlesSignal'], 0],
  [['node', 'main.mjs', 'endings', 'idles'], 137],
  [['sh', '-c', 'exec node main.mjs endings handlesSignal'], 0],
  [['sh', '-c', 'node main.mjs endings handlesSignal; true'], 137],
])('at SIGTERM, %j ends with %i', (command, code) => {
  const codes: unknown[] = [];
  const stop = pods.cluster.engine.record({
    sent: ({ type, body }) => type === 'process.exited' && codes.push((body as { exitCode: number }).exitCode),
  });
  const pod = pods.start([], { command });
  pods.cluster.engine.runFor(5000);
  pods.cluster.delete('pods', pod);
  pods.cluster.engine.runFor(35_000);
  stop();
  expect(codes[0]).toBe(code);
});
