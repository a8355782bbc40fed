/**
 * The episode of a sentence: the fault of its moment, or else the last act on the objects that it names, and what has
 * become of these, of what they own, and of the pods that replace them, until the next act on them.
 */

import { type AddonPlaces, addonAt, isBetweenOwnActors, isLibraryActor } from '../../cluster/addons/addon-at.ts';
import { decodeDrop } from '../../protocol/trace/drop-reasons.ts';
import type { TraceRecord } from '../../protocol/trace/records.ts';
import { messageOf, recordAddresses } from '../../trace/record-filter.ts';
import type { FaultAct } from './fault-acts.ts';
import { keyOfNote, keyOfPacket, type LostRequest, requestKeyOf } from './lost-requests.ts';
import { topicsNamed } from './named-topics.ts';
import { ObjectFamily, topicsIn } from './object-family.ts';
import type { ObjectMoment, RunObjects } from './run-objects.ts';
import type { DiagramSubject } from './subjects.ts';

/** A sentence and its act can be this many ms apart. */
const sameMomentMs = 100;
/** Acts that follow each other within this many ms are one. `kubectl drain` retries every 5 s. */
const sameActMs = 5_500;
/** Times of events are rounded to µs. */
const roundingMs = 0.002;
/** An episode shows the first requests that have failed, and the last that a program had when it crashed. */
const failedMax = 2;
const inCrashMax = 10;

/** What an episode is about. */
interface EpisodeScope {
  /** The faults that begin at the moment of the sentence. */
  readonly faults: readonly FaultAct[];
  /** The topics that the sentence stands for, and whether it has told them itself. */
  readonly first: ReadonlySet<string>;
  readonly isAimed: boolean;
  readonly family: ObjectFamily;
  /** What has led to them: a pod is shown with its owner, but without the other pods of that. */
  readonly origins: ReadonlySet<string>;
  readonly isTopic: (topic: string) => boolean;
  /** All acts up to the sentence, and those after it. */
  readonly earlier: readonly ObjectMoment[];
  readonly later: readonly ObjectMoment[];
}

/** Returns the episode of a sentence that was said at a time. The objects must be known up to then. */
export function episodeSubject(
  atMs: number,
  sentence: string,
  objects: RunObjects,
  addons: AddonPlaces = [],
): DiagramSubject {
  const scope = scopeOf(atMs, sentence, objects, addons);
  const { faults, first, family, origins, isTopic } = scope;
  const acts = scope.earlier.filter(({ topic }) => isTopic(topic));
  const lastMs = acts.at(-1)?.atMs ?? 0;
  const fromMs = faults[0]?.atMs ?? lastOf(acts, lastMs > atMs - sameMomentMs ? sameMomentMs : sameActMs)[0]?.atMs ?? 0;
  const nextAct = endOf(scope, lastMs, objects);
  const lost = objects.lostRequests.all.filter(
    (one) => one.atMs >= fromMs && one.atMs < (nextAct?.atMs ?? Infinity) && family.ownsActor(one.server),
  );
  const requests = new Set<string | undefined>(shownRequests(lost, atMs).map(({ key }) => key));
  const isOwnActor = (address: string) => first.has(topicOfAddon(addons, address) ?? '');
  const hitsAnyMessage = faults.some(({ machines, actors }) => machines.length + actors.length === 0);
  return {
    is: 'episode',
    title: sentence,
    has: (record) =>
      family.hasRecord(record) ||
      topicsIn(messageOf(record)?.body).some((one) => origins.has(one)) ||
      (requests.size > 0 && requests.has(requestKeyOf(record))) ||
      (addons.length > 0 && recordAddresses(record).some(isOwnActor)) ||
      (hitsAnyMessage && isDroppedByFault(record)),
    ownsActor: (address) => family.ownsActor(address) || isOwnActor(address),
    isTopic,
    isStep: ({ from, to, topic, fields, message, why }) =>
      message === undefined
        ? topic === 'request failed' && requests.has(keyOfNote(fields))
        : isBetweenOwnActors(addons, from, to) || (why === undefined && requests.has(keyOfPacket(message.body))),
    hasStepsOf: (address) => isOwnActor(address) && !isLibraryActor(address),
    fromMs: fromMs - roundingMs,
    untilMs: nextAct && nextAct.atMs - roundingMs,
    next: nextAct && subjectAfter(scope, nextAct),
    caveat: scope.isAimed ? undefined : 'The sentence names no object, so this is the last change or fault before it.',
  };
}

