/** The calls with which a thread waits for several descriptors: poll, select and epoll. */

import { fail, interrupted } from '../calls/errors.ts';
import { alwaysReported, type Epoll, pollEvents } from '../calls/readiness.ts';
import { type CallOutcome, isWait, type ReadinessWait } from '../calls/waits.ts';
import { descriptorsMax } from '../descriptors.ts';
import {
  addInterest,
  changeInterest,
  isPollable,
  makeEpoll,
  removeInterest,
  takeEvents,
  type Watch,
} from '../epoll.ts';
import { openFlags } from '../files/open-flags.ts';
import { type OpenFile, readinessOf } from '../open-files.ts';
import { awaitReadiness } from '../transfers.ts';
import type { CallTable, LinuxKernel } from './linux-kernel.ts';

const forever = Number.POSITIVE_INFINITY;
/** EPOLL_CTL_ADD, EPOLL_CTL_DEL and EPOLL_CTL_MOD */
const operations = { add: 1, remove: 2, change: 3 } as const;
const edgeFlag = 1 << 31;
const onceFlag = 1 << 30;
const exclusiveFlag = 1 << 28;
/** With it go only IN, OUT, ERR, HUP, WAKEUP and ET. */
const exclusiveCompanions = exclusiveFlag | edgeFlag | (1 << 29) | 0x1d;
const eventBits = 0xffff;
const pollEntryBytes = 8;
/** What select(2) reports in each of its three sets. No socket has urgent data. */
const selectedEvents = [pollEvents.in | alwaysReported, pollEvents.out | pollEvents.error, 0];

export const readinessCalls: CallTable = {
  poll: (k, at, count, ms) => poll(k, at, count, timeoutOf(ms)),
  ppoll(k, at, count, timeAt, maskAt) {
    useMask(k, maskAt);
    return withTimeLeft(k, timeAt, 1e9, (ms) => poll(k, at, count, ms));
  },
  select: (k, count, readAt, writeAt, urgentAt, timeAt) =>
    withTimeLeft(k, timeAt, 1e6, (ms) => select(k, count, [readAt, writeAt, urgentAt], ms)),
  pselect6(k, count, readAt, writeAt, urgentAt, timeAt, maskPairAt) {
    if (maskPairAt !== 0) useMask(k, k.numbers(maskPairAt, 1)[0] ?? 0);
    return withTimeLeft(k, timeAt, 1e9, (ms) => select(k, count, [readAt, writeAt, urgentAt], ms));
  },
  epoll_create: (k, size) => (size > 0 ? k.add(makeEpoll()) : fail('Invalid argument')),
  epoll_create1: (k, flags) =>
    flags & ~openFlags.closeOnExec ? fail('Invalid argument') : k.add(makeEpoll(), flags !== 0),
  epoll_ctl(k, epollFd, operation, fd, at) {
    const { waits } = k.state;
    const epoll = k.fileAt(epollFd);
    const file = k.fileAt(fd);
    if (!isPollable(file)) fail('Operation not permitted');
    if (epoll.kind !== 'epoll' || epoll === file) fail('Invalid argument');
    if (operation === operations.add) addInterest(waits, epoll, fd, file, watchAt(k, at, file.kind !== 'epoll'));
    else if (operation === operations.change) changeInterest(waits, epoll, fd, file, watchAt(k, at, false));
    else if (operation === operations.remove) removeInterest(epoll, fd, file);
    else fail('Invalid argument');
  },
  epoll_wait: (k, fd, into, countMax, ms) => awaitEvents(k, fd, into, countMax, timeoutOf(ms)),
  epoll_pwait(k, fd, into, countMax, ms, maskAt) {
    useMask(k, maskAt);
    return awaitEvents(k, fd, into, countMax, timeoutOf(ms));
  },
  epoll_pwait2(k, fd, into, countMax, timeAt, maskAt) {
    useMask(k, maskAt);
    return awaitEvents(k, fd, into, countMax, timeoutAt(k, timeAt, 1e9));
  },
};

function useMask(k: LinuxKernel, maskAt: number): void {
  if (maskAt !== 0) k.maskDuringCall(maskAt);
}

function timeoutOf(ms: number): number {
  return (ms | 0) < 0 ? forever : ms | 0;
}

/** Reads a time in seconds and in parts of a second, as ms. */
export function timeoutAt(k: LinuxKernel, at: number, partsPerSecond: number): number {
  if (at === 0) return forever;
  const [seconds = 0, parts = 0] = k.numbers(at, 2);
  if (seconds < 0 || parts < 0 || parts >= 1e9) fail('Invalid argument');
  return 1000 * seconds + (1000 * parts) / partsPerSecond;
}

