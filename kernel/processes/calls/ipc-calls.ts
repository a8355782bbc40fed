/** The shared memory and the semaphores of System V. */

import { fail, refuse, wouldBlock } from '../../calls/errors.ts';
import type { CallOutcome } from '../../calls/waits.ts';
import { timeoutAt } from '../../linux/readiness-calls.ts';
import { mappingAt, pageEnd, pageStart, protections } from '../../memory/address-space.ts';
import { makeSharedMemory, type SharedMemory } from '../../memory/shared-memory.ts';
import { awaitReadiness } from '../../transfers.ts';
import { addMapping, releaseIfUnused, removeMappings } from '../mappings.ts';
import type { ProcessCalls, ProcessKernel } from '../process-kernel.ts';
import type { IpcObject } from '../process-table.ts';
import { wakeAll } from '../signals.ts';
import { placeMapping } from './memory-calls.ts';

type Kind = 'memory' | 'semaphores';

const ipcFlags = {
  create: 0o1000,
  exclusive: 0o2000,
  noWait: 0o4000,
  huge: 0o4000,
  readOnly: 0o10000,
  undo: 0x1000,
} as const;
const commands = {
  remove: 0,
  set: 1,
  describe: 2,
  lastPid: 11,
  value: 12,
  values: 13,
  setValue: 16,
  setValues: 17,
} as const;
/** SHM_LOCK and SHM_UNLOCK */
const lockCommands = [11, 12];
const semaphoresMax = 32_000;
const valueMax = 32_767;
const exactly = 0x10_0000;

export const ipcCalls: ProcessCalls = {
  shmget: (k, key, size, flags) =>
    flags & ipcFlags.huge ? fail('Cannot allocate memory') : open(k, 'memory', key | 0, size, flags),
  shmat(k, id, wish, flags) {
    const isWritten = !(flags & ipcFlags.readOnly);
    const { memory, size, key } = find(k, 'memory', id, isWritten);
    const range = placeMapping(k, pageStart(wish), pageEnd(size), wish === 0 ? 0 : exactly);
    const protection = protections.read | (isWritten ? protections.write : 0);
    const name = `/SYSV${(key >>> 0).toString(16).padStart(8, '0')} (deleted)`;
    addMapping(k, { ...range, protection, name, offset: 0, shared: memory, isNeverWritten: !isWritten });
    return range.start;
  },
  shmdt(k, start) {
    const mapping = mappingAt(k.process.space, start);
    const segment = k.table.ipc.values().find(({ memory }) => memory !== undefined && memory === mapping?.shared);
    if (segment === undefined || mapping?.start !== start || mapping.offset !== 0) fail('Invalid argument');
    removeMappings(k, { start, end: start + pageEnd(segment.size) });
  },
  shmctl(k, id, given, at) {
    const command = given & 0xff;
    const segment = find(k, 'memory', id, command <= commands.set ? undefined : false);
    const attached = (segment.memory as SharedMemory).references - Number(!segment.isRemoved);
    if (command === commands.describe)
      describe(k, segment, at, [segment.size, 0, 0, 0, segment.creator, attached, 0, 0]);
    else if (!lockCommands.includes(command)) control(k, segment, command, at);
  },

  semget: (k, key, count, flags) =>
    count > semaphoresMax ? fail('Invalid argument') : open(k, 'semaphores', key | 0, count, flags),
  semop: (k, id, at, count) => operate(k, id, at, count, 0),
  semtimedop: operate,
  semctl(k, id, number, given, at) {
    const command = given & 0xff;
    const set = find(k, 'semaphores', id, command <= commands.set ? undefined : command >= commands.setValue);
    const { semaphores } = set;
    const meant = () => semaphores[number] ?? fail('Invalid argument');
    const change = (semaphore: IpcObject['semaphores'][number], value: number) => {
      if (value >>> 0 > valueMax) fail('Numerical result out of range');
      Object.assign(semaphore, { value, pid: k.process.pid }).undone.clear();
      wakeAll(k.state.waits, set);
    };
    if (command === commands.value) return meant().value;
    if (command === commands.lastPid) return meant().pid;
    if (command === commands.setValue) change(meant(), at | 0);
    else if (command === commands.setValues)
      for (const [i, semaphore] of semaphores.entries()) change(semaphore, k.memory.read(at + 2 * i, 2).readUInt16LE());
    else if (command === commands.values)
      k.setBytes(at, new Uint8Array(Uint16Array.from(semaphores, ({ value }) => value).buffer));
    else if (command === commands.describe)
      describe(k, set, at, [...Array(k.abi.semaphoreTimeWords).fill(0), semaphores.length, 0, 0]);
    else control(k, set, command, at);
    return 0;
  },
};

