/** The audits, which go to each server in turn. They show old losses, and which servers still serve. */

import type { CallOutcome } from '../../../protocol/client-history.ts';
import { type Audit, type ClientsState, type ClientTask, slowdownOf } from './state.ts';

const auditEveryMs = 3000;
const drainEveryMs = 1000;
/** After a server that does not serve, the next one is asked soon. */
const nextServerMs = 300;

/**
 * Returns the first call of an audit, if one is due. That of a queue begins with a write, and ends if that fails:
 * each dequeue at a server that is down would excuse an item.
 */
export function beginAudit(state: ClientsState, nowMs: number): ClientTask | undefined {
  if (state.acknowledged === 0 || state.auditSinceMs !== undefined || nowMs < state.auditDueMs) return undefined;
  const audit = { server: state.audits++ % state.settings.servers.length, unread: [...state.keys] };
  state.auditSinceMs = nowMs;
  return state.kind === 'queue'
    ? { is: 'write', key: '', audit }
    : { is: 'read', key: audit.unread.shift() ?? '', audit };
}

/** Returns the next call of an audit; undefined if it has ended. A queue is read until it is empty. */
export function continueAudit(
  state: ClientsState,
  audit: Audit,
  { error, seen = [] }: CallOutcome,
  nowMs: number,
): ClientTask | undefined {
  const isQueue = state.kind === 'queue';
  const key = isQueue && seen.length > 0 ? '' : audit.unread.shift();
  if (key !== undefined && error === undefined) return { is: 'read', key, audit };
  const pauseMs = isQueue ? drainEveryMs : auditEveryMs * slowdownOf(state);
  state.auditSinceMs = undefined;
  state.auditDueMs = nowMs + (error === undefined ? pauseMs : nextServerMs);
  return undefined;
}
