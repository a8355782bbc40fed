/** Tests of the moments that a failed run is shown from. */

import { expect, test } from 'vitest';
import type { CauseChain } from '../../../protocol/reasons/cause.ts';
import { beforeTriggerMs } from './first-failure.ts';

function answer(triggerMs: number, fromMs: number): CauseChain {
  const trigger = [{ code: 'fault', text: '', event: { kind: 'fault', what: '', atMs: triggerMs } }] as const;
  return { headline: '', fromMs, trigger, mechanism: [], lasted: [] };
}

test('a run is played from before the trigger of its first failure, and not of its largest', () => {
  expect(beforeTriggerMs({ causes: [answer(60_000, 60_200), answer(20_000, 34_000)] }, 34_000)).toBe(17_000);
});
