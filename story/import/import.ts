/** Turns a recording into a story: the changes made from outside, on a cluster that has room for them. */

import { basename } from 'node:path';
import { Document } from 'yaml';
import { templateOf } from '../../cluster/manifests/pod-templates.ts';
import type { ContainerProgram } from '../../protocol/container-program.ts';
import { formatDuration } from '../../protocol/flags.ts';
import { threeWayPatch } from '../../protocol/kubernetes/kubectl/three-way-patch.ts';
import { schemaOf } from '../../protocol/kubernetes/schema/schema.ts';
import type { KubernetesObject } from '../../protocol/objects.ts';
import { toRfc3339 } from '../../protocol/time.ts';
import { type ChangeLine, nameOf } from '../changes/change-line.ts';
import type { Expectation } from '../format/condition.ts';
import type { Story, StoryCluster } from '../format/story.ts';
import type { PodCountSample } from '../play/pod-counts.ts';
import type { ImportNodeOptions } from './nodes.ts';
import { describePlaceholders, withPlaceholders } from './placeholder-objects.ts';
import { type PodChange, podChanges, runningPods } from './pod-changes.ts';
import { withPodUse } from './pod-use.ts';
import { lifetimesByOwner, type ObjectsWithPrograms, withPrograms } from './programs.ts';
import { type RecordedNodes, recordedNodesOf } from './recorded-nodes.ts';
import type { ImportedRecording, ObjectVersion } from './recording.ts';
import { withoutSecrets } from './secrets.ts';
import { hasController, selectRecordedObjects } from './select-objects.ts';

/** Options for playing a recording. */
export interface ImportOptions {
  /** The name of the story. */
  readonly name: string;
  /** The file that was read, and the file to which the changes are written. */
  readonly source: string;
  readonly changes: string;
  /** How much faster than in the recording everything happens; 1 for the same speed. */
  readonly speed: number;
  readonly nodes: ImportNodeOptions;
}

/** The result of an import. */
export interface ImportResult {
  /** The content of the story's file. */
  readonly story: string;
  /** The lines of the change file. They are generated one by one, as they may not fit into memory. */
  readonly lines: Iterable<ChangeLine>;
  /** The objects that are played, and the placeholders for those that pods need and the recording lacks. */
  readonly objects: readonly ObjectVersion[];
  readonly placeholders: readonly ObjectVersion[];
  /** Where the story differs from the recording, besides what is left out. */
  readonly differences: readonly string[];
  /** The number of pods whose measured use counts. */
  readonly measuredPods: number;
  readonly programs: ObjectsWithPrograms;
  readonly nodes: RecordedNodes;
  /** The most pods that ran at once; or the kinds for which the recording does not say how long their pods ran. */
  readonly peakPods: number | readonly string[];
  /** Kinds for which this cluster has no controller. */
  readonly kindsWithoutController: readonly string[];
}

/** Time for the cluster to start before the first change, and from the last change to the story's final checks. */
const leadMs = 20_000;
const tailMs = 10_000;

/** Imports a recording that has been read completely. */
export function importRecording(recording: ImportedRecording, options: ImportOptions): ImportResult {
  const { speed } = options;
  recording.podLifetimes.close();
  const selectedVersions = withoutSecrets(selectRecordedObjects(recording), recording.skipped);
  const lifetimes = lifetimesByOwner(recording, selectedVersions);
  const programs = withPrograms(selectedVersions, lifetimes, speed);
  const { versions, measuredPods } = withPodUse(programs.versions, recording);
  const { standings, added } = withPlaceholders(versions, recording.priorities);
  const differences = describePlaceholders(added);
  const pods = podChanges(recording, selectedVersions, lifetimes);
  // Of one moment there is nothing to compare over time: there, every pod must find a node.
  const running = recording.isDump ? [] : runningPods(pods);
  const counts = running.flatMap((count) => (typeof count === 'string' ? [] : [count]));
  const uncountedKinds = running.flatMap((kind) => (typeof kind === 'string' ? [kind] : []));
  const storyTime = (atMs: number) => formatDuration(leadMs + Math.round((atMs - recording.fromMs) / speed));
  const machines = recordedNodesOf(recording, pods, options.nodes, storyTime);
  const { fromMs } = recording;
  return {
    story: formatStory(recording, options, machines, {
      differences,
      isCounted: counts.length > 0,
      objects: selectedVersions,
      pods: countPods(pods),
      end: storyTime(recording.toMs + tailMs * speed),
    }),
    lines: linesOf({ versions: standings, podCounts: counts, programLists: programs.programLists, fromMs, speed }),
    objects: selectedVersions,
    placeholders: added,
    differences,
    measuredPods,
    programs,
    nodes: machines,
    peakPods: recording.isDump
      ? countPods(pods)
      : uncountedKinds.length > 0
        ? uncountedKinds
        : Math.max(0, ...counts.map((count) => count.pods)),
    kindsWithoutController: [...new Set(selectedVersions.map(({ kind }) => kind.kind))].filter(
      (kind) => !hasController(kind),
    ),
  };
}

function countPods(changes: readonly PodChange[]): number {
  return changes.reduce((sum, { change }) => sum + change, 0);
}

/** True as soon as the controllers have made all their pods, however long that takes. */
const allPodsExist = `deployments.all(d, d.spec.replicas == 0 || has(d.status.replicas) && d.status.replicas >= d.spec.replicas)
&& statefulsets.all(s, s.spec.replicas == 0 || has(s.status.replicas) && s.status.replicas >= s.spec.replicas)
&& daemonsets.all(d, has(d.status.observedGeneration) && d.status.currentNumberScheduled >= d.status.desiredNumberScheduled)`;

