/** Signals. The first process of a container dies of none for which it has no handler. */

import { errnoOf, type Internal, nativeBinding } from './internals.ts';
import { exit, setup } from './kernel.ts';
import { defer } from './loop.ts';

const { signals } = nativeBinding('constants').os;
/** By default these do nothing, or Node ignores them. */
const harmless = ['SIGCHLD', 'SIGCONT', 'SIGURG', 'SIGWINCH', 'SIGPIPE', 'SIGUSR1'].map((name) => signals[name]);
const handlers = new Map<number, Internal>();

export function deliverSignal(number: number): void {
  const handler = handlers.get(number);
  if (handler !== undefined) handler.onsignal(number);
  else if (!setup.isInit && !harmless.includes(number)) exit(128 + number);
}

/** `process.kill`: the container has no other process. */
export function kill(pid: number, number: number): number {
  if (pid !== 0 && pid !== process.pid) return errnoOf('ESRCH');
  if (number !== 0) defer(() => deliverSignal(number));
  return 0;
}

/** Replaces the binding `signal_wrap`. */
export function signalCalls(): object {
  class Signal {
    #number = 0;
    start(number: number): number {
      if (number === signals.SIGKILL || number === signals.SIGSTOP) return errnoOf('EINVAL');
      this.#number = number;
      handlers.set(number, this);
      return 0;
    }
    close(): void {
      handlers.delete(this.#number);
    }
    unref(): void {}
  }
  return { Signal };
}
