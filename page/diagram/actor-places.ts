/** Where each actor runs, and the names of the pods, whose addresses have only UIDs. */

import type { SavedActor } from '../../engine/core/saved-actor.ts';
import type { KeyValue } from '../../protocol/messages/etcd.ts';
import type { Pod } from '../../protocol/objects.ts';
import { escapeToken, nodeOf } from '../../protocol/subjects.ts';
import type { TraceRecord } from '../../protocol/trace/records.ts';
import type { ActorLane } from '../snapshot/diagram-requests.ts';

export interface PodIdentity {
  readonly namespace: string;
  readonly name: string;
}

/** The same as plain data, for an exported file. */
export interface StoredPlaces {
  readonly hosts: readonly (readonly [address: string, host: string])[];
  readonly machines: readonly (readonly [address: string, machine: string])[];
  readonly pods: readonly (readonly [uid: string, pod: PodIdentity])[];
}

const podUid = /^[^.]+\.node\.[^.]+\.pod\.([^.]+)/;
const replica = /^[^.]+\.master\.[^.]+\.\d+$/;

/** Learns the places from records. */
export class ActorPlaces {
  readonly #hosts: Map<string, string>;
  readonly #machines: Map<string, string>;
  readonly #pods: Map<string, PodIdentity>;

  constructor(stored?: StoredPlaces) {
    this.#hosts = new Map(stored?.hosts);
    this.#machines = new Map(stored?.machines);
    this.#pods = new Map(stored?.pods);
  }

  get stored(): StoredPlaces {
    return { hosts: [...this.#hosts], machines: [...this.#machines], pods: [...this.#pods] };
  }

  /** The pods that a node has run, the earliest first. */
  get pods(): Iterable<PodIdentity> {
    return this.#pods.values();
  }

  handleRecord(record: TraceRecord): void {
    if (record.what === 'message.delivered') this.addActor(record.receiver, '', record.host);
    else if (record.what === 'host.begun') {
      for (const [address] of record.about.actors) this.#hosts.set(address, record.host);
    } else if (record.what === 'actor.spawned' || record.what === 'actor.saved') {
      const { machine, input } = record.what === 'actor.spawned' ? record : (record.state as SavedActor);
      this.addActor(record.address, machine, record.host);
      if (podUid.test(record.address)) this.#addPod((input as { pod?: Pod } | undefined)?.pod);
    }
  }

  addActor(address: string, machine: string, host = ''): void {
    if (machine !== '') this.#machines.set(address, machine);
    if (host !== '') this.#hosts.set(address, host);
  }

  /** Learns the pods that are older than the records. */
  addObjects(objects: readonly KeyValue[]): void {
    for (const { value } of objects) {
      const pod = value as Pod | null;
      if (pod?.kind === 'Pod' && pod.spec?.nodeName) this.#addPod(pod);
    }
  }

  /** Returns the pod of a worker or a container. */
  podOf(address: string): PodIdentity | undefined {
    const uid = podUid.exec(address)?.[1];
    return uid === undefined ? undefined : this.#pods.get(uid);
  }

  /** Returns the replicas of the control plane that run on a machine. */
  controlPlaneOf(machine: string): string[] {
    return [...this.#machines].flatMap(([address, own]) => (own === machine && replica.test(address) ? address : []));
  }

  /** Puts the UID into an address that has the name of a pod, as `troupe trace cat` prints it. */
  withUid(address: string): string {
    return address.replace(/(?<=\.pod\.)([^.#~]+)(?:~(\d+))?/, (whole, name: string, number = 1) => {
      const uids = [...this.#pods].flatMap(([uid, pod]) => (escapeToken(pod.name) === name ? uid : []));
      return uids[number - 1] ?? whole;
    });
  }

  laneOf(address: string): ActorLane {
    return {
      address,
      host: this.#hosts.get(address) ?? '',
      machine: nodeOf(address) ?? this.#machines.get(address) ?? '',
      pod: this.podOf(address)?.name ?? '',
    };
  }

  #addPod(pod: Pod | undefined): void {
    const { uid, name, namespace = 'default' } = pod?.metadata ?? {};
    if (uid !== undefined && name !== undefined && !this.#pods.has(uid)) this.#pods.set(uid, { namespace, name });
  }
}
