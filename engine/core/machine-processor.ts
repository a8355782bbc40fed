/** The processor of a machine in the run: it tells actors when their work is done. */

import type { ProcessorGroup, ProcessorWork } from '../../protocol/processor.ts';
import { type ControlGroup, ProcessorJob } from '../processor/control-group.ts';
import { SimulatedProcessor } from '../processor/processor.ts';
import { type ProcessorReading, readTotals, takeDelay } from '../processor/reading.ts';
import { type ActorInstance, ActorSlot } from './actor-slot.ts';
import type { EngineCore } from './engine-core.ts';
import { Envelope, SYSTEM } from './envelope.ts';
import type { Machine } from './machines.ts';
import type { CancellableTask } from './queued-event.ts';

/** Work of an actor that is under way, or done less than `thenMs` ago. */
export class PendingJob extends ProcessorJob implements CancellableTask {
  private readonly core: EngineCore;
  readonly instance: ActorInstance;
  readonly number: number;
  readonly thenMs: number;
  note: unknown;
  private readonly causeFrom: string;
  private readonly causeSeq: number;
  /** Its handle in the event queue; -1 while its end is not known. */
  handle = -1;
  /** Its place in the actor's list. */
  place = 0;

  constructor(core: EngineCore, group: ControlGroup, instance: ActorInstance, thenMs: number, note: unknown) {
    super(group);
    this.core = core;
    this.instance = instance;
    this.number = ++instance.jobCount;
    this.thenMs = thenMs;
    this.note = note;
    this.causeFrom = core.causeFrom;
    this.causeSeq = core.causeSeq;
  }

  /** Notifies the actor. */
  fire(): void {
    const { core, instance, note, causeFrom, causeSeq } = this;
    const { address, slot } = instance;
    this.handle = -1;
    removeJob(instance, this);
    // The processor may keep a job that is done for a while. It must not take a rest of rounding for work.
    this.note = undefined;
    this.endMs = Number.NEGATIVE_INFINITY;
    core.enqueueLocal(notice(core, 'work.done', undefined, address, causeFrom, causeSeq, this.number, note), slot);
  }
}

/** Makes a message of the processor to an actor. It is called for every request that a container serves. */
function notice(
  { nowMs }: EngineCore,
  type: string,
  body: unknown,
  address: string,
  causeFrom: string,
  causeSeq: number,
  place: number,
  note: unknown,
): Envelope {
  const envelope = new Envelope(type, body, address, address, 0, causeFrom, causeSeq, nowMs, 0, 0, place, SYSTEM);
  envelope.note = note;
  return envelope;
}

function removeJob({ jobs }: ActorInstance, job: PendingJob): void {
  const last = jobs?.pop();
  if (jobs === undefined || last === undefined || last === job) return;
  jobs[job.place] = last;
  last.place = job.place;
}

/** A processor with its alarm in the event queue, which rings when the next job is done or a group stops or goes on. */
export class MachineProcessor implements CancellableTask {
  private readonly core: EngineCore;
  /** Undefined for the processor of all actors without a machine. */
  private readonly machine: Machine | undefined;
  /** Orders the alarms in the event queue. */
  private readonly slot: ActorSlot;
  private readonly processor: SimulatedProcessor;
  /** The handle of the alarm; -1 when none is set. */
  handle = -1;
  private alarmMs = Number.POSITIVE_INFINITY;
  private isUpdatePending = false;
  private readonly updateAfterStep = () => {
    this.isUpdatePending = false;
    this.update();
  };

  constructor(core: EngineCore, machine: Machine | undefined) {
    this.core = core;
    this.machine = machine;
    this.slot = new ActorSlot(`processor of ${machine?.name ?? 'no machine'}`);
    this.processor = new SimulatedProcessor(machine?.cores ?? Number.POSITIVE_INFINITY, this.#now());
  }

  /** Returns ms on the machine's clock, which a drift makes faster or slower, as the machine itself. */
  #now(): number {
    const { nowMs, settings } = this.core;
    return this.machine?.monotonic(nowMs) ?? nowMs - settings.epochMs;
  }

