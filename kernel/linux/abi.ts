/** What differs between the architectures of Linux: the numbers of its calls, and a few of their arguments. */

/** Where the fields of `struct stat` are that have no fixed place. Each has at least 32 bits. */
export interface StatusLayout {
  readonly bytes: number;
  readonly mode: number;
  readonly links: number;
  readonly uid: number;
  readonly gid: number;
  readonly deviceNumber: number;
}

/** An architecture with 64 bits, little-endian. */
export interface Abi {
  /** What `uname` says. */
  readonly machine: string;
  readonly status: StatusLayout;
  /** The size of `struct epoll_event`, whose last eight bytes are the program's own. */
  readonly epollEventBytes: number;
  /** The words before the number of semaphores in `struct semid64_ds`. */
  readonly semaphoreTimeWords: number;
  /** MINSIGSTKSZ */
  readonly signalStackBytesMin: number;
  /** Whether `clone` takes the thread pointer before the address of the child's id. */
  readonly clonesWithPointerFirst: boolean;
  /** Turns its flags of `open` into the generic ones, and those into its own. */
  swapOpenFlags(flags: number): number;
  /** Returns the name of a call, or undefined if the simulated release of Linux does not have it either. */
  nameOf(number: number): string | undefined;
}

/** Returns the numbers of the calls, by their names. */
export function numbersOf(abi: Abi): ReadonlyMap<string, number> {
  return new Map(Array.from({ length: 512 }, (_, number) => [abi.nameOf(number) ?? '', number]));
}
