/** Notices when a server answers a peer's message that is no part of their steady work, as when it votes. */

import type { UserProcess } from './user-process.ts';

/** A message that comes this often while the steady work is learned is a part of it. */
const steadyTimes = 4;

export class RareSteps {
  /** The pods that have taken such a step since `clear`, in order. */
  readonly pods: string[] = [];
  readonly #times = new Map<string, number>();
  /** The processes that have received something rare, and have sent nothing since. */
  readonly #asked = new Set<UserProcess>();
  #mode: 'off' | 'learning' | 'watching' = 'off';

  /** What happens from now until the first `clear` is the steady work. */
  learn(): void {
    this.#mode = 'learning';
  }

  clear(): void {
    this.#mode = 'watching';
    this.pods.length = 0;
    this.#asked.clear();
  }

  /** Adds a message that a process has received from a peer, or has sent to it. */
  add(process: UserProcess, peer: UserProcess, event: string, isReceived: boolean): void {
    if (this.#mode === 'off' || peer.workload !== process.workload) return;
    const name = `${process.workload} ${event}`;
    const times = this.#times.get(name) ?? 0;
    if (this.#mode === 'learning') this.#times.set(name, times + 1);
    else if (isReceived && times < steadyTimes) this.#asked.add(process);
    else if (!isReceived && this.#asked.delete(process)) this.pods.push(String(process.target.pod));
  }
}