  /** Converts ms on the machine's clock to µs of the run. */
  #toUs(ms: number): number {
    return Math.round((this.machine?.engineMs(ms) ?? ms) * 1000);
  }

  setGroup(name: string, group: ProcessorGroup): void {
    this.processor.setGroup(name, group, this.#now());
    this.#updateLater();
  }

  removeGroup(name: string): void {
    this.processor.removeGroup(name, this.#now());
    this.#updateLater();
  }

  setLoad(group: string, cores: number): void {
    this.processor.setLoad(group, cores, this.#now());
    this.#updateLater();
    this.core.fastForward?.handleProcessor(this, false);
  }

  /** Begins work of an actor and returns its number. */
  begin(instance: ActorInstance, { group, ms, thenMs = 0, note }: ProcessorWork<unknown>): number {
    if (!(ms >= 0 && thenMs >= 0 && ms + thenMs < Number.POSITIVE_INFINITY))
      throw new RangeError(`work cannot take ${ms} ms and then ${thenMs} ms: both must be 0 or more`);
    const now = this.#now();
    const { core, processor } = this;
    // An actor nearly always works in one group.
    const last = instance.controlGroup;
    const controlGroup = last?.name === group && !last.isRemoved ? last : processor.groupNamed(group, now);
    instance.controlGroup = controlGroup;
    const job = new PendingJob(core, controlGroup, instance, thenMs, note);
    job.place = instance.jobs?.length ?? 0;
    // An empty list would make room for 17 at once, and most actors only ever have one.
    if (instance.jobs === undefined) instance.jobs = [job];
    else instance.jobs.push(job);
    processor.begin(job, ms, now);
    const delay = controlGroup.waitedMs > 0 ? takeDelay(processor, controlGroup, now) : undefined;
    if (delay !== undefined) core.recorder?.logged?.(instance.address, 'debug', 'cpu delayed', delay, core.nowMs);
    if (job.endMs < Number.POSITIVE_INFINITY) this.#schedule(job, ms + thenMs);
    else this.#updateLater();
    core.fastForward?.handleProcessor(this, false);
    return job.number;
  }

  #schedule(job: PendingJob, inMs: number): void {
    this.core.schedule(job, this.core.nowUs + this.#toUs(inMs), job.instance.slot);
  }

  cancel(instance: ActorInstance, number: number): void {
    const job = instance.jobs?.find((one) => one.number === number);
    if (job === undefined) return;
    removeJob(instance, job);
    this.#cancelJob(job);
    this.#updateLater();
  }

  /** Cancels the work of an actor whose notes are meant, and returns them, the oldest first. */
  cancelAll(instance: ActorInstance, isMeant: (note: unknown) => boolean): unknown[] {
    const { jobs = [] } = instance;
    const meant = jobs.filter(({ note }) => isMeant(note)).sort((a, b) => a.number - b.number);
    for (const job of meant) {
      removeJob(instance, job);
      this.#cancelJob(job);
    }
    this.#updateLater();
    return meant.map(({ note }) => note);
  }

  #cancelJob(job: PendingJob): void {
    this.core.cancel(job);
    this.processor.cancel(job, this.#now());
  }

  /** Tells an actor what a group has used and suffered, right after its step. */
  measure(instance: ActorInstance, group: string, note: unknown): void {
    const { core } = this;
    const { address, slot } = instance;
    const { causeFrom, causeSeq } = core;
    core.fastForward?.handleProcessor(this, true);
    const usage = this.processor.usageOf(group, this.#now());
    const place = ++instance.jobCount;
    core.enqueueLocal(notice(core, 'processor.measured', usage, address, causeFrom, causeSeq, place, note), slot);
  }

  /** Returns what it has done so far, without a change. */
  read(): ProcessorReading {
    const totals = readTotals(this.processor, this.#now());
    return { ...totals, usedMs: totals.usedMs + (this.core.fastForward?.uncountedMs(this) ?? 0) };
  }

  /** Whether a thread waits, or new work might get less than half a core. */
  get isBusy(): boolean {
    return this.processor.isBusy(this.#now());
  }

  /** Changes the number of cores. */
  setCores(cores: number): void {
    this.processor.setCores(cores);
    this.#updateLater();
  }

  /** Sets the alarm again after the machine's clock has changed its rate. */
  resetAlarm(): void {
    this.#setAlarm(Number.POSITIVE_INFINITY);
    this.#setAlarm(this.processor.nextMs);
  }

  /** Forgets everything, as a machine without power does. */
  turnOff(): void {
    this.#setAlarm(Number.POSITIVE_INFINITY);
  }

  /** Several changes of one step count as one. */
  #updateLater(): void {
    if (this.isUpdatePending || !this.processor.needsUpdate) return;
    if (this.core.stepping === undefined) this.update();
    else {
      this.isUpdatePending = true;
      this.core.afterStep.push(this.updateAfterStep);
    }
  }

  fire(): void {
    this.handle = -1;
    this.alarmMs = Number.POSITIVE_INFINITY;
    this.update();
  }

  update(): void {
    const { core, processor } = this;
    const { recalled, done } = processor;
    processor.update(this.#now());
    for (const job of recalled) core.cancel(job as PendingJob);
    if (recalled.length > 0) recalled.length = 0;
    for (const job of done) this.#schedule(job as PendingJob, (job as PendingJob).thenMs);
    if (done.length > 0) done.length = 0;
    this.#setAlarm(processor.nextMs);
    core.fastForward?.handleProcessor(this, false);
  }

  #setAlarm(atMs: number): void {
    const { core, slot } = this;
    if (atMs === this.alarmMs) return;
    this.alarmMs = atMs;
    core.cancel(this);
    // At least 1 µs: otherwise rounding could keep the run at one instant.
    if (atMs < Number.POSITIVE_INFINITY)
      core.schedule(this, core.nowUs + Math.max(1, this.#toUs(atMs - this.#now())), slot);
  }
}

/** Returns the processor of a machine, or of all actors without one. It is made at its first use. */
export function processorOf(core: EngineCore, machine: Machine | undefined): MachineProcessor {
  if (machine === undefined) {
    core.commonProcessor ??= new MachineProcessor(core, undefined);
    return core.commonProcessor;
  }
  machine.processor ??= new MachineProcessor(core, machine);
  return machine.processor;
}
