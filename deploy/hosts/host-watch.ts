/** Logs what the other hosts of a cluster do: they join, start again, fall silent and leave. */

import { every } from '../../engine/event-loop/clock.ts';
import type { NatsClient } from '../../engine/nats/nats-client.ts';
import { tryParseJson } from '../../protocol/json-object.ts';
import { hostAddress } from '../../protocol/subjects.ts';
import type { Log } from '../log/log.ts';
import { type ClusterDocument, describeNodes, describeRoles, type HostEntry } from './cluster-document.ts';
import type { Membership } from './membership.ts';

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
  readonly #membership: Pick<Membership, 'readLease'>;
  readonly #log: Log;
  #document: ClusterDocument;
  /** How many questions in a row a host has not answered. */
  readonly #missed = new Map<string, number>();
  /** The revision of a host's lease when it last missed a question. */
  readonly #revisions = new Map<string, number | undefined>();
  /** The server of each host that renews its lease, but does not answer. */
  readonly #cutOff = new Map<string, string>();
  #stopAsking = () => {};

  constructor(client: NatsClient, membership: Pick<Membership, 'host' | 'document' | 'readLease'>, log: Log) {
    this.#client = client;
    this.#host = membership.host;
    this.#document = membership.document;
    this.#membership = membership;
    this.#log = log;
  }

  /** The NATS servers that are alive, but to which the server of this host has no link. */
  get unreachableServers(): string[] {
    return [...new Set(this.#cutOff.values())];
  }

  /** Asks the other hosts from now on. */
  start(): void {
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
      this.#cutOff.delete(name);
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
    const server = isAnswered ? undefined : await this.#findOtherServer(name, missed >= missedMax);
    if (server !== undefined && !this.#cutOff.has(name)) {
      const link = `the link between the NATS servers ${this.#client.nats.getServer()} and ${server}`;
      this.#log.write('warn', `host ${name} still renews its lease: check ${link}`, fields);
    }
    if (server === undefined) this.#cutOff.delete(name);
    else this.#cutOff.set(name, server);
    if (isAnswered || missed + 1 !== missedMax) return;
    const why = 'its process has exited or is suspended, or it is cut off';
    this.#log.write('warn', `host ${name} has stopped responding: ${why}`, fields);
  }

  /** Returns the server through which a host has renewed its lease between two missed questions, unless it is this host's. */
  async #findOtherServer(name: string, hasMissedBefore: boolean): Promise<string | undefined> {
    const lease = await this.#membership.readLease(name).catch(() => undefined);
    const before = hasMissedBefore ? this.#revisions.get(name) : undefined;
    this.#revisions.set(name, lease?.revision);
    if (lease === undefined || before === undefined || lease.revision === before) return undefined;
    const { server } = Object(tryParseJson(lease.value));
    const { nats } = this.#client;
    return nats.info?.cluster && typeof server === 'string' && server !== nats.getServer() ? server : undefined;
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
