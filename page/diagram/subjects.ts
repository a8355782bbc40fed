/**
 * The subject of a diagram, and the records that belong to it. It is written as `pod/web` or any other KIND/NAME,
 * `request/12`, `incident/1`, `causes/ID`, `effects/ID` or `episode/MS SENTENCE`. Any other text is a search.
 */

import { messageId } from '../../protocol/message.ts';
import { StarPattern } from '../../protocol/star-pattern.ts';
import type { TraceRecord } from '../../protocol/trace/records.ts';
import { lineOfEvidence } from '../../protocol/words/evidence-words.ts';
import { topicOf } from '../../replay/export/topics.ts';
import type { RequestMessages } from '../../replay/why/request-way.ts';
import { CausedEvents, type CauseId, causeChainIn, eventIdOf } from '../../trace/causality.ts';
import { kindNamed, ObjectMentions, type ObjectQuery } from '../../trace/object-mentions.ts';
import { messageOf, recordAddresses } from '../../trace/record-filter.ts';
import { lostMessages } from '../snapshot/recording-requests.ts';
import type { ActorPlaces } from './actor-places.ts';
import type { DiagramSource } from './diagram-source.ts';
import { ObjectFamily } from './object-family.ts';
import type { RunEvent } from './run-event.ts';
import type { RunObjects } from './run-objects.ts';

export interface DiagramSubject {
  readonly is: 'object' | 'episode' | 'call' | 'failure' | 'causes' | 'effects' | 'search';
  readonly title: string;
  /** Returns whether a record belongs to it. It must be called with all records, in their order. */
  readonly has: (record: TraceRecord) => boolean;
  /** Returns whether an actor exists only for it, as the containers of a pod do. */
  readonly ownsActor?: (address: string) => boolean;
  /** Returns whether a topic names one of its objects, and not one that only refers to them. */
  readonly isTopic?: (topic: string) => boolean;
  /** Returns whether an overview shows an event, besides the usual steps. */
  readonly isStep?: (event: RunEvent) => boolean;
  /** Returns whether it shows each change of an actor's state too. */
  readonly hasStepsOf?: (address: string) => boolean;
  readonly wantsOnlyLost?: boolean;
  /** Set for a request whose answer may still come. It must be looked up again when there are more records. */
  readonly awaitsAnswer?: boolean;
  /** The ID of the message whose causes or effects it is. */
  readonly root?: string;
  /** The time that an episode covers, and the subject of the episode that ends it. */
  readonly fromMs?: number;
  readonly untilMs?: number | undefined;
  readonly next?: string | undefined;
  readonly notes?: RequestMessages['notes'];
  readonly caveat?: string | undefined;
}

/** Reads a subject. @throws Error with the fix, if it names a request or a message that the run does not have */
export function parseSubject(
  text: string,
  source: DiagramSource,
  places: ActorPlaces,
  objects: RunObjects,
): DiagramSubject {
  const [, first = '', rest = ''] = /^([^/\s]+)\/(\S+)$/.exec(text) ?? [];
  if (first === 'request' || first === 'incident') return failureSubject(first, Number(rest), source);
  if (first === 'causes') return causesSubject(parseId(places.withUid(rest)), source);
  if (first === 'effects') return effectsSubject(parseId(places.withUid(rest)));
  const kind = kindNamed(first);
  if (kind === undefined) return searchSubject(text, places);
  const [name = '', namespace] = rest.split('/').reverse();
  return objectSubject({ kind, name, ...(namespace !== undefined && { namespace }) }, objects);
}

