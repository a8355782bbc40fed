/** The steps of a Go process. In each it runs until all its goroutines wait, and no virtual time passes. */

import { createHash } from 'node:crypto';
import { reportOmission } from '../../../../protocol/assumptions.ts';
import { resultOf } from '../kernel/call-errors.ts';
import type { Image, ProgramEnd } from '../wasm/instance.ts';
import { type InstancePool, ProcessMemory } from '../wasm/process-memory.ts';
import { reportAssertions } from './assertions.ts';
import { endProcess, printOutput } from './endings.ts';
import type { Frame } from './frames.ts';
import { carryOut } from './network.ts';
import { type GoProcess, type GoState, initialState, wake } from './state.ts';
import { argumentsOf, type Effects, GoSystem, type StepInput, variablesOf } from './system.ts';

/** Addresses in system calls have a sign, so the whole memory stays below 2 GiB. */
const heapBytesMax = 1.75 * 1024 ** 3;
/** As with `epoll_wait`, a program that is idle sleeps for at least this long. */
const sleepMsMin = 1;
const dayMs = 86_400_000;
const initializedMax = 16;

/** A program after the `init` of its packages, before `main`. */
interface Initialized extends Pick<GoState, 'clockNs' | 'files' | 'heapBytes' | 'timersMs'> {
  readonly image: Image | undefined;
  readonly effects: Effects;
}

/** Runs the processes of one binary. */
export class GoSteps {
  readonly #pool: InstancePool;
  readonly #initialized: Map<string, Initialized> | undefined;

  constructor(pool: InstancePool, reusesInit: boolean) {
    this.#pool = pool;
    this.#initialized = reusesInit ? new Map() : undefined;
  }

  /** The program pauses once after its initialization, so it runs twice. */
  start(process: GoProcess): void {
    process.state = initialState(new ProcessMemory(this.#pool), process.monotonic(), process.input.config.workingDir);
    process.takeOverLog();
    reportOmission(process.actor, { name: 'go', subject: process.workload.program ?? process.argv0 });
    if (this.#initialized === undefined) this.#run(process, stepInputOf(process));
    else this.#initialize(process, this.#initialized);
    this.step(process);
  }

  /** Hands frames to the program, with those that have waited. */
  step(process: GoProcess, ...frames: readonly Frame[]): void {
    const { state } = process;
    state.inbox.push(...frames);
    if (state.hasEnded || state.isHung) return;
    this.#run(process, stepInputOf(process), state.inbox.splice(0));
    if (state.hasEnded) return;
    process.updateMemory();
    state.hasEnded = process.enforceMemoryLimit();
    setTimer(process, sleepMsMin);
  }

  /** Continues the goroutines whose sync has ended. */
  endSync(process: GoProcess, goroutines: readonly number[], hasFailed = false): void {
    const result = hasFailed ? resultOf('Input/output error') : undefined;
    for (const goroutine of goroutines) wake(process.state, goroutine, result);
    this.step(process);
  }

  /** Handles the timer. It is only ever moved to an earlier time, so the program's may not be due yet. */
  wake(process: GoProcess): void {
    const { state } = process;
    state.timer = undefined;
    if (state.inbox.length > 0 || dueMs(state) <= process.monotonic() + 0.002) this.step(process);
    else setTimer(process, 0);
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
      const { image, effects, files, ...rest } = found;
      Object.assign(state, rest, { files: structuredClone(files) });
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
    const { wanted, locks } = state.files;
    const { tree, mappings } = system.kernel;
    const hasEffects = mappings.needsChecks || tree.changes.length + wanted.size + locks.length > 0;
    if (ending === undefined && !hasEffects && known.size < initializedMax) {
      const { clockNs, heapBytes, timersMs, files, memory } = state;
      known.set(key, { image: memory.image(), effects, clockNs, heapBytes, timersMs, files: structuredClone(files) });
    }
    this.#finish(process, effects, ending);
  }
}

function execute(process: GoProcess, system: GoSystem): ProgramEnd | undefined {
  const { state } = process;
  const instance = state.memory.use();
  const ending = instance.run(system);
  state.heapBytes = instance.heapBytes;
  system.kernel.finish();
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

/** Returns when the program's next timer is due, on the container's clock. Rounding up keeps it from being early. */
function dueMs({ wakeNs, startedMs }: GoState): number {
  return wakeNs === 0 ? Number.POSITIVE_INFINITY : startedMs + Math.ceil(wakeNs / 1000 + 3) / 1000;
}

/** Frames that answer the program at once wait for a timer too. So time passes even if it retries without a pause. */
function setTimer(process: GoProcess, leastMs: number): void {
  const { state } = process;
  const at = Math.max(process.monotonic() + leastMs, state.inbox.length > 0 ? 0 : dueMs(state));
  if (at >= (state.timer?.at ?? Number.POSITIVE_INFINITY)) return;
  if (state.timer !== undefined) process.clearTimer(state.timer);
  state.timer = process.setTimerAt(at, undefined);
}
