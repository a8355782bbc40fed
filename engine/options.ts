/** The options of an engine and their defaults. */

import type { ActorDefinition } from '../protocol/actor.ts';
import type { EngineSettings, StoredDisk } from './core/engine-core.ts';
import { defaultLatency, type LatencyModel } from './core/latency.ts';
import type { Recorder } from './core/recorder.ts';
import type { Transport } from './core/transport.ts';
import type { WallClockOptions } from './event-loop/pace.ts';
import type { ExternalActorHandler } from './external-actor.ts';
import type { ChartFactory } from './statechart/chart.ts';
import { defaultChart } from './statechart/default-chart.ts';

/** The options of an engine. */
export interface EngineOptions {
  /** The seed determines the run: the same seed gives the same messages at the same times. */
  seed: number | string;
  /** Every kind of actor that may be spawned. */
  definitions: readonly ActorDefinition[];
  /** How statecharts are stepped; by default with compiled tables. */
  charts?: ChartFactory;
  /** ms since the Unix epoch at which the run begins; by default 2026-01-01T00:00:00Z. */
  epochMs?: number;
  latency?: Partial<LatencyModel>;
  /** Freezes all messages, to find code that changes shared objects; for tests. */
  freezeMessages?: boolean;
  /** Whether the fingerprint is computed; true by default. */
  fingerprint?: boolean;
  recorder?: Recorder;
  /** Runs along the wall clock, between `start` and `halt`; without it in virtual time. */
  wall?: WallClockOptions;
  /**
   * Whether an exception in an actor stops the run (the default), or crashes its process and is added to `failures`.
   */
  onFailure?: 'stop' | 'crash';
  /** How many events one instant may have before the run counts as a livelock; 2,000,000 by default. */
  eventsPerInstantMax?: number;
  /**
   * What is on an actor's disk at the beginning; a folder keeps what is synced. By default the disk is empty and
   * simulated.
   */
  disks?: (address: string) => StoredDisk | undefined;
  /** How often every machine was booted before, in earlier runs on the same disks; 0 by default. */
  boots?: number;
  /** The transport to the actors of other hosts; none by default. */
  transport?: Transport;
  /**
   * Messages, requests and streams are numbered after this number; 0 by default. A host that other hosts remember uses
   * a higher one for each of its processes, so that no actor takes a reply meant for an earlier process as its own.
   */
  numbersFrom?: number;
  /**
   * Handles, with external actors, all that nothing else does: kinds without a definition, and addresses without an
   * actor.
   */
  fallbackHandler?: ExternalActorHandler;
}

export const defaultEpochMs = Date.UTC(2026, 0, 1);

/**
 * Fills in the defaults of all options that are not set. `fallbacks` come from the engine.
 *
 * It is one literal without a spread: V8 would give the copy a new hidden class in each run, and compile the loop anew
 * for it.
 */
export function resolveOptions(
  options: EngineOptions,
  fallbacks: Pick<EngineSettings, 'externalActorChart' | 'spawnFallback'>,
): EngineSettings {
  return {
    seed: options.seed,
    definitions: options.definitions,
    charts: options.charts ?? defaultChart,
    epochMs: options.epochMs ?? defaultEpochMs,
    latency: options.latency === undefined ? defaultLatency : { ...defaultLatency, ...options.latency },
    isFreezing: options.freezeMessages ?? false,
    isFingerprinting: options.fingerprint ?? true,
    onFailure: options.onFailure ?? 'stop',
    disks: options.disks,
    boots: options.boots ?? 0,
    transport: options.transport,
    isLive: options.wall !== undefined,
    lastUsedNumber: options.numbersFrom ?? 0,
    eventsPerInstantMax: options.eventsPerInstantMax ?? 2_000_000,
    externalActorChart: fallbacks.externalActorChart,
    spawnFallback: fallbacks.spawnFallback,
  };
}
