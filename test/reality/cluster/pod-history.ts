/** Writes down what the API shows of one pod, in the same way for the real cluster and for Troupe. */

import type { Engine } from '../../../engine/engine.ts';
import { isReady } from '../../../protocol/kubernetes/conditions.ts';
import type { ContainerStatus, KubernetesEvent, Pod } from '../../../protocol/objects.ts';
import { EtcdView } from '../../../story/invariants/cluster/etcd-view.ts';
import type { ObjectWrite } from '../../../story/invariants/cluster/stored-objects.ts';
import type { RunObserver } from '../../../story/play/run-observer.ts';
import type { PreparedStory } from '../../../story/prepared-story.ts';

/** A new version of an object, or its end. */
export type WatchedChange = Pick<ObjectWrite, 'resource' | 'key' | 'now'>;

/** A new status of the pod, or an Event about it. */
export interface HistoryEntry {
  readonly atMs: number;
  readonly kind: 'status' | 'event';
  readonly text: string;
  /** The pod that has this status. */
  readonly pod?: Pod | undefined;
}

/** The statuses and Events of the first bare pod of a story, in their order. */
export class PodHistory {
  readonly entries: HistoryEntry[] = [];
  readonly podName: string;
  #uid: string | undefined;

  constructor({ manifests }: PreparedStory) {
    this.podName = manifests.first.find(({ resource }) => resource === 'pods')?.object.metadata.name ?? '';
  }

  /** When the pod was first seen as deleted. */
  get deletedMs(): number | undefined {
    return this.entries.find(({ pod }) => pod?.metadata.deletionTimestamp !== undefined)?.atMs;
  }

  handleChange({ resource, key, now }: WatchedChange, atMs: number): void {
    if (resource === 'pods' && key === `default/${this.podName}`) {
      const pod = now as Pod | undefined;
      this.#uid ??= pod?.metadata.uid;
      const text = pod === undefined ? 'gone' : describePod(pod);
      if (this.entries.findLast(({ kind }) => kind === 'status')?.text !== text)
        this.entries.push({ atMs, kind: 'status', text, pod });
    } else if (resource === 'events' && now !== undefined) {
      const { involvedObject, reason } = now as KubernetesEvent;
      if (this.#uid === undefined || involvedObject.uid !== this.#uid) return;
      const container = /\{(.*)\}$/.exec(involvedObject.fieldPath ?? '')?.[1];
      this.entries.push({ atMs, kind: 'event', text: [reason, container].join(' ').trim() });
    }
  }

  countOf(reason: string): number {
    return this.entries.filter(({ kind, text }) => kind === 'event' && text.split(' ')[0] === reason).length;
  }

  /** Returns an observer that fills this history from a run of Troupe. */
  observe(): RunObserver {
    const etcd = new EtcdView();
    return {
      begin: () => ({ spawned: (actor) => etcd.handleSpawned(actor), ended: (actor) => etcd.handleEnded(actor) }),
      afterEvent: (engine: Engine) =>
        etcd.read(engine, (write) => this.handleChange(write, engine.now() - engine.epochMs)),
    };
  }
}

function describePod(pod: Pod): string {
  const { phase, reason, initContainerStatuses = [], containerStatuses = [] } = pod.status ?? {};
  const marks = [phase, reason, isReady(pod) && 'Ready', pod.metadata.deletionTimestamp !== undefined && 'deleted'];
  const containers = [...initContainerStatuses, ...containerStatuses].map(describeContainer);
  return [marks.filter(Boolean).join(' '), ...containers].join(', ');
}

function describeContainer({ name, state = {}, restartCount }: ContainerStatus): string {
  const { waiting, terminated } = state;
  const shown =
    terminated === undefined ? (waiting?.reason ?? 'running') : `${terminated.reason} ${terminated.exitCode}`;
  return `${name} ${shown}${restartCount > 0 ? ` (restarts: ${restartCount})` : ''}`;
}
