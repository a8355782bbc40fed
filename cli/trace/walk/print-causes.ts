/** Prints the causes and the consequences of an event in a trace. */

import type { TraceRecord } from '../../../protocol/trace/records.ts';
import { findActorIn } from '../../../replay/walk/addresses.ts';
import { WalkError } from '../../../replay/walk/walk-error.ts';
import { CausedEvents, type CauseId, causeChainOf } from '../../../trace/causality.ts';
import type { MaskedCursor } from './masked-cursor.ts';
import { printReceived } from './print-step.ts';

/** The most consequences that are printed, as those of one request may never end. */
const effectsMax = 50;

/**
 * Returns lines with the causes of the last step, of a message (`ACTOR#12`) or of the present state of an actor.
 * The first cause comes first.
 */
export function printCauseChain(cursor: MaskedCursor, target = ''): string[] {
  const { reader } = cursor.records;
  const { cause, within } = findCause(cursor, target);
  const { records, missing } = causeChainOf(reader, cause, cursor.records.blockOf(within) + 1);
  if (records.length === 0)
    throw new WalkError(`${cause.from}#${cause.seq} is not in this trace`, 'write its id as a step shows it');
  const lines = records.map((record) => printReceived(record, cursor));
  return missing === undefined ? lines : [`${missing} was before this trace began, and led to`, ...lines];
}

/** Returns lines with the consequences of the last step, of a message, or of the event that led to an actor's state. */
export function printEffects(cursor: MaskedCursor, target = ''): string[] {
  const { cause, within } = findCause(cursor, target);
  const effects = new CausedEvents(cause);
  const lines: string[] = [];
  for (const { record } of cursor.records.from(target === '' ? within : 0)) {
    if (!effects.has(record) || record.what === 'message.sent') continue;
    if (lines.length === effectsMax) return [...lines, 'and more: troupe trace cat FILE --cause lists all of it'];
    lines.push(printReceived(record, cursor));
  }
  return lines.length === 0 ? ['it had no effects'] : lines;
}

function findCause(cursor: MaskedCursor, target: string): { cause: CauseId; within: number } {
  const { records, position } = cursor;
  const { count } = records;
  const [, from, seq] = /^(\S+)#(\d+)$/.exec(target) ?? [];
  if (from !== undefined) return { cause: { from: findActorIn(cursor, from), seq: Number(seq) }, within: count - 1 };
  if (target === '') return { cause: causeOfRecord(cursor.last, 'the last step'), within: Math.max(0, position - 1) };
  const address = findActorIn(cursor, target);
  const since = cursor.actor(address).since(position);
  return {
    cause: causeOfRecord(since === undefined ? undefined : records.at(since), `the state of ${address}`),
    within: since ?? 0,
  };
}

/** Returns the id of the message or timer that started a step. @throws WalkError if an outside input did */
function causeOfRecord(record: TraceRecord | undefined, subject: string): CauseId {
  if (record?.what === 'timer.fired') return { from: record.address, seq: record.seq };
  if (record?.what === 'message.delivered') {
    const { from, seq, causeFrom, causeSeq } = record.message;
    return seq > 0 ? { from, seq } : { from: causeFrom, seq: causeSeq };
  }
  throw new WalkError(
    `${subject} was not caused by a message or a timer`,
    'it was done from outside, or before this trace began',
  );
}
