/**
 * Replays single actors of a trace: each handles exactly its recorded inputs, and its outputs are compared with the
 * record.
 *
 * This works for the trace of one run and for that of many hosts, and with other code than the recorded one.
 */

import type { Components } from '../../cluster/components.ts';
import { connectionLostLine } from '../../engine/bus/connection-health.ts';
import { streamEnd } from '../../engine/bus/stream-control.ts';
import { CONTROL } from '../../engine/core/envelope.ts';
import type { ClockState } from '../../engine/core/machines.ts';
import { externalActorKind } from '../../engine/external-actor.ts';
import { seedOf } from '../../engine/hash/random.ts';
import type { Chart } from '../../engine/statechart/chart.ts';
import { defaultChart } from '../../engine/statechart/default-chart.ts';
import type { ActorDefinition } from '../../protocol/actor.ts';
import type { ActorSaved, LineLogged, MessageDropped, MessageSent, TraceRecord } from '../../protocol/trace/records.ts';
import type { TraceHeader } from '../../trace/format/header.ts';
import { leftOutLine } from '../../trace/left-out.ts';
import { availableComponents } from '../rerun/recorded-addons.ts';
import {
  type ActorCode,
  ActorReplayer,
  isResumable,
  type OutputDifference,
  type ReplayContext,
} from './actor-replayer.ts';
import { withNewerFlags } from './migrations/saved-actor.ts';
import type { OutputRecord } from './outputs.ts';
import { PauseEnds } from './pause-ends.ts';

/** The options of a replay. */
export interface ReplayOptions {
  /** The actor definitions; those of this Troupe and of the run's add-ons by default. */
  readonly definitions?: readonly ActorDefinition[];
  /** When pauses end, for a caller that does not pass all records. */
  readonly pauseEnds?: Pick<PauseEnds, 'has'>;
  /** Called with everything that an actor does differently. */
  readonly onDifference: (difference: OutputDifference) => void;
}

/** Replays the actors at some addresses, record by record. */
export class TraceReplay {
  readonly replayers = new Map<string, ActorReplayer>();
  /** How many inputs of wanted actors were left out, because the trace does not have the actor's state then. */
  skippedInputs = 0;
  readonly #header: TraceHeader;
  readonly #isWanted: (address: string) => boolean;
  readonly #options: ReplayOptions;
  readonly #components: Components;
  readonly #charts = new Map<string, Chart>();
  /** The runs of the trace, by host. */
  readonly #runs = new Map<string, ReplayContext>();
  readonly #externalActors = new Set<string>();
  readonly #living = new Set<string>();
  readonly #pauseEnds = new PauseEnds();
  /** By host, since the last step began: the last message that was dropped, and the last error that was logged. */
  readonly #lastDropped = new Map<string, MessageDropped>();
  readonly #lastError = new Map<string, LineLogged>();
  /** Whether records were missing. A disk may have been written since the beginning then. */
  #hasGap = false;

  constructor(header: TraceHeader, isWanted: (address: string) => boolean, options: ReplayOptions) {
    this.#header = header;
    this.#isWanted = isWanted;
    this.#options = options;
    this.#components = availableComponents(header);
    const { seed, epochMs, level } = header;
    const isFastForward = header.cluster?.fastForward;
    if (header.source === 'run')
      this.#runs.set('', { host: '', seed: seedOf(seed), epochMs, isFull: level === 'full', isFastForward });
  }

