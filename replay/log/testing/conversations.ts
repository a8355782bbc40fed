/** Makes the records of a connection from what its two sides have written, and reads them as a log does. */

import * as fc from 'fast-check';
import { decodeBytes } from '../../../protocol/byte-text.ts';
import type { Packet, Payload } from '../../../protocol/messages/network.ts';
import type { RecordedMessage, TraceRecord } from '../../../protocol/trace/records.ts';
import type { Call } from '../entries.ts';
import type { Side } from '../recorded-connection.ts';
import { RunLog } from '../run-log.ts';
import type { ValueOptions } from '../value-words.ts';

/** What a side writes at once. It arrives before the next turn is written. */
export type Turn = readonly [side: Side, written: string | Uint8Array];

export const addresses = { client: 'c.node.a.pod.1.container.api', server: 'c.node.b.pod.2.container.db' };
const connection = { server: addresses.server, process: 'p', way: [], wayBack: [], isRaw: true } as const;

/** The sizes of packets, which repeat. */
export const packetSizes = fc.array(fc.oneof(fc.integer({ min: 1, max: 9 }), fc.integer({ min: 1, max: 300 })), {
  minLength: 1,
  maxLength: 20,
});

/** Collects the records of one connection. A packet is sent every 10 ms, and takes 1 ms. */
export class ConnectionRecords {
  readonly records: TraceRecord[] = [];
  atMs = 0;
  #seq = 0;

  open(): this {
    this.pass('client', { kind: 'open', bytes: 0, isRaw: true });
    return this.pass('server', { kind: 'accepted', bytes: 0, connection });
  }

  write(turns: readonly Turn[], sizes: readonly number[] = [Number.POSITIVE_INFINITY]): this {
    let count = 0;
    for (const [side, written] of turns) {
      const bytes = typeof written === 'string' ? Buffer.from(written) : written;
      for (let at = 0; at < bytes.length;) {
        const piece = bytes.subarray(at, at + (sizes[count++ % sizes.length] as number));
        this.pass(side, { kind: 'data', bytes: piece.length, text: decodeBytes(piece) });
        at += piece.length;
      }
    }
    return this;
  }

  pass(side: Side, payload: Payload, { isLost = false, exchange = 1 } = {}): this {
    const isOfClient = side === 'client';
    const dialled = { ip: '10.96.0.7', port: 1234 };
    const source = { ip: '10.244.0.2', port: 40_000 };
    const body: Packet = {
      flow: 'flow',
      protocol: 'TCP',
      src: isOfClient ? source : dialled,
      dst: isOfClient ? dialled : source,
      origin: addresses.client,
      hops: 0,
      exchange,
      payload,
      connection: isOfClient && payload.kind !== 'open' ? connection : undefined,
    };
    const message = this.send(side, 'packet.forward', body);
    if (!isLost)
      this.records.push({
        ...this.#timeIn(1),
        what: 'message.delivered',
        message,
        receiver: message.to,
        isUnordered: false,
      });
    return this;
  }

  send(side: Side, type: string, body: unknown): RecordedMessage {
    const to = addresses[side === 'client' ? 'server' : 'client'];
    const time = this.#timeIn(9);
    const ids = { seq: ++this.#seq, causeFrom: '', causeSeq: 0, request: 0, stream: 0, place: 0, role: 0 };
    const message = { ...ids, type, body, from: addresses[side], to, sentAt: time.atMs };
    this.records.push({ ...time, what: 'message.sent', message });
    return message;
  }

  loseRecords(): this {
    this.records.push({ ...this.#timeIn(0), what: 'records.lost', count: 1, why: 'a test' });
    return this;
  }

  /** Returns the log of a run that goes on for some more time. */
  log(options?: ValueOptions, moreMs = 5000): RunLog {
    const log = new RunLog(0, options);
    for (const record of this.records) log.handleRecord(record);
    log.handleRecord({ ...this.#timeIn(moreMs), what: 'fault.told', fault: '' });
    return log;
  }

  /** Returns each call as `request → answer`, with `!` before an error. */
  calls(options?: ValueOptions): string[] {
    return this.log(options)
      .entries()
      .flatMap((entry) => (entry.kind === 'call' ? shortCall(entry) : []));
  }

  #timeIn(ms: number) {
    this.atMs += ms;
    return { atMs: this.atMs, clockMs: this.atMs, host: '' };
  }
}

function shortCall({ request, answer, expectsAnswer, isAnswerUnknown }: Call): string {
  const answered = answer && `${answer.isError ? '!' : ''}${answer.text}`;
  const result = answered ?? (isAnswerUnknown ? 'unknown' : expectsAnswer ? 'nothing' : undefined);
  return result === undefined ? request : `${request} → ${result}`.trimStart();
}

/** Returns the calls of a conversation, after checking that they are the same wherever packets cut its bytes. */
export async function callsAtAnyCut(turns: readonly Turn[], options?: ValueOptions): Promise<string[]> {
  const whole = new ConnectionRecords().open().write(turns).calls(options);
  const isSame = (sizes: readonly number[]) =>
    new ConnectionRecords().open().write(turns, sizes).calls(options).join('\n') === whole.join('\n');
  await fc.assert(fc.property(packetSizes, isSame), { numRuns: 15 });
  return whole;
}
