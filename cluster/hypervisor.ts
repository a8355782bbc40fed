/**
 * The hypervisor of a host: it starts and ends machines where the cloud wants it. It is a part of the run's set-up, so a
 * rerun has a hypervisor too.
 */

import type { ExternalActor } from '../engine/external-actor.ts';
import { deepEqual } from '../protocol/deep-equal.ts';
import type {
  MachineRefused,
  MachineRemove,
  MachineRemoved,
  MachineStart,
  MachineStarted,
} from '../protocol/messages/cloud.ts';
import { machinesSubject } from '../protocol/subjects.ts';
import type { Cluster } from './cluster.ts';
import { externalMachine } from './cluster-part.ts';

/** Starts the hypervisor of a host at an address. */
export function startHypervisor(cluster: Cluster, address: string): void {
  const { engine } = cluster;
  engine.setUp(() => {
    const hypervisor = engine.addExternalActor(
      address,
      (message) =>
        engine.setUp(() => {
          if (message.type === 'machine.start') startMachine(cluster, hypervisor, message as MachineStart);
          else if (message.type === 'machine.remove') removeMachine(cluster, hypervisor, message as MachineRemove);
        }),
      { machine: externalMachine },
    );
    hypervisor.keepsReceived = false;
  });
}

function startMachine(cluster: Cluster, hypervisor: ExternalActor, message: MachineStart): void {
  const { node } = message.body;
  const { name, address } = node;
  const running = cluster.nodesByName.get(name);
  // A cloud that has restarted tells again which machines it has.
  if (running !== undefined && deepEqual(running, node)) return;
  if (running !== undefined) {
    const refusal = { name, message: 'a machine of this name runs already' };
    hypervisor.reply<MachineRefused>(message, 'machine.refused', refusal);
    return;
  }
  cluster.addNode(node);
  hypervisor.publish<MachineStarted>(machinesSubject(cluster.spec.name), 'machine.started', { name, address });
}

function removeMachine(cluster: Cluster, hypervisor: ExternalActor, { body: { name } }: MachineRemove): void {
  cluster.removeNode(name);
  hypervisor.publish<MachineRemoved>(machinesSubject(cluster.spec.name), 'machine.removed', { name });
}
