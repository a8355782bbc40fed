/** The errors of kubectl, and the words in which it reports them. */

import type { Status, StatusCause } from '../../objects.ts';
import { quoted } from '../field-errors.ts';

/** An error that kubectl reports by its message; without one it only ends with its exit code. */
export class CommandError extends Error {
  override readonly name: string = 'CommandError';
  readonly exitCode: number;

  constructor(message: string, exitCode = 1) {
    super(message);
    this.exitCode = exitCode;
  }
}

/** A refusal of the API server. */
export class ServerError extends CommandError {
  override readonly name = 'ServerError';
  readonly status: Status;

  constructor(status: Status) {
    super(status.message ?? '');
    this.status = status;
  }

  get reason(): string {
    return this.status.reason ?? '';
  }
}

/** No API server could be reached. */
export class ConnectionError extends CommandError {
  override readonly name = 'ConnectionError';

  constructor(reason: unknown) {
    super(`Unable to connect to the server: ${reason instanceof Error ? reason.message : String(reason)}`);
  }
}

/** Several errors, reported together. */
export class SeveralErrors extends CommandError {
  override readonly name = 'SeveralErrors';
  readonly errors: readonly Error[];

  constructor(errors: readonly Error[]) {
    super(errors.length === 1 ? errors[0]!.message : `[${errors.map(({ message }) => message).join(', ')}]`);
    this.errors = errors;
  }
}

/** Throws what went wrong, if anything did. Equal messages are reported once. */
export function throwErrors(errors: readonly Error[]): void {
  const flat = errors.flatMap((error) => (error instanceof SeveralErrors ? error.errors : [error]));
  const messages = new Set<string>();
  const different = flat.filter(({ message }) => !messages.has(message) && messages.add(message));
  if (different.length === 1) throw different[0];
  if (different.length > 1) throw new SeveralErrors(different);
}

/** Returns whether the API server refused for this reason. */
export function isReason(error: unknown, ...reasons: string[]): error is ServerError {
  return error instanceof ServerError && reasons.includes(error.reason);
}

/** Returns an error that says what was tried with which file: `error when creating "web.yaml": ...`. */
export function withSource(error: unknown, activity: string, source: string | undefined): Error {
  if (!(error instanceof Error) || source === undefined || source === '') return error as Error;
  const message = `error when ${activity} ${quoted(source)}: ${error.message}`;
  if (error instanceof ServerError) return new ServerError({ ...error.status, message });
  return new CommandError(message);
}

/** Formats an error as kubectl prints it at its end, with the line break; empty for one without a message. */
export function formatError(error: unknown): string {
  if (error instanceof SeveralErrors) return error.errors.map((one) => `${messageOf(one)}\n`).join('');
  if (!(error instanceof Error)) return `error: ${String(error)}\n`;
  if (error instanceof CommandError && error.message === '' && !(error instanceof ServerError)) return '';
  const text = isInvalid(error) ? invalidText(error.status) : messageOf(error, 'error: ');
  return text.endsWith('\n') ? text : `${text}\n`;
}

function isInvalid(error: Error): error is ServerError {
  return error instanceof ServerError && error.reason === 'Invalid';
}

/** Returns the message of an error in kubectl's standard form. */
function messageOf(error: Error, prefix = ''): string {
  if (error instanceof ConnectionError) return error.message;
  if (!(error instanceof ServerError)) return error.message.startsWith(prefix) ? error.message : prefix + error.message;
  const { reason, message } = error;
  if (reason === 'Unauthorized') return `error: You must be logged in to the server (${message})`;
  return reason === '' ? `Error from server: ${message}` : `Error from server (${reason}): ${message}`;
}

function invalidText({ details, message = '' }: Status): string {
  const causes = details?.causes ?? [];
  const subject =
    details?.kind || details?.name ? `The ${details.kind ?? ''} ${quoted(details.name ?? '')} is invalid` : undefined;
  if (causes.length === 0) return subject ?? `The request is invalid${message === '' ? '' : `: ${message}`}`;
  const lines = causeLines(causes);
  const head = `${subject ?? 'The request is invalid'}: `;
  return lines.length === 1 ? `${head}${lines[0]}\n` : `${head}\n${lines.map((line) => `* ${line}\n`).join('')}`;
}

function causeLines(causes: readonly StatusCause[]): string[] {
  return [...new Set(causes.map(({ field = '', message = '' }) => `${field}: ${message}`))];
}

/** Returns the error for arguments that make no sense, which points to the help. */
export function usageMessage(message: string, path: string): CommandError {
  return new CommandError(`${message}\nSee '${path} -h' for help and examples`);
}

/** Returns the error of a verb that says what failed, and then only the message of the API server. */
export function failedTo(activity: string, error: unknown): Error {
  return error instanceof ServerError ? new CommandError(activity + error.message) : (error as Error);
}
