/** Processes that play the runs of a controller's test, as many at a time as there are jobs. */

import type { ChildProcess } from 'node:child_process';
import { InputError } from '../../../protocol/text/input-error.ts';
import type { PassedHandler } from '../play.ts';
import type { RecordedRun } from '../recorded-run.ts';
import type { ControllerTest, RunRequest } from './controller-test.ts';
import { checkIsolation, type Isolation, startTrialProcess } from './isolated-process.ts';
import type { TrialMessage, TrialProgress, TrialReply } from './trial-process.ts';

const module = new URL(import.meta.url.replace(/run-pool(?=\.\w+$)/, 'trial-process'));

/** Plays runs. A process is started when it is needed, and used again. */
export class RunPool {
  readonly #idle: ChildProcess[] = [];
  readonly #all = new Set<ChildProcess>();
  /** What each process has got last. A test with its reference is large, and seldom changes. */
  readonly #tests = new WeakMap<ChildProcess, ControllerTest>();
  readonly #isolation: Isolation;
  /** The largest share of its time in which the process of a run had to work. */
  busyShare = 0;

  /** `isolation` is what each process has for itself. @throws InputError if that is a network, and it cannot have one */
  constructor(isolation: Isolation) {
    checkIsolation(isolation);
    this.#isolation = isolation;
  }

  /** Plays a run. @throws Error when its process fails */
  async play(test: ControllerTest, run: RunRequest, onPassed: PassedHandler = () => {}): Promise<RecordedRun> {
    const child = this.#idle.pop() ?? this.#start();
    if (this.#tests.get(child) !== test) send(child, { test });
    this.#tests.set(child, test);
    send(child, { run });
    const answer = await answerOf(child, onPassed);
    if ('error' in answer) throw new Error(answer.error);
    if ('ended' in answer) {
      const fix = 'if the machine is short of memory, lower --jobs';
      throw new InputError([{ file: '--jobs', what: `a worker process exited (${answer.ended})`, fix }]);
    }
    this.busyShare = Math.max(this.busyShare, answer.busyShare);
    this.#idle.push(child);
    return answer.recorded;
  }

  /** Ends all processes, and the controllers that they run. */
  end(): void {
    for (const child of this.#all) if (child.connected) child.disconnect();
  }

  #start(): ChildProcess {
    const child = startTrialProcess(module, this.#isolation);
    this.#all.add(child);
    child.once('exit', () => this.#all.delete(child));
    return child;
  }
}

function send(child: ChildProcess, message: TrialMessage): void {
  // If the process has just ended, its exit event reports that.
  child.send(message, () => {});
}

/** `ended` says how the process has ended without an answer. */
function answerOf(child: ChildProcess, onPassed: PassedHandler): Promise<TrialReply | { readonly ended: string }> {
  return new Promise((resolve) => {
    const end = (answer: TrialReply | { readonly ended: string }) => {
      child.off('message', handleMessage);
      child.off('exit', handleExit);
      resolve(answer);
    };
    const handleExit = (code: number | null, signal: string | null) => end({ ended: signal ?? `exit code ${code}` });
    const handleMessage = (message: TrialReply | TrialProgress) => {
      if ('passed' in message) onPassed(message.passed, message.run);
      else end(message);
    };
    child.on('exit', handleExit);
    child.on('message', handleMessage);
  });
}
