/** Runs a program as the controller of a run, in the pods of its own manifests. The kubelet starts and restarts it. */

import type { Cluster } from '../../../cluster/cluster.ts';
import { isReady } from '../../../protocol/kubernetes/conditions.ts';
import type { ContainerInput } from '../../../protocol/messages/container.ts';
import type { Pod } from '../../../protocol/objects.ts';
import { containerAddress } from '../../../protocol/subjects.ts';
import type { StoredObjects } from '../../../story/invariants/cluster/stored-objects.ts';
import { isOfController } from '../observed-objects.ts';
import { userMessage } from '../user-message.ts';
import type { ControllerPods, Launcher } from './launcher.ts';
import type { Installation } from './operator-manifests.ts';
import { type ControllerProgram, ProgramLog } from './program-log.ts';

/** A replica that is not Ready for so long after its start is not waited for: some are Ready only while they lead. */
const standbyMs = 60_000;

/** Follows the containers that the manifests start. */
export class PodLauncher extends ProgramLog implements Launcher, ControllerPods {
  readonly definitions = [];
  readonly #installation: Installation;
  readonly #objects: StoredObjects;
  readonly #read: () => void;
  /** When the last container at each address was created. */
  private readonly createdMs = new Map<string, number>();

  /** `read` brings the objects up to date. */
  constructor(controller: ControllerProgram, installation: Installation, objects: StoredObjects, read: () => void) {
    super(controller);
    this.#installation = installation;
    this.#objects = objects;
    this.#read = read;
  }

  get pods(): ControllerPods {
    return this;
  }

  get manifests(): Installation['objects'] {
    return this.#installation.objects;
  }

  follow(cluster: Cluster, onStart: (address: string) => void): void {
    const { engine } = cluster;
    this.followOmissions(cluster);
    engine.record({
      spawned: ({ address, kind, input }) => {
        if (kind !== 'container' || !this.#isController(input as ContainerInput)) return;
        this.running.add(address);
        this.createdMs.set(address, engine.now());
        onStart(address);
      },
      ended: ({ address }) => void this.running.delete(address),
    });
  }

  /** The manifests have the first replicas. */
  start({ engine, apiserver }: Cluster, replica: number): void {
    if (replica === 0) return;
    const { owner, replicas } = this.#installation;
    const { type, body } = userMessage({ ...owner, verb: 'patch', patch: { spec: { replicas: replicas + replica } } });
    engine.inject(apiserver, type, body);
  }

  isRunning(address: string): boolean {
    return this.running.has(address);
  }

  areReady({ engine, spec }: Cluster): boolean {
    const states = [...this.#objects.of<Pod>('pods').values()].filter(isOfController).flatMap((pod) => {
      const { nodeName } = pod.spec;
      if (nodeName === undefined || pod.status?.phase === 'Failed') return [];
      const address = containerAddress(spec.name, nodeName, pod.metadata.uid ?? '', this.#installation.container);
      if (!this.running.has(address)) return 'starting';
      if (isReady(pod)) return 'ready';
      return engine.now() - (this.createdMs.get(address) ?? 0) < standbyMs ? 'starting' : 'standby';
    });
    return states.includes('ready') && !states.includes('starting');
  }

  #isController({ namespace, pod, config }: ContainerInput): boolean {
    if (config.name !== this.#installation.container) return false;
    this.#read();
    return isOfController(this.#objects.of('pods').get(`${namespace}/${pod}`));
  }
}
