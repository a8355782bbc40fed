/** What a decoder of a protocol gets and returns. It sees all bytes of a connection at once, however packets have cut them. */

import type { ByteStream } from '../byte-stream.ts';
import type { Call } from '../entries.ts';
import type { ValueWords } from '../value-words.ts';

export interface Conversation {
  readonly client: ByteStream;
  readonly server: ByteStream;
  /** Whether the connection has ended. */
  readonly hasEnded: boolean;
  readonly words: ValueWords;
}

/** Some bytes of a stream. */
export interface ByteRange {
  readonly start: number;
  readonly end: number;
}

export interface DecodedRequest extends ByteRange {
  readonly text: string;
}

export interface DecodedAnswer extends DecodedRequest {
  readonly isError: boolean;
  readonly status?: number;
  readonly isInTransaction?: true;
}

/** Without a request, it is what the server has sent unasked. */
export interface DecodedCall {
  readonly request?: DecodedRequest;
  answer?: DecodedAnswer | undefined;
  expectsAnswer: boolean;
}

export interface DecodedCalls {
  readonly calls: readonly DecodedCall[];
  /** How far it has understood each stream. The rest is shown as bytes. */
  readonly clientEnd: number;
  readonly serverEnd: number;
}

export interface ProtocolDecoder {
  readonly protocol: Call['protocol'];
  /** Returns undefined if the first bytes are not those of its protocol. */
  decode(conversation: Conversation): DecodedCalls | undefined;
}

/** Returns whether a request had begun to reach the server when that sent some bytes. Only then can they be its answer. */
export function canAnswer({ client, server }: Conversation, request: ByteRange, answer: ByteRange): boolean {
  const { arrived } = client.packetAt(request.start);
  return arrived !== undefined && arrived.order < server.packetAt(answer.start).sent.order;
}
