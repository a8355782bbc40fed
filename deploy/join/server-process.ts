/** The process of a served NATS: started from the path, started again when it dies, and stopped with this process. */

import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { EventEmitter, once } from 'node:events';
import { appendFileSync, renameSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { isRunning, ticksOf } from '../../engine/process/running.ts';
import type { HostProcess } from '../hosts/cluster-document.ts';
import { thisProcess } from '../hosts/this-process.ts';
import { readRunFile } from '../live/run-file.ts';
import { HostsError } from '../nats/hosts-error.ts';

/** Debian installs the program in /usr/sbin, which is not on the path of ordinary users. */
const programs = ['nats-server', '/usr/sbin/nats-server'];
const installFix =
  'install version 2.9 or later: apt install nats-server, brew install nats-server, or see https://nats.io/download';
const startTimeoutMs = 60_000;
const reloadTimeoutMs = 15_000;
/** The timeout of a graceful stop. */
const stopTimeoutMs = 10_000;
/** The same where its clients wait for it to go, and the other servers have its data. */
const suspendTimeoutMs = 1_000;
const restartDelayMs = 1_000;
/** A line about a client begins with its address, so no client can forge one of these. */
const writeFailureForm = /^\[\d+\] \S+ \S+ \[ERR\] (?:JetStream|RAFT|Filestore).*(?:DISABLED|[Cc]ritical write error)/;
/** Go ends a program that panics with this code. */
const panicCode = 2;
/** A server that crashes this often in a row, each time within `crashWithinMs` of its start, cannot read its store. */
const crashesMax = 3;
const crashWithinMs = 60_000;
/** A larger log is moved to `server.log.1`. */
const logBytesMax = 8 * 1024 * 1024;

/** A `nats-server` on this machine. */
export interface ServerProgram {
  readonly path: string;
  /** Whether it knows `sync_interval`. */
  readonly syncsWrites: boolean;
}

/** What the process of a server reports. */
export interface ProcessListener {
  warn(line: string): void;
  /** Called between two starts, when the server keeps crashing. */
  onCrashes(): void;
}

/** Returns the first of these programs that exists. @throws HostsError if there is none, or it is too old */
export function findServerProgram(candidates: readonly string[] = programs): ServerProgram {
  for (const program of candidates) {
    const { stdout, error } = spawnSync(program, ['--version'], { encoding: 'utf8', timeout: startTimeoutMs });
    if (error !== undefined) continue;
    const [version = 'no known version', major = 0, minor = 0] = /v(\d+)\.(\d+)\S*/.exec(stdout) ?? [];
    const release = Number(major) * 1000 + Number(minor);
    if (release >= 2009) return { path: program, syncsWrites: release >= 2010 };
    throw new HostsError('nats', program, `is too old (${version})`, installFix);
  }
  throw new HostsError('nats', 'nats-server', 'is not on the PATH', installFix);
}

/** A NATS server whose configuration is `server.conf` in its folder. */
export class ServerProcess {
  /** The line in which the running server has first said that it could not store something. */
  writeFailure: string | undefined;
  readonly #program: string;
  readonly #folder: string;
  readonly #listener: ProcessListener;
  /** Emits each line of the server's log, and an error when it ends. */
  #log = new EventEmitter();
  #child: ChildProcess | undefined;
  /** The last one that was ended on purpose. */
  #restarted: ChildProcess | undefined;
  /** Settles when the latest start has. */
  #started: Promise<void> = Promise.resolve();
  #isSuspended = false;
  /** How often it has crashed since it last ran well. */
  #crashes = 0;
  readonly #stopping = new AbortController();

  constructor(program: string, folder: string, listener: ProcessListener) {
    this.#program = program;
    this.#folder = folder;
    this.#listener = listener;
  }

  /** Starts the server, and returns when it accepts connections. @throws HostsError with the server's reason */
  async start(): Promise<void> {
    await this.#endLeftOver();
    await this.#spawnDespiteCrashes();
    void this.#supervise();
  }

  /** Returns whether the server runs, once a start that is under way has ended. */
  async isUp(): Promise<boolean> {
    await this.#started.catch(() => {});
    return this.#child !== undefined;
  }

  /** Makes the server read its configuration again. One that is down reads it when it starts. @throws HostsError */
  async reload(): Promise<void> {
    if (!(await this.isUp())) return;
    const answer = this.#nextLine(/Reloaded server configuration|Failed to reload/, reloadTimeoutMs);
    this.#child?.kill('SIGHUP');
    const line = await answer;
    if (line.includes('Failed to reload')) throw this.#error(`refuses its configuration: ${withoutStamp(line)}`);
  }

  /** Stops the server for good. */
  async stop(): Promise<void> {
    this.#stopping.abort();
    await this.#end();
  }

  /** Stops the server, which is started again a moment after this has returned. */
  async restart(signal?: NodeJS.Signals): Promise<void> {
    this.#restarted = this.#child;
    await this.#end(stopTimeoutMs, signal);
  }

  /** Stops the server until this is called with false. */
  async setSuspended(isSuspended: boolean, signal?: NodeJS.Signals): Promise<void> {
    this.#isSuspended = isSuspended;
    if (!isSuspended) return;
    this.#restarted = this.#child;
    await this.#end(suspendTimeoutMs, signal);
  }

  async #end(timeoutMs = stopTimeoutMs, signal: NodeJS.Signals = 'SIGINT'): Promise<void> {
    const child = this.#child;
    if (child === undefined) return;
    const timer = setTimeout(() => child.kill('SIGKILL'), timeoutMs);
    child.kill(signal);
    await once(child, 'close');
    clearTimeout(timer);
  }

  async #supervise(): Promise<void> {
    const { signal } = this.#stopping;
    let lastProblem = '';
    while (!signal.aborted) {
      const child = this.#child;
      if (child !== undefined) {
        const [code, killedBy] = await once(child, 'close');
        if (signal.aborted) return;
        if (child !== this.#restarted)
          this.#listener.warn(`nats-server ended (${killedBy ?? `exit code ${code}`}): starting it again`);
        lastProblem = '';
      }
      await sleep(restartDelayMs, undefined, { signal }).catch(() => {});
      if (signal.aborted) return;
      if (this.#isSuspended) continue;
      await this.#spawn().catch(({ message }: Error) => {
        if (message !== lastProblem && !signal.aborted) this.#listener.warn(`${message}; retrying`);
        lastProblem = message;
      });
    }
  }

  /** Returns after a start that succeeds, which may be the one after `onCrashes`. @throws HostsError */
  async #spawnDespiteCrashes(attemptsLeft = crashesMax): Promise<void> {
    try {
      await this.#spawn();
    } catch (error) {
      if (this.#crashes === 0 || attemptsLeft === 0) throw error;
      await this.#spawnDespiteCrashes(attemptsLeft - 1);
    }
  }

  async #spawn(): Promise<void> {
    if (this.#crashes === crashesMax) this.#listener.onCrashes();
    const startedAt = performance.now();
    // In a process group of its own, so that Ctrl-C does not end it before the host has left the cluster.
    const child = spawn(this.#program, ['--config', join(this.#folder, 'server.conf')], {
      stdio: ['ignore', 'ignore', 'pipe'],
      detached: true,
      env: { PATH: process.env.PATH },
    });
    const log = new EventEmitter().on('error', () => {});
    this.#child = child;
    this.#log = log;
    this.writeFailure = undefined;
    let lastLine = '';
    createInterface(child.stderr).on('line', (line) => {
      // A mistake in the configuration is followed by an empty line.
      if (line.trim() !== '') lastLine = line;
      if (writeFailureForm.test(line)) this.writeFailure ??= withoutStamp(line);
      this.#writeLog(line);
      log.emit('line', line);
    });
    child.on('error', ({ message }) => {
      lastLine = message;
    });
    child.once('close', (code) => {
      this.#child = undefined;
      const isCrash = code === panicCode || /\[FTL\].*JetStream/.test(lastLine);
      this.#crashes = isCrash && performance.now() - startedAt < crashWithinMs ? this.#crashes + 1 : 0;
      log.emit('error', this.#explainEnd(withoutStamp(lastLine)));
    });
    if (child.pid !== undefined) this.#tieToThisProcess(child, child.pid);
    this.#started = this.#nextLine(/Server is ready/, startTimeoutMs).then(
      () => {},
      (error) => {
        child.kill('SIGKILL');
        throw error;
      },
    );
    return this.#started;
  }

  /** Makes sure that the server does not outlive this process, even after `kill -9`: a pipe to a shell closes then. */
  #tieToThisProcess(child: ChildProcess, pid: number): void {
    const guard = spawn('/bin/sh', ['-c', 'read -r _; kill -INT "$0"', String(pid)], {
      stdio: ['pipe', 'ignore', 'ignore'],
      detached: true,
    });
    // Without a shell, the next start ends the server.
    guard.on('error', () => {});
    child.once('exit', () => guard.kill('SIGKILL'));
    try {
      const identity = { pid, startedTicks: ticksOf(pid), pidSpace: thisProcess().pidSpace };
      writeFileSync(join(this.#folder, 'process.json'), JSON.stringify(identity));
    } catch {
      // The disk is full, which the server reports itself.
    }
  }

  /** Ends the server of an earlier host, if that is certainly the process that still runs. */
  async #endLeftOver(): Promise<void> {
    const left = readRunFile(join(this.#folder, 'process.json')) as HostProcess | undefined;
    if (left?.startedTicks === undefined || left.pidSpace !== thisProcess().pidSpace) return;
    if (ticksOf(left.pid) !== left.startedTicks) return;
    for (const signal of ['SIGINT', 'SIGKILL'] as const) {
      try {
        if (isRunning(left)) process.kill(left.pid, signal);
      } catch {
        return;
      }
      for (let ms = 0; ms < stopTimeoutMs && isRunning(left); ms += 50) await sleep(50);
    }
  }

  /** Returns the next line of the log that matches. @throws HostsError if the server ends first, or stays silent */
  #nextLine(pattern: RegExp, timeoutMs: number): Promise<string> {
    const log = this.#log;
    return new Promise<string>((resolve, reject) => {
      const end = (settle: () => void) => {
        clearTimeout(timer);
        log.off('line', onLine).off('error', onError);
        settle();
      };
      const onLine = (line: string) => pattern.test(line) && end(() => resolve(line));
      const onError = (error: Error) => end(() => reject(error));
      const timer = setTimeout(() => onError(this.#error(`has not answered for ${timeoutMs / 1000} s`)), timeoutMs);
      log.on('line', onLine).on('error', onError);
    });
  }

  #explainEnd(reason: string): HostsError {
    const [, address] = /Error listening on port: (\S+),/.exec(reason) ?? [];
    if (address === undefined) return this.#error(`has ended: ${reason}`);
    const subject = `--serve-nats ${address}`;
    if (reason.includes('address already in use')) {
      const fix = "name another port, as in HOST:14222; Debian's package starts a nats-server.service on port 4222";
      return new HostsError('nats', subject, 'is in use by another process', fix);
    }
    if (/assign requested address|no such host/.test(reason)) {
      const fix = 'name one that other machines reach it by, or 0.0.0.0 for all of them';
      return new HostsError('nats', subject, 'is not an address of this machine', fix);
    }
    return this.#error(`has ended: ${reason}`);
  }

  #error(what: string): HostsError {
    return new HostsError('nats', 'nats-server', what, `see ${join(this.#folder, 'server.log')}`);
  }

  #writeLog(line: string): void {
    const path = join(this.#folder, 'server.log');
    try {
      appendFileSync(path, `${line}\n`, { mode: 0o600 });
      if (statSync(path).size > logBytesMax) renameSync(path, `${path}.1`);
    } catch {
      // A full disk must not end the host.
    }
  }
}

function withoutStamp(line: string): string {
  return line.replace(/^\[\d+\] \S+ \S+ \[[A-Z]+\] /, '');
}
