/** What an actor of a file worked on at a moment, from the table of stages. */

import type { LoggedActivity } from '../../../engine/activity-log.ts';
import type { EventIndex } from '../../exported/record-tables.ts';
import type { ColumnOf, RecordTable } from './packed-table.ts';

/** How many of those that went on, and of those that had ended, are returned. */
const eachMax = 30;

/** The tables of a file. */
export interface RecordTables {
  readonly events: RecordTable<ColumnOf<'events'>>;
  readonly arrivals: RecordTable<ColumnOf<'arrivals'>>;
  readonly transitions: RecordTable<ColumnOf<'transitions'>>;
  readonly stages: RecordTable<ColumnOf<'stages'>>;
}

/** Returns the oldest ones that went on, and the last ones that had ended. `actor` is a number in the index. */
export function activitiesBefore(
  { times, columns }: RecordTables['stages'],
  { types, topics }: EventIndex,
  actor: number,
  atMs: number,
): LoggedActivity[] {
  const current = new Map<number, LoggedActivity>();
  const ended: LoggedActivity[] = [];
  for (let i = 0; i < times.length; i++) {
    const ms = times[i]! / 1000;
    if (ms > atMs) break;
    if (columns.actor[i] !== actor) continue;
    const number = columns.activity[i]!;
    const stage = columns.stage[i]!;
    const known = current.get(number);
    if (stage < 0) {
      current.delete(number);
      if (known !== undefined) ended.push({ ...known, endedMs: ms });
      continue;
    }
    const isOlder = columns.isOlder[i] === 1;
    const { about, table, stages } = known ?? {
      about: topics[columns.about[i]!] ?? '',
      table: types[columns.table[i]!] ?? '',
      stages: [],
    };
    const entered = { stage: types[stage] ?? '', atMs: ms };
    current.set(number, { about, table, stages: [...stages, entered], ...(isOlder && { isOlder }) });
  }
  return [...[...current.values()].slice(0, eachMax), ...ended.slice(-eachMax).reverse()];
}
