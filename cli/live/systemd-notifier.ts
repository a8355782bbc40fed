/**
 * Tells systemd that this process works, if it is a service of `Type=notify`, and regularly again if it has a watchdog.
 *
 * systemd listens on a datagram socket, which Node.js cannot write to. So its own program `systemd-notify` does it.
 */

import { spawn } from 'node:child_process';

/** Sends notifications from `begin` to `stop`. */
export class SystemdNotifier {
  readonly #env: NodeJS.ProcessEnv;
  readonly #warn: (line: string) => void;
  #timer: NodeJS.Timeout | undefined;

  constructor(env: NodeJS.ProcessEnv, warn: (line: string) => void) {
    this.#env = env;
    this.#warn = warn;
  }

  /** Reports that the process has started. From then on the watchdog has to be told that it still works. */
  begin(): void {
    if (!this.#env.NOTIFY_SOCKET) return;
    this.#notify('--ready');
    // Half of the time, as the manual of sd_watchdog_enabled recommends.
    const everyMs = Number(this.#env.WATCHDOG_USEC) / 2_000;
    if (!(everyMs > 0)) return;
    this.#timer = setInterval(() => this.#notify('WATCHDOG=1'), everyMs);
    this.#timer.unref();
  }

  stop(): void {
    clearInterval(this.#timer);
  }

  #notify(message: string): void {
    const child = spawn('systemd-notify', [message], { env: this.#env, stdio: 'ignore' });
    child.unref();
    child.on('error', (error) => {
      this.stop();
      this.#warn(
        `cannot notify systemd that this process is healthy: ${error.message}. Its unit needs Type=exec and no watchdog`,
      );
    });
  }
}
