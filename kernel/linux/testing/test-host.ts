/** A host for the kernel without a container: a clock, one volume as the working directory, and loopback. */

import { attributesKey, type FileChange } from '../../../protocol/files/changes.ts';
import type { FileContent } from '../../../protocol/files/file-content.ts';
import type { NamedLock } from '../../../protocol/files/locks.ts';
import type { ContainerConfig } from '../../../protocol/messages/cri.ts';
import { expire, type WakeTimer } from '../../calls/waits.ts';
import { handleLockReply } from '../../files/file-locks.ts';
import { FileSystem } from '../../files/file-system.ts';
import type { Host } from '../../host.ts';
import { endSync, initialKernel } from '../../kernel-state.ts';
import type { Network } from '../../sockets/sockets.ts';
import { Loopback } from './loopback.ts';
import { ScriptPlayer } from './script-player.ts';

interface Task extends WakeTimer {
  run(): void;
}

const config = { name: 'main', image: 'script', volumes: { '/data': 'data' } } as unknown as ContainerConfig;

export class TestHost extends Loopback implements Host {
  readonly config = config;
  readonly podKey = 'pod';
  readonly hostname = 'pod';
  readonly user = { uid: 0, gid: 0, groups: [0], capabilities: [], canEscalate: true };
  readonly executable = '/script';
  readonly kernelRelease = '6.1.0';
  readonly memoryBytes = 2 ** 32;
  readonly state = initialKernel('/data');
  /** What the kernel has named as not simulated. */
  readonly omissions = new Set<string>();
  /** Whether the disk fails every sync. */
  isDiskBroken = false;
  protected readonly network: Network = { host: this, state: this.state.network, waits: this.state.waits };
  readonly #files = new Map<string, FileContent>();
  readonly #tasks = new Set<Task>();
  #nowMs = 0;

  /** Plays a script, and returns its transcript. */
  play(lines: readonly string[]): string[] {
    const player = new ScriptPlayer(lines);
    for (let dueMs = player.step(this, this.state); dueMs !== undefined; dueMs = player.step(this, this.state)) {
      const due = this.#tasks.values().filter(({ at }) => at < (dueMs as number));
      const [task] = [...due].sort((one, other) => one.at - other.at);
      this.#nowMs = task?.at ?? dueMs;
      if (task !== undefined && this.#tasks.delete(task)) task.run();
    }
    return player.transcript;
  }

  now = () => this.#nowMs;
  ageMs = () => this.#nowMs;
  random = () => 0.5;
  usedMemoryBytes = () => 0;
  countFileCall = () => false;
  refreshVolumes = () => {};

  monotonic(): number {
    return this.#nowMs;
  }

  notSimulated(what: string): void {
    this.omissions.add(what);
  }

  protected later(run: () => void): void {
    this.#tasks.add({ at: this.#nowMs + 0.01, run });
  }

  wakeAt(at: number, thread: number): WakeTimer {
    const task = { at, run: () => expire(this.state.waits, thread) };
    this.#tasks.add(task);
    return task;
  }

  clearTimer(timer: WakeTimer): void {
    this.#tasks.delete(timer as Task);
  }

  fileSystem(): FileSystem {
    const files = this.#files;
    const set = (key: string, value?: FileContent) => (value === undefined ? files.delete(key) : files.set(key, value));
    return new FileSystem({
      config,
      image: { user: '0' },
      startedAt: 0,
      now: this.now,
      read: (key) => files.get(key),
      write(path, content, attributes) {
        set(path, content);
        set(attributesKey(path), attributes);
        return true;
      },
      keys: () => [...files.keys()],
      hasBelow: () => false,
      versionOf: () => 0,
      isExclusive: true,
    });
  }

  sendChanges(_: readonly FileChange[], syncing: readonly number[]): void {
    if (syncing.length > 0) this.later(() => endSync(this.state, syncing, this.isDiskBroken));
  }

  fetchVolumes(thread: number): void {
    this.later(() => endSync(this.state, [thread], false));
  }

  setLocks(_: readonly NamedLock[], wanted?: { readonly thread: number }): void {
    const { files, waits } = this.state;
    if (wanted)
      this.later(() => handleLockReply({ host: this, state: files }, waits, wanted.thread, { isGranted: true }));
  }
}
