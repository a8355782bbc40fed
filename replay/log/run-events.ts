/** What stands between the lines of a log: the starts and ends of containers, and what stories and users do to the cluster. */

import { messageId } from '../../protocol/message.ts';
import type { ProcessExited, SignalSend } from '../../protocol/messages/container.ts';
import type { ExecRun } from '../../protocol/messages/streaming.ts';
import { describeWrite, isWrite, type WriteBody } from '../../protocol/text/api-writes.ts';
import { shellQuote } from '../../protocol/text/shell-quote.ts';
import type { RecordedMessage, TraceRecord } from '../../protocol/trace/records.ts';
import type { TraceHeader } from '../../trace/format/header.ts';
import { clientMatcher } from '../whatif/outside-inputs.ts';
import { isContainer } from './connection-log.ts';
import { containerInputOf } from './container-starts.ts';
import type { ValueWords } from './value-words.ts';

export interface LogEvent {
  /** A `step` is a write to the API from outside the cluster. */
  readonly kind: 'fault' | 'step' | 'container';
  /** ms since the beginning of the run. */
  readonly atMs: number;
  readonly id: string | undefined;
  /** For the kind `container`: its address. The text then completes its name. */
  readonly container?: string;
  readonly text: string;
}

/** Reads the events other than faults, which the outline of a trace has. */
export class RunEvents {
  readonly #beginMs: number;
  readonly #isClient: (address: string) => boolean;
  /** The texts wait until all Secrets are known. */
  readonly #events: (Omit<LogEvent, 'text'> & { readonly describe: (words: ValueWords) => string })[] = [];
  readonly #exited = new Set<string>();

  constructor({ cluster }: TraceHeader, beginMs: number) {
    this.#beginMs = beginMs;
    this.#isClient = clientMatcher((cluster?.addons ?? []).flatMap(({ components }) => components));
  }

  handleRecord(record: TraceRecord): void {
    const atMs = record.clockMs - this.#beginMs;
    if (record.what === 'message.sent') this.#handleSent(record.message, atMs);
    else if (record.what === 'actor.spawned' && containerInputOf(record) !== undefined) {
      const { address, incarnation, machine } = record;
      this.#exited.delete(address);
      this.#addOfContainer(address, atMs, undefined, () => `starts${incarnation > 1 ? ' again' : ''} on ${machine}`);
    } else if (record.what === 'actor.ended' && isContainer(record.address) && !this.#exited.has(record.address))
      this.#addOfContainer(record.address, atMs, undefined, () => 'was killed');
  }

  events(words: ValueWords): readonly LogEvent[] {
    return this.#events.map(({ describe, ...event }) => ({ ...event, text: describe(words) }));
  }

  #handleSent(message: RecordedMessage, atMs: number): void {
    const { type, from, to, body } = message;
    if (type === 'process.exited' && isContainer(from) && !this.#exited.has(from)) {
      const { exitCode, reason } = body as ProcessExited['body'];
      const why = reason === undefined || reason === 'Error' || reason === 'Completed' ? '' : ` (${reason})`;
      this.#exited.add(from);
      this.#addOfContainer(from, atMs, messageId(message), () => `exited with code ${exitCode}${why}`);
    } else if (type === 'signal.send' && isContainer(to)) {
      const { signal } = body as SignalSend['body'];
      this.#addOfContainer(to, atMs, messageId(message), () => `gets ${signal}`);
    } else if (type === 'exec.run') {
      const { command } = body as ExecRun['body'];
      const describe = (words: ValueWords) =>
        `runs ${words.text(command.map((word) => shellQuote(words.hide(word))).join(' '))}`;
      this.#addOfContainer(to, atMs, messageId(message), describe);
    } else if (isWrite(type) && this.#isClient(from)) {
      const describe = () => describeWrite(type, body as WriteBody);
      this.#events.push({ kind: 'step', atMs, id: messageId(message), describe });
    }
  }

  #addOfContainer(container: string, atMs: number, id: string | undefined, describe: (words: ValueWords) => string) {
    this.#events.push({ kind: 'container', atMs, id, container, describe });
  }
}
