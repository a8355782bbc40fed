/**
 * A cluster that follows the wall clock, with a supervisor; optionally it is recorded, and has disks that outlast it.
 */

import type { LiveInvariants } from '../../cluster/addons/live-invariants.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { type ClusterPart, controlPlaneMachine } from '../../cluster/cluster-part.ts';
import type { ClusterSpec } from '../../cluster/cluster-spec.ts';
import { componentsOf } from '../../cluster/components.ts';
import { setUpCluster } from '../../cluster/set-up.ts';
import { RunFailure } from '../../engine/core/actor-failure.ts';
import type { StoredDisk } from '../../engine/core/engine-core.ts';
import type { Recorder } from '../../engine/core/recorder.ts';
import type { Transport } from '../../engine/core/transport.ts';
import { isFullDiskError } from '../../engine/disk/file-operations.ts';
import { DiskFolder } from '../../engine/disk/folder.ts';
import { Engine } from '../../engine/engine.ts';
import type { TimeSource } from '../../engine/event-loop/pace.ts';
import { describeSkippedTime } from '../../engine/event-loop/skip-time.ts';
import { controlPlaneAddress } from '../../protocol/subjects.ts';
import { type EarlierTrace, keepEarlierTrace } from '../../trace/earlier-trace.ts';
import type { RunHeader } from '../../trace/format/header.ts';
import { type RecordingOptions, RunRecorder } from '../../trace/run-recorder.ts';
import type { Log } from '../log/log.ts';
import { RunLog } from '../log/run-log.ts';
import { logSlowRequests } from '../log/slow-requests.ts';
import { storedAheadMs } from './clock-persistence.ts';
import { invariantsOnHost } from './host-invariants.ts';
import { VolumeDisks } from './volume-disks.ts';

/** One host's part of a cluster. */
export interface HostPart {
  readonly part: ClusterPart;
  readonly transport: Transport;
  /** Whether the host adds its nodes itself, before it starts. */
  readonly addsNodes?: boolean;
  /** Says how fast the cluster runs while it lags, and which host limits it. */
  readonly explainLag?: () => string | undefined;
}

/** The options of a live cluster. */
export interface LiveClusterOptions {
  readonly spec: ClusterSpec;
  readonly seed: number | string;
  readonly epochMs: number;
  readonly speed: number | 'max';
  /** How often the machines were booted before, in earlier runs on the same disks. */
  readonly boots?: number;
  /** A number higher than all that an earlier process of this host gave to messages, requests and streams. */
  readonly numbersFrom?: number;
  /** The stored disks, by the address of their actor. */
  readonly disks?: ReadonlyMap<string, StoredDisk>;
  /** The folder that keeps the files of volumes. */
  readonly volumes?: DiskFolder | undefined;
  /** Creates that folder at the first write, for a host that has started without one. */
  readonly createVolumes?: (() => DiskFolder | undefined) | undefined;
  /** How long a sync of the etcd members takes, in ms. */
  readonly fsyncMs?: number;
  readonly record?: RecordingOptions;
  /** Whether an existing trace is renamed, not overwritten: for programs that are restarted after a crash. */
  readonly keepsEarlierTrace?: boolean | undefined;
  readonly version: string;
  /** The source of real time; the process's own by default. */
  readonly time?: TimeSource;
  /** In a cluster of several hosts: the part that runs here, and the transport to the others. */
  readonly hostPart?: HostPart;
  /** Called with problems, in words for people. With `isLogged` the log has it already; with `isShared` all hosts say it. */
  readonly warn: (message: string, options?: { readonly isLogged: boolean; readonly isShared?: boolean }) => void;
  /** Gets what the actors log. */
  readonly log?: Log;
  /** Observes the run from its first actor on. */
  readonly recorder?: Recorder | undefined;
}

/**
 * How many messages, requests and streams an actor can number in one run of its host; there is room for 2 million runs.
 */
export const numbersPerIncarnation = 2 ** 32;
/** Interval between two checkpoints in a recording, in ms of real time. */
const markEveryMs = 10_000;
/** The longest time in ms of real time that an input may wait to be written. */
const flushEveryMs = 200;
/** A power cut loses about this many ms of a recording. */
const syncEveryMs = 1_000;
const diskCheckEveryMs = 10_000;

/** Returns the addresses of the etcd members. */
export function etcdAddresses(spec: ClusterSpec): string[] {
  return replicaAddresses(spec, 'etcd');
}

function replicaAddresses({ name, controlPlane }: ClusterSpec, component: 'etcd' | 'apiserver'): string[] {
  return Array.from({ length: controlPlane[component] }, (_, i) => controlPlaneAddress(name, component, i));
}

/** A live cluster, which runs from `start` to `stop`. */
export class LiveCluster {
  readonly engine: Engine;
  readonly cluster: Cluster;
  readonly volumes: VolumeDisks;
  readonly #record: RunRecorder | undefined;
  readonly #folders: readonly DiskFolder[];
  readonly #invariants: LiveInvariants | undefined;
  readonly #timers: NodeJS.Timeout[] = [];
  readonly #warn: (message: string) => void;
  /** The trace that this one replaces, until the cluster starts. */
  #earlierTrace: EarlierTrace | undefined;
  #endWatch = () => {};

