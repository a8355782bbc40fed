/** Waits for the nodes that a story begins with. */

import { registrationEveryMs } from '../../actors/node/hollow/state.ts';
import { isHollow } from '../../protocol/hollow-nodes.ts';
import { isNodeUp } from '../../protocol/kubernetes/node-readiness.ts';
import type { NodeConfig } from '../../protocol/node-config.ts';
import type { Node } from '../../protocol/objects.ts';
import type { RunContext } from './run-context.ts';
import { untilTrue, type WaitGenerator } from './waits.ts';

/** How long the run waits for nodes to become Ready before the story continues without them, in ms. */
const timeoutMs = 60_000;

/** Waits until all nodes are Ready and have addresses for pods, or until that has taken too long. */
export function* untilNodesReady(context: RunContext): WaitGenerator {
  const { view, cluster } = context;
  const isUp = (machine: NodeConfig) => {
    const node = view.find<Node>('nodes', '', machine.name);
    return node !== undefined && isNodeUp(node);
  };
  const registrationMs = cluster.nodes.filter(isHollow).length * registrationEveryMs;
  // Nodes come up in order, so a search from the end usually stops at the first node that it tests.
  yield* untilTrue(
    context,
    () => cluster.nodes.findLast((one) => !isUp(one)) === undefined,
    timeoutMs + registrationMs,
  );
}
