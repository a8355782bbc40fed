/** The errors of calls for files, as Node's native code makes them. */

import { builtin, errnoOf } from '../internals.ts';

/** Thrown within a call that fails. Whoever knows the names of the call and its files turns it into an `Error`. */
export class Failure {
  readonly errno: number;
  readonly syscall: string | undefined;

  constructor(errno: number, syscall?: string) {
    this.errno = errno;
    this.syscall = syscall;
  }
}

export function fail(code: string, syscall?: string): never {
  throw new Failure(errnoOf(code), syscall);
}

export function isFailure(error: unknown, ...codes: readonly string[]): error is Failure {
  return error instanceof Failure && (codes.length === 0 || codes.some((code) => error.errno === errnoOf(code)));
}

/** Returns undefined if a call fails with one of these errors, or without any of them, if it fails at all. */
export function unlessFails<Result>(call: () => Result, ...codes: readonly string[]): Result | undefined {
  try {
    return call();
  } catch (error) {
    if (isFailure(error, ...codes)) return undefined;
    throw error;
  }
}

export function errorOf({ errno, syscall: own }: Failure, name: string, [path, dest]: readonly string[]): Error {
  const syscall = own ?? name;
  const [code, text] = builtin('util').getSystemErrorMap().get(errno);
  const files = `${path === undefined ? '' : ` '${path}'`}${dest === undefined ? '' : ` -> '${dest}'`}`;
  const fields = { errno, code, syscall, ...(path !== undefined && { path }), ...(dest !== undefined && { dest }) };
  return Object.assign(new Error(`${code}: ${text}, ${syscall}${files}`), fields);
}
