/** The mishaps of a cluster from join lines, drawn from a seed. They come one at a time. */

import { seedOf, splitRandom } from '../../../engine/hash/random.ts';

/** The mishaps, each with what it does to a machine. */
const mishapKinds = {
  power: 'loses its power',
  silence: 'falls silent',
  kill: 'has its host killed',
  cut: 'is cut off from',
  'freeze-nats': 'has its NATS server frozen',
} as const;

/** One mishap. */
export interface Mishap {
  readonly kind: keyof typeof mishapKinds;
  readonly machine: string;
  /** For a cut: a control machine, at the other end. */
  readonly other?: string;
  readonly seconds: number;
}

/** Leases last for 20 s, so some mishaps are shorter and some longer. */
const seconds = { least: 7, most: 26 };

/** Draws mishaps. The machines take turns, beginning with the first, and each gets every kind before one comes again. */
export function planMishaps(
  seed: string,
  count: number,
  control: readonly string[],
  workers: readonly string[],
): Mishap[] {
  const random = splitRandom(seedOf(seed), 2, 0, 0);
  const take = <Item>(items: Item[]) => items.splice(random.below(items.length), 1)[0] as Item;
  const machines = [...control, ...workers].map((name) => ({ name, kinds: [] as Mishap['kind'][] }));
  return Array.from({ length: count }, (_, i) => {
    const { name, kinds } = machines[i % machines.length] as (typeof machines)[number];
    if (kinds.length === 0)
      kinds.push('power', 'silence', 'kill', 'cut', ...(control.includes(name) ? (['freeze-nats'] as const) : []));
    const kind = take(kinds);
    const other = kind === 'cut' && { other: take(control.filter((one) => one !== name)) };
    return { kind, machine: name, ...other, seconds: seconds.least + random.below(seconds.most - seconds.least) };
  });
}

/** Describes a mishap for people. */
export function describeMishap({ kind, machine, other, seconds }: Mishap): string {
  return `${machine} ${mishapKinds[kind]}${other === undefined ? '' : ` ${other}`} for ${seconds} s`;
}
