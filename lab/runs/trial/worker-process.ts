/** A worker process that runs trials one at a time. If it crashes, only its trial fails. */

import { type ChildProcess, fork } from 'node:child_process';
import { heapOptions } from '../../../engine/process/heap-limit.ts';
import { InputError } from '../../../protocol/text/input-error.ts';
import type { PodHistory } from '../../../story/play/pod-history.ts';
import { reasonOfText } from './reasons.ts';
import type { Trial } from './run-trial.ts';
import type { JobRefusal, TrialJob, WorkerMessage } from './worker.ts';

/** The module of the worker beside this one, in the sources or the build. */
const workerModule = new URL(import.meta.url.replace(/worker-process(?=\.\w+$)/, 'worker'));

/** Starts its process for the first trial, and again if it has ended. */
export class WorkerProcess {
  #process: ChildProcess | undefined;
  /** The job that the process has already. */
  #job: TrialJob | undefined;

  /** Starts the process ahead of the first trial. */
  start(): void {
    this.#running();
  }

  /** Runs a seed. If the process ends meanwhile, the trial counts as failed. @throws InputError, as `isSent` says */
  play(job: TrialJob, seed: Trial['seed']): Promise<Trial> {
    const worker = this.#running();
    if (this.#job !== job) sendToWorker(worker, { ...job, onRotated: undefined });
    this.#job = job;
    return runSeed(worker, seed, job);
  }

  #running(): ChildProcess {
    if (this.#process === undefined || !isAlive(this.#process)) {
      this.#process = start();
      this.#job = undefined;
    }
    return this.#process;
  }

  /** Ends the process at once. An unfinished trial is lost. */
  end(): void {
    this.#process?.kill('SIGKILL');
  }
}

/**
 * Each job uses one core. V8's helper threads for garbage collection would slow down the other jobs: without them two
 * jobs on two cores run 6 % faster, and a single one is no slower.
 */
const singleThreadedGc = '--single-threaded-gc';

function start(): ChildProcess {
  return fork(workerModule, {
    // Supports the maps in a story.
    serialization: 'advanced',
    stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
    execArgv: [...process.execArgv, ...heapOptions(), singleThreadedGc],
  });
}

function isAlive({ connected, exitCode, signalCode }: ChildProcess): boolean {
  return connected && exitCode === null && signalCode === null;
}

function runSeed(worker: ChildProcess, seed: Trial['seed'], { onRotated }: TrialJob): Promise<Trial> {
  return new Promise((resolve, reject) => {
    const handleTrial = (trial: Trial | PodHistory | JobRefusal) => {
      if ('rotations' in trial) return onRotated?.(trial);
      worker.off('exit', handleExit).off('message', handleTrial);
      if ('mistakes' in trial) reject(new InputError(trial.mistakes));
      else resolve(trial);
    };
    const handleExit = (code: number | null, signal: string | null) => {
      worker.off('message', handleTrial);
      resolve(lostTrial(seed, signal ?? `exit code ${code}`));
    };
    worker.on('message', handleTrial);
    worker.once('exit', handleExit);
    sendToWorker(worker, { seed });
  });
}

/** Sends a message to a process. If it has just ended, its exit event reports that. */
function sendToWorker(worker: ChildProcess, message: WorkerMessage): void {
  worker.send(message, () => {});
}

/** Returns the result of a seed whose process has ended; `how` says in which way. */
export function lostTrial(seed: Trial['seed'], how: string): Trial {
  const what = `the process that ran it exited (${how}): it may have run out of memory`;
  return {
    seed,
    passed: false,
    reasons: [reasonOfText(what)],
    violations: [],
    fingerprint: '',
    virtualMs: 0,
    messages: 0,
    faults: [],
    measures: { traffic: [] },
    claims: [],
  };
}
