/** Reads the protocol of NATS. A request and the first message to its inbox are one call. PING and PONG are left out. */

import type { ByteStream } from '../byte-stream.ts';
import type { ValueWords } from '../value-words.ts';
import { type ByteRange, canAnswer, type DecodedCall, type ProtocolDecoder } from './decoder.ts';

/** A line, and the message that follows some lines. Servers send each other `RMSG` and `LMSG`. */
interface Operation extends ByteRange {
  readonly name: string;
  readonly args: readonly string[];
  /** The status in its headers, such as `503`. Other headers are not shown, since they can carry passwords. */
  readonly status: string;
  readonly payload: string | undefined;
}

const operationName = /^(INFO|CONNECT|H?PUB|(UN)?SUB|[HRL]?MSG|PING|PONG|\+OK|-ERR|[RL]S[+-]|A[+-])$/;
const silent = ['INFO', 'PING', 'PONG', '+OK'];
/** JetStream's statuses below this, and those that say that it has no message, are no errors. */
const failure = /^(?!404|408)[45]\d\d/;

export const nats: ProtocolDecoder = {
  protocol: 'nats',
  decode(conversation) {
    const { client, server, words } = conversation;
    if (server.text(0, 6) !== 'INFO {' && client.text(0, 9) !== 'CONNECT {') return undefined;
    const sent = readOperations(client);
    const received = readOperations(server);
    const calls: DecodedCall[] = [];
    const byInbox = new Map<string, DecodedCall[]>();
    for (const operation of sent.filter(({ name }) => !silent.includes(name))) {
      const reply = /PUB$/.test(operation.name) ? operation.args[1] : undefined;
      const inbox = reply?.startsWith('_INBOX') ? reply : undefined;
      const request = { start: operation.start, end: operation.end, text: describe(words, operation, inbox) };
      const call = { request, expectsAnswer: false };
      calls.push(call);
      if (inbox !== undefined) byInbox.getOrInsert(inbox, []).push(call);
    }
    const subscribed = new Set(sent.flatMap(({ name, args }) => (name === 'SUB' ? args.slice(0, 1) : [])));
    for (const [inbox, asked] of byInbox) {
      // The reply to an inbox of another connection, or one that is used again, cannot be told from other messages.
      const isOwn = subscribed.has(inbox) || subscribed.has(inbox.replace(/\.[^.]*$/, '.*'));
      const [call] = asked;
      // JetStream answers a request for messages under their own subjects.
      if (call && isOwn && asked.length === 1 && !call.request?.text.includes('.MSG.NEXT.')) call.expectsAnswer = true;
    }
    for (const operation of received.filter(({ name }) => !silent.includes(name))) {
      const { start, end, name, args, status } = operation;
      const isError = name === '-ERR' || failure.test(status);
      const [call] = (name.endsWith('MSG') && byInbox.get(args[0] ?? '')) || [];
      if (call?.expectsAnswer && !call.answer && call.request && canAnswer(conversation, call.request, operation))
        call.answer = { start, end, isError, text: describeContent(words, operation) || '(empty)' };
      else calls.push({ answer: { start, end, isError, text: describe(words, operation) }, expectsAnswer: false });
    }
    return { calls, clientEnd: sent.at(-1)?.end ?? 0, serverEnd: received.at(-1)?.end ?? 0 };
  },
};

/** Returns the operations of a stream, up to the first that is incomplete or malformed. */
function readOperations(stream: ByteStream): readonly Operation[] {
  const operations: Operation[] = [];
  for (let next = readOperation(stream, 0); next !== undefined; next = readOperation(stream, next.end))
    operations.push(next);
  return operations;
}

function readOperation(stream: ByteStream, start: number): Operation | undefined {
  const lineEnd = stream.afterLine(start);
  if (lineEnd < 0) return undefined;
  const line = stream.text(start, lineEnd - 2).trim();
  const [word = '', ...args] = line.split(/[ \t]+/);
  const name = word.toUpperCase();
  if (!operationName.test(name)) return undefined;
  if (!/(PUB|MSG)$/.test(name)) return { name, args, status: '', payload: undefined, start, end: lineEnd };
  const sizes = args.splice(name.startsWith('H') ? -2 : -1);
  if (args.length === 0 || !sizes.every((size) => /^\d{1,10}$/.test(size))) return undefined;
  const payloadStart = lineEnd + (sizes.length > 1 ? Number(sizes[0]) : 0);
  const end = lineEnd + Number(sizes.at(-1));
  if (payloadStart > end || !stream.hasLineEnd(end)) return undefined;
  const [, status = ''] = /^NATS\/1\.0 (\d{3}[^\r]*)/.exec(stream.text(lineEnd, payloadStart)) ?? [];
  return { name, args, status, payload: stream.text(payloadStart, end), start, end: end + 2 };
}

/** Leaves out the options of CONNECT, which has the password, and the inbox of a request. */
function describe(words: ValueWords, operation: Operation, inbox?: string): string {
  const { name, args, payload } = operation;
  if (name === 'CONNECT') return name;
  if (payload === undefined) return `${name} ${words.text(args.join(' '))}`;
  const subjects = name.endsWith('PUB') ? args.filter((subject) => subject !== inbox) : subjectsOfMessage(operation);
  const [subject = '', reply] = subjects.map((one) => words.text(one));
  const parts = [name.replace(/^H/, ''), subject, describeContent(words, operation), reply && `(reply to ${reply})`];
  return parts.filter(Boolean).join(' ');
}

/** A client's message has the number of its subscription after the subject. Those between servers have more. */
function subjectsOfMessage({ name, args }: Operation): readonly string[] {
  const isForClient = !/^[RL]/.test(name) && /^\d+$/.test(args[1] ?? '');
  return isForClient ? args.toSpliced(1, 1) : [args.join(' ')];
}

function describeContent(words: ValueWords, { status, payload = '' }: Operation): string {
  return [words.text(status === '503' ? '503 no responders' : status), words.prose(payload)].filter(Boolean).join(' ');
}
