/** Writes the story of an incident: its cluster, the file of changes, its traffic, and a step for each fault. */

import { basename, join } from 'node:path';
import { filesInMemory } from '../../cluster/files/files.ts';
import { storyText } from '../../lab/runs/shrink/story-text.ts';
import { conditionOf } from '../../protocol/kubernetes/conditions.ts';
import { workloadOf } from '../../protocol/kubernetes/kinds/core/pod/pod-facts.ts';
import type { Pod } from '../../protocol/objects.ts';
import { plural } from '../../protocol/text/counts.ts';
import { InputError } from '../../protocol/text/input-error.ts';
import { joinNames, listNames } from '../../protocol/text/lists.ts';
import { fromRfc3339, toRfc3339 } from '../../protocol/time.ts';
import type { ChangeLine } from '../../story/changes/change-line.ts';
import type { Step } from '../../story/format/step.ts';
import type { Story, TrafficPlan } from '../../story/format/story.ts';
import { linesOf } from '../../story/import/import.ts';
import { describePlaceholders } from '../../story/import/placeholder-objects.ts';
import { type ObjectVersion, SkippedObjects } from '../../story/import/recording.ts';
import { parseStory } from '../../story/parse-story.ts';
import type { PreparedStory } from '../../story/prepared-story.ts';
import { projectImageText } from '../../story/project-paths.ts';
import { writtenRateOf } from '../../story/traffic-rate.ts';
import { formatMs, parseMs } from '../../story/value-formats.ts';
import { clientChangesOf, type TimedStep } from './client-changes.ts';
import { flowNames, type RunCourse } from './course.ts';
import { expectationsOf } from './expectations.ts';
import { earlierMs, faultsOf, type IncidentFault, idleHost } from './fault-steps.ts';
import type { Incident } from './incident.ts';
import { isOfCloud, recordedClusterOf } from './recorded-cluster.ts';
import { placementsOf } from './recorded-pods.ts';

/** The trace, and where its story will be. */
export interface StoryTarget {
  readonly trace: string;
  readonly name: string;
  readonly file: string;
  readonly folder: string;
  /** The name of the file of changes in that folder. */
  readonly changes: string;
}

/** The story of a trace. */
export interface IncidentStory {
  readonly script: PreparedStory;
  /** Undefined where it has no file of changes. */
  readonly lines: readonly ChangeLine[] | undefined;
  /** The time in the story at which the trace begins, in ms. */
  readonly leadMs: number;
  /** The objects at the beginning. */
  readonly objects: readonly ObjectVersion[];
  /** The faults that are steps of the story. */
  readonly faults: readonly IncidentFault[];
  /** Whether a fault of the trace is missing from the story, or a part of one. */
  readonly omitsFaults: boolean;
  /** What the trace lacks, how the story differs from it, and what is left out. */
  readonly caveats: readonly Caveat[];
  /** Returns the story without some of these faults. */
  without(faults: readonly IncidentFault[]): PreparedStory;
}

export interface Caveat {
  readonly kind: 'lacks' | 'different' | 'left out';
  readonly text: string;
}

interface PlannedStep extends TimedStep {
  readonly fault?: IncidentFault;
}

// When the first objects are created, in ms: after the nodes have registered. A large cluster takes longer.
const smallPlayMs = 15_000;
const largePlayMs = 65_000;
const largeNodes = 100;

