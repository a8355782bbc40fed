/** Prints an actor as it was at a position in a trace: its state, timers, mailbox and data. */

import { inspect } from 'node:util';
import type { EnteredStage } from '../../../engine/activity-log.ts';
import type { IsolatedActor } from '../../../engine/isolated-actor/isolated-actor.ts';
import { describeState } from '../../../engine/statechart/state-name.ts';
import { mailboxOf } from '../../../replay/walk/mailbox.ts';
import type { ReplayedActor } from '../../../replay/walk/replayed-actor.ts';
import { explainUnknownState } from '../../../replay/walk/unknown-state.ts';
import { WalkError } from '../../../replay/walk/walk-error.ts';
import { describeRecord, formatRecordTime } from '../record-line.ts';
import type { MaskedCursor } from './masked-cursor.ts';
import { printReceived } from './print-step.ts';

/** The most messages of a mailbox that are printed. */
const mailMax = 20;
/** The most syncs or requests that are printed. */
const activitiesMax = 20;

/** Returns lines about an actor with the first level of its data, or only the data at a path such as `queue.active`. */
export function printActor(cursor: MaskedCursor, address: string, path = ''): string[] {
  const actor = cursor.actor(address);
  const isolated = actor.at(cursor.position);
  if (isolated === undefined) {
    const absent = new WalkError(`${address} is not running at this time`, 'actors lists the running ones');
    throw explainUnknownState(cursor, address) ?? absent;
  }
  const data = cursor.mask.hideState(isolated.state);
  if (path !== '') return dataLines(dataAt(data, path), 4);
  const { definition, machine } = isolated;
  const lines = [
    `${address}  ${definition.kind}${machine === '' ? '' : ` on ${machine}`}`,
    `state    ${describeState(isolated.chart.value(isolated)) || '-'}`,
    `since    ${describeSince(cursor, actor)}`,
    ...activityLines(cursor, actor),
    ...timerLines(isolated, cursor.nowMs + actor.aheadMs),
    ...mailboxLines(cursor, address),
    ...withHeading('data', dataLines(data, 1)),
  ];
  if (actor.difference !== undefined) {
    lines.push(
      'This version does not reproduce everything that was recorded, so this state is a guess. troupe trace replay shows what differs.',
    );
  }
  return lines;
}

/** Returns the event that led to the present state, if it is near; `why` finds earlier ones. */
function describeSince(cursor: MaskedCursor, { changedAt, from }: ReplayedActor): string {
  const { records, beginMs } = cursor;
  const cause = changedAt === undefined ? undefined : records.at(changedAt);
  if (cause !== undefined) return printReceived(cause, cursor).trimStart();
  const start = from === 0 ? undefined : records.at(from);
  return start === undefined ? 'this trace began, or longer' : `before ${formatRecordTime(start, beginMs).trimStart()}`;
}

/** Names its syncs or requests, each with the stage that it waits at. */
function activityLines({ beginMs }: MaskedCursor, { activities }: ReplayedActor): string[] {
  const lines = activities.current.map(({ about, stages, isOlder }) => {
    const { stage, atMs } = stages.at(-1) as EnteredStage;
    const time = formatRecordTime({ clockMs: beginMs + atMs }, beginMs).trimStart();
    return `${about}: ${stage} since ${isOlder && stages.length === 1 ? 'before ' : ''}${time}`;
  });
  const shown =
    lines.length > activitiesMax
      ? [...lines.slice(0, activitiesMax), `and ${lines.length - activitiesMax} more`]
      : lines;
  return shown.length === 0 ? [] : withHeading('works on', shown);
}

function timerLines({ timers }: IsolatedActor, nowMs: number): string[] {
  const lines = [...timers].map(([name, { dueMs }]) => `${name} in ${((dueMs - nowMs) / 1000).toFixed(6)}s`);
  return withHeading('timers', lines);
}

function mailboxLines(cursor: MaskedCursor, address: string): string[] {
  const mail = mailboxOf(cursor, address);
  const lines = mail.slice(0, mailMax).map((record) => {
    return `${describeRecord(record)}, here in ${((record.clockMs - cursor.nowMs) / 1000).toFixed(6)}s`;
  });
  return withHeading('mailbox', mail.length > mailMax ? [...lines, `and ${mail.length - mailMax} more`] : lines);
}

function withHeading(head: string, lines: readonly string[]): string[] {
  return (lines.length === 0 ? ['-'] : lines).map((line, i) => `${(i === 0 ? head : '').padEnd(8)} ${line}`);
}

function dataLines(value: unknown, depth: number): string[] {
  const options = { depth, maxArrayLength: depth * 10, maxStringLength: depth * 80, breakLength: 110, compact: 3 };
  return inspect(value, options).split('\n');
}

/** Returns the value at a path in an actor's data, through objects, lists, and maps by their keys. @throws WalkError */
function dataAt(data: unknown, path: string): unknown {
  let value = data;
  const tokens = path.split('.');
  for (const [i, token] of tokens.entries()) {
    // Keys can contain dots, so the rest of the path is tried as one key first.
    const rest = tokens.slice(i).join('.');
    if (value instanceof Map && value.has(rest)) return value.get(rest);
    const below = value instanceof Map ? value.get(token) : (value as Record<string, unknown> | undefined)?.[token];
    if (below === undefined) {
      const keys = value instanceof Map ? [...value.keys()] : Object.keys((value as object | undefined) ?? {});
      const where = i === 0 ? 'its data' : tokens.slice(0, i).join('.');
      throw new WalkError(
        `there is no "${token}" in ${where}`,
        `there is ${keys.slice(0, 20).join(', ') || 'nothing'}`,
      );
    }
    value = below;
  }
  return value;
}
