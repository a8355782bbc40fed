/** Turns entries of a run's log into the lines of an answer, each with its record. */

import { formatElapsed } from '../../../protocol/text/text-output.ts';
import type { Call, ConnectionChange, LogEntry } from '../../log/entries.ts';
import { describeEntry } from '../../log/entry-words.ts';
import { type AlikeEntries, isWrong, kindOf, lastGoodCall, type NestedEntry, partiesOf } from '../../log/excerpts.ts';
import type { NamedCause } from '../answers.ts';
import type { ContainerRun } from '../facts/process-courses.ts';
import type { RunFacts } from '../facts/run-facts.ts';

/** The most frames of a stack, and the most kinds of open calls. */
const framesMax = 6;
const openMax = 4;

/** Returns what an entry has in common with those like it, also in other runs. */
export function keyOf(facts: RunFacts, entry: LogEntry): string {
  return kindOf(entry, (address) => facts.processes.workloads.get(address) ?? facts.nameOf(address));
}

export function quoteWay(facts: RunFacts, way: readonly NestedEntry[], news: readonly AlikeEntries[]): NamedCause[] {
  const lines = way.map(({ entry, depth, times }, i) => {
    const alike = i === 0 ? news.find(([first]) => first === entry) : undefined;
    return quote(facts, entry, { depth, after: times ? `  (${times} times)` : alike && repeatsOf(alike) });
  });
  const wrong = innermostWrongOf(way);
  const good = wrong && lastGoodCall(facts.log.entries(), wrong);
  if (wrong === undefined || good === undefined) return lines;
  const isOfOtherPod = wrong.server !== undefined && wrong.server !== good.server;
  const before = quote(facts, good, { before: 'The last good call there: ' });
  return [...lines, { ...before, ...(isOfOtherPod && { code: 'route', topic: 'other pod' }) }];
}

export function quoteOpen(facts: RunFacts, open: readonly Call[]): NamedCause[] {
  const kinds = Map.groupBy(open, (one) => `${keyOf(facts, one)} ${one.answer?.isInTransaction}`);
  return [...kinds.values()].slice(0, openMax).map(([first, ...others]) => {
    const before = first!.answer?.isInTransaction ? 'Idle in a transaction since: ' : 'Open since before: ';
    return quote(facts, first!, { before, after: others.length > 0 ? `  (and ${others.length} like it)` : '' });
  });
}

/** Returns the first of the innermost calls or connections that went wrong. */
export function innermostWrongOf(way: readonly NestedEntry[]): Call | ConnectionChange | undefined {
  const wrong = way.flatMap(({ entry, depth }) => (entry.kind !== 'line' && isWrong(entry) ? { entry, depth } : []));
  const isEnd = ({ entry }: NestedEntry) => entry.kind === 'connection' && entry.change === 'reset';
  return wrong.sort((a, b) => Number(isEnd(a)) - Number(isEnd(b)) || b.depth - a.depth)[0]?.entry;
}

export function repeatsOf(alike: AlikeEntries): string {
  if (alike.length === 1) return '';
  const [first] = alike;
  const isOfOthers = alike.some((one) => partiesOf(one)[0] !== partiesOf(first)[0]);
  const same = alike.filter(
    (one) => one.kind === 'call' && first.kind === 'call' && one.request === first.request,
  ).length;
  const details = [isOfOthers && 'also of other pods', same > 1 && same < alike.length && `${same} of them the same`];
  const count = `${alike.length.toLocaleString('en')} like it until ${formatElapsed(alike.at(-1)?.atMs ?? 0)}`;
  return `  (${[count, ...details].filter(Boolean).join(', ')})`;
}

interface QuoteFrame {
  readonly depth?: number;
  readonly before?: string;
  readonly after?: string | undefined;
}

export function quote(
  facts: RunFacts,
  entry: LogEntry,
  { depth = 0, before = '', after = '' }: QuoteFrame,
): NamedCause {
  const { atMs, id } = entry;
  const nameOfIp = (ip: string) =>
    (facts.objects.servicesOfAddresses.get(ip)?.service ?? facts.objects.podAt(ip, atMs)?.pod)?.metadata.name ?? ip;
  const text = describeEntry(entry, (address) => facts.nameOf(address), nameOfIp);
  return {
    code: entry.kind === 'line' ? 'log' : 'call',
    text: `${before}${formatElapsed(atMs)} ${text}${after}`,
    witnesses: [{ ...(id && { id }), actor: partiesOf(entry)[0] ?? '', atMs }],
    depth,
  };
}

export function quoteCrash(facts: RunFacts, { panic, input }: ContainerRun): NamedCause[] {
  const { atMs, witness, text, stack } = panic!;
  const line = (words: string, depth: number): NamedCause => ({
    code: 'exit',
    topic: 'exception',
    text: facts.hideSecrets(words),
    witnesses: [witness],
    depth,
  });
  const frames = stack.slice(0, framesMax).map((frame) => line(`at ${frame}`, 1));
  return [line(`${formatElapsed(atMs)} ${input.pod}: ${text}`, 0), ...frames];
}
