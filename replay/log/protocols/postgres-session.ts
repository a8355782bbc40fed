/**
 * Pairs the statements of a PostgreSQL session with their results. The server answers the client's messages in order, and
 * after an error of the extended protocol it skips them up to the next Sync.
 */

import { type ByteRange, type Conversation, canAnswer, type DecodedAnswer, type DecodedCall } from './decoder.ts';
import { FieldReader, type PostgresMessage, serverFields } from './postgres-messages.ts';
import {
  type BoundParameter,
  describeNotice,
  describeNotification,
  describeRows,
  describeStatement,
} from './postgres-words.ts';

interface Statement {
  readonly sql: string;
  types: readonly number[];
}

interface Portal {
  readonly text: string;
  readonly hasBinaryRows: boolean;
}

export class PostgresSession {
  readonly calls: DecodedCall[] = [];
  /** How many messages of each side have been understood. */
  clientCount = 0;
  serverCount = 0;
  readonly #conversation: Conversation;
  readonly #client: readonly PostgresMessage[];
  readonly #server: readonly PostgresMessage[];
  readonly #statements = new Map<string, Statement>();
  readonly #portals = new Map<string, Portal>();
  /** Set once the server's messages have run out, or have not been the expected ones. */
  #hasNoAnswers = false;
  /** The messages of the extended protocol since the last Execute: where they begin, and what they are about. */
  #pending: (ByteRange & { text: string }) | undefined;
  /** The error after which the server skips messages, and whether a call has it as its answer. */
  #failure: { readonly answer: DecodedAnswer; isShown: boolean } | undefined;
  /** The last statement since a Sync. */
  #unsynced: DecodedCall | undefined;

  constructor(conversation: Conversation, client: readonly PostgresMessage[], server: readonly PostgresMessage[]) {
    this.#conversation = conversation;
    this.#client = client;
    this.#server = server;
  }

