/** What the clients of one container know. It serves only to choose their next calls. */

import { type CallSettings, type DataKind, dataKinds } from '../../../protocol/client-history.ts';
import type { BuiltInProcess } from '../built-in-program.ts';
import type { Timer } from '../program.ts';

/** One client reads everything at one server. */
export interface Audit {
  /** The index of the server. */
  readonly server: number;
  readonly unread: string[];
}

/** What a client does next. A write with `old` is a compare-and-swap. */
export type ClientTask = { readonly key: string; readonly audit?: Audit } & (
  | { readonly is: 'write'; readonly old?: number | undefined; readonly isDelete?: true }
  | { readonly is: 'read' | 'maintain' | 'replaceMember' }
);

/** A call that waits for its answer. */
export type OpenCall = ClientTask & {
  readonly server: string;
  readonly value: number;
  /** The values that are stale once this write is acknowledged. */
  readonly replaces: readonly number[];
  /** Whether it deletes a key of which no other delete is unacknowledged. */
  readonly isOnlyDelete?: boolean;
};

export interface Client {
  /** From 1 on. */
  readonly number: number;
  /** The index of the server that it calls. */
  server: number;
  call: OpenCall | undefined;
  /** When its calls began to fail. */
  failingSinceMs: number | undefined;
  /** What it is at, if it is an inspector. */
  inspection?: Inspection | undefined;
}

/** A call of `inspections.ts` that an inspector tries to make. */
export interface Inspection {
  readonly name: string;
  readonly key: string;
  /** The name of its worklist. */
  readonly list: string;
}

/** The keys for which a kind of call has yet to succeed. */
export interface Worklist {
  readonly name: string;
  /** Undefined if any server will do. */
  readonly server: string | undefined;
  keys: Set<string>;
  dueMs: number;
  triedMs: number;
  /** When its first key began to fail, and how many inspections have failed since. */
  failingSinceMs: number | undefined;
  failures: number;
  /** Whether another key has succeeded since the first one last failed. */
  hasServed: boolean;
  /** Whether it is the turn of the other keys. */
  triesOthers: boolean;
}

export interface Inspections {
  readonly lists: Map<string, Worklist>;
  /** The timer of each inspector, by its number. */
  readonly timers: Map<number, Timer | undefined>;
  /** By each server that has stopped serving: when the others are inspected; undefined until they take a write. */
  readonly outages: Map<string, number | undefined>;
  /** With `count: 1` no two calls overlap. These clients wait for their turns. */
  readonly queued: number[];
}

/** The values that a register is known to have had, of which 0 stands for none. */
export interface KnownValues {
  readonly current: Set<number>;
  readonly replaced: Set<number>;
}

/** What the readers of `readers.ts` share. */
export interface Readers {
  /** The numbers of those that have neither a call nor a timer. */
  readonly asleep: number[];
  /** The last timer of each of the others, by its number. */
  readonly pauses: Map<number, Timer>;
  /** The kinds of calls whose last one at a server has succeeded, as `read SERVER`. */
  readonly served: Set<string>;
  /** The key of the last acknowledged write. */
  key: string;
  isOutage: boolean;
  wokenMs: number;
}

/** A client of `watchers.ts`. */
export interface WatchingClient {
  readonly number: number;
  /** The index of the server that it returns to. The one that replays has none. */
  readonly home: number | undefined;
  server: number;
  /** The number of its current watch. */
  watch: number;
  /** The revision from which on it asks for events. */
  from: number;
}

export interface Watches {
  /** They are numbered after the readers. */
  readonly watchers: readonly WatchingClient[];
  /** The oldest revision that the last refusal has named. */
  oldest: number;
  /** The revision after the newest event. */
  next: number;
  /** Whether the last replay got no events. */
  isOutage: boolean;
}

/** What `replacements.ts` knows. */
export interface Replacements {
  /** The last UID of each claim, by its namespace and name. */
  readonly claims: Map<string, string>;
  /** By server: when it is to be replaced; never while that call is open. */
  readonly dueMs: Map<string, number>;
}

