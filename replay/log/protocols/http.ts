/** Reads the calls of HTTP/1, and has the words for them. Headers are never shown, since they carry passwords and cookies. */

import { contentOfMessage, type HttpMessage, makeReader, readBytes } from '../../../actors/network/http/http-reader.ts';
import { encodeBytes } from '../../../protocol/byte-text.ts';
import type { ByteStream } from '../byte-stream.ts';
import type { CallAnswer } from '../entries.ts';
import type { ValueWords } from '../value-words.ts';
import { type ByteRange, type Conversation, canAnswer, type DecodedCall, type ProtocolDecoder } from './decoder.ts';

/** The body of a request or a response, as the text of `byte-text.ts`. */
export interface HttpContent {
  readonly headers?: Readonly<Record<string, string>> | undefined;
  readonly content?: string | undefined;
}

interface ReadMessage extends HttpMessage, ByteRange {
  readonly content: string;
  readonly isComplete: boolean;
}

const incomplete = ' (incomplete)';

export function describeRequest(words: ValueWords, method: string, path: string, content: HttpContent): string {
  return `${words.text(method)} ${words.text(path)}${describeContent(words, content)}`;
}

export function describeResponse(
  words: ValueWords,
  status: number,
  content: HttpContent,
): Pick<CallAnswer, 'text' | 'isError' | 'status'> {
  return { text: `${status}${describeContent(words, content)}`, isError: status >= 400, status };
}

function describeContent(words: ValueWords, { headers, content = '' }: HttpContent): string {
  if (content === '') return '';
  const encoding = headers?.['content-encoding'] ?? 'identity';
  if (encoding !== 'identity') return ` (${encodeBytes(content).length} bytes of ${words.text(encoding)})`;
  return ` ${words.prose(content)}`.trimEnd();
}

export const http: ProtocolDecoder = {
  protocol: 'http',
  decode(conversation) {
    const { client, server, words } = conversation;
    const calls: DecodedCall[] = [];
    let clientEnd = 0;
    let serverEnd = 0;
    let isAnswered = true;
    while (/^[A-Z]/.test(client.text(clientEnd, clientEnd + 1))) {
      const request = readMessage(client, clientEnd, 'request', false);
      if (request === undefined) break;
      clientEnd = request.end;
      const text = describeRequest(words, request.method, request.path, request);
      const call: DecodedCall = { request: withText(request, text), expectsAnswer: true };
      calls.push(call);
      const response: ReadMessage | undefined = isAnswered ? readResponse(conversation, serverEnd, request) : undefined;
      isAnswered = response !== undefined;
      if (response === undefined) continue;
      serverEnd = response.end;
      const answer = describeResponse(words, response.status, response);
      call.answer = { ...answer, ...withText(response, answer.text) };
      if (opensTunnel(request, response.status)) break;
    }
    if (calls.length === 0) return undefined;
    // A server says 408 before it closes a connection on which no request has come.
    const farewell = isAnswered ? readMessage(server, serverEnd, 'response', conversation.hasEnded) : undefined;
    if (farewell === undefined || clientEnd < client.length) return { calls, clientEnd, serverEnd };
    const answer = describeResponse(words, farewell.status, farewell);
    calls.push({ answer: { ...answer, ...withText(farewell, answer.text) }, expectsAnswer: false });
    return { calls, clientEnd, serverEnd: farewell.end };
  },
};

function withText({ start, end, isComplete }: ReadMessage, text: string): ByteRange & { text: string } {
  return { start, end, text: isComplete ? text : text + incomplete };
}

function opensTunnel({ method }: HttpMessage, status: number): boolean {
  return status === 101 || (method === 'CONNECT' && status >= 200 && status < 300);
}

/** Returns the final response to a request. Those with a status below 200 only say that it is still to come. */
function readResponse(conversation: Conversation, start: number, request: ReadMessage): ReadMessage | undefined {
  const { server, hasEnded } = conversation;
  for (let at = start; ;) {
    const status = Number(/^HTTP\/1\.[01] (\d{3})/.exec(server.text(at, at + 12))?.[1]);
    if (Number.isNaN(status)) return undefined;
    const hasNoBody = request.method === 'HEAD' || status === 204 || status === 304 || opensTunnel(request, status);
    const response = readMessage(server, at, hasNoBody || status < 200 ? 'head' : 'response', hasEnded);
    if (response === undefined || !canAnswer(conversation, request, response)) return undefined;
    if (status >= 200 || status === 101) return response;
    at = response.end;
  }
}

/**
 * Reads one message, or the head of one and what there is of its body. The reader does not say where a message ends, so
 * it gets the bytes only up to the next place at which one can.
 */
function readMessage(
  stream: ByteStream,
  start: number,
  kind: 'request' | 'response' | 'head',
  hasEnded: boolean,
): ReadMessage | undefined {
  const reader = makeReader(kind);
  let end = start;
  while (end < stream.length && reader.messages.length === 0 && !reader.isInvalid) {
    const from = end;
    const headers = reader.partial?.headers;
    const length = headers?.['transfer-encoding'] === undefined ? Number(headers?.['content-length']) : Number.NaN;
    end = length > 0 ? Math.min(from + length, stream.length) : afterEmptyLine(stream, from);
    readBytes(reader, stream.bytes.subarray(from, end), hasEnded && end === stream.length);
  }
  const [whole, ...others] = reader.messages;
  const message = whole ?? reader.partial;
  const hasReadOn = whole !== undefined && (others.length > 0 || reader.partial !== undefined);
  if (message === undefined || reader.isInvalid || hasReadOn) return undefined;
  return { ...message, content: contentOfMessage(message), start, end, isComplete: whole !== undefined };
}

function afterEmptyLine(stream: ByteStream, start: number): number {
  let at = stream.afterLine(start);
  while (at >= 0 && !stream.hasLineEnd(at)) at = stream.afterLine(at);
  return at < 0 ? stream.length : at + 2;
}
