/** What a run in virtual time needs to start and kill a controller, and how that is done for a reconcile function. */

import type { ControllerState } from '../../../actors/control-plane/controller-manager/controller/reconciler.ts';
import type { Cluster } from '../../../cluster/cluster.ts';
import type { ActorDefinition } from '../../../protocol/actor.ts';
import { childAddress } from '../../../protocol/subjects.ts';
import { errorText } from '../logged-error.ts';
import type { RecordedRun } from '../recorded-run.ts';
import type { UserWrite } from '../workload.ts';
import type { AskServer } from './api-access.ts';
import type { ControllerFunction } from './controller-function.ts';
import { controllerActors, replicaAddress, startController } from './controller-process.ts';

/** What a controller has printed in a run, and what that tells. */
export interface LoggedOutput
  extends Pick<RecordedRun, 'firstError' | 'connectionError' | 'lastLines' | 'log' | 'omissions'> {
  readonly output: readonly string[];
}

/** Starts and kills the replicas of one trial. What belongs to the state of a run is not `#private`. */
export interface Launcher {
  /** The actors that the controller needs. */
  readonly definitions: readonly ActorDefinition[];
  /** Creates what the controller needs in a cluster that is up. */
  prepare?(cluster: Cluster, ask: AskServer): void;
  /** Set if the controller runs in pods. Then kubelets start its processes. */
  readonly pods?: ControllerPods;
  /** Returns the address of a replica's process, where no kubelet starts it. */
  addressOf?(cluster: Cluster, replica: number): string;
  /** Starts a new replica. */
  start(cluster: Cluster, replica: number): void;
  /** Starts a replica that has ended, where no kubelet does. */
  startAgain?(cluster: Cluster, address: string): void;
  /** Notes in the log what happens to a replica. It is called before a replica ends. */
  note(cluster: Cluster, address: string, event: 'killed' | 'exited' | 'paused' | 'resumed', reason?: string): void;
  /** Returns whether the state of a replica can be saved now. */
  canBeSaved(cluster: Cluster, address: string): boolean;
  /** Returns the output until now. The times are those of the last write and of the fault, if there was one. */
  read(cluster: Cluster, lastWriteMs: number, faultMs: number | undefined): LoggedOutput;
}

/** The pods of a controller that its own manifests start. */
export interface ControllerPods {
  readonly manifests: readonly UserWrite[];
  /** Calls `onStart` with the address of each of its containers that is created. */
  follow(cluster: Cluster, onStart: (address: string) => void): void;
  isRunning(address: string): boolean;
  /** Returns whether one is Ready, and no other is about to be. */
  areReady(cluster: Cluster): boolean;
}

/** Starts the processes of a reconcile function. */
export class FunctionLauncher implements Launcher {
  readonly definitions: readonly ActorDefinition[];
  readonly #controller: ControllerFunction;
  /** The first error that the function has thrown. */
  #firstError: string | undefined;

  constructor(controller: ControllerFunction) {
    this.#controller = controller;
    this.definitions = controllerActors(controller, (message) => {
      this.#firstError ??= errorText(message);
    });
  }

  addressOf({ spec }: Cluster, replica: number): string {
    return replicaAddress(spec.name, this.#controller.name, replica);
  }

  start({ engine, spec, apiserver }: Cluster, replica: number): void {
    startController(engine, { name: spec.name, apiserver }, this.#controller, replica);
  }

  startAgain({ engine }: Cluster, address: string): void {
    engine.restart(address);
  }

  note(): void {}

  /** A function that waits for an answer is no plain data. */
  canBeSaved({ engine }: Cluster, address: string): boolean {
    const { state } = engine.selfOf(childAddress(address, this.#controller.name));
    return (state as ControllerState<unknown>).syncs.size === 0;
  }

  read(): LoggedOutput {
    return { output: [], lastLines: [], ...(this.#firstError !== undefined && { firstError: this.#firstError }) };
  }
}
