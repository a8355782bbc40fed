/** Searches the logs of containers and add-ons for the conditions of a story. It only reads, and changes nothing in the run. */

import { composeLog } from '../../actors/node/container/app/log-lines.ts';
import { readableLine } from '../../actors/node/container/app/request-line.ts';
import type { AppContainerState } from '../../actors/node/container/app/state.ts';
import { addonAt } from '../../cluster/addons/addon-at.ts';
import type { Engine } from '../../engine/engine.ts';
import type { ContainerInput } from '../../protocol/messages/container.ts';
import type { LogLine } from '../../protocol/messages/streaming.ts';
import { StarPattern } from '../../protocol/star-pattern.ts';
import type { LogCondition } from '../format/condition-fields.ts';
import type { RunState } from './run-state.ts';
import { StoryError } from './story-error.ts';

/** What a search has found until now. */
export interface FoundLines {
  readonly found: number;
  /** The last line with the text, or else the last of all. */
  readonly last: string | undefined;
  /** Whether anything has run whose log it reads. */
  readonly hasSource: boolean;
}

/** A container that runs, and how far its log has been read. */
interface FollowedLog {
  state?: AppContainerState;
  /** With those that the rotation of the log has dropped since. */
  readCount: number;
  periodicAt: number;
}

/** Returns what a condition searches for. Stories that search for the same can share a checkpoint. */
export function sourceAndLineOf({ line, pod, container, addon }: LogCondition): string {
  return JSON.stringify([line, pod, container, addon]);
}

/** The searches of a run. */
export class LogSearches {
  /** By `sourceAndLineOf`. */
  private readonly searches = new Map<string, LogSearch>();

  listen({ engine, cluster }: Pick<RunState, 'engine' | 'cluster'>, condition: LogCondition): void {
    if (this.searches.has(sourceAndLineOf(condition))) return;
    const search = new LogSearch(engine, condition);
    this.searches.set(sourceAndLineOf(condition), search);
    const { addon, pod = '*', container } = condition;
    if (addon !== undefined) {
      search.hasSource = true;
      engine.record({
        logged(address, _level, text) {
          if (addonAt(cluster.spec.addons, address) === addon) search.add(String(text), engine.now());
        },
      });
      return;
    }
    const pods = new StarPattern(pod);
    engine.record({
      spawned({ address, kind, input }) {
        if (kind !== 'container') return;
        const { pod, config } = input as ContainerInput;
        if (pods.test(pod) && (container ?? config.name) === config.name) search.follow(address);
      },
      // The state of an actor is gone when its end is reported.
      sent: ({ from }) => search.holdState(from),
      stepped: (address) => search.keepUp(address),
      ended: ({ address }) => search.end(address),
    });
  }

  /** @throws StoryError where the logs were not followed */
  read(condition: LogCondition): FoundLines {
    const search = this.searches.get(sourceAndLineOf(condition));
    if (search === undefined) throw new StoryError('logs must be read from the start of the run, but were not');
    return search.read();
  }
}

/** Reads each line once. */
class LogSearch {
  hasSource = false;
  readonly #engine: Engine;
  readonly #text: string;
  private readonly running = new Map<string, FollowedLog>();
  private found = 0;
  private last: { readonly text: string; readonly at: number } | undefined;

  constructor(engine: Engine, { line }: LogCondition) {
    this.#engine = engine;
    this.#text = line;
  }

  follow(address: string): void {
    this.hasSource = true;
    this.running.set(address, { readCount: 0, periodicAt: 0 });
  }

  holdState(address: string): void {
    const log = this.running.get(address);
    if (log !== undefined) log.state ??= this.#engine.selfOf(address).state as AppContainerState;
  }

  /** Reads a log that may soon lose its older lines. */
  keepUp(address: string): void {
    const log = this.running.get(address);
    if (log?.state !== undefined && 4 * log.state.logBytes > log.state.input.logMaxBytes) this.#readOn(log);
  }

  end(address: string): void {
    const log = this.running.get(address);
    if (log !== undefined) this.#readOn(log);
    this.running.delete(address);
  }

  add(text: string, at: number): void {
    const isMatch = text.includes(this.#text);
    if (isMatch) this.found++;
    const isLater = at >= (this.last?.at ?? 0);
    if (isMatch ? isLater || this.found === 1 : isLater && this.found === 0) this.last = { text, at };
  }

  read(): FoundLines {
    for (const log of this.running.values()) this.#readOn(log);
    return { found: this.found, last: this.last?.text, hasSource: this.hasSource };
  }

  #readOn(log: FollowedLog): void {
    if (log.state === undefined) return;
    const { input, plan, startedAt, ended } = log.state;
    const { log: stored = [], droppedLineCount = 0 } = log.state;
    for (const { at, text } of stored.slice(Math.max(0, log.readCount - droppedLineCount)).map(readableLine))
      this.add(text, at);
    log.readCount = droppedLineCount + stored.length;
    if (startedAt === 0 || plan?.workload.says === undefined) return;
    const untilMs = (ended?.finishedAt ?? this.#engine.now()) - startedAt;
    const facts = { config: input.config, image: input.workload, servesFromMs: plan.servesFromMs, startedAt, untilMs };
    const periodic: readonly LogLine[] = composeLog(facts).filter(({ at }) => at > log.periodicAt);
    for (const { at, text } of periodic) this.add(text, at);
    log.periodicAt = periodic.at(-1)?.at ?? log.periodicAt;
  }
}
