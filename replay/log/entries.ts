/** What a developer reads of a run: the lines that programs have logged, their calls, and what became of their connections. */

/** Times are ms since the beginning of the run. Clients, servers and containers are the addresses of their actors. */
interface Entry {
  readonly atMs: number;
  /** The ID of the message or timer whose record shows it. */
  readonly id: string | undefined;
}

/** A line that a container has written. Colour codes are gone. */
export interface LoggedLine extends Entry {
  readonly kind: 'line';
  readonly container: string;
  readonly stream: 'stdout' | 'stderr';
  readonly text: string;
}

/** The two ends of a connection. */
export interface ConnectionEnds {
  /** The ID of the connection. */
  readonly flow: string;
  readonly client: string;
  /** The container that has accepted it; undefined if none has. */
  readonly server: string | undefined;
  /** The address that the client has dialled, before a Service has translated it. */
  readonly ip: string;
  readonly port: number;
}

/** A request and its answer, or bytes of a protocol that Troupe does not read. `atMs` is when it was sent. */
export interface Call extends Entry, ConnectionEnds {
  readonly kind: 'call';
  readonly protocol: 'http' | 'postgres' | 'redis' | 'nats' | 'bytes';
  /** Such as `POST /orders {"id":7}`, `SELECT … [7]` or `SET a 1`. Empty for what a server sends unasked. */
  readonly request: string;
  /** When the request reached the server; undefined if it never did. */
  readonly arrivedMs: number | undefined;
  /** Undefined if the server has sent none, or the protocol has none for this request. */
  readonly answer: CallAnswer | undefined;
  /** Whether the protocol owes an answer. False also where `isAnswerUnknown`. */
  readonly expectsAnswer: boolean;
  /** Set if the server may have answered after the last record, in missing ones, or in bytes that could not be read. */
  readonly isAnswerUnknown?: true;
}

export interface CallAnswer {
  /** When the server sent it, and when it reached the client, if it did. */
  readonly sentMs: number;
  readonly arrivedMs: number | undefined;
  /** Such as `401 {"error":"expired"}`, `UPDATE 1` or `READONLY You can't write against a read only replica.` */
  readonly text: string;
  /** An HTTP status from 400, or the error of another protocol. */
  readonly isError: boolean;
  readonly status?: number;
  /** Set if PostgreSQL has said after it that the connection is in a transaction. */
  readonly isInTransaction?: true;
}

/** The beginning or the end of a connection, or a failure to open one. */
export interface ConnectionChange extends Entry, ConnectionEnds {
  readonly kind: 'connection';
  /** `unanswered`: nothing came back for the attempt to open it. */
  readonly change: 'opened' | 'refused' | 'unreachable' | 'unanswered' | 'closed' | 'reset';
  /** Who has closed or reset it. */
  readonly by?: 'client' | 'server';
  /** For its end: the ms since the side that has ended it last sent or received anything. */
  readonly idleMs?: number;
  /** The ms that the client has waited for it to open, or at its end for an answer. `atMs` of an unanswered one is its beginning. */
  readonly waitedMs?: number;
  /** Why it broke, in the words of its client, such as `unexpected EOF`. */
  readonly reason?: string;
}

export type LogEntry = LoggedLine | Call | ConnectionChange;
