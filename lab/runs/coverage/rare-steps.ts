/** Notices when a process tells another something that is no part of their steady work, such as a vote. */

import type { UserProcess } from './user-process.ts';

export class RareSteps {
  /** The pods that have taken such a step since `clear`, in order. */
  readonly pods: string[] = [];
  readonly #steady = new Set<string>();
  /** The processes that have received or written something rare, and have sent nothing since. */
  readonly #owing = new Set<UserProcess>();
  #mode: 'off' | 'learning' | 'watching' = 'off';

  /** What happens from now until the first `clear` is the steady work. */
  learn(): void {
    this.#mode = 'learning';
  }

  clear(): void {
    this.#mode = 'watching';
    this.pods.length = 0;
    this.#owing.clear();
  }

  add(process: UserProcess, kind: string, event: string): void {
    if (this.#mode === 'off') return;
    const name = `${process.workload} ${event}`;
    if (this.#mode === 'learning') this.#steady.add(name);
    if (!this.#steady.has(name)) this.#owing.add(process);
    if (kind === 'answer' && this.#owing.delete(process)) this.pods.push(String(process.target.pod));
  }
}
