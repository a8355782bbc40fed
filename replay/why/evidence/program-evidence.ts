/**
 * Adds to an answer what users' programs have done. Nobody knows what a program thinks, so it only quotes the run's log:
 * an exception, the first request that went wrong, and what a healthy run or an earlier time lacks.
 */

import type { ShownCall } from '../../../protocol/client-history.ts';
import type { CauseChain } from '../../../protocol/reasons/cause.ts';
import { plural } from '../../../protocol/text/counts.ts';
import type { Call, ConnectionChange, LogEntry } from '../../log/entries.ts';
import {
  type AlikeEntries,
  isContinuation,
  isWrong,
  type NestedEntry,
  openBeside,
  partiesOf,
  rankOf,
  unfoldCall,
} from '../../log/excerpts.ts';
import type { NamedCause } from '../answers.ts';
import type { ContainerRun } from '../facts/process-courses.ts';
import type { RunFacts } from '../facts/run-facts.ts';
import type { Try } from '../facts/try-log.ts';
import { innermostWrongOf, keyOf, quote, quoteCrash, quoteOpen, quoteWay, repeatsOf } from './quotations.ts';
import { findAbandonedServers, findStaleConnection, findStaleSettings } from './stale-states.ts';

export interface EvidenceScope {
  /** The time of the first cause, or else of the first fault or change that may be one. */
  readonly sinceMs: number | undefined;
  readonly triggerMs?: number | undefined;
  readonly toMs: number;
  /** The first failed request, if the answer is about such. */
  readonly failed?: Try | undefined;
  /** The calls of clients that show a violation, if the answer is about one. */
  readonly clientCalls?: readonly ShownCall[] | undefined;
  /** Reruns without the trigger. */
  readonly healthy?: readonly RunFacts[];
}

type Evidence = Pick<CauseChain<NamedCause>, 'exception' | 'request' | 'log' | 'difference' | 'seen' | 'lasted'>;

/** The most lines from the log beside the request, and the most of one workload while others have something to say. */
const linesMax = 8;
const ownLinesMax = 4;
/** What is so near to the end of a run, in ms, had no time to be answered. */
const inFlightMs = 1000;

/** The first calls on a connection come within this many ms. */
const greetingMs = 20;

/** Returns undefined if no program has a part in what went wrong. */
export function findEvidence(facts: RunFacts, scope: EvidenceScope): Evidence | undefined {
  if (!facts.processes.hasPrograms) return undefined;
  const { failed, clientCalls, healthy = [], triggerMs = 0, toMs } = scope;
  const crashed = firstCrashOf(facts, scope);
  const all = entriesOf(facts).filter((entry) => !isOfCrash(entry, crashed));
  const news = findNews(facts, scope);
  const wrong = failed ? entryOfTry(all, failed) : firstWrongOf(news, scope);
  const untilMs = failed?.endedMs ?? toMs;
  const ofClients = clientCalls ? unfoldClientCalls(facts, clientCalls, toMs) : [];
  const way = ofClients.length > 0 || wrong === undefined ? ofClients : unfoldCall(all, wrong, untilMs);
  const shown = way.map(({ entry }) => entry);
  const innermost = innermostWrongOf(way);
  const open =
    innermost?.kind === 'call'
      ? openBeside(all, innermost, Math.min(untilMs, innermost.answer?.sentMs ?? Infinity))
      : [];
  const told = new Set([...shown, ...open].map((entry) => keyOf(facts, entry)));
  const rest = news.filter(([first]) => !told.has(keyOf(facts, first)) && !isOfCrash(first, crashed));
  const chosen = chooseKinds(facts, rest);
  const lines = chosen.map((alike) => quote(facts, alike[0], { after: repeatsOf(alike) }));
  // Until the trigger, a healthy run is the same run, so what came before it is no difference.
  const earlyCount = chosen.filter(([first]) => first.atMs < triggerMs).length;
  const sharedCount = healthy.length > 0 && earlyCount < chosen.length ? earlyCount : Infinity;
  const hasWay = shown.some((entry) => isOfProgram(facts, entry));
  if (!hasWay && crashed === undefined && lines.length === 0) return undefined;
  if (rest.length > lines.length) {
    const more = plural(rest.length - lines.length, 'more kind', 'more kinds');
    lines.push({ code: 'log', topic: 'more', text: `And ${more} of lines, which troupe trace logs prints.` });
  }
  return {
    exception: crashed ? quoteCrash(facts, crashed) : [],
    request: hasWay ? [...quoteWay(facts, way, failed ? [] : news), ...quoteOpen(facts, open)] : [],
    log: lines.slice(0, sharedCount),
    difference: lines.slice(sharedCount),
    seen: [...findStaleConnection(facts, innermost), ...findStaleSettings(facts, shown)],
    lasted: findAbandonedServers(facts, news, toMs),
  };
}

