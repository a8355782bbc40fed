/** Answers what the page asks for the sequence diagrams of one run. A new subject costs one reading of its records. */

import type { KeyValue } from '../../protocol/messages/etcd.ts';
import type { Pod } from '../../protocol/objects.ts';
import { asJson } from '../../protocol/trace/as-json.ts';
import type { TraceRecord } from '../../protocol/trace/records.ts';
import { effectOf } from '../../replay/export/writes/object-writes.ts';
import { containerOf } from '../../replay/export/writes/write-words.ts';
import type { IndexedRecord } from '../../replay/walk/record-index.ts';
import { SecretMask } from '../../trace/secret-mask.ts';
import {
  type ActorTransition,
  type AddonWords,
  type DiagramAnswer,
  type DiagramDetail,
  type DiagramRequest,
  lastFold,
  type RowDetails,
  type ShownDiagram,
} from '../snapshot/diagram-requests.ts';
import { ActorPlaces } from './actor-places.ts';
import { DiagramRows, foldEvents } from './diagram-rows.ts';
import type { DiagramSource } from './diagram-source.ts';
import { episodeSubject } from './episode.ts';
import { sentenceOfEvent } from './event-words.ts';
import type { FaultAct } from './fault-acts.ts';
import { chooseOverview } from './overview.ts';
import { isMessage, type RunEvent } from './run-event.ts';
import { type HostOutage, RunObjects } from './run-objects.ts';
import { callSubject } from './served-call.ts';
import { finishAtOnce, finishWithPauses, inSlices, type SlicedWork } from './sliced-work.ts';
import { StateHistory } from './state-history.ts';
import { SubjectEvents } from './subject-events.ts';
import { type DiagramSubject, parseSubject } from './subjects.ts';

/** The subjects whose events are kept, so that going back to one costs nothing. */
const subjectsMax = 4;

/** The records that are read after a subject's first event for a first picture. Each later one reads twice as far. */
const quickRecords = 30_000;

export class RunDiagrams {
  readonly places: ActorPlaces;
  readonly states: StateHistory;
  readonly #source: DiagramSource;
  readonly #objects: RunObjects;
  readonly #mask = new SecretMask();
  readonly #subjects = new Map<string, SubjectEvents>();
  #opening: readonly KeyValue[] = [];
  /** The position up to which places and states are known. */
  #learned = 0;
  /** The time of the first record, since the start of the run. */
  #firstMs = Number.POSITIVE_INFINITY;
  #lastAnswer: Promise<unknown> = Promise.resolve();

  constructor(source: DiagramSource, places = new ActorPlaces()) {
    this.#source = source;
    this.places = places;
    this.#objects = new RunObjects(places, source.beginMs);
    this.states = new StateHistory(source);
  }

  /** Sets the objects that are older than the records, and the outages of hosts, which have no records. */
  openWith(objects: readonly KeyValue[], outages: readonly HostOutage[] = []): void {
    this.#objects.outages = outages;
    this.#opening = objects;
    this.places.addObjects(objects);
    this.#objects.openWith(objects);
    for (const { value } of objects) this.#mask.addObject(value);
  }

  /** Sets the faults of an exported file, which lacks the inputs that show them. */
  setFaults(faults: readonly FaultAct[]): void {
    this.#objects.faults.stored = faults;
  }

