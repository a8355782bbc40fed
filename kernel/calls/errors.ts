/** The errors with which a system call fails. */

/** The number of each error in Linux. */
const numbers = {
  'Operation not permitted': 1,
  'No such file or directory': 2,
  'No such process': 3,
  'Interrupted system call': 4,
  'Input/output error': 5,
  'No such device or address': 6,
  'Argument list too long': 7,
  'Exec format error': 8,
  'Bad file descriptor': 9,
  'No child processes': 10,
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
  'Illegal seek': 29,
  'Read-only file system': 30,
  'Broken pipe': 32,
  'Numerical argument out of domain': 33,
  'Numerical result out of range': 34,
  'Resource deadlock avoided': 35,
  'File name too long': 36,
  'Function not implemented': 38,
  'Directory not empty': 39,
  'Too many levels of symbolic links': 40,
  'Identifier removed': 43,
  'Socket operation on non-socket': 88,
  'Destination address required': 89,
  'Message too long': 90,
  'Protocol wrong type for socket': 91,
  'Protocol not available': 92,
  'Protocol not supported': 93,
  'Operation not supported': 95,
  'Address family not supported by protocol': 97,
  'Address already in use': 98,
  'Cannot assign requested address': 99,
  'Network is unreachable': 101,
  'Software caused connection abort': 103,
  'Connection reset by peer': 104,
  'No buffer space available': 105,
  'Transport endpoint is already connected': 106,
  'Transport endpoint is not connected': 107,
  'Connection timed out': 110,
  'Connection refused': 111,
  'No route to host': 113,
  'Operation already in progress': 114,
  'Operation now in progress': 115,
  /** ERESTARTSYS, which no program sees. */
  'Interrupted system call should be restarted': 512,
} as const;

export type CallError = keyof typeof numbers;

/** Thrown or returned by a call that fails. That is common, so it has no stack. */
export class CallFailure {
  readonly error: CallError;
  readonly errno: number;

  constructor(error: CallError) {
    this.error = error;
    this.errno = numbers[error];
  }
}

/** What a call returns that would have to wait, and may not. Throwing it would cost more than the call. */
export const wouldBlock = new CallFailure('Resource temporarily unavailable');

/** How a call ends when a signal comes. With `SA_RESTART`, one that is `restartable` is made again after the handler. */
export const interrupted = new CallFailure('Interrupted system call');
export const restartable = new CallFailure('Interrupted system call should be restarted');

export function errnoOf(error: CallError): number {
  return numbers[error];
}

export function fail(error: CallError): never {
  throw new CallFailure(error);
}

export function check(error: CallError | undefined): void {
  if (error !== undefined) fail(error);
}

/** Who names what is not simulated among the assumptions of the run. */
export interface OmissionHost {
  /** With `isMinor`, it is no reason to doubt a run that passes. */
  notSimulated(what: string, isMinor?: boolean): void;
}

/** Names something that is not simulated, and fails. */
export function refuse(host: OmissionHost, what: string, error: CallError = 'Function not implemented'): never {
  host.notSimulated(what);
  fail(error);
}
