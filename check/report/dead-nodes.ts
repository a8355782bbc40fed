/** Which failures count after machines have died. */

import type { ScenarioName } from './check-report.ts';

/**
 * No manifest saves the requests that go to a dead pod until Kubernetes notices (50 s) and clients have given up its
 * connections. Where a Service has other pods, failures count only from this many ms after the death.
 */
export const noticedMs = 90_000;

/** Returns whether machines die in a scenario. */
export function isDeath(scenario: ScenarioName): boolean {
  return scenario === 'node' || scenario === 'zone';
}
