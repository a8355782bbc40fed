/** Sorts the links of explanations into the three parts of an answer. The result is plain data. */

import { sentencesOf } from '../../protocol/reasons/answer-lines.ts';
import type { Cause, CauseChain } from '../../protocol/reasons/cause.ts';
import { formatElapsed } from '../../protocol/text/text-output.ts';
import type { RunQuestion } from '../../story/outcome.ts';
import { type CauseLink, type Explanation, gistOf, inRole, witnessed } from './explain/explanation.ts';
import { at } from './explain/phrases.ts';
import { follow } from './explain/tries.ts';
import { explainWorkloadWait } from './explain/workloads.ts';
import type { VersionList } from './facts/object-versions.ts';
import { joinEventNames, type OutsideEvent } from './facts/outside-events.ts';
import type { RunFacts } from './facts/run-facts.ts';

/** A fault or change. Times are ms since the beginning of the run. */
export interface NamedEvent {
  readonly kind: OutsideEvent['kind'];
  readonly what: string;
  /** When the moment that it belongs to began: the `--at` of a what-if without it. */
  readonly atMs: number;
}

/** A sentence of an answer, with the fault or change that it names. */
export interface NamedCause extends Cause {
  readonly event?: NamedEvent;
}

export interface WhyAnswer extends CauseChain<NamedCause> {
  /** The object or the slow requests that it is about. */
  readonly question?: RunQuestion;
}

/** The most faults and changes of one moment or kind that are named, such as the evictions of a drain. */
const alikeEventsMax = 3;

/** Names some events as one, at the time of the first. */
export function nameEvents(events: readonly OutsideEvent[]): NamedEvent {
  const { kind, momentMs } = events[0] as OutsideEvent;
  return { kind, what: joinEventNames(events.map(({ what }) => what)), atMs: momentMs };
}

/** Makes one answer of several explanations of what was so by a time. Each adds only the events and the kinds of links that are new. */
export function answerOf(headline: string, all: readonly Explanation[], atMs = Infinity): WhyAnswer {
  const explanations = all.map((one) => witnessed(one, { atMs }));
  const trigger: CauseLink[] = [];
  const mechanism: CauseLink[] = [];
  const lasted: CauseLink[] = [];
  /** The events that are left out, by the link that stands for them. */
  const unnamed = new Map<CauseLink, Set<string>>();
  const add = (part: CauseLink[], isMeant: (link: CauseLink) => boolean) => {
    for (const { links } of explanations) {
      const codes = new Set(part.map(({ code }) => code));
      // One way through the calls is enough.
      if (part === mechanism && part.length > 0) codes.add('call');
      for (const link of links.filter(isMeant)) {
        const { event, code, text } = link;
        const told = [...trigger, ...mechanism, ...lasted];
        const alike = told.filter(
          (one) => gistOf(one) === gistOf(link) || (event && one.event?.momentMs === event.momentMs),
        );
        const isNew = event
          ? alike.length < alikeEventsMax
          : !codes.has(code) && (alike.length === 0 || code === 'call');
        if (told.some((one) => one.text === text || (event && one.event === event))) continue;
        const last = alike.findLast((one) => one.event && part.includes(one));
        if (isNew) part.push(link);
        else if (event && last) unnamed.getOrInsertComputed(last, () => new Set<string>()).add(text);
      }
    }
  };
  add(trigger, ({ role, event }) => !role && event !== undefined);
  add(mechanism, ({ role, event }) => !role && event === undefined);
  if (mechanism.length === 0) add(mechanism, ({ role }) => role === 'detail');
  add(lasted, ({ role }) => role === 'lasted');
  trigger.sort((a, b) => (a.event?.atMs ?? 0) - (b.event?.atMs ?? 0));
  const named = (link: CauseLink) => {
    const { role, event, pod, ...cause } = link;
    const more = unnamed.get(link)?.size;
    const text = more ? `${cause.text} And ${more} more.` : cause.text;
    return { ...cause, text, ...(event && { event: nameEvents([event]) }) };
  };
  return { headline, trigger: trigger.map(named), mechanism: mechanism.map(named), lasted: lasted.map(named) };
}

