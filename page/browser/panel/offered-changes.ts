/** The changes that the page offers for a recorded run, each as `troupe trace whatif` takes it. */

import type { OfferedButton } from '../../../faults/commands/fault-buttons.ts';
import type { ClusterSnapshot } from '../../snapshot/cluster-snapshot.ts';
import type { ChangeRequest, OmissibleCause } from '../../snapshot/recording-requests.ts';
import type { Selection } from '../address-state.ts';
import { formatTime, leads } from '../words.ts';
import { faultsFor } from './offered-faults.ts';

/** A change in a list of changes. */
export interface OfferedChange {
  readonly group: string;
  readonly name: string;
  /** What is changed; the moment of a fault that is left out is its own. */
  readonly change: Pick<ChangeRequest, 'fault' | 'set' | 'without'> & { readonly atMs?: number };
  /** A value that the viewer may choose: it stands at the end of `set`. */
  readonly value?: string;
}

/** The nodes that are offered without being selected. */
const nodesMax = 12;
/** A write is an input a moment before the API server gets it, in ms. */
const sameMomentMs = 20;

const settings: readonly OfferedChange[] = [
  {
    group: 'Other settings',
    name: 'a silent node becomes NotReady after',
    change: { set: 'kube-controller-manager.node-monitor-grace-period=' },
    value: '20s',
  },
  {
    group: 'Other settings',
    name: 'seconds until pods are evicted from a silent node',
    change: { set: 'kube-apiserver.default-unreachable-toleration-seconds=' },
    value: '30',
  },
];

/** Returns the changes for a moment: what can break, what can be left out, and settings. */
export function offeredChanges(
  selected: Selection | undefined,
  titleOf: (selection: Selection) => string,
  snapshot: ClusterSnapshot,
  causes: readonly OmissibleCause[],
  buttons: readonly OfferedButton[],
): OfferedChange[] {
  const others: Selection[] = [
    ...[...snapshot.replicas.values()]
      .filter(({ role }) => leads(role))
      .map(({ address }) => ({ is: 'replica', address }) as const),
    ...snapshot.nodeNames.slice(0, nodesMax).map((name) => ({ is: 'node', name }) as const),
  ];
  const breaks = (one: Selection, title: string): OfferedChange[] => {
    // A node without power cannot break.
    if (one.is === 'node' && snapshot.nodes.get(one.name)?.power === 'no power') return [];
    return faultsFor(one, snapshot, buttons).map(({ name, action }) => {
      return { group: 'Break it', name: `${name}: ${title}`, change: { fault: action } };
    });
  };
  const broken = [
    ...(selected === undefined ? [] : breaks(selected, titleOf(selected))),
    ...others.flatMap((one) => breaks(one, titleOf(one)).slice(0, 1)),
  ];
  const left = causes.map(({ atMs, text }): OfferedChange => {
    return { group: 'Leave out', name: `without ${text} (${formatTime(atMs)})`, change: { without: true, atMs } };
  });
  return [...new Map([...broken, ...left, ...settings].map((one) => [JSON.stringify(one.change), one])).values()];
}

/** Returns the change that the form begins with: for a failed run, leaving out a trigger of its failure. */
export function firstOffer(offered: readonly OfferedChange[], triggersMs: readonly number[]): OfferedChange {
  const isTrigger = (atMs = Number.NaN) => triggersMs.some((ms) => Math.abs(ms - atMs) < sameMomentMs);
  return offered.find(({ change }) => change.without && isTrigger(change.atMs)) ?? offered[0]!;
}
