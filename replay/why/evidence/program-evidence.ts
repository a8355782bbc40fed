/**
 * Adds to an answer what users' programs have done. Nobody knows what a program thinks, so it only quotes the run's log:
 * an exception, the first request that went wrong, and what a healthy run or an earlier time lacks.
 */

import type { CauseChain } from '../../../protocol/reasons/cause.ts';
import { plural } from '../../../protocol/text/counts.ts';
import { formatElapsed } from '../../../protocol/text/text-output.ts';
import type { Call, ConnectionChange, LogEntry } from '../../log/entries.ts';
import { describeEntry } from '../../log/entry-words.ts';
import {
  type AlikeEntries,
  isContinuation,
  isWrong,
  kindOf,
  lastGoodCall,
  type NestedEntry,
  partiesOf,
  rankOf,
  unfoldCall,
} from '../../log/excerpts.ts';
import type { NamedCause } from '../answers.ts';
import type { ContainerRun } from '../facts/process-courses.ts';
import type { RunFacts } from '../facts/run-facts.ts';
import type { Try } from '../facts/try-log.ts';
import { findAbandonedServers, findStaleConnection, findStaleSettings } from './stale-states.ts';

export interface EvidenceScope {
  /** The time of the trigger, or else of the first fault or change that may be one. */
  readonly sinceMs: number | undefined;
  readonly toMs: number;
  /** The first failed request, if the answer is about such. */
  readonly failed?: Try | undefined;
  /** Reruns without the trigger. */
  readonly healthy?: readonly RunFacts[];
}

type Evidence = Pick<CauseChain<NamedCause>, 'exception' | 'request' | 'log' | 'difference' | 'seen' | 'lasted'>;

/** The most lines from the log beside the request, and the most of one workload while others have something to say. */
const linesMax = 8;
const ownLinesMax = 4;
const framesMax = 6;
/** What is so near to the end of a run, in ms, had no time to be answered. */
const inFlightMs = 1000;

/** Returns undefined if no program has a part in what went wrong. */
export function findEvidence(facts: RunFacts, scope: EvidenceScope): Evidence | undefined {
  if (!facts.processes.hasPrograms) return undefined;
  const { failed, healthy = [], toMs } = scope;
  const all = facts.log.entries();
  const news = findNews(facts, scope);
  const wrong = failed ? entryOfTry(all, failed) : firstWrongOf(news, scope);
  const way = wrong ? unfoldCall(all, wrong, failed?.endedMs ?? toMs) : [];
  const shown = way.map(({ entry }) => entry);
  const crashed = firstCrashOf(facts, scope);
  const told = new Set(shown.map((entry) => keyOf(facts, entry)));
  const rest = news.filter(([first]) => !told.has(keyOf(facts, first)) && !isOfCrash(first, crashed));
  const lines = chooseKinds(facts, rest).map((alike) => quote(facts, alike[0], { after: repeatsOf(alike) }));
  const hasWay = shown.some((entry) => isOfProgram(facts, entry));
  if (!hasWay && crashed === undefined && lines.length === 0) return undefined;
  if (rest.length > lines.length) {
    const more = plural(rest.length - lines.length, 'more kind', 'more kinds');
    lines.push({ code: 'log', topic: 'more', text: `And ${more} of lines, which troupe trace logs prints.` });
  }
  const innermost = lastWrongOf(way);
  return {
    exception: crashed ? quoteCrash(facts, crashed) : [],
    request: hasWay ? quoteWay(facts, way, news) : [],
    [healthy.length > 0 ? 'difference' : 'log']: lines,
    seen: [...findStaleConnection(facts, innermost), ...findStaleSettings(facts, shown)],
    lasted: findAbandonedServers(facts, news, toMs),
  };
}

/** Returns one failed request with what its servers did meanwhile; nothing if none of them is a program. */
export function quoteRequest(facts: RunFacts, failed: Try): NamedCause[] {
  const all = facts.processes.hasPrograms ? facts.log.entries() : [];
  const wrong = entryOfTry(all, failed);
  const way = wrong ? unfoldCall(all, wrong, failed.endedMs) : [];
  return way.some(({ entry }) => isOfProgram(facts, entry)) ? quoteWay(facts, way, []) : [];
}

/** Returns the kinds of entries that are new: the healthy runs lack them, or without those the time before the trigger. */
function findNews(facts: RunFacts, { sinceMs, toMs, healthy = [] }: EvidenceScope): AlikeEntries[] {
  const fromMs = sinceMs ?? 0;
  const between = (run: RunFacts, startMs: number, endMs: number) =>
    run.log.entries().filter((one) => one.atMs >= startMs && one.atMs <= endMs && isOfProgram(run, one));
  const keysOf = (run: RunFacts, startMs: number, endMs: number) =>
    between(run, startMs, endMs).map((entry) => keyOf(run, entry));
  // The errors of a start would hide the same errors after a fault.
  const earlier = keysOf(facts, facts.setUpEndMs + inFlightMs, fromMs - 1);
  const known = new Set(healthy.length > 0 ? healthy.flatMap((run) => keysOf(run, fromMs, toMs)) : earlier);
  const isTelling = (entry: LogEntry) => {
    if (entry.kind === 'call')
      return isWrong(entry) && (entry.answer?.isError || facts.endMs - entry.atMs > inFlightMs);
    // Connections come and go in any run, so only a healthy one shows that this is unusual.
    if (entry.kind === 'connection') return isWrong(entry) || (healthy.length > 0 && entry.by !== 'client');
    // With nothing to compare with, only complaints stand out.
    return !isContinuation(entry) && (sinceMs !== undefined || rankOf(entry) === 0);
  };
  const kinds = Map.groupBy(between(facts, fromMs, toMs).filter(isTelling), (entry) => keyOf(facts, entry));
  return [...kinds].flatMap(([key, alike]) => (known.has(key) ? [] : [alike as [LogEntry]]));
}

