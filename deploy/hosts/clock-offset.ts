/** The offset between the clocks of two machines, measured over NATS as NTP does. */

import type { NatsConnection } from 'nats';
import { type Clock, systemClock } from '../../engine/event-loop/clock.ts';

/** The offset of another clock from this machine's own. */
export interface ClockOffset {
  /** ms by which the other clock is ahead. */
  readonly offsetMs: number;
  /** The true offset differs from `offsetMs` by no more than this, in ms. */
  readonly uncertaintyMs: number;
  /** The round trip of the best measurement, in ms. */
  readonly roundTripMs: number;
}

/** The other side's clock when the request arrived, and when the answer left (ms since the Unix epoch). */
export interface ClockAnswer {
  readonly receivedAt: number;
  readonly sentAt: number;
}

/**
 * The offset in ms above which a host warns. etcd warns of more than 1 s between its members (rafthttp's probing of
 * peers); this is half of that. Kubernetes's leader election tolerates an offset, only not clocks of different speed.
 * But one machine reads the timestamps of another: the validity of tokens and certificates, ages, the order of events.
 */
export const clockOffsetMaxMs = 500;

/** The resolution of both clocks: whole ms. */
const resolutionMs = 1;
/** How many requests are sent. The one with the fastest answer counts, since every delay makes the result worse. */
const requestCount = 5;
const answerTimeoutMs = 2_000;

/** The four timestamps of one exchange (own clock, the other's twice, own clock), the last as the time that passed. */
export interface ClockExchange extends ClockAnswer {
  readonly askedAt: number;
  /** ms from the request to the answer, by a monotonic clock. */
  readonly tookMs: number;
}

/** Returns the offset that an exchange shows (RFC 5905, §8), on the assumption that both ways take equally long. */
export function offsetOf({ askedAt, tookMs, receivedAt, sentAt }: ClockExchange): ClockOffset {
  const roundTripMs = Math.max(0, tookMs - (sentAt - receivedAt));
  const offsetMs = (receivedAt - askedAt + (sentAt - (askedAt + tookMs))) / 2;
  return { offsetMs, uncertaintyMs: roundTripMs / 2 + resolutionMs, roundTripMs };
}

/** Measures the offset of another clock; undefined where nothing answers. */
export async function measureClock(
  connection: NatsConnection,
  subject: string,
  clock = systemClock,
): Promise<ClockOffset | undefined> {
  let best: ClockOffset | undefined;
  for (let i = 0; i < requestCount; i++) {
    const offset = await exchange(connection, subject, clock);
    if (offset === undefined) return best;
    if (best === undefined || offset.uncertaintyMs < best.uncertaintyMs) best = offset;
  }
  return best;
}

async function exchange(connection: NatsConnection, subject: string, clock: Clock): Promise<ClockOffset | undefined> {
  try {
    const askedAt = clock.wall();
    const startedAt = clock.now();
    const answer = (await connection.request(subject, '', { timeout: answerTimeoutMs })).json<ClockAnswer>();
    if (!Number.isFinite(answer.receivedAt) || !Number.isFinite(answer.sentAt)) return undefined;
    return offsetOf({ ...answer, askedAt, tookMs: clock.now() - startedAt });
  } catch {
    return undefined;
  }
}

/** Formats an offset for people: `+0.3±1.2ms`. */
export function describeOffset({ offsetMs, uncertaintyMs }: Pick<ClockOffset, 'offsetMs' | 'uncertaintyMs'>): string {
  const sign = offsetMs < 0 ? '-' : '+';
  return `${sign}${inMs(Math.abs(offsetMs))}±${inMs(uncertaintyMs)}ms`;
}

function inMs(ms: number): string {
  return ms < 100 ? ms.toFixed(1) : String(Math.round(ms));
}
