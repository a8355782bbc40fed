/** All clients of a soak, and the comparisons of what they have written with what the cluster has. */

import type { Random } from '../../engine/hash/random.ts';
import type { NatsClient } from '../../engine/nats/nats-client.ts';
import type { ApiClient, ApiList, ApiObject } from './api-client.ts';
import { inTime, retry } from './in-time.ts';
import { Ledger } from './ledger.ts';
import { Placement } from './placement.ts';
import { ObjectWatcher } from './watcher.ts';
import { Writers, written } from './writers.ts';

const writerCount = 3;
/** The interval between two writes of a writer. */
const writeEveryMs = 700;
/** The interval between two comparisons. */
const checkEveryMs = 20_000;

/** What the clients use. */
export interface AuditOptions {
  readonly clients: readonly ApiClient[];
  readonly nats: NatsClient;
  /** The names of all hosts. */
  readonly hosts: readonly string[];
  readonly random: Random;
  readonly print: (line: string) => void;
}

/** The clients, from `start` to `finish`. */
export class Audit {
  /** Sentences on what the cluster must never do, and did. */
  readonly problems = new Set<string>();
  readonly ledger = new Ledger();
  readonly writers: Writers;
  readonly watcher: ObjectWatcher;
  readonly #options: AuditOptions;
  readonly #placement: Placement;
  #endReports = () => {};
  #timer: NodeJS.Timeout | undefined;

  constructor(options: AuditOptions) {
    const { clients, nats, hosts, random } = options;
    this.#options = options;
    this.writers = new Writers({ ledger: this.ledger, clients, random, pauseMs: writeEveryMs });
    this.watcher = new ObjectWatcher(written, clients);
    this.#placement = new Placement(nats, hosts);
  }

  async start(): Promise<void> {
    await this.writers.start(writerCount);
    this.#endReports = this.writers.reportGaps(this.#options.print);
    this.watcher.start();
    // While machines are cut off, some comparisons get no answer.
    this.#timer = setInterval(() => void this.#compare().catch(() => {}), checkEveryMs);
  }

  /** Ends all writers, waits until the watch has all events, and compares everything a last time. */
  async finish(): Promise<void> {
    clearInterval(this.#timer);
    this.#endReports();
    const lastRevision = await inTime('a last write succeeds', this.writers.stop());
    await inTime('the watch has all events', this.watcher.until(lastRevision));
    const items = await inTime(
      'all objects are read',
      retry(() => this.#compare()),
    );
    this.report([...this.writers.problems, ...this.watcher.check(items, this.ledger.writes)]);
    await this.watcher.stop();
  }

  async #compare(): Promise<readonly ApiObject[]> {
    const { clients, random } = this.#options;
    const client = clients[random.below(clients.length)] as ApiClient;
    const begunMs = performance.now();
    const { items } = await client.call<ApiList>('GET', written);
    this.report(this.ledger.check(items, { begunMs, endedMs: performance.now() }));
    this.report(await this.#placement.check(client));
    return items;
  }

  /** Notes problems, and prints the new ones. */
  report(problems: readonly string[]): void {
    for (const problem of problems) {
      if (!this.problems.has(problem)) this.#options.print(`WRONG: ${problem}`);
      this.problems.add(problem);
    }
  }
}
