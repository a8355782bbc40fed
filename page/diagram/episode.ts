/**
 * The episode of a sentence: the last act before it on the objects that it names, and what has become of these, of what
 * they own, and of the pods that replace them, until the next act on them.
 */

import { kindNamed } from '../../trace/object-mentions.ts';
import { messageOf } from '../../trace/record-filter.ts';
import { ObjectFamily, topicsIn } from './object-family.ts';
import type { ObjectMoment, RunObjects } from './run-objects.ts';
import type { DiagramSubject } from './subjects.ts';

/** A sentence and its act can be this many ms apart. */
const sameMomentMs = 100;
/** Acts that follow each other within this many ms are one. `kubectl drain` retries every 5 s. */
const sameActMs = 5_500;

/** Returns the episode of a sentence that was said at a time. The objects must be known up to then. */
export function episodeSubject(atMs: number, sentence: string, objects: RunObjects): DiagramSubject {
  const outage = objects.outages.findLast(
    (one) => one.atMs <= atMs + sameMomentMs && one.words.some((words) => sentence.includes(words)),
  );
  const named = outage?.topics ?? topicsNamed(sentence, atMs, objects);
  const earlier = objects.acts.filter((act) => act.atMs <= atMs + sameMomentMs);
  const meant = named.length > 0 ? named : lastOf(earlier, sameMomentMs).map(({ topic }) => topic);
  const first = new Set(meant.flatMap((topic) => standIns(topic, atMs, objects)));
  const family = new ObjectFamily(objects, (topic) => first.has(topic), ['owner', 'user', 'node', 'predecessor']);
  // A pod is shown with what has led to it, but without the other pods of its owner.
  const origins = withTied(first, (topic) => objects.tiedTo(topic, ['owner', 'predecessor']));
  const isTopic = (topic: string) => origins.has(topic) || family.hasTopic(topic);
  const acts = earlier.filter(({ topic }) => isTopic(topic));
  const isAct = (acts.at(-1)?.atMs ?? 0) > atMs - sameMomentMs;
  const fromMs = lastOf(acts, isAct ? sameMomentMs : sameActMs)[0]?.atMs ?? 0;
  let nextAct: ObjectMoment | undefined;
  let lastMs = acts.at(-1)?.atMs ?? 0;
  // The components depend on each other, so a fault of any of them begins a new episode.
  const isOfComponent = [...first].some(isComponent);
  const endsIt = ({ topic }: ObjectMoment) => isTopic(topic) || (isOfComponent && isComponent(topic));
  for (const act of objects.acts.slice(earlier.length).filter(endsIt)) {
    if (act.atMs > lastMs + sameActMs) nextAct ??= act;
    lastMs = act.atMs;
  }
  return {
    is: 'episode',
    title: sentence,
    has: (record) => family.hasRecord(record) || topicsIn(messageOf(record)?.body).some((one) => origins.has(one)),
    ownsActor: family.ownsActor,
    isTopic,
    // Times of events are rounded to µs.
    fromMs: fromMs - 0.002,
    untilMs: nextAct && nextAct.atMs - 0.002,
    next:
      nextAct &&
      `episode/${Math.ceil(nextAct.atMs)} ${[...(isOfComponent ? [nextAct.topic] : first)].slice(0, 20).map(asWord).join(', ')}`,
    caveat:
      named.length > 0 ? undefined : 'The sentence names no object, so this is the last change or fault before it.',
  };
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
  return topic.replace(/^component /, '').replace(' ', '/');
}

/** Of namesakes, those count whose namespace the sentence names, or else that in which somebody has acted last. */
function inOneNamespace(topics: readonly string[], words: readonly string[], atMs: number, objects: RunObjects) {
  const byNamespace = Map.groupBy(topics, namespaceOf);
  const acted = objects.acts.findLast(
    (act) => act.atMs <= atMs + sameMomentMs && byNamespace.has(namespaceOf(act.topic)),
  );
  const named = words.flatMap((word) => word.split('/')).find((part) => part !== '' && byNamespace.has(part));
  return byNamespace.get(named ?? namespaceOf(acted?.topic ?? '')) ?? topics;
}

function namespaceOf(topic: string): string {
  return topic.includes('/') ? topic.slice(topic.indexOf(' ') + 1, topic.lastIndexOf('/')) : '';
}

/** Returns the objects in a sentence: the first that it names, and the others of the same list. */
function topicsNamed(sentence: string, atMs: number, objects: RunObjects): string[] {
  const byName = Map.groupBy([...objects.all.keys()], (topic) => topic.split(/[ /]/).at(-1)!);
  const words = sentence.split(/[\s“”"()]+/).map((word) => word.replace(/([:.;]|['’]s)$/, ''));
  const found: string[] = [];
  let lastName = '';
  for (const [i, word] of words.entries()) {
    const before = words[i - 1] ?? '';
    if (before === 'on' || before === 'container' || (found.length > 0 && !before.endsWith(','))) continue;
    const parts = word.replace(/,$/, '').split('/');
    // Lists leave out the common beginning of names: `web-x7k2p, -9c4vd`.
    const name = parts.at(-1)!.replace(/^-/, () => lastName.slice(0, lastName.lastIndexOf('-') + 1));
    const component = /^(?:kube-|.*master\.)?(etcd|apiserver|scheduler|controller-manager)(?:[-.]\d+)?$/.exec(
      name,
    )?.[1];
    const resource = kindNamed((parts.length > 1 ? parts[0]! : before).toLowerCase().split('.')[0]!)?.resource;
    const all = byName.get(name) ?? [];
    const ofKind = all.filter((topic) => topic.startsWith(`${resource} `));
    // Roles and namespaces have names such as `view` and `default`.
    const likely = all.filter(
      (topic) => !/^(\w*role|namespaces|serviceaccounts|leases|flowschemas|priority)/.test(topic),
    );
    const topics = [ofKind, likely, component ? [`component ${component}`] : []].find(({ length }) => length > 0);
    if (topics === undefined) continue;
    found.push(...inOneNamespace(topics, words, atMs, objects));
    lastName = name;
  }
  return found;
}
