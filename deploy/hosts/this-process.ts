/** The identity of this process, and the check whether another process of this machine still runs. */

import { randomBytes } from 'node:crypto';
import { readFileSync, readlinkSync } from 'node:fs';
import { hostname } from 'node:os';
import { isRunning, ticksOf } from '../../engine/process/running.ts';
import type { HostProcess } from './cluster-document.ts';

/** Returns the identity of this process, with a new random ID for one join. */
export function thisProcess(): HostProcess {
  const startedTicks = ticksOf(process.pid);
  return {
    id: randomBytes(8).toString('hex'),
    machine: hostname(),
    pid: process.pid,
    pidSpace: ownPidSpace(),
    ...(startedTicks !== undefined && { startedTicks }),
  };
}

/**
 * Returns whether a process has certainly ended: it ran on this very machine (or in this container), and does not now.
 */
export function hasEnded({ pid, pidSpace, startedTicks }: HostProcess): boolean {
  if (pidSpace === '' || pidSpace !== ownPidSpace() || startedTicks === undefined) return false;
  return !isRunning({ pid, startedTicks });
}

/** Returns where a PID is unique: the boot of this machine, and the PID namespace (containers have their own). */
function ownPidSpace(): string {
  try {
    const boot = readFileSync('/proc/sys/kernel/random/boot_id', 'latin1').trim();
    return `${boot}/${readlinkSync('/proc/self/ns/pid')}`;
  } catch {
    return '';
  }
}
