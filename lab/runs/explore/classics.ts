/** The faults that a search tries first, each once and just after a reply to a client: those that Jepsen begins with. */

import type { StoryAction } from '../../story/format/step.ts';
import { formatMs } from '../../story/value-formats.ts';
import type { Moment, UserProcess } from '../coverage/activity.ts';
import type { RandomChoice } from './random-choice.ts';
import type { ScheduledAction } from './schedule.ts';
import { drawNamedFault, type FaultTargets, outlast } from './workload-faults.ts';

/** A fault, and how many replicas of a workload it hits. */
export interface Classic {
  readonly workload: string;
  readonly fault: 'kill' | 'power cut' | 'pause' | 'partition' | 'quick restart' | 'power cut on a slow disk';
  readonly of: 'one' | 'a majority' | 'all';
}

/** Those that lose the most come first. */
const order: readonly (readonly [Classic['fault'], Classic['of']])[] = [
  ['power cut', 'all'],
  ['kill', 'all'],
  ['quick restart', 'one'],
  ['power cut on a slow disk', 'all'],
  ...(['one', 'a majority'] as const).flatMap((of) =>
    (['partition', 'pause', 'kill', 'power cut'] as const).map((fault) => [fault, of] as const),
  ),
  ['partition', 'all'],
  ['pause', 'all'],
];

/** How long a disk is slow before its power is cut, in ms. Several syncs begin in that time. */
const slowMs = 2500;
/** A pause or a partition outlasts the timers up to this length. */
const usualTimerMs = 10_000;
/** That of a single replica outlasts the timers up to this length. */
const longTimerMs = 30_000;

/** Returns the classics of the workloads of some processes. None hits the same replicas as another. */
export function classicsOf(processes: readonly UserProcess[], writers: ReadonlySet<string>): Classic[] {
  const workloads = [...new Set(processes.map(({ workload }) => workload))];
  return order.flatMap(([fault, of]) =>
    workloads.flatMap((workload): Classic[] => {
      const count = new Set(processes.filter((one) => one.workload === workload).map(replicaOf)).size;
      const isFirst = order.find(([other]) => other === fault)?.[1] === of;
      const isDistinct = isFirst || count >= (of === 'a majority' ? 3 : 2);
      const isIdle = fault === 'power cut on a slow disk' && !writers.has(workload);
      return isDistinct && !isIdle ? [{ workload, fault, of: count === 1 ? 'one' : of }] : [];
    }),
  );
}

function replicaOf({ target }: UserProcess): string {
  return JSON.stringify(target.pod ?? target);
}

/** Chooses a moment of a workload's steady work, if possible one in which it writes and answers a client. */
export function chooseBusyMoment(
  random: RandomChoice,
  moments: readonly Moment[],
  startedMs: number,
): Moment | undefined {
  const wishes: ((moment: Moment) => boolean)[] = [
    ({ atMs }) => atMs < startedMs + 30_000,
    ({ kinds }) => kinds.includes('answer'),
    ({ process, receivers }) => receivers.some(({ workload }) => workload !== process.workload),
    ({ atMs }) => atMs > startedMs + 3000,
    ({ kinds }) => kinds.includes('write'),
  ];
  const started = moments.filter(({ atMs }) => atMs > startedMs);
  const best = wishes.reduce((left, wish) => (left.some(wish) ? left.filter(wish) : left), started);
  return random.oneOf(best.slice(-3));
}

/** Returns the actions of a classic that hits `first` and other replicas; undefined where that is not allowed. */
export function drawClassic(
  targets: FaultTargets,
  { fault, of }: Classic,
  first: UserProcess,
  atMs: number,
): ScheduledAction[] | undefined {
  const { processes, random } = targets;
  const all = [first, ...processes.filter((one) => one !== first && one.workload === first.workload)];
  const replicas = [...new Set(all.map(replicaOf))];
  const chosen = replicas.slice(0, { one: 1, 'a majority': (replicas.length >> 1) + 1, all: replicas.length }[of]);
  const hit = all.filter((one) => chosen.includes(replicaOf(one)));
  const timersMs = targets.timersMs.filter((ms) => ms <= (of === 'one' ? longTimerMs : usualTimerMs));
  const lengthMs =
    fault === 'pause' || fault === 'partition' ? outlast(Math.max(usualTimerMs, ...timersMs)) : random.ms(1000, 5000);
  const draw = (name: Parameters<typeof drawNamedFault>[1], one: UserProcess) =>
    drawNamedFault({ ...targets, lengthMs }, name, one);
  const drawOne = (one: UserProcess): StoryAction[] | undefined => {
    if (fault === 'kill') return draw('crash', one);
    if (fault === 'pause') return draw('pause', one);
    // Without its majority, clients reach only the replicas that must not answer.
    if (fault === 'partition')
      return (of === 'a majority' ? undefined : draw('partition', one)) ?? draw('isolate', one);
    return fault === 'quick restart' ? (draw('reboot', one) ?? draw('crash', one)) : draw('power', one);
  };
  const drawn = hit.map(drawOne);
  if (drawn.includes(undefined)) return undefined;
  // Replicas may share a node.
  const acts = [...new Map(drawn.flatMap((one) => one ?? []).map((act) => [JSON.stringify(act), act])).values()];
  if (fault !== 'power cut on a slow disk') return acts.map((act) => ({ atMs, act }));
  const cutMs = Math.ceil(atMs) + slowMs - 1 - random.below(500);
  return acts.flatMap((act) => [
    { atMs, act: { disk: { node: act.crash?.node ?? '', fsync: '500ms' }, for: formatMs(slowMs) } },
    { atMs: cutMs, act },
  ]);
}
