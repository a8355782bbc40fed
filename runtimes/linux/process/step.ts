/** One step of a container with Linux programs: it starts commands, lets the threads run, and passes on what they have done. */

import { usualMachine } from '../../../actors/node/container/app/proc-files.ts';
import { taskError } from '../../../actors/programs/start-errors.ts';
import { pollEvents } from '../../../kernel/calls/readiness.ts';
import { wake } from '../../../kernel/calls/waits.ts';
import { readinessOf, unreadBytesOf } from '../../../kernel/open-files.ts';
import { usualPipeBytes } from '../../../kernel/pipes.ts';
import { ContainerKernel } from '../../../kernel/processes/container-kernel.ts';
import { endProcess } from '../../../kernel/processes/life-cycle.ts';
import { type Process, type Thread, unmeasuredWorkMax } from '../../../kernel/processes/process-table.ts';
import { runThreads, type Supervisor } from '../../../kernel/processes/scheduler.ts';
import { sendSignal } from '../../../kernel/processes/signals.ts';
import { nameOfSignal, origins, parseSignal, type SignalInfo, signals } from '../../../kernel/signal-queues.ts';
import { readNow, writeNow } from '../../../kernel/transfers.ts';
import { reportOmission } from '../../../protocol/assumptions.ts';
import { decodeBytes } from '../../../protocol/byte-text.ts';
import { noteRequest } from '../../../protocol/trace/request-notes.ts';
import { stopEndedActors } from '../../preload/report-handler.ts';
import type { Frame } from '../../process/network/frames.ts';
import { deliverRelayed } from '../../process/network/relaying-host.ts';
import { reportAssumedCrash, StepOutput } from '../../process/output.ts';
import { logPanic } from '../../process/panics.ts';
import { killedCode } from '../../process/steps.ts';
import type { LinuxImage } from '../images/linux-image.ts';
import { startCommand } from './command-start.ts';
import { endCommand, passOutput } from './commands.ts';
import { lastWordsIn, withOutput } from './last-words.ts';
import { LinuxHost } from './linux-host.ts';
import { nodeWatcher } from './node-watcher.ts';
import { type Command, isOfMainCommand, type LinuxProcess, type LinuxState, mainCommand } from './state.ts';

/** In a live cluster, a thread that computes for long lets everything else go on for this long after each tick. */
const busyPauseMs = 50;
/** The node hears of the memory once its figure is outdated, but not too often, and in any case now and then. */
const measuring = { afterMsMin: 100, afterMsMax: 30_000 } as const;
/** As `dirty_writeback_centisecs`. */
const writeBackMs = 5000;
const crashSignals: readonly number[] = [
  signals.segv,
  signals.abort,
  signals.bus,
  signals.illegal,
  signals.arithmetic,
  signals.trap,
];
const piece = Buffer.alloc(usualPipeBytes);

export class LinuxStep implements Supervisor {
  readonly interleaveMs: number | undefined;
  readonly #process: LinuxProcess;
  readonly #state: LinuxState;
  readonly #image: LinuxImage;
  readonly #kernel: ContainerKernel;
  readonly #output: StepOutput;
  /** How much memory the processes may touch. */
  readonly #roomBytes: number;
  /** Set if the container ends otherwise than with its first process. */
  #exit: Parameters<LinuxProcess['exit']> | undefined;

