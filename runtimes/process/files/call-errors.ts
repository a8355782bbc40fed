/** How a system call ends without a result: with an error, or because its caller has to wait. */

import type { FileError } from '../../../kernel/files/file-system.ts';

/** The number of each error in Linux. */
const numbers = {
  'Operation not permitted': 1,
  'No such file or directory': 2,
  'No such process': 3,
  'Input/output error': 5,
  'Bad file descriptor': 9,
  'Resource temporarily unavailable': 11,
  'Cannot allocate memory': 12,
  'Permission denied': 13,
  'Bad address': 14,
  'Device or resource busy': 16,
  'File exists': 17,
  'Invalid cross-device link': 18,
  'No such device': 19,
  'Not a directory': 20,
  'Is a directory': 21,
  'Invalid argument': 22,
  'Too many open files': 24,
  'Inappropriate ioctl for device': 25,
  'File too large': 27,
  'No space left on device': 28,
  'Read-only file system': 30,
  'Function not implemented': 38,
  'Directory not empty': 39,
  'Too many levels of symbolic links': 40,
  'Socket operation on non-socket': 88,
  'Operation not supported': 95,
} as const satisfies Record<FileError | (string & {}), number>;

export type CallError = keyof typeof numbers;

/** What a call returns while its caller has to wait (ERESTARTSYS). It is made again when that is woken. */
export const waits = -512;

/** Thrown by a call that fails. That is common, so it has no stack. */
export class CallFailure {
  readonly errno: number;

  constructor(error: CallError) {
    this.errno = numbers[error];
  }
}

export function fail(error: CallError): never {
  throw new CallFailure(error);
}

export function check(error: CallError | undefined): void {
  if (error !== undefined) fail(error);
}

/** Returns the result of a call of Linux that has failed. */
export function resultOf(error: CallError): number {
  return -numbers[error];
}
