/** Reads the history of a run by the workloads of its simulated copy: what blocked, what found no node, and what was down. */

import { controllerOf, objectKey, splitKey } from '../../protocol/kubernetes/meta.ts';
import { appendTo } from '../../protocol/multimap.ts';
import type { Story } from '../../story/format/story.ts';
import type { DrainBlocker, PodHistory, PodTimeline } from '../../story/play/pod-history.ts';
import type { CopiedWorkload } from '../dump/copied-owners.ts';
import { type CheckFinding, type ClusterProblemCode, clusterProblems } from '../report/check-report.ts';
import type { ReadyNeed } from './needs.ts';
import type { PlannedPool } from './pools.ts';
import type { MachineLoss, Rehearsal } from './rehearsal.ts';

/** The worst that happened to a workload in a run. */
export interface ClusterProblem {
  readonly code: ClusterProblemCode;
  readonly workload: CopiedWorkload;
  readonly run: CopyRun;
  /** The nodes, or the zone. */
  readonly places: readonly string[];
  readonly blocker?: DrainBlocker | undefined;
  /** A pod that found no node, if only for a while. */
  readonly pending?: PodTimeline | undefined;
  readonly gap?: ReadyGap | undefined;
  /** Set if it came only in a further order of the nodes. */
  readonly needsBadOrder?: boolean;
  /** For a problem that is read from the dump: its cause in a few words. */
  readonly cause?: string;
  /** Set if it rests on something that the dump does not show. It is then a question. */
  readonly caveat?: ProblemCaveat | undefined;
}

/** A question, and what to do about it. */
export type ProblemCaveat = Required<Pick<CheckFinding, 'asks' | 'question' | 'advice'>>;

type Observed = Pick<ClusterProblem, 'workload' | 'run' | 'gap' | 'pending'>;

/** The longest time in which a need was not met. */
export interface ReadyGap {
  readonly need: ReadyNeed;
  /** The pod with which the first such time began. */
  readonly last: PodTimeline;
  readonly ms: number;
  readonly isLasting: boolean;
}

/** What a check has found out before it tries fixes. */
export interface RehearsalFacts {
  /** The rotation, and then the losses. */
  readonly runs: readonly [CopyRun, ...CopyRun[]];
  readonly pools: readonly PlannedPool[];
  readonly needs: readonly ReadyNeed[];
  readonly problems: readonly ClusterProblem[];
  /** The nodes whose loss would matter, and was not simulated. */
  readonly untried: readonly string[];
  /** The workloads whose worst order of nodes was not simulated. */
  readonly unordered?: readonly CopiedWorkload[];
  readonly seed: number;
  readonly accepted: Readonly<Record<string, string>>;
}

/** A pod that gets a node sooner has only waited for another to terminate, in ms. */
const briefWaitMs = 45_000;

/** A run that has ended. */
export class CopyRun {
  readonly rehearsal: Rehearsal;
  readonly story: Story;
  readonly history: PodHistory;
  readonly loss: MachineLoss | undefined;
  readonly #endMs: number;
  readonly #lives = new Map<CopiedWorkload | undefined, PodTimeline[]>();
  /** By the keys of pods, and by `namespace/Kind/name` of their controllers. */
  readonly #workloads = new Map<string, CopiedWorkload | undefined>();