/** Makes the answer about an object at a time. */
export function answer(facts: RunFacts, atMs: number, headline: string, ...parts: readonly Explanation[]): WhyAnswer {
  const followed = parts.map((part) => follow(facts, part));
  return { ...answerOf(headline, followed, atMs), fromMs: atMs };
}

/** Makes one answer of those that differ only in the claims that they repeat, and quotes everything only once. */
export function joinAlike<Answer extends WhyAnswer>(answers: readonly Answer[]): Answer[] {
  const keyOf = (answer: Answer) => (answer.isOnlyClaim ? sentencesOf(answer).slice(1).join('\n') : answer);
  const joined = [...Map.groupBy(answers, keyOf).values()].map(([first, ...others]) =>
    others.length === 0 ? first! : { ...first!, claims: [first!, ...others].flatMap(({ claims = [] }) => claims) },
  );
  return joined.map((answer, i) => withoutRepeatedQuotes(answer, joined.slice(0, i)));
}

/** Leaves out the exception, the request and the lines of the log that earlier answers quote. */
export function withoutRepeatedQuotes<Answer extends CauseChain>(
  answer: Answer,
  earlier: readonly CauseChain[],
): Answer {
  // How often an entry has come depends on the period of each answer.
  const keyOf = ({ text }: Cause) => text.replace(/ {2}\([\d,]+ like it .*\)$/, '');
  const told = new Set(
    earlier.flatMap(({ exception = [], request = [], log = [] }) => [...exception, ...request, ...log].map(keyOf)),
  );
  const isTold = (link: Cause) => told.has(keyOf(link));
  const { exception = [], request = [], log = [] } = answer;
  return {
    ...answer,
    ...(exception.slice(0, 1).some(isTold) && { exception: [] }),
    ...(request.length > 0 && request.every(isTold) && { request: [] }),
    ...(log.some(isTold) && { log: keepLines(log, (link) => !isTold(link)) }),
  };
}

/** Filters the lines of a part. The one that counts further lines stays only below another. */
export function keepLines<Link extends Cause>(links: readonly Link[], isKept: (link: Link) => boolean): Link[] {
  const isCount = ({ code, topic }: Link) => code === 'log' && topic === 'more';
  const kept = links.filter((link) => isCount(link) || isKept(link));
  return kept.every(isCount) ? [] : kept;
}

/** The moments of a period at which a wait is looked at. */
const sampleCount = 9;

/** Explains what a workload has waited for in a period: for most of it, or because of a fault or change. */
export function explainRecovery(facts: RunFacts, workload: VersionList, fromMs: number, toMs: number): Explanation[] {
  const samples = Array.from({ length: sampleCount }, (_, i) =>
    follow(facts, explainWorkloadWait(facts, workload, fromMs + ((i + 0.5) / sampleCount) * (toMs - fromMs))),
  );
  const waits = samples.filter(({ links }) => links.length > 0);
  const kinds = [...Map.groupBy(waits, ({ links }) => links[0]?.code).values()];
  const most = Math.max(...kinds.map(({ length }) => length));
  return kinds
    .filter((alike) => alike.length >= Math.min(most, sampleCount / 3) || alike.some(({ cause }) => cause))
    .map((alike) => inRole('lasted', alike.findLast(({ cause }) => cause) ?? (alike.at(-1) as Explanation)));
}

/** Says when something lasted: `from 1:05.0 to the end`. */
export function describePeriod(
  { endMs }: RunFacts,
  fromMs: number,
  toMs: number,
  isOpen = endMs - toMs < 1000,
): string {
  if (toMs - fromMs < 100 && !isOpen) return at(fromMs);
  return `from ${formatElapsed(Math.max(0, fromMs))} to ${isOpen ? 'the end' : formatElapsed(toMs)}`;
}
