/** Follows the pods of each workload: whether one has ever served, and whether one was lost. */

import { conditionOf, isReady } from '../../../protocol/kubernetes/conditions.ts';
import { summarizePod } from '../../../protocol/kubernetes/kinds/core/pod/pod-status.ts';
import { controllerOf } from '../../../protocol/kubernetes/meta.ts';
import type { Pod } from '../../../protocol/objects.ts';
import { type ContainerExit, newExitsOf } from '../../timeline/container-exits.ts';
import type { ClusterView } from '../cluster-view.ts';

/** A pod without a readiness probe is ready until it crashes. If that comes sooner than this, in ms, it has not served. */
export const servingMsMin = 10_000;

/** What has happened to the pods of a workload. */
export interface WorkloadHistory {
  /** `Deployment/web`, or `Pod/client` for a pod without a controller. */
  readonly title: string;
  readonly namespace: string;
  /** Whether a pod that is no longer ready had served, or a task has completed. */
  hasServed: boolean;
  /** Whether a ready pod was deleted or became unready. */
  hasLostPod: boolean;
  /** Until it has served: how often its containers have crashed, and the statuses and phases that its pods have had. */
  crashes: number;
  readonly statuses: Set<string>;
}

/** The histories of all workloads that have had a pod. */
export class WorkloadHistories {
  private readonly byKey = new Map<string, WorkloadHistory>();
  private readonly byPod = new Map<string, WorkloadHistory>();

  get all(): WorkloadHistory[] {
    return [...this.byKey.values()];
  }

  /** Returns the history that a pod belongs to, also after the pod's deletion. */
  ofPod(uid: string | undefined): WorkloadHistory | undefined {
    return this.byPod.get(uid ?? '');
  }

  /** Handles a change of a pod. Returns the exits of its containers in it. */
  handleChange(view: Pick<ClusterView, 'find'>, now: Pod | undefined, before: Pod | undefined): ContainerExit[] {
    const pod = now ?? before;
    if (pod === undefined) return [];
    // An adopted pod, as those of an imported cluster, counts for its controller.
    if (before && !controllerOf(before) && controllerOf(pod)) {
      this.byKey.delete(`${pod.metadata.namespace} Pod/${pod.metadata.name}`);
      this.byPod.delete(pod.metadata.uid ?? '');
    }
    const history = this.byPod.getOrInsertComputed(pod.metadata.uid ?? '', () => this.#historyOf(view, pod));
    const exits = newExitsOf(now, before);
    const wasReady = before !== undefined && isReady(before);
    const isLost = wasReady && (now === undefined || now.metadata.deletionTimestamp !== undefined || !isReady(now));
    // An evicted pod succeeds too if it exits with 0.
    const isDone = pod.status?.phase === 'Succeeded' && !conditionOf(pod.status.conditions, 'DisruptionTarget');
    if ((isLost || (wasReady && exits.length > 0)) && !isDone) history.hasLostPod = true;
    if (history.hasServed) return exits;
    // Two exits within one second have the same time, so the second does not look new.
    const crash = [...exits, ...(isLost ? stoppedContainersOf(pod) : [])].find((exit) => isCrash(pod, exit));
    if (crash !== undefined) history.crashes++;
    history.hasServed = isDone || (crash === undefined ? isLost : wasReady && lengthOf(crash, before) >= servingMsMin);
    history.statuses.add(summarizePod(pod).status).add(pod.status?.phase ?? 'Pending');
    return exits;
  }

  #historyOf(view: Pick<ClusterView, 'find'>, pod: Pod): WorkloadHistory {
    const { namespace = 'default', name } = pod.metadata;
    const controller = controllerOf(pod);
    // A node is the controller of its static pods.
    const direct = controller === undefined || controller.kind === 'Node' ? { kind: 'Pod', name } : controller;
    const between = view.find(direct.kind === 'Job' ? 'jobs.batch' : 'replicasets.apps', namespace, direct.name);
    const owner = (between?.kind === direct.kind && (controllerOf(between) ?? deploymentOf(between))) || direct;
    const title = `${owner.kind}/${owner.name}`;
    return this.byKey.getOrInsertComputed(`${namespace} ${title}`, () => ({
      title,
      namespace,
      hasServed: false,
      hasLostPod: false,
      crashes: 0,
      statuses: new Set<string>(),
    }));
  }
}

/** Returns whether a container has ended by itself although it should not have. A fault or the kubelet kills it. */
export function isCrash({ spec }: Pod, { container, end: { exitCode, reason } }: ContainerExit): boolean {
  if (exitCode !== 0) return reason === 'OOMKilled' || (exitCode !== 137 && exitCode !== 143 && reason !== 'Unknown');
  return (spec.restartPolicy ?? 'Always') === 'Always' && spec.containers.some(({ name }) => name === container);
}

/** Returns the Deployment that has yet to adopt a ReplicaSet. */
function deploymentOf({ metadata: { name, labels } }: Pick<Pod, 'metadata'>) {
  const hash = `-${labels?.['pod-template-hash']}`;
  return name.endsWith(hash) ? { kind: 'Deployment', name: name.slice(0, -hash.length) } : undefined;
}

function stoppedContainersOf({ status }: Pod): ContainerExit[] {
  return (status?.containerStatuses ?? []).flatMap(({ name, state, lastState }) => {
    const end = state?.running === undefined ? (state?.terminated ?? lastState?.terminated) : undefined;
    return end === undefined ? [] : [{ container: name, end }];
  });
}

/** Returns for how long a container has run. If it was restarted and could not start, only the pod's last version tells. */
function lengthOf({ container, end: { startedAt, finishedAt } }: ContainerExit, { status }: Pod): number {
  const since =
    status?.containerStatuses?.find(({ name }) => name === container)?.state?.running?.startedAt ?? startedAt;
  return since && finishedAt ? Date.parse(String(finishedAt)) - Date.parse(String(since)) : 0;
}
