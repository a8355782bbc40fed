/** Makes the calls of a connection from its packets. */

import { decodeBytes } from '../../protocol/byte-text.ts';
import { messageId } from '../../protocol/message.ts';
import type { Payload } from '../../protocol/messages/network.ts';
import { ByteStream } from './byte-stream.ts';
import { patienceMs } from './connection-log.ts';
import type { Call } from './entries.ts';
import type { Conversation, DecodedCall, DecodedCalls, DecodedRequest } from './protocols/decoder.ts';
import { describeRequest, describeResponse, type HttpContent, http } from './protocols/http.ts';
import { http2 } from './protocols/http2.ts';
import { nats } from './protocols/nats.ts';
import { describeBytes, hideCredentials } from './protocols/other-bytes.ts';
import { describePostgresBytes, postgres } from './protocols/postgres.ts';
import { redis } from './protocols/redis.ts';
import type { RecordedConnection, SentPacket, Side, WholeCall } from './recorded-connection.ts';
import type { ValueWords } from './value-words.ts';

/** A call, and the number of its record. */
export interface OrderedCall {
  readonly entry: Call;
  readonly order: number;
}

const decoders = [postgres, nats, redis, http2, http];
const unknownAnswer = { expectsAnswer: false, isAnswerUnknown: true } as const;

/** `endMs` is the time of the last record. */
export function callsOf(connection: RecordedConnection, words: ValueWords, endMs: number): readonly OrderedCall[] {
  return readCalls(connection, words).map((call) => {
    const { expectsAnswer, answer, atMs } = call.entry;
    const isUnderWay =
      expectsAnswer && answer === undefined && connection.end === undefined && endMs - atMs < patienceMs;
    return isUnderWay ? { ...call, entry: { ...call.entry, ...unknownAnswer } } : call;
  });
}

function readCalls(connection: RecordedConnection, words: ValueWords): readonly OrderedCall[] {
  const whole = connection.calls.flatMap((call) => wholeCallOf(connection, call, words));
  if (!connection.hasData) return whole;
  const { data, first, gapOrder = Number.POSITIVE_INFINITY } = connection;
  // A decoder needs all bytes from the first on.
  const hasStart = first.payload.kind === 'open' && whole.length === 0;
  const followed = hasStart ? data.filter(({ sent }) => sent.order < gapOrder) : [];
  const hasEnded = connection.end !== undefined && connection.gapOrder === undefined;
  const conversation = conversationOf(followed, hasEnded, words);
  const rest = conversationOf(data.slice(followed.length), hasEnded, words);
  return [...whole, ...decode(connection, conversation), ...bytesOf(connection, rest, 0, 0)];
}

function conversationOf(packets: readonly SentPacket[], hasEnded: boolean, words: ValueWords): Conversation {
  const client = new ByteStream(packets.filter(({ side }) => side === 'client'));
  const server = new ByteStream(packets.filter(({ side }) => side === 'server'));
  return { client, server, hasEnded, words };
}

function decode(connection: RecordedConnection, conversation: Conversation): readonly OrderedCall[] {
  for (const decoder of decoders) {
    const decoded: DecodedCalls | undefined = decoder.decode(conversation);
    if (decoded === undefined) continue;
    const { calls, clientEnd, serverEnd } = decoded;
    const mayLackAnswers = serverEnd < conversation.server.length || connection.gapOrder !== undefined;
    const read = calls.map((call) => callOf(connection, conversation, decoder.protocol, call, mayLackAnswers));
    return [...read, ...bytesOf(connection, conversation, clientEnd, serverEnd)];
  }
  return bytesOf(connection, conversation, 0, 0);
}

/** Nothing says which bytes answer which, so each side has lines of its own. */
function bytesOf(
  connection: RecordedConnection,
  conversation: Conversation,
  clientStart: number,
  serverStart: number,
): readonly OrderedCall[] {
  const { client, server, words } = conversation;
  const inWords = (side: Side, bytes: DecodedRequest) => ({
    ...bytes,
    text: describePostgresBytes(conversation, side, bytes) ?? bytes.text,
  });
  const sent = describeBytes(client, clientStart, server, words).map((bytes) => ({
    request: inWords('client', bytes),
    expectsAnswer: false,
  }));
  const received = describeBytes(server, serverStart, client, words).map((bytes) => ({
    answer: { ...inWords('server', bytes), isError: false },
    expectsAnswer: false,
  }));
  return [...sent, ...received].map((call) => callOf(connection, conversation, 'bytes', call, false));
}

function callOf(
  connection: RecordedConnection,
  { client, server }: Conversation,
  protocol: Call['protocol'],
  { request, answer, expectsAnswer }: DecodedCall,
  mayLackAnswer: boolean,
): OrderedCall {
  const first = request === undefined ? server.packetAt(answer?.start ?? 0) : client.packetAt(request.start);
  const last = answer && server.packetAt(answer.end - 1);
  const entry: Call = {
    kind: 'call',
    atMs: first.sent.atMs,
    id: messageId(first),
    ...connection.ends,
    protocol,
    request: request?.text ?? '',
    arrivedMs: request && client.packetAt(request.end - 1).arrived?.atMs,
    answer: last && {
      sentMs: last.sent.atMs,
      arrivedMs: last.arrived?.atMs,
      text: answer.text,
      isError: answer.isError,
      ...(answer.status !== undefined && { status: answer.status }),
      ...(answer.isInTransaction && { isInTransaction: true }),
    },
    expectsAnswer,
    ...(expectsAnswer && answer === undefined && mayLackAnswer && unknownAnswer),
  };
  return { entry, order: first.sent.order };
}

function wholeCallOf(connection: RecordedConnection, call: WholeCall, words: ValueWords): readonly OrderedCall[] {
  const { request, response } = call;
  const asked = request.payload;
  const answered = response?.payload;
  // It only tests the connection.
  if (asked.kind !== 'request' || (asked.method === 'CONNECT' && asked.content === undefined)) return [];
  const isHttp = asked.ping === undefined;
  const showBytes = (text = '') => words.text(hideCredentials(text));
  const entry: Call = {
    kind: 'call',
    atMs: request.sent.atMs,
    id: messageId(request),
    ...connection.ends,
    protocol: isHttp ? 'http' : 'bytes',
    request: isHttp ? describeRequest(words, asked.method, asked.path, contentOf(asked)) : showBytes(asked.content),
    arrivedMs: request.arrived?.atMs,
    answer:
      response === undefined || answered?.kind !== 'response'
        ? undefined
        : {
            sentMs: response.sent.atMs,
            arrivedMs: response.arrived?.atMs,
            ...(isHttp || answered.status !== 200
              ? describeResponse(words, answered.status, contentOf(answered))
              : { text: showBytes(answered.content), isError: false }),
          },
    expectsAnswer: isHttp,
    ...(isHttp && response === undefined && connection.gapOrder !== undefined && unknownAnswer),
  };
  return [{ entry, order: request.sent.order }];
}

function contentOf(payload: Payload & { kind: 'request' | 'response' }): HttpContent {
  const { headers, content, isBase64 } = payload;
  return isBase64 && content ? { headers, content: decodeBytes(Uint8Array.fromBase64(content)) } : payload;
}