/** Returns the story of an incident. @throws InputError where no valid story can be made of it */
export function storyOfIncident(incident: Incident, course: RunCourse, target: StoryTarget): IncidentStory {
  const skipped = new SkippedObjects();
  const { cluster, joins, differences } = recordedClusterOf(incident);
  const { versions, placeholders, unattributed, ...written } = clientChangesOf(incident, skipped);
  const faults = faultsOf(incident);
  const faultMs = faults[0]?.fromMs ?? Number.POSITIVE_INFINITY;
  const playMs = course.nodes.size > largeNodes ? largePlayMs : smallPlayMs;
  const leadMs = Math.ceil((playMs + settlingMs(incident) + (faultMs < 0 ? earlierMs : 0)) / 60_000) * 60_000;
  /** Converts a time of the trace to one of the file of changes. */
  const sincePlay = (atMs: number) => Math.max(0, Math.round(atMs + leadMs - playMs));
  const at = (atMs: number) => formatMs(playMs + sincePlay(atMs));

  const played = versions.map((version) => ({ ...version, atMs: sincePlay(version.atMs) }));
  const lines = [
    // The clocks of hosts differ a little, and a story is faster than a live cluster.
    ...placementsOf(incident, faultMs).map(({ atMs, nodes }) => ({ at: formatMs(sincePlay(atMs - 10_000)), nodes })),
    ...linesOf({ versions: played, podCounts: [], programLists: {}, fromMs: 0, speed: 1 }),
  ].sort((a, b) => parseMs(a.at) - parseMs(b.at));
  const files = filesInMemory({
    [join(target.folder, target.changes)]: lines.map((line) => JSON.stringify(line)).join('\n'),
  });

  const caveats: Caveat[] = [
    ...describeLacks(incident, unattributed).map((text) => ({ kind: 'lacks', text }) as const),
    ...[
      ...differences,
      ...describePlaceholders(placeholders),
      ...describeStart(incident),
      ...describeModels(incident),
    ].map((text) => ({ kind: 'different', text }) as const),
    ...skipped.lines.map((text) => ({ kind: 'left out', text }) as const),
    // Each host records its own part of a fault, in the same words.
    ...[...new Set(faults.flatMap(({ what, problem }) => (problem ? [`${what}: ${problem}`] : [])))].map(
      (text) => ({ kind: 'left out', text }) as const,
    ),
  ];
  const traffic = trafficOf(incident, at);
  const prepare = (steps: readonly PlannedStep[]) => {
    const story: Story = {
      name: target.name,
      about: `What happened in ${basename(target.trace)}. Its 0:00 is at ${formatMs(leadMs)} here.`,
      date: toRfc3339(incident.header.epochMs - leadMs),
      cluster,
      ...(traffic.length > 0 && { traffic }),
      story: [
        { at: formatMs(playMs), play: target.changes },
        ...steps.map(({ atMs, step }) => ({ at: at(atMs), ...step })),
      ],
      end: at(incident.endMs),
      ...expectationsOf(incident, course, faultMs),
    };
    return parseStory(storyText(story, commentOf(caveats), target.folder), { ...target, files });
  };

  let steps: PlannedStep[] = [
    ...joins.map(({ atMs, group }) => ({ atMs, step: { join: group } as Step })),
    // Custom resources come after their namespaces.
    ...written.steps.map(({ atMs, step }) => ({ atMs: Math.max(atMs, playMs + 1000 - leadMs), step })),
    ...faults.flatMap((fault) => fault.steps.map((step) => ({ atMs: fault.fromMs, step, fault }))),
  ].sort((a, b) => a.atMs - b.atMs);
  const faultSteps = steps.filter(({ fault }) => fault !== undefined);
  for (;;) {
    try {
      const script = prepare(steps);
      return {
        script,
        lines,
        leadMs,
        caveats,
        objects: versions.filter(({ atMs, isByCluster, kind }) => atMs < 0 && !isByCluster && kind.kind !== 'Node'),
        faults: faults.filter((fault) => steps.some((step) => step.fault === fault)),
        omitsFaults:
          faults.some(({ problem }) => problem !== undefined && problem !== idleHost) ||
          faultSteps.some((step) => !steps.includes(step)),
        without: (left) => prepare(steps.filter(({ fault }) => fault === undefined || !left.includes(fault))),
      };
    } catch (error) {
      steps = withoutInvalid(steps, error, caveats);
    }
  }
}

/** Removes the steps that the validation of stories has refused, and says why. @throws the error, if it is about something else */
function withoutInvalid(steps: readonly PlannedStep[], error: unknown, caveats: Caveat[]): PlannedStep[] {
  const invalid = new Map<PlannedStep, string>();
  for (const { field = '', what } of error instanceof InputError ? error.mistakes : []) {
    const step = steps[Number(/^story\[(\d+)\]/.exec(field)?.[1]) - 1];
    // The dry run of manifests names no step.
    for (const one of step ? [step] : steps.filter((one) => one.step.apply !== undefined)) invalid.set(one, what);
  }
  if (invalid.size === 0) throw error;
  const texts = [...invalid].map(
    ([{ fault, step }, why]) =>
      `${fault?.what ?? (step.apply ? 'custom resources' : `a step with ${Object.keys(step)[0]}`)}: ${why}`,
  );
  for (const text of new Set(texts)) caveats.push({ kind: 'left out', text });
  return steps.filter((step) => !invalid.has(step));
}

