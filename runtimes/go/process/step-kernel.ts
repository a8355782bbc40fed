/** The kernel as a Go process calls it during one step. Its threads are goroutines, and 0 is the runtime itself. */

import { isWait } from '../../../kernel/calls/waits.ts';
import type { WriteListener } from '../../../kernel/files/disk-files.ts';
import { genericAbi } from '../../../kernel/linux/generic-abi.ts';
import { callEntryWith } from '../../../kernel/linux/linux-calls.ts';
import { LinuxKernel, writeNumber } from '../../../kernel/linux/linux-kernel.ts';
import type { ContainerHost } from '../../process/container-host.ts';
import { killedCode } from '../../process/steps.ts';
import { Exit, type GoInstance } from '../wasm/instance.ts';
import { LinearMemory } from './linear-memory.ts';
import { mappingCalls } from './mapping-calls.ts';
import { Mappings } from './mappings.ts';
import type { GoState } from './state.ts';

const callLinux = callEntryWith([mappingCalls]);
const wordValues = 2 ** 32;

export class StepKernel extends LinuxKernel {
  readonly abi = genericAbi;
  readonly memory: LinearMemory;
  readonly mappings: Mappings;
  readonly #state: GoState;
  readonly #instance: GoInstance;

  constructor(host: ContainerHost, state: GoState, instance: GoInstance, print: WriteListener['print']) {
    super(host, state, { print, onEdited: (inode) => this.mappings.show(inode) });
    this.#state = state;
    this.#instance = instance;
    this.mappings = new Mappings(this, state, instance);
    this.memory = new LinearMemory(instance, this.mappings);
  }

  /**
   * Makes the call whose number and six arguments are at an address, and writes its result or negated error after them.
   * Returns false if the goroutine has to wait instead. @throws Exit if a fault kills the process
   */
  enter(at: number, goroutine: number): boolean {
    this.#collect();
    this.#checkKill();
    const { bytes } = this.#instance;
    const args = [];
    for (let i = at + 8; i < at + 56; i += 8) args.push(bytes.readUInt32LE(i) + bytes.readInt32LE(i + 4) * wordValues);
    const outcome = callLinux(this, goroutine, bytes.readUInt32LE(at), args);
    this.#checkKill();
    if (isWait(outcome)) return false;
    // A mapping may have made the memory grow.
    writeNumber(this.#instance.bytes, at + 56, outcome);
    return true;
  }

  raise(signal: number): void {
    this.#state.inbox.push({ kind: 'signal', id: signal });
  }

  exit(code: number): never {
    throw new Exit(code);
  }

  /** Begins the step: mappings show what other programs have written. */
  begin(): void {
    for (const { inode } of this.#state.mappings) if (inode) this.mappings.show(this.tree.refresh(inode));
  }

  override finish(): boolean {
    this.#collect();
    return super.finish();
  }

  #checkKill(): void {
    if (this.isKilled()) this.exit(killedCode);
  }

  /** Turns what the program has written through mappings into changes, which so keep their place among its calls. */
  #collect(): void {
    if (this.mappings.isDirty && this.call(0, () => this.mappings.collect()) !== undefined)
      this.host.notSimulated('SIGBUS for a mapping on a full disk');
  }
}
