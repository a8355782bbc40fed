/**
 * The run file of a cluster: it locks the cluster's data for one process, and tells `status` and `down` where that is.
 */

import { existsSync, linkSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { dirname, join } from 'node:path';
import { isRunning, ticksOf } from '../../engine/process/running.ts';
import { writeBelow } from './data-error.ts';

/** The state of a running process, as it describes itself. */
export interface RunState {
  readonly pid: number;
  /** Distinguishes this process from a later one with the same PID, where the system can. */
  readonly startedTicks?: string;
  /** ms of real time since the Unix epoch. */
  readonly since: number;
  /** The address of the API server; empty until it listens. */
  readonly server: string;
  /** The path of the control socket. */
  readonly control: string;
  readonly dataDir?: string;
  readonly kubeconfig?: string;
  /** Of a host: when its cluster was created. All hosts of a cluster have the same value. */
  readonly foundedAt?: number;
  /** Of a host: `HOST:PORT` of a NATS server of its cluster. */
  readonly natsServer?: string;
  /** Where its flight recorder writes. */
  readonly flightFolder?: string;
  /** Of a host that serves NATS: the server's addresses, and the folder with the operator's keys. */
  readonly servedNats?: { readonly addresses: readonly string[]; readonly keys: string };
}

/** The state without the facts that the run file adds itself. */
export type InitialRunState = Omit<RunState, 'pid' | 'startedTicks'>;

/** Thrown when another process uses the data. */
export class InUseError extends Error {
  override readonly name = 'InUseError';
  readonly state: RunState;

  constructor(state: RunState) {
    super(`is in use by process ${state.pid}`);
    this.state = state;
  }
}

/** A run file that belongs to this process. */
export class RunFile {
  readonly path: string;
  #state: RunState;

  private constructor(path: string, state: RunState) {
    this.path = path;
    this.#state = state;
  }

  /** Creates the file for this process. It replaces the file of a process that has ended. @throws InUseError, DataError */
  static create(path: string, state: InitialRunState): RunFile {
    const startedTicks = ticksOf(process.pid);
    const ownState: RunState = { pid: process.pid, ...(startedTicks !== undefined && { startedTicks }), ...state };
    const temporaryPath = `${path}.${process.pid}`;
    try {
      writeBelow(dirname(path), () => writeFileSync(temporaryPath, JSON.stringify(ownState), { mode: 0o600 }));
      while (!tryLink(temporaryPath, path)) removeStale(path);
    } finally {
      rmSync(temporaryPath, { force: true });
    }
    return new RunFile(path, ownState);
  }

  get state(): RunState {
    return this.#state;
  }

  /** Changes the state in the file. @throws DataError */
  update(changes: Partial<RunState>): void {
    this.#state = { ...this.#state, ...changes };
    const temporaryPath = `${this.path}.${process.pid}`;
    writeBelow(dirname(this.path), () => writeFileSync(temporaryPath, JSON.stringify(this.#state), { mode: 0o600 }));
    renameSync(temporaryPath, this.path);
  }

  release(): void {
    if (readRunFile(this.path)?.pid === process.pid) rmSync(this.path, { force: true });
  }
}

/** Removes the file of a process that has ended. @throws InUseError when the process still runs */
function removeStale(path: string): void {
  const state = readRunFile(path);
  if (state !== undefined && isRunning(state)) throw new InUseError(state);
  // The process that moves the file away has it. Of two that find it stale at once, the slower one may move the new
  // file of the faster one. Then it puts that file back.
  const moved = `${path}.stale.${process.pid}`;
  try {
    renameSync(path, moved);
  } catch {
    return;
  }
  const movedState = readRunFile(moved);
  if (movedState !== undefined && isRunning(movedState)) tryLink(moved, path);
  rmSync(moved, { force: true });
}

function tryLink(from: string, to: string): boolean {
  try {
    linkSync(from, to);
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EEXIST') return false;
    throw error;
  }
}

/** Reads a run file; undefined where there is none, or an incomplete one. */
export function readRunFile(path: string): RunState | undefined {
  try {
    const state = JSON.parse(readFileSync(path, 'utf8')) as RunState;
    return Number.isSafeInteger(state.pid) ? state : undefined;
  } catch {
    return undefined;
  }
}

/** Returns the run files of a folder whose processes still run, oldest first. */
export function runningIn(folder: string): RunState[] {
  let names: string[];
  try {
    names = readdirSync(folder).filter((name) => name.endsWith('.json'));
  } catch {
    return [];
  }
  return names
    .map((name) => readRunFile(join(folder, name)))
    .filter((state): state is RunState => state !== undefined && isRunning(state))
    .sort((a, b) => a.since - b.since);
}

/** Returns the folder of the run files: that of this user on this machine. */
export function runFolder(env: NodeJS.ProcessEnv = process.env): string {
  const state = env.XDG_STATE_HOME || join(env.HOME ?? '/tmp', '.local', 'state');
  return join(state, 'troupe');
}

/** Returns the path for a folder that is removed when this process ends, or by the next call if it was killed. */
export function temporaryFolder(): string {
  // Machines may share a home folder.
  const root = join(runFolder(), 'temporary', hostname());
  const remove = (pid: number) => rmSync(join(root, String(pid)), { recursive: true, force: true });
  for (const pid of existsSync(root) ? readdirSync(root).map(Number) : [])
    if (pid === process.pid || !isRunning({ pid })) remove(pid);
  process.once('exit', () => remove(process.pid));
  return join(root, String(process.pid));
}
