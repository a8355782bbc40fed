/** The faults that a search tries first, each once and just after a reply to a client: those that Jepsen begins with. */

import type { SearchedFault } from '../../../../story/format/story.ts';
import { replicaOf, type UserProcess } from '../../coverage/user-process.ts';
import type { Aim } from '../faults/aim.ts';
import { diskFaultMs, minorityOf } from '../faults/disk-faults.ts';
import { restartMs } from '../faults/fault-limit.ts';
import { type FaultTargets, linkOf } from '../faults/fault-targets.ts';
import { endOf, type ScheduledAction, startAt } from '../faults/schedule.ts';
import { drawNamedFault, type FaultName, outlast } from '../faults/workload-faults.ts';

/** Each fault with its kind, and the draws that it tries one after the other. */
const faults = {
  'power cut': ['power-cut', 'power'],
  kill: ['kill', 'crash'],
  'quick restart': ['power-cut', 'reboot', 'crash'],
  'power cut after a restart': ['power-cut', 'afterRestart'],
  'power cut on a slow disk': ['slow-disk', 'slowSyncs'],
  'power cut after failed syncs': ['failed-sync', 'failedSyncs'],
  'power cut after a retried sync': ['failed-sync', 'retriedSyncs'],
  'full volume': ['full-volume', 'fullVolume'],
  partition: ['partition', 'partition', 'isolate'],
  'restart while the majority changes': ['partition', 'changeMajority'],
  'repeated datagrams': ['duplicate', 'duplicate'],
  'reordered datagrams': ['reorder', 'reorder'],
  pause: ['pause', 'pause'],
  'late messages': ['delay', 'late'],
  'split reads': ['split-reads', 'splitReads'],
  'pause with small buffers': ['small-buffers', 'smallBuffers'],
  'held partition': ['partition', 'partition', 'isolate'],
  'held pause': ['pause', 'pause'],
  'stalled disk': ['slow-disk', 'stalledDisk'],
  'partition while clocks drift': ['clock', 'driftAndPartition'],
  'empty disk': ['empty-disk', 'emptyDisk'],
  'flipped bit': ['bit-flip', 'flip'],
  'cut-off file': ['truncation', 'truncate'],
} as const satisfies Record<string, readonly [SearchedFault, ...FaultName[]]>;

/** A fault, and how many replicas of a workload it hits. */
export interface Classic {
  readonly workload: string;
  readonly fault: keyof typeof faults;
  readonly kind: SearchedFault;
  readonly of: 'one' | 'all';
}

/** These last until it shows whether the other members serve on their own. */
const heldFaults: readonly Classic['fault'][] = ['held partition', 'held pause', 'stalled disk'];

/** Those that lose the most come first. */
const order: readonly (readonly [Classic['fault'], Classic['of']])[] = [
  ['power cut', 'all'],
  ['kill', 'all'],
  ['quick restart', 'one'],
  ['power cut on a slow disk', 'all'],
  ['power cut after failed syncs', 'all'],
  ['power cut after a restart', 'all'],
  ['repeated datagrams', 'one'],
  ['reordered datagrams', 'one'],
  ['flipped bit', 'one'],
  ['cut-off file', 'one'],
  ['empty disk', 'one'],
  ['partition while clocks drift', 'one'],
  ['partition', 'one'],
  ['pause', 'one'],
  ['late messages', 'one'],
  ['split reads', 'all'],
  ['pause with small buffers', 'one'],
  ...heldFaults.map((fault) => [fault, 'one'] as const),
  ['kill', 'one'],
  ['power cut', 'one'],
  ['restart while the majority changes', 'one'],
  ['full volume', 'all'],
  ['power cut after a retried sync', 'all'],
];

/** Replicas that talk to each other have different roles, so these hit each in turn, beginning with the leader. */
const faultsInTurn: readonly Classic['fault'][] = [
  'quick restart',
  'partition',
  'pause',
  'kill',
  'power cut',
  'late messages',
  'pause with small buffers',
  'partition while clocks drift',
];
const turnsMax = 5;
/** The time between two turns, unless a replica has to restart. */
const catchUpMs = 2000;

const lastingFaults: readonly Classic['fault'][] = [
  'pause',
  'partition',
  'late messages',
  'repeated datagrams',
  'reordered datagrams',
  'split reads',
  'pause with small buffers',
  'partition while clocks drift',
];
/** Such a fault outlasts the timers up to this length. */
const usualTimerMs = 10_000;
/** The silence of a single replica outlasts the timers up to this length. */
const longTimerMs = 30_000;

