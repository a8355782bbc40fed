/** What differs between the architectures of Linux: the numbers of its calls, and two of its structures. */

/** Where the fields of `struct stat` are that have no fixed place. Each has at least 32 bits. */
export interface StatusLayout {
  readonly bytes: number;
  readonly mode: number;
  readonly links: number;
  readonly uid: number;
  readonly gid: number;
  readonly deviceNumber: number;
}

/** An architecture with 64 bits, little-endian, and the generic flags of `open`. */
export interface Abi {
  /** What `uname` says. */
  readonly machine: string;
  readonly status: StatusLayout;
  /** The size of `struct epoll_event`, whose last eight bytes are the program's own. */
  readonly epollEventBytes: number;
  /** Returns the name of a call, or undefined if the simulated release of Linux does not have it either. */
  nameOf(number: number): string | undefined;
}
