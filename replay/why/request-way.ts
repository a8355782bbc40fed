/** The way of a failed request: hop by hop, and as a diagram with what has led to the failure. */

import { formatDuration } from '../../protocol/flags.ts';
import { messageId } from '../../protocol/message.ts';
import { nodeOf } from '../../protocol/subjects.ts';
import { formatElapsed } from '../../protocol/text/text-output.ts';
import { decodeDrop } from '../../protocol/trace/drop-reasons.ts';
import { type DiagramArrow, pastedArrowsMax, type SequenceDiagram } from '../export/sequence-diagram.ts';
import type { DiagramEvent, Explanation } from './explain/explanation.ts';
import { nameOf } from './explain/phrases.ts';
import { describeFailure } from './explain/tries.ts';
import type { RunFacts } from './facts/run-facts.ts';
import type { Hop, Try } from './facts/try-log.ts';

/** A line in the way of a request: a hop, or the end of a try. */
export interface WayStep {
  readonly atMs: number;
  /** 0 for the request itself, 1 for a call that its server has made for it, and so on. */
  readonly depth: number;
  readonly from: string;
  /** Empty for the end of a try. */
  readonly to: string;
  readonly what: string;
  readonly isLost: boolean;
  /** The ID of its message, as it is recorded; empty for the end of a try. */
  readonly id: string;
}

/** Returns the hops of a try, and of the calls that were made for it. */
export function wayOf(facts: RunFacts, { client, hops, inner, endedMs, note }: Try, depth = 0): WayStep[] {
  const steps = hops.map((hop) => {
    const what = `${describeHop(hop, note.line)}${describeFate(hop)}`;
    const from = laneOf(facts, hop.from);
    const to = laneOf(facts, hop.to);
    return { atMs: hop.atMs, depth, from, to, what, isLost: hop.lost !== undefined, id: messageId(hop) };
  });
  const from = laneOf(facts, client);
  const end = { atMs: endedMs, depth, from, to: '', what: describeEnd(note), isLost: false, id: '' };
  // A server answers at the very moment at which its own call fails, so that failure comes first.
  const rankOf = (step: WayStep) => (step.depth > depth && step.atMs === inner?.endedMs ? 0 : 1);
  return [
    // A pod's pause container and its app container have one name.
    ...steps.filter(({ from, to, isLost }) => from !== to || isLost),
    ...(inner === undefined ? [] : wayOf(facts, inner, depth + 1)),
    end,
  ].sort((a, b) => a.atMs - b.atMs || rankOf(a) - rankOf(b));
}

/** The recorded messages of failed requests and of what has led to them, and notes on what is not a message. */
export interface RequestMessages {
  readonly title: string;
  readonly ids: readonly string[];
  readonly notes: readonly { readonly atMs: number; readonly text: string }[];
}

/** Returns the messages of some tries, and those that their explanations name. */
export function messagesOf(
  facts: RunFacts,
  tries: readonly Try[],
  marks: readonly DiagramEvent[],
): Omit<RequestMessages, 'title'> {
  const withInner = (tried: Try): Try[] => [tried, ...(tried.inner === undefined ? [] : withInner(tried.inner))];
  const all = tries.flatMap(withInner);
  const ends = all
    .filter(({ note }) => note.failure !== undefined)
    .map(({ client, endedMs, note }) => ({
      atMs: endedMs,
      text: `${laneOf(facts, client)}: the request ${describeEnd(note)}`,
    }));
  const named = marks
    .filter(({ id, atMs }) => id === undefined && atMs >= 0)
    .map(({ atMs, lane, text }) => ({ atMs, text: lane === '' ? text : `${lane}: ${text}` }));
  return {
    ids: [...all.flatMap(({ hops }) => hops.map(messageId)), ...marks.flatMap(({ id }) => id ?? [])],
    notes: [...new Map([...named, ...ends].map((note) => [`${note.atMs} ${note.text}`, note])).values()],
  };
}

/** A step of a diagram. A lane of '' stands for all. */
type Step = DiagramEvent & Partial<Pick<DiagramArrow, 'kind'>>;

