/** The JetStream stream that stores the recordings of hosts until a session reads them. */

import { JetStreamApiError, RetentionPolicy, StorageType, type StreamInfo } from '@nats-io/jetstream';
import type { NatsConnection } from 'nats';
import { TraceError } from '../../trace/format/trace-error.ts';
import { blockPattern, retryForMs } from '../../trace/hosts/recording-protocol.ts';
import { escapeKey } from '../nats/cluster-buckets.ts';
import { HostsError } from '../nats/hosts-error.ts';
import { addReplicas, jetStreamManager, undefinedIfNotFound, withReplication } from '../nats/kv-bucket.ts';
import { repeatWhileElecting } from '../nats/leader-election.ts';
import { explainNatsError, serverOf } from '../nats/nats-error.ts';

/** The limits of the stream; the oldest records are discarded first. */
export interface StreamLimits {
  readonly bytesMax: number;
  /** In ms. */
  readonly ageMaxMs: number;
}

/** Enough for an hour of a busy cluster; discarded after a day. */
export const defaultStreamLimits: StreamLimits = { bytesMax: 1024 * 1024 * 1024, ageMaxMs: 24 * 3_600_000 };

/** JetStream's error codes for a lack of space. With 10005, none of several servers has enough. */
const noRoom = [10002, 10005, 10023, 10028, 10047, 10122];

/** Returns the name of a cluster's stream. */
export function traceStreamName(cluster: string): string {
  return `troupe-${escapeKey(cluster)}-trace`;
}

/**
 * Creates the stream, or changes the limits of an existing one. Without `limits`, an existing one keeps its own.
 * Returns the stream's state.
 *
 * @throws TraceError
 */
export async function openTraceStream(
  connection: NatsConnection,
  cluster: string,
  limits?: StreamLimits,
): Promise<StreamInfo> {
  const name = traceStreamName(cluster);
  const { bytesMax, ageMaxMs } = limits ?? defaultStreamLimits;
  const open = async () => {
    const manager = await jetStreamManager(connection);
    const { streams } = manager;
    const existing = await streams.info(name).catch(undefinedIfNotFound);
    if (existing !== undefined && limits === undefined) return existing;
    if (existing?.config.max_bytes === bytesMax && existing.config.max_age === ageMaxMs * 1e6)
      return addReplicas(manager, existing);
    const save = async (duplicatesMs: number) => {
      const settings = { max_bytes: bytesMax, max_age: ageMaxMs * 1e6, duplicate_window: duplicatesMs * 1e6 };
      if (existing !== undefined)
        return addReplicas(manager, await streams.update(name, { ...existing.config, ...settings }));
      const config = {
        name,
        description: `Troupe's cluster ${cluster}: what its hosts record`,
        subjects: [blockPattern(cluster)],
        storage: StorageType.File,
        retention: RetentionPolicy.Limits,
        ...settings,
      };
      return withReplication((replicas) => streams.add({ ...config, num_replicas: replicas }));
    };
    // A server may allow only a shorter window for duplicates. With 0 it chooses one.
    return await save(Math.min(retryForMs, ageMaxMs)).catch((error: Error) =>
      error.message.includes('duplicates window') ? save(0) : Promise.reject(error),
    );
  };
  return repeatWhileElecting(connection, open).catch((error) =>
    Promise.reject(explainNoRoom(error, connection, bytesMax) ?? explainStreamError(error, connection)),
  );
}

/** JetStream reserves all of a stream's limit on its disk. */
function explainNoRoom(error: unknown, connection: NatsConnection, bytesMax: number): TraceError | undefined {
  if (!(error instanceof JetStreamApiError) || !noRoom.includes(error.code)) return undefined;
  const megabytes = Math.ceil(bytesMax / 2 ** 20);
  const fix = `lower the limit: troupe trace record --max-bytes ${Math.ceil(megabytes / 20)}MB; or give JetStream more storage`;
  return new TraceError(serverOf(connection), `has no room to buffer ${megabytes}MB of a recording`, fix);
}

/** Returns an error that explains JetStream's refusal, and how to fix it. */
export function explainStreamError(error: unknown, connection: NatsConnection): unknown {
  const explained = explainNatsError(error, connection, 'creating the stream for recordings');
  if (explained instanceof HostsError) return new TraceError(explained.subject, explained.what, explained.fix);
  const { message } = error as Error;
  const what = `cannot store a recording: ${message}`;
  return new TraceError(serverOf(connection), what, "check its log, and the user's permissions");
}
