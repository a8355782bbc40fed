/** The process of which every traced one is a copy: the stub, with nothing else in its memory. Troupe has one, from its first use on. */

import { ftruncateSync, writeSync } from 'node:fs';
import { workingDirectory } from '../../../kernel/kernel.ts';
import { architecture } from '../processors/own-architecture.ts';
import { sharedAt, sharedBytes, stubAt } from '../processors/stub-layout.ts';
import { copiesByStub, type RealCall, stubDescriptors } from './copies.ts';
import { FixedMemory, numberOf, openMemoryFile, ownCall, pathOfDescriptor, spawn } from './own-calls.ts';
import { seccompFilter, stubFile } from './stub.ts';
import { Tracee } from './tracee.ts';

export interface FirstProcess {
  readonly tracee: Tracee;
  /** What all traced processes share with Troupe. Only one of them runs at a time. */
  readonly shared: FixedMemory;
  /** The vector registers with which a program begins. */
  readonly vectors: Buffer;
  /** What the stub itself has touched. */
  readonly bytes: number;
}

/** This machine cannot run Linux programs. The message says why. */
export class TracingError extends Error {}

let first: FirstProcess | undefined;

/** @throws TracingError */
export function firstProcess(): FirstProcess {
  first ??= launch();
  return first;
}

function launch(): FirstProcess {
  const stub = openMemoryFile();
  writeSync(stub, stubFile());
  const pid = spawn(pathOfDescriptor(stub));
  if (pid === undefined) throw new TracingError('it does not execute a program from memory');
  const file = openMemoryFile();
  ftruncateSync(file, sharedBytes);
  const shared = new FixedMemory(sharedBytes, file);
  const tracee = new Tracee(pid, shared);
  if (!tracee.adopt()) throw new TracingError('it forbids ptrace');
  const filter = seccompFilter();
  const filterAt = sharedBytes - filter.length;
  filter.copy(shared.bytes, filterAt);
  const required: readonly RealCall[] = [
    ['close_range', 0, 2 ** 31],
    // The shared memory takes the place of a copy that has the same calls, so the stub goes on with them.
    ['openat', workingDirectory, pathOfDescriptor(file), 2],
    ['mmap', sharedAt, sharedBytes, 3, 0x11, stubDescriptors.shared],
    // Ctrl-C is for Troupe, which stops its containers in its own way.
    ['setsid'],
    // PR_SET_THP_DISABLE keeps the size of its memory the same on all machines.
    ['prctl', 41, 1],
    // PR_SET_NO_NEW_PRIVS, and PR_SET_SECCOMP.
    ['prctl', 38, 1],
    ['prctl', 22, 2, Buffer.from(BigInt64Array.of(BigInt(filter.length / 8), BigInt(sharedAt + filterAt)).buffer)],
  ];
  const failed = tracee.call(required, true).findIndex((result) => result < 0);
  if (failed >= 0) {
    tracee.kill();
    throw new TracingError(`it refuses the system call ${required[failed]?.[0]}`);
  }
  if (tracee.peek(sharedAt, 1).length === 0) tracee.copies = copiesByStub(file);
  const end = sharedAt + sharedBytes;
  tracee.call([
    ...architecture.settings.map((args) => ['prctl', ...args] as const),
    // Its stack and the real vDSO are at random places. Some kernels keep those, which does no harm.
    ['munmap', 0, stubAt],
    ['munmap', end, architecture.addressesEnd - end],
  ]);
  return { tracee, shared, vectors: tracee.getVectors(), bytes: tracee.measure() };
}

const action = new FixedMemory(32);

/** Once Node.js has started a child, it handles SIGCHLD. Without `SA_NOCLDSTOP`, every stop would then send one. */
export function silenceStops(): void {
  const sigchld = 17;
  const maskBytes = 8;
  ownCall(numberOf('rt_sigaction'), sigchld, 0, action.address, maskBytes);
  action.ints[2] = (action.ints[2] as number) | 1;
  ownCall(numberOf('rt_sigaction'), sigchld, action.address, 0, maskBytes);
}
