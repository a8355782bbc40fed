/** Messages of the egress: HTTP requests that leave the run, and the responses of the real servers. */

import type { Message } from '../message.ts';

/** The content of a request or response, or a part of it: text, or other bytes in Base64. */
export interface HttpContent {
  content: string;
  isBase64?: boolean;
}

/** What the client of a TLS connection expects of the server's certificate. */
export interface TlsExpectation {
  /** The name that the certificate must have. */
  serverName: string;
  /** The authorities that may have signed it, in PEM. By default those of the system. */
  authorities?: string;
  /** Whether any certificate will do. */
  isUnchecked?: boolean;
  /** Set with `isUnchecked` if the real client would check it. */
  isCheckOmitted?: boolean;
  /** Whether the client shows the certificate of the aggregation layer. */
  isAggregator?: boolean;
}

/** Sends an HTTP request to a real server. Reply: `server.responded` or `server.failed`. */
export type ServerCall = Message<
  'server.call',
  {
    /** `127.0.0.1:9443` */
    address: string;
    method: string;
    path: string;
    headers: Readonly<Record<string, string>>;
    /** Absent for a connection without TLS. */
    tls?: TlsExpectation;
    /** The ms until the response must be there; its head, if the content is streamed. */
    timeoutMs: number;
    /** Whether the content of the response is read as a stream, part by part. */
    isStreamed?: boolean;
    /** Whether a server that accepts the connection, but speaks no HTTP, counts as one that responds with 200. */
    isProbe?: boolean;
  } & HttpContent
>;
/** A response. If its content is streamed, `stream` is the number for `content.read`. */
export type ServerResponded = Message<
  'server.responded',
  { status: number; headers: Readonly<Record<string, string>>; stream?: number } & HttpContent
>;
/** The server did not respond. `message` is the error that a Go client would report. */
export type ServerFailed = Message<'server.failed', { reason: 'refused' | 'broken' | 'timeout'; message: string }>;

/**
 * Opens a stream with the body of a response. It ends with the reason `ended` when the response is complete. Stream:
 * `content.received`.
 */
export type ContentRead = Message<'content.read', { stream: number }>;
export type ContentReceived = Message<'content.received', HttpContent>;

/**
 * Opens a TCP connection to a real server. Its bytes come as the text of `byte-text.ts`, after an empty part when it is open.
 * The stream ends with the reason `ended`, or else with an error. Stream: `content.received`.
 */
export type ServerConnect = Message<'server.connect', { address: string }>;
/** Writes bytes to the connection of a stream. With `isLast` no more follow. */
export type ServerWrite = Message<'server.write', { stream: number; text: string; isLast: boolean }>;