function kindOf({ memory }: IpcObject): Kind {
  return memory === undefined ? 'semaphores' : 'memory';
}

function open(k: ProcessKernel, kind: Kind, key: number, size: number, flags: number): number {
  const { table, processor, user, process } = k;
  const known = key === 0 ? undefined : table.ipc.values().find((one) => one.key === key && kindOf(one) === kind);
  if (known !== undefined) {
    if (flags & ipcFlags.create && flags & ipcFlags.exclusive) fail('File exists');
    return size > known.size ? fail('Invalid argument') : find(k, kind, known.id, (flags & 0o222) !== 0).id;
  }
  if (key !== 0 && !(flags & ipcFlags.create)) fail('No such file or directory');
  if (size <= 0) fail('Invalid argument');
  const memory = kind === 'memory' ? { ...makeSharedMemory(processor.shared, true), references: 1 } : undefined;
  if (memory !== undefined) processor.shared.resize(memory.piece, pageEnd(size));
  const semaphores = Array.from({ length: memory ? 0 : size }, () => ({ value: 0, pid: 0, undone: new Map() }));
  const id = table.ipcCount++;
  const owner = { creator: process.pid, uid: user.uid, gid: user.gid, mode: flags & 0o777 };
  table.ipc.set(id, { id, key, size, ...owner, isRemoved: false, memory, semaphores, waiters: new Set() });
  return id;
}

/** A segment that is removed lasts as long as it is attached. */
function find(k: ProcessKernel, kind: Kind, id: number, isWritten: boolean | undefined): IpcObject {
  const { table, user } = k;
  const found = table.ipc.get(id | 0);
  if (found?.isRemoved && !found.memory?.references) table.ipc.delete(found.id);
  if (found === undefined || !table.ipc.has(found.id) || kindOf(found) !== kind)
    fail(k.resumed ? 'Identifier removed' : 'Invalid argument');
  // Removing it or changing its mode depends only on its owner.
  if (isWritten === undefined) return found;
  const bits = found.mode >> (found.uid === user.uid ? 6 : user.groups.includes(found.gid) ? 3 : 0);
  return bits & (isWritten ? 2 : 4) || user.uid === 0 ? found : fail('Permission denied');
}

/** Writes `struct ipc64_perm`, and the numbers after it. */
function describe(
  k: ProcessKernel,
  { key, uid, gid, mode }: IpcObject,
  into: number,
  numbers: readonly number[],
): void {
  k.setInts(into, [key, uid, gid, uid, gid, mode, 0, 0, 0, 0, 0, 0]);
  k.setNumbers(into + 48, numbers);
}

function control(k: ProcessKernel, object: IpcObject, command: number, at: number): void {
  if (command > commands.set) refuse(k.host, `the command ${command} for System V IPC`, 'Invalid argument');
  if (object.uid !== k.user.uid && k.user.uid !== 0) fail('Operation not permitted');
  if (command === commands.set)
    Object.assign(object, { uid: k.int(at + 4), gid: k.int(at + 8), mode: k.int(at + 20) & 0o777 });
  else if (!object.isRemoved) {
    object.isRemoved = true;
    object.key = 0;
    wakeAll(k.state.waits, object);
    if (object.memory === undefined) return;
    object.memory.references--;
    releaseIfUnused(k, object.memory);
  }
}

/** Does all operations on a set of semaphores, or none. */
function operate(k: ProcessKernel, id: number, at: number, count: number, timeAt: number): CallOutcome {
  const { pid } = k.process;
  const set = find(k, 'semaphores', id, true);
  const bytes = k.memory.read(at, 6 * count);
  const operations = Array.from({ length: count }, (_, i) => ({
    semaphore: set.semaphores[bytes.readUInt16LE(6 * i)] ?? fail('File too large'),
    added: bytes.readInt16LE(6 * i + 2),
    flags: bytes.readUInt16LE(6 * i + 4),
  }));
  const values = new Map<object, number>();
  for (const { semaphore, added, flags } of operations) {
    const value = (values.get(semaphore) ?? semaphore.value) + added;
    if (value > valueMax) fail('Numerical result out of range');
    if (added === 0 ? value !== 0 : value < 0)
      return (flags & ipcFlags.noWait ? undefined : awaitReadiness(k, [set], timeoutAt(k, timeAt, 1e9))) ?? wouldBlock;
    values.set(semaphore, value);
  }
  for (const { semaphore, added, flags } of operations) {
    semaphore.value += added;
    semaphore.pid = pid;
    if (flags & ipcFlags.undo) semaphore.undone.set(pid, (semaphore.undone.get(pid) ?? 0) - added);
  }
  wakeAll(k.state.waits, set);
  return 0;
}
