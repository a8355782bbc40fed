/** Chooses the few entries of a log that show a failure: one call with all that it led to, and what another log lacks. */

import type { Call, ConnectionChange, LogEntry, LoggedLine } from './entries.ts';

/** An entry, and the number of calls within which it happened. */
export interface NestedEntry {
  readonly entry: LogEntry;
  readonly depth: number;
  /** How often the very same happened within its call, if more than once. */
  readonly times?: number;
}

/** Entries of one kind, in their order. */
export type AlikeEntries = readonly [LogEntry, ...LogEntry[]];

/** Calls can form a ring. */
const depthMax = 3;
/** The most entries that are shown within one call. */
const innerMax = 5;

/** Returns whether a call has got an error or nothing, or a connection has failed. */
export function isWrong(entry: LogEntry): boolean {
  if (entry.kind === 'line') return false;
  if (entry.kind === 'connection') return entry.change !== 'opened' && entry.change !== 'closed';
  const { answer, expectsAnswer } = entry;
  return answer === undefined ? expectsAnswer : answer.isError || answer.arrivedMs === undefined;
}

/** Returns the containers and clients that have a part in an entry. */
export function partiesOf(entry: LogEntry): string[] {
  return entry.kind === 'line' ? [entry.container] : [entry.client, ...(entry.server ? [entry.server] : [])];
}

/** A line that is indented, or closes a bracket, goes on with the one before it, as in a stack. */
export function isContinuation({ text }: LoggedLine): boolean {
  return /^(\s|[}\])]|$)/.test(text);
}

/**
 * Returns a call, and within it what its server did until it answered or until `untilMs`. A server that has several
 * requests at once may have done that for another.
 */
export function unfoldCall(all: readonly LogEntry[], entry: LogEntry, untilMs: number, depth = 0): NestedEntry[] {
  const own = { entry, depth };
  if (entry.kind !== 'call') return [own];
  const toMs = Math.min(untilMs, entry.answer?.sentMs ?? Infinity);
  const fromMs = entry.arrivedMs ?? Infinity;
  const isByServer = (one: LogEntry) =>
    one.kind === 'line' ? one.container === entry.server && !isContinuation(one) : one.client === entry.server;
  const meanwhile = depth < depthMax ? all.filter((one) => one.atMs >= fromMs && one.atMs <= toMs) : [];
  const byServer = meanwhile.filter((one) => one !== entry && isByServer(one));
  const flows = new Set(byServer.flatMap((one) => (one.kind === 'call' ? one.flow : [])));
  const same = Map.groupBy(
    byServer.filter((one) => one.kind !== 'connection' || !flows.has(one.flow)),
    contentOf,
  );
  const inner = mostTelling([...same.values()].map(([first]) => first!));
  const unfoldInner = (one: LogEntry) => {
    const [first, ...rest] = unfoldCall(all, one, toMs, depth + 1);
    const times = same.get(contentOf(one))?.length ?? 1;
    return [{ ...first!, ...(times > 1 && { times }) }, ...rest];
  };
  // The end of its connection is what became of a call without an answer.
  const isEnd = (one: LogEntry) => one.kind === 'connection' && one.flow === entry.flow && one.change !== 'opened';
  const end = entry.answer?.arrivedMs === undefined ? all.find(isEnd) : undefined;
  return [
    own,
    ...inner.flatMap(unfoldInner),
    ...(end && end.atMs <= untilMs ? [{ entry: end, depth: depth + 1 }] : []),
  ];
}

function contentOf(entry: LogEntry): string {
  if (entry.kind === 'line') return entry.text;
  return `${entry.server} ${entry.kind === 'call' ? [entry.request, entry.answer?.text] : entry.change}`;
}

/** Of many entries it keeps the first that went wrong, and the last ones. */
function mostTelling(entries: readonly LogEntry[]): readonly LogEntry[] {
  const kept = new Set(entries.filter(isWrong).slice(0, 2));
  const rest = entries.filter((one) => !isWrong(one) && (one.kind !== 'connection' || one.change !== 'closed'));
  const last = new Set(rest.slice(kept.size - innerMax));
  return entries.filter((one) => last.has(one) || kept.has(one));
}

/** What has been open for so many ms may be what others wait for. */
const longOpenMs = 1000;

/**
 * Returns what else was open at the server of a call until `untilMs`, in calls to it and by it: other earlier
 * calls without an answer, and the last calls of transactions that had stood still.
 */
export function openBeside(all: readonly LogEntry[], call: Call, untilMs: number): Call[] {
  const isNear = (one: LogEntry): one is Call =>
    one.kind === 'call' && one.atMs <= untilMs && (one.server === call.server || one.client === call.server);
  const near = all.filter(isNear);
  const ended = new Set(
    all.flatMap((one) =>
      one.kind === 'connection' && one.change !== 'opened' && one.atMs < untilMs - 1 ? one.flow : [],
    ),
  );
  const isWaiting = (one: Call) => one.expectsAnswer && (one.answer?.sentMs ?? Infinity) > untilMs;
  const waiting = near.filter((one) => one.atMs < call.atMs && one.request !== call.request && isWaiting(one));
  const lastOfEach = new Map(near.flatMap((one) => (one.request === '' ? [] : [[one.flow, one] as const])));
  const stalled = [...lastOfEach.values()].filter(
    ({ answer }) => answer?.isInTransaction && untilMs - answer.sentMs >= longOpenMs,
  );
  return [...waiting, ...stalled].filter(({ flow }) => !ended.has(flow)).sort((a, b) => a.atMs - b.atMs);
}

/** Returns the last call before a wrong one that its client has made to the same address, and that went well. */
export function lastGoodCall(all: readonly LogEntry[], wrong: Call | ConnectionChange): Call | undefined {
  const isToSame = (one: LogEntry): one is Call =>
    one.kind === 'call' && one.client === wrong.client && one.ip === wrong.ip && one.port === wrong.port;
  return all.filter(isToSame).findLast((one) => !isWrong(one) && (one.answer?.arrivedMs ?? Infinity) <= wrong.atMs);
}

/** Returns what entries have in common that say the same, whatever their pods, numbers and IDs. */
export function kindOf(entry: LogEntry, workloadOf: (address: string) => string): string {
  const parties = partiesOf(entry).map(workloadOf);
  if (entry.kind === 'line') return `${parties} | ${withoutValues(entry.text)}`;
  if (entry.kind === 'connection') return `${parties} ${entry.port} ${entry.change} ${entry.by}`;
  const { request, answer } = entry;
  const result = !isWrong(entry) ? 'good' : (answer?.status ?? withoutValues(answer?.text ?? ''));
  return `${parties} ${entry.port} ${withoutValues(request.split(' ', 1)[0] ?? '')} ${result}`;
}

function withoutValues(text: string): string {
  return text.slice(0, 160).replace(/[\w-]+/g, (word) => (/\d/.test(word) ? '#' : word));
}

/** The words with which programs complain. */
const complaint = /error|exception|fatal|panic|warn|fail|refus|denied|invalid|time[d ]*out|lost|cannot|could not/i;

/** Returns a lower number for an entry that is likelier to tell what went wrong. */
export function rankOf(entry: LogEntry): number {
  if (entry.kind === 'line') return complaint.test(entry.text) ? 0 : 2;
  return isWrong(entry) ? 1 : 3;
}
