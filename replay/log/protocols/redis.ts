/**
 * Pairs the commands of a Redis client with their replies. These come in order, but subscriptions, `CLIENT REPLY` and
 * replication change how many a command has.
 */

import { type Conversation, canAnswer, type DecodedCall, type DecodedCalls, type ProtocolDecoder } from './decoder.ts';
import { commandOf, describeCommand, type RedisCommand, readCommand, withoutPasswords } from './redis-commands.ts';
import { describeResp, isRespError, type RespValue, readResp } from './resp.ts';
import { bufferOf } from './stream-buffer.ts';

const subscription = /^[PS]?(UN)?SUBSCRIBE$/;
const publication = /^[ps]?message$/;
/** A command that is typed as a line could be of any protocol. These are the ones with which scripts begin. */
const typedOpening = /^(PING|INFO|ROLE)\r\n|^(AUTH|HELLO) /i;
const lineFeed = 10;

export const redis: ProtocolDecoder = {
  protocol: 'redis',
  decode(conversation) {
    const { client, server } = conversation;
    const isTyped = typedOpening.test(client.text(0, 6)) && readResp(server, 0) !== undefined;
    const first = readResp(client, 0);
    return isTyped || (first && commandOf(first)) ? new RedisSession(conversation).read() : undefined;
  },
};

class RedisSession {
  readonly #conversation: Conversation;
  readonly #calls: DecodedCall[] = [];
  #serverEnd = 0;
  /** The server's value at `#serverEnd`. */
  #next: RespValue | undefined;
  /** Set once a command has got no reply: the later ones cannot have one either. */
  #hasNoReplies = false;
  #replies: 'on' | 'off' | 'skip' = 'on';
  /** The channels or patterns, by the command that has subscribed to them. */
  readonly #subscriptions = new Map<string, Set<string>>();
  #isResp3 = false;
  #isMonitor = false;
  #isReplica = false;

  constructor(conversation: Conversation) {
    this.#conversation = conversation;
    this.#moveTo(0);
  }

