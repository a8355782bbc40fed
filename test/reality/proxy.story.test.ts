/** Holds Troupe's ingress proxies against what real nginx and Traefik have shown. */

import { expect, test } from 'vitest';
import { proxyDifferences } from './differences.ts';
import { readMeasured } from './measured.ts';
import { type ProxyFigures, proxyScenarios } from './proxy-scenario.ts';
import { simulateProxy } from './proxy-simulated.ts';

const measured = readMeasured<ProxyFigures>();

test.each(proxyScenarios)('the failed requests and the gap are within 25 % of the real ones: $name', (scenario) => {
  const real = measured[scenario.name];
  if (real === undefined) throw new Error('it was not measured: npm run check:linux -- proxy --keep');
  const ours = simulateProxy(scenario);
  expect(proxyDifferences(real, ours), JSON.stringify({ real, ours })).toEqual([]);
});