function keyOf(facts: RunFacts, entry: LogEntry): string {
  return kindOf(entry, (address) => facts.processes.workloads.get(address) ?? facts.nameOf(address));
}

function isOfProgram({ processes }: RunFacts, entry: LogEntry): boolean {
  return partiesOf(entry).some((address) => processes.programs.has(address));
}

/** Returns the call of a try, or the connection that it could not open. */
function entryOfTry(all: readonly LogEntry[], { client, note, hops, endedMs }: Try): LogEntry | undefined {
  const fromMs = endedMs - (note.tookMs ?? 0) - 1;
  const own = all.filter(
    (one): one is Call | ConnectionChange =>
      one.kind !== 'line' && one.client === client && one.atMs >= fromMs && one.atMs <= endedMs + 1,
  );
  const isSent = (one: LogEntry) => one.kind === 'call' && hops.some(({ witness }) => witness.id === one.id);
  return own.findLast(isSent) ?? own.find((one) => isWrong(one) && (note.flow ?? one.flow) === one.flow);
}

/** Without a trigger, the first errors are often those of a start. The most frequent kind is then the better guess. */
function firstWrongOf(news: readonly AlikeEntries[], { sinceMs }: EvidenceScope): LogEntry | undefined {
  const kinds = news.filter(([first]) => isWrong(first));
  if (sinceMs === undefined) kinds.sort((a, b) => b.length - a.length);
  return kinds[0]?.[0];
}

function chooseKinds(facts: RunFacts, kinds: readonly AlikeEntries[]): AlikeEntries[] {
  const ranked = kinds.toSorted((a, b) => rankOf(a[0]) - rankOf(b[0]));
  const byWorkload = Map.groupBy(ranked, ([first]) => facts.processes.workloads.get(partiesOf(first)[0] ?? ''));
  const fair = new Set([...byWorkload.values()].flatMap((own) => own.slice(0, ownLinesMax)));
  const chosen = new Set(ranked.sort((a, b) => Number(fair.has(b)) - Number(fair.has(a))).slice(0, linesMax));
  return kinds.filter((one) => chosen.has(one));
}

function quoteWay(facts: RunFacts, way: readonly NestedEntry[], news: readonly AlikeEntries[]): NamedCause[] {
  const lines = way.map(({ entry, depth }, i) => {
    const alike = i === 0 ? news.find(([first]) => first === entry) : undefined;
    return quote(facts, entry, { depth, after: alike && repeatsOf(alike) });
  });
  const wrong = lastWrongOf(way);
  const good = wrong && lastGoodCall(facts.log.entries(), wrong);
  if (wrong === undefined || good === undefined) return lines;
  const isOfOtherPod = wrong.server !== undefined && wrong.server !== good.server;
  const before = quote(facts, good, { before: 'The last good call there: ' });
  return [...lines, { ...before, ...(isOfOtherPod && { code: 'route', topic: 'other pod' }) }];
}

/** Returns the innermost call or connection that went wrong. */
function lastWrongOf(way: readonly NestedEntry[]): Call | ConnectionChange | undefined {
  return way.flatMap(({ entry }) => (entry.kind === 'line' ? [] : entry)).findLast(isWrong);
}

function repeatsOf(alike: AlikeEntries): string {
  const until = formatElapsed(alike.at(-1)?.atMs ?? 0);
  return alike.length > 1 ? `  (${alike.length.toLocaleString('en')} like it until ${until})` : '';
}

interface QuoteFrame {
  readonly depth?: number;
  readonly before?: string;
  readonly after?: string | undefined;
}

function quote(facts: RunFacts, entry: LogEntry, { depth = 0, before = '', after = '' }: QuoteFrame): NamedCause {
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

function firstCrashOf({ processes }: RunFacts, { sinceMs = 0, toMs }: EvidenceScope): ContainerRun | undefined {
  const crashMsOf = ({ panic }: ContainerRun) => panic?.atMs ?? Infinity;
  return [...processes.runs.values()]
    .flat()
    .filter((run) => crashMsOf(run) >= sinceMs && crashMsOf(run) <= toMs)
    .sort((a, b) => crashMsOf(a) - crashMsOf(b))[0];
}

/** Returns whether a line is among those with which a program has printed its exception. */
function isOfCrash(entry: LogEntry, run: ContainerRun | undefined): boolean {
  return entry.kind === 'line' && entry.container === run?.address && Math.abs(entry.atMs - run.panic!.atMs) < 50;
}

function quoteCrash(facts: RunFacts, { panic, input }: ContainerRun): NamedCause[] {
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
