/** The faults that are in force, on the cards of what they hit. */

import { computed } from '@preact/signals';
import type { ShownFault, ShownNode } from '../../snapshot/cluster-change.ts';
import { faultsAt, faultsOn, namesOf } from '../fault-targets.ts';
import { playhead, shownMs, snapshotVersion, track, trackVersion } from '../viewer.ts';
import { formatCount, formatTime, shortenList } from '../words.ts';

/** The most faults that one place names. */
const marksMax = 3;

const inForce = computed(() => {
  trackVersion.value;
  snapshotVersion.value;
  return faultsAt(track.faults.values(), shownMs.value);
});

/** Returns the faults on a node, or on a pod of it. */
export function faultsOnNode(name: string): ShownFault[] {
  if (inForce.value.length === 0) return [];
  const { snapshot } = playhead;
  const pods = snapshot.podsOn(name).map((pod) => pod.name);
  return faultsOn([...namesOf({ is: 'node', name }, snapshot), ...pods], inForce.value);
}

export function faultsOnReplica(address: string): ShownFault[] {
  return faultsOn(namesOf({ is: 'replica', address }, playhead.snapshot), inForce.value);
}

export function FaultMarks({ faults }: { faults: readonly ShownFault[] }) {
  if (faults.length === 0) return null;
  return (
    <ul class="fault-marks" aria-label="Faults">
      {faults.slice(0, marksMax).map(({ id, text, fromMs }) => (
        <li key={id}>
          {shortenList(text)} <small>since {formatTime(fromMs)}</small>
        </li>
      ))}
      {faults.length > marksMax && <li>and {formatCount(faults.length - marksMax)} more faults</li>}
    </ul>
  );
}

/** Draws the faults that none of some nodes has on its card, such as those of the control plane or of the registry. */
export function OtherFaults({ cards }: { cards: readonly ShownNode[] }) {
  const marked = new Set(cards.flatMap(({ name }) => faultsOnNode(name)));
  return <FaultMarks faults={inForce.value.filter((fault) => !marked.has(fault))} />;
}
