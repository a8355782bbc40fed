/** What a search has done to the user's workloads, and what it could check. Its result names the rest. */

import type { SearchedFault, Story } from '../../../../story/format/story.ts';
import type { UserProcess } from '../../coverage/user-process.ts';
import type { Aim } from '../faults/aim.ts';
import { damagedPods, leavesDiskError } from '../faults/disk-faults.ts';
import { kindOf } from '../faults/fault-kinds.ts';
import { hitBy } from '../faults/fault-limit.ts';
import { endOf, type ScheduleCandidate } from '../faults/schedule.ts';

/** What an exploration has done to a workload. */
export interface WorkloadReach {
  readonly workload: string;
  /** One of `reaches`. */
  readonly reach: number;
  /** Its messages and writes in the first run, which has no faults. */
  readonly counts: UserProcess['counts'];
  faults: number;
  /** Whether one of its nodes had nothing that must be spared. */
  canLosePower: boolean;
}

/** The first run that has passed although a server answered nobody after its faults. */
export interface SilentRun {
  readonly workload: string;
  readonly first: ScheduleCandidate;
}

/** A server is in steady use if it has answered this late in the run without faults, in ms after its start. */
const steadyMs = 20_000;

export class SearchReach {
  readonly workloads = new Map<string, WorkloadReach>();
  /** The kinds of faults that runs have had, and the length of the longest in ms. */
  readonly kinds = new Set<SearchedFault>();
  longestMs = 0;
  /** The names that their actions have in stories. */
  readonly actions = new Set<string>();
  /** Whether a run fails if the user's servers do not serve again. Without servers there is nothing to check. */
  checksProgress = true;
  silent: SilentRun | undefined;
  readonly #aim: Aim;
  readonly #story: Story;
  #steady: readonly string[] = [];

  constructor(aim: Aim, story: Story) {
    this.#aim = aim;
    this.#story = story;
  }

  /** Counts a run. The first has no faults. */
  add(
    candidate: ScheduleCandidate,
    all: readonly UserProcess[],
    hasPassed: boolean,
    mayPowerOff: (node: string) => boolean,
  ) {
    const { schedule } = candidate;
    const processes = all.filter((one) => !this.#aim.isOfCluster(one));
    const isFirst = this.workloads.size === 0;
    for (const action of schedule) {
      const kind = kindOf(action.act);
      if (kind !== undefined) this.kinds.add(kind);
      for (const name of Object.keys(action.act)) this.actions.add(name);
      this.longestMs = Math.max(this.longestMs, endOf(action) - action.atMs);
    }
    for (const process of processes) {
      const { workload, node, counts } = process;
      const known = this.workloads.getOrInsertComputed(workload, () => {
        const counts = { answer: 0, call: 0, api: 0, write: 0 };
        return { workload, reach: this.#aim.reachOf(process), counts, faults: 0, canLosePower: false };
      });
      if (isFirst) for (const kind of ['answer', 'call', 'api', 'write'] as const) known.counts[kind] += counts[kind];
      known.faults += schedule.filter(({ act }) => hitBy(act, [process]).length > 0).length;
      known.canLosePower ||= node !== undefined && mayPowerOff(node);
    }
    if (isFirst) this.#findServers(processes);
    else if (hasPassed && !this.checksProgress) this.#findSilence(candidate, processes);
  }

  #findServers(processes: readonly UserProcess[]): void {
    const servers = processes.filter(({ runs, counts }) => runs !== undefined && counts.answer > 0);
    this.checksProgress = servers.length === 0 || hasProgressCheck(this.#story, processes);
    const steady = servers.filter(({ answeredMs = 0, fromMs }) => answeredMs > fromMs + steadyMs);
    this.#steady = steady.map(({ workload }) => workload);
  }

  #findSilence(candidate: ScheduleCandidate, processes: readonly UserProcess[]): void {
    const { schedule } = candidate;
    const nodeOf = (pod: unknown) => processes.findLast(({ target }) => target.pod === pod)?.node;
    if (schedule.length === 0 || leavesDiskError(schedule, nodeOf) || damagedPods(schedule).length > 0) return;
    const healedMs = Math.max(...schedule.map(endOf));
    const hasAnswered = (name: string) =>
      processes.some(({ workload, answeredMs = 0 }) => workload === name && answeredMs > healedMs);
    const workload = this.#steady.find((name) => !hasAnswered(name));
    if (workload !== undefined) this.silent ??= { workload, first: candidate };
  }
}

/**
 * Returns whether something in a story needs its clients to be served: an adapter, the readiness of a client, or an
 * expectation that asks for more than ready pods.
 */
function hasProgressCheck({ expect = [], eventually = [] }: Story, processes: readonly UserProcess[]): boolean {
  const expectations = [...expect, ...eventually];
  const clients = processes.filter(({ counts }) => counts.answer === 0 && counts.call > 0);
  const awaitsClient = ({ workload, pod }: UserProcess) =>
    workload.includes('/job/') ? expectations.some(({ ready }) => ready) : pod?.hasReadinessProbe;
  return (
    processes.some(({ runs }) => runs === 'clients') ||
    clients.some(awaitsClient) ||
    expectations.some(({ pods, log, answers, cel, is }) => (pods && pods.count !== 0) || (log ?? answers ?? cel ?? is))
  );
}
