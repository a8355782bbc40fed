/** Which failures of a flow are put down to the lag between hosts. */

import { expect, test } from 'vitest';
import type { RunOutcome } from '../../outcome.ts';
import { describeStalls, type HostLag, type LaggedFlow } from './host-lags.ts';

const lag = (atMs: number, delayMs: number): HostLag => ({ atMs, delayMs, hosts: ['b', 'a'] });
const flowWith = (failures: LaggedFlow['seconds'][number]['failures'], timeoutMs = 100): LaggedFlow => ({
  name: 'visitors',
  timeoutMs,
  seconds: [
    { at: 5_000, failures },
    { at: 20_000, failures: { refused: 3 } },
  ],
});

test('says which failures fell into a stall, and how long it was', () => {
  expect(describeStalls([lag(5_400, 140), lag(9_000, 900)], [flowWith({ timeout: 2 })], [])).toEqual([
    'the verdict may be wrong: 2 of 5 failed requests of visitors, in the seconds from 0:05.0, fell into stalls of up to 140 ms between the hosts a and b; use less busy machines, or run it in virtual time',
  ]);
});

test.each([
  ['a quarter of the timeout', lag(5_400, 25), flowWith({ timeout: 1 }), 1],
  ['less than that', lag(5_400, 24), flowWith({ timeout: 1 }), 0],
  ['a lag before the requests', lag(4_999, 140), flowWith({ timeout: 1 }), 0],
  ['a lag that began while the last one was open', lag(6_200, 140), flowWith({ timeout: 1 }), 1],
  ['a lag after that', lag(6_300, 140), flowWith({ timeout: 1 }), 0],
  ['a server error, behind which a timeout may be', lag(5_400, 50), flowWith({ 'http-error': 1 }, 10_000), 1],
  ['a refusal, which no lag causes', lag(5_400, 140), flowWith({ refused: 1 }), 0],
])('%s', (_, one, flow, count) => {
  expect(describeStalls([one], [flow], [])).toHaveLength(count);
});

test('a failed claim about latency names the stalls in its period', () => {
  const verdicts = [{ asks: [{ about: 'latency', fromMs: 0, toMs: 6_000 }] }] as unknown as RunOutcome['verdicts'];
  expect(describeStalls([lag(5_400, 30), lag(9_000, 900)], [], verdicts)).toEqual([
    expect.stringContaining('the latencies include stalls of up to 30 ms'),
  ]);
});