/** Makes a call with the timeout at an address, and writes back how much of that is left when it ends. */
function withTimeLeft(
  k: LinuxKernel,
  at: number,
  partsPerSecond: number,
  call: (ms: number) => CallOutcome,
): CallOutcome {
  const timeoutMs = timeoutAt(k, at, partsPerSecond);
  const outcome = call(timeoutMs);
  const wait = k.resumed?.wait;
  if (at === 0 || isWait(outcome) || wait?.for !== 'readiness') return outcome;
  const leftMs = k.resumed?.isOverdue ? 0 : Math.min(timeoutMs, Math.max(0, wait.untilMs - k.host.monotonic()));
  k.setNumbers(at, [Math.floor(leftMs / 1000), Math.floor(((leftMs % 1000) * partsPerSecond) / 1000)]);
  return outcome;
}

/** These calls are never made again after a handler, even with `SA_RESTART`. */
function unlessInterrupted(k: LinuxKernel, wait: ReadinessWait): CallOutcome {
  return k.isInterrupted() ? interrupted : wait;
}

function poll(k: LinuxKernel, at: number, count: number, timeoutMs: number): CallOutcome {
  if (count < 0 || count > descriptorsMax) fail('Invalid argument');
  const entries = Buffer.from(k.memory.read(at, pollEntryBytes * count));
  const files: OpenFile[] = [];
  let readyCount = 0;
  for (let i = 0; i < entries.length; i += pollEntryBytes) {
    const fd = entries.readInt32LE(i);
    const file = k.process.descriptors.open.get(fd)?.file;
    let events = fd < 0 ? 0 : pollEvents.invalid;
    if (file !== undefined && !(file.flags & openFlags.path)) {
      events = readinessOf(file) & (entries.readUInt16LE(i + 4) | alwaysReported);
      files.push(file);
    }
    entries.writeUInt16LE(events, i + 6);
    if (events !== 0) readyCount++;
  }
  const wait = readyCount === 0 ? awaitReadiness(k, files, timeoutMs) : undefined;
  if (wait === undefined) k.setBytes(at, entries);
  return wait === undefined ? readyCount : unlessInterrupted(k, wait);
}

function select(k: LinuxKernel, count: number, setsAt: readonly number[], timeoutMs: number): CallOutcome {
  if (count < 0) fail('Invalid argument');
  const size = 8 * Math.ceil(Math.min(count, descriptorsMax) / 64);
  const files: OpenFile[] = [];
  let readyCount = 0;
  const answers = setsAt.map((at, i) => {
    const asked = k.memory.read(at, at === 0 ? 0 : size);
    const answer = new Uint8Array(asked.length);
    for (let fd = 0; fd < Math.min(count, 8 * asked.length); fd++) {
      const bit = 1 << (fd & 7);
      if (((asked[fd >> 3] ?? 0) & bit) === 0) continue;
      const file = k.fileAt(fd);
      files.push(file);
      if ((readinessOf(file) & (selectedEvents[i] ?? 0)) === 0) continue;
      answer[fd >> 3] = (answer[fd >> 3] ?? 0) | bit;
      readyCount++;
    }
    return answer;
  });
  const wait = readyCount === 0 ? awaitReadiness(k, files, timeoutMs) : undefined;
  if (wait === undefined) for (const [i, answer] of answers.entries()) k.setBytes(setsAt[i] ?? 0, answer);
  return wait === undefined ? readyCount : unlessInterrupted(k, wait);
}

function watchAt({ memory, abi }: LinuxKernel, at: number, mayBeExclusive: boolean): Watch {
  const bytes = memory.read(at, abi.epollEventBytes);
  const flags = bytes.readInt32LE();
  const isExclusive = (flags & exclusiveFlag) !== 0;
  if (isExclusive && (!mayBeExclusive || flags & ~exclusiveCompanions)) fail('Invalid argument');
  return {
    events: flags & eventBits,
    isEdge: (flags & edgeFlag) !== 0,
    isOnce: (flags & onceFlag) !== 0,
    isExclusive,
    tag: [bytes.readInt32LE(bytes.length - 8), bytes.readInt32LE(bytes.length - 4)],
  };
}

function awaitEvents(k: LinuxKernel, fd: number, at: number, countMax: number, timeoutMs: number): CallOutcome {
  const epoll = k.fileAt(fd);
  if (countMax <= 0 || epoll.kind !== 'epoll') fail('Invalid argument');
  const count = epoll.pending.size === 0 ? 0 : writeEvents(k, epoll, at, Math.min(countMax, epoll.pending.size));
  const wait = count === 0 ? awaitReadiness(k, [epoll], timeoutMs) : undefined;
  return wait === undefined ? count : unlessInterrupted(k, { ...wait, held: epoll });
}

function writeEvents({ memory, abi }: LinuxKernel, epoll: Epoll, at: number, countMax: number): number {
  const size = abi.epollEventBytes;
  const fill = (into: Buffer) => {
    let end = 0;
    takeEvents(epoll, countMax, ({ tag }, events) => {
      into.writeInt32LE(events, end);
      end += size;
      into.writeInt32LE(tag[0], end - 8);
      into.writeInt32LE(tag[1], end - 4);
    });
    return end;
  };
  return memory.fill(at, size * countMax, fill) / size;
}
