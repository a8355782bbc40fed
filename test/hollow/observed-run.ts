/** Plays a story on full or on hollow nodes, and notes when the API first shows each state of a node or a pod. */

import type { Recorder } from '../../engine/core/recorder.ts';
import type { Engine } from '../../engine/engine.ts';
import { conditionStatus } from '../../protocol/kubernetes/conditions.ts';
import type { ObjectChanged, ObjectCreate, RequestTarget } from '../../protocol/messages/api.ts';
import type { KubernetesEvent, Node, Pod } from '../../protocol/objects.ts';
import { nodeOf } from '../../protocol/subjects.ts';
import type { RunOutcome } from '../../story/outcome.ts';
import { ClusterInvariants } from '../../story/play/cluster-invariants.ts';
import { playStory } from '../../story/play/play-story.ts';
import { combineObservers } from '../../story/play/run-observer.ts';
import { silentReporter } from '../../story/play/run-reporter.ts';
import { smallStory } from '../../story/testing/small-stories.ts';

/** A state that an object has entered, in seconds from the start. */
export interface ObservedState {
  readonly state: string;
  readonly at: number;
}

/** What a run has shown. */
export interface ObservedRun {
  readonly outcome: RunOutcome;
  /** The states of each node by its name, and of each pod by its label `app` and its node. */
  readonly courses: ReadonlyMap<string, readonly ObservedState[]>;
  /** The last version of each pod, by its name. */
  readonly pods: ReadonlyMap<string, Pod>;
  /** The reasons of the Events about pods, in their order. */
  readonly podEvents: readonly string[];
  /** The renewals that were sent. */
  readonly renewals: readonly { readonly node: string; readonly at: number }[];
}

/** Plays a story with the invariants. */
export function observeRun(fields: object): ObservedRun {
  const courses = new Map<string, ObservedState[]>();
  const renewals: { node: string; at: number }[] = [];
  const pods = new Map<string, Pod>();
  const podEvents: string[] = [];
  const versions = new Map<string, number>();
  const recorderOf = (engine: Engine): Recorder => ({
    sent({ type, body, from }) {
      const at = (engine.now() - engine.epochMs) / 1000;
      if (type === 'object.replace' && (body as RequestTarget).namespace === 'kube-node-lease')
        renewals.push({ node: nodeOf(from) ?? '', at });
      const created = type === 'object.create' ? ((body as ObjectCreate['body']).object as KubernetesEvent) : undefined;
      if (created?.involvedObject?.kind === 'Pod') podEvents.push(created.reason ?? '');
      if (type !== 'object.changed') return;
      const change = body as ObjectChanged['body'];
      const [key, state] = stateOf(change) ?? [];
      const version = Number(change.object.metadata?.resourceVersion);
      const pod = change.object as Pod;
      const isOfPod = pod.kind === 'Pod' && change.type === 'MODIFIED';
      if (isOfPod && version > Number(pods.get(pod.metadata.name)?.metadata.resourceVersion ?? 0))
        pods.set(pod.metadata.name, pod);
      if (key === undefined || state === undefined || version <= (versions.get(key) ?? 0)) return;
      versions.set(key, version);
      const course = courses.get(key) ?? [];
      if (course.at(-1)?.state !== state) courses.set(key, [...course, { state, at }]);
    },
  });
  const invariants = new ClusterInvariants();
  const observer = combineObservers([{ begin: recorderOf }, invariants]);
  const outcome = invariants.addResults(playStory(smallStory(fields), silentReporter, observer));
  return { outcome, courses, pods, podEvents, renewals };
}

function stateOf({ type, object }: ObjectChanged['body']): [key: string, state: string | undefined] | undefined {
  if (type === 'BOOKMARK') return undefined;
  if (object.kind === 'Node') return [object.metadata.name, stateOfNode(object as Node)];
  const { kind, metadata, spec } = object as Pod;
  if (kind !== 'Pod' || spec.nodeName === undefined) return undefined;
  // The scheduler's watch reports a pod that has ended as deleted.
  const isGone = type === 'DELETED' && metadata.deletionGracePeriodSeconds === 0;
  if (type === 'DELETED' && !isGone) return undefined;
  return [`${metadata.labels?.app} on ${spec.nodeName}`, isGone ? 'gone' : stateOfPod(object as Pod)];
}

/** A full node is not Ready for a moment while its agents start. */
function stateOfNode(node: Node): string | undefined {
  const ready = conditionStatus(node, 'Ready');
  if (ready !== 'Unknown') return ready === 'True' ? 'Ready' : undefined;
  return node.spec?.taints?.some(({ effect }) => effect === 'NoExecute') ? 'Unknown, evicting' : 'Unknown';
}

/** Leaves out the steps of a start, and the moment between the exit of a container and the end of its pod. */
function stateOfPod(pod: Pod): string | undefined {
  const { phase, reason = '', containerStatuses: [first] = [] } = pod.status ?? {};
  const conditions = ['Initialized', 'ContainersReady', 'Ready'].filter(
    (type) => conditionStatus(pod, type) === 'True',
  );
  if (phase === 'Succeeded' || phase === 'Failed') return `${phase} ${reason} ${first?.state?.terminated?.exitCode}`;
  if (pod.metadata.deletionTimestamp !== undefined) return 'deleted';
  if (first?.state?.waiting?.reason?.includes('ImagePull')) return 'no image';
  return conditions.includes('ContainersReady') ? `${conditions}, ${first?.restartCount} restarts` : undefined;
}
