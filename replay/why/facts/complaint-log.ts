/** What the processes of a run have said: their decisions, and their complaints in logs, in replies, and before they exited. */

import type { Evidence } from '../../../protocol/evidence.ts';
import type { ProcessExited } from '../../../protocol/messages/container.ts';
import type { Packet } from '../../../protocol/messages/network.ts';
import { addToSet } from '../../../protocol/multimap.ts';
import { refusalMessage } from '../../../protocol/rest/logged-refusal.ts';
import { type DecisionNote, decisionNote } from '../../../protocol/trace/decision-notes.ts';
import type { LineLogged, RecordedMessage, TraceRecord } from '../../../protocol/trace/records.ts';
import { lineOfEvidence } from '../../../protocol/words/evidence-words.ts';
import { lastWordsOf } from '../../../story/play/warnings/crash-logs.ts';
import type { CurrentRecord, Sighting } from './sightings.ts';

export interface Complaint extends Sighting, Pick<LineLogged, 'address' | 'message' | 'fields'> {
  readonly isInfo?: boolean;
}

/** The message of the complaint that has the last line of a failed shell or described workload as its `text`. */
export const lastLineMessage = 'last line';
/** That of an HTTP error for a client outside of pods, and that of an error that one component returns to another. */
export const errorResponseMessage = 'error response';
export const errorReplyMessage = 'error reply';
/** The lines of the level `debug` that tell of a failure. */
const debugMessages = new Set([refusalMessage, 'request failed', 'packet dropped', 'sync failed']);
/** The most complaints that are kept with one message. */
const complaintsMax = 20_000;

/** Collects the complaints. It handles the records of a trace in their order. */
export class ComplaintLog {
  readonly all: Complaint[] = [];
  /** By each object that they name. A list has those of one kind of component about one object. */
  readonly decisions = new Map<string, Set<(DecisionNote & Sighting)[]>>();
  readonly #lists = new Map<string, (DecisionNote & Sighting)[]>();
  readonly #counts = new Map<string, number>();
  readonly #current: CurrentRecord;

  constructor(current: CurrentRecord) {
    this.#current = current;
  }

  handleRecord(record: TraceRecord): void {
    if (record.what === 'message.sent') this.#handleSent(record.message);
    else if (record.what === 'evidence.reported') this.#handleEvidence(record.address, record.evidence);
    else if (record.what === 'line.logged' && record.message === decisionNote) this.#addDecision(record);
    else if (record.what === 'line.logged' && (record.level !== 'debug' || debugMessages.has(record.message))) {
      const { address, level, message, fields } = record;
      this.#add({ address, message, fields, isInfo: level === 'info' });
    }
  }

  #handleEvidence(address: string, evidence: Evidence): void {
    const { level, message, fields } = lineOfEvidence(evidence);
    // An answer quotes an exception with the run's log.
    if (level !== 'debug' && evidence.type !== 'program.panicked')
      this.#add({ address, message, fields, isInfo: level === 'info' });
  }

  #handleSent({ type, from: address, to, body }: RecordedMessage): void {
    if (type === 'packet.forward') {
      const { payload, origin } = body as Packet;
      if (payload.kind === 'response' && payload.status >= 400 && to === origin && !to.includes('.pod.'))
        this.#add({ address, message: errorResponseMessage, fields: { status: payload.status, to } });
    } else if (type === 'process.exited') {
      const { exitCode, log } = body as ProcessExited['body'];
      const text = lastWordsOf(log?.lines);
      // Above 128, a signal has ended it.
      if (text !== undefined && exitCode > 0 && exitCode <= 128)
        this.#add({ address, message: lastLineMessage, fields: { text } });
    } else if (type.endsWith('.refused') || type.endsWith('.failed')) {
      const text = (body as { message?: unknown } | undefined)?.message;
      if (typeof text === 'string') this.#add({ address, message: errorReplyMessage, fields: { text, to } });
    }
  }

  #addDecision({ address, fields }: LineLogged): void {
    const note = fields as DecisionNote;
    const { about, fieldsOf = about, does } = note;
    const [own, other] = [about, fieldsOf].map(({ kind, namespace, name }) => `${kind} ${namespace} ${name}`);
    const all = this.#lists.getOrInsert(`${own} ${address.split('.').at(-1)}`, []);
    if (!does && !all.at(-1)?.does) return;
    all.push({
      ...note,
      ...this.#current.sighting({ object: `${about.kind.toLowerCase()}/${about.name}`, uid: about.uid }),
    });
    for (const key of [own, other]) addToSet(this.decisions, key as string, all);
  }

  #add(complaint: Omit<Complaint, keyof Sighting>): void {
    const count = (this.#counts.get(complaint.message) ?? 0) + 1;
    this.#counts.set(complaint.message, count);
    if (count <= complaintsMax) this.all.push({ ...complaint, ...this.#current.sighting() });
  }
}
