/** Holds Troupe against what real programs on Linux have shown. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { type ApiFigures, apiScenarios } from './api-scenario.ts';
import { simulateApi } from './api-simulated.ts';
import { apiDifferences, timeDifferences } from './differences.ts';
import { readMeasured } from './measured.ts';
import { asMeasured, scenarios } from './scenario.ts';
import { sendTimesOf, simulate } from './simulated.ts';

const page = readFileSync(join(import.meta.dirname, '../../docs/reference/fidelity.md'), 'utf8');
const measured = readMeasured();

test.each(scenarios)('requests take as long as on Linux: $name', (scenario) => {
  const { name, differs = {} } = scenario;
  const real = measured[name];
  if (real === undefined) throw new Error('it was not measured: npm run check:linux -- --keep');
  expect(timeDifferences(real, simulate(asMeasured(scenario, real)))).toEqual(Object.keys(differs));
  for (const sentence of Object.values(differs)) expect(page).toContain(sentence);
});

test('the real client gets the time of each request that Troupe sends, whatever a request costs', () => {
  const scenario = { name: 'short', cpuMs: 0.1, threads: 2, ratePerSecond: 50, seconds: 4, keepsConnections: false };
  const times = sendTimesOf(scenario);
  expect(times).toHaveLength(simulate(scenario).requests);
  expect(times.at(-1)).toBeGreaterThan(3800);
  expect(sendTimesOf({ ...scenario, cpuMs: 14 })).toEqual(times);
});

test.each(apiScenarios)('a controller manager reacts within 25 % of the time of a real one: $name', (scenario) => {
  const real = readMeasured<ApiFigures>()[scenario.name];
  if (real === undefined) throw new Error('it was not measured: npm run check:linux -- API --keep');
  const ours = simulateApi(scenario);
  expect(apiDifferences(real, ours), JSON.stringify({ real, ours })).toEqual([]);
});