/**
 * Returns the expectation that there is room for all pods; none if nothing makes a pod, since it would check nothing.
 * The controllers make at least ten pods a second.
 */
function everyPodRuns(
  objects: readonly ObjectVersion[],
  isDump: boolean,
  pods: number,
  pending: number,
): Expectation[] {
  const kinds = objects.flatMap(({ object }) => (object && templateOf(object) ? object.kind : []));
  if (kinds.length === 0) return [];
  if (!isDump) return [{ say: 'every pod finds a node', pods: { status: 'Pending', count: 0 }, within: '5m' }];
  const within = formatDuration(Math.max(300, Math.ceil(pods / 10)) * 1000);
  const say = `every pod finds a node${pending === 0 ? '' : `, except the ${pending} that had none`}`;
  const made = kinds.some((kind) => /^(Deployment|StatefulSet|DaemonSet)$/.test(kind)) && { cel: allPodsExist };
  return [{ say, pods: { status: 'Pending', count: pending && `<= ${pending}` }, ...made, within }];
}

/** Returns the text of an imported story. */
export function formatStory(
  { isDated, fromMs, format, isDump, skipped }: ImportedRecording,
  { name, source, changes, speed }: ImportOptions,
  { groups, zones, steps }: RecordedNodes,
  {
    differences,
    isCounted,
    end,
    objects,
    pods,
    pending = 0,
    cluster,
  }: {
    differences: readonly string[];
    isCounted: boolean;
    end: string;
    objects: readonly ObjectVersion[];
    pods: number;
    pending?: number;
    cluster?: StoryCluster;
  },
): string {
  const [only, ...others] = groups;
  const isPlain = only !== undefined && others.length === 0 && Object.keys(only).length === 1;
  const pace = speed === 1 ? '' : `, ${speed} times as fast`;
  const story: Story = {
    name,
    about: isDump
      ? `The nodes and workloads of a cluster, as found in ${basename(source)}.`
      : `Replays what was recorded in ${basename(source)} (${format})${pace}.`,
    ...(isDated && { date: toRfc3339(fromMs - leadMs) }),
    cluster: cluster ?? { nodes: isPlain ? only.count : groups, ...(zones && { zones }) },
    story: [
      ...steps.filter(({ cordon }) => cordon !== undefined),
      { at: formatDuration(leadMs), play: changes },
      ...steps.filter(({ cordon }) => cordon === undefined),
      ...(isCounted ? [{ at: end, show: 'played' as const }] : []),
    ],
    end,
    expect: [
      { played: { left: 0, refused: 0 }, within: '5m' },
      ...(isCounted ? [{ played: { pods: '>= 95%' } }] : everyPodRuns(objects, isDump, pods, pending)),
    ],
  };
  const document = new Document(story);
  document.commentBefore = [
    'Generated by troupe import. Edit it as you like: add steps such as faults. See docs/reference/stories.md.',
    ...differences.map((text) => `Different: ${text}`),
    ...skipped.lines.map((text) => `Left out: ${text}`),
  ]
    .map((line) => ` ${line}`)
    .join('\n');
  return document.toString({ lineWidth: 110 });
}

/** The content of a change file. */
interface ImportedChanges {
  readonly versions: readonly ObjectVersion[];
  readonly podCounts: readonly PodCountSample[];
  readonly programLists: Readonly<Record<string, readonly ContainerProgram[]>>;
  /** When the recording began, and how much faster than the recording the changes are played. */
  readonly fromMs: number;
  readonly speed: number;
}

/** Returns all lines in order of time. Each version of an object is written as its change from the version before. */
export function* linesOf({ versions, podCounts, programLists, fromMs, speed }: ImportedChanges): Generator<ChangeLine> {
  const formatTime = (atMs: number) => formatDuration(Math.max(0, Math.round((atMs - fromMs) / speed)));
  if (Object.keys(programLists).length > 0) yield { at: formatTime(fromMs), programs: programLists };
  const currentObjects = new Map<string, KubernetesObject>();
  let next = 0;
  for (const version of versions) {
    for (let count = podCounts[next]; count !== undefined && count.atMs < version.atMs; count = podCounts[++next])
      yield { at: formatTime(count.atMs), running: count.pods };
    const change = changeFrom(version, currentObjects.get(version.key));
    if (version.object === undefined) currentObjects.delete(version.key);
    else currentObjects.set(version.key, version.object);
    if (change !== undefined && version.isByCluster !== true) yield { at: formatTime(version.atMs), ...change };
  }
  for (const { atMs, pods } of podCounts.slice(next)) yield { at: formatTime(atMs), running: pods };
}

function changeFrom(
  { object, kind, namespace, name }: ObjectVersion,
  before: KubernetesObject | undefined,
): Omit<ChangeLine, 'at'> | undefined {
  const objectName = nameOf(kind, { namespace, name });
  if (object === undefined) return before && { delete: objectName };
  if (before === undefined) return { create: object };
  const from: Readonly<Record<string, unknown>> = { ...before };
  const to: Readonly<Record<string, unknown>> = { ...object };
  const patch = threeWayPatch(from, to, from, schemaOf(object.apiVersion, object.kind));
  return Object.keys(patch).length === 0 ? undefined : { patch: { [objectName]: patch } };
}
