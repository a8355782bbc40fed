/** epoll(7): a set of files that knows to which of them something has happened. */

import { fail } from './calls/errors.ts';
import {
  alwaysReported,
  dropInterest,
  type Epoll,
  type Interest,
  markPending,
  newDescription,
} from './calls/readiness.ts';
import type { WaitState } from './calls/waits.ts';
import { readWrite } from './files/open-flags.ts';
import { eventsOf, isLog, type OpenFile } from './open-files.ts';

/** What a program asks for. */
export type Watch = Pick<Interest, 'events' | 'isEdge' | 'isOnce' | 'isExclusive' | 'tag'>;

export function makeEpoll(): Epoll {
  return { kind: 'epoll', ...newDescription(readWrite), watched: new Set(), pending: new Set() };
}

/** Returns whether a file can be in an epoll. One on a disk is always ready. */
export function isPollable(file: OpenFile): boolean {
  return file.kind !== 'disk' || isLog(file);
}

export function addInterest(waits: WaitState, epoll: Epoll, fd: number, file: OpenFile, watch: Watch): void {
  if (file.kind === 'epoll' && leadsTo(file, epoll)) fail('Too many levels of symbolic links');
  if (findInterest(epoll, fd, file) !== undefined) fail('File exists');
  const interest = { epoll, file, fd, ...watch };
  epoll.watched.add(interest);
  file.interests.add(interest);
  arm(waits, interest);
}

export function changeInterest(waits: WaitState, epoll: Epoll, fd: number, file: OpenFile, watch: Watch): void {
  const interest = findInterest(epoll, fd, file) ?? fail('No such file or directory');
  if (interest.isExclusive) fail('Invalid argument');
  arm(waits, Object.assign(interest, watch));
}

export function removeInterest(epoll: Epoll, fd: number, file: OpenFile): void {
  dropInterest(findInterest(epoll, fd, file) ?? fail('No such file or directory'));
}

/** Hands up to `countMax` ready files to `take`, and returns how many. One that is not watched for edges goes to the end of the line. */
export function takeEvents(epoll: Epoll, countMax: number, take: (interest: Interest, events: number) => void): number {
  const { pending } = epoll;
  const again: Interest[] = [];
  let count = 0;
  for (const interest of pending) {
    if (count === countMax) break;
    pending.delete(interest);
    const events = eventsOf(interest);
    if (events === 0) continue;
    if (interest.isOnce) interest.events = 0;
    else if (!interest.isEdge) again.push(interest);
    count++;
    take(interest, events);
  }
  for (const interest of again) pending.add(interest);
  return count;
}

function arm(waits: WaitState, interest: Interest): void {
  interest.events |= alwaysReported;
  if (eventsOf(interest) !== 0) markPending(waits, interest);
}

/** An interest belongs to a file and the descriptor under which it was added, which may be closed by now. */
function findInterest(epoll: Epoll, fd: number, file: OpenFile): Interest | undefined {
  return file.interests.values().find((one) => one.epoll === epoll && one.fd === fd);
}

function leadsTo(from: OpenFile, to: Epoll): boolean {
  return (
    from === to || (from.kind === 'epoll' && from.watched.values().some(({ file }) => leadsTo(file as OpenFile, to)))
  );
}
