/**
 * Decides a whole history with deletes or watches, after the run. The checks that run beside the clients find nearly all wrong
 * ones at once. But they accept a read or an event that several deletes can explain, and look at one key at a time.
 */

import type { Contradiction } from '../../../protocol/client-history.ts';
import { type Delivery, isAcknowledged, isDelete, type Read, type Write } from './calls.ts';
import { anomalies, explainWatch } from './contradictions.ts';
import type { ClientHistory } from './history.ts';
import { type OrderedOperation, type OrderProblem, searchOrder } from './order-search.ts';

/** `undecided` has the reason. */
export type WholeVerdict = { readonly contradiction?: Contradiction; readonly undecided?: string };

interface ShownOperation extends OrderedOperation {
  readonly shown: Write | Read | Delivery;
}

/** How many earlier calls of each key a contradiction shows, and how many open ones. */
const shownMax = 4;

/** `most` limits the search, as in `searchOrder`. */
export function judgeWholeHistory(history: ClientHistory, most?: Parameters<typeof searchOrder>[1]): WholeVerdict {
  const { reads, contradiction, setup, writes, deletes } = history;
  if (reads === undefined || contradiction !== undefined) return {};
  const isUnfinished = (write: Write | undefined, { end }: Read) =>
    write !== undefined && write.start < end && write.end > end;
  // A dirty read binds no other call, and `registers.ts` has checked it.
  const isDirty = (read: Read) =>
    setup.dirtyReads && isUnfinished(writes.get(read.seen[0] ?? read.emptiedBy ?? 0), read);
  const mayBeDirty = (read: Read) =>
    setup.dirtyReads &&
    read.seen.length === 0 &&
    read.emptiedBy === undefined &&
    (deletes.get(read.key) ?? []).some((one) => isUnfinished(one, read));
  const clean = reads.filter((read) => !isDirty(read));
  const verdict = judgeWith(history, clean, most);
  if (verdict.contradiction === undefined || !clean.some(mayBeDirty)) return verdict;
  const certain = clean.filter((read) => !mayBeDirty(read));
  return {
    undecided: 'some reads of nothing may be dirty reads of several deletes',
    ...judgeWith(history, certain, most),
  };
}

function judgeWith(
  history: ClientHistory,
  reads: readonly Read[],
  most: Parameters<typeof searchOrder>[1],
): WholeVerdict {
  const whole = problemOf(history, reads);
  // Only events tie the keys together.
  const problems =
    whole.events.length > 0
      ? [whole]
      : [...Map.groupBy(whole.operations, ({ key }) => key)].map(([key, operations]) => ({
          operations,
          events: [],
          unknownDeletes: new Map([[key, whole.unknownDeletes.get(key) ?? []]]),
        }));
  let verdict: WholeVerdict = {};
  for (const problem of problems) {
    const result = searchOrder(problem, most);
    if (result.is === 'wrong') return { contradiction: explain(history, problem, result) };
    if (result.is === 'undecided') verdict = { undecided: 'its calls can be ordered in too many ways' };
  }
  return verdict;
}

/** A write that has failed matters only if a read or an event has shown it, and then it has happened before that. */
function problemOf(
  { writes, deletes, watched, setup }: ClientHistory,
  reads: readonly Read[],
): OrderProblem<ShownOperation> {
  const observations = [
    ...reads.map(
      (read): ShownOperation => ({
        is: 'read',
        start: read.from,
        end: read.end,
        key: read.key,
        value: read.seen[0] ?? 0,
        shown: read,
      }),
    ),
    ...watched.events.map(
      ({ first }, value): ShownOperation => ({
        is: 'delivery',
        start: first.call.start,
        end: first.call.end,
        key: first.event.key,
        value,
        shown: first,
      }),
    ),
  ];
  const shownAt = new Map<number, number>();
  for (const { shown, value, end } of observations) {
    const seen = 'event' in shown ? shown.event.value : value;
    shownAt.set(seen, Math.min(end, shownAt.get(seen) ?? end));
  }
  const changes = [...writes.values()].flatMap((write): ShownOperation | [] => {
    const { start, key, value, old } = write;
    const end = isAcknowledged(write) ? write.end : shownAt.get(value);
    const isOldDirty = setup.dirtyReads && (writes.get(old ?? 0)?.end ?? 0) > start;
    if (end === undefined) return [];
    return {
      is: 'write',
      start,
      end,
      key,
      value: isDelete(write) ? 0 : value,
      old: isOldDirty ? undefined : old,
      shown: write,
    };
  });
  const startsOfUnknown = (all: readonly Write[]) =>
    all.filter((one) => !isAcknowledged(one)).map(({ start }) => start);
  return {
    operations: [...observations, ...changes],
    unknownDeletes: new Map([...deletes].map(([key, all]) => [key, startsOfUnknown(all)])),
    events: watched.events.map(({ first: { event }, widest }, i) => ({
      key: event.key,
      value: event.value,
      mayFollowGap: widest.from > (watched.events[i - 1]?.revision ?? 0) + 1,
    })),
  };
}

/** Shows the calls at which no order goes on, the event that is due then, and the last calls of their keys. */
function explain(
  history: ClientHistory,
  { operations }: OrderProblem<ShownOperation>,
  { open, logged }: { readonly open: readonly ShownOperation[]; readonly logged: number },
): Contradiction {
  const due = operations.filter(({ is, value }) => is === 'delivery' && value === logged);
  const stuck = [...open.slice(0, shownMax), ...due];
  const keys = new Set([open[0], ...due].map((one) => one?.key));
  const before = [...keys].flatMap((key = '') => {
    const isEarlier = (one: { key: string; start: number }) => one.key === key && one.start < (open[0]?.end ?? 0);
    const own = operations.filter((one) => isEarlier(one) && !open.includes(one)).sort((a, b) => a.end - b.end);
    const unknown = (history.deletes.get(key) ?? []).filter((one) => isEarlier(one) && !isAcknowledged(one));
    return [...own.slice(-shownMax).map(({ shown }) => shown), ...unknown.slice(-shownMax)];
  });
  return explainWatch(history, anomalies.order, [...before, ...stuck.map(({ shown }) => shown)]);
}
