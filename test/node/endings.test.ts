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
  expect(end('throws').log[0]).toBe('RangeError: out of stock');
  expect(panics).toMatchObject([
    { text: 'uncaught RangeError: out of stock', stack: ['Timeout.fail [as _onTimeout] (endings.mjs:7)'] },
  ]);
});

test('a refusal names the line and the way out, and is no panic of the program', () => {
  const { code, log } = end('transport');
  expect(code).toBe(1);
  expect(log[0]).toMatch(
    /a worker thread \(node_modules\/thread-stream\/index\.js:\d+, from endings\.mjs:\d+\): .*pino/,
  );
  expect(panics).toEqual([]);
  expect(pods.omissions.at(-1)).toContain('is taken as a crash');
});

test('a busy wait takes virtual time', () => {
  expect(pods.resultOf(['endings', 'spins'])).toBe(3);
});

test('a full heap ends the container, and not the run', () => {
  const { code, log } = end('fillsHeap', { env: [{ name: 'NODE_OPTIONS', value: '--max-old-space-size=32' }] });
  expect([code, log.at(-1)]).toEqual([134, expect.stringContaining('heap out of memory')]);
});

test.each([
  ['handlesSignal', ['node'], 0],
  ['idles', ['node'], 137],
  ['idles', ['tini', '--', 'node'], 143],
])('at SIGTERM, one that %s under %j ends with %i', (name, command, code) => {
  const codes: unknown[] = [];
  const stop = pods.cluster.engine.record({
    sent: ({ type, body }) => type === 'process.exited' && codes.push((body as { exitCode: number }).exitCode),
  });
  const pod = pods.start([], { command: [...command, 'main.mjs', 'endings', name] });
  pods.cluster.engine.runFor(5000);
  pods.cluster.delete('pods', pod);
  pods.cluster.engine.runFor(35_000);
  stop();
  expect(codes[0]).toBe(code);
});