  constructor(rehearsal: Rehearsal, story: Story, history: PodHistory, endMs: number, loss?: MachineLoss) {
    this.rehearsal = rehearsal;
    this.story = story;
    this.history = history;
    this.loss = loss;
    this.#endMs = endMs;
    for (const one of rehearsal.copy.workloads) {
      for (const pod of one.copies.values()) this.#workloads.set(objectKey(pod), one);
      for (const { kind, metadata } of one.owners)
        this.#workloads.set(`${one.namespace}/${kind}/${metadata.name}`, one);
    }
    for (const life of history.pods.values()) {
      const workload =
        this.#workloads.get(life.key) ?? this.#workloads.get(`${splitKey(life.key).namespace}/${life.owner}`);
      this.#workloads.set(life.key, workload);
      appendTo(this.#lives, workload, life);
    }
  }

  /** Returns the pods of a workload just before the first fault. */
  podsAtFirst(workload: CopiedWorkload): { key: string; node: string | undefined; isReady: boolean }[] {
    const isBefore = (ms = Number.POSITIVE_INFINITY) => ms < this.rehearsal.beginMs;
    return this.#livesOf(workload)
      .filter(({ createdMs, deletedMs }) => isBefore(createdMs) && !isBefore(deletedMs))
      .map(({ key, node, scheduledMs, readyMs }) => ({
        key,
        node: isBefore(scheduledMs) ? node : undefined,
        isReady: readyMs.filter((ms) => isBefore(ms)).length % 2 === 1,
      }));
  }

  /** Returns the pods of a workload that have no node at the end. */
  pendingAtEnd(workload: CopiedWorkload): PodTimeline[] {
    return this.#livesOf(workload).filter(({ node, deletedMs }) => node === undefined && deletedMs === undefined);
  }

  /** Returns one problem for each workload that had any. */
  problems(needs: readonly ReadyNeed[]): ClusterProblem[] {
    const rankOf = ({ need }: ReadyGap) =>
      clusterProblems.indexOf(need.code) + (need.caveat ? clusterProblems.length : 0);
    const allGaps = needs
      .flatMap((need) => this.#gapOf(need) ?? [])
      .sort((a, b) => rankOf(a) - rankOf(b) || b.ms - a.ms);
    const gaps = Map.groupBy(allGaps, ({ last }) => this.#workloads.get(last.key));
    const allBlockers = this.history.rotations.flatMap(({ node, blockers }) =>
      blockers.map((blocker) => ({ node, blocker })),
    );
    const blockers = Map.groupBy(allBlockers, ({ blocker }) => this.#workloads.get(blocker.pod));
    return this.rehearsal.copy.workloads.flatMap((workload): ClusterProblem[] => {
      if (workload.kind === 'DaemonSet') return [];
      const pending = this.#pendingOf(workload);
      const gap = gaps.get(workload)?.find(({ need }) => !need.mayRestart || (pending && !this.loss));
      const observed = { workload, run: this, gap, pending };
      if (this.loss !== undefined) return gap ? [{ ...observed, code: gap.need.code, places: [this.loss.name] }] : [];
      const blocked = blockers.get(workload);
      return blocked ? [problemOfBlockers(observed, blocked)] : this.#problemOfEvictions(observed);
    });
  }

  /** Returns the workloads with a pod that had to wait for a node. */
  get waiting(): CopiedWorkload[] {
    return this.rehearsal.copy.workloads.filter((one) => one.kind !== 'DaemonSet' && this.#pendingOf(one));
  }

  /** Returns the workloads that had an emptyDir on drained nodes. */
  get withEmptyDir(): { workload: CopiedWorkload; nodes: string[] }[] {
    const drained = new Set(this.history.rotations.map(({ node }) => node));
    return this.rehearsal.copy.workloads.flatMap((workload) => {
      const nodes = workload.pods.flatMap(({ spec: { nodeName = '', volumes } }) =>
        drained.has(nodeName) && volumes?.some(({ emptyDir }) => emptyDir) ? nodeName : [],
      );
      return workload.kind === 'DaemonSet' || nodes.length === 0 ? [] : { workload, nodes: [...new Set(nodes)] };
    });
  }

  /** Returns whether a pod of a workload was replaced on another node. */
  hasMoved(workload: CopiedWorkload): boolean {
    return this.#livesOf(workload).some(
      ({ createdMs, node }) =>
        createdMs >= this.rehearsal.beginMs && node && node !== this.#lastNodeLeft(workload, createdMs),
    );
  }

  #problemOfEvictions(observed: Observed): ClusterProblem[] {
    const { workload, gap, pending } = observed;
    const found = (code: ClusterProblemCode, node: string | undefined) => [
      { ...observed, code, places: node === undefined ? [] : [node] },
    ];
    const left = this.#lastNodeLeft(workload, pending?.createdMs ?? this.#endMs);
    if (workload.kind === 'Pod' && left !== undefined) return found('lost', left);
    const lacksRoom = pending !== undefined && (gap !== undefined || pending.node === undefined);
    if (lacksRoom && gap?.need.code !== 'webhook') return found('no-room', left);
    return gap ? found(gap.need.code, gap.last.node) : [];
  }

  /** Returns the node of the last pod that was deleted until some time. */
  #lastNodeLeft(workload: CopiedWorkload, untilMs: number): string | undefined {
    const gone = this.#livesOf(workload).filter(({ deletedMs = Number.POSITIVE_INFINITY }) => deletedMs <= untilMs);
    return gone.sort((a, b) => Number(a.deletedMs) - Number(b.deletedMs)).at(-1)?.node;
  }

  #livesOf(workload: CopiedWorkload): PodTimeline[] {
    return this.#lives.get(workload) ?? [];
  }

  /** A replacement has the name of its pod, or the same ReplicaSet. It does not inherit a role from that. */
  #countedLives(workload: CopiedWorkload, { only, caveat }: ReadyNeed): PodTimeline[] {
    if (only === undefined) return this.#livesOf(workload);
    const keys = only.flatMap((real) => workload.copies.get(real) ?? []).map(objectKey);
    const owners = caveat === 'role' ? [] : only.map((real) => `ReplicaSet/${controllerOf(real)?.name}`);
    return this.#livesOf(workload).filter(({ key, owner = '' }) => keys.includes(key) || owners.includes(owner));
  }

