/** The clients of `workload.clients`: their settings, how they call an adapter, and what they report in their log. */

/** Clients that call a server through an adapter, and check what it answers. */
export interface ClientsProgram {
  /** What the adapter connects to, in any form that it understands. Each client begins with another one. */
  servers?: readonly string[];
  /** The host of an adapter that has the store in its own process. By default it is the program of the same image. */
  adapter?: string;
  /** How many clients there are. The default is 3, or one for each server if that is more. */
  count?: number;
  /** The mean time between two writes of one client. The default is 400 ms. */
  intervalMs?: number;
  /** The time after which the outcome of a call is unknown. The default is 2,000 ms. */
  timeoutMs?: number;
  /** The most bytes that follow the number of a value. The default is 1,000. */
  valueBytes?: number;
  /** Whether a read may return a write that is not acknowledged yet, and is lost later. */
  dirtyReads?: boolean;
  /** How long reads may miss an acknowledged write. With this, they are checked only for lost and invented writes. */
  staleForMs?: number;
}

/** The port of every adapter. `GET /` lists its calls, and `POST /NAME` makes one. */
export const adapterPort = 7070;

/** The body of a request to an adapter. It answers with the result, in which each value ends with a line end. */
export interface AdapterCall {
  /** The number of the client. Each has a connection of its own. */
  readonly client: number;
  readonly server: string;
  /** Only a register has keys. */
  readonly key: string;
  readonly value: string;
  /** What `compareAndSwap` expects. */
  readonly old: string;
  readonly timeoutMs: number;
}

/** The messages of the log lines by which a run follows the clients. */
export const clientLogs = {
  /** With `target`, which names what they call. */
  started: 'clients have started',
  /** A write and then a read of everything have succeeded. `lengthMs` is how long that took. */
  served: 'clients were served',
  /** With `problem`, whenever that changes. */
  unserved: 'clients are not served',
  /** With the fields of a `Contradiction`, whose times count back from this line. */
  contradicted: 'clients have seen a contradiction',
} as const;

/** A call of a client, as a finding shows it. */
export interface ShownCall {
  readonly client: number;
  readonly server: string;
  /** `write k2 = 17`. */
  readonly what: string;
  /** `acknowledged`, `returned 16`. */
  readonly outcome: string;
  readonly startMs: number;
  /** Absent if its outcome is unknown. */
  readonly endMs?: number;
}

/** The few calls that no correct server can have answered so, in the order of their starts. */
export interface Contradiction {
  /** The same words for all contradictions of one kind. */
  readonly anomaly: string;
  readonly calls: readonly ShownCall[];
}

/** Returns calls with their times on another clock. */
export function shiftCalls(calls: readonly ShownCall[], byMs: number): ShownCall[] {
  return calls.map(({ startMs, endMs, ...call }) => ({
    ...call,
    startMs: startMs + byMs,
    ...(endMs !== undefined && { endMs: endMs + byMs }),
  }));
}

/** Describes a call without its time: `client 2 at db-0: read k1: returned 16`. */
export function describeCall({ client, server, what, outcome }: ShownCall): string {
  return `client ${client}${server === '' ? '' : ` at ${server}`}: ${what}: ${outcome}`;
}
