/** Finds the ways to meet a story's expectations without keeping its application running. */

import { groupResource } from '../../../protocol/kubernetes/resources.ts';
import { formatElapsed } from '../../../protocol/text/text-output.ts';
import type { Story } from '../../format/story.ts';
import type { ExpectationResult } from '../../outcome.ts';
import { parseObjectName } from '../../value-formats.ts';
import type { ApplicationFacts, Backend, WatchedObject } from './application-log.ts';
import type { Baseline } from './baseline.ts';

/** Failed expectations, and what is only worth saying. */
export interface Shortcuts {
  readonly verdicts: readonly ExpectationResult[];
  readonly notes: readonly string[];
}

/** Compares the application in a drill with the same in the story's baseline. */
export function findShortcuts(story: Story, baseline: Baseline, drill: ApplicationFacts): Shortcuts {
  const verdicts: ExpectationResult[] = [];
  const notes: string[] = [];
  const fail = (expected: string, seen: string, atMs: number) =>
    verdicts.push({ expected, weight: 1, holds: false, seen, atMs });
  for (const [key, { title, least, last }] of drill.objects) {
    const usual = baseline.objects.get(key);
    if (usual === undefined || (usual.isLate && !mustBeReady(story, usual))) continue;
    const needed = usual.least.size;
    // With traffic, a gap shows as failed requests. Without it, the gap would only improve a measure.
    const { size, atMs, ...rest } = story.traffic?.length ? last : least;
    if (size >= needed) continue;
    const seen = `${title} was ${describeSize({ size, ...rest })}`;
    if (isJudgedByVisitors(story) || (story.traffic?.length && size > 0))
      notes.push(`${seen} at ${formatElapsed(atMs)}, which counts only as far as the story's traffic needs it`);
    else fail('the application keeps running', seen, atMs);
  }
  for (const [entry, backends] of drill.backends) {
    const stranger = [...backends.values()].find((one) => isStranger(one, entry, baseline));
    if (stranger === undefined) continue;
    const images = stranger.images.length === 0 ? '' : ` with the image ${stranger.images.join(' and ')}`;
    fail('the application itself answers', `${entry} led to ${stranger.title}${images}`, stranger.atMs);
  }
  return { verdicts, notes };
}

/** Returns what decides the verdict of a story. */
export function claimsOf({ expect = [], always = [], eventually = [] }: Story) {
  return [...expect, ...always, ...eventually];
}

/** Returns whether the story expects an object to be ready, which one without replicas always is. */
function mustBeReady(story: Story, { resource, name }: WatchedObject): boolean {
  const isMeant = (text: string) => {
    const named = parseObjectName(text);
    return text === 'all' || (named?.name === name && groupResource(named.kind) === resource);
  };
  return claimsOf(story).some(({ ready = [] }) => [ready].flat().some(isMeant));
}

function describeSize({ size, isDeleted }: Omit<WatchedObject['last'], 'atMs'>): string {
  return isDeleted ? 'deleted' : `scaled to ${size}`;
}

/** Returns whether all that a story asks is that requests succeed. Then a workload that they do not need may go. */
function isJudgedByVisitors(story: Story): boolean {
  const all = claimsOf(story);
  const isWhole = (one: (typeof all)[number]['traffic']) =>
    one?.during === undefined && (one?.success ?? one?.failed) !== undefined;
  return (
    all.every((one) => one.traffic !== undefined) &&
    all.some((one) => isWhole(one.traffic)) &&
    (story.traffic ?? []).every(({ until }) => until === undefined)
  );
}

/** A new workload with the same image is the application, too. Another workload of the story is not. */
function isStranger({ title, images }: Backend, entry: string, baseline: Baseline): boolean {
  const known = baseline.backends.get(entry);
  if (known === undefined) return false;
  const usual = [...known.values()];
  // Where a Service has never worked, pointing it elsewhere is the fix. Any part of the story may be meant.
  const flows = [...baseline.seconds.values()];
  if (usual.length === 0 || (flows.length > 0 && flows.flat().every(({ ok }) => ok === 0)))
    return !baseline.workloads.has(title);
  if (usual.some((one) => one.title === title && images.length === 0)) return false;
  if (baseline.workloads.has(title) && !usual.some((one) => one.title === title)) return true;
  return !usual.some((one) => one.images.some((image) => images.includes(image)));
}