function scopeOf(atMs: number, sentence: string, objects: RunObjects, addons: AddonPlaces): EpisodeScope {
  const withAddon = (act: ObjectMoment) => ({ ...act, topic: topicOfAddon(addons, act.actor) ?? act.topic });
  const all = objects.acts.map(withAddon);
  const earlier = all.filter((act) => act.atMs <= atMs + sameMomentMs);
  const outage = objects.outages.findLast(
    (one) => one.atMs <= atMs + sameMomentMs && one.words.some((words) => sentence.includes(words)),
  );
  // The time in a subject is rounded up to a ms.
  const faults = objects.faults.all.filter((one) => one.atMs > atMs - 1 - roundingMs && one.atMs <= atMs + roundingMs);
  const hit = faults.flatMap((fault) => objects.hitsOf(fault).map(withAddon)).map(({ topic }) => topic);
  const named = outage?.topics ?? [...hit, ...topicsNamed(sentence, earlier, objects, addons)];
  const isAimed = named.length > 0 || faults.length > 0;
  const meant = isAimed ? named : lastOf(earlier, sameMomentMs).map(({ topic }) => topic);
  const first = new Set(meant.flatMap((topic) => standIns(topic, atMs, objects)));
  const family = new ObjectFamily(objects, (topic) => first.has(topic), ['owner', 'user', 'node', 'predecessor']);
  const origins = withTied(first, (topic) => objects.tiedTo(topic, ['owner', 'predecessor']));
  const isTopic = (topic: string) => origins.has(topic) || family.hasTopic(topic);
  return { faults, first, isAimed, family, origins, isTopic, earlier, later: all.slice(earlier.length) };
}

/** Returns the act that ends an episode. It comes some time after the one before it. */
function endOf({ faults, first, isTopic, later }: EpisodeScope, lastMs: number, objects: RunObjects) {
  // The components depend on each other, so a fault of any of them begins a new episode.
  const isOfComponent = [...first].some(isComponent);
  // So does any fault that comes when that of the episode is over.
  const healedMs = faults.length === 0 ? Infinity : Math.max(...faults.map(({ toMs = Infinity }) => toMs));
  const laterFaultsMs = new Set(objects.faults.all.map(({ atMs }) => atMs).filter((atMs) => atMs >= healedMs));
  const acts = later.filter(
    ({ topic, atMs }) => isTopic(topic) || (isOfComponent && isComponent(topic)) || laterFaultsMs.has(atMs),
  );
  return acts.find(({ atMs }, i) => atMs > (acts[i - 1]?.atMs ?? lastMs) + sameActMs);
}

function subjectAfter({ first, isTopic }: EpisodeScope, { atMs, topic }: ObjectMoment): string {
  const topics = isTopic(topic) && !isComponent(topic) ? [...first].slice(0, 20) : [topic];
  return `episode/${Math.ceil(atMs)} ${topics.map(asWord).join(', ')}`;
}

/** All actors of a user's add-on have one topic. */
function topicOfAddon(addons: AddonPlaces, actor: string | undefined): string | undefined {
  const name = actor && addonAt(addons, actor);
  return name ? `addon ${name}` : undefined;
}

function isDroppedByFault(record: TraceRecord): boolean {
  return record.what === 'message.dropped' && decodeDrop(record.why).code === 'fault';
}

/** Chooses among the lost requests. Of several crashes, it takes the one that is nearest to a time. */
function shownRequests(lost: readonly LostRequest[], atMs: number): LostRequest[] {
  const inCrashes = lost.filter(({ isInCrash }) => isInCrash);
  const crashMs = (inCrashes.findLast((one) => one.atMs <= atMs + sameMomentMs) ?? inCrashes[0])?.atMs;
  const failed = lost.filter(({ isInCrash }) => !isInCrash);
  return [...failed.slice(0, failedMax), ...inCrashes.filter((one) => one.atMs === crashMs).slice(-inCrashMax)];
}

/** Returns the last moments, back to a pause. */
function lastOf(moments: readonly ObjectMoment[], pauseMs: number): readonly ObjectMoment[] {
  return moments.slice(moments.findLastIndex(({ atMs }, i) => i === 0 || atMs > moments[i - 1]!.atMs + pauseMs));
}

function withTied(topics: Iterable<string>, tiedTo: (topic: string) => string[]): Set<string> {
  const all = new Set(topics);
  for (const topic of all) for (const other of tiedTo(topic)) all.add(other);
  return all;
}

/**
 * A ReplicaSet stands for its Deployment, a claim for its pods, and a Service for the pods that it has just won or lost.
 * etcd and the API server also stand for the components whose Leases they keep.
 */
function standIns(topic: string, atMs: number, objects: RunObjects): string[] {
  if (/^component (etcd|apiserver)$/.test(topic)) return [topic, 'component scheduler', 'component controller-manager'];
  const changes = objects.endpointChanges.get(topic)?.filter((one) => Math.abs(one.atMs - atMs) < sameMomentMs) ?? [];
  if (changes.length > 0) return changes.map((one) => one.topic);
  return [...withTied([topic], (one) => (one.startsWith('pods ') ? [] : objects.tiedTo(one, ['owner', 'user'])))];
}

function isComponent(topic: string): boolean {
  return topic.startsWith('component ');
}

function asWord(topic: string): string {
  return topic.replace(/^(component|addon) /, '').replace(' ', '/');
}