  constructor(process: LinuxProcess, image: LinuxImage) {
    const { state, input } = process;
    const machine = input.machine ?? usualMachine;
    const host = new LinuxHost(process, image);
    this.interleaveMs = process.interleaveMs;
    this.#process = process;
    this.#state = state;
    this.#image = image;
    const watcher = nodeWatcher(process, () => this.#kernel);
    this.#kernel = new ContainerKernel(host, state, state.memory, watcher, Math.ceil(machine.cores));
    host.kernel = this.#kernel;
    this.#output = new StepOutput((what) => process.notSimulated(what));
    this.#roomBytes =
      (input.config.resources.memoryLimitBytes ?? machine.memoryBytes) - process.usedMemoryBytes() + state.usedBytes;
  }

  run(frames: readonly Frame[]): void {
    const k = this.#kernel;
    const state = this.#state;
    const startNs = this.#setClock();
    const saves = k.host.monotonic() - state.savedMs >= writeBackMs;
    if (saves) state.savedMs = k.host.monotonic();
    k.updateMappedFiles(saves);
    for (const command of state.commands.values()) this.#prepare(command);
    const first = state.commands.get(mainCommand)?.process as Process;
    if (frames.some(({ kind }) => kind === 'signal'))
      sendSignal(k, first, {
        signal: parseSignal(this.#image.stopSignal ?? '') ?? signals.term,
        code: origins.user,
        from: [0, 0],
      });
    deliverRelayed(this.#process, frames);
    k.sendFileSignals();
    const beforeNs = k.table.clock.nowNs;
    const nextNs = runThreads(k, this, startNs);
    this.#noteBusyThreads(k.table.clock.nowNs - beforeNs);
    state.wakeNs = Number.isFinite(nextNs) ? Math.max(1, nextNs - state.startedMs * 1e6) : 0;
    this.#passStreams();
    this.#finish(first);
  }

  /** Notes the threads that have computed for over a second, four times a second. */
  #noteBusyThreads(stepNs: number): void {
    for (const id of this.#state.waits.woken) {
      const thread = this.#kernel.table.threads.get(id);
      const busyNs = thread === undefined ? 0 : thread.cpuNs - thread.pausedCpuNs;
      if (busyNs >= 1e9 && busyNs % 0.25e9 < stepNs)
        noteRequest(this.#process.actor, 'thread busy', { forMs: busyNs / 1e6, isMain: id === thread?.process.pid });
    }
  }

  /** What programs have written through mappings outlives them, unless the power is cut. */
  saveMappedFiles(): void {
    this.#kernel.updateMappedFiles(true);
    this.#kernel.finish();
  }

  /** Returns the container's time. That of its programs may be a little ahead. */
  #setClock(): number {
    const process = this.#process;
    const { table, waits } = this.#state;
    const { clock } = table;
    const startNs = Math.round(process.monotonic() * 1e6);
    const offsetUs = Math.round((process.now() - process.monotonic()) * 1000);
    clock.nowNs = Math.max(clock.nowNs, startNs);
    // Less than this is an error of rounding.
    if (Math.abs(offsetUs - clock.wallOffsetUs) < 10) return startNs;
    clock.wallOffsetUs = offsetUs;
    // Those who wait for a time of day look at the clock again.
    for (const [thread, { wait }] of waits.sleepers)
      if (wait.for === 'readiness' && wait.files.length === 0) wake(waits, thread);
    return startNs;
  }

  /** Starts a command that is new, or kills one that nobody waits for. */
  #prepare(command: Command): void {
    const k = this.#kernel;
    const process = this.#process;
    if (command.isCancelled && command.process === undefined) this.#state.commands.delete(command.number);
    else if (command.process === undefined) {
      const error = startCommand(k, process, this.#image, command);
      if (error !== undefined && command.number === mainCommand)
        this.#exit = [128, 'StartError', taskError(`error during container init: ${error}`)];
      else if (error !== undefined) endCommand(process, command, 0, error);
      else if (command.number !== mainCommand) this.#awaitSurroundings(command);
      else this.#state.heldThread = this.#state.waits.woken.pop();
    } else if (command.isCancelled) endProcess(k, command.process, signals.kill);
    if (command.number === mainCommand) this.#releaseFirstThread(command);
    if (command.process !== undefined) this.#passInput(command);
  }

  #releaseFirstThread(command: Command): void {
    const state = this.#state;
    if (state.heldThread === undefined || !state.hasStartedUp) return;
    state.waits.woken.push(state.heldThread);
    state.heldThread = undefined;
    this.#awaitSurroundings(command);
  }

  /** The first command begins with the counters of `/proc`, and a later one with what other containers have written. */
  #awaitSurroundings({ number }: Command): void {
    const process = this.#process;
    const { woken } = this.#state.waits;
    const note = { synced: woken.slice(-1) };
    const readsVolumes =
      number !== mainCommand && process.input.config.volumes !== undefined && process.mayFetchVolumes();
    if (readsVolumes) process.fetchVolumes(note);
    if (readsVolumes || (number === mainCommand && process.fetchCounters(note))) woken.pop();
  }

