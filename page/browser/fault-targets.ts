/** The faults that are in force at a moment, and what each of them hits. */

import type { ShownFault } from '../snapshot/cluster-change.ts';
import type { ClusterSnapshot } from '../snapshot/cluster-snapshot.ts';
import type { Selection } from './address-state.ts';
import { isOutside } from './shown-addons.ts';
import { programs } from './words.ts';

/** A fault that takes no time is shown for this long, in ms. */
const leastShownMs = 3000;

export function faultsAt(faults: Iterable<ShownFault>, atMs: number): ShownFault[] {
  return [...faults].filter(
    ({ fromMs, toMs = Infinity }) => fromMs <= atMs && atMs < (toMs === fromMs ? toMs + leastShownMs : toMs),
  );
}

/** Returns the faults that name something. */
export function faultsOn(names: readonly string[], faults: readonly ShownFault[]): ShownFault[] {
  return faults.filter(({ text }) => names.some((name) => hits(text, name)));
}

/** Returns the names by which faults mean a selection, or what it runs on. */
export function namesOf(selected: Selection, { nodes, pods, replicas }: ClusterSnapshot): string[] {
  if (selected.is === 'node') {
    const zone = nodes.get(selected.name)?.zone ?? '';
    return [selected.name, `node.${selected.name}`, ...(zone === '' ? [] : [zone, `zone/${zone}`])];
  }
  if (selected.is === 'pod') {
    const pod = pods.get(selected.id);
    return pod === undefined ? [] : [`pod/${pod.name}`, pod.name, pod.node];
  }
  const replica = selected.is === 'replica' ? replicas.get(selected.address) : undefined;
  if (replica === undefined) return [];
  const { component, index } = replica;
  if (isOutside(replica)) return [component, `client.${component}`];
  // A story names a component without a number if it has one replica.
  const isAlone = [...replicas.values()].every((one) => one === replica || one.component !== component);
  const alone = isAlone ? [programs[component] ?? component] : [];
  return [...alone, `master.${component}.${index}`, `${programs[component] ?? component}-${index}`, `master-${index}`];
}

/** Returns whether the description of a fault has a name as a word of its own. */
function hits(text: string, name: string): boolean {
  // `crash dns 0 on master-0` hits one process, and not the others of that machine.
  const words = text.replaceAll(/ (\d+) on master-\d+/g, '-$1').split(/[\s,:"]+/);
  return name !== '' && words.some((word) => word === name || word.endsWith(`/${name}`) || word.startsWith(`${name}.`));
}
