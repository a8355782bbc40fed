/** Wraps `node:fs`, so that a test can end the process, cut the power or fill the disk at any call. */

import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { dirname, join } from 'node:path';

type FileCall = (...args: unknown[]) => unknown;

/** What happens at a call: the process is killed, the power fails, or only this call fails. */
export type Mishap = 'kill' | 'power cut' | 'error';

/** The calls that have been made, and what a power cut would undo. */
export class FailingFiles {
  readonly #real = { ...fs };
  #plan: { mishap: Mishap; callsLeft: number } | undefined;
  readonly #open = new Map<number, string>();
  readonly #unsyncedFiles = new Set<string>();
  /** New names, each with the name that it had before, by the folder that has to be synced for them. */
  #unsyncedNames: { folder: string; name: string; from?: string }[] = [];

  /** Lets the synchronous functions count, and only note a sync. Returns a function that ends it. */
  install(): () => void {
    const calls = Object.entries(this.#real).filter(([name]) => name.endsWith('Sync')) as [string, FileCall][];
    const replace = (wrap: (name: string, call: FileCall) => FileCall) => {
      Object.assign(fs, Object.fromEntries(calls.map(([name, call]) => [name, wrap(name, call)])));
      syncBuiltinESMExports();
    };
    replace((name, call) => Object.assign((...args: unknown[]) => this.#call(name, call, args), call));
    return () => replace((_, call) => call);
  }

  /** Runs a task, with a mishap at its n-th call from 0. Returns whether it has got that far. */
  run(mishap: Mishap, call: number, task: () => void): boolean {
    const plan = { mishap, callsLeft: call };
    this.#plan = plan;
    try {
      task();
    } catch (error) {
      if (plan.callsLeft >= 0) throw error;
    } finally {
      this.#plan = undefined;
    }
    for (const file of this.#open.keys()) this.#real.closeSync(file);
    if (mishap === 'power cut') this.#losePower();
    this.#open.clear();
    this.#unsyncedFiles.clear();
    this.#unsyncedNames = [];
    return plan.callsLeft < 0;
  }

  #call(name: string, call: FileCall, args: unknown[]): unknown {
    const plan = this.#plan;
    const isSync = name === 'fsyncSync' || name === 'fdatasyncSync';
    if (plan === undefined) return isSync ? undefined : call(...args);
    // `existsSync` never throws.
    const isDue = name !== 'existsSync' && --plan.callsLeft < 0;
    if (isDue && (plan.mishap !== 'error' || plan.callsLeft === -1))
      throw Object.assign(new Error(`${name}: no space left on device`), { code: 'ENOSPC' });
    const result = isSync ? undefined : call(...args);
    this.#note(name, args, result);
    return result;
  }

  #note(name: string, [first, second]: unknown[], result: unknown): void {
    const path = typeof first === 'number' ? (this.#open.get(first) ?? '') : String(first);
    if (name === 'openSync') this.#open.set(result as number, path);
    if (name === 'closeSync') this.#open.delete(first as number);
    if ((name === 'writeFileSync' && typeof first === 'string') || (name === 'openSync' && second === 'w'))
      this.#noteFile(path);
    if (name === 'cpSync')
      for (const entry of this.#real.readdirSync(String(second), { recursive: true, encoding: 'utf8' }))
        this.#noteFile(join(String(second), entry));
    if (name === 'renameSync') {
      if (this.#unsyncedFiles.delete(path)) this.#unsyncedFiles.add(String(second));
      // What is not synced in a folder that is renamed would be lost under its new name.
      for (const file of [...this.#unsyncedFiles].filter((one) => one.startsWith(`${path}/`)))
        this.#unsyncedFiles.add(String(second) + file.slice(path.length));
      this.#unsyncedNames.push({ folder: dirname(String(second)), name: String(second), from: path });
    }
    if (name === 'fsyncSync' || name === 'fdatasyncSync') {
      this.#unsyncedFiles.delete(path);
      this.#unsyncedNames = this.#unsyncedNames.filter(({ folder }) => folder !== path);
    }
  }

  #noteFile(path: string): void {
    this.#unsyncedFiles.add(path);
    this.#unsyncedNames.push({ folder: dirname(path), name: path });
  }

  #losePower(): void {
    const { existsSync, renameSync, rmSync, statSync, truncateSync } = this.#real;
    for (const path of this.#unsyncedFiles) if (statSync(path, { throwIfNoEntry: false })?.isFile()) truncateSync(path);
    for (const { name, from } of this.#unsyncedNames.toReversed().filter(({ name }) => existsSync(name))) {
      if (from === undefined) rmSync(name, { recursive: true, force: true });
      else renameSync(name, from);
    }
  }
}
