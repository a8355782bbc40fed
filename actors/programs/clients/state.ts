/** What the clients of one container know. */

import type { ClientsProgram } from '../../../protocol/client-history.ts';
import { getOrCreate } from '../../../protocol/memoize.ts';
import type { BuiltInProcess } from '../built-in-program.ts';
import { type DataKind, dataKinds } from './calls.ts';
import { emptyHistory, type KeyHistory } from './key-history.ts';
import { emptyAccount, type QueueAccount } from './queue-account.ts';
import type { MissedWrites } from './stale-reads.ts';

/** What a client does next. A write with `old` is a compare-and-swap. */
export type ClientTask =
  | { readonly is: 'write'; readonly key: string; readonly old?: number | undefined }
  | { readonly is: 'read' | 'maintain'; readonly key: string };

/** A call that waits for its answer. */
export type OpenCall = ClientTask & { readonly startMs: number; readonly value: number };

export interface Client {
  /** From 1 on. */
  readonly number: number;
  /** The index of the server that it calls. */
  server: number;
  call: OpenCall | undefined;
  /** When its calls began to fail. */
  failingSinceMs: number | undefined;
}

/** One client reads everything, after a write of its own. That shows old losses, and that the server still serves. */
export interface Audit {
  readonly client: number;
  /** When that write began. */
  readonly fromMs: number;
  readonly unread: string[];
}

export interface ClientsState {
  readonly settings: Required<ClientsProgram>;
  readonly kind: DataKind;
  /** The optional calls that the adapter has. */
  readonly options: readonly string[];
  readonly clients: readonly Client[];
  /** By key. All but registers have only the empty one. */
  readonly histories: Map<string, KeyHistory>;
  readonly queue: QueueAccount;
  readonly missed: MissedWrites;
  /** The number of the last write. */
  written: number;
  acknowledged: number;
  audit: Audit | undefined;
  auditDueMs: number;
  maintenanceDueMs: number;
  /** The last problem that was logged since the clients were served. */
  problem: string | undefined;
}

/** A note is the number of a client, or 0 while the adapter is asked for its calls. */
export type ClientsProcess = BuiltInProcess<ClientsState, number>;

export function withDefaults(given: ClientsProgram): Required<ClientsProgram> {
  const { servers = [''], adapter = '127.0.0.1', count = Math.max(3, servers.length) } = given;
  const { intervalMs = 400, timeoutMs = 2000, valueBytes = 1000, dirtyReads = false, staleForMs = 0 } = given;
  return { servers, adapter, count, intervalMs, timeoutMs, valueBytes, dirtyReads, staleForMs };
}

export function initialClients(
  settings: Required<ClientsProgram>,
  kind: DataKind,
  options: readonly string[],
): ClientsState {
  const clients = Array.from({ length: settings.count }, (_, i) => ({
    number: i + 1,
    server: i % settings.servers.length,
    call: undefined,
    failingSinceMs: undefined,
  }));
  return {
    settings,
    kind,
    options,
    clients,
    histories: new Map(),
    queue: emptyAccount(),
    missed: new Map(),
    written: 0,
    acknowledged: 0,
    audit: undefined,
    auditDueMs: 0,
    maintenanceDueMs: 0,
    problem: undefined,
  };
}

export function historyOf({ histories }: ClientsState, key: string): KeyHistory {
  return getOrCreate(histories, key, emptyHistory);
}

export function serverOf({ settings }: ClientsState, client: Client): string {
  return settings.servers[client.server] ?? '';
}

/** Returns the name that a call has in the adapter. */
export function nameOf({ kind }: ClientsState, task: ClientTask): string {
  if (task.is === 'maintain') return task.is;
  return task.is === 'write' && task.old !== undefined ? 'compareAndSwap' : dataKinds[kind][task.is];
}
