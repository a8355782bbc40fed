/** Faults of a test cluster, in the words of `troupe fault`. */

import { expect } from 'vitest';
import { readFaultWords } from '../../faults/commands/fault-arguments.ts';
import { HostFaults } from '../../faults/commands/host-faults.ts';
import { localHost, localInventory } from '../../faults/make-inventory.ts';
import type { TestCluster } from '../test-cluster.ts';

/** Injects a fault as `troupe fault` does. Returns a function that heals it. */
export function fault(cluster: TestCluster, ...words: string[]): () => void {
  const { engine } = cluster;
  const inventory = () => localInventory(cluster.cluster.spec, cluster.cluster.nodes);
  const faults = new HostFaults({ engine, host: localHost, inventory });
  const command = { ...readFaultWords([...words, '--forever']), id: 'fault' };
  expect(faults.answer({ do: 'fault', command })).toMatchObject({ did: 'begun' });
  return () => expect(faults.answer({ do: 'heal', all: true })).toMatchObject({ healed: [{ id: 'fault' }] });
}
