/** Prints a step of a walk: what an actor received, and what it did then. */

import type { TraceRecord } from '../../../protocol/trace/records.ts';
import { faultMomentsOf } from '../../../replay/walk/goal.ts';
import { describeRecord, formatRecordLine, formatRecordTime, recordData, recordVerb } from '../record-line.ts';
import { shortValue } from '../short-value.ts';
import type { MaskedCursor } from './masked-cursor.ts';

/** Kinds of records that are not part of the run itself. */
const hiddenKinds = new Set<TraceRecord['what']>(['actor.saved', 'run.marked']);

/** Returns lines about the last step: the received event first, and below it what the actor did. */
export function printStep(cursor: MaskedCursor): string[] {
  const [first, ...others] = cursor.step.map(({ record }) => record).filter(({ what }) => !hiddenKinds.has(what));
  if (first === undefined)
    return [`${formatRecordTime({ clockMs: cursor.nowMs }, cursor.beginMs)}  nothing has happened yet`];
  return [printReceived(first, cursor), ...others.map((one) => printEffect(cursor.mask.hide(one)))];
}

/** Returns the lines about the faults that begin or end here. */
export function printFault(cursor: MaskedCursor): string[] {
  const time = formatRecordTime({ clockMs: cursor.nowMs }, cursor.beginMs);
  const here = faultMomentsOf(cursor)?.filter(({ atMs }) => atMs === cursor.nowMs);
  return here?.map(({ what }) => `${time}  fault   ${what}`) ?? printStep(cursor);
}

/** Returns a line about an event that an actor received, with the body of a message. */
export function printReceived(received: TraceRecord, { beginMs, mask }: MaskedCursor): string {
  const record = mask.hide(received);
  const body = record.what === 'message.delivered' ? shortValue(record.message.body) : '';
  return `${formatRecordLine(record, beginMs, false)}${body === '' ? '' : `  ${body}`}`;
}

function printEffect(record: TraceRecord): string {
  const gist = shortValue(recordData(record));
  return `${' '.repeat(14)}    ${recordVerb(record).padEnd(8)}${describeRecord(record)}${gist === '' ? '' : `  ${gist}`}`;
}
