/** `--part K/N`: the share of a file's nodes that one of several hosts runs. */

import type { NodeGroup } from '../../cluster/cluster-spec.ts';
import { sliceNodes, totalNodes } from '../../deploy/hosts/node-claims.ts';
import { badValue } from '../shared/arguments.ts';
import { option } from '../shared/cli-command.ts';

/** The option. */
export const partArg = option('K/N', 'Runs only the Kth of N equal parts of the nodes; start the hosts in this order');

/** Returns a part of some groups of nodes. Each node keeps its zone. @throws UsageError */
export function partOfNodes(groups: readonly NodeGroup[], text = '1/1'): NodeGroup[] {
  const [part = 0, parts = 0] = /^\d+\/\d+$/.test(text) ? text.split('/').map(Number) : [];
  if (part < 1 || part > parts)
    throw badValue('part', 'K/N with K from 1 to N', text, 'write, for example, --part 2/3');
  const total = totalNodes(groups);
  const [from = 0, to = 0] = [part - 1, part].map((k) => Math.floor((total * k) / parts));
  return sliceNodes(groups, from, to);
}
