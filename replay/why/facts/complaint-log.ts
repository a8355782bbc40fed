/** What the processes of a run have complained of: in their logs, and in their last line before they exited. */

import { madeUpEnd } from '../../../lab/story/play/warnings/crash-logs.ts';
import { programLogged } from '../../../protocol/container-program.ts';
import type { ProcessExited } from '../../../protocol/messages/container.ts';
import { refusalMessage } from '../../../protocol/rest/logged-refusal.ts';
import type { LineLogged, TraceRecord } from '../../../protocol/trace/records.ts';

export interface Complaint extends Pick<LineLogged, 'address' | 'message' | 'fields'> {
  readonly atMs: number;
}

/** The message of the complaint that has a failed program's last line as its `text`. */
export const lastLineMessage = 'last line';
/** The most complaints that are kept with one message. */
const complaintsMax = 20_000;

/** Collects the complaints. It handles the records of a trace in their order. */
export class ComplaintLog {
  readonly all: Complaint[] = [];
  readonly #counts = new Map<string, number>();

  handleRecord(record: TraceRecord, atMs: number): void {
    if (record.what === 'line.logged') {
      const { address, level, message, fields } = record;
      const isNoted = message === refusalMessage || message === 'request failed' || message === programLogged;
      if (isNoted || level === 'warn' || level === 'error') this.#add({ address, message, fields, atMs });
    } else if (record.what === 'message.sent' && record.message.type === 'process.exited') {
      const { exitCode, log } = record.message.body as ProcessExited['body'];
      const text = log?.lines.findLast((line) => !madeUpEnd.test(line.text))?.text;
      // Above 128, a signal has ended it.
      if (text === undefined || exitCode === 0 || exitCode > 128) return;
      this.#add({ address: record.message.from, message: lastLineMessage, fields: { text }, atMs });
    }
  }

  #add(complaint: Complaint): void {
    const count = (this.#counts.get(complaint.message) ?? 0) + 1;
    this.#counts.set(complaint.message, count);
    if (count <= complaintsMax) this.all.push(complaint);
  }
}
