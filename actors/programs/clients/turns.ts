/** Decides what a client does in its turn, when its next turn is, and which server it calls. */

import { keysOf } from '../../../protocol/client-history.ts';
import { beginAudit } from './audits.ts';
import { type Client, type ClientsState, type ClientTask, slowdownOf } from './state.ts';

/** The registers, of which two get all writes at a time. So clients meet at a key, and most keys hold old data. */
const keyCount = keysOf('register').length;
const writesPerKey = 8;
/** The share of turns that read a set or a log. */
const readShare = 0.2;
/** The least share of writes that their client reads at once. */
const readBackShare = 0.1;
/** Slow clients read back more of their writes: up to so many a second. */
const readBacksPerSecond = 0.75;
/** The share of writes after the read of a value that are deletes. */
const deleteShare = 0.2;
/** The share of other writes that maintenance may then follow. Compaction right after a delete is the harder case. */
const maintainedWriteShare = 0.25;
const maintenanceEveryMs = 4000;
/** Other clients stop adding to a queue that takes longer than this to empty. */
const drainMs = 1000;

/**
 * Returns the first call of a turn; undefined if the client sits it out. A register is read before it is written, since
 * a write would hide that the one before it is lost.
 */
export function beginTurn(state: ClientsState, nowMs: number, random: () => number): ClientTask | undefined {
  const { kind, auditSinceMs, acknowledged } = state;
  // A server may take no more writes until it is maintained.
  const isOverdue = acknowledged > 0 && nowMs >= state.maintenanceDueMs + maintenanceEveryMs;
  const maintenance = isOverdue ? beginMaintenance(state, nowMs, random) : undefined;
  if (maintenance !== undefined) return maintenance;
  const audit = beginAudit(state, nowMs);
  if (audit !== undefined) return audit;
  if (kind === 'queue') return nowMs > (auditSinceMs ?? nowMs) + drainMs ? undefined : { is: 'write', key: '' };
  if (kind !== 'register') return { is: random() < readShare ? 'read' : 'write', key: '' };
  return { is: 'read', key: `k${Math.floor(acknowledged / writesPerKey + 2 * random()) % keyCount}` };
}

/** Returns the maintenance that follows a write at once, which the server may still have in a buffer. */
export function maintainAfterWrite(
  state: ClientsState,
  write: ClientTask,
  nowMs: number,
  random: () => number,
): ClientTask | undefined {
  const waitsForDelete = state.deleting !== undefined && !('isDelete' in write) && random() >= maintainedWriteShare;
  return waitsForDelete ? undefined : beginMaintenance(state, nowMs, random);
}

/** Returns the maintenance, if it is due. */
export function beginMaintenance(state: ClientsState, nowMs: number, random: () => number): ClientTask | undefined {
  if (!state.options.includes('maintain') || nowMs < state.maintenanceDueMs) return undefined;
  state.maintenanceDueMs = nowMs + maintenanceEveryMs * (0.5 + random());
  return { is: 'maintain', key: '' };
}

/** Returns the read that sometimes follows a write at once. It finds a server that acknowledges a write too early. */
export function readAfterWrite(
  { kind, settings }: ClientsState,
  key: string,
  random: () => number,
): ClientTask | undefined {
  const turnsPerSecond = (settings.count * 1000) / settings.intervalMs;
  // Each read of a register leads to another write, and the turn must end.
  const most = kind === 'register' ? 0.5 : 1;
  const share = Math.min(most, Math.max(readBackShare, readBacksPerSecond / turnsPerSecond));
  return kind !== 'queue' && random() < share ? { is: 'read', key } : undefined;
}

/** Returns the write that follows the read of a register at once. */
export function writeAfterRead(
  state: ClientsState,
  key: string,
  seen: number | undefined,
  random: () => number,
): ClientTask {
  if (seen !== undefined && state.deleting?.has(key) === false && random() < deleteShare)
    return { is: 'write', key, isDelete: true };
  return { is: 'write', key, old: state.options.includes('compareAndSwap') && random() < 0.5 ? seen : undefined };
}

/** A register whose read is stale is left alone, in case its write is lost. A write to another shows whether the server works. */
export const writeAfterStaleRead: ClientTask = { is: 'write', key: `k${keyCount}` };

/** Returns when a client's next turn is. Half of all turns begin on a common beat, so that calls overlap. */
export function nextTurnMs(state: ClientsState, client: Client, nowMs: number, random: () => number): number {
  if (client.failingSinceMs !== undefined)
    return nowMs + Math.min(5000, 100 + (nowMs - client.failingSinceMs) / 10) * (0.5 + random());
  const intervalMs = state.settings.intervalMs * slowdownOf(state);
  const beatMs = (Math.floor(nowMs / intervalMs) + 1) * intervalMs;
  return beatMs + (random() < 0.5 ? random() * 0.2 : random() * intervalMs);
}

/**
 * Returns the index of the server for a client's next turn. After a failure it tries another one, which may be the
 * leader. It often returns to its own, so that a server which is cut off from the others is still asked. With too
 * few clients for that, it goes to any.
 */
export function nextServer({ settings }: ClientsState, client: Client, random: () => number): number {
  const { length } = settings.servers;
  if (client.failingSinceMs !== undefined) return (client.server + 1 + Math.floor(random() * (length - 1))) % length;
  if (random() >= 0.25) return client.server;
  return settings.count < length ? Math.floor(random() * length) : (client.number - 1) % length;
}
