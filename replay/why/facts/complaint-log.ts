/** What the processes of a run have complained of: in their logs, in their replies, and in their last line before they exited. */

import { programLogged } from '../../../protocol/container-program.ts';
import type { ProcessExited } from '../../../protocol/messages/container.ts';
import type { Packet } from '../../../protocol/messages/network.ts';
import { refusalMessage } from '../../../protocol/rest/logged-refusal.ts';
import type { LineLogged, RecordedMessage, TraceRecord } from '../../../protocol/trace/records.ts';
import { madeUpEnd } from '../../../story/play/warnings/crash-logs.ts';

export interface Complaint extends Pick<LineLogged, 'address' | 'message' | 'fields'> {
  readonly atMs: number;
  readonly isInfo?: boolean;
}

/** The message of the complaint that has a failed program's last line as its `text`. */
export const lastLineMessage = 'last line';
/** That of an HTTP error for a client outside of pods, and that of an error that one component returns to another. */
export const errorResponseMessage = 'error response';
export const errorReplyMessage = 'error reply';
/** The lines of the level `debug` that tell of a failure. */
const debugMessages = new Set([refusalMessage, programLogged, 'request failed', 'packet dropped', 'sync failed']);
/** The most complaints that are kept with one message. */
const complaintsMax = 20_000;

/** Collects the complaints. It handles the records of a trace in their order. */
export class ComplaintLog {
  readonly all: Complaint[] = [];
  readonly #counts = new Map<string, number>();

  handleRecord(record: TraceRecord, atMs: number): void {
    if (record.what === 'message.sent') this.#handleSent(record.message, atMs);
    else if (record.what === 'line.logged' && (record.level !== 'debug' || debugMessages.has(record.message))) {
      const { address, level, message, fields } = record;
      this.#add({ address, message, fields, atMs, isInfo: level === 'info' });
    }
  }

  #handleSent({ type, from: address, to, body }: RecordedMessage, atMs: number): void {
    if (type === 'packet.forward') {
      const { payload, origin } = body as Packet;
      if (payload.kind === 'response' && payload.status >= 400 && to === origin && !to.includes('.pod.'))
        this.#add({ address, message: errorResponseMessage, fields: { status: payload.status, to }, atMs });
    } else if (type === 'process.exited') {
      const { exitCode, log } = body as ProcessExited['body'];
      const text = log?.lines.findLast((line) => !madeUpEnd.test(line.text))?.text;
      // Above 128, a signal has ended it.
      if (text !== undefined && exitCode > 0 && exitCode <= 128)
        this.#add({ address, message: lastLineMessage, fields: { text }, atMs });
    } else if (type.endsWith('.refused') || type.endsWith('.failed')) {
      const text = (body as { message?: unknown } | undefined)?.message;
      if (typeof text === 'string') this.#add({ address, message: errorReplyMessage, fields: { text, to }, atMs });
    }
  }

  #add(complaint: Complaint): void {
    const count = (this.#counts.get(complaint.message) ?? 0) + 1;
    this.#counts.set(complaint.message, count);
    if (count <= complaintsMax) this.all.push(complaint);
  }
}
