/** Says what a fault does to pods and machines, so that a run can tell which servers it has left healthy. */

import { machinesOf } from '../../../faults/cluster-inventory.ts';
import type { AimedFault } from '../../../faults/commands/apply-fault.ts';
import type { TargetScope } from '../../../faults/fault-context.ts';
import type { MessageChoice } from '../../../faults/fault-definition.ts';
import { type FaultLink, type FaultTarget, isPlace, isPod } from '../../../faults/fault-target.ts';
import { msOf } from '../../../faults/field-formats.ts';
import { type FaultKind, formOf } from '../../../faults/kinds/fault-catalog.ts';
import { podUidOf } from '../../invariants/cluster/pod-process.ts';
import type { FaultEnd, FaultReach } from '../fault-record.ts';

type Inventory = TargetScope['inventory'];

/** A sync that takes this long outlasts a usual election. */
export const stalledSyncMs = 10_000;

/** The faults that are not here have an effect that cannot be put down to certain servers. */
const effects: Partial<Record<FaultKind, FaultReach['effect']>> = {
  crash: 'kills',
  restart: 'kills',
  shutdown: 'stops',
  pause: 'stops',
  hang: 'stops',
  disk: 'breaks',
  fill: 'breaks',
  decay: 'breaks',
  skew: 'slows',
  leak: 'slows',
  failProbes: 'slows',
  interleave: 'slows',
  cut: 'cuts',
  hold: 'cuts',
  lose: 'cuts',
  forget: 'disturbs',
  slow: 'disturbs',
  corrupt: 'disturbs',
  reorder: 'disturbs',
  throttle: 'disturbs',
  reset: 'none',
  duplicate: 'none',
  splitReads: 'none',
  shrinkBuffers: 'none',
};

/** Returns the reach of a fault; undefined where it is not known, as for a fault of a component. */
export function reachOf(inventory: Inventory, { kind, aimedAt, parameters }: AimedFault): FaultReach | undefined {
  const effect = effects[kind];
  if (effect === undefined) return undefined;
  if (effect === 'none') return { effect, at: [] };
  if (formOf(kind) === 'links') return reachOfLink(inventory, effect, { link: aimedAt as FaultLink });
  if (formOf(kind) === 'messages') return reachOfLink(inventory, effect, aimedAt as MessageChoice);
  const at = endsOf(inventory, [aimedAt as FaultTarget]);
  if (at === undefined) return undefined;
  if (kind === 'disk') return reachOfDisk(at, parameters);
  return { effect, at, ...(kind === 'decay' && { lingersMs: Number.POSITIVE_INFINITY }) };
}

function reachOfDisk(at: FaultEnd[], { fsync = '0', failure, full }: Disk) {
  const syncMs = msOf(fsync);
  const isBroken = syncMs >= stalledSyncMs || (failure ?? full) !== undefined;
  // A sync that begins just before the fault ends still takes its time.
  return { effect: isBroken ? 'breaks' : syncMs > 0 ? 'slows' : 'none', at, lingersMs: syncMs } as const;
}

interface Disk {
  readonly fsync?: string;
  readonly failure?: string;
  readonly full?: true;
}

function reachOfLink(
  inventory: Inventory,
  effect: FaultReach['effect'],
  { link, group, ...choice }: MessageChoice,
): FaultReach | undefined {
  if (link === undefined) return undefined;
  const sides = 'between' in link ? link.between : [link.from, link.to];
  const [at, to] = sides.map((side) =>
    endsOf(
      inventory,
      side.map(({ target }) => target),
    ),
  );
  const isWhole = 'between' in link && Object.keys(choice).length === 0;
  return at && to && { effect: isWhole ? effect : 'disturbs', at, to };
}

function endsOf(inventory: Inventory, targets: readonly FaultTarget[]): FaultEnd[] | undefined {
  const ends = targets.flatMap((target): FaultEnd[] | undefined => {
    if (target === '*') return ['*'];
    if (isPlace(target)) return machinesOf(inventory, target).map((machine) => ({ machine }));
    return isPod(target) ? target.addresses?.map((address) => ({ podUid: podUidOf(address) })) : undefined;
  });
  return ends.includes(undefined) ? undefined : (ends as FaultEnd[]);
}
