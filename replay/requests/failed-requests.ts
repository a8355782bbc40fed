/** The failed requests of a trace, grouped by their causes, and the way of each. The result is plain data. */

import { workloadOfPod } from '../../lab/story/play/causes/wait-chain.ts';
import { getOrCreate } from '../../protocol/memoize.ts';
import { messageId } from '../../protocol/message.ts';
import type { FailureKind } from '../../protocol/messages/traffic.ts';
import { formatElapsed } from '../../protocol/text/text-output.ts';
import type { TraceRecords } from '../../trace/trace-range.ts';
import { describeFailure, explainTry, targetOf } from './explain-try.ts';
import type { Explanation } from './explanation.ts';
import type { OutsideEvent } from './outside-events.ts';
import { RunFacts } from './run-facts.ts';
import type { Hop, Try } from './try-log.ts';

/** A fault or change. Times are ms since the beginning of the run. */
export interface NamedEvent {
  readonly kind: OutsideEvent['kind'];
  readonly what: string;
  /** When the moment that it belongs to began: the `--at` of a what-if without it. */
  readonly atMs: number;
}

/** Why requests have failed. */
export interface Reasons {
  readonly sentences: readonly string[];
  /** The fault or change from which the trace shows an unbroken chain to the failure. */
  readonly cause: NamedEvent | undefined;
  /** Without a cause: the last one whose consequences reached the place of the failure. */
  readonly suspect: NamedEvent | undefined;
}

/** Requests of one client that have failed in the same way, for the same cause. The reasons are those of the first. */
export interface FailureGroup extends Reasons {
  /** A flow of traffic, or a workload. */
  readonly client: string;
  readonly target: string;
  readonly failure: FailureKind;
  readonly status: number;
  readonly headline: string;
  /** When the first and the last of them were sent. */
  readonly fromMs: number;
  readonly toMs: number;
  /** Their numbers. The failed requests of a trace are numbered from 1, in the order of their ends. */
  readonly requests: readonly number[];
}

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

/** One failed request. */
export interface FailedRequest extends Reasons {
  readonly number: number;
  readonly headline: string;
  readonly way: readonly WayStep[];
}

/** Reads a trace once, and explains its failed requests. */
export class FailedRequests {
  readonly #facts: RunFacts;

  /** Times count from `beginMs`, in ms since the Unix epoch. */
  constructor(trace: Pick<TraceRecords, 'header' | 'records'>, beginMs: number) {
    this.#facts = new RunFacts(trace, beginMs);
  }

  get count(): number {
    return this.#facts.tries.failed.length;
  }

  /** Returns the moments of the faults and changes after the set-up, in their order. */
  get events(): NamedEvent[] {
    const facts = this.#facts;
    const named = facts.events.all.filter((event) => event.what !== '' && !facts.isSetUp(event));
    return [...new Map(named.toReversed().map((event) => [event.momentMs, nameEvent(event)])).values()].sort(
      (a, b) => a.atMs - b.atMs,
    );
  }

