/** Logs what the other hosts of a cluster do: they join, start again, fall silent and leave. */

import { every } from '../../engine/event-loop/clock.ts';
import type { NatsClient } from '../../engine/nats/nats-client.ts';
import { hostAddress } from '../../protocol/subjects.ts';
import type { Log } from '../log/log.ts';
import { type ClusterDocument, describeNodes, describeRoles, type HostEntry } from './cluster-document.ts';

/** Interval between two rounds of questions, and how long an answer may take, in ms. */
const askEveryMs = 10_000;
const answerTimeoutMs = 3_000;
/** A host that is busy may miss a question. */
const missedMax = 2;

/**
 * Returns the hosts that a host pings, and whose clocks it compares with its own. Those of the control plane watch all
 * others, and the rest watch only them: so a host with only nodes costs the same in a cluster of any size.
 */
export function hostsWatchedBy({ hosts }: ClusterDocument, host: string): string[] {
  const isControl = (name: string) => Object.values(hosts[name]?.roles ?? {}).some((all = []) => all.length > 0);
  const others = Object.keys(hosts).filter((name) => name !== host && hosts[name]?.leftAt === undefined);
  return isControl(host) ? others : others.filter(isControl);
}

/** Watches the other hosts from `start` to `stop`. */
export class HostWatch {
  readonly #client: NatsClient;
  readonly #host: string;
  readonly #log: Log;
  #document: ClusterDocument;
  /** How many questions in a row a host has not answered. */
  readonly #missed = new Map<string, number>();
  #stopAsking = () => {};

  constructor(client: NatsClient, host: string, document: ClusterDocument, log: Log) {
    this.#client = client;
    this.#host = host;
    this.#document = document;
    this.#log = log;
  }

  /** Asks the other hosts from now on, unless nobody reads the log. */
  start(): void {
    if (!this.#log.isOn('warn')) return;
    this.#stopAsking = every(this.#client.clock, askEveryMs, () => void this.#askAll());
  }

  stop(): void {
    this.#stopAsking();
  }

  /** Logs how a new document differs from the last one. */
  handleDocument(document: ClusterDocument): void {
    const before = this.#document.hosts;
    this.#document = document;
    for (const name of new Set([...Object.keys(before), ...Object.keys(document.hosts)])) {
      if (name === this.#host) continue;
      const change = describeChange(before[name], document.hosts[name]);
      if (change === undefined) continue;
      this.#missed.delete(name);
      this.#log.write('info', `host ${name} ${change}`, { otherHost: name });
    }
  }

  async #askAll(): Promise<void> {
    // Without a connection nobody could answer.
    if (!this.#client.isConnected) return;
    await Promise.all(hostsWatchedBy(this.#document, this.#host).map((name) => this.#ask(name)));
  }

  async #ask(name: string): Promise<void> {
    const subject = hostAddress(this.#document.frame.name, name, 'clock');
    const isAnswered = await this.#client.nats.request(subject, '', { timeout: answerTimeoutMs }).then(
      () => true,
      () => false,
    );
    const missed = this.#missed.get(name) ?? 0;
    this.#missed.set(name, isAnswered ? 0 : missed + 1);
    const fields = { otherHost: name };
    if (isAnswered && missed >= missedMax) this.#log.write('info', `host ${name} is responding again`, fields);
    if (isAnswered || missed + 1 !== missedMax) return;
    const why = 'its process has exited or is suspended, or it is cut off';
    this.#log.write('warn', `host ${name} has stopped responding: ${why}`, fields);
  }
}

function describeChange(before: HostEntry | undefined, now: HostEntry | undefined): string | undefined {
  if (now === undefined)
    return 'is no longer in the cluster: its nodes and replicas are free, or another host has them';
  if (before?.id !== now.id) {
    const parts = [describeRoles(now.roles), now.nodes.length === 0 ? '' : describeNodes(now.nodes)];
    const what = parts.filter((part) => part !== '').join(', ') || 'nothing yet';
    return `${before === undefined ? 'has joined' : `has restarted (start ${now.starts})`} with ${what}`;
  }
  return before.leftAt === undefined && now.leftAt !== undefined ? 'has left cleanly' : undefined;
}
