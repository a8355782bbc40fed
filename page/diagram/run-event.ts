/** One thing that has happened to an actor, as a diagram needs it: a message, a timer, its start or its end. */

import { REPLY, REQUEST, SYSTEM } from '../../engine/core/envelope.ts';
import type { Evidence } from '../../protocol/evidence.ts';
import { causeId } from '../../protocol/message.ts';
import { isLoss } from '../../protocol/trace/drop-reasons.ts';
import type {
  MessageDelivered,
  MessageDropped,
  MessageSent,
  RecordedMessage,
  TraceRecord,
} from '../../protocol/trace/records.ts';
import { lineOfEvidence } from '../../protocol/words/evidence-words.ts';
import { isStepMessage, phraseOfMessage } from '../../protocol/words/message-words.ts';
import { timerNameOf } from '../../replay/export/timer-names.ts';
import { topicOf } from '../../replay/export/topics.ts';
import type { ObjectWrite } from '../../replay/export/writes/object-writes.ts';
import { eventIdOf } from '../../trace/causality.ts';
import type { EventKind } from '../snapshot/diagram-requests.ts';

export interface RunEvent {
  readonly is: EventKind;
  /** Where the records have it, and when. For a message, that is its arrival. */
  readonly position: number;
  readonly atMs: number;
  /** Empty unless it is a message or a timer. */
  readonly id: string;
  readonly to: string;
  readonly name: string;
  readonly topic: string;
  readonly message?: RecordedMessage;
  /** The fields of a log line. */
  readonly fields?: unknown;
  /** What the line shows, if it stands for evidence. */
  readonly evidence?: Evidence;
  /** Why it was lost or dropped. */
  readonly why?: string;
  // The following fields are completed from other records.
  from: string;
  key: string;
  sentMs: number;
  causeId: string;
  /** The version of an object that it has written, or tells of. */
  write?: ObjectWrite | undefined;
  /** Why the API server has refused it. */
  refusal?: string | undefined;
  /** Whether the same has happened before, and no object of the subject has changed since. */
  isRepeat?: boolean;
  /** For the timer of another actor: when that actor had last sent something about the subject. */
  idleSinceMs?: number | undefined;
}

/** Returns the event of a record; undefined if it has none. A message that is only sent counts as lost. */
export function eventOf(record: TraceRecord, position: number, beginMs: number): RunEvent | undefined {
  const what = describeRecord(record);
  if (what === undefined) return undefined;
  const atUs = Math.round((record.clockMs - beginMs) * 1000);
  const id = what.is === 'signal' ? '' : (eventIdOf(record) ?? '');
  const atMs = atUs / 1000;
  const key = id || `${what.to}@${atUs}`;
  return { position, atMs, sentMs: atMs, id, key, from: what.to, topic: '', causeId: '', ...what };
}

type RecordFacts = Pick<RunEvent, 'is' | 'to' | 'name'> & Partial<RunEvent>;

function describeRecord(record: TraceRecord): RecordFacts | undefined {
  switch (record.what) {
    case 'message.sent':
    case 'message.delivered':
    case 'message.dropped':
      return describeMessage(record);
    case 'timer.fired':
      return { is: 'timer', to: record.address, name: timerNameOf(record.timer), causeId: causeId(record) };
    case 'actor.spawned':
      return { is: 'spawn', from: record.parent || record.address, to: record.address, name: 'spawn' };
    case 'actor.ended': {
      const { address, reason, error = '' } = record;
      return { is: reason === 'crashed' ? 'crash' : 'end', to: address, name: reason, topic: error };
    }
    case 'line.logged': {
      const { address, level, message, fields } = record;
      return { is: 'log', to: address, name: `log.${level}`, topic: message, fields };
    }
    case 'evidence.reported': {
      const { address, evidence } = record;
      const { level, message, fields } = lineOfEvidence(evidence);
      return { is: 'log', to: address, name: `log.${level}`, topic: message, fields, evidence };
    }
    default:
      return undefined;
  }
}

const kindsByRole: Readonly<Record<number, EventKind>> = { [REQUEST]: 'request', [REPLY]: 'reply', [SYSTEM]: 'signal' };

function describeMessage(record: MessageSent | MessageDelivered | MessageDropped): RecordFacts {
  const { message } = record;
  const to = record.what === 'message.sent' ? message.to : record.receiver;
  const from = message.role === SYSTEM ? to : message.from;
  const facts = { from, to, name: message.type, topic: topicIn(message.body), causeId: causeId(message), message };
  if (record.what === 'message.sent') return { ...facts, is: 'lost', why: 'no arrival was recorded' };
  if (record.what === 'message.dropped')
    return { ...facts, is: isLoss(record.why) ? 'lost' : 'dropped', why: record.why };
  return { ...facts, is: kindsByRole[message.role] ?? 'message' };
}

/** The messages on a node name images, signals and exit codes instead of objects. An Event is known by its reason. */
function topicIn(body: unknown): string {
  const { image, signal, exitCode, object } = Object(body);
  if (object?.kind === 'Event')
    return `${object.type === 'Warning' ? 'Warning' : 'Event'} ${object.reason} of ${object.involvedObject?.name}`;
  if (typeof exitCode === 'number') return `exit code ${exitCode}`;
  return topicOf(body) || ([image, signal].find((value) => typeof value === 'string') ?? '');
}

/** Returns whether an event is a message from one actor to another. */
export function isMessage({ message, is }: RunEvent): boolean {
  return message !== undefined && is !== 'signal';
}

/** Returns what two events have in common if one repeats the other. */
export function signatureOf({ is, from, to, name, topic, message, fields, evidence }: RunEvent): string {
  const logged =
    evidence?.type === 'statechart.stepped'
      ? `${evidence.actor} ${JSON.stringify(evidence.value)}`
      : Object(fields).term;
  const said = isStepMessage(name) ? phraseOfMessage(name, message?.body, '') : logged;
  return `${is} ${from} ${to} ${name} ${topic} ${said}`;
}
