/** Diagrams of made-up records: what is under way, lost, forwarded, forgotten, or too much. */

import { expect, test } from 'vitest';
import { dropReasons } from '../../protocol/trace/drop-reasons.ts';
import type { TraceRecord } from '../../protocol/trace/records.ts';
import { RunSession } from '../session/run-session.ts';
import type { DiagramRequest, ShownDiagram } from '../snapshot/diagram-requests.ts';
import type { ServerMessage } from '../snapshot/page-messages.ts';
import { LiveDiagrams } from './live-diagrams.ts';
import { keptMax } from './subject-events.ts';

function record(what: string, seq: number, atMs: number, { to = 'b', type = 'ping', why = '' } = {}): TraceRecord {
  const message = { type, body: { password: 'hunter2' }, from: 'a', to, seq, role: 0, causeFrom: '', sentAt: atMs };
  return { what: `message.${what}`, message, receiver: to, why, atMs, clockMs: atMs, host: '' } as TraceRecord;
}

function draw(live: LiveDiagrams, request: Partial<DiagramRequest> = {}): ShownDiagram {
  return Object(live.diagrams.answer({ do: 'diagram', subject: 'ping', detail: 'all', ...request })).diagram;
}

function linesOf({ rows, lanes }: ShownDiagram): string[] {
  return rows.map((row) => ('key' in row ? `${row.is} ${lanes[row.from]!.address}>${lanes[row.to]!.address}` : row.is));
}

test('a message counts as lost only while its arrival is overdue', () => {
  const live = new LiveDiagrams(0);
  live.add([record('sent', 1, 0)]);
  expect(linesOf(draw(live))).toEqual([]);
  live.add([record('sent', 2, 3_000)]);
  expect(linesOf(draw(live, { subject: 'lost' }))).toEqual(['lost a>b']);
  live.add([record('delivered', 1, 3_001)]);
  expect(linesOf(draw(live))).toEqual(['message a>b']);
  expect(linesOf(draw(live, { subject: 'lost' }))).toEqual([]);
});

test.each([
  [dropReasons.fault, ['lost a>b']],
  [dropReasons.machineOff, ['lost a>b']],
  ['nobody waits for this answer', []],
])('the lost messages, if one is dropped because %s', (why, lines) => {
  const live = new LiveDiagrams(0);
  live.add([record('sent', 1, 0), record('dropped', 1, 1, { why })]);
  expect(linesOf(draw(live, { subject: 'lost' }))).toEqual(lines);
});

test('a forwarded message starts at the actor that forwards it', () => {
  const live = new LiveDiagrams(0);
  live.add(['b', 'c'].flatMap((to) => [record('sent', 1, 0, { to }), record('delivered', 1, 0, { to })]));
  expect(linesOf(draw(live))).toEqual(['message a>b', 'message b>c']);
});

// If the first diagram were final, a slow request would seem to get no answer.
test('a followed request gets an answer that comes after its first diagram', () => {
  const packet = (from: string, to: string, atMs: number, payload: object) => {
    const body = { flow: 'a/1', exchange: 1, payload };
    const message = { type: 'packet.forward', body, from, to, seq: 1, role: 0, causeFrom: '', sentAt: atMs };
    return ['message.sent', 'message.delivered'].map(
      (what) => ({ what, message, receiver: to, atMs, clockMs: atMs, host: '' }) as TraceRecord,
    );
  };
  const live = new LiveDiagrams(0);
  const subject = 'episode/0 a request to http://web';
  live.add(packet('a', 'b', 0, { kind: 'request', method: 'GET', host: 'web', path: '/' }));
  expect(draw(live, { subject }).caveats).toEqual(['No answer was recorded.']);
  live.add(packet('b', 'a', 500, { kind: 'response', status: 200 }));
  const answered = draw(live, { subject });
  expect(linesOf(answered)).toEqual(['message a>b', 'message b>a']);
  expect(answered.caveats).toEqual([]);
});

test('a diagram says that older records are forgotten', () => {
  const live = new LiveDiagrams(0, undefined, 2);
  live.add([1, 2, 3].map((seq) => record('delivered', seq, seq)));
  expect(linesOf(draw(live))).toEqual(['note', 'message a>b', 'message a>b']);
});

test('too many repeats hide nothing that follows them, and the diagram can be continued', () => {
  const live = new LiveDiagrams(0);
  const count = keptMax + 3;
  live.add(Array.from({ length: count }, (_, i) => record('delivered', i + 1, i / 1000)));
  live.add([record('delivered', count + 1, 100, { to: 'c' })]);
  const overview = draw(live, { detail: 'overview' });
  expect([linesOf(overview), overview.hidden]).toEqual([['message a>b', 'message a>c'], count - 1]);
  const { rows, cutAtMs } = draw(live);
  expect(rows.length + draw(live, { fromMs: cutAtMs }).rows.length).toBe(count + 1);
});

test('a quick answer says how far it has read, and the next one goes on from there', () => {
  const live = new LiveDiagrams(0);
  const steps = Array(50_000).fill({ what: 'actor.stepped', address: 'x', state: 'idle', clockMs: 5 });
  live.add([record('delivered', 1, 0), ...steps, record('delivered', 2, 10)]);
  const answers = [draw(live, { isQuick: true }), draw(live, { isQuick: true })];
  expect(answers.map(({ rows, readUntilMs }) => [rows.length, readUntilMs])).toEqual([
    [1, 5],
    [2, undefined],
  ]);
});

test.each([true, false])('a page gets bodies unless it is read-only: %s', async (isReadOnly) => {
  const live = new LiveDiagrams(0);
  live.add([record('delivered', 1, 0)]);
  const run = { name: '', seed: 1, version: '', epochMs: 0, source: 'live', command: '' } as const;
  const session = new RunSession({
    run,
    isReadOnly,
    answer: async (asked) => live.diagrams.answer(asked as DiagramRequest),
  });
  const request = { do: 'diagram', subject: 'ping', row: 'a#1' };
  const answer = await new Promise<ServerMessage>((send) =>
    session.handle({ send, isBehind: false }, { do: 'request', id: 1, request }),
  );
  expect(answer).toMatchObject({ answer: { details: { name: 'ping' } } });
  expect(JSON.stringify(answer).includes('hunter2')).toBe(!isReadOnly);
});
