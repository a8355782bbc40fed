/** Tests which probe a kill is blamed on when its Event names none. */

import { expect, test } from 'vitest';
import type { KubernetesEvent, Pod } from '../objects.ts';
import { killingProbeOf } from './container-reason.ts';

test.each([
  ['Never', 'Liveness', 30, 'liveness'],
  ['Never', 'Startup', 29, 'startup'],
  ['Never', 'Startup', 10, undefined],
  ['Never', 'Readiness', 30, undefined],
  ['Always', 'Liveness', 30, undefined],
])('under %s, a %s probe that failed at %i s explains a stop at 30 s as: %s', (restartPolicy, kind, seconds, probe) => {
  const events = [
    { reason: 'Unhealthy', message: `${kind} probe failed: refused`, lastTimestamp: `2026-01-01T00:00:${seconds}Z` },
    { reason: 'Killing', message: 'Stopping container web', lastTimestamp: '2026-01-01T00:00:30Z' },
  ];
  expect(killingProbeOf({ spec: { restartPolicy } } as Pod, events as KubernetesEvent[])).toBe(probe);
});
