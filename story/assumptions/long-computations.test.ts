import { expect, test } from 'vitest';
import { allowedSilenceMs } from './long-computations.ts';

const httpGet = { port: 80 };

test.each([
  ['none', undefined, Number.POSITIVE_INFINITY],
  ['one that only connects', { tcpSocket: { port: 80 }, failureThreshold: 1 }, Number.POSITIVE_INFINITY],
  ['the default', { httpGet }, 21_000],
  ['one that fails at once', { exec: { command: ['check'] }, failureThreshold: 1, timeoutSeconds: 2 }, 2000],
  ['one that takes longer than its period', { httpGet, periodSeconds: 1, timeoutSeconds: 5 }, 15_000],
])('the silence that a liveness probe allows: %s', (_, probe, ms) => {
  expect(allowedSilenceMs(probe)).toBe(ms);
});
