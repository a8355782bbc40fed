/** Plans the faults of a run from its seed, before it begins. */

import type { MessageVerdict } from '../../engine/core/faults.ts';
import type { MessageMatch } from '../../engine/core/message-matcher.ts';
import { type Random, seedOf, splitRandom } from '../../engine/hash/random.ts';
import { clientMachine, memberMachine } from './world.ts';

/** A fault that can wait for a trigger: the first time that a client's write is answered. */
export interface TriggeredFault {
  readonly afterAnswer: boolean;
}

/** A fault. Members are given by number, machines by name; `*` means all other machines. */
export type EtcdFault =
  /** The process crashes. With `loseUnsynced` the page cache is lost as well. */
  | ({ readonly kind: 'crash'; readonly member: number; readonly loseUnsynced: boolean } & TriggeredFault)
  /** The leader crashes. */
  | { readonly kind: 'crash-leader' }
  /**
   * The next candidate is muted after it has asked for votes. It may be elected, and then has entries that no other
   * member has (Raft, Figure 8).
   */
  | { readonly kind: 'mute-candidate' }
  /** The machine loses power. */
  | ({ readonly kind: 'power'; readonly member: number } & TriggeredFault)
  /** The machines of all members lose power. */
  | ({ readonly kind: 'blackout' } & TriggeredFault)
  /** The process is paused and does not notice it. */
  | { readonly kind: 'pause'; readonly member: number; readonly ms: number }
  /** Another member is asked to become leader. */
  | { readonly kind: 'move-leader'; readonly member: number }
  /** All messages to and from a member are held, and later delivered in order. */
  | { readonly kind: 'hold'; readonly member: number }
  | { readonly kind: 'cut'; readonly from: string; readonly to: string; readonly oneWay: boolean }
  /** Some machines are cut off from all others. */
  | { readonly kind: 'split'; readonly apart: readonly string[] }
  | { readonly kind: 'messages'; readonly match: MessageMatch; readonly verdict: MessageVerdict }
  | { readonly kind: 'disk'; readonly member: number; readonly fsyncMs: number; readonly failure?: string }
  | { readonly kind: 'clock'; readonly member: number; readonly offsetMs?: number; readonly driftPpm?: number };

/** The names of faults for `--faults`. */
export const faultNames = [
  'crash',
  'crash-leader',
  'mute-candidate',
  'power',
  'blackout',
  'pause',
  'move-leader',
  'hold',
  'cut',
  'split',
  'flap',
  'drop',
  'delay',
  'reorder',
  'double',
  'slow-disk',
  'failing-disk',
  'clock',
] as const;

/** The name of a fault. */
export type FaultName = (typeof faultNames)[number];

/** A fault with its begin and end, in ms since the start of the run. */
export interface PlannedFault {
  readonly atMs: number;
  readonly untilMs: number;
  readonly fault: EtcdFault;
}

/** Maximum clock drift, in parts per million. */
export const driftMaxPpm = 50_000;

/** Separates the random numbers of the plan from all others of the same seed. */
const planRandomSalt = 0x506c616e;
/** Minimum downtime of a process, in ms. */
export const downtimeMinMs = 500;
/** Mean time between faults, in ms. */
const gapMs = 2_500;

/**
 * Plans the faults of a run. Each seed uses only some of the kinds, so that one kind does not hide what another would
 * show.
 *
 * A crashed process stays down for at least half a second, longer than any single message is delayed. So, as with TCP,
 * no message is delivered both to a process and to its next incarnation.
 */
export function planFaults(
  world: { seed: number; members: number; clients: number; seconds: number },
  allowed: readonly FaultName[] = faultNames,
): PlannedFault[] {
  const random = splitRandom(seedOf(world.seed), 0, 0, planRandomSalt);
  const chosen = allowed.filter(() => random.unit() < 0.5);
  const kinds = chosen.length > 0 ? chosen : allowed;
  const plan: PlannedFault[] = [];
  const endMs = world.seconds * 1000;
  for (let atMs = exponential(random, gapMs); atMs < endMs - downtimeMinMs; atMs += exponential(random, gapMs)) {
    const untilMs = Math.min(endMs, atMs + downtimeMinMs + exponential(random, 2_500));
    const name = kinds[random.below(kinds.length)]!;
    plan.push(...generators[name](new Draw(random, world), atMs, untilMs));
  }
  return plan.sort((a, b) => a.atMs - b.atMs);
}

/** Makes the random choices for one fault. */
class Draw {
  readonly random: Random;
  readonly members: number;
  readonly clients: number;

  constructor(random: Random, { members, clients }: { members: number; clients: number }) {
    this.random = random;
    this.members = members;
    this.clients = clients;
  }

  get member(): number {
    return this.random.below(this.members);
  }

  get machine(): string {
    return memberMachine(this.member);
  }

  /** The machine of a member, or less often that of a client. */
  get anyMachine(): string {
    return this.random.unit() < 0.6 ? this.machine : clientMachine(this.random.below(this.clients));
  }

