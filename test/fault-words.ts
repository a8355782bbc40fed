/** Breaks a test cluster as `troupe fault` does. */

import { applyFault, readFault } from '../faults/commands/apply-fault.ts';
import { readFaultWords } from '../faults/commands/fault-arguments.ts';
import { type ActiveFault, EngineFaults } from '../faults/fault-context.ts';
import { localHost, localInventory } from '../faults/make-inventory.ts';
import type { TestCluster } from './test-cluster.ts';

/** Begins a fault such as `fill pod/db`. */
export function beginFaultIn({ engine, cluster }: TestCluster, line: string): ActiveFault {
  const inventory = localInventory(cluster.spec, cluster.nodes);
  const context = { engine, host: localHost, inventory, inForce: new EngineFaults(engine), random: () => 0.5 };
  return applyFault(context, readFault(inventory, readFaultWords(line.split(' ')).fault), { id: line });
}
