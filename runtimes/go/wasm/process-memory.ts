/** The memory of a Go process: the one part of a run that is not plain data. Processes share a few instances. */

import { SavesItself } from '../../../engine/saves-itself.ts';
import { checkAccesses } from './access-checks.ts';
import { GoInstance, type Image } from './instance.ts';
import { compile, type WasmModule } from './web-assembly.ts';

/** The instances of one binary. Making one takes much longer than loading an image into it. */
export class InstancePool {
  readonly #read: () => Uint8Array;
  #withChecks: InstancePool | undefined;
  #module: WasmModule | undefined;
  /** Who has an instance, the least recently used first. A run that was given up or rewound leaves some behind. */
  readonly #users = new Set<ProcessMemory>();
  #latest: ProcessMemory | undefined;
  readonly #free: GoInstance[] = [];
  /** Has the memory with which a program starts. */
  #unused: GoInstance | undefined;
  #capacity = 2;

  constructor(read: () => Uint8Array) {
    this.#read = read;
  }

  /** The pool of the same binary with the checks of `access-checks.ts`. */
  get withChecks(): InstancePool {
    this.#withChecks ??= new InstancePool(() => checkAccesses(this.#read()));
    return this.#withChecks;
  }

  /** Returns an instance that has never run. */
  create(): GoInstance {
    this.#module ??= compile(this.#read());
    return new GoInstance(this.#module);
  }

  /** Returns an instance for a process, which starts unless it has an image. `wasEvicted` shows that more are needed. */
  take(user: ProcessMemory, image: Image | undefined, wasEvicted: boolean): GoInstance {
    if (wasEvicted) this.#capacity++;
    const [oldest] = this.#users;
    if (this.#users.size >= this.#capacity) oldest?.evict();
    this.#users.add(user);
    const used = this.#free.pop();
    const instance = used ?? this.create();
    if (image !== undefined) instance.loadImage(image);
    else if (used !== undefined) {
      this.#unused ??= this.create();
      used.reset(this.#unused);
    }
    return instance;
  }

  touch(user: ProcessMemory): void {
    if (user !== this.#latest && this.#users.delete(user)) this.#users.add(user);
    this.#latest = user;
  }

  release(user: ProcessMemory, instance: GoInstance): void {
    this.#users.delete(user);
    this.#free.push(instance);
  }
}

/** Its fields are private, so whatever lists the state of an actor sees nothing of it. */
export class ProcessMemory extends SavesItself {
  /** All that a copy of it has, as in a trace. No replay continues from a state with this field. */
  readonly notSaved = 'the memory of a Go program';
  readonly #pool: InstancePool;
  #instance: GoInstance | undefined;
  /** The present state, if somebody has copied it since the last run. */
  #image: Image | undefined;
  #wasEvicted = false;

  constructor(pool: InstancePool, image?: Image) {
    super();
    this.#pool = pool;
    this.#image = image;
  }

  /** Returns the instance, for a run that changes it. */
  use(): GoInstance {
    this.#instance ??= this.#pool.take(this, this.#image, this.#wasEvicted);
    this.#pool.touch(this);
    this.#image = undefined;
    this.#wasEvicted = false;
    return this.#instance;
  }

  image(): Image | undefined {
    this.#image ??= this.#instance?.copyImage();
    return this.#image;
  }

  evict(): void {
    this.#become(this.image());
    this.#wasEvicted = true;
  }

  /** Returns the memory that takes the place of this one, in an instance with checks. */
  withChecks(): ProcessMemory {
    const next = new ProcessMemory(this.#pool.withChecks, this.image());
    this.release();
    return next;
  }

  /** The process has ended. */
  release(): void {
    this.#become(undefined);
  }

  save() {
    const image = this.image();
    return {
      restore: () => {
        if (image !== this.#image) this.#become(image);
        this.#wasEvicted = false;
      },
    };
  }

  #become(image: Image | undefined): void {
    if (this.#instance !== undefined) this.#pool.release(this, this.#instance);
    this.#instance = undefined;
    this.#image = image;
  }
}