  /** Creates the cluster; nothing happens before `start`. */
  constructor(options: LiveClusterOptions) {
    const { spec, seed, epochMs, speed, boots = 0, numbersFrom = 0, disks, time, hostPart, warn } = options;
    this.#warn = warn;
    const watch = (folder: DiskFolder | undefined) => {
      if (folder !== undefined) folder.onSyncHealth = (error) => warn(describeVolumesHealth(folder.path, error));
      return folder;
    };
    this.volumes = new VolumeDisks(watch(options.volumes), spec.addons, () => watch(options.createVolumes?.()));
    // Without a folder, only a host has to know of writes: the rest of its cluster outlives it.
    const volumes = (options.volumes ?? hostPart) && this.volumes;
    const diskAt = (address: string) => disks?.get(address) ?? volumes?.diskAt(address);
    this.engine = new Engine({
      seed,
      definitions: componentsOf(spec.addons).definitions,
      epochMs,
      boots,
      numbersFrom,
      onFailure: 'crash',
      fingerprint: options.record !== undefined,
      wall: {
        speed,
        onLag: (behindMs) =>
          warn(describeLag(behindMs, this.engine, hostPart?.explainLag?.()), {
            isLogged: false,
            isShared: !this.engine.isLimitedByDisk,
          }),
        ...(time !== undefined && { time }),
      },
      ...((disks ?? volumes) !== undefined && { disks: diskAt }),
      ...(hostPart !== undefined && { transport: hostPart.transport }),
    });
    const countSkippedLag = skippedLagCounter(this.engine, warn);
    this.engine.time.afterSkip.add((ms, why) => {
      if (why === 'lag') countSkippedLag(ms);
      else if (why === 'sleep') warn(describeSkip(ms), { isLogged: false, isShared: true });
    });
    this.#folders = [...(disks?.values() ?? [])].filter((disk) => disk instanceof DiskFolder);
    const describeHealth = hostPart === undefined ? describeSyncHealth : describeMemberHealth;
    for (const folder of this.#folders) folder.onSyncHealth = (error) => warn(describeHealth(folder.path, error));
    // The recording begins before anything runs, with the present content of the disks.
    if (options.record !== undefined) {
      if (options.keepsEarlierTrace) this.#earlierTrace = keepEarlierTrace(options.record.path);
      const addresses = [...(disks?.keys() ?? []), ...(volumes?.addresses ?? [])];
      const contents = new Map(addresses.map((address) => [address, contentsOf(diskAt(address))] as const));
      this.#record = beginRecording(options.record, options, contents);
      this.engine.record(this.#record.recorder);
    }
    if (options.recorder !== undefined) this.engine.record(options.recorder);
    const { log } = options;
    if (log?.isOn('error')) {
      this.engine.record(new RunLog(this.engine, log));
      this.#endWatch = logSlowRequests(this.engine, replicaAddresses(spec, 'apiserver'), log);
    }
    let reported = 0;
    const reportFailures = () => {
      for (const failure of this.engine.failures.slice(reported))
        warn(new RunFailure(failure).message, { isLogged: true });
      reported = this.engine.failures.length;
    };
    this.cluster = setUpCluster(
      this.engine,
      { cluster: spec, part: hostPart?.part, isSupervised: true, leavesNodes: hostPart?.addsNodes === true },
      (address, event, inMs) => {
        reportFailures();
        warn(`${address} ${event}; restarting it in ${inMs / 1000} s`);
      },
    );
    this.#invariants = invariantsOnHost(this.engine, this.cluster, hostPart?.part, warn);
    // In the run, a sync takes as long as a real one usually does, so that few of them are late.
    const { fsyncMs } = options;
    if (fsyncMs === undefined) return;
    for (let i = 0; i < spec.controlPlane.etcd; i++) this.engine.setDisk(controlPlaneMachine(i), { fsyncMs });
  }

  /**
   * Runs the cluster, the first `behindMs` at full speed. The promise resolves at `stop`, and rejects when the run
   * fails.
   */
  start(behindMs = 0): Promise<void> {
    if (this.#earlierTrace !== undefined) this.#warn(this.#earlierTrace.notice);
    this.#earlierTrace = undefined;
    const record = this.#record;
    if (record !== undefined) {
      this.#every(flushEveryMs, () => record.flush());
      this.#every(syncEveryMs, () => record.sync());
      this.#every(markEveryMs, () => this.flushRecording());
    }
    const invariants = this.#invariants;
    invariants?.checkAll();
    if (invariants !== undefined) this.#every(1000, () => invariants.checkAll());
    if (this.#folders.length > 0) this.#watchDiskAtMaxSpeed();
    return this.engine.start(behindMs);
  }

  /** Says once that the disk sets the speed. At `max` there is no clock to fall behind. */
  #watchDiskAtMaxSpeed(): void {
    let hasWarned = false;
    this.#every(diskCheckEveryMs, () => {
      if (hasWarned || this.engine.time.pace.speed !== 'max' || !this.engine.isLimitedByDisk) return;
      hasWarned = true;
      this.#warn('the disk limits the speed; put --data-dir on a faster one');
    });
  }

  /**
   * Returns how far the cluster's clock is behind the wall clock now, for `start`. After a crash it is a little ahead,
   * and the result is negative. A clock that a higher speed has taken further ahead stays there.
   */
  behindWallClockMs(): number {
    const behindMs = Date.now() - this.engine.now();
    const canWait = this.engine.time.pace.speed === 1 && -behindMs <= storedAheadMs;
    return canWait ? behindMs : Math.max(0, behindMs);
  }

  /** Writes all that was recorded until now to the file, with the present moment as its end. */
  flushRecording(): void {
    this.#record?.recordCheckpoint(this.engine.checkpoint());
    this.#record?.flush();
  }

  /** Stops the run between two events. Returns when all disks have their data. */
  async stop(): Promise<void> {
    for (const timer of this.#timers) clearInterval(timer);
    this.#endWatch();
    this.engine.halt();
    this.#record?.recordCheckpoint(this.engine.checkpoint());
    this.#record?.close();
    // A start that has failed, as on a port that is taken, leaves no trace of its own.
    this.#earlierTrace?.restore();
    this.#earlierTrace = undefined;
    await this.engine.closeDisks();
  }

  /** Returns the folders that cannot be written now, such as on a full disk. */
  unwritableFolders(): string[] {
    return this.#folders.filter(({ isFailing }) => isFailing).map(({ path }) => path);
  }

  #every(ms: number, task: () => void): void {
    this.#timers.push(setInterval(task, ms));
  }
}

function beginRecording(
  recording: RecordingOptions,
  options: LiveClusterOptions,
  disks: RunHeader['disks'],
): RunRecorder {
  const { seed, epochMs, spec, boots = 0, numbersFrom = 0, version, hostPart } = options;
  const header = {
    version,
    seed,
    epochMs,
    cluster: spec,
    boots,
    isSupervised: true,
    disks,
    ...(hostPart !== undefined && { part: hostPart.part }),
    ...(numbersFrom > 0 && { numbersFrom }),
  };
  return new RunRecorder(recording, header, (error) => {
    const problem = isFullDiskError(error) ? 'its disk is full' : error.message;
    options.warn(`${recording.path} cannot be written: ${problem}. The trace ends here; the cluster keeps running`);
  });
}

function contentsOf(disk: StoredDisk = new Map()): ReadonlyMap<string, readonly unknown[]> {
  return 'contents' in disk ? disk.contents() : disk;
}

function describeSyncHealth(path: string, error: Error | undefined): string {
  if (error === undefined) return `${path} is writable again: the cluster accepts changes`;
  return `${describeFailure(path, error)}. Until then the cluster is read-only`;
}

/** On several hosts, one folder does not decide whether the cluster works: that also depends on NATS and other members. */
function describeMemberHealth(path: string, error: Error | undefined): string {
  if (error === undefined) return `${path} is writable again`;
  return `${describeFailure(path, error)}. Until then this etcd member stores no changes`;
}

function describeVolumesHealth(path: string, error: Error | undefined): string {
  if (error === undefined) return `${path} is writable again`;
  return `${describeFailure(path, error)}. A restart would lose what pods write to volumes in the meantime`;
}

function describeFailure(path: string, error: Error): string {
  return `${path} cannot be written: ${isFullDiskError(error) ? 'its disk is full; free up some space' : error.message}`;
}

function describeSkip(ms: number): string {
  return `this machine has slept, or Troupe was stopped: skipped ${describeSkippedTime(ms)} of the cluster's time without simulating it`;
}

/** Returns a function that adds up the lag that was skipped, and warns after 2 s of it, and whenever that has doubled. */
function skippedLagCounter(engine: Engine, warn: (message: string) => void): (ms: number) => void {
  let allMs = 0;
  let nextMs = 2000;
  return (ms) => {
    allMs += ms;
    if (allMs < nextMs) return;
    nextMs = 2 * allMs;
    const lost = `it has skipped ${describeSkippedTime(allMs)} so far to stay on the clock${causeOfLag(engine)}`;
    warn(`the run cannot keep up: ${lost}. Times that you measure include this`);
  };
}

function causeOfLag({ isLimitedByDisk }: Engine): string {
  return isLimitedByDisk ? ', because it waits for the disk; put --data-dir on a faster one' : '';
}

function describeLag(behindMs: number, engine: Engine, ofHosts: string | undefined): string {
  const cause = causeOfLag(engine);
  return `the run cannot keep up: it is ${(behindMs / 1000).toFixed(1)} s behind the clock${cause}${ofHosts ? `; ${ofHosts}` : ''}`;
}
