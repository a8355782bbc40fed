/** The faults of a soak, from its seed: what happens to which machine, when, and for how long. */

import { seedOf, splitRandom } from '../../engine/hash/random.ts';

/** The faults. */
export const faultKinds = {
  kill: 'the host is killed with kill -9',
  freeze: 'the host is frozen, as by a machine without memory',
  'kill-nats': 'its NATS server is killed with kill -9',
  'restart-nats': 'its NATS server is restarted',
  power: 'the machine loses its power: host and NATS server',
  cut: 'its cable is pulled',
  deaf: 'it can speak and hears nothing',
  lose: 'it loses a fifth of the packets',
  slow: 'it can send 1 Mbit a second',
  clock: 'its clock is set',
  'power-all': 'all machines lose their power',
} as const;

/** The name of a fault. */
export type FaultKind = keyof typeof faultKinds;

/** A fault of the plan. */
export interface PlannedFault {
  readonly kind: FaultKind;
  readonly machine: string;
  /** When it begins, in s from the start of the plan. */
  readonly at: number;
  /** How long it lasts, in s. */
  readonly seconds: number;
  /** By how many s the clock is off. */
  readonly clockSeconds?: number;
}

/** The machines of a plan. */
export interface PlanMachines {
  /** Those with a replica of the control plane and a NATS server. */
  readonly control: readonly string[];
  readonly workers: readonly string[];
  /** The machine whose host is not killed before the last minute, so that its memory can be followed. */
  readonly spared: string;
}

const minute = 60;
const natsFaults = ['kill-nats', 'restart-nats', 'power'] as const;
const otherFaults = ['freeze', 'cut', 'cut', 'deaf', 'lose', 'slow', 'clock'] as const;
// Leases of hosts last for 20 s: half of the faults are shorter, and half longer.
const shortest = 2;
const longest = 38;
const clocks = [-3600, -30, -2, 2, 30, 3600];

/**
 * Makes the plan. In every minute a host is killed, something happens to a NATS server, and something to a third machine.
 * All of it ends within that minute. In the last minute all machines lose their power, so that everything is read from
 * disks at the end.
 */
export function planFaults(seed: string, minutes: number, { control, workers, spared }: PlanMachines): PlannedFault[] {
  const random = splitRandom(seedOf(seed), 0, 0, 0);
  const pick = <Item>(items: readonly Item[]) => items[random.below(items.length)] as Item;
  const planMinute = (i: number): PlannedFault[] => {
    let free = [...control, ...workers];
    const plan = (kind: FaultKind, isPossible: (machine: string) => boolean): PlannedFault => {
      const machine = pick(free.filter(isPossible));
      free = free.filter((name) => name !== machine);
      const at = i * minute + random.below(minute - longest);
      const seconds = shortest + random.below(longest - shortest);
      return { kind, machine, at, seconds, ...(kind === 'clock' && { clockSeconds: pick(clocks) }) };
    };
    if (i > 0 && i === minutes - 1) return [{ ...plan('power-all', () => true), machine: 'all' }];
    const natsFault = pick(natsFaults);
    return [
      plan(natsFault, (name) => control.includes(name) && (natsFault !== 'power' || name !== spared)),
      plan('kill', (name) => name !== spared),
      plan(pick(otherFaults), () => true),
    ];
  };
  return Array.from({ length: minutes }, (_, i) => planMinute(i))
    .flat()
    .toSorted((a, b) => a.at - b.at);
}