/** Returns one failed request with what its servers did meanwhile; nothing if none of them is a program. */
export function quoteRequest(facts: RunFacts, failed: Try): NamedCause[] {
  const all = facts.processes.hasPrograms ? entriesOf(facts) : [];
  const wrong = entryOfTry(all, failed);
  const way = wrong ? unfoldCall(all, wrong, failed.endedMs) : [];
  return way.some(({ entry }) => isOfProgram(facts, entry)) ? quoteWay(facts, way, []) : [];
}

/** Returns the kinds of entries that are new: the healthy runs lack them, or without those the time before the trigger. */
function findNews(facts: RunFacts, { sinceMs, triggerMs, toMs, failed, healthy = [] }: EvidenceScope): AlikeEntries[] {
  const fromMs = sinceMs ?? 0;
  const between = (run: RunFacts, startMs: number, endMs: number) =>
    entriesOf(run).filter((one) => one.atMs >= startMs && one.atMs <= endMs && isOfProgram(run, one));
  const keysOf = (run: RunFacts, startMs: number, endMs: number) =>
    between(run, startMs, endMs).map((entry) => keyOf(run, entry));
  // The errors of a start would hide the same errors after a fault.
  const earlier = keysOf(facts, facts.setUpEndMs + inFlightMs, fromMs - 1);
  // A client of a database tries commands when it connects, which an older server may not know.
  const openedMs = new Map(
    between(facts, 0, toMs)
      .toReversed()
      .flatMap((one) => (one.kind === 'line' ? [] : [[one.flow, one.atMs]])),
  );
  const isGreeting = (one: LogEntry) =>
    one.kind === 'call' && one.protocol !== 'http' && one.atMs - (openedMs.get(one.flow) ?? 0) < greetingMs;
  const tried = between(facts, 0, (failed?.atMs ?? fromMs) - inFlightMs).filter(isGreeting);
  const usual = healthy.length > 0 ? healthy.flatMap((run) => keysOf(run, triggerMs ?? fromMs, toMs)) : earlier;
  const known = new Set([...usual, ...tried.map((entry) => keyOf(facts, entry))]);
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

/** Leaves out how Troupe itself asks a rule for its actions and its check. */
function entriesOf(facts: RunFacts): readonly LogEntry[] {
  const isInternal = (one: LogEntry) =>
    one.kind !== 'line' && facts.processes.isCallOfScript(one.client, one.ip, one.port);
  return facts.remember('entries', () => facts.log.entries().filter((one) => !isInternal(one)));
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

/** What a server passes on within so many ms of its answer is shown with the call. */
const aftermathMs = 20;

/** Returns what the last calls of a violation have done in the programs, and the last call before it was found. */
function unfoldClientCalls(facts: RunFacts, calls: readonly ShownCall[], foundMs: number): NestedEntry[] {
  const all = entriesOf(facts);
  const isOfClients = (one: LogEntry): one is Call => one.kind === 'call' && facts.processes.clients.has(one.client);
  const own = all.filter(isOfClients);
  const firstOf = ({ startMs, endMs = Infinity }: ShownCall) =>
    own.find(({ atMs }) => atMs >= startMs - 0.5 && atMs <= endMs) ?? [];
  const last = own.findLast(({ atMs }) => atMs <= foundMs && atMs > foundMs - inFlightMs);
  return [...new Set([...calls.slice(-2).flatMap(firstOf), ...(last ? [last] : [])])].flatMap((call) => {
    const way = unfoldCall(all, call, foundMs);
    const endMs = (call.answer?.sentMs ?? call.atMs) + aftermathMs;
    const isPassedOn = (one: LogEntry) =>
      one.kind === 'call' && one.request === '' && one.atMs >= call.atMs && one.atMs <= endMs;
    const pushed = all.filter((one) => isPassedOn(one) && !way.some(({ entry }) => entry === one));
    return [...way, ...pushed.slice(0, ownLinesMax).map((entry) => ({ entry, depth: 1 }))];
  });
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
