/** The steps of a Go process. In each it runs until all its goroutines wait, and no virtual time passes. */

import { createHash } from 'node:crypto';
import type { KernelState } from '../../../kernel/kernel-state.ts';
import { reportOmission } from '../../../protocol/assumptions.ts';
import type { Frame } from '../../process/network/frames.ts';
import { carryOut } from '../../process/network/network.ts';
import { initialState } from '../../process/process-state.ts';
import { type Runtime, step } from '../../process/steps.ts';
import type { Image, ProgramEnd } from '../wasm/instance.ts';
import { type InstancePool, ProcessMemory } from '../wasm/process-memory.ts';
import { reportAssertions } from './assertions.ts';
import { endProcess, printOutput } from './endings.ts';
import type { GoProcess, GoState } from './state.ts';
import { argumentsOf, type Effects, GoSystem, type StepInput, variablesOf } from './system.ts';

/** Addresses in system calls have a sign, so the whole memory stays below 2 GiB. */
const heapBytesMax = 1.75 * 1024 ** 3;
const dayMs = 86_400_000;
const initializedMax = 16;

/** A program after the `init` of its packages, before `main`. */
interface Initialized extends Pick<GoState, 'clockNs' | 'heapBytes' | 'timersMs'> {
  readonly kernel: KernelState;
  readonly image: Image | undefined;
  readonly effects: Effects;
}

/** Runs the processes of one binary. */
export class GoRuntime implements Runtime<GoState> {
  /** As with `epoll_wait`. */
  readonly sleepMsMin = 1;
  readonly #pool: InstancePool;
  readonly #initialized: Map<string, Initialized> | undefined;

  constructor(pool: InstancePool, reusesInit: boolean) {
    this.#pool = pool;
    this.#initialized = reusesInit ? new Map() : undefined;
  }

  /** The program pauses once after its initialization, so it runs twice. */
  start(process: GoProcess): void {
    const memory = new ProcessMemory(this.#pool);
    process.state = { memory, heapBytes: 0, clockNs: 0, ...initialState(process), mappings: [] };
    process.takeOverLog();
    reportOmission(process.actor, { name: 'go', subject: process.workload.program ?? process.argv0 });
    if (this.#initialized === undefined) this.#run(process, stepInputOf(process));
    else this.#initialize(process, this.#initialized);
    step(this, process);
  }

  run(process: GoProcess, frames: readonly Frame[]): void {
    const { state } = process;
    this.#run(process, stepInputOf(process), frames);
    if (state.hasEnded) return;
    process.updateMemory();
    state.hasEnded = process.enforceMemoryLimit();
  }

  #run(process: GoProcess, stepInput: StepInput, inbox?: readonly Frame[]): void {
    const system = new GoSystem(process, process.state.memory.use(), stepInput, inbox);
    const ending = execute(process, system);
    this.#finish(process, system.effects, ending);
  }

  #finish(process: GoProcess, effects: Effects, ending?: ProgramEnd): void {
    for (const what of effects.omissions) process.notSimulated(what);
    if (effects.assertions.length > 0) reportAssertions(process, effects.assertions);
    // What a program that never blocks has sent would only be a part of what a real one sends.
    if (ending === undefined || ending.is === 'exit') for (const frame of effects.frames) carryOut(process, frame);
    if (ending === undefined) printOutput(process, effects.output);
    else endProcess(process, this.#pool, ending, effects);
  }

  /** Initializes the packages with a seed and a time that depend only on the container, so that runs can share that. */
  #initialize(process: GoProcess, known: Map<string, Initialized>): void {
    const { state, input } = process;
    const dayStartMs = process.now() - (process.now() % dayMs);
    const key = JSON.stringify([argumentsOf(process), variablesOf(process), input.containerId, dayStartMs]);
    const found = known.get(key);
    if (found !== undefined) {
      const { image, effects, kernel, ...rest } = found;
      Object.assign(state, rest, structuredClone(kernel));
      state.memory = new ProcessMemory(this.#pool, image);
      this.#finish(process, effects);
      return;
    }
    const random = randomOf(key);
    // Some packages seed their generators with the time, as k8s.io/apimachinery/pkg/util/rand does.
    const wallMs = dayStartMs - random() * 1000;
    const system = new GoSystem(process, state.memory.use(), { ...stepInputOf(process), wallMs, random });
    const ending = execute(process, system);
    const { effects } = system;
    const { files, namedPipes, terminals, network, waits, mappings } = state;
    const hasEffects =
      system.kernel.hasChangedFiles || files.locks.length + network.socketCount + waits.sleepers.size > 0;
    if (ending === undefined && !hasEffects && known.size < initializedMax) {
      const { clockNs, heapBytes, timersMs, memory } = state;
      const kernel = structuredClone({
        process: state.process,
        files,
        namedPipes,
        terminals,
        network,
        waits,
        mappings,
      });
      known.set(key, { image: memory.image(), effects, clockNs, heapBytes, timersMs, kernel });
    }
    this.#finish(process, effects, ending);
  }
}

function execute(process: GoProcess, system: GoSystem): ProgramEnd | undefined {
  const { state } = process;
  const instance = state.memory.use();
  const ending = instance.run(system);
  state.heapBytes = instance.heapBytes;
  if (system.kernel.finish()) state.hasEnded = true;
  if (ending === undefined && system.kernel.mappings.needsChecks) state.memory = state.memory.withChecks();
  return ending;
}

function stepInputOf(process: GoProcess): StepInput {
  const { state, input } = process;
  const limit = input.config.resources.memoryLimitBytes;
  const room = limit === undefined ? heapBytesMax : limit - process.usedMemoryBytes() + state.heapBytes;
  return {
    wallMs: process.now(),
    // Go takes a time of 0 for a mistake.
    monotonicNs: 1 + Math.round((process.monotonic() - state.startedMs) * 1e6),
    heapBytesMax: Math.min(room, heapBytesMax),
    random: () => process.random(),
  };
}

function randomOf(key: string): () => number {
  let count = 0;
  return () => createHash('sha256').update(`${count++} ${key}`).digest().readUInt32LE() / 2 ** 32;
}