/** Draws the tries of a request, without the hops between its ends, and what the explanation of the last one names. */
export function diagramOf(facts: RunFacts, tries: readonly Try[], { marks = [], cause }: Explanation): SequenceDiagram {
  const named = [...new Map(marks.map((mark) => [`${mark.atMs} ${mark.text}`, mark])).values()];
  const fault = cause?.kind === 'fault' ? [{ atMs: cause.atMs, lane: '', text: cause.what }] : [];
  const own = tries.map((tried) => stepsOf(facts, tried));
  const arrowsIn = (steps: readonly Step[]) => steps.filter(({ to }) => to !== undefined).length;
  const isLong = own.length > 2 && arrowsIn([...named, ...own.flat()]) > pastedArrowsMax;
  const skipped = { atMs: own[1]?.[0]?.atMs ?? 0, lane: '', text: `${own.length - 2} more tries fail` };
  const shown: Step[] = isLong ? [...(own[0] ?? []), skipped, ...(own.at(-1) ?? [])] : own.flat();
  const lanes = [...new Set([...shown, ...named].flatMap(({ lane, to = '' }) => [lane, to]))].filter(Boolean);
  const steps = [...fault, ...named, ...shown]
    .sort((a, b) => a.atMs - b.atMs)
    .map(({ atMs, lane, to, text, kind = 'message' }: Step) => {
      const timed = atMs < 0 ? text : `${formatElapsed(atMs)} ${text}`;
      if (to !== undefined) return { from: lanes.indexOf(lane), to: lanes.indexOf(to), text: timed, kind };
      return { note: timed, ...(lane !== '' && { lane: lanes.indexOf(lane) }) };
    });
  return { lanes, steps };
}

function stepsOf(facts: RunFacts, { client, hops, inner, endedMs, note }: Try): Step[] {
  const lane = laneOf(facts, client);
  const first = hops[0];
  const last = hops.at(-1);
  const furthest = hops.findLast(({ isToServer }) => isToServer);
  const waited = note.failure === 'timeout' && first ? ` after ${formatDuration(roundMs(endedMs - first.atMs))}` : '';
  const end = note.failure === undefined ? [] : [{ atMs: endedMs, lane, text: describeEnd(note, waited) }];
  if (first === undefined || last === undefined || furthest === undefined) return end;
  const pod = facts.objects.podAt(furthest.ip, furthest.atMs);
  const to = facts.podNameOf(furthest.to) ?? (pod && nameOf(pod)) ?? nodeOf(furthest.to) ?? laneOf(facts, furthest.to);
  const line = furthest.kind === 'lookup' ? `DNS query for ${note.host}` : note.line || `connect to ${note.host}`;
  const isLost = (hop: Hop) => hop.lost !== undefined && hop.arrivedMs === undefined;
  const arrow = (hop: Hop, text: string, kind: DiagramArrow['kind']) =>
    isLost(hop) ? ({ text: `${text} (${describeLoss(hop)})`, kind: 'lost' } as const) : { text, kind };
  const isAnswered = !last.isToServer && (last.kind !== 'accepted' || isLost(last));
  return [
    { atMs: first.atMs, lane, to, ...arrow(furthest, line, 'request') },
    ...(inner === undefined ? [] : stepsOf(facts, inner)),
    ...(isAnswered ? [{ atMs: last.atMs, lane: to, to: lane, ...arrow(last, describeHop(last, ''), 'reply') }] : []),
    ...(isAnswered && !isLost(last) && note.isLast !== false ? [] : end),
  ];
}

function roundMs(ms: number): number {
  return ms < 500 ? Math.round(ms) : Math.round(ms / 100) * 100;
}

function laneOf(facts: RunFacts, address: string): string {
  return facts.nameOf(address).replace(/^the /, '');
}

function describeEnd(note: Try['note'], waited = ''): string {
  return `${describeFailure(note)}${waited}${note.isLast === false ? ', and is retried' : ''}`;
}

function describeLoss({ lost = '' }: Hop): string {
  return `lost: ${decodeDrop(lost).code === 'gone' ? 'nothing runs there' : lost}`;
}

function describeFate(hop: Hop): string {
  const { lost, arrivedMs } = hop;
  if (lost === undefined) return arrivedMs === undefined ? ', still under way' : '';
  const again = arrivedMs === undefined ? '' : `; retransmitted, and arrived at ${formatElapsed(arrivedMs)}`;
  return `, ${describeLoss(hop)}${again}`;
}

function describeHop({ kind, detail, ip, port }: Hop, line: string | undefined): string {
  const words: Record<Hop['kind'], string> = {
    open: `SYN to ${ip}:${port}`,
    accepted: 'SYN-ACK',
    request: line || 'request',
    response: `HTTP ${detail}`,
    reset: detail === 'refused' ? 'reset' : 'ICMP unreachable',
    data: 'data',
    datagram: 'datagram',
    lookup: 'DNS query',
    answer: `DNS answer ${detail}`.trim(),
  };
  return words[kind];
}