  between(low: number, high: number): number {
    return low + this.random.unit() * (high - low);
  }

  isHeads(): boolean {
    return this.random.unit() < 0.5;
  }

  /** Returns a selector for messages: all, those to or from all members, or those of one member. */
  match(probability: number): MessageMatch {
    const address = this.isHeads() ? 'c.master.etcd.>' : `c.master.etcd.${this.member}`;
    const ends: MessageMatch[] = [
      {},
      { to: address },
      { from: address },
      { from: 'c.master.etcd.>', to: 'c.master.etcd.>' },
    ];
    return { ...ends[this.random.below(ends.length)], probability };
  }
}

type FaultGenerator = (draw: Draw, atMs: number, untilMs: number) => PlannedFault[];

const singleFault =
  (make: (draw: Draw) => EtcdFault): FaultGenerator =>
  (draw, atMs, untilMs) => [{ atMs, untilMs, fault: make(draw) }];

const messages = (make: (draw: Draw) => MessageVerdict, low: number, high: number): FaultGenerator =>
  singleFault((draw) => ({ kind: 'messages', match: draw.match(draw.between(low, high)), verdict: make(draw) }));

const generators: Record<FaultName, FaultGenerator> = {
  crash: singleFault((draw) => ({
    kind: 'crash',
    member: draw.member,
    loseUnsynced: draw.isHeads(),
    afterAnswer: draw.isHeads(),
  })),
  'crash-leader': singleFault(() => ({ kind: 'crash-leader' })),
  'mute-candidate': singleFault(() => ({ kind: 'mute-candidate' })),
  power: singleFault((draw) => ({ kind: 'power', member: draw.member, afterAnswer: draw.isHeads() })),
  blackout: singleFault((draw) => ({ kind: 'blackout', afterAnswer: draw.isHeads() })),
  pause: singleFault((draw) => ({ kind: 'pause', member: draw.member, ms: Math.round(draw.between(200, 4_000)) })),
  'move-leader': singleFault((draw) => ({ kind: 'move-leader', member: draw.member })),
  hold: singleFault((draw) => ({ kind: 'hold', member: draw.member })),
  cut: singleFault((draw) => {
    const to = draw.isHeads() ? '*' : draw.machine;
    const from = draw.anyMachine;
    const oneWay = draw.isHeads();
    return draw.isHeads() ? { kind: 'cut', from, to, oneWay } : { kind: 'cut', from: to, to: from, oneWay };
  }),
  split: singleFault((draw) => ({ kind: 'split', apart: someMachines(draw) })),
  flap: (draw, atMs, untilMs) => {
    const periodMs = draw.between(100, 1_500);
    const fault: EtcdFault = { kind: 'cut', from: draw.anyMachine, to: '*', oneWay: draw.isHeads() };
    const times: PlannedFault[] = [];
    for (let at = atMs; at < untilMs; at += 2 * periodMs) {
      times.push({ atMs: at, untilMs: Math.min(untilMs, at + periodMs), fault });
    }
    return times;
  },
  drop: messages(() => 'drop', 0.05, 0.6),
  delay: messages((draw) => ({ delayMs: draw.between(5, 400) }), 0.1, 1),
  reorder: messages((draw) => ({ delayMs: draw.between(1, 200), isOvertaken: true }), 0.1, 0.9),
  double: messages((draw) => ({ duplicateAfterMs: draw.between(0, 50) }), 0.1, 0.9),
  'slow-disk': singleFault((draw) => ({ kind: 'disk', member: draw.member, fsyncMs: draw.between(10, 1_500) })),
  'failing-disk': singleFault((draw) => ({
    kind: 'disk',
    member: draw.member,
    fsyncMs: 1,
    failure: 'Input/output error',
  })),
  clock: singleFault((draw) =>
    draw.isHeads()
      ? { kind: 'clock', member: draw.member, offsetMs: Math.round(draw.between(-3_600_000, 3_600_000)) }
      : { kind: 'clock', member: draw.member, driftPpm: Math.round(draw.between(-driftMaxPpm, driftMaxPpm)) },
  ),
};

/** Returns some machines of members and clients. */
function someMachines(draw: Draw): string[] {
  const machines = [
    ...Array.from({ length: draw.members }, (_, i) => memberMachine(i)),
    ...Array.from({ length: draw.clients }, (_, i) => clientMachine(i)),
  ];
  return machines.filter(() => draw.isHeads());
}

function exponential(random: Random, meanMs: number): number {
  return -Math.log(1 - random.unit()) * meanMs;
}

/** Formats a planned fault as one line. */
export function describePlanned({ atMs, untilMs, fault }: PlannedFault): string {
  const { kind, ...rest } = fault;
  const about = Object.entries(rest).map(([name, value]) => `${name} ${JSON.stringify(value)}`);
  return `${(atMs / 1000).toFixed(3)}–${(untilMs / 1000).toFixed(3)} s ${[kind, ...about].join(', ')}`;
}
