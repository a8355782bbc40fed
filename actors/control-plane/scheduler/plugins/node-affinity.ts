/** The plugin that places pods by node labels, with nodeSelector and node affinity. */

import { acceptsAny, matchesRequired, preferenceFor } from '../../../../protocol/kubernetes/selectors/node-terms.ts';
import { type FilterRefusal, normalizeByHighest, type Plugin } from '../plugin.ts';

const name = 'NodeAffinity';
const refusal: FilterRefusal = {
  plugin: name,
  reasons: ["node(s) didn't match Pod's node affinity/selector"],
  isResolvable: false,
};
/** The refusal of a pod whose terms name no node that all of their requirements accept. */
const conflict: FilterRefusal = {
  plugin: name,
  reasons: ['pod affinity terms conflict'],
  isResolvable: false,
  isOfPod: true,
};

/** The NodeAffinity plugin. */
export const nodeAffinity: Plugin = {
  name,
  weight: 2,
  filter({ needs }) {
    const affinity = needs.nodes;
    if (acceptsAny(affinity)) return undefined;
    if (affinity.names?.length === 0) return conflict;
    return ({ node }) => (node !== undefined && matchesRequired(affinity, node) ? undefined : refusal);
  },
  score({ needs }, nodes) {
    const affinity = needs.nodes;
    if (affinity.preferred.length === 0) return undefined;
    const scores = Float64Array.from(nodes.entries, ({ node }) =>
      node === undefined ? 0 : preferenceFor(affinity, node),
    );
    return normalizeByHighest(scores, false);
  },
  isHelpedBy({ needs }, event) {
    if (event.about !== 'node' || event.now === undefined || !matchesRequired(needs.nodes, event.now)) return false;
    return event.old === undefined || !matchesRequired(needs.nodes, event.old);
  },
};