  /** Reads the whole session after its start-up message. @throws RangeError at a malformed message */
  read(startup: ByteRange & { text: string }): void {
    const answers = this.#take(startup, 'RKv', 'ZE');
    const last = answers.at(-1);
    const text = last?.type === 'E' ? describeNotice(this.#conversation.words, last) : 'ready';
    this.calls.push({ request: startup, answer: last && answerOf(last, last, text), expectsAnswer: true });
    this.readStatements();
  }

  /** Reads the messages of a session that has begun earlier. @throws RangeError at a malformed message */
  readStatements(): void {
    for (; this.clientCount < this.#client.length; this.clientCount++)
      this.#handle(this.#client[this.clientCount] as PostgresMessage);
    this.#showPendingFailure();
    if (!this.#hasNoAnswers) this.#takeUnasked(undefined);
  }

  /** Passwords, Flush, Terminate and the data of COPY and of replication have no line. */
  #handle(message: PostgresMessage): void {
    const fields = new FieldReader(message.bytes);
    if (message.type === 'Q') this.#query(message, fields.text());
    else if (message.type === 'P') this.#parse(message, fields);
    else if (message.type === 'B') this.#bind(message, fields);
    else if (message.type === 'D') this.#describe(message, fields.text());
    else if (message.type === 'C') this.#step(message, '', '3');
    else if (message.type === 'E') this.#execute(message, fields.text());
    else if (message.type === 'S') this.#sync(message);
    else if (message.type === 'F') this.#query(message, '(a call of a function)');
  }

  #query(message: PostgresMessage, sql: string): void {
    const request = { start: message.start, end: message.end, text: describeStatement(this.#conversation.words, sql) };
    if (this.#failure !== undefined) {
      this.#addSkipped(request);
      return;
    }
    const answers = this.#take(message, 'TDCIEGHdcV', 'ZW');
    this.calls.push({ request, answer: this.#resultOf(answers, false), expectsAnswer: true });
  }

  #parse(message: PostgresMessage, fields: FieldReader): void {
    const name = fields.text();
    const sql = fields.text();
    const types = fields.list(() => fields.int32());
    // An error belongs to the statement that was being prepared, and not to this one.
    if (this.#pending !== undefined) this.#showPendingFailure();
    const hadFailed = this.#failure !== undefined;
    this.#setPending(message, `prepare ${describeStatement(this.#conversation.words, sql)}`);
    this.#step(message, '', '1');
    // A name that is taken keeps its statement.
    const isTaken = !hadFailed && this.#failure?.answer.text.includes(' 42P05: ');
    if (!isTaken) this.#statements.set(name, { sql, types });
  }

  #describe(message: PostgresMessage, target: string): void {
    const [first] = this.#step(message, 't', 'Tn');
    const statement = this.#statements.get(target.slice(1));
    if (first?.type === 't' && statement !== undefined) statement.types = serverFields('t', first).dataTypeIDs;
  }

  #bind(message: PostgresMessage, fields: FieldReader): void {
    const portal = fields.text();
    const name = fields.text();
    const { sql, types } = this.#statements.get(name) ?? { sql: `EXECUTE ${name}`, types: [] };
    const formats = fields.list(() => fields.int16());
    const parameters = fields
      .list(() => fields.value())
      .map((bytes, i): BoundParameter => ({ bytes, isBinary: (formats[i] ?? formats[0]) === 1, type: types[i] }));
    const text = describeStatement(this.#conversation.words, sql, parameters);
    this.#portals.set(portal, { text, hasBinaryRows: fields.list(() => fields.int16()).includes(1) });
    this.#setPending(message, text);
    this.#step(message, '', '2');
  }

  #setPending({ start, end }: PostgresMessage, text: string): void {
    this.#pending = { start: this.#pending?.start ?? start, end, text };
  }

  #execute(message: PostgresMessage, name: string): void {
    const portal = this.#portals.get(name);
    const text = portal?.text ?? `FETCH ${this.#conversation.words.word(name)}`;
    const request = { start: this.#pending?.start ?? message.start, end: message.end, text };
    this.#pending = undefined;
    const answers = this.#step(message, 'DGHdc', 'CIsW');
    const failure = this.#failure;
    if (failure?.isShown) this.#addSkipped(request);
    else {
      const answer = failure?.answer ?? this.#resultOf(answers, portal?.hasBinaryRows ?? true);
      this.#unsynced = { request, answer, expectsAnswer: true };
      this.calls.push(this.#unsynced);
    }
    if (failure !== undefined) failure.isShown = true;
    if (answers.some(({ type }) => type === 'G')) this.#skipCopy();
  }

  /** The server ignores a Sync while it takes the data of a COPY. */
  #skipCopy(): void {
    while ('dSH'.includes(this.#client[this.clientCount + 1]?.type ?? '-')) this.clientCount++;
  }

  /** A Sync commits the statements outside a transaction, which can still fail. */
  #sync(message: PostgresMessage): void {
    this.#showPendingFailure();
    const call = this.#unsynced;
    this.#failure = undefined;
    this.#unsynced = undefined;
    const error = this.#take(message, 'E', 'Z').find(({ type }) => type === 'E');
    if (error === undefined) return;
    const answer = answerOf(error, error, describeNotice(this.#conversation.words, error));
    if (call?.answer === undefined) this.calls.push({ answer, expectsAnswer: false });
    else call.answer = { ...answer, text: `${call.answer.text}, and then ${answer.text}` };
  }

  /** Shows what has failed, or has got no answer, before it was executed. */
  #showPendingFailure(): void {
    const request = this.#pending;
    const failure = this.#failure?.isShown === false ? this.#failure : undefined;
    this.#pending = undefined;
    if (failure !== undefined) {
      this.calls.push({ ...(request && { request }), answer: failure.answer, expectsAnswer: request !== undefined });
      failure.isShown = true;
    } else if (request !== undefined && this.#hasNoAnswers) this.calls.push({ request, expectsAnswer: true });
  }

  #addSkipped(request: ByteRange & { text: string }): void {
    this.calls.push({
      request: { ...request, text: `${request.text} (skipped after an error)` },
      expectsAnswer: false,
    });
  }

  /** Takes the answers to a message of the extended protocol. */
  #step(message: PostgresMessage, between: string, last: string): readonly PostgresMessage[] {
    if (this.#failure !== undefined) return [];
    const answers = this.#take(message, between, `${last}E`);
    const error = answers.at(-1);
    if (error?.type === 'E')
      this.#failure = {
        answer: answerOf(error, error, describeNotice(this.#conversation.words, error)),
        isShown: false,
      };
    return answers;
  }

  /**
   * Takes the server's messages up to one of the types `last`. Returns none if that has not come, unless an error has
   * ended the session.
   */
  #take(request: ByteRange, between: string, last: string): readonly PostgresMessage[] {
    const answers: PostgresMessage[] = [];
    while (!this.#hasNoAnswers) {
      this.#takeUnasked(request);
      const message = this.#server[this.serverCount];
      const isExpected = message !== undefined && (between + last).includes(message.type);
      if (!isExpected || !canAnswer(this.#conversation, request, message)) break;
      this.serverCount++;
      answers.push(message);
      if (message.type === 'W') this.#skipReplication();
      if (last.includes(message.type)) return answers;
    }
    this.#hasNoAnswers = true;
    return answers.at(-1)?.type === 'E' ? answers : [];
  }

  /** Leaves out the stream of the write-ahead log, and the result with which it ends. */
  #skipReplication(): void {
    while ('dcTDCZ'.includes(this.#server[this.serverCount]?.type ?? '-'))
      if (this.#server[this.serverCount++]?.type === 'Z') return;
  }

  /** Takes what a server can send at any time. That includes an error that it has sent before the request came. */
  #takeUnasked(request: ByteRange | undefined): void {
    const { words } = this.#conversation;
    for (; this.serverCount < this.#server.length; this.serverCount++) {
      const message = this.#server[this.serverCount] as PostgresMessage;
      const { type } = message;
      const isEarlyError = type === 'E' && (request === undefined || !canAnswer(this.#conversation, request, message));
      if (type === 'S') continue;
      if (type !== 'N' && type !== 'A' && !isEarlyError) return;
      const text = type === 'A' ? describeNotification(words, message) : describeNotice(words, message);
      this.calls.push({ answer: answerOf(message, message, text), expectsAnswer: false });
    }
  }

  /** Describes the results of one or more statements: their tags with their rows, and an error. */
  #resultOf(answers: readonly PostgresMessage[], hasBinaryRows: boolean): DecodedAnswer | undefined {
    const { words } = this.#conversation;
    const [first] = answers;
    if (first === undefined) return undefined;
    const results: string[] = [];
    let rows: PostgresMessage[] = [];
    for (const message of answers) {
      const { type } = message;
      if (type === 'D') rows.push(message);
      else if (type === 'E') results.push(describeNotice(words, message));
      else if (type === 'W') results.push('replication begins, and its stream is not shown');
      else if (type === 'C' || type === 's') {
        const tag = type === 'C' ? words.text(serverFields('C', message).text) : `${rows.length} of its rows`;
        results.push(rows.length === 0 || hasBinaryRows ? tag : `${tag} ${describeRows(words, rows)}`);
        rows = [];
      }
    }
    const text = results.length === 0 ? 'done' : results.join('; ');
    return { ...answerOf(first, answers.at(-1) ?? first, text), isError: answers.some(({ type }) => type === 'E') };
  }
}

function answerOf(first: PostgresMessage, last: PostgresMessage, text: string): DecodedAnswer {
  return { start: first.start, end: last.end, text, isError: last.type === 'E' };
}
