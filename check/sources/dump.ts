/** Reduces a dump of a real cluster to what its owners would apply, and takes start times and nodes from it. */

import type { NodeGroup } from '../../cluster/cluster-spec.ts';
import { controllerOf } from '../../protocol/kubernetes/meta.ts';
import { appendTo } from '../../protocol/multimap.ts';
import type { Container, KubernetesObject, Pod } from '../../protocol/objects.ts';
import type { StartTime } from '../../story/application/learn/sources.ts';
import { recordedNodesOf } from '../../story/import/recorded-nodes.ts';
import { findRecordedKind, ImportedRecording, keyOf } from '../../story/import/recording.ts';
import { selectRecordedObjects, systemNamespaces } from '../../story/import/select-objects.ts';
import { stripServerFields } from '../../story/import/strip-server-fields.ts';
import type { ReadObject } from './rollouts.ts';

/** What a dump says. */
export interface Dump {
  readonly objects: readonly ReadObject[];
  /** The start times of containers, by `Kind namespace/name` of their workload. */
  readonly starts: ReadonlyMap<string, ReadonlyMap<string, StartTime>>;
  readonly nodes: readonly NodeGroup[] | undefined;
}

/** Returns the key of an object among those of an application. */
export function identityOf({ kind, metadata }: KubernetesObject): string {
  return `${kind} ${metadata.namespace ?? ''}/${metadata.name}`;
}

/** Reduces the objects of a dump. */
export function reduceDump(dumped: readonly ReadObject[]): Dump {
  const recording = new ImportedRecording('dump', { isDated: false });
  for (const { object } of dumped) recording.recordVersion(0, object);
  const selected = new Map(selectRecordedObjects(recording).map(({ key, object }) => [key, object]));
  const objects = dumped.flatMap((one): ReadObject[] => {
    const { apiVersion, metadata } = one.object;
    const { name, namespace = '' } = metadata;
    const isOfSystem = namespace !== 'default' && systemNamespaces.includes(namespace);
    if (isOfSystem || controllerOf(one.object)?.kind === 'Rollout') return [];
    const kind = findRecordedKind(apiVersion, one.object.kind);
    if (kind === undefined) return [{ ...one, isDumped: true }];
    const chosen = selected.get(keyOf({ kind, namespace, name }));
    // An import leaves out autoscalers. Secrets keep their values until the addresses in them have been read.
    const isWhole = kind.kind === 'HorizontalPodAutoscaler';
    const object = isWhole ? { ...stripServerFields(one.object, kind), apiVersion } : chosen;
    return object === undefined ? [] : [{ ...one, object, isDumped: true }];
  });
  const { groups, areRecorded } = recordedNodesOf(recording, [], {}, String);
  return { objects, starts: startTimesOf(dumped.map(({ object }) => object)), nodes: areRecorded ? groups : undefined };
}

function startTimesOf(objects: readonly KubernetesObject[]): Dump['starts'] {
  const samples = new Map<string, { name: string; start: StartTime }[]>();
  for (const pod of objects.filter((object): object is Pod => object.kind === 'Pod')) {
    const { kind, name } = controllerOf(pod) ?? { kind: 'Pod', name: pod.metadata.name };
    const { labels = {}, namespace } = pod.metadata;
    // The ReplicaSet of a Deployment has its name and the hash of the template.
    const hash = labels['pod-template-hash'] ?? labels['rollouts-pod-template-hash'];
    const owner =
      kind === 'ReplicaSet' && hash
        ? `Deployment ${namespace}/${name.slice(0, name.lastIndexOf('-'))}`
        : `${kind} ${namespace}/${name}`;
    for (const container of pod.spec?.containers ?? []) {
      const start = { ...launchTimeOf(pod, container), ...startTimeOf(pod, container) };
      if (Object.keys(start).length > 0) appendTo(samples, owner, { name: container.name, start });
    }
  }
  const summarize = (some: readonly { name: string; start: StartTime }[]) =>
    new Map(
      [...Map.groupBy(some, ({ name }) => name)].map(([name, all]) => [name, typicalOf(all.map(({ start }) => start))]),
    );
  return new Map([...samples].map(([owner, some]) => [owner, summarize(some)]));
}

/** A pod that became ready later than this, in seconds, has probably been ready before. */
const startSecondsMax = 600;

/** Returns the time until a container first started. The wait for a node is left out: a check has room for all pods. */
function launchTimeOf({ metadata, status }: Pod, { name }: Container): StartTime | undefined {
  const since = status?.conditions?.find(({ type }) => type === 'PodScheduled')?.lastTransitionTime;
  const { state, restartCount = 0 } = status?.containerStatuses?.find((one) => one.name === name) ?? {};
  const ms = Date.parse(String(state?.running?.startedAt)) - Date.parse(String(since ?? metadata.creationTimestamp));
  // Both times are whole seconds.
  return restartCount === 0 && ms >= 0 && ms <= startSecondsMax * 1000 ? { launchMs: Math.max(1000, ms) } : undefined;
}

/** Returns what the time from a container's start to the readiness of its pod says about its program. */
function startTimeOf({ status }: Pod, { name, startupProbe, readinessProbe }: Container): StartTime | undefined {
  const ready =
    status?.conditions?.find((one) => one.type === 'ContainersReady') ??
    status?.conditions?.find((one) => one.type === 'Ready');
  const startedAt = status?.containerStatuses?.find((one) => one.name === name)?.state?.running?.startedAt;
  const seconds = (Date.parse(String(ready?.lastTransitionTime)) - Date.parse(String(startedAt))) / 1000;
  const probes = [startupProbe, readinessProbe].filter((probe) => probe !== undefined);
  // Without a probe, a pod is ready before it listens.
  if (ready?.status !== 'True' || probes.length === 0 || !(seconds >= 0 && seconds <= startSecondsMax))
    return undefined;
  const { periodSeconds = 10 } = probes[0] ?? {};
  const delay = Math.max(...probes.map(({ initialDelaySeconds = 0 }) => initialDelaySeconds));
  const repeats = ((readinessProbe?.successThreshold ?? 1) - 1) * (readinessProbe?.periodSeconds ?? 10);
  const answered = Math.max(1, seconds - repeats);
  // If the first probe may have succeeded, the program has listened at any time before.
  if (answered > 2 && answered <= delay + periodSeconds) return { startupMsMax: answered * 1000 };
  // Otherwise it began to listen between the last two probes.
  return { startupMs: Math.round(answered <= 2 ? answered : answered - periodSeconds / 2) * 1000 };
}

/** Returns the median start, or else the lowest limit, and the longest launch: that of a node that had to pull the image. */
function typicalOf(starts: readonly StartTime[]): StartTime {
  const sorted = (field: keyof StartTime) => starts.flatMap((one) => one[field] ?? []).sort((a, b) => a - b);
  const measured = sorted('startupMs');
  const [startupMsMax] = sorted('startupMsMax');
  const launchMs = sorted('launchMs').at(-1);
  const startupMs = measured[Math.floor((measured.length - 1) / 2)];
  return {
    ...(launchMs !== undefined && { launchMs }),
    ...(startupMs === undefined ? startupMsMax !== undefined && { startupMsMax } : { startupMs }),
  };
}
