/** Draws faults for the user's processes: for their containers, links, nodes, disks, clocks and calls of the API. */

import type { Moment, UserProcess } from '../coverage/activity.ts';
import type { StoryAction } from '../story/format/step.ts';
import type { Target } from '../story/format/target.ts';
import { formatMs } from '../story/value-formats.ts';
import { type Aim, reaches } from './aim.ts';
import type { RandomChoice } from './random-choice.ts';

/** What a fault can be drawn for, with the rules. */
export interface FaultTargets {
  readonly random: RandomChoice;
  readonly aim: Aim;
  /** All processes at the time. */
  readonly processes: readonly UserProcess[];
  /** The workloads that have written to a volume, and those that have called the API. */
  readonly users: Readonly<Record<'write' | 'api', ReadonlySet<string>>>;
}

/** Minimum and maximum length of faults, in ms. Leases of 15 s are common. */
const [shortestMs, longestMs] = [700, 25_000];

/** Returns a random length for a fault. */
export function drawLength(random: RandomChoice): string {
  return formatMs(random.ms(shortestMs, longestMs));
}

/** Returns the actions of a fault; undefined where it is not possible or not allowed. */
type Draw = (targets: FaultTargets, process: UserProcess, peer: UserProcess | undefined) => StoryAction[] | undefined;

const apiServers: Target = { component: 'kube-apiserver', replica: 'all' };

const may = ({ aim }: FaultTargets, process: UserProcess, reach: keyof typeof reaches) =>
  aim.reachOf(process) >= reaches[reach];
const lasting = ({ random }: FaultTargets, act: StoryAction): StoryAction[] => [{ ...act, for: drawLength(random) }];
const othersOf = (targets: FaultTargets, { target }: UserProcess) =>
  targets.processes.filter((one) => one.pod && one.target.pod !== target.pod && may(targets, one, 'peer'));

function crash(targets: FaultTargets, process: UserProcess): StoryAction[] | undefined {
  if (!may(targets, process, 'crashed')) return undefined;
  // The kubelet restarts a container.
  return process.pod ? [{ crash: process.target }] : lasting(targets, { crash: process.target });
}

function remove(targets: FaultTargets, process: UserProcess): StoryAction[] | undefined {
  const { pod } = process.target;
  return pod !== undefined && may(targets, process, 'deleted') ? [{ delete: { pod } }] : undefined;
}

/** Returns the draw of a fault of the link to a peer. */
function ofLink(make: (targets: FaultTargets, from: Target, to: Target) => StoryAction): Draw {
  return (targets, process, peer = targets.random.oneOf(othersOf(targets, process))) =>
    process.pod && peer && may(targets, peer, 'peer') && peer.target.pod !== process.target.pod
      ? lasting(targets, make(targets, process.target, peer.target))
      : undefined;
}

/** Returns whether all on a node may lose their power. Kubernetes's own pods are made for that. */
export function mayPowerOff(targets: FaultTargets, node: string): boolean {
  return targets.processes.every(
    (one) => one.node !== node || may(targets, one, 'crashed') || targets.aim.isOfCluster(one),
  );
}

