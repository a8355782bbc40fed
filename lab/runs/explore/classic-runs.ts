/** Plans the runs with the classic faults, from what the first run without faults has shown. */

import type { SearchedFault } from '../../../story/format/story.ts';
import type { Activity, Moment } from '../coverage/activity.ts';
import type { UserProcess } from '../coverage/user-process.ts';
import { type Classic, chooseBusyMoment, classicsOf, drawClassic, isExposed } from './classics.ts';
import { withLastExposed } from './exposure.ts';
import { allowedOf } from './fault-limit.ts';
import { instantMs, type Schedule, type ScheduleCandidate } from './schedule.ts';
import { type FaultTargets, linkOf } from './workload-faults.ts';

/** A run without faults. */
export interface CalmRun {
  readonly seed: number;
  readonly processes: readonly UserProcess[];
  /** When all have started. The runs of its seed begin from this checkpoint. */
  readonly startedMs: number;
  /** Whether a client ends late, or has a new state or line late. It may check its results only then. */
  readonly hasLateCheck: boolean;
}

/** A classic with its run, which it lacks if it is not allowed. */
export interface PlannedClassic extends Classic {
  readonly candidate: ScheduleCandidate | undefined;
  state: 'planned' | 'drawn' | 'tried';
}

/** What the search knows about the processes of that run. */
interface Subjects {
  targetsAt(atMs: number): FaultTargets;
  isTarget(process: UserProcess): boolean;
  fits(kind: SearchedFault, process: UserProcess): boolean;
}

/** A beginning that is longer than the saved one by this many ms is saved too. */
export const worthSavingMs = 15_000;

export function planClassics(
  { seed, processes, startedMs, hasLateCheck }: CalmRun,
  { moments, fileCalls = [] }: Activity,
  { targetsAt, isTarget, fits }: Subjects,
): PlannedClassic[] {
  const { random, aim, links, processes: started } = targetsAt(startedMs);
  const running = started.filter(isTarget);
  const busy = new Map<string, Pick<Moment, 'atMs' | 'process'>>();
  for (const process of running)
    busy.getOrInsertComputed(process.workload, () => {
      const own = moments.filter((one) => one.process.workload === process.workload);
      return chooseBusyMoment(random, own, startedMs) ?? { atMs: startedMs + 5000, process };
    });
  const hasPeers = (one: UserProcess) => links.has(linkOf(one, one));
  const ifAllowed = (actions: Schedule | undefined) => {
    const schedule = allowedOf(actions ?? [], processes, aim.atOnce);
    return schedule.length === actions?.length ? schedule : undefined;
  };
  return classicsOf(running, fits, hasPeers, aim).map((one, classic) => {
    const { atMs, process } = busy.get(one.workload) as Moment;
    const targets = targetsAt(atMs);
    const actions = drawClassic(targets, one, process, atMs + instantMs);
    const exposed = actions && isExposed(one) ? withLastExposed(targets, actions, fileCalls) : undefined;
    const schedule = ifAllowed(exposed) ?? ifAllowed(actions);
    const sharedMs = atMs > startedMs + worthSavingMs ? Math.floor(atMs) - 1 : startedMs;
    const candidate = schedule && { schedule, seed, classic, sharedMs, ...(hasLateCheck && { isWhole: true }) };
    return { ...one, state: 'planned', candidate };
  });
}