/** Returns the comment at the top of an imported story. */
export function commentOf(caveats: readonly Caveat[]): string[] {
  const headings = { lacks: 'The trace lacks', different: 'Different', 'left out': 'Left out' };
  return [
    'Generated by troupe import. Edit it as you like. See docs/reference/incidents.md.',
    ...caveats.map(({ kind, text }) => `${headings[kind]}: ${text.replaceAll(/[\r\n]/g, ' ')}`),
  ];
}

function trafficOf({ flows }: Incident, at: (atMs: number) => string): TrafficPlan[] {
  const names = flowNames(flows);
  return flows.map(({ input, fromMs, toMs }, i) => {
    const { target, timeoutMs, steady, client, clients, host, method, latencyMs, node } = input;
    const optional = {
      until: toMs && at(toMs),
      timeout: timeoutMs && formatMs(timeoutMs),
      steady,
      client,
      clients,
      host,
      method,
      latency: latencyMs && formatMs(latencyMs),
      node,
    };
    return {
      name: names[i] ?? '',
      to: target,
      rate: writtenRateOf(input),
      from: at(Math.max(0, fromMs)),
      ...Object.fromEntries(Object.entries(optional).filter(([, value]) => value !== undefined)),
    };
  });
}

/** Returns how long the objects at the beginning need until their pods are ready again, in ms. */
function settlingMs({ changes }: Incident): number {
  const initial = changes.flatMap(({ atMs, object }) => (atMs < 0 && object ? [object] : []));
  const pods = initial.filter(({ kind }) => kind === 'Pod') as Pod[];
  const byWorkload = new Map<string, number>();
  for (const pod of pods) {
    const { status, lastTransitionTime } = conditionOf(pod.status?.conditions, 'Ready') ?? {};
    const started = pod.status?.startTime;
    if (status !== 'True' || !lastTransitionTime || !started) continue;
    // A pod that became ready much later had been ready before.
    const ms = Math.min(fromRfc3339(String(lastTransitionTime)) - fromRfc3339(String(started)), 300_000);
    const workload = workloadOf(pod);
    const before = byWorkload.get(workloadOf(pod)) ?? 0;
    byWorkload.set(workload, workload.includes('/statefulset/') ? before + ms : Math.max(before, ms));
  }
  // The controllers make at least ten pods a second.
  return 20_000 + pods.length * 100 + Math.max(0, ...byWorkload.values()) + (initial.some(isOfCloud) ? 180_000 : 0);
}

function describeStart({ changes }: Incident): string[] {
  const hasPods = changes.some(({ atMs, object }) => atMs < 0 && object?.kind === 'Pod');
  return hasPods ? ['the pods that ran when the trace began start anew, with empty memory and volumes'] : [];
}

/** Says which real programs a story lacks. It has no `compose` and no `clients`, and so none of their images. */
export function describeModels({ header }: Pick<Incident, 'header'>): string[] {
  const names = header.cluster.images.flatMap(({ image, about }) => (about === projectImageText ? image : []));
  if (names.length === 0) return [];
  return [
    `the real programs of ${joinNames(names)} do not run in the story; models answer in their place, so a failure that needs your code will be missing`,
  ];
}

function describeLacks({ header, objects, changes, hosts, flows }: Incident, unattributed: number): string[] {
  const lacks: string[] = [];
  const { part } = header;
  if (part !== undefined)
    lacks.push(
      `all hosts but ${part.host}: their traffic, and whether they died or lost their link; troupe trace record has all hosts`,
    );
  else if (header.source === 'hosts') {
    const recorded = new Set(hosts.hosts.flatMap((host) => hosts.partOf(host).nodes));
    const nodes = changes.flatMap(({ object }) =>
      object?.kind === 'Node' && !isOfCloud(object) ? [object.metadata.name] : [],
    );
    const others = [...new Set(nodes)].filter((name) => !recorded.has(name));
    if (others.length > 0)
      lacks.push(`the host of ${listNames(others)}: its traffic, and whether it died or lost its link`);
  }
  if (!objects.hasStore)
    lacks.push('the control plane: the story has only the objects that nodes saw, and pods without their controllers');
  else if (unattributed > 0)
    lacks.push(`who made ${plural(unattributed, 'change', 'changes')}: the story takes a client for the author`);
  for (const [i, name] of flowNames(flows).entries())
    if (flows[i]?.seconds === undefined)
      lacks.push(`the results of the traffic ${name}, which this version cannot replay`);
  return lacks;
}
