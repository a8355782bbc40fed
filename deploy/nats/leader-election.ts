/**
 * Requests that outlast an election. When a NATS server starts or dies, JetStream elects new leaders: one for all
 * streams, and one for each. Until then it does not answer, or says that nobody is there.
 */

import { JetStreamApiError } from '@nats-io/jetstream';
import { type Clock, sleep, systemClock } from '../../engine/event-loop/clock.ts';
import type { ServerConnection } from './bucket-store.ts';
import { retryDelayMs } from './kv-bucket.ts';
import { explainNatsError, hasNoResponder } from './nats-error.ts';

/** JetStream's error code for a missing leader. */
const jetStreamUnavailable = 10008;
/**
 * Longest time for an election, in ms, if a majority runs: up to nine seconds until a server is a candidate, then the
 * vote. Servers that start need time to find each other before.
 */
const electionMaxMs = 20_000;
/** The same where nobody answers for JetStream at all, which is usually not enabled then. */
const startMaxMs = 5_000;

/**
 * The name of the server that `troupe up --serve-nats` starts, also in its certificate. It reloads its configuration for
 * each machine that joins, and JetStream misses requests for that moment, as during an election.
 */
export const serverName = 'troupe-nats';

/** The options of a request. */
export interface RetryOptions {
  /** Whether it changes something. It is not repeated then where NATS may have done it. */
  readonly isWrite?: boolean;
  /** Whether the bucket was there before. */
  readonly isOpen?: boolean;
  readonly clock?: Clock;
}

/**
 * Sends a request to JetStream, and repeats it while servers of a cluster may be electing a leader.
 *
 * @throws HostsError
 */
export async function retryWhileElecting<Result>(
  connection: ServerConnection,
  activity: string,
  request: () => Promise<Result>,
  options: RetryOptions = {},
): Promise<Result> {
  try {
    return await repeatWhileElecting(connection, request, options);
  } catch (error) {
    throw explainNatsError(error, connection, activity, options);
  }
}

/** Does the same for a caller that explains the errors of NATS itself. */
export async function repeatWhileElecting<Result>(
  connection: ServerConnection,
  request: () => Promise<Result>,
  { isWrite = false, isOpen = false, clock = systemClock }: RetryOptions = {},
): Promise<Result> {
  const startedAt = clock.now();
  // Nothing is known of the server while the connection moves to another.
  let { info } = connection;
  for (;;) {
    try {
      return await request();
    } catch (error) {
      const mayPass = isElecting(error) || (!isWrite && error instanceof Error && error.name === 'TimeoutError');
      info = connection.info ?? info;
      const mayPause = info?.cluster !== undefined || info?.server_name === serverName;
      const maxMs = hasNoResponder(error) && !isOpen ? startMaxMs : electionMaxMs;
      if (!mayPause || !mayPass || clock.now() - startedAt > maxMs) throw error;
      await sleep(clock, retryDelayMs);
    }
  }
}

function isElecting(error: unknown): boolean {
  if (error instanceof JetStreamApiError) return error.code === jetStreamUnavailable;
  return hasNoResponder(error);
}
