/**
 * Each server has an inspector: a client that makes the calls whose success is in question. It retries a call that has
 * failed, with the same key, and makes those that the run asks for. The other clients move on to another key or server,
 * so their calls cannot tell a failure that lasts from one that has passed.
 */

import type { CallTarget } from '../../../protocol/client-events.ts';
import { keysOf } from '../../../protocol/client-history.ts';
import { callsOf } from './calls.ts';
import type { Client, ClientsState, Inspection, Inspections, Worklist } from './state.ts';

/** The pause before a retry grows with the time since the first failure, between these. */
const retryMsMin = 100;
const retryMsMax = 3000;
/** After a server has been out for this long while the others took writes, every call is made at each of those. */
const sweepAfterMs = 10_000;

/** Adds calls that the run asks for. */
export function addTargets({ inspections }: ClientsState, targets: readonly CallTarget[]): void {
  for (const { name, key, server } of targets) addKey(inspections, name, server, key);
}

/** Notes the result of any client's call. Maintenance is not retried, since its timing belongs to the test. */
export function noteResult(state: ClientsState, target: CallTarget, hasFailed: boolean): void {
  const { inspections, settings } = state;
  const { name, key, server } = target;
  for (const place of settings.servers.length > 1 ? [server, undefined] : [server]) {
    if (hasFailed && name !== 'maintain') {
      // Until the first write, the system may still be starting.
      if (state.acknowledged > 0) addKey(inspections, name, place, key);
      continue;
    }
    const list = inspections.lists.get(listName(name, place));
    if (list === undefined) continue;
    if (firstOf(list) === key) Object.assign(list, { failingSinceMs: undefined, dueMs: 0, failures: 0 });
    list.keys.delete(key);
    list.hasServed = true;
  }
}

/** Notes that a server has served a call, or that it fails a kind of call which it has served. */
export function noteServer({ inspections }: ClientsState, server: string, isOut: boolean): void {
  if (isOut && !inspections.outages.has(server)) inspections.outages.set(server, undefined);
  else if (!isOut) inspections.outages.delete(server);
}

/** Notes an acknowledged write. A defect that shows only while a member is out may be in any call, of any key. */
export function sweepDuringOutage(state: ClientsState, nowMs: number): void {
  const { inspections, settings, kind, options } = state;
  for (const [out, dueMs] of inspections.outages) {
    if (dueMs === undefined) inspections.outages.set(out, nowMs + sweepAfterMs);
    if (dueMs === undefined || nowMs < dueMs) continue;
    inspections.outages.set(out, Number.POSITIVE_INFINITY);
    const names = callsOf(kind, options).filter((name) => name !== 'watch' && name !== 'maintain');
    for (const server of settings.servers.filter((one) => one !== out))
      addTargets(
        state,
        names.flatMap((name) => keysOf(kind).map((key) => ({ name, key, server }))),
      );
  }
}

/** Returns when an inspector has its next call to make; infinity if it has none. */
export function nextInspectionMs(state: ClientsState, inspector: Client): number {
  return Math.min(...listsOf(state, inspector).map(({ dueMs }) => dueMs));
}

/** Returns the call that has waited longest for an inspector, if one is due. */
export function chooseInspection(state: ClientsState, inspector: Client, nowMs: number): Inspection | undefined {
  const due = listsOf(state, inspector).filter(({ dueMs }) => dueMs <= nowMs);
  for (const list of due.sort((one, other) => one.triedMs - other.triedMs)) {
    const key = chooseKey(state, list);
    if (key === undefined) continue;
    list.triedMs = nowMs;
    return { name: list.name, key, list: listName(list.name, list.server) };
  }
  return undefined;
}

/**
 * Ends an inspection. If its key is still on the list, the list stays with its first key, so that the run sees for how long
 * that fails. As long as the server serves other keys, those get their turn between two retries.
 */
export function endInspection(state: ClientsState, { key, list: name }: Inspection, nowMs: number): void {
  const list = state.inspections.lists.get(name);
  if (!list?.keys.has(key)) return;
  const isFirst = firstOf(list) === key;
  if (!isFirst) list.keys.delete(key);
  list.keys.add(key);
  list.failingSinceMs ??= nowMs;
  list.failures++;
  list.triesOthers = isFirst && list.hasServed && list.keys.size > 1 && list.server !== undefined;
  if (isFirst) list.hasServed = false;
  const hasNextServer = list.server === undefined && list.failures % state.settings.servers.length !== 0;
  const pauseMs = Math.min(retryMsMax, retryMsMin + (nowMs - list.failingSinceMs) / 10);
  list.dueMs = nowMs + (list.triesOthers || hasNextServer ? 0 : pauseMs);
}

/** A write must be read before the next one hides its loss, so two inspectors begin with different keys. */
function chooseKey({ clients, kind, inspections }: ClientsState, list: Worklist): string | undefined {
  const isFailing = list.failingSinceMs !== undefined;
  if (isFailing && !(list.triesOthers && list.keys.size > 1)) return firstOf(list);
  const isFirstTry = ({ list }: Inspection) => inspections.lists.get(list)?.failingSinceMs === undefined;
  const isBusy = (key: string) =>
    kind === 'register' && clients.some(({ inspection }) => inspection?.key === key && isFirstTry(inspection));
  const keys = [...list.keys].slice(isFailing ? 1 : 0);
  const key = keys.find((one) => !isBusy(one)) ?? (isFailing ? firstOf(list) : undefined);
  if (key !== undefined && !isFailing) list.keys = new Set([key, ...list.keys]);
  return key;
}

/** A list without a server goes from one inspector to the next. */
function listsOf({ inspections, settings, clients }: ClientsState, { server }: Client): Worklist[] {
  const { servers } = settings;
  const own: Worklist[] = [];
  for (const [name, list] of inspections.lists) {
    if (list.keys.size === 0 || (list.server ?? servers[list.failures % servers.length]) !== servers[server]) continue;
    if (list.server !== undefined || !clients.some(({ inspection }) => inspection?.list === name)) own.push(list);
  }
  return own;
}

function addKey({ lists }: Inspections, name: string, server: string | undefined, key: string): void {
  const create = (): Worklist => ({
    name,
    server,
    keys: new Set(),
    dueMs: 0,
    triedMs: 0,
    failingSinceMs: undefined,
    failures: 0,
    hasServed: false,
    triesOthers: false,
  });
  lists.getOrInsertComputed(listName(name, server), create).keys.add(key);
}

function listName(name: string, server: string | undefined): string {
  return server === undefined ? name : `${name} at ${server}`;
}

function firstOf({ keys }: Worklist): string | undefined {
  return keys.values().next().value;
}
