/** The pacing of hosts over NATS: who reports to whom, and the time at which a host joins. */

import type { NatsConnection } from 'nats';
import type { Engine } from '../../engine/engine.ts';
import { type Clock, systemClock } from '../../engine/event-loop/clock.ts';
import { type NatsTransport, noteToken } from '../../engine/nats/nats-transport.ts';
import { hostAddress } from '../../protocol/subjects.ts';
import { hasNoResponder } from '../nats/nats-error.ts';
import { clusterTimeOf } from './cluster-clock.ts';
import type { ClusterDocument } from './cluster-document.ts';
import { hostsIn } from './document-inventory.ts';
import type { ClockRequest, HostClock, HostTime } from './host-clock.ts';
import { HostPacer, type PaceReport } from './host-pacer.ts';
import { hostsWatchedBy } from './host-watch.ts';
import type { Membership } from './membership.ts';

/** The time that a cluster has reached, which may be behind that of its document. */
export interface ReachedTime extends Pick<HostTime, 'nowMs' | 'slowdown'> {
  /** The host that has told it; absent if none has. */
  readonly host?: string;
  /** How far that host's wall clock is ahead of this machine's, as far as the round trip proves it. */
  readonly wallOffsetMs: number;
}

const answerTimeoutMs = 8_000;

/** Returns how many ms a host may skip after a sleep. */
export function skippableMsOf(pacer: HostPacer, { document, host }: Membership): number {
  const others = hostsIn(document).filter((name) => name !== host);
  const peers = hostsWatchedBy(document, host);
  return pacer.skippableMs(others.every((name) => peers.includes(name)));
}

/** Asks the hosts for their time, and takes the first answer. Each of them reads the document before it answers. */
export function readReachedTime(
  nats: NatsConnection,
  document: ClusterDocument,
  hosts = hostsIn(document),
  clock: Clock = systemClock,
): Promise<ReachedTime> {
  const request = JSON.stringify({ do: 'read' } satisfies ClockRequest);
  const ask = async (host: string): Promise<ReachedTime> => {
    const subject = hostAddress(document.frame.name, host, 'clock');
    const askedAt = clock.wall();
    const answer = await nats.request(subject, request, { timeout: answerTimeoutMs });
    const { nowMs, wallMs, slowdown } = answer.json<HostTime>();
    if (!Number.isFinite(nowMs + wallMs)) throw new Error(`host ${host} did not tell its time`);
    return { host, nowMs, slowdown, wallOffsetMs: wallMs - Math.min(Math.max(wallMs, askedAt), clock.wall()) };
  };
  return Promise.any(hosts.map(ask)).catch(() => ({ nowMs: clusterTimeOf(document, clock.wall()), wallOffsetMs: 0 }));
}

/**
 * Returns the time at which a host begins, and lets the others wait there while it creates its actors. Otherwise these
 * would run into timeouts while they catch up.
 */
export async function holdForStart(nats: NatsConnection, membership: Membership): Promise<ReachedTime> {
  const { cluster, host, document, clock } = membership;
  const peers = hostsWatchedBy(document, host);
  const time = await readReachedTime(nats, document, peers, clock);
  const report: PaceReport = { host, nowMs: time.nowMs, phase: 'starting' };
  for (const name of peers) nats.publish(noteSubject(cluster, name), JSON.stringify(report));
  await nats.flush().catch(() => {});
  return time;
}

/** Returns a pacer whose reports travel with a transport's messages. */
export function paceOverNats(
  nats: NatsConnection,
  transport: NatsTransport,
  engine: Engine,
  { cluster, host, clock }: Membership,
  hostClock: () => HostClock,
): HostPacer {
  const pacer = new HostPacer({
    host,
    clock,
    engine,
    send: (name, report) => transport.sendNote(noteSubject(cluster, name), JSON.stringify(report)),
    isGone: (name) => nats.request(hostAddress(cluster, name, 'clock')).then(() => false, hasNoResponder),
    setResting: (isResting) => {
      engine.time.alwaysRests = isResting;
      transport.lingers = isResting;
    },
    sent: () => transport.activity,
    hostClock,
  });
  transport.onNote = (text) => pacer.handleReport(JSON.parse(text));
  return pacer;
}

function noteSubject(cluster: string, host: string): string {
  return `${hostAddress(cluster, host, 'wire')}.${noteToken}`;
}
