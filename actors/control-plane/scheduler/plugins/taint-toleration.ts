/**
 * The plugin that refuses nodes with untolerated taints, and gives a lower score for untolerated PreferNoSchedule
 * taints.
 */

import {
  findUntoleratedTaint,
  isHardTaint,
  toleratesTaint,
} from '../../../../protocol/kubernetes/selectors/tolerations.ts';
import type { Node, Pod, Taint } from '../../../../protocol/objects.ts';
import { nodeTable } from '../cache.ts';
import { column, columnCount } from '../node-table.ts';
import { type FilterRefusal, normalizeByHighest, type Plugin } from '../plugin.ts';

const name = 'TaintToleration';
const refusal: FilterRefusal = { plugin: name, reasons: ['node(s) had untolerated taint(s)'], isResolvable: false };

/** The TaintToleration plugin. */
export const taintToleration: Plugin = {
  name,
  weight: 3,
  filter({ pod, cache }) {
    if (cache.traits.hardTaints === 0) return undefined;
    const { tolerations } = pod.spec;
    const table = nodeTable(cache);
    return (node, place) => {
      if (table[place * columnCount + column.hardTaints] === 0) return undefined;
      return findUntoleratedTaint(node.hardTaints, tolerations) === undefined ? undefined : refusal;
    };
  },
  score({ pod, cache }, nodes) {
    // Without such taints all nodes have the same score.
    if (cache.traits.softTaints === 0) return undefined;
    const mild = (pod.spec.tolerations ?? []).filter(({ effect }) => !effect || effect === 'PreferNoSchedule');
    const isIntolerable = (taint: Taint) => !mild.some((toleration) => toleratesTaint(toleration, taint));
    const scores = Float64Array.from(nodes.entries, ({ softTaints }) => softTaints.filter(isIntolerable).length);
    return normalizeByHighest(scores, true);
  },
  isHelpedBy({ pod }, event) {
    if (event.about === 'target pod') return event.old?.spec.tolerations !== pod.spec.tolerations;
    if (event.about !== 'node' || event.now === undefined) return false;
    return isTolerated(pod, event.now) && !(event.old !== undefined && isTolerated(pod, event.old));
  },
};

function isTolerated({ spec }: Pod, node: Node): boolean {
  const hardTaints = (node.spec?.taints ?? []).filter(isHardTaint);
  return findUntoleratedTaint(hardTaints, spec.tolerations) === undefined;
}