export interface ClientsState {
  readonly settings: CallSettings;
  readonly kind: DataKind;
  /** The optional calls that the adapter has. */
  readonly options: readonly string[];
  /** Then come the readers. The inspectors are last, and are numbered after the watchers. */
  readonly clients: readonly Client[];
  readonly readers: Readers;
  readonly inspections: Inspections;
  /** Only if the adapter can watch. */
  readonly watches?: Watches;
  /** Only if it can delete: the keys with a delete that is not acknowledged. Only inspectors repeat it, so that it mostly stays clear which one a read has seen. */
  readonly deleting?: Set<string>;
  /** Only if it can replace a member. */
  readonly replacements?: Replacements;
  /** The keys that were written. All but registers have only the empty one. */
  readonly keys: Set<string>;
  /** By key; only where reads may be stale. */
  readonly registers: Map<string, KnownValues>;
  /** How many starts and ends of calls were logged. */
  events: number;
  /** The number of the last write. */
  written: number;
  acknowledged: number;
  audits: number;
  /** When the audit began that is under way. */
  auditSinceMs: number | undefined;
  auditDueMs: number;
  maintenanceDueMs: number;
  /** The last problem that was printed, until a call with this name succeeds. */
  problem: { readonly name: string; readonly text: string } | undefined;
}

/** A note is the number of a client, or 0 while the adapter is asked for its calls. */
export type ClientsProcess = BuiltInProcess<ClientsState, number>;

/** Each so many acknowledged writes make the pauses longer by their first length, since reads grow with them. */
const writesPerSlowdown = 2000;

export function initialClients(settings: CallSettings, kind: DataKind, options: readonly string[]): ClientsState {
  const { count, servers } = settings;
  const hasReaders = kind !== 'queue' && servers.length > 1 && count > 1;
  const clients = Array.from({ length: count + (hasReaders ? servers.length : 0) }, (_, i) =>
    clientOf(i + 1, i % servers.length),
  );
  const watches = options.includes('watch') ? initialWatches(servers, clients.length + 1) : undefined;
  const firstInspector = clients.length + (watches?.watchers.length ?? 0) + 1;
  const inspectors = servers.map((_, server) => clientOf(firstInspector + server, server));
  return {
    settings,
    kind,
    options,
    clients: [...clients, ...inspectors],
    inspections: initialInspections(inspectors),
    readers: {
      asleep: clients.slice(count).map(({ number }) => number),
      pauses: new Map(),
      served: new Set(),
      key: kind === 'register' ? 'k0' : '',
      isOutage: false,
      wokenMs: 0,
    },
    ...(watches && { watches }),
    ...(options.includes('delete') && { deleting: new Set<string>() }),
    ...(options.includes('replaceMember') && { replacements: { claims: new Map(), dueMs: new Map() } }),
    keys: new Set(),
    registers: new Map(),
    events: 0,
    written: 0,
    acknowledged: 0,
    audits: 0,
    auditSinceMs: undefined,
    auditDueMs: 0,
    maintenanceDueMs: 0,
    problem: undefined,
  };
}

export function initialInspections(inspectors: readonly Client[]): Inspections {
  const timers = new Map(inspectors.map(({ number }) => [number, undefined]));
  return { lists: new Map(), timers, outages: new Map(), queued: [] };
}

function clientOf(number: number, server: number): Client {
  return { number, server, call: undefined, failingSinceMs: undefined };
}

function initialWatches(servers: readonly string[], firstNumber: number): Watches {
  const homes = [...servers.keys(), undefined];
  const watchers = homes.map((home, i) => ({ number: firstNumber + i, home, server: home ?? 0, watch: 1, from: 1 }));
  return { watchers, oldest: 1, next: 1, isOutage: false };
}

/** Counts the start or the end of a call, and returns its place in the history. */
export function nextEvent(process: ClientsProcess, client: Client | WatchingClient) {
  return { order: process.state.events++, atMs: process.monotonic(), client: client.number };
}

/** Returns how much longer than at first all pauses are. */
export function slowdownOf({ acknowledged }: ClientsState): number {
  return 1 + Math.floor(acknowledged / writesPerSlowdown);
}

/** Returns the name that a call has in the adapter. */
export function nameOf({ kind }: ClientsState, task: ClientTask): string {
  if (task.is === 'maintain' || task.is === 'replaceMember') return task.is;
  if (task.is === 'write' && task.isDelete) return 'delete';
  return task.is === 'write' && task.old !== undefined ? 'compareAndSwap' : dataKinds[kind][task.is];
}
