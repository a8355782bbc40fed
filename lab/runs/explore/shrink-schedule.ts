/**
 * Shrinks the faults of a finding in a workload: fewer, and shorter. The cluster and its objects stay, since each change of
 * them would move the moments that the faults are aimed at.
 */

import { formatMs, parseMs } from '../../../story/value-formats.ts';
import type { UserProcess } from '../coverage/user-process.ts';
import { PoolEnded } from '../trial/pool.ts';
import { type DistinctFailure, reasonOfFinding } from './distinct-failures.ts';
import type { Replay } from './explore.ts';
import { kindOf } from './fault-kinds.ts';
import type { Schedule, ScheduleCandidate, ScheduledAction } from './schedule.ts';

/** The smallest form of a finding. */
export interface ShrunkFinding extends DistinctFailure {
  /** Whether the time was over before all was tried. */
  readonly isCutShort: boolean;
}

/** A fault is not made shorter than this, in ms. */
const shortestMs = 500;

/** Returns the smallest schedule that fails for the same reason. */
export async function shrinkSchedule(finding: DistinctFailure, replay: Replay): Promise<ShrunkFinding> {
  let best = finding;
  const fails = async (change: Partial<ScheduleCandidate>) => {
    const candidate = { ...best.candidate, ...change };
    const trial = await replay(candidate);
    const reason = reasonOfFinding(trial, candidate.schedule);
    if (reason?.symptom === finding.reason.symptom) best = { ...best, candidate, trial, reason };
    return best.trial === trial;
  };
  const now = (): Schedule => best.candidate.schedule;
  try {
    if (best.candidate.isWhole) await fails({ isWhole: false });
    for (let before = now().length + 1; now().length < before; ) {
      before = now().length;
      // From the last one on: removing it moves nothing before it.
      for (let i = before - 1; i >= 0; i--) await fails({ schedule: now().toSpliced(i, 1) });
    }
    const killed = withKills(now(), finding.trial.activity?.processes ?? []);
    if (killed !== undefined) await fails({ schedule: killed });
    // Faults that begin together are shortened together.
    for (const atMs of new Set(now().map((one) => one.atMs))) {
      const lengthOf = (one: ScheduledAction) => (one.atMs === atMs ? parseMs(one.act.for ?? '0') : 0);
      const failsWithin = (ms: number) =>
        fails({
          schedule: now().map((one) => (lengthOf(one) > ms ? { ...one, act: { ...one.act, for: formatMs(ms) } } : one)),
        });
      let ms = Math.max(...now().map(lengthOf));
      if (ms <= shortestMs || (await failsWithin(shortestMs))) continue;
      do ms = Math.ceil(ms / 200) * 100;
      while (ms > shortestMs && (await failsWithin(ms)));
    }
    return { ...best, isCutShort: false };
  } catch (error) {
    if (error instanceof PoolEnded) return { ...best, isCutShort: true };
    throw error;
  }
}

/** Returns a schedule with kills in place of its power cuts; undefined if it has none. */
function withKills(schedule: Schedule, processes: readonly UserProcess[]): Schedule | undefined {
  if (!schedule.some(({ act }) => kindOf(act) === 'power-cut')) return undefined;
  return schedule.flatMap((action): Schedule => {
    if (kindOf(action.act) !== 'power-cut') return [action];
    const hit = processes.filter(({ node, runs }) => node === action.act.crash?.node && runs !== undefined);
    return hit.map(({ target }) => ({ atMs: action.atMs, act: { crash: target } }));
  });
}
