/** The fault of a node that loses its routing rules. */

import { keep } from '../../engine/saved-state.ts';
import { nodeAddress } from '../../protocol/subjects.ts';
import type { ActiveFault, FaultContext } from '../fault-context.ts';
import { defineFault } from '../fault-definition.ts';
import { localHost } from '../make-inventory.ts';
import { matchMachines } from '../match-targets.ts';

export const routeFaults = {
  flushRoutes: defineFault({
    says: "Deletes the routing rules of a node's network plug-in, as a restart of systemd-networkd can. The node keeps running without a network until it reboots.",
    aim: 'machines',
    parameters: {},
    examples: ['flush-routes node-3 --for 10m', 'flush-routes zone-a --forever'],
    apply(context, target) {
      const flushed = matchMachines(context, target).flatMap((machine) => flushNode(context, machine) ?? []);
      return {
        targets: flushed.flatMap(({ targets }) => targets),
        affectedCount: () => flushed.reduce((sum, one) => sum + one.affectedCount(), 0),
        end() {
          for (const one of flushed) one.end();
        },
        isEndedByRestart: () => flushed.length > 0 && flushed.every((one) => one.isEndedByRestart?.()),
        endsWithProcess: true,
      };
    },
    describe: (_, target) => `flush the routes of ${target}`,
    endedBy: 'heal',
    impact: 'messages',
  }),
};

/** Cuts a node off until its network ends: the next one writes the rules again. Other machines have no plug-in. */
function flushNode({ engine, inventory, host }: FaultContext, machine: string): ActiveFault | undefined {
  const network = nodeAddress(inventory.cluster, machine, 'network');
  if (engine.summarizeActor(network) === undefined) return undefined;
  // Only this host knows when the node has booted again, so the others go on sending to it.
  const onArrival = host !== localHost && { isOnArrival: true };
  const cut = engine.addMessageFault({ between: { a: [machine], b: ['*'] }, ...onArrival }, 'drop');
  const unwatch = engine.record({ ended: ({ address }) => address === network && end() });
  const state = keep(engine, { isOver: false });
  function end(): void {
    if (state.isOver) return;
    state.isOver = true;
    unwatch();
    cut.heal();
  }
  return { targets: [network], affectedCount: () => cut.touched, end, isEndedByRestart: () => state.isOver };
}
