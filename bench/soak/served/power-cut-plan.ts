/** The power cuts of a cluster from join lines, drawn from a seed. */

import { seedOf, splitRandom } from '../../../engine/hash/random.ts';

/** The moments that a cut is aimed at. */
const aims = {
  any: 'under writes',
  forming: 'while the cluster is formed',
  start: 'twice, the second time during the start',
  join: 'while a machine joins, and again when it has been revoked',
  snapshot: 'just after a snapshot of NATS',
} as const;

/** One power cut. */
export interface PowerCut {
  readonly aim: keyof typeof aims;
  /** The machines in the order in which they start again, each with the ms before its start. */
  readonly machines: readonly { readonly name: string; readonly afterMs: number }[];
  /** How long after the beginning of what it is aimed at, in ms. */
  readonly delayMs: number;
  /** The share of the files that Linux has just written back. */
  readonly writtenBackShare: number;
}

/** A snapshot takes up to two minutes of waiting, so few cuts are aimed at one. */
const round = ['any', 'start', 'join', 'any', 'snapshot', 'start', 'any', 'join', 'any', 'any'] as const;
const delaysMaxMs = { any: 5_000, forming: 14_000, start: 9_000, join: 2_500, snapshot: 1_000 };
const startGapMaxMs = 6_000;

/** Draws cuts. Half of them hit all machines, and the others one or two. The first comes while the cluster is formed. */
export function planPowerCuts(seed: string, count: number, everyone: readonly string[]): PowerCut[] {
  const random = splitRandom(seedOf(seed), 3, 0, 0);
  return Array.from({ length: count }, (_, i) => {
    const aim = i === 0 ? 'forming' : (round[i % round.length] as PowerCut['aim']);
    const size = aim === 'snapshot' || random.below(2) === 0 ? everyone.length : 1 + random.below(2);
    const left = [...everyone];
    const machines = Array.from({ length: size }, () => ({
      name: left.splice(random.below(left.length), 1)[0] as string,
      afterMs: random.below(startGapMaxMs),
    }));
    return { aim, machines, delayMs: random.below(delaysMaxMs[aim]), writtenBackShare: random.below(3) / 4 };
  });
}

/** Describes a cut for people. */
export function describePowerCut({ aim, machines }: PowerCut): string {
  return `${machines.map(({ name }) => name).join(', ')}: ${aims[aim]}`;
}
