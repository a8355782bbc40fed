/**
 * The log lines in which clients and proxies note what their packets do not show: that a request has failed, and which
 * request a call is made for. `troupe trace why` reads them. They change nothing in a run.
 */

import type { Self } from '../actor.ts';
import type { Packet } from '../messages/network.ts';
import type { FailureKind } from '../messages/traffic.ts';
import type { Bottleneck } from '../reasons/cause.ts';

/** One try of a request, as far as it has come. */
export type TryNote = {
  /** The client's number of the try, which its packets have as `exchange`; 0 on a socket. */
  readonly number: number;
  /** The host that the client has called. */
  readonly host: string;
  /** Its connection, if it has one. */
  readonly flow?: string | undefined;
  /** The number of its last DNS request. */
  readonly lookup?: number | undefined;
  /** Whether it waits for a free connection. */
  readonly isQueued?: boolean | undefined;
  /** The request that it is made for, by `requestKey`. */
  readonly serves?: string | undefined;
};

/** The fields of each line, by its text. */
export interface RequestNotes {
  'call sent': TryNote;
  'request failed': TryNote & {
    /** The number of the request's first try. */
    readonly first: number;
    /** Such as `GET /cart`; empty for bytes that are not HTTP. */
    readonly line: string;
    readonly failure: FailureKind;
    /** The HTTP status; 0 without a response. */
    readonly status: number;
    /** ms since the first try began. */
    readonly tookMs: number;
    /** Whether the request fails with this try. */
    readonly isLast: boolean;
  };
  /** A container has waited for the CPU in the last `forMs`. The processor notes that, with the ID of its busiest container. */
  'cpu delayed': { readonly code: Bottleneck; readonly forMs: number; readonly busiest: string };
  /** A thread has computed for `forMs` without waiting or looking for work. It notes that from one second on. */
  'thread busy': { readonly forMs: number; readonly isMain: boolean };
  /** A node's kernel has dropped a packet. `why` is the line that Linux logs. */
  'packet dropped': { readonly why: string };
  /** A proxy has answered a request itself. `why` completes "the proxy"; `service` is `NAMESPACE/NAME`. */
  'request not passed on': { readonly serves: string; readonly why: string; readonly service?: string | undefined };
}

/** Writes a note. */
export function noteRequest<Text extends keyof RequestNotes>(
  self: Pick<Self, 'log'>,
  text: Text,
  fields: RequestNotes[Text],
): void {
  self.log('debug', text, fields);
}

/** Returns whether the text of a log line is that of a note. */
export function isRequestNote(text: string): text is keyof RequestNotes {
  return (
    text === 'call sent' ||
    text === 'request failed' ||
    text === 'request not passed on' ||
    text === 'cpu delayed' ||
    text === 'thread busy' ||
    text === 'packet dropped'
  );
}

/** Returns the name of a request among all of a run. */
export function requestKey({ flow, exchange = 0 }: Pick<Packet, 'flow' | 'exchange'>): string {
  return `${flow}/${exchange}`;
}
