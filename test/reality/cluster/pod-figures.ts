/** The outcome and the long waits of a drawn pod on either side, and whether they agree. */

import { isReady } from '../../../protocol/kubernetes/conditions.ts';
import type { Pod } from '../../../protocol/objects.ts';
import type { HistoryEntry } from './pod-history.ts';
import { type ClusterStory, simulateCluster } from './stories.ts';

/**
 * What one run has shown. `end` is the pod's last status. The others are timelines, such as `Started 0 → Killing 21`, in
 * seconds from the start of its first container, or else from its binding: `phase`, `ready`, and one for each container
 * that has started.
 */
export type PodFigures = Readonly<Record<string, string>>;

/** The figures of each real run. */
export type RealPodFigures = readonly PodFigures[];

interface TimedValue {
  readonly value: string;
  readonly atSeconds: number;
}

/** Whether a status that lasts no longer than this is ever reported is a matter of chance. */
const briefSeconds = 3;
/** A kubelet looks at its containers once a second, and a busy host adds to that. So any wait may differ by this much. */
const noiseSeconds = 4;

/** Returns the figures of a run. */
export function podFiguresOf(history: readonly HistoryEntry[]): PodFigures {
  const firstEvent = (reason: string) => history.find(({ text }) => text.startsWith(reason));
  const originMs = (firstEvent('Started') ?? firstEvent('Scheduled'))?.atMs ?? 0;
  const figures: Record<string, string> = { end: history.findLast(({ pod }) => pod)?.text ?? '' };
  const latest = new Map<string, string>();
  for (const { kind, text, pod, atMs } of history) {
    for (const [name, value] of Object.entries(kind === 'status' ? valuesOfStatus(pod) : valuesOfEvent(text))) {
      // One kill can have several Events.
      if (latest.get(name) === value && value !== 'Started') continue;
      const entry = `${value} ${Math.max(0, Math.round((atMs - originMs) / 1000))}`;
      figures[name] = latest.has(name) ? `${figures[name]} → ${entry}` : entry;
      latest.set(name, value);
    }
  }
  return figures;
}

function valuesOfStatus(pod: Pod | undefined): Record<string, string> {
  if (pod === undefined) return { phase: 'gone' };
  return { phase: pod.status?.phase ?? 'Pending', ready: String(isReady(pod)) };
}

function valuesOfEvent(text: string): Record<string, string> {
  const [reason, container] = text.split(' ');
  return container !== undefined && (reason === 'Started' || reason === 'Killing') ? { [container]: reason } : {};
}

/** Returns the figures of a pod in Troupe. A story that cannot be played to its end has the error as its `end`. */
export function simulatedPodFigures(story: ClusterStory): PodFigures {
  try {
    return podFiguresOf(simulateCluster(story.load(), story.secondDeletionMs).history);
  } catch (error) {
    return { end: String(error) };
  }
}

/** Returns what differs from the most similar real run: `end`, the name of a timeline, or `wait in` such a name. */
export function podDifferences(runs: RealPodFigures, ours: PodFigures): string[] {
  const ofRuns = runs.map((real) =>
    Object.keys({ ...real, ...ours }).flatMap((name) => differenceIn(name, real[name], ours[name]) ?? []),
  );
  return ofRuns.reduce((fewest, one) => (one.length < fewest.length ? one : fewest));
}

function differenceIn(name: string, real: string | undefined, ours: string | undefined): string | undefined {
  if (real === ours) return undefined;
  if (name === 'end' || real === undefined || ours === undefined) return name;
  const readingsOf = (text: string) =>
    name === 'phase' || name === 'ready' ? withAndWithoutBrief(parseTimeline(text)) : [parseTimeline(text)];
  const valuesOf = (timeline: readonly TimedValue[]) => timeline.map(({ value }) => value).join();
  let difference = name;
  for (const realReading of readingsOf(real))
    for (const ourReading of readingsOf(ours)) {
      if (valuesOf(realReading) !== valuesOf(ourReading)) continue;
      if (areWaitsNear(realReading, ourReading)) return undefined;
      difference = `wait in ${name}`;
    }
  return difference;
}

function parseTimeline(text: string): TimedValue[] {
  return text.split(' → ').map((entry) => {
    const [value = '', seconds] = entry.split(' ');
    return { value, atSeconds: Number(seconds) };
  });
}

/** Returns a timeline with each choice of its brief values. */
function withAndWithoutBrief([first, ...rest]: readonly TimedValue[]): TimedValue[][] {
  if (first === undefined) return [[]];
  const tails = withAndWithoutBrief(rest);
  const withFirst = tails.map((tail) => [first, ...tail.slice(tail[0]?.value === first.value ? 1 : 0)]);
  const isBrief = (rest[0]?.atSeconds ?? Infinity) - first.atSeconds <= briefSeconds;
  return isBrief ? [...withFirst, ...tails] : withFirst;
}

function areWaitsNear(real: readonly TimedValue[], ours: readonly TimedValue[]): boolean {
  const waitsOf = (timeline: readonly TimedValue[]) =>
    timeline.map(({ atSeconds }, i) => atSeconds - (timeline[i - 1]?.atSeconds ?? 0));
  const ourWaits = waitsOf(ours);
  return waitsOf(real).every((wait, i) => Math.abs(Number(ourWaits[i]) - wait) <= Math.max(wait / 4, noiseSeconds));
}

/** Returns the figures of both sides as lines, one below the other. */
export function describePodFigures(runs: RealPodFigures, ours: PodFigures): string {
  const lines = Object.keys(Object.assign({}, ...runs, ours)).flatMap((name) => [
    ...new Set(runs.map((real) => `  ${name.padEnd(8)}Linux   ${real[name] ?? 'nothing'}`)),
    `  ${name.padEnd(8)}Troupe  ${ours[name] ?? 'nothing'}`,
  ]);
  return lines.join('\n');
}
