/** The pods of some servers and of their clients, without a cluster, and faults that a test gives them. */

import type { EndedActor, SpawnedActor } from '../../../../engine/core/recorder.ts';
import { hostOf } from '../../../../protocol/client-history.ts';
import type { Pod } from '../../../../protocol/objects.ts';
import type { FaultInjection } from '../../../play/fault-record.ts';
import type { StoredObjects } from '../../cluster/stored-objects.ts';
import type { PodLives } from '../../service/pod-lives.ts';

/** A paused server answers nothing, and a killed one refuses calls until its restart. A removed one is gone for good. */
export interface MadeUpFault {
  readonly is: 'pause' | 'kill' | 'removal';
  readonly server: string;
  readonly fromMs: number;
  readonly untilMs: number;
}

const addressOf = (pod: string) => `c.node.${pod}.pod.${pod}.container.main`;

export const clientsAddress = addressOf('clients');

export class MadeUpServers {
  readonly #pods: PodLives;
  readonly #objects: StoredObjects;

  constructor(pods: PodLives, objects: StoredObjects, servers: readonly string[]) {
    this.#pods = pods;
    this.#objects = objects;
    for (const name of ['clients', ...servers.map(hostOf).filter(Boolean)]) {
      this.#write(name, false, 0);
      this.#start(name, 0);
    }
  }

  begin({ is, server, fromMs }: MadeUpFault): void {
    const name = hostOf(server);
    if (is !== 'pause') this.#pods.handleEnded({ address: addressOf(name), reason: 'crashed' } as EndedActor, fromMs);
    if (is === 'removal') this.#write(name, true, fromMs);
  }

  end({ is, server, untilMs }: MadeUpFault): void {
    if (is === 'kill') this.#start(hostOf(server), untilMs);
  }

  #start(name: string, nowMs: number): void {
    this.#pods.handleSpawned({ address: addressOf(name), kind: 'container', machine: name } as SpawnedActor, nowMs);
  }

  #write(name: string, isGone: boolean, nowMs: number): void {
    const ownerReferences = name === 'clients' ? [] : [{ kind: 'StatefulSet', uid: 'db', controller: true }];
    const pod = {
      metadata: { name, uid: name, ownerReferences },
      spec: { containers: [{ name: 'main' }] },
      status: { conditions: [{ type: 'Ready', status: 'True' }] },
    } as unknown as Pod;
    this.#objects.applyWrite({
      resource: 'pods',
      key: name,
      revision: 1,
      now: isGone ? undefined : pod,
      before: undefined,
    });
    this.#pods.handlePod(pod, isGone, nowMs);
  }
}

/** Returns faults as a story records them. */
export function injectionsOf(faults: readonly MadeUpFault[]): FaultInjection[] {
  return faults.flatMap(({ is, server, fromMs, untilMs }) => {
    const reach = { effect: is === 'pause' ? 'stops' : 'kills', at: [{ podUid: hostOf(server) }] };
    const effects = [{ reach, untilMs: is === 'pause' ? untilMs : fromMs }] as unknown as FaultInjection['effects'];
    return is === 'removal' ? [] : { what: `${is} ${server}`, atMs: fromMs, effects };
  });
}
