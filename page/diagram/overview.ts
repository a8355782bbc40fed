/** Chooses the steps among the events of a subject: what somebody would mention who explains it. The rest is folded. */

import { isWrite } from '../../protocol/text/api-writes.ts';
import { decodeDrop, dropReasons } from '../../protocol/trace/drop-reasons.ts';
import { isFaultMessage, isStepMessage } from '../../protocol/words/message-words.ts';
import { readyEndpointsOf, wordsOfWrite } from '../../replay/export/writes/write-words.ts';
import { electionEventOf } from '../../story/timeline/leaders.ts';
import { isMessage, type RunEvent, signatureOf } from './run-event.ts';
import { isUsersWrite } from './run-objects.ts';
import type { SubjectEvents } from './subject-events.ts';
import type { DiagramSubject } from './subjects.ts';

/** A subject that is no object gets other events besides its steps, up to this many in all. */
const filledMax = 26;
/** With more pods than this, what happens inside their nodes is folded. */
const detailedPodsMax = 2;

/** Returns the lane of an actor in an overview, where the parts of a program share its lane. */
export function overviewLane(address: string): string {
  return address
    .replace(/\.(informer\.[^.]+|leader-election)$/, '')
    .replace(/(\.node\.[^.]+)\.pod\.[^.]+(\.worker\.[^.]+)?$/, '$1.kubelet');
}

/** Returns the events of an overview. */
export function chooseOverview(all: readonly RunEvent[], found: SubjectEvents): Set<RunEvent> {
  const { subject } = found;
  if (subject.is === 'call') return new Set(all);
  const steps = withoutEchoes(all.filter((event) => event.key === subject.root || isStep(event, subject)));
  if (subject.isTopic === undefined || steps.length === 0) return filledUp(new Set(steps), all);
  const pods = new Set(
    steps.filter(isInsideNode).flatMap(({ from, to }) => /\.pod\.[^. ]+/.exec(`${from} ${to}`) ?? []),
  );
  const isOwn = ({ from, to, name }: RunEvent) => isWrite(name) || subject.ownsActor?.(from) || subject.ownsActor?.(to);
  const losses = firstOfEach(all.filter(isLost).filter(isOwn), ({ name, why = '' }) =>
    decodeDrop(why).code === 'fault' ? name.split('.')[0]! : '',
  );
  if (pods.size > detailedPodsMax) return new Set([...losses, ...steps.filter((step) => !isInsideNode(step))]);
  const known = new Set(steps.map(({ write }) => write));
  const news = steps.flatMap((step) => newsBefore(step, found) ?? []).filter(({ write }) => write && known.has(write));
  return new Set([...losses, ...steps, ...news]);
}

function isStep(event: RunEvent, subject: DiagramSubject): boolean {
  const { is, name, from, to, topic, fields, evidence, isRepeat, why } = event;
  if (subject.isStep?.(event) || evidence?.type === 'program.panicked') return true;
  if (is === 'crash') return !/\.pod\.[^.]+(\.pause|\.worker\.[^.]+)?$/.test(to);
  if (is === 'spawn') return from === to && !to.includes('.pod.');
  // The machines that a program makes for each request would hide all else.
  if (evidence?.type === 'statechart.stepped') return !isRepeat && !evidence.actor.includes('#');
  if (is === 'log') return electionEventOf(to, topic, fields, 0) !== undefined;
  if (why !== undefined) return false;
  if (isWrite(name)) return isWriteStep(event, subject);
  // The pause container starts and ends with the sandbox, which has steps of its own.
  if (name !== 'port.listen' && !isFaultMessage(name) && /\.pause\b/.test(`${from} ${to}`)) return false;
  return isStepMessage(name) && !isRepeat;
}

function isWriteStep({ name, topic, message, write, refusal, isRepeat }: RunEvent, subject: DiagramSubject): boolean {
  const { isTopic = () => true } = subject;
  const { resource, subresource, namespace, object } = Object(message!.body);
  // The status of the pod tells these in more detail.
  if (resource === 'events')
    return /^Warning (?!FailedScheduling|BackOff|FailedToUpdateEndpoint)/.test(topic) && !isRepeat;
  if (isUsersWrite(message!)) return !isRepeat;
  if (refusal !== undefined) return name === 'object.create' && !isRepeat;
  if (write === undefined) return subresource === 'binding';
  if (!wordsOfWrite(write).isStep) return false;
  const own = (slice: unknown) =>
    readyEndpointsOf(slice)
      .filter((pod) => isTopic(`pods ${namespace ?? object?.metadata?.namespace}/${pod}`))
      .sort()
      .join();
  return isTopic(write.topic) || own(write.before) !== own(write.after);
}

/** Of the same step on every node, and of the crashes of one machine, the first stands for all. */
function withoutEchoes(steps: readonly RunEvent[]): RunEvent[] {
  let hasNewEndpoints = true;
  return firstOfEach(steps, ({ is, key, atMs, to }) =>
    is === 'crash' ? `${atMs} ${/\.node\.[^.]+/.exec(to) ?? overviewLane(to)}` : key,
  ).filter(({ name, write }) => {
    if (write?.topic.startsWith('endpointslices ')) hasNewEndpoints = true;
    if (name !== 'rules.apply') return true;
    const isFirst = hasNewEndpoints;
    hasNewEndpoints = false;
    return isFirst;
  });
}

function isInsideNode({ name, from }: RunEvent): boolean {
  return isStepMessage(name) && !isFaultMessage(name) && from.includes('.node.');
}

/** Returns the watch event that has made a kubelet take a step. */
function newsBefore(step: RunEvent, found: SubjectEvents): RunEvent | undefined {
  const lane = overviewLane(step.from);
  let cause = found.causeOf(step);
  for (let i = 0; i < 12 && cause !== undefined; i++, cause = found.causeOf(cause))
    if (cause.name === 'object.changed')
      return overviewLane(cause.to) === lane && lane.endsWith('.kubelet') ? cause : undefined;
  return undefined;
}

/** Adds other events, the most telling first. */
function filledUp(chosen: Set<RunEvent>, all: readonly RunEvent[]): Set<RunEvent> {
  // TCP sends a lost message again and again, and all clients find nobody while a server starts.
  const distinct = firstOfEach(all, ({ is, id, key, to, why }) =>
    why === dropReasons.noReceiver ? to : `${is} ${id || key} ${to}`,
  );
  const arrows = distinct.filter(isArrow);
  const ranked = [
    distinct.length <= filledMax ? distinct : [],
    firstOfEach(arrows.filter(isLost), ({ name, why }) => `${name} ${why}`),
    firstOfEach(arrows.filter(isLost), signatureOf),
    firstOfEach(arrows, ({ name }) => name),
    firstOfEach(arrows, signatureOf),
    firstOfEach(distinct, signatureOf),
  ];
  for (const event of ranked.flat()) if (chosen.size < filledMax) chosen.add(event);
  return chosen;
}

function isArrow(event: RunEvent): boolean {
  return isMessage(event) && event.is !== 'dropped' && overviewLane(event.from) !== overviewLane(event.to);
}

function isLost({ is }: RunEvent): boolean {
  return is === 'lost';
}

function firstOfEach(events: readonly RunEvent[], kindOf: (event: RunEvent) => string): RunEvent[] {
  const firsts = new Map<string, RunEvent>();
  for (const event of events) if (!firsts.has(kindOf(event))) firsts.set(kindOf(event), event);
  return [...firsts.values()];
}
