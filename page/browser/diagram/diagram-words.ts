/** The names of lanes, the rows of waits, and the whole diagram as text for Mermaid. */

import { unescapeToken } from '../../../protocol/subjects.ts';
import { type DiagramArrow, type DiagramNote, mermaidLines } from '../../../replay/export/sequence-diagram.ts';
import type { ActorLane, DiagramRow, EventRow, NoteRow, WaitRow } from '../../snapshot/diagram-requests.ts';
import { narrowPage } from '../element-size.ts';
import { describeActor } from '../panel/actor-names.ts';
import { formatTime } from '../words.ts';
import { formatExactDuration } from './exact-time.ts';
import type { LaneLayout } from './lane-layout.ts';

/** Names an actor within its machine or pod. Many actors have an informer or an election, so these name their owner. */
export function nameOfLane({ address }: Pick<ActorLane, 'address'>): string {
  const [, owner, resource] =
    /^(.*)\.informer\.([^.]+)$/.exec(address) ?? /^(.*)\.leader-election$/.exec(address) ?? [];
  if (owner !== undefined) {
    const part = resource === undefined ? 'election' : `${unescapeToken(resource).split('.')[0]} informer`;
    return `${part} of ${nameOfLane({ address: owner })}`;
  }
  const { name } = describeActor(address);
  return name === address ? address.replace(/^[^.]+\.(?:master\.|(?:node|host)\.[^.]+\.(?:actor\.)?)?/, '') : name;
}

/** Names an actor with its pod, machine and host. */
export function describeLane(lane: ActorLane): string {
  const { pod, machine, host } = lane;
  return `${nameOfLane(lane)}${pod && ` in ${pod}`}${machine && ` on ${machine}`}${host && ` (host ${host})`}`;
}

/** Names an actor as the subject of a sentence. */
export function subjectOfLane(lane: ActorLane): string {
  const name = nameOfLane(lane);
  if (lane.pod !== '') return `${name} of ${lane.pod}`;
  return lane.address.includes('.node.') ? `${name} on ${lane.machine}` : name;
}

/** Returns what follows the actor in a row. A phone has no arrows, so it names a receiver other than the API server. */
export function predicateOf({ text, from, to }: EventRow, lanes: readonly ActorLane[]): string {
  const receiver = lanes[to]!;
  const isPlain = from === to || receiver.address.includes('.apiserver.') || text.includes(nameOfLane(receiver));
  return isPlain || !narrowPage.matches ? text : `${text} → ${subjectOfLane(receiver)}`;
}

/** Returns the sentence of a row that spans all lanes. */
export function sentenceOf(row: WaitRow | NoteRow): string {
  if (row.is !== 'wait') return row.text;
  const duration = formatExactDuration(row.forMs * 1000);
  return row.actor === undefined ? `${duration} later` : `${duration}: ${subjectOfLane(row.actor)} ${row.text}`;
}

/** Writes the rows and columns as they are shown. */
export function asMermaid(rows: readonly DiagramRow[], layout: LaneLayout): string {
  const { columns, columnOf } = layout;
  const steps = rows.flatMap((row): (DiagramArrow | DiagramNote)[] => {
    if (!('key' in row)) return [{ note: sentenceOf(row) }];
    const from = columnOf[row.from]!;
    const to = columnOf[row.to]!;
    const text = `${formatTime(row.atMs)} ${row.text}`;
    const kind = row.is === 'request' || row.is === 'reply' || row.is === 'lost' ? row.is : 'message';
    const states = row.states
      .map((state) => ({ note: state.text, lane: columnOf[state.lane]! }))
      .filter(({ lane }) => columns[lane]!.folded === undefined);
    return [from === to ? { note: text, lane: to } : { from, to, text, kind }, ...states];
  });
  const names = columns.map((column) => column.folded ?? describeLane(column.lanes[0]!));
  return mermaidLines({ lanes: names, steps }).join('');
}