  /** Waiting for an autoscaler's node is no lack of room. */
  #pendingOf(workload: CopiedWorkload): PodTimeline | undefined {
    const { beginMs, copy } = this.rehearsal;
    const lasting = this.pendingAtEnd(workload);
    if (lasting.length > this.podsAtFirst(workload).filter(({ node }) => node === undefined).length)
      return lasting.at(-1);
    return this.#livesOf(workload).find(
      ({ createdMs, scheduledMs = 0, unschedulable, node }) =>
        createdMs >= beginMs &&
        unschedulable &&
        scheduledMs - createdMs > briefWaitMs &&
        !copy.cluster.nodeGroups?.some(({ name }) => node?.startsWith(name)),
    );
  }

  #gapOf(need: ReadyNeed): ReadyGap | undefined {
    const { beginMs } = this.rehearsal;
    const changes = need.workloads
      .flatMap((one) => this.#countedLives(one, need))
      .flatMap((life) => {
        // A pod serves nobody from the moment its node dies, long before Kubernetes notices.
        const isDead = this.loss?.nodes.includes(life.node ?? '');
        const times = isDead ? life.readyMs.filter((ms) => ms < beginMs) : life.readyMs;
        if (isDead && times.length % 2 === 1) times.push(beginMs);
        return times.map((ms, i) => ({ ms, life, by: i % 2 === 0 ? 1 : -1 }));
      });
    let ready = 0;
    let longest = undefined as ReadyGap | undefined;
    let open: (typeof changes)[0] | undefined;
    for (const change of changes.sort((a, b) => a.ms - b.ms || b.by - a.by)) {
      ready += change.by;
      if (change.by < 0 && ready === need.least - 1 && change.ms >= beginMs) open = change;
      if (open === undefined || ready < need.least) continue;
      if (change.ms - open.ms > (longest?.ms ?? 0))
        longest = {
          need,
          last: longest?.last ?? open.life,
          ms: change.ms - open.ms,
          isLasting: need.webhook?.locksItself === true,
        };
      open = undefined;
    }
    return open === undefined ? longest : { need, last: open.life, ms: this.#endMs - open.ms, isLasting: true };
  }
}

function problemOfBlockers(
  observed: Observed,
  all: readonly { node: string; blocker: DrainBlocker }[],
): ClusterProblem {
  const lasting = all.filter(({ blocker }) => blocker.deadline === undefined);
  const blocked = lasting.length > 0 ? lasting : all;
  // A pod that was forced out can block again, on a node that it would never have reached.
  const atHome = blocked.filter(({ node }) => observed.workload.pods.some(({ spec }) => spec.nodeName === node));
  const own = atHome.length > 0 ? atHome : blocked;
  const places = [...new Set(own.map(({ node }) => node))];
  return {
    ...observed,
    code: lasting.length > 0 ? 'blocked' : 'lost',
    places,
    blocker: own[0]?.blocker,
    gap: undefined,
  };
}