  onStop(): boolean {
    const state = this.#state;
    const { memory } = state;
    if (!memory.usesMoreThan(this.#roomBytes - (state.mayExceedLimit ? 0 : memory.copiableBytes()))) return true;
    if (memory.usesMoreThan(this.#roomBytes)) {
      this.#exit = [killedCode, 'OOMKilled'];
      return false;
    }
    state.mayExceedLimit = true;
    const text = `the container ${this.#process.input.config.name} may run out of memory on a real node, since the pages that its processes copy after a fork are not counted`;
    reportOmission(this.#process.actor, { name: 'memory', subject: 'fork', text });
    return true;
  }

  onCall(): boolean {
    this.#passStreams();
    return !this.#kernel.isKilled();
  }

  onEndless({ executable }: Process, what: string): void {
    reportAssumedCrash(this.#process, what, executable);
  }

  onBusy(thread: Thread, addedMs: number): boolean {
    const k = this.#kernel;
    const { id, busyMs } = thread;
    if (isOfMainCommand(thread.process)) this.#state.computing.add(thread, addedMs);
    if (!this.#state.memory.isLive || busyMs <= 2 * busyPauseMs) return true;
    k.table.clock.nowNs += busyPauseMs * 1e6;
    k.state.waits.woken.push(id);
    return false;
  }

  onFatal({ pid, executable }: Process, { signal, code, from }: SignalInfo): void {
    if (!crashSignals.includes(signal) || (code <= 0 && from[0] !== pid)) return;
    const text = `${executable} has crashed with ${nameOfSignal(signal)}`;
    // Only a program that aborts has said why.
    const words = signal === signals.abort ? lastWordsIn(this.#state.lastWords) : '';
    logPanic(this.#process, { text, stack: [], words });
  }

  #passStreams(): void {
    const state = this.#state;
    for (const command of state.commands.values()) {
      if (command.input.end !== undefined) this.#passInput(command);
      for (const { stream, end } of command.outputs)
        while (unreadBytesOf(end)) {
          const text = decodeBytes(piece.subarray(0, readNow(this.#kernel, end, piece)?.count));
          passOutput(this.#process, command, { stream, text });
          if (command.number !== mainCommand) continue;
          this.#output.add(stream, text);
          state.lastWords = withOutput(state.lastWords, text);
        }
    }
  }

  #passInput({ input }: Command): void {
    const { end, waiting } = input;
    if (end === undefined) return;
    const isUnread = (readinessOf(end) & pollEvents.error) !== 0;
    if (waiting.length > 0 && !isUnread)
      input.waiting = waiting.subarray(Number(writeNow(this.#kernel, end, Buffer.from(waiting)) ?? 0));
    if (!isUnread && (input.isOpen || input.waiting.length > 0)) return;
    input.end = undefined;
    this.#kernel.release(end);
  }

  #finish(first: Process): void {
    const process = this.#process;
    const state = this.#state;
    const isKilled = this.#kernel.finish();
    this.#output.log(process);
    for (const { text } of this.#output.parts) process.actor.addToFingerprint(text);
    for (const command of state.commands.values()) {
      const status = command.process?.status;
      if (status === undefined) continue;
      endCommand(process, command, exitCodeOf(status));
      const isUsed = command.outputs.some(({ end }) => !(readinessOf(end) & pollEvents.hangUp));
      if (isUsed) continue;
      state.commands.delete(command.number);
      for (const end of [command.input.end, ...command.outputs.map((one) => one.end)])
        if (end) this.#kernel.release(end);
    }
    const exit = this.#exit ?? (first.status === undefined ? undefined : [exitCodeOf(first.status)]);
    state.hasEnded = isKilled || exit !== undefined;
    if (!state.hasEnded) {
      stopEndedActors(process);
      this.#measure();
    } else if (!isKilled && exit !== undefined) process.exit(...exit);
  }

  /** The moments are the same in every run, and so is what they show. */
  #measure(): void {
    const state = this.#state;
    const { table, memory } = state;
    const nowMs = this.#kernel.host.monotonic();
    if (
      nowMs - state.measuredMs <
      (table.unmeasuredWork < unmeasuredWorkMax ? measuring.afterMsMax : measuring.afterMsMin)
    )
      return;
    table.unmeasuredWork = 0;
    state.measuredMs = nowMs;
    state.usedBytes = memory.usedBytes();
    for (const { threads, space } of table.processes.values())
      if (threads[0]) space.usedBytes = memory.bytesOf(threads[0].id);
    this.#process.updateMemory();
  }
}

function exitCodeOf(status: number): number {
  return status & 0x7f ? 128 + (status & 0x7f) : status >> 8;
}
