/** Queries the hosts of a cluster for their health and their actors. */

import type { NatsConnection } from 'nats';
import { hostAddress } from '../../protocol/subjects.ts';
import type { ActorPage, ListedActor } from './actor-list.ts';
import { type ClockOffset, measureClock } from './clock-offset.ts';
import type { ClusterDocument, HostEntry } from './cluster-document.ts';
import type { ActorActivities } from './followed-actors.ts';
import type { HostHealth } from './health.ts';

/**
 * The status of a host: `joined` with a lease and an answer; `silent` with a lease but no answer (yet); `gone` without
 * a lease; `left` in good order.
 */
export type HostStatus = 'joined' | 'silent' | 'gone' | 'left';

/** A host with its entry in the document and its answers. */
export interface HostReport {
  readonly name: string;
  readonly status: HostStatus;
  readonly entry: HostEntry;
  readonly health?: HostHealth;
  /** The offset of its clock from the caller's. */
  readonly clock?: ClockOffset;
}

/** Timeout for the answer of a host, in ms. */
const answerTimeoutMs = 2_000;

/** Queries all hosts of a document; `living` are those with a valid lease. The reports are sorted by name. */
export async function queryHosts(
  connection: NatsConnection,
  document: ClusterDocument,
  living: ReadonlySet<string>,
): Promise<HostReport[]> {
  const names = Object.keys(document.hosts).sort();
  return Promise.all(names.map((name) => queryHost(connection, document, name, living.has(name))));
}

async function queryHost(
  connection: NatsConnection,
  { frame, hosts }: ClusterDocument,
  name: string,
  isAlive: boolean,
): Promise<HostReport> {
  const entry = hosts[name] as HostEntry;
  const health = await sendRequest<HostHealth>(connection, hostAddress(frame.name, name, 'health'), '');
  const report = { name, entry, ...(health !== undefined && { health }) };
  if (!isAlive) return { ...report, status: entry.leftAt === undefined ? 'gone' : 'left' };
  if (health === undefined) return { ...report, status: 'silent' };
  const clock = await measureClock(connection, hostAddress(frame.name, name, 'clock'));
  return { ...report, status: 'joined', ...(clock !== undefined && { clock }) };
}

/**
 * Returns the offsets of the hosts' clocks from their common median, by the host's name. So a host's clock that is off
 * shows, and not the caller's own.
 */
export function relativeClocks(hosts: readonly HostReport[]): Map<string, ClockOffset> {
  const measured = hosts.filter(({ clock }) => clock !== undefined) as (HostReport & { clock: ClockOffset })[];
  const sorted = measured.map(({ clock }) => clock.offsetMs).sort((a, b) => a - b);
  const low = sorted[(sorted.length - 1) >> 1] ?? 0;
  const high = sorted[sorted.length >> 1] ?? 0;
  const median = (low + high) / 2;
  return new Map(measured.map(({ name, clock }) => [name, { ...clock, offsetMs: clock.offsetMs - median }]));
}

/** An actor, and the host that it runs on. */
export interface PlacedActor extends ListedActor {
  readonly host: string;
}

/** Returns the actors of these hosts that match a pattern, sorted by address, and the hosts that did not answer. */
export async function queryActors(
  connection: NatsConnection,
  cluster: string,
  hosts: readonly string[],
  pattern: string,
): Promise<{ actors: PlacedActor[]; silent: string[] }> {
  const silent: string[] = [];
  const lists = await Promise.all(
    hosts.map(async (host) => {
      const hostActors = await actorsOf(connection, cluster, host, pattern);
      if (hostActors === undefined) silent.push(host);
      return hostActors ?? [];
    }),
  );
  return { actors: lists.flat().sort((a, b) => (a.address < b.address ? -1 : 1)), silent: silent.sort() };
}

/** Returns what an actor works on, as its host says; undefined where none of these hosts has it. */
export async function queryActivities(
  connection: NatsConnection,
  cluster: string,
  hosts: readonly string[],
  address: string,
): Promise<ActorActivities | undefined> {
  const ask = (host: string) =>
    sendRequest<Partial<ActorActivities>>(connection, hostAddress(cluster, host, 'activities'), address);
  const answers = await Promise.all(hosts.map(ask));
  return answers.find((answer): answer is ActorActivities => answer?.activities !== undefined);
}

async function actorsOf(
  connection: NatsConnection,
  cluster: string,
  host: string,
  pattern: string,
): Promise<PlacedActor[] | undefined> {
  const actors: PlacedActor[] = [];
  const subject = hostAddress(cluster, host, 'actors');
  for (let after: string | undefined = ''; after !== undefined;) {
    const page: ActorPage | undefined = await sendRequest<ActorPage>(
      connection,
      subject,
      JSON.stringify({ pattern, after }),
    );
    if (page === undefined) return undefined;
    for (const actor of page.actors) actors.push({ host, ...actor });
    after = page.next;
  }
  return actors;
}

async function sendRequest<Answer>(
  connection: NatsConnection,
  subject: string,
  body: string,
): Promise<Answer | undefined> {
  try {
    const answer = (await connection.request(subject, body, { timeout: answerTimeoutMs })).json<
      Answer & { error?: string }
    >();
    return answer.error === undefined ? answer : undefined;
  } catch {
    return undefined;
  }
}
