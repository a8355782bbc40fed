/** The pods that are not ready or missing, in one sentence. */

import { clauseOf } from '../../../protocol/reasons/cause-words.ts';
import type { ShownReason } from '../../snapshot/cluster-change.ts';
import type { ClusterSnapshot } from '../../snapshot/cluster-snapshot.ts';
import { formatCount } from '../words.ts';

/** A new pod may wait this long for a node or a volume before that is trouble, in ms. */
const newPodMs = 3_000;

/** The parts of a snapshot that sentences are about. */
export type DescribedCluster = Pick<
  ClusterSnapshot,
  'nodes' | 'pods' | 'podCounts' | 'reasons' | 'replicas' | 'requests' | 'faults'
>;

/** Returns a reason for the inside of a sentence, without its details. */
export function shortReason(text: string): string {
  const [short = ''] = text.split(': ');
  return clauseOf({ text: short });
}

/** Returns how many pods have found no node since a time, in ms since the start of the run. */
export function countHomeless({ reasons, pods }: DescribedCluster, sinceMs: number): number {
  return [...reasons.values()].filter(
    (reason) =>
      reason.sinceMs >= sinceMs && reason.code === 'unschedulable' && pods.get(Number(reason.of.slice(4)))?.node === '',
  ).length;
}

/** Describes the pods that are not ready, but for those on `lost` nodes; undefined where none is in trouble. */
export function describeUnreadyPods(
  { reasons, pods }: DescribedCluster,
  atMs: number,
  lost: ReadonlySet<string> = new Set(),
): string | undefined {
  const unready: ShownReason[] = [];
  const missing: ShownReason[] = [];
  const stuck: ShownReason[] = [];
  for (const reason of reasons.values()) {
    if (reason.isUsual || reason.of.startsWith('Service ')) continue;
    if (reason.of.startsWith('pod/')) {
      const pod = pods.get(Number(reason.of.slice(4)));
      const isNew = pod?.health === 'starting' && atMs - reason.sinceMs < newPodMs;
      if (!isNew && !lost.has(pod?.node ?? '')) unready.push(reason);
    } else if (reason.missing !== undefined) missing.push(reason);
    else stuck.push(reason);
  }
  const [first] = unready;
  if (first !== undefined) {
    const why = shortReason(first.text);
    if (unready.length === 1) return `${pods.get(Number(first.of.slice(4)))?.name ?? 'A pod'} is not ready: ${why}`;
    const count = `${formatCount(unready.length)} pods are not ready`;
    const texts = new Set(unready.map(({ text }) => text));
    if (texts.size > 1) return `${count}, for ${texts.size} reasons`;
    return `${count}, each because ${why}`;
  }
  const [lacking] = missing;
  if (lacking !== undefined) {
    const count = missing.reduce((sum, reason) => sum + (reason.missing ?? 0), 0);
    return `${count === 1 ? 'A pod is' : `${formatCount(count)} pods are`} missing: ${shortReason(lacking.text)}`;
  }
  const [held] = stuck;
  return held && `${nameOf(held.of)}: ${shortReason(held.text)}`;
}

/** Returns the name of what a reason is about: `Deployment shop`. */
export function nameOf(of: string): string {
  return of.replace(/ default\//, ' ');
}
