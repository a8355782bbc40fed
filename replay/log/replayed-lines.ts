/**
 * Gets the log lines that no record has, by replaying containers: those of described workloads and built-in programs.
 * It runs no code of users, whose programs have their lines in the records.
 */

import { composeLog, maxPeriodicLines } from '../../actors/node/container/app/log-lines.ts';
import { readableLine } from '../../actors/node/container/app/request-line.ts';
import type { AppContainerState } from '../../actors/node/container/app/state.ts';
import { programsWith } from '../../actors/programs/built-in-programs.ts';
import { programOf } from '../../actors/programs/process-plan.ts';
import { hasRealImage } from '../../protocol/container-program.ts';
import type { ContainerInput } from '../../protocol/messages/container.ts';
import type { TraceRecord } from '../../protocol/trace/records.ts';
import type { TraceHeader } from '../../trace/format/header.ts';
import { leftOutLine } from '../../trace/left-out.ts';
import { TraceReplay } from '../actor/replay.ts';
import { containerInputOf } from './container-starts.ts';
import type { LoggedLine } from './entries.ts';

/** One start of a container. Times are ms since the beginning of the run. */
interface ContainerLife {
  readonly state: AppContainerState;
  /** How many of its lines have been taken. */
  lineCount: number;
  readonly fromMs: number;
  startedMs: number | undefined;
}

export class ReplayedLines {
  /** The containers that run a user's program. */
  readonly ofUsers = new Set<string>();
  /** The other containers whose lines are not all known, and from when on. */
  readonly incomplete = new Map<string, number>();
  readonly #beginMs: number;
  readonly #replay: TraceReplay;
  readonly #builtIn = new Set(programsWith([]).map(({ name }) => name));
  readonly #wanted = new Set<string>();
  readonly #lives = new Map<string, ContainerLife>();
  readonly #lines: LoggedLine[] = [];
  /** From when on each container has done something else than its records say. */
  readonly #differsMs = new Map<string, number>();
  #endMs = 0;

  constructor(header: TraceHeader, beginMs: number) {
    const builtInOnly = { ...header, cluster: header.cluster && { ...header.cluster, addons: [] } };
    this.#beginMs = beginMs;
    this.#replay = new TraceReplay(builtInOnly, (address) => this.#wanted.has(address), {
      onDifference: ({ address, during }) => this.#differsMs.getOrInsert(address, during.clockMs - beginMs),
    });
  }

  handleRecord(record: TraceRecord): void {
    const atMs = record.clockMs - this.#beginMs;
    const address = record.what === 'message.delivered' ? record.receiver : 'address' in record ? record.address : '';
    const input = containerInputOf(record);
    this.#endMs = Math.max(this.#endMs, atMs);
    if (input !== undefined) (this.#isOfUser(input) ? this.ofUsers : this.#wanted).add(address);
    this.#replay.handleRecord(record);
    if (!this.#wanted.has(address)) return;
    if (record.what === 'actor.ended') this.#endLife(address, atMs);
    else if (record.what === 'line.logged' && record.message === leftOutLine)
      this.incomplete.getOrInsert(address, atMs);
    else if (record.what === 'message.delivered' || record.what === 'timer.fired' || input !== undefined)
      this.#takeLines(address, atMs, record.what === 'actor.saved');
  }

  /** Returns the lines, in no order. Some of them are in the records too. */
  finish(): readonly LoggedLine[] {
    this.#replay.finish();
    for (const address of this.#lives.keys()) this.#endLife(address, this.#endMs);
    for (const [address, atMs] of this.#differsMs)
      this.incomplete.set(address, Math.min(atMs, this.incomplete.get(address) ?? atMs));
    return this.#lines.filter(({ container, atMs }) => atMs < (this.#differsMs.get(container) ?? Infinity));
  }

  #isOfUser({ config, workload }: ContainerInput): boolean {
    return [workload, programOf(config, workload)].some(
      (one) => hasRealImage(one) || (one.program !== undefined && !this.#builtIn.has(one.program)),
    );
  }

  /** The lines get the time of the record, since the clock of their node may be wrong. */
  #takeLines(container: string, atMs: number, isSaved: boolean): void {
    const actor = this.#replay.replayers.get(container)?.actor;
    if (actor === undefined) {
      this.incomplete.getOrInsert(container, atMs);
      return;
    }
    const state = actor.state as AppContainerState;
    const { log = [], droppedLineCount = 0, startedAt, startedMs } = state;
    const count = droppedLineCount + log.length;
    if (this.#lives.get(container)?.state !== state) {
      this.#endLife(container, atMs);
      this.#lives.set(container, { state, lineCount: isSaved ? count : 0, fromMs: atMs, startedMs: undefined });
    }
    const life = this.#lives.get(container) as ContainerLife;
    if (startedAt > 0) life.startedMs ??= atMs - (actor.monotonic() - startedMs);
    for (const { stream, text } of log.slice(Math.max(0, life.lineCount - droppedLineCount)).map(readableLine))
      this.#lines.push({ kind: 'line', atMs, id: undefined, container, stream, text });
    life.lineCount = count;
  }

  /** Adds the lines that a workload `says` at fixed times. */
  #endLife(container: string, endMs: number): void {
    const life = this.#lives.get(container);
    this.#lives.delete(container);
    if (life?.startedMs === undefined) return;
    const { input, plan, startedAt, ended } = life.state;
    const untilMs = ended?.finishedAt === undefined ? endMs - life.startedMs : ended.finishedAt - startedAt;
    const facts = { config: input.config, image: input.workload, servesFromMs: plan?.servesFromMs, startedAt, untilMs };
    const lines = composeLog(facts);
    const isCut = Map.groupBy(lines, ({ text }) => text)
      .values()
      .some(({ length }) => length > maxPeriodicLines);
    if (isCut) this.incomplete.getOrInsert(container, life.fromMs);
    for (const { at, stream, text } of lines) {
      const atMs = life.startedMs + at - startedAt;
      if (atMs >= life.fromMs) this.#lines.push({ kind: 'line', atMs, id: undefined, container, stream, text });
    }
  }
}
