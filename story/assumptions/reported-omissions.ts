/** Collects the omissions that only show while a cluster runs: from actors, from look-ups of names, and from faults. */

import { isOutside } from '../../actors/network/resolver/outside-names.ts';
import type { ClusterSpec } from '../../cluster/cluster-spec.ts';
import { findHollowRequest } from '../../cluster/hollow-requests.ts';
import type { FaultBoundary } from '../../engine/core/faults.ts';
import type { Recorder } from '../../engine/core/recorder.ts';
import type { Engine } from '../../engine/engine.ts';
import type { LogLevel } from '../../protocol/actor.ts';
import type { Omission } from '../../protocol/assumptions.ts';
import type { Evidence } from '../../protocol/evidence.ts';
import { fastForwardLogs } from '../../protocol/fast-forward.ts';
import { findResource } from '../../protocol/kubernetes/resources.ts';
import type { Message } from '../../protocol/message.ts';
import type { ObjectWatch } from '../../protocol/messages/api.ts';
import type { NameResolved, PacketForward } from '../../protocol/messages/network.ts';
import { isComponent, podOf } from '../../protocol/subjects.ts';
import { keyOfOmission } from './assumption.ts';

/** The most omissions of one name that are kept. Scripts can make up any number of commands and hosts. */
const keptMax = 1000;
const calledMax = 100_000;

/** A recorder of what a run has not simulated. */
export class ReportedOmissions implements Recorder {
  /** The resources that clients outside the cluster have watched, and the custom ones that programs in pods have. */
  readonly watched = new Set<string>();
  /** The addresses to which packets were sent, and the names that pods have found. */
  readonly called = new Set<string>();
  /** What is said of the first request that has reached a hollow node. No result of a request means anything after it. */
  hollowRequest: string | undefined;
  private readonly byName = new Map<string, Map<string, Omission>>();
  /** By the key of an omission: the UIDs of some pods that have reported it. */
  private readonly pods = new Map<string, Set<string>>();
  readonly #apiServers: number;
  readonly #engine: Pick<Engine, 'isPaused' | 'inputOf'>;

  constructor({ controlPlane }: ClusterSpec, engine: Pick<Engine, 'isPaused' | 'inputOf'>) {
    this.#engine = engine;
    this.#apiServers = controlPlane.apiserver;
  }

  get all(): Omission[] {
    return [...this.byName.values()].flatMap((kept) => [...kept.values()]);
  }

  podsOf(omission: Omission): string[] {
    return [...(this.pods.get(keyOfOmission(omission)) ?? [])];
  }

  reported(address: string, evidence: Evidence): void {
    if (evidence.type === 'omission.found') this.#add(evidence.omission, podOf(address)?.split('.').at(-1));
  }

  logged(_address: string, _level: LogLevel, message: string): void {
    if (message === fastForwardLogs.began) this.#add({ name: 'fast-forward', subject: 'heartbeats' });
  }

  delivered(message: Message, receiver: string): void {
    if (message.type === 'packet.forward') this.#noteCalled((message as PacketForward).body.dst.ip);
    else if (message.type === 'name.resolved' && podOf(receiver) !== undefined) {
      const { name, addresses } = (message as NameResolved).body;
      if (addresses.some(isOutside)) this.#add({ name: 'outside-servers', subject: name });
      else this.#noteCalled(name);
    } else if (message.type === 'object.watch') {
      const { resource, user, fieldSelector } = (message as ObjectWatch).body;
      // A user's program watches from its container. Troupe's own programs have informers, and say themselves what they leave out.
      const isProgram = podOf(message.from) !== undefined && message.from.split('.').at(-2) === 'container';
      // Operators also watch pods and Ingresses, which does not make up for what Troupe leaves out of those.
      if (isComponent(message.from) && (!isProgram || findResource(resource))) return;
      // `kubectl wait` and `kubectl delete` watch one object, and act on none.
      if (user !== undefined && !fieldSelector?.includes('metadata.name=')) this.watched.add(resource);
    }
  }

  dropped(_message: Message, receiver: string): void {
    const omission = findHollowRequest(this.#engine, receiver);
    if (omission !== undefined) this.#add(omission);
  }

  faultReported(_what: string, _atMs: number, boundary?: FaultBoundary): void {
    if (boundary?.isOnApiPath && this.#apiServers > 1)
      this.#add({ name: 'api-connections', subject: 'kube-apiserver' });
  }

  #noteCalled(host: string): void {
    if (this.called.size < calledMax) this.called.add(host);
  }

  #add(omission: Omission, podUid?: string): void {
    if (omission.name === 'hollow-nodes' && omission.subject === 'requests') {
      if (this.hollowRequest !== undefined) return;
      this.hollowRequest = omission.text;
    }
    const kept = this.byName.get(omission.name) ?? new Map<string, Omission>();
    this.byName.set(omission.name, kept);
    const key = keyOfOmission(omission);
    if (kept.size < keptMax) kept.set(key, omission);
    if (podUid === undefined || !kept.has(key)) return;
    const pods = this.pods.getOrInsertComputed(key, () => new Set<string>());
    if (pods.size < keptMax) pods.add(podUid);
  }
}