/** Returns the classics of the workloads of some processes, of the kinds that `fit`. None hits the same replicas as another. */
export function classicsOf(
  processes: readonly UserProcess[],
  fits: (kind: SearchedFault, process: UserProcess) => boolean,
  hasPeers: (process: UserProcess) => boolean,
  { heldMs, drift }: Partial<Pick<Aim, 'heldMs' | 'drift'>> = {},
): Classic[] {
  const workloads = [...new Set(processes.map(({ workload }) => workload))];
  const formsMajority = (one: UserProcess) => minorityOf(one, processes) > 0 && hasPeers(one);
  return order.flatMap(([fault, of]) =>
    workloads.flatMap((workload): Classic[] => {
      const own = processes.filter((one) => one.workload === workload);
      const count = new Set(own.map(replicaOf)).size;
      const [kind, draw] = faults[fault];
      // Without peers, these are a power cut and a routine hang.
      if ((draw === 'reboot' || draw === 'pause') && own.some(({ pod }) => pod) && !own.some(hasPeers)) return [];
      if (draw === 'changeMajority' && !own.some(formsMajority)) return [];
      if (isHeld({ fault }) && (heldMs === undefined || !own.some(formsMajority))) return [];
      // Pods get these from a nemesis.
      if (draw === 'late' && (count === 1 || own.some(({ pod }) => pod) || !own.some(hasPeers))) return [];
      if (draw === 'afterRestart' && !own.some(({ counts }) => counts.write > 0)) return [];
      // Only an unchanged program is told that a sync has failed.
      if (draw === 'retriedSyncs' && !own.some(({ runs }) => runs === 'unchanged')) return [];
      if (draw === 'driftAndPartition' && (drift === undefined || count === 1)) return [];
      const isFirst = order.find(([other]) => other === fault)?.[1] === of;
      const isDistinct = isFirst || count > 1;
      return isDistinct && own.some((one) => fits(kind, one))
        ? [{ workload, fault, kind, of: count === 1 ? 'one' : of }]
        : [];
    }),
  );
}

export function isHeld({ fault }: Pick<Classic, 'fault'>): boolean {
  return heldFaults.includes(fault);
}

/** Returns whether the majority changes after it, so that the member that it has hit last must remember alone. */
export function isExposed({ fault, of }: Classic): boolean {
  return of === 'one' && (fault === 'kill' || fault === 'power cut');
}

/** Returns the actions of a classic that hits `first` and other replicas; undefined where that is not allowed. */
export function drawClassic(
  targets: FaultTargets,
  classic: Classic,
  first: UserProcess,
  atMs: number,
): ScheduledAction[] | undefined {
  const others = targets.processes.filter(
    (one) => one !== first && one.workload === first.workload && one.target.container === first.target.container,
  );
  const turns = [first, ...others].sort((a, b) => Number(b.isLeader ?? false) - Number(a.isLeader ?? false));
  if (isHeld(classic)) return drawHeld(targets, classic, turns, atMs);
  if (classic.of !== 'one' || !faultsInTurn.includes(classic.fault) || !targets.links.has(linkOf(first, first)))
    return drawTogether(targets, classic, first, atMs);
  const actions: ScheduledAction[] = [];
  const round = turns.slice(0, turnsMax);
  // Each turn has one delay, and only some delays fall between two timers.
  for (const [i, one] of (classic.fault === 'late messages' ? [...round, ...round] : round).entries()) {
    const last = actions.at(-1);
    const startMs = last === undefined ? atMs : Math.ceil(endOf(last)) + (last.act.crash ? restartMs : catchUpMs);
    // Only the first turn outlasts the long timers.
    actions.push(...(drawTogether(i === 0 ? targets : { ...targets, timersMs: [] }, classic, one, startMs) ?? []));
  }
  return actions.length > 0 ? actions : undefined;
}

/** Hits a follower and then the leader, or each replica if none says that it leads. Each gets as long again to return. */
function drawHeld(
  targets: FaultTargets,
  { fault }: Classic,
  replicas: readonly UserProcess[],
  atMs: number,
): ScheduledAction[] | undefined {
  const lengthMs = targets.aim.heldMs ?? 0;
  const [, name, fallback = name] = faults[fault];
  const held = { ...targets, lengthMs };
  const turns = replicas[0]?.isLeader ? replicas.slice(0, 2).reverse() : replicas.slice(0, turnsMax);
  const actions = turns.flatMap((one, i) => {
    const acts = drawNamedFault(held, name, one) ?? drawNamedFault(held, fallback, one) ?? [];
    return startAt(atMs + i * (2 * lengthMs + catchUpMs), acts);
  });
  return actions.length > 0 ? actions : undefined;
}

function drawTogether(
  targets: FaultTargets,
  { fault, kind, of }: Classic,
  first: UserProcess,
  atMs: number,
): ScheduledAction[] | undefined {
  const { processes, random } = targets;
  const all = [first, ...processes.filter((one) => one !== first && one.workload === first.workload)];
  const replicas = [...new Set(all.map(replicaOf))];
  const chosen = of === 'one' ? replicas.slice(0, 1) : replicas;
  const hit = all.filter((one) => chosen.includes(replicaOf(one)));
  const isSilence = of === 'one' && (kind === 'pause' || kind === 'partition' || kind === 'delay' || kind === 'clock');
  const timersMs = targets.timersMs.filter((ms) => ms <= (isSilence ? longTimerMs : usualTimerMs));
  const lengthMs = lastingFaults.includes(fault) ? outlast(Math.max(usualTimerMs, ...timersMs)) : random.ms(1000, 5000);
  const together = { ...targets, lengthMs, diskFaultMs: diskFaultMs - random.below(500) };
  const [, name, fallback] = faults[fault];
  // The one that has just answered returns last, so that a majority has to go on from what it has stored itself.
  const restartsGroup = !lastingFaults.includes(fault) && chosen.length > 2 && targets.links.has(linkOf(first, first));
  const drawOne = (one: UserProcess) => {
    const own = restartsGroup && one === first ? { ...together, lengthMs: lengthMs + usualTimerMs } : together;
    return drawNamedFault(own, name, one) ?? (fallback && drawNamedFault(own, fallback, one));
  };
  const drawn = hit.map(drawOne);
  if (drawn.includes(undefined)) return undefined;
  // Replicas may share a node.
  return startAt(atMs, [
    ...new Map(drawn.flatMap((one) => one ?? []).map((act) => [JSON.stringify(act), act])).values(),
  ]);
}