  read(): DecodedCalls {
    const { client } = this.#conversation;
    let clientEnd = 0;
    for (;;) {
      // A replica sends empty lines while it loads its data.
      while (client.bytes[clientEnd] === lineFeed) clientEnd++;
      const command = readCommand(client, clientEnd);
      if (command === undefined) break;
      clientEnd = command.end;
      this.#handle(command);
    }
    if (this.#isReplica) this.#readReplication();
    else this.#takePushes(undefined);
    return { calls: this.#calls, clientEnd, serverEnd: this.#serverEnd };
  }

  #moveTo(offset: number): void {
    const { server } = this.#conversation;
    this.#serverEnd = offset;
    // So does a primary while it saves its data.
    while (server.bytes[this.#serverEnd] === lineFeed) this.#serverEnd++;
    this.#next = readResp(server, this.#serverEnd);
  }

  #handle(command: RedisCommand): void {
    const { words } = this.#conversation;
    // A replica only acknowledges what it has got, every second.
    if (this.#isReplica) return;
    const request = { start: command.start, end: command.end, text: describeCommand(words, command) };
    const call: DecodedCall = { request, expectsAnswer: this.#expectsReply(command) };
    this.#calls.push(call);
    const replies = call.expectsAnswer ? this.#takeReplies(command) : [];
    const [first] = replies;
    if (first === undefined) return;
    const text = words.list(replies, (reply) => describeResp(words, withoutPasswords(command, reply)));
    const isError = isRespError(first) || (command.name === 'EXEC' && first.items?.some(isRespError) === true);
    call.answer = { start: first.start, end: (replies.at(-1) ?? first).end, text, isError };
    if (isRespError(first)) return;
    if (command.name === 'HELLO') this.#isResp3 = first.type === '%';
    if (command.name === 'MONITOR') this.#isMonitor = true;
    if (command.name === 'PSYNC') this.#isReplica = true;
    if (command.name === 'RESET') this.#reset();
  }

  #reset(): void {
    this.#subscriptions.clear();
    this.#isResp3 = false;
    this.#isMonitor = false;
  }

  #expectsReply({ name, words }: RedisCommand): boolean {
    const isSwitch = name === 'CLIENT' && words[1]?.toUpperCase() === 'REPLY';
    const mode = name === 'RESET' ? 'on' : isSwitch ? words[2]?.toLowerCase() : undefined;
    const before = this.#replies;
    if (mode === 'on' || mode === 'off' || (mode === 'skip' && before !== 'off')) this.#replies = mode;
    else if (before === 'skip') this.#replies = 'on';
    return mode === 'on' || (before === 'on' && this.#replies === 'on');
  }

  /** A command about subscriptions has a reply for each channel. */
  #takeReplies(command: RedisCommand): readonly RespValue[] {
    const { name, words } = command;
    const first = this.#takeReply(command);
    if (first?.items === undefined || !subscription.test(name)) return first === undefined ? [] : [first];
    const channels = this.#subscriptions.getOrInsertComputed(name.replace('UN', ''), () => new Set());
    const named = words.length > 1 ? words.slice(1) : [...channels];
    for (const channel of named) {
      if (name.includes('UN')) channels.delete(channel);
      else channels.add(channel);
    }
    return [first, ...named.slice(1).flatMap(() => this.#takeReply(command) ?? [])];
  }

  #takeReply(command: RedisCommand): RespValue | undefined {
    if (this.#hasNoReplies) return undefined;
    this.#takePushes(command);
    const reply = this.#next;
    if (reply === undefined || !canAnswer(this.#conversation, command, reply)) {
      this.#hasNoReplies = true;
      return undefined;
    }
    this.#moveTo(reply.end);
    return reply;
  }

  /** Takes what the server has sent unasked, up to the reply to a command. */
  #takePushes(command: RedisCommand | undefined): void {
    for (let value = this.#next; value !== undefined && this.#isPush(value, command); value = this.#next) {
      this.#addPush(value, describeResp(this.#conversation.words, value), isRespError(value));
      this.#moveTo(value.end);
    }
  }

  #isPush(value: RespValue, command: RedisCommand | undefined): boolean {
    const kind = value.items?.[0]?.text ?? '';
    if (value.type === '>') return kind.toUpperCase() !== command?.name;
    const isSubscribed = this.#subscriptions.values().some(({ size }) => size > 0);
    if (isSubscribed && !this.#isResp3 && publication.test(kind)) return true;
    if (this.#isMonitor && value.type === '+' && /^\d+\.\d+ \[/.test(value.text)) return true;
    // A server that takes no more clients says so at once.
    return isRespError(value) && (command === undefined || !canAnswer(this.#conversation, command, value));
  }

  #addPush({ start, end }: Pick<RespValue, 'start' | 'end'>, text: string, isError = false): void {
    this.#calls.push({ answer: { start, end, text, isError }, expectsAnswer: false });
  }

  /** After `PSYNC`, the primary sends a snapshot of its data if the replica needs one, and then each of its writes. */
  #readReplication(): void {
    const { server, words } = this.#conversation;
    if (server.text(this.#serverEnd, this.#serverEnd + 1) === '$') {
      const start = this.#serverEnd;
      const end = this.#snapshotEnd(start);
      this.#addPush({ start, end }, `(a snapshot of its data, ${end - start} bytes)`);
      this.#moveTo(end);
    }
    for (let write = this.#next && commandOf(this.#next); write; write = this.#next && commandOf(this.#next)) {
      if (write.name !== 'PING' && write.name !== 'REPLCONF') this.#addPush(write, describeCommand(words, write));
      this.#moveTo(write.end);
    }
  }

  /** A snapshot begins with its length, or with the mark that ends it. */
  #snapshotEnd(start: number): number {
    const { server } = this.#conversation;
    const dataStart = server.afterLine(start);
    if (dataStart < 0) return server.length;
    const line = server.text(start + 1, dataStart - 2);
    if (/^\d+$/.test(line)) return Math.min(server.length, dataStart + Number(line));
    const mark = line.slice('EOF:'.length);
    const markAt = bufferOf(server).indexOf(mark, dataStart);
    return markAt < 0 ? server.length : markAt + mark.length;
  }
}