  /** Learns the places and states from a record. Call it for one that is about to be forgotten. */
  learn(record: TraceRecord, position: number): void {
    if (position < this.#learned) return;
    this.#learned = position + 1;
    this.#firstMs = Math.min(this.#firstMs, record.clockMs - this.#source.beginMs);
    this.places.handleRecord(record);
    this.#objects.handleRecord(record);
    this.#mask.handleRecord(record);
    this.states.handleRecord(record, position);
  }

  /** @throws Error with the fix, if the subject cannot be shown */
  answer(request: DiagramRequest): DiagramAnswer {
    return finishAtOnce(this.#answer(request));
  }

  /** Does the same in a thread that has other work. Requests are answered in turn. */
  answerWithPauses(request: DiagramRequest): Promise<DiagramAnswer> {
    const answer = this.#lastAnswer.then(() => finishWithPauses(this.#answer(request)));
    this.#lastAnswer = answer.catch(() => {});
    return answer;
  }

  *#answer(request: DiagramRequest): SlicedWork<DiagramAnswer> {
    const subject = request.subject.trim() || this.#firstPod() || request.withoutPods || 'node/*';
    const found = yield* this.#eventsOf(subject, request);
    const isKnown = request.row !== undefined && found.has(request.row);
    const isPartial = !isKnown && !(yield* this.#read(found, request.isQuick));
    if (request.row !== undefined) return { details: yield* this.#detailsOf(request, found) };
    const diagram = yield* this.#diagramOf({ ...request, subject }, found);
    return { diagram: isPartial ? { ...diagram, readUntilMs: found.reachedMs } : diagram };
  }

  /** Returns the first pod of the user's. */
  #firstPod(): string | undefined {
    const find = () => [...this.places.pods].find(({ namespace }) => namespace !== 'kube-system');
    for (const { record, position } of find() ? [] : this.#source.records.from(this.#learned)) {
      this.learn(record, position);
      if (record.what === 'actor.spawned' && find()) break;
    }
    const pod = find();
    return pod && `pod/${pod.namespace}/${pod.name}`;
  }

  *#subjectOf(text: string, words: AddonWords | undefined): SlicedWork<DiagramSubject> {
    const [, atMs, sentence = ''] = /^episode\/(\d+)(?: (.*))?$/s.exec(text) ?? [];
    const host = /\bto https?:\/\/([\w.-]+)/.exec(sentence)?.[1];
    // These need the names of objects and pods.
    if (atMs !== undefined || /^(causes|effects)\/.*\.pod\./.test(text))
      yield* inSlices(
        this.#source.records.from(this.#learned),
        () => false,
        ({ record, position }) => this.learn(record, position),
      );
    if (host !== undefined) return yield* callSubject(host, Number(atMs), this.#source, this.#objects);
    if (Number(atMs) < this.#firstMs - 100) throw new Error('The recorded messages begin after this moment.');
    if (atMs !== undefined) return episodeSubject(Number(atMs), sentence, this.#objects, words?.modules);
    return parseSubject(text, this.#source, this.places, this.#objects);
  }

  *#eventsOf(subject: string, { fromMs = 0, isQuick, words }: DiagramRequest): SlicedWork<SubjectEvents> {
    const { beginMs, records } = this.#source;
    const key = `${fromMs} ${subject}`;
    const kept = this.#subjects.get(key);
    // Quick answers build on each other, so they never start over.
    if (!isQuick && kept?.subject.awaitsAnswer && kept.next < records.count) this.#subjects.delete(key);
    const found =
      this.#subjects.get(key) ??
      new SubjectEvents(yield* this.#subjectOf(subject, words), this.#opening, beginMs, fromMs);
    this.#subjects.delete(key);
    this.#subjects.set(key, found);
    for (const oldest of this.#subjects.keys()) if (this.#subjects.size > subjectsMax) this.#subjects.delete(oldest);
    return found;
  }

  /** Reads on in the records. Returns whether it has reached their end. */
  *#read(found: SubjectEvents, isQuick = false): SlicedWork<boolean> {
    const doubled = 2 * found.next;
    const hasEnough = () => isQuick && found.next >= Math.max(found.firstPosition + quickRecords, doubled);
    const endMs = this.#source.beginMs + (found.subject.untilMs ?? Number.POSITIVE_INFINITY);
    const isDone = ({ record }: IndexedRecord) => record.clockMs >= endMs || hasEnough();
    yield* inSlices(this.#source.records.from(found.next), isDone, ({ record, position }) => {
      this.learn(record, position);
      found.handleRecord(record, position);
    });
    return !hasEnough();
  }

  *#diagramOf(request: DiagramRequest, found: SubjectEvents): SlicedWork<ShownDiagram> {
    const { subject, detail = 'overview', pinned = [], opened = [], isQuick = false, words } = request;
    const { states, places } = this;
    const all = found.events();
    const { hasStepsOf = () => false } = found.subject;
    yield* states.load(detail === 'no-repeats' ? actorsOf(all) : actorsOf(all).filter(hasStepsOf), found.next);
    const isChosen = this.#choiceOf(detail, all, found);
    const { shown, folds } = foldEvents(all, isChosen, opened, pinned);
    const actors = actorsOf(shown);
    yield* states.load(
      actors.filter((address) => !isQuick || states.has(address)),
      found.next,
    );
    const containerAt = (address: string) => this.#containerAt(address);
    const masked = shown.map((event) => this.#masked(event, request));
    const { lanes, rows } = new DiagramRows(
      { shown: masked, folds },
      { found, states, places, detail, words, containerAt },
    );
    const { next, fromMs, untilMs = 0 } = found.subject;
    return {
      subject,
      title: titleOf(found, masked, words),
      lanes: lanes.map((address) => this.places.laneOf(address)),
      rows,
      fromMs,
      otherFaultsMs: this.#otherFaultsMs(found.subject),
      foldedLast: folds.get(lastFold) ?? 0,
      next: next === undefined ? undefined : { subject: next, atMs: untilMs },
      hidden: found.leftOut + all.filter(isMessage).length - shown.filter(isMessage).length,
      cutAtMs: detail === 'all' || found.isFull ? found.cutAtMs : undefined,
      lacksStates: actors.some((address) => !this.states.has(address)),
      caveats: [...(this.#source.caveats ?? []), ...caveatsOf(found, all)],
    };
  }

  /** Returns the moments at which all faults have hit only pods that are no part of a subject. */
  #otherFaultsMs({ isTopic = () => true }: DiagramSubject): number[] {
    const isOther = ({ machines, actors }: FaultAct) =>
      machines.length === 0 &&
      actors.length > 0 &&
      actors.map((actor) => this.#objects.topicOfActor(actor)).every((one) => one.startsWith('pods ') && !isTopic(one));
    const byMoment = Map.groupBy(this.#objects.faults.all, ({ atMs }) => Math.round(atMs));
    return [...byMoment].flatMap(([atMs, faults]) => (faults.every(isOther) ? atMs : []));
  }

  #choiceOf(detail: DiagramDetail, all: readonly RunEvent[], found: SubjectEvents): (event: RunEvent) => boolean {
    if (detail === 'all') return ({ atMs }) => atMs <= (found.cutAtMs ?? atMs);
    const overview = chooseOverview(all, found);
    const isNew = ({ isRepeat, to, position }: RunEvent) => !isRepeat || this.states.changesAt(to, position);
    const isChange = ({ to, position }: RunEvent) =>
      found.subject.hasStepsOf?.(to) && this.states.changesAt(to, position);
    return (event) => overview.has(event) || isChange(event) || (detail === 'no-repeats' && isNew(event));
  }

  #containerAt(address: string): unknown {
    const name = /\.pod\.[^.]+\.worker\.([^.]+)$/.exec(address)?.[1];
    const pod = name && this.#objects.all.get(this.#objects.topicOfActor(address))?.value;
    return Object(pod).spec ? containerOf(pod as Pod, name!) : undefined;
  }

  #masked(event: RunEvent, { showsSecrets }: DiagramRequest): RunEvent {
    const mask = this.#mask;
    if (showsSecrets || !mask.hasValues) return event;
    const topic = event.message === undefined ? mask.hideIn(event.topic) : event.topic;
    return { ...mask.hide(event), topic, refusal: event.refusal && mask.hideIn(event.refusal) };
  }

  *#detailsOf(request: DiagramRequest, found: SubjectEvents): SlicedWork<RowDetails | undefined> {
    const all = found.events();
    const event = all.find((one) => one.key === request.row);
    if (event === undefined) return undefined;
    const masked = this.#masked(event, request);
    const { is, key, id, atMs, sentMs, name, message, fields, write, causeId } = masked;
    const cause = found.causeOf(event);
    return {
      is,
      key,
      id,
      atMs,
      sentMs,
      name,
      text: sentenceOfEvent(masked, request.words),
      from: this.places.laneOf(event.from),
      to: this.places.laneOf(event.to),
      via: (message?.options?.via ?? []).map((address) => this.places.laneOf(address)),
      natsSubject: isMessage(event) ? message!.to : '',
      body: asJson(message === undefined ? fields : message.body),
      effect: write && effectOf(write),
      transition: yield* this.#transitionAt(event),
      cause: causeId === '' ? undefined : { key: cause?.key ?? causeId, isInSubject: cause !== undefined },
      firstEffect: all.find((one) => found.causeOf(one) === event)?.key,
    };
  }

  *#transitionAt({ to, position }: RunEvent): SlicedWork<ActorTransition | undefined> {
    yield* this.states.load([to], position + 1);
    const before = this.states.stateAt(to, position - 1);
    const after = this.states.stateAt(to, position);
    return after === undefined || after === before ? undefined : { actor: this.places.laneOf(to), before, after };
  }
}

function actorsOf(events: readonly RunEvent[]): string[] {
  return [...new Set(events.flatMap(({ from, to }) => [from, to]))];
}

function titleOf({ subject: { title, root } }: SubjectEvents, all: readonly RunEvent[], words?: AddonWords): string {
  const event = all.find(({ key }) => key === root);
  return root === undefined ? title : `${title} ${event === undefined ? root : `"${sentenceOfEvent(event, words)}"`}`;
}

function caveatsOf({ subject }: SubjectEvents, all: readonly RunEvent[]): string[] {
  const caveats = subject.caveat === undefined ? [] : [subject.caveat];
  if (subject.root !== undefined && all.some(({ name }) => name === 'key.changed' || name === 'kv.txn'))
    caveats.push('If etcd commits several writes together, one of them counts as the cause of all their watch events.');
  return caveats;
}