  /** Returns the groups, the largest first. */
  groups(): FailureGroup[] {
    const found = new Map<
      string,
      { first: Try; explanation: Explanation; isAlike: boolean; requests: number[]; fromMs: number; toMs: number }
    >();
    for (const [index, tries] of this.#facts.tries.failed.entries()) {
      const last = tries.at(-1) as Try;
      const explanation = explainTry(this.#facts, last, 'They');
      const { kind, cause, suspect } = explanation;
      const { failure, status, tookMs = 0 } = last.note;
      const key = [
        this.#clientOf(last),
        this.#targetOf(last),
        failure,
        status,
        kind,
        cause?.momentMs,
        suspect?.momentMs,
      ].join('\n');
      const sentMs = last.endedMs - tookMs;
      const group = getOrCreate(found, key, () => ({
        first: last,
        explanation,
        isAlike: true,
        requests: [],
        fromMs: sentMs,
        toMs: sentMs,
      }));
      group.requests.push(index + 1);
      group.isAlike &&= explanation.sentences[0] === group.explanation.sentences[0];
      [group.fromMs, group.toMs] = [Math.min(group.fromMs, sentMs), Math.max(group.toMs, sentMs)];
    }
    return [...found.values()]
      .sort((a, b) => b.requests.length - a.requests.length)
      .map(({ first, isAlike, requests, fromMs, toMs }) => {
        const [client, target, isMany] = [this.#clientOf(first), this.#targetOf(first), requests.length > 1];
        const { failure = 'timeout', status = 0 } = first.note;
        const when = isMany
          ? `between ${formatElapsed(fromMs)} and ${formatElapsed(toMs)}`
          : `at ${formatElapsed(fromMs)}`;
        const counted = `${requests.length.toLocaleString('en')} ${isMany ? 'requests' : 'request'}`;
        const headline = `${counted} from ${client} to ${target} ${describeFailure(first.note, isMany)} ${when}.`;
        const reasons = this.#reasonsOf(first, isMany ? (isAlike ? 'They' : 'The first') : 'It');
        return { client, target, failure, status, headline, fromMs, toMs, requests, ...reasons };
      });
  }

  /** Returns the request with a number; undefined if there is none. */
  request(number: number): FailedRequest | undefined {
    const tries = this.#facts.tries.failed[number - 1];
    const last = tries?.at(-1);
    if (tries === undefined || last === undefined) return undefined;
    const { line, tookMs = 0 } = last.note;
    const name = `${line || 'A connection'} from ${this.#facts.nameOf(last.client)} to ${targetOf(this.#facts, last)}`;
    const count = tries.length > 1 ? `, in the last of ${tries.length} tries` : '';
    const headline = `${name}, sent at ${formatElapsed(last.endedMs - tookMs)}, ${describeFailure(last.note)}${count}.`;
    const way = tries.flatMap((one) => this.#wayOf(one, 0).sort((a, b) => a.atMs - b.atMs));
    return { number, headline, way, ...this.#reasonsOf(last, 'It') };
  }

  /** Returns how many requests of a client that were sent in a period have failed by a time. */
  countFailed(client: string, fromMs: number, toMs: number, byMs: number): number {
    return this.#facts.tries.failed.filter((tries) => {
      const last = tries.at(-1) as Try;
      const sentMs = last.endedMs - (last.note.tookMs ?? 0);
      return sentMs >= fromMs - 1 && sentMs <= toMs + 1 && last.endedMs <= byMs + 1 && this.#clientOf(last) === client;
    }).length;
  }

  /** Returns when the last request of a group that was sent by a time has ended, and how many there are. */
  partOf({ requests }: FailureGroup, toMs: number): { readonly count: number; readonly endedMs: number } {
    const ends = requests
      .map((number) => this.#facts.tries.failed[number - 1]?.at(-1) as Try)
      .filter(({ endedMs, note }) => endedMs - (note.tookMs ?? 0) <= toMs + 1);
    return { count: ends.length, endedMs: ends.at(-1)?.endedMs ?? toMs };
  }

  #reasonsOf(tried: Try, subject: string): Reasons {
    const { sentences, cause, suspect } = explainTry(this.#facts, tried, subject);
    const isNamed = (event: OutsideEvent | undefined) => (event?.what ? nameEvent(event) : undefined);
    return { sentences, cause: isNamed(cause), suspect: isNamed(suspect) };
  }

  #clientOf({ client }: Try): string {
    const pod = this.#facts.podNameOf(client);
    return pod === undefined ? this.#facts.nameOf(client) : workloadOfPod(pod);
  }

  #targetOf(tried: Try): string {
    const target = targetOf(this.#facts, tried);
    return target === tried.note.host ? target : workloadOfPod(target);
  }

  #wayOf(tried: Try, depth: number): WayStep[] {
    const { client, hops, inner, endedMs, note } = tried;
    const nameOf = (address: string) => this.#facts.nameOf(address).replace(/^the /, '');
    const steps = hops
      .map((hop) => {
        const { atMs, from, to, lost, arrivedMs } = hop;
        const fate =
          lost === undefined
            ? arrivedMs === undefined
              ? ', still under way'
              : ''
            : `, lost: ${lost.replace(/^nothing lives at .*/, 'its way is broken')}`;
        const again =
          lost !== undefined && arrivedMs !== undefined
            ? `; sent again, and arrived at ${formatElapsed(arrivedMs)}`
            : '';
        const what = `${describeHop(hop, note.line)}${fate}${again}`;
        return {
          atMs,
          depth,
          from: nameOf(from),
          to: nameOf(to),
          what,
          isLost: lost !== undefined,
          id: messageId(hop),
        };
      })
      // A pod's pause container and its app container have one name.
      .filter(({ from, to, isLost }) => from !== to || isLost);
    const what = `${describeFailure(note)}${note.isLast === false ? ', and tries again' : ''}`;
    const end = { atMs: endedMs, depth, from: nameOf(client), to: '', what, isLost: false, id: '' };
    return [...steps, ...(inner === undefined ? [] : this.#wayOf(inner, depth + 1)), end];
  }
}

function nameEvent({ kind, what, momentMs }: OutsideEvent): NamedEvent {
  return { kind, what, atMs: momentMs };
}

function describeHop({ kind, detail, ip }: Hop, line: string | undefined): string {
  const words: Record<Hop['kind'], string> = {
    open: `SYN to ${ip}`,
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
