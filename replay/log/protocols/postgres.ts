/** Recognises PostgreSQL's protocol by the client's first message, and reads the start of a session. */

import type { ValueWords } from '../value-words.ts';
import type { ByteRange, Conversation, DecodedCall, DecodedCalls, ProtocolDecoder } from './decoder.ts';
import { FieldReader, type PostgresMessage, serverFields, splitMessages } from './postgres-messages.ts';
import { PostgresSession } from './postgres-session.ts';
import { describeNotice } from './postgres-words.ts';
import { bufferOf } from './stream-buffer.ts';

/** What a first message has in place of the protocol's version. */
const cancelRequest = 80_877_102;
const encryptionRequests = [80_877_103, 80_877_104];
const majorVersion = 3;
const startupBytesMax = 10_000;

const clientTypes = 'QPBDECSHXFpdcf';
const serverTypes = 'RKvSZ123tTnDCIsENAGHWdcV';

export const postgres: ProtocolDecoder = {
  protocol: 'postgres',
  decode: (conversation) => decodeFrom(conversation, 0, 0),
};

/** A client may first ask for encryption. The server answers that with one letter, which is `N` if it has none. */
function decodeFrom(conversation: Conversation, start: number, serverStart: number): DecodedCalls | undefined {
  const { client, server, words } = conversation;
  const bytes = bufferOf(client);
  const rest = start === 0 ? undefined : { calls: [], clientEnd: start, serverEnd: serverStart };
  if (bytes.length < start + 8) return rest;
  const end = start + bytes.readUInt32BE(start);
  const code = bytes.readUInt32BE(start + 4);
  if (end < start + 8 || end > Math.min(bytes.length, start + startupBytesMax)) return rest;
  if (code === cancelRequest) {
    const request = { start, end, text: 'cancel the running statement of another connection' };
    return { calls: [{ request, expectsAnswer: false }], clientEnd: end, serverEnd: serverStart };
  }
  if (encryptionRequests.includes(code) && serverStart < encryptionRequests.length) {
    const letter = server.text(serverStart, serverStart + 1);
    if (letter === 'N') return decodeFrom(conversation, end, serverStart + 1);
    if (letter === 'S') return { calls: [], clientEnd: end, serverEnd: serverStart + 1 };
    const call: DecodedCall = { request: { start, end, text: 'ask for encryption' }, expectsAnswer: true };
    return { calls: [call], clientEnd: end, serverEnd: serverStart };
  }
  if (code >>> 16 !== majorVersion || bytes[end - 1] !== 0) return rest;
  const clientMessages = splitMessages(client, end, clientTypes);
  const serverMessages = splitMessages(server, serverStart, serverTypes);
  const session = new PostgresSession(conversation, clientMessages, serverMessages);
  try {
    session.read({ start, end, text: describeStartup(words, bytes.subarray(start, end)) });
  } catch (error) {
    // What follows a malformed message is shown as bytes.
    if (!(error instanceof RangeError)) throw error;
  }
  const clientEnd = clientMessages[session.clientCount - 1]?.end ?? end;
  // A password that has not been sent to its end is still a password.
  const isInPassword = client.text(clientEnd, clientEnd + 1) === 'p';
  return {
    calls: withTransactions(session.calls, serverMessages),
    clientEnd: isInPassword ? client.length : clientEnd,
    serverEnd: serverMessages[session.serverCount - 1]?.end ?? serverStart,
  };
}

/** Describes bytes from the middle of a session, if they are whole messages with a statement or a result. */
export function describePostgresBytes(
  conversation: Conversation,
  side: 'client' | 'server',
  { start, end }: ByteRange,
): string | undefined {
  const { words } = conversation;
  const messages = splitMessages(conversation[side], start, side === 'client' ? clientTypes : serverTypes, end);
  if (messages.at(-1)?.end !== end) return undefined;
  const resultOf = (message: PostgresMessage) => {
    if (message.type === 'E') return describeNotice(words, message);
    return message.type === 'C' ? words.text(serverFields('C', message).text) : [];
  };
  try {
    if (side === 'server') return messages.flatMap(resultOf).join('; ') || undefined;
    const session = new PostgresSession(conversation, messages, []);
    session.readStatements();
    return session.calls.flatMap(({ request }) => request?.text ?? []).join('; ') || undefined;
  } catch (error) {
    if (error instanceof RangeError) return undefined;
    throw error;
  }
}

/** Marks the answers after which the server's next ReadyForQuery has another status than idle. */
function withTransactions(calls: readonly DecodedCall[], messages: readonly PostgresMessage[]): DecodedCall[] {
  const ready = messages.filter(({ type }) => type === 'Z');
  let next = 0;
  return calls.map((call) => {
    const { answer } = call;
    if (answer === undefined) return call;
    while ((ready[next]?.end ?? Infinity) <= answer.start) next++;
    const status = String.fromCharCode(ready[next]?.bytes.at(-1) ?? 0);
    return status === 'T' || status === 'E' ? { ...call, answer: { ...answer, isInTransaction: true } } : call;
  });
}

function describeStartup(words: ValueWords, message: Buffer): string {
  const fields = new FieldReader(message, 8);
  const settings = new Map<string, string>();
  for (let name = fields.text(); name !== ''; name = fields.text()) settings.set(name, fields.text());
  const user = settings.get('user') ?? '';
  const target = settings.has('replication') ? 'for replication' : `to ${words.word(settings.get('database') ?? user)}`;
  return `log in as ${words.word(user)} ${target}`;
}
