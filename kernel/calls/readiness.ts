/** What all open files have in common, and how a change of one reaches the threads and the epolls that watch it. */

import { type Waitable, type WaitState, wake } from './waits.ts';

/** The events of poll(2) and epoll(7). `in` and `out` include POLLRDNORM and POLLWRNORM. */
export const pollEvents = { in: 0x41, out: 0x104, error: 0x8, hangUp: 0x10, invalid: 0x20, peerEnded: 0x2000 } as const;
/** These are reported whether or not anybody has asked for them. */
export const alwaysReported = pollEvents.error | pollEvents.hangUp;
/** A change of state, which concerns everybody who watches. */
export const anyEvent = -1;

/** What `fchmod` and `fchown` have set for a pipe or a socket. */
export interface SetAccess {
  readonly mode?: number;
  readonly uid?: number;
  readonly gid?: number;
}

/** An open file description, as POSIX calls it. Descriptors that are copies of each other share one. */
export interface Description extends Waitable {
  /** The access mode and the status flags of `open`. */
  flags: number;
  /** How many descriptors and waiting calls have it. */
  references: number;
  readonly interests: Set<Interest>;
  access?: SetAccess;
  /** Who gets SIGIO if it has `O_ASYNC`, and whether a write has found no room since the last one. */
  owner?: { readonly pid: number; awaitsRoom: boolean };
}

export interface Epoll extends Description {
  readonly kind: 'epoll';
  readonly watched: Set<Interest>;
  /** Those to which something has happened since they were last reported. They may no longer be ready. */
  readonly pending: Set<Interest>;
}

/** What an epoll wants to know of a file. */
export interface Interest {
  readonly epoll: Epoll;
  readonly file: Description;
  readonly fd: number;
  /** It is 0 once an event has been reported `isOnce`. */
  events: number;
  isEdge: boolean;
  isOnce: boolean;
  /** `EPOLLEXCLUSIVE`, which lets the kernel wake only one of several epolls. This one wakes all, as Linux may. */
  readonly isExclusive?: boolean;
  /** The two halves of what the program gets with each event. */
  tag: readonly [low: number, high: number];
}

/** `O_ASYNC` */
export const signalsInputFlag = 0x2000;
const sigio = 29;

export function newDescription(flags: number): Description {
  return { flags, references: 0, waiters: new Set(), interests: new Set() };
}

/** Tells all who watch a file that some events may have happened. */
export function announce(waits: WaitState, file: Description, events: number): void {
  for (const thread of file.waiters) wake(waits, thread);
  for (const interest of file.interests) if (interest.events & events) markPending(waits, interest);
  const { owner } = file;
  if (owner === undefined || !(file.flags & signalsInputFlag) || events === 0) return;
  if (events === pollEvents.out && !owner.awaitsRoom) return;
  owner.awaitsRoom &&= !(events & pollEvents.out);
  waits.signals.push({ pid: owner.pid, signal: sigio });
}

export function markPending(waits: WaitState, interest: Interest): void {
  interest.epoll.pending.add(interest);
  announce(waits, interest.epoll, pollEvents.in);
}

export function dropInterest(interest: Interest): void {
  interest.file.interests.delete(interest);
  interest.epoll.watched.delete(interest);
  interest.epoll.pending.delete(interest);
}
