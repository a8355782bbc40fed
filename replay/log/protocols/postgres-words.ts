/** The words for PostgreSQL's statements, parameters, rows and errors. */

import { decodeBytes } from '../../../protocol/byte-text.ts';
import { masked, type ValueWords } from '../value-words.ts';
import { type PostgresMessage, serverFields } from './postgres-messages.ts';

/** A value that a client has bound. `type` is the OID of its type, if client or server have said it. */
export interface BoundParameter {
  readonly bytes: Buffer | null;
  readonly isBinary: boolean;
  readonly type: number | undefined;
}

/** The password of `CREATE ROLE` and `ALTER ROLE`, and that in a connection string. */
const passwords = [/(\bpassword\s{1,20}E?')(?:[^']|''){0,1000}/gi, /(\bpassword=)[^\s']{1,1000}/gi];

/** The binary forms that are more readable than their bytes, by the OID of the type and their length. */
const binaryForms: Readonly<Record<string, (bytes: Buffer) => unknown>> = {
  '16 1': (bytes) => bytes[0] !== 0,
  '20 8': (bytes) => bytes.readBigInt64BE(),
  '21 2': (bytes) => bytes.readInt16BE(),
  '23 4': (bytes) => bytes.readInt32BE(),
  '701 8': (bytes) => bytes.readDoubleBE(),
};

export function describeStatement(words: ValueWords, sql: string, parameters: readonly BoundParameter[] = []): string {
  const text = words.prose(passwords.reduce((shown, pattern) => shown.replace(pattern, `$1${masked}`), sql));
  if (parameters.length === 0) return text || '(an empty statement)';
  return `${text} [${words.list(parameters, (one) => describeParameter(words, one), ', ')}]`;
}

function describeParameter(words: ValueWords, { bytes, isBinary, type }: BoundParameter): string {
  const form = isBinary && bytes !== null ? binaryForms[`${type} ${bytes.length}`] : undefined;
  return bytes !== null && form !== undefined ? `${form(bytes)}` : describeValue(words, bytes && decodeBytes(bytes));
}

function describeValue(words: ValueWords, value: string | null): string {
  if (value === null) return 'NULL';
  return value === 'NULL' || value.includes(',') ? words.quoted(value) : words.word(value);
}

/** Describes the rows of a result, as `(1, a) (2, b)`. */
export function describeRows(words: ValueWords, rows: readonly PostgresMessage[]): string {
  const describeRow = (row: PostgresMessage) =>
    `(${words.list(serverFields('D', row).fields, (value: string | null) => describeValue(words, value), ', ')})`;
  return words.list(rows, describeRow);
}

/** Describes an error or a notice, as `ERROR 23505: duplicate key value …`. */
export function describeNotice(words: ValueWords, message: PostgresMessage): string {
  const { severity = '', code = '', message: text = '', detail } = serverFields('N', message);
  const head = words.text(code === '00000' ? severity : `${severity} ${code}`);
  return `${head}: ${words.prose(text)}${detail === undefined ? '' : ` (${words.prose(detail)})`}`;
}

export function describeNotification(words: ValueWords, message: PostgresMessage): string {
  const { channel, payload } = serverFields('A', message);
  return `NOTIFY ${words.word(channel)} ${words.word(payload)}`;
}