const draws = {
  crash,
  delete: remove,
  /** A majority of the replicas, or all, go down together. */
  replicas(targets, process) {
    const { random, processes } = targets;
    const others = processes.filter((one) => one !== process && one.workload === process.workload);
    if (others.length === 0 || others.length > 6) return undefined;
    if (others.length > 1 && random.chance(0.4)) others.splice(random.below(others.length), 1);
    const end = random.chance(0.7) ? crash : remove;
    const acts = [process, ...others].flatMap((one) => end(targets, one) ?? []);
    return acts.length > 0 ? acts : undefined;
  },
  power: (targets, { node }) =>
    node !== undefined && mayPowerOff(targets, node)
      ? [{ crash: { node }, for: formatMs(targets.random.ms(500, 10_000)) }]
      : undefined,
  pause: (targets, { target, pod }) =>
    // Kubernetes's leader election does not fence, so a replica of an add-on is not paused for longer than its lease.
    pod
      ? lasting(targets, { pause: target })
      : [{ pause: target, for: formatMs(targets.random.ms(shortestMs, 10_000)) }],
  /** It reaches nobody. */
  isolate: (targets, { target }) => lasting(targets, { cut: target }),
  /** It reaches none of its replicas, but still its clients. */
  partition(targets, process) {
    const replicas = othersOf(targets, process).filter(({ workload }) => workload === process.workload);
    if (replicas.length === 0) return undefined;
    return lasting(targets, { cut: { between: [process.target, replicas.map(({ target }) => target)] } });
  },
  cut: ofLink(({ random }, from, to) => ({ cut: random.chance(0.5) ? { from, to } : { between: [from, to] } })),
  delay: ofLink(({ random }, from, to) =>
    random.chance(0.6) ? { hold: { from, to } } : { slow: { from, to, by: formatMs(random.ms(50, 5000)) } },
  ),
  api(targets, { target, workload }) {
    if (!targets.users.api.has(workload)) return undefined;
    const [requests, replies] = [
      { from: target, to: apiServers },
      { from: apiServers, to: target },
    ];
    const act = targets.random.oneOf<StoryAction>([
      { cut: { between: [target, apiServers] } },
      { cut: replies },
      { hold: replies },
      { hold: requests },
      { refuse: { from: target, error: targets.random.oneOf([429, 500, 503] as const) ?? 500 } },
    ]);
    return act && lasting(targets, act);
  },
  disk: (targets, { node, workload }) =>
    node !== undefined && targets.users.write.has(workload) && mayPowerOff(targets, node)
      ? lasting(targets, { disk: { node, fsync: formatMs(targets.random.ms(50, 3000)) } })
      : undefined,
  clock(targets, process) {
    const by = formatMs(targets.random.ms(1000, 600_000));
    if (!process.pod || !may(targets, process, 'crashed')) return undefined;
    return lasting(targets, {
      skew: { ...process.target, ...(targets.random.chance(0.5) ? { ahead: by } : { behind: by }) },
    });
  },
} satisfies Record<string, Draw>;

type Weights = Partial<Record<keyof typeof draws, number>>;

/** How likely each fault is at any time, and at each kind of moment. */
const weights: Readonly<Record<Moment['kind'] | 'any', Weights>> = {
  any: {
    crash: 4,
    delete: 1,
    replicas: 2,
    power: 2,
    pause: 3,
    isolate: 2,
    partition: 2,
    cut: 2,
    delay: 1,
    api: 3,
    disk: 0.5,
    clock: 1.5,
  },
  write: { crash: 6, power: 2, pause: 1 },
  answer: { cut: 3, delay: 1, crash: 2, power: 1, pause: 1 },
  call: { cut: 3, delay: 2, crash: 2, pause: 2 },
  api: { api: 3, crash: 3, pause: 2 },
  receive: { crash: 2, pause: 2, isolate: 1, cut: 1 },
  state: { crash: 3, pause: 1, isolate: 1, power: 1 },
};

/** Returns the actions of a random fault of a process; none if no fault is allowed. */
export function drawFault(
  targets: FaultTargets,
  process: UserProcess,
  moment?: Pick<Moment, 'kind' | 'peer'>,
): StoryAction[] {
  if (!may(targets, process, 'disturbed')) return [];
  const left = new Map(Object.entries(weights[moment?.kind ?? 'any']));
  while (left.size > 0) {
    const [name = ''] = targets.random.weighted([...left], ([, weight]) => weight) ?? [];
    left.delete(name);
    const acts = (draws[name as keyof typeof draws] as Draw)(targets, process, moment?.peer);
    if (acts !== undefined) return acts;
  }
  return [];
}
