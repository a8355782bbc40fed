/** The process of a test's controller: its informers, and the actor that runs its reconcile function. */

import { defineController } from '../../../actors/control-plane/controller-manager/controller/actor.ts';
import { informerAddress } from '../../../actors/control-plane/controller-manager/controller/informer-address.ts';
import { externalMachine } from '../../../cluster/cluster-part.ts';
import type { Engine } from '../../../engine/engine.ts';
import { type ActorDefinition, defineActor } from '../../../protocol/actor.ts';
import { actions } from '../../../protocol/declare-names.ts';
import type { InformerInput } from '../../../protocol/messages/informer.ts';
import { setup } from '../../../protocol/setup.ts';
import { childAddress, clientAddress } from '../../../protocol/subjects.ts';
import { type ControllerFunction, reconcilerOf } from './controller-function.ts';

/** The input of a controller's process. */
interface ProcessInput {
  /** The address of the API servers' queue group, or of one API server. */
  readonly apiserver: string;
}

const machine = setup({ actions: actions('startAll') }).createMachine({ id: 'controller-process', entry: 'startAll' });

/** Returns the definitions of the actors that a controller needs. `onError` is called with what its function throws. */
export function controllerActors(
  controller: ControllerFunction,
  onError?: (message: string) => void,
): readonly ActorDefinition[] {
  const reconciler = reconcilerOf(controller, onError);
  const process = defineActor({
    kind: processKind(controller),
    machine,
    initialState: (input: ProcessInput) => input,
    implementations: {
      actions: {
        startAll: (self) => {
          const { apiserver } = self.state;
          for (const resource of reconciler.watched) {
            const input: InformerInput = { resource, apiserver, isShared: true, startsFromCache: true };
            self.spawn(informerAddress(self.address, resource), 'informer', input);
          }
          self.spawn(childAddress(self.address, reconciler.kind), reconciler.kind, { apiserver, config: {} });
        },
      },
    },
  });
  return [process, defineController(reconciler)];
}

/** Returns the address of a controller's process. */
export function replicaAddress(cluster: string, name: string, replica: number): string {
  return clientAddress(cluster, `${name}-${replica}`);
}

/** Starts a controller's process outside the cluster. Returns its address. */
export function startController(
  engine: Engine,
  cluster: { readonly name: string; readonly apiserver: string },
  controller: ControllerFunction,
  replica = 0,
): string {
  const address = replicaAddress(cluster.name, controller.name, replica);
  const input: ProcessInput = { apiserver: cluster.apiserver };
  engine.spawn(address, processKind(controller), input, { machine: externalMachine });
  return address;
}

function processKind({ name }: ControllerFunction): string {
  return `${name} process`;
}