  /** Handles the next record of the trace, or the next one that concerns any of the wanted actors. */
  handleRecord(record: TraceRecord): void {
    switch (record.what) {
      case 'message.delivered':
        this.#beginStep(record, record.receiver)?.deliver(record);
        return;
      case 'message.dropped':
        this.#lastDropped.set(record.host, record);
        this.#withdrawLastError(record);
        return;
      case 'message.sent': {
        if (this.#isFakeAnswer(record)) return;
        const { from, role, type, body } = record.message;
        // A stream without a reason for its end may have ended with its actor; then its host has sent this message.
        if (role !== CONTROL || (type === streamEnd && body !== 'closed'))
          this.replayers.get(from)?.recordOutput(record);
        return;
      }
      case 'timer.fired':
        this.#beginStep(record, record.address)?.fire(record, this.#options.pauseEnds ?? this.#pauseEnds);
        return;
      case 'line.logged':
        // The host checks an actor's connection, between the actor's steps.
        if (record.message === connectionLostLine && !this.replayers.get(record.address)?.hasLogged(record)) return;
        if (record.message === leftOutLine) this.replayers.get(record.address)?.forgetState();
        if (record.level === 'error') this.#lastError.set(record.host, record);
        this.replayers.get(record.address)?.recordOutput(record);
        return;
      case 'evidence.reported':
      case 'actor.stepped':
      case 'disk.written':
        this.replayers.get(record.address)?.recordOutput(record);
        return;
      default:
        this.#handleRareRecord(record);
    }
  }

  /** Continues an actor from a state that the trace has saved, whatever its present state is. */
  resume(record: ActorSaved): void {
    const player = this.#replayerAt(record.address, record.host);
    player?.forgetState();
    player?.resume(record, this.#code);
  }

  /** Forgets all actors, to start again before the first record. */
  forget(): void {
    this.replayers.clear();
    this.#living.clear();
    this.#hasGap = false;
  }

  /** Compares the outputs of the last inputs with the record. */
  finish(): void {
    for (const player of this.replayers.values()) player.compareOutputs();
  }

  /** Returns the replayer of the actor that takes a step. */
  #beginStep({ host }: TraceRecord, address: string): ActorReplayer | undefined {
    if (this.#lastDropped.size > 0) this.#lastDropped.delete(host);
    if (this.#lastError.size > 0) this.#lastError.delete(host);
    const player = this.replayers.get(address);
    if (player?.actor === undefined && !this.#externalActors.has(address) && this.#isWanted(address))
      this.skippedInputs++;
    return player;
  }

  /** Returns whether the host has answered in the name of a receiver that never saw the request, as a fault does. */
  #isFakeAnswer({ host, message: { from, causeFrom, causeSeq } }: MessageSent): boolean {
    const dropped = this.#lastDropped.get(host);
    return dropped?.receiver === from && dropped.message.from === causeFrom && dropped.message.seq === causeSeq;
  }

  /** A host logs an error in an actor's name just before it refuses a connection or ends a process. */
  #withdrawLastError({ host, atMs }: TraceRecord): void {
    const line = this.#lastError.get(host);
    if (line?.atMs === atMs) this.replayers.get(line.address)?.withdrawLine(line);
  }

  #handleRareRecord(record: TraceRecord): void {
    switch (record.what) {
      case 'input.entered':
        this.#pauseEnds.handleRecord(record);
        return;
      case 'actor.spawned':
        this.#living.add(record.address);
        this.replayers.get(record.parent)?.recordOutput(record);
        if (record.kind === externalActorKind) this.#externalActors.add(record.address);
        else if (this.#isWanted(record.address))
          this.#replayerAt(record.address, record.host)?.spawn(record, this.#code);
        return;
      case 'actor.ended':
        this.#end(record);
        return;
      case 'disk.found':
        this.replayers.get(record.address)?.handleDiskChange(record);
        return;
      case 'clocks.set':
        for (const { actor, run } of this.replayers.values()) {
          if (run.host === record.host && actor?.machine === record.address)
            actor.setClocks(record.clocks as unknown as ClockState);
        }
        return;
      case 'actor.saved':
        this.#living.add(record.address);
        if (
          this.#isWanted(record.address) &&
          this.replayers.get(record.address)?.actor === undefined &&
          isResumable(record)
        )
          this.resume(record);
        return;
      case 'records.lost':
        this.#hasGap = true;
        // Their inputs in the gap are unknown. They continue where the trace has their saved state again.
        for (const player of this.replayers.values()) {
          if (record.block !== undefined || player.run.host === record.host) player.forgetState();
        }
        return;
      case 'host.begun': {
        const { seed, epochMs, level, actors, numbersFrom } = record.about;
        for (const [address, kind] of actors) if (kind === externalActorKind) this.#externalActors.add(address);
        // The actors that lived on this host before have ended without a record.
        for (const player of this.replayers.values()) if (player.run.host === record.host) player.forgetState();
        this.#runs.set(record.host, {
          host: record.host,
          seed: seedOf(seed),
          epochMs,
          isFull: level === 'full',
          numbersFrom,
        });
        return;
      }
    }
  }

  #end(record: Extract<TraceRecord, { what: 'actor.ended' }>): void {
    const { address, parent, reason } = record;
    if (reason === 'crashed') this.#withdrawLastError(record);
    this.#living.delete(address);
    this.replayers.get(parent)?.endChild(record);
    const player = this.replayers.get(address);
    if (player?.actor === undefined) return;
    if (player.actor.done) player.recordOutput(record);
    player.end();
  }

  /** Returns the replayer of an address; undefined where the record with its host's seed is missing. */
  #replayerAt(address: string, host: string): ActorReplayer | undefined {
    const run = this.#runs.get(host);
    if (run === undefined) return undefined;
    const existing = this.replayers.get(address);
    if (existing !== undefined) {
      existing.run = run;
      return existing;
    }
    const { numbersFrom = 0, disks } = this.#header;
    const player = new ActorReplayer(address, run, numbersFrom, this.#options.onDifference);
    const files = disks.get(address);
    if (files !== undefined && !this.#hasGap) player.setDisk(Object.fromEntries(files));
    this.replayers.set(address, player);
    return player;
  }

  readonly #code: ActorCode = {
    chartOf: (kind) => this.#chartOf(kind),
    withFlags: (kind, holder) => withNewerFlags(kind, holder, this.#components),
    isLiving: (address) => this.#options.pauseEnds !== undefined || this.#hasGap || this.#living.has(address),
  };

  #chartOf(kind: string): Chart {
    const existing = this.#charts.get(kind);
    if (existing !== undefined) return existing;
    const definition = (this.#options.definitions ?? this.#components.definitions).find((one) => one.kind === kind);
    if (definition === undefined) throw new Error(`it has no actors of the kind "${kind}"`);
    const chart = defaultChart(definition);
    this.#charts.set(kind, chart);
    return chart;
  }
}

/** The type of the records of outputs, for the users of a replay. */
export type { OutputRecord };