/** Has the messages of `troupe trace cat --object`, those of the object's actors, and those of what it owns and uses. */
function objectSubject(query: ObjectQuery & { readonly name: string }, objects: RunObjects): DiagramSubject {
  const { kind, namespace } = query;
  const mentions = new ObjectMentions(query);
  const name = new StarPattern(query.name);
  const isItself = (topic: string) => {
    const [resource, path = ''] = topic.split(' ');
    const [ownName = '', ownNamespace] = path.split('/').reverse();
    return resource === kind.resource && name.test(ownName) && (namespace ?? ownNamespace) === ownNamespace;
  };
  const itself = new ObjectFamily(objects, isItself, []);
  const family = new ObjectFamily(objects, isItself, ['owner', 'user']);
  return {
    is: 'object',
    title: `${kind.kind || kind.resource} ${query.name}`,
    has: (record) =>
      recordAddresses(record).some(itself.ownsActor) ||
      mentions.isIn(messageOf(record)?.body) ||
      family.hasRecord(record),
    ownsActor: family.ownsActor,
    isTopic: family.hasTopic,
  };
}

function failureSubject(kind: 'request' | 'incident', number: number, { failure }: DiagramSource): DiagramSubject {
  if (failure === undefined)
    throw new Error('Failed requests are numbered only in a recording. Record this run, and open its trace.');
  const found = failure(kind, number);
  if (found === undefined) throw new Error(`There is no ${kind} with this number here. The tab Failures lists them.`);
  const ids = new Set(found.ids);
  return { is: 'failure', title: found.title, has: (record) => ids.has(eventIdOf(record) ?? ''), notes: found.notes };
}

function causesSubject(target: CauseId, { records }: DiagramSource): DiagramSubject {
  const chain = causeChainIn(records.backwards(), target);
  const ids = new Set(chain.records.flatMap((record) => eventIdOf(record) ?? []));
  return {
    is: 'causes',
    title: 'The causes of',
    has: (record) => ids.has(eventIdOf(record) ?? ''),
    root: messageId(target),
    caveat: chain.missing !== undefined && ids.size > 0 ? 'The first cause is not in the records.' : undefined,
  };
}

function effectsSubject(root: CauseId): DiagramSubject {
  const effects = new CausedEvents(root);
  return { is: 'effects', title: 'The effects of', has: (record) => effects.has(record), root: messageId(root) };
}

function parseId(text: string): CauseId {
  const [, from, seq] = /^([^#]+)#(\d+)$/.exec(text) ?? [];
  if (from === undefined) throw new Error(`"${text}" is not the ID of a message, such as c.master.apiserver.0#12.`);
  return { from, seq: Number(seq) };
}

/** Has the records with all words in their type, topic or actors. A word with a minus in front excludes records. */
function searchSubject(text: string, places: ActorPlaces): DiagramSubject {
  const words = text.toLowerCase().split(/\s+/);
  const tests = words.filter((word) => !['', '-', lostMessages].includes(word)).map(wordTest);
  const wantsOnlyLost = words.includes(lostMessages);
  const has = (record: TraceRecord) => {
    if (tests.length === 0) return true;
    const texts = searchedTexts(record, places);
    return tests.every((test) => test(texts));
  };
  const title = wantsOnlyLost && tests.length === 0 ? 'Lost messages' : `Messages that match "${text}"`;
  return { is: 'search', title, has, wantsOnlyLost };
}

function searchedTexts(record: TraceRecord, places: ActorPlaces): string[] {
  const actors = recordAddresses(record).flatMap((address) => [address, places.podOf(address)?.name ?? '']);
  const message = messageOf(record);
  if (message !== undefined) return [message.type, topicOf(message.body), ...actors];
  if (record.what === 'line.logged') return [`log.${record.level}`, record.message, ...actors];
  if (record.what !== 'evidence.reported') return [record.what, ...actors];
  const { level, message: text } = lineOfEvidence(record.evidence);
  return [`log.${level}`, text, record.evidence.type, ...actors];
}

function wordTest(word: string): (texts: readonly string[]) => boolean {
  const isExcluded = word.startsWith('-');
  const sought = isExcluded ? word.slice(1) : word;
  const known = new Map<string, boolean>();
  const matches = (text: string) => known.getOrInsertComputed(text, () => text.toLowerCase().includes(sought));
  return (texts) => texts.some(matches) !== isExcluded;
}
