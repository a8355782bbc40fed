/** The failed requests of a trace, grouped by their causes, and the way of each. The result is plain data. */

import type { FailureKind } from '../../protocol/messages/traffic.ts';
import type { Cause } from '../../protocol/reasons/cause.ts';
import { formatElapsed } from '../../protocol/text/text-output.ts';
import { workloadOfPod } from '../../story/play/causes/wait-chain.ts';
import { type OutlinedTrace, outlineOf } from '../../trace/outline/trace-outline.ts';
import type { SequenceDiagram } from '../export/sequence-diagram.ts';
import { type NamedEvent, nameEvents } from './answers.ts';
import { quoteRequest } from './evidence/program-evidence.ts';
import { targetOf } from './explain/routes.ts';
import { describeFailure, explainTry } from './explain/tries.ts';
import type { OutsideEvent } from './facts/outside-events.ts';
import { RunFacts } from './facts/run-facts.ts';
import type { Try } from './facts/try-log.ts';
import { type ExplainedRequest, findIncidents, type RequestIncident } from './incidents.ts';
import { diagramOf, messagesOf, type RequestMessages, type WayStep, wayOf } from './request-way.ts';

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

/** One failed request. */
export interface FailedRequest extends Reasons {
  readonly number: number;
  readonly headline: string;
  readonly way: readonly WayStep[];
  /** If a user's program has served it: the request, and what was logged and called meanwhile. */
  readonly calls: readonly Cause[];
  readonly diagram: SequenceDiagram;
}

/** What a failed request is compared by. */
export interface FailedCall extends Pick<FailureGroup, 'client' | 'failure' | 'status'> {
  readonly sentMs: number;
  readonly endedMs: number;
}

/** Explains the failed requests of a run. */
export class FailedRequests {
  readonly facts: RunFacts;
  #incidents: readonly RequestIncident[] | undefined;
  #all: readonly FailedCall[] | undefined;
  #explained: readonly (ExplainedRequest & FailedCall & { readonly last: Try })[] | undefined;

  constructor(facts: RunFacts) {
    this.facts = facts;
  }

  get count(): number {
    return this.facts.tries.failed.length;
  }

  /** Returns the faults and changes after the set-up by their moments, in their order. */
  get moments(): (readonly OutsideEvent[])[] {
    const facts = this.facts;
    const named = facts.events.all.filter((event) => event.what !== '' && !facts.isSetUp(event));
    named.sort((a, b) => a.momentMs - b.momentMs);
    return [...Map.groupBy(named, ({ kind, momentMs }) => `${kind} ${momentMs}`).values()];
  }

  /** Returns the names of these moments. */
  get events(): NamedEvent[] {
    return this.moments.map(nameEvents);
  }

  /** Returns the incidents, the largest first. */
  incidents(): readonly RequestIncident[] {
    this.#incidents ??= findIncidents(this.facts, this.#explainAll(), this.events[0]?.atMs ?? 0);
    return this.#incidents;
  }

