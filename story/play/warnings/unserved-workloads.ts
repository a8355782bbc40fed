/** Finds the workloads that have never come up in a run: whatever the story claims about them was not tested. */

import { findEntry } from '../../../actors/outside/registry/catalogue.ts';
import { isReady } from '../../../protocol/kubernetes/conditions.ts';
import { summarizePod } from '../../../protocol/kubernetes/kinds/core/pod/pod-status.ts';
import { controllerOf } from '../../../protocol/kubernetes/meta.ts';
import type { DaemonSet, Deployment, KubernetesObject, Pod } from '../../../protocol/objects.ts';
import { withoutPreemption } from '../../../protocol/reasons/scheduling-reason.ts';
import { plural } from '../../../protocol/text/counts.ts';
import type { Story } from '../../format/story.ts';
import type { RunWarning } from '../../outcome.ts';
import { allConditions } from '../../story-conditions.ts';
import type { ClusterView } from '../cluster-view.ts';
import type { EventLog } from '../event-log.ts';
import { expectsFailure, type UnservedWorkload } from './expected-failures.ts';
import { servingMsMin, type WorkloadHistories, type WorkloadHistory } from './workload-histories.ts';

/** What is read of a run at its end. */
export interface EndOfRun {
  readonly view: ClusterView;
  readonly engine: { now(): number };
  readonly story: Story;
  readonly events: EventLog;
}

/** The most workloads that are named for one reason. */
const namedMax = 5;

/** Returns a warning for each reason for which workloads have never come up, unless the story expects that. */
export function findUnserved(context: EndOfRun, histories: WorkloadHistories): RunWarning[] {
  const conditions = allConditions(context.story);
  const { all } = histories;
  const unserved = [...withPods(context, histories), ...withoutPods(context, all)].filter(
    (workload) => !conditions.some((condition) => expectsFailure(condition, workload, all)),
  );
  return [...Map.groupBy(unserved, ({ reason }) => reason)].map(([reason, alike]) => {
    const titles = [...new Set(alike.map(({ title }) => title))];
    const names = titles.slice(0, namedMax).join(', ');
    const more = titles.length > namedMax ? ` and ${titles.length - namedMax} more` : '';
    const them = titles.length === 1 ? 'it' : 'them';
    const isMinor = alike.every((one) => isDescribedToFail(one, context.story));
    return {
      name: 'never-served',
      text: `${names}${more} never came up, so nothing about ${them} was tested: ${reason}`,
      ...(isMinor && { isMinor }),
    };
  });
}

/** Returns whether the story itself says that an image of a workload exits with an error, or cannot be pulled. */
function isDescribedToFail({ pods }: UnservedWorkload, { cluster }: Story): boolean {
  const containers = pods.flatMap(({ spec }) => [...(spec.initContainers ?? []), ...spec.containers]);
  const entries = containers.map(({ image = '' }) => findEntry(cluster?.images ?? [], image));
  return entries.some((entry) => entry?.failure !== undefined || Boolean(entry?.workload?.exitCode));
}

function withPods({ view, engine }: EndOfRun, histories: WorkloadHistories): UnservedWorkload[] {
  const nowMs = engine.now();
  return [...Map.groupBy(view.pods, ({ metadata }) => histories.ofPod(metadata.uid))].flatMap(([history, all]) => {
    if (history === undefined || history.hasServed || all.some((pod) => isServing(pod, nowMs))) return [];
    const pods = all.filter(({ metadata }) => metadata.deletionTimestamp === undefined);
    // A story may end right after it has created something.
    const isTooYoung = history.crashes === 0 && pods.every((pod) => ageOf(pod, nowMs) < servingMsMin);
    const [pod] = pods;
    if (pod === undefined || isTooYoung) return [];
    return [{ ...history, pods, labels: pod.metadata.labels, reason: reasonOf(pod, history) }];
  });
}

/** A container that has crashed again and again may be about to crash once more. */
function isServing(pod: Pod, nowMs: number): boolean {
  const isUnproven = (pod.status?.containerStatuses ?? []).some(
    ({ restartCount, state }) =>
      restartCount >= 2 && nowMs - Date.parse(String(state?.running?.startedAt)) < servingMsMin,
  );
  return isReady(pod) && !isUnproven;
}

function reasonOf(pod: Pod, { crashes }: WorkloadHistory): string {
  const { status } = summarizePod(pod);
  const { conditions = [], initContainerStatuses = [], containerStatuses = [] } = pod.status ?? {};
  if (pod.spec.nodeName === undefined) {
    const { message } = conditions.find(({ type }) => type === 'PodScheduled') ?? {};
    return `not scheduled${message === undefined ? '' : ` (${withoutPreemption(message).replace(/\.$/, '')})`}`;
  }
  for (const { name, state, lastState } of crashes === 0 ? [] : [...initContainerStatuses, ...containerStatuses]) {
    const end = state?.terminated ?? lastState?.terminated;
    if (end === undefined || (end.exitCode === 0 && initContainerStatuses.some((one) => one.name === name))) continue;
    const how = end.reason === 'OOMKilled' ? 'was OOMKilled' : `exited with ${end.exitCode}`;
    return `container ${name} ${how} soon after ${crashes === 1 ? 'its' : 'each'} start`;
  }
  if (/ImagePull|ErrImage|InvalidImageName/.test(status)) return 'the image was never pulled';
  return status === 'Running' ? 'running, but never ready' : `stuck in ${status}`;
}

const workloadResources = ['deployments', 'statefulsets', 'daemonsets', 'replicasets'].map((one) => `${one}.apps`);

/** Finds the workloads whose pods were never admitted. */
function withoutPods({ view, engine, events }: EndOfRun, histories: readonly WorkloadHistory[]): UnservedWorkload[] {
  const known = new Set(histories.map(({ namespace, title }) => `${namespace} ${title}`));
  const objects = [...workloadResources, 'replicationcontrollers'].flatMap((one) => view.all<Deployment>(one));
  return objects.flatMap((object): UnservedWorkload[] => {
    const { namespace = 'default', name } = object.metadata;
    const title = `${object.kind}/${name}`;
    const wanted = object.spec.replicas ?? (object as unknown as DaemonSet).status?.desiredNumberScheduled ?? 0;
    const isPart = object.kind === 'ReplicaSet' && controllerOf(object) !== undefined;
    if (wanted === 0 || isPart || known.has(`${namespace} ${title}`)) return [];
    const refusal = events
      .withReason('FailedCreate')
      .findLast(({ involvedObject }) =>
        [involvedObject.name, involvedObject.name?.replace(/-\w+$/, '')].includes(name),
      )?.message;
    if (refusal === undefined && ageOf(object, engine.now()) < servingMsMin) return [];
    const why = refusal === undefined ? '' : ` (${refusal.replace(/^.*is forbidden: /, '')})`;
    const reason = `${plural(wanted, 'pod was', 'pods were')} wanted, but none was created${why}`;
    const labels = object.spec.template.metadata?.labels;
    return [{ title, pods: [], labels, crashes: 0, statuses: new Set(), reason }];
  });
}

function ageOf({ metadata }: KubernetesObject, nowMs: number): number {
  return nowMs - Date.parse(metadata.creationTimestamp ?? '');
}
