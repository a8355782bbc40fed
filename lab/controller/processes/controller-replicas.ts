/** The replicas of a controller under test, and the lock with which they elect a leader. */

import type { Message } from '../../../protocol/message.ts';
import type { EphemeralCluster } from '../cluster/ephemeral-cluster.ts';
import type { Controller } from './controller-process.ts';
import type { ControllerRecorder } from './run-recorder.ts';

/** How programs in any language say that somebody else listens on their port. */
const portConflict = /address already in use/i;

/** Keeps the replicas of one run. */
export class ControllerReplicas {
  readonly #cluster: EphemeralCluster;
  readonly #recorder: ControllerRecorder;
  readonly #make: (onEnd: () => void) => Controller;
  readonly #replicas: Controller[] = [];
  #hasEnded = false;

  constructor(cluster: EphemeralCluster, recorder: ControllerRecorder, make: (onEnd: () => void) => Controller) {
    this.#cluster = cluster;
    this.#recorder = recorder;
    this.#make = make;
  }

  /** Whether a replica ends by itself again and again. */
  get isBroken(): boolean {
    return this.#replicas.some(({ isBroken }) => isBroken);
  }

  /** The last lines of the replica that has ended by itself. */
  get lastLines(): readonly string[] {
    return this.#replicas.find(({ ends, isBroken }) => ends > 0 || isBroken)?.lines ?? [];
  }

  /** Whether one ends as another has its port. In a cluster each would have a network of its own. */
  get isWithoutPort(): boolean {
    return this.#replicas.length > 1 && this.lastLines.some((line) => portConflict.test(line));
  }

  /** Starts one more. */
  start(): Controller {
    const replica = this.#make(() => this.#handleEnd());
    this.#replicas.push(replica);
    this.#recorder.noteStart();
    replica.start();
    return replica;
  }

  /** Kills the first one and starts it again. The lock that it had is free. */
  async restart(): Promise<void> {
    const [replica] = this.#replicas;
    replica?.kill();
    this.#recorder.noteStart();
    await this.freeLock();
    if (this.#hasEnded) return;
    this.#recorder.noteStart();
    replica?.start();
  }

  /** Pauses the first one and starts another, which gets the lock. Returns a function that lets the first go on. */
  replace(): () => void {
    const [replica] = this.#replicas;
    replica?.pause();
    void this.freeLock().then(() => {
      if (!this.#hasEnded) this.start();
    });
    return () => replica?.resume();
  }

  /** Kills all. No other is started. */
  end(): void {
    this.#hasEnded = true;
    for (const replica of this.#replicas) replica.kill();
  }

  /** Ends all, as Kubernetes does: each has a while to finish by itself. */
  async finish(): Promise<void> {
    this.#hasEnded = true;
    await Promise.all(this.#replicas.map((replica) => replica.finish()));
  }

  /** Called when a replica has ended by itself. If there is no other, all waits until it is there again. */
  #handleEnd(): void {
    if (this.#hasEnded || this.#replicas.some(({ isAlive }) => isAlive)) return;
    this.#recorder.noteStart();
    void this.freeLock();
  }

  /** Takes the lock away, as if its time were over. */
  async freeLock(): Promise<void> {
    const { gateway, live } = this.#cluster;
    for (const { target } of this.#recorder.locks())
      await gateway.client.request<Message>(live.cluster.apiserver, 'object.delete', target);
  }
}