  /** Returns the groups, the largest first. */
  groups(): FailureGroup[] {
    // What fails during the set-up must not stand for what a fault does later.
    const firstEventMs = this.events[0]?.atMs ?? 0;
    const found = Map.groupBy(this.#explainAll(), ({ client, target, failure, status, endedMs, explanation }) => {
      const { links, cause } = explanation;
      const codes = links.filter(({ role }) => !role).map(({ code }) => code);
      return [client, target, failure, status, codes, cause?.kind, cause?.momentMs, endedMs < firstEventMs].join('\n');
    });
    return [...found.values()]
      .sort((a, b) => b.length - a.length)
      .map((all) => {
        const { client, target, failure, status, last } = all[0] as (typeof all)[number];
        const isMany = all.length > 1;
        const sentMs = all.map((one) => one.sentMs).sort((a, b) => a - b);
        const fromMs = sentMs[0] ?? 0;
        const toMs = sentMs.at(-1) ?? 0;
        const when = isMany
          ? `between ${formatElapsed(fromMs)} and ${formatElapsed(toMs)}`
          : `at ${formatElapsed(fromMs)}`;
        const counted = `${all.length.toLocaleString('en')} ${isMany ? 'requests' : 'request'}`;
        const headline = `${counted} from ${client} to ${target} ${describeFailure(last.note, isMany)} ${when}.`;
        const reasons = this.#reasonsOf(last, isMany ? 'The first' : 'It');
        const requests = all.map(({ number }) => number);
        return { client, target, failure, status, headline, fromMs, toMs, requests, ...reasons };
      });
  }

  #explainAll() {
    this.#explained ??= this.all.map((call, i) => {
      const last = this.facts.tries.failed[i]?.at(-1) as Try;
      const explanation = explainTry(this.facts, last, 'Requests');
      const isOfProgram = this.facts.processes.programs.has(last.client);
      return { ...call, last, number: i + 1, target: this.#targetOf(last), isOfProgram, explanation };
    });
    return this.#explained;
  }

  /** Returns the request with a number; undefined if there is none. */
  request(number: number): FailedRequest | undefined {
    const tries = this.facts.tries.failed[number - 1];
    const last = tries?.at(-1);
    if (tries === undefined || last === undefined) return undefined;
    const { line, tookMs = 0 } = last.note;
    const name = `${line || 'A connection'} from ${this.facts.nameOf(last.client)} to ${targetOf(this.facts, last)}`;
    const count = tries.length > 1 ? `, in the last of ${tries.length} tries` : '';
    const headline = `${name}, sent at ${formatElapsed(last.endedMs - tookMs)}, ${describeFailure(last.note)}${count}.`;
    const way = tries.flatMap((one) => wayOf(this.facts, one));
    const diagram = diagramOf(this.facts, tries, explainTry(this.facts, last, 'It'));
    return { number, headline, way, diagram, calls: quoteRequest(this.facts, last), ...this.#reasonsOf(last, 'It') };
  }

  /** Returns the messages of a request, or those of an incident's first and last request. Numbers count from 1. */
  messagesOf(kind: 'request' | 'incident', number: number): RequestMessages | undefined {
    const found = kind === 'request' ? this.request(number) : this.incidents()[number - 1];
    if (found === undefined) return undefined;
    const numbers = 'requests' in found ? [found.requests[0]!, found.requests.at(-1)!] : [number];
    const requests = numbers.map((one) => this.facts.tries.failed[one - 1]!);
    const marks = requests.flatMap((tries) => explainTry(this.facts, tries.at(-1)!, 'It').marks ?? []);
    return { title: found.headline, ...messagesOf(this.facts, requests.flat(), marks) };
  }

  /** Returns all of them in short, in their order. */
  get all(): readonly FailedCall[] {
    this.#all ??= this.facts.tries.failed.map((tries) => {
      const last = tries.at(-1) as Try;
      const { failure = 'timeout', status = 0, tookMs = 0 } = last.note;
      return { client: this.#clientOf(last), failure, status, sentMs: last.endedMs - tookMs, endedMs: last.endedMs };
    });
    return this.#all;
  }

  /** Returns whether the run has had a flow of traffic or a workload with this name. */
  hasClient(name: string): boolean {
    const { events, processes } = this.facts;
    return [...events.flows.keys(), ...processes.workloads.keys()].some(
      (client) => this.#clientOf({ client }) === name,
    );
  }

  #reasonsOf(tried: Try, subject: string): Reasons {
    const { links, cause, suspect } = explainTry(this.facts, tried, subject);
    const isNamed = (event: OutsideEvent | undefined) => (event?.what ? nameEvents([event]) : undefined);
    return {
      sentences: [...new Set(links.map(({ text }) => text))],
      cause: isNamed(cause),
      suspect: cause ? undefined : isNamed(suspect),
    };
  }

  #clientOf({ client }: Pick<Try, 'client'>): string {
    const pod = this.facts.podNameOf(client);
    return pod === undefined ? this.facts.nameOf(client) : workloadOfPod(pod);
  }

  #targetOf(tried: Try): string {
    const target = targetOf(this.facts, tried);
    return target === tried.note.host ? target : workloadOfPod(target);
  }
}

/** Reads a trace once. Times count from `beginMs`, in ms since the Unix epoch. */
export function readFailedRequests(trace: OutlinedTrace, beginMs: number, outline = outlineOf(trace)): FailedRequests {
  const facts = new RunFacts(trace.header, beginMs, outline);
  for (const record of trace.records()) facts.handleRecord(record);
  return new FailedRequests(facts.finish());
}
