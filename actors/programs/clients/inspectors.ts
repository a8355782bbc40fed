/** The calls by which an inspector carries out an inspection of `inspections.ts`, and when it wakes up. */

import { type CallOutcome, dataKinds } from '../../../protocol/client-history.ts';
import { chooseInspection, endInspection, nextInspectionMs } from './inspections.ts';
import { noteRead } from './stale-registers.ts';
import {
  type Client,
  type ClientsProcess,
  type ClientsState,
  type ClientTask,
  nameOf,
  type OpenCall,
} from './state.ts';

/** How long an inspector waits for a key at which another one is. */
const busyMs = 10;

export function isInspector({ inspections }: ClientsState, { number }: Client): boolean {
  return inspections.timers.has(number);
}

/** Sets the timer of each inspector that has something to do sooner than it would wake up. */
export function wakeInspectors(process: ClientsProcess): void {
  const { state } = process;
  for (const [number, timer] of state.inspections.timers) {
    const inspector = state.clients.find((one) => one.number === number) as Client;
    if (inspector.inspection !== undefined || state.inspections.queued.includes(number)) continue;
    const dueMs = nextInspectionMs(state, inspector);
    const atMs = Math.max(dueMs, process.monotonic() + busyMs);
    if (atMs >= (timer?.at ?? Number.POSITIVE_INFINITY)) continue;
    if (timer !== undefined) process.clearTimer(timer);
    state.inspections.timers.set(number, process.setTimerAt(atMs, number));
  }
}

/**
 * Returns the first call of an inspector's next inspection. As for all clients, a read comes before the write of a
 * register, and an item is added before one is taken from a queue.
 */
export function beginInspection(state: ClientsState, inspector: Client, nowMs: number): ClientTask | undefined {
  state.inspections.timers.set(inspector.number, undefined);
  inspector.inspection = chooseInspection(state, inspector, nowMs);
  if (inspector.inspection === undefined) return undefined;
  const { name, key } = inspector.inspection;
  const { kind } = state;
  if (name === 'maintain') return { is: 'maintain', key };
  const isWriteFirst = kind === 'queue' || (kind !== 'register' && name === dataKinds[kind].write);
  return { is: isWriteFirst ? 'write' : 'read', key };
}

/** Returns the next call of an inspection, or else ends it. */
export function continueInspection(
  state: ClientsState,
  inspector: Client,
  call: OpenCall,
  outcome: CallOutcome,
  nowMs: number,
): ClientTask | undefined {
  const { inspection } = inspector;
  if (inspection === undefined) return undefined;
  const isOver = outcome.error !== undefined || nameOf(state, call) === inspection.name;
  const next = isOver ? undefined : nextCall(state, inspection.name, call, outcome);
  if (next !== undefined) return next;
  inspector.inspection = undefined;
  endInspection(state, inspection, nowMs);
  return undefined;
}

/** A swap and a delete need a value. A stale register is left alone, in case its write is lost. */
function nextCall(
  state: ClientsState,
  name: string,
  call: OpenCall,
  { seen = [] }: CallOutcome,
): ClientTask | undefined {
  const { is, key } = call;
  if (state.kind === 'queue') return { is: 'read', key };
  if (is === 'read' && noteRead(state, key, seen[0])) return undefined;
  const old = is === 'read' ? seen[0] : call.value;
  if (name === 'write' || old === undefined) return { is: 'write', key };
  return name === 'delete' ? { is: 'write', key, isDelete: true } : { is: 'write', key, old };
}
