/** Opens a JetStream bucket, or creates it with as many replicas as there are servers for. */

import {
  JetStreamApiError,
  type JetStreamClient,
  type JetStreamManager,
  jetstream,
  jetstreamManager,
  StorageType,
  type StreamInfo,
} from '@nats-io/jetstream';
import { type KV, Kvm } from '@nats-io/kv';
import type { NatsConnection } from 'nats';
import { sleep, systemClock } from '../../engine/event-loop/clock.ts';
import { apiPrefixOf, domainOptions, jetStreamConnectionOf } from '../../engine/nats/jetstream-domain.ts';
import type { Bucket } from './bucket-store.ts';

/** Timeout for an answer of NATS, in ms. */
const timeoutMs = 5_000;
/** The number of replicas, where there are enough servers. */
const replicasWanted = 3;
/** JetStream's error code for "no suitable peers". */
const tooFewPeers = 10005;
/** A single server's code for "replicas > 1 not supported". */
const notClustered = 10074;
/** The code for an account that may not have replicas. */
const noReplicasAllowed = 10120;
/** The codes for a lack of room in files. */
const noFileSpaceCodes = [10002, 10023, 10047];
const notFound = 10059;
/** The codes for a write that was based on an old revision. */
const wrongRevisionCodes = [10071, 10164];
/** How often servers are asked that may have started only just now. */
const attemptsMax = 4;
/** Delay between two attempts, in ms. */
export const retryDelayMs = 1_000;

/** An open bucket. */
export interface OpenBucket {
  readonly bucket: Bucket;
  readonly info: StreamInfo;
}

/** The settings of a new bucket. */
export type BucketSettings = NonNullable<Parameters<Kvm['create']>[1]>;

/**
 * Opens a bucket. Where there is none, creates it if `creates` is set, and returns undefined otherwise. With
 * `replicates`, the bucket gets as many replicas as there are servers for.
 *
 * @throws JetStreamApiError, and errors of the connection
 */
export async function openBucket(
  manager: JetStreamManager,
  connection: NatsConnection,
  bucket: string,
  { creates, replicates, settings }: { creates: boolean; replicates: boolean; settings: BucketSettings },
): Promise<OpenBucket | undefined> {
  const kvm = new Kvm(jetStreamClient(connection));
  const find = () => manager.streams.info(`KV_${bucket}`).catch(undefinedIfNotFound);
  let info = await find();
  if (info === undefined) {
    if (!creates) return undefined;
    await createBucket(manager, kvm, bucket, settings);
    info = await find();
  }
  if (info === undefined) throw new Error(`the bucket ${bucket} was deleted right after it was created`);
  if (replicates) info = await addReplicas(manager, info);
  // Opened without `allow_direct`, so that reads go to the leader.
  return { bucket: toBucket(connection, bucket, await kvm.open(bucket, { timeout: timeoutMs })), info };
}

/** Creates a bucket with as many replicas as there are servers for. */
async function createBucket(
  manager: JetStreamManager,
  kvm: Kvm,
  bucket: string,
  settings: BucketSettings,
): Promise<void> {
  const create = (storage: StorageType) =>
    withReplication((replicas) =>
      kvm.create(bucket, { ...settings, storage, allow_direct: false, replicas, timeout: timeoutMs }),
    );
  try {
    await create(StorageType.File);
  } catch (error) {
    const isFull = error instanceof JetStreamApiError && noFileSpaceCodes.includes(error.code);
    if (!isFull || !(await hasMemoryOnly(manager))) throw error;
    await create(StorageType.Memory);
  }
}

/** Returns whether the account may keep streams in memory, and none in files. */
async function hasMemoryOnly(manager: JetStreamManager): Promise<boolean> {
  const { limits } = await manager.getAccountInfo();
  return limits.max_storage === 0 && limits.max_memory !== 0;
}

/**
 * Creates something with three replicas, or with one where there are not enough servers. Servers that have just started
 * may not know of each other yet, so the attempt with three is repeated a few times.
 */
export async function withReplication<Created>(create: (replicas: number) => Promise<Created>): Promise<Created> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await create(replicasWanted);
    } catch (error) {
      const codes = [tooFewPeers, notClustered, noReplicasAllowed];
      if (!(error instanceof JetStreamApiError) || !codes.includes(error.code)) throw error;
      if (error.code !== tooFewPeers || attempt === attemptsMax) return await create(1);
      await sleep(systemClock, retryDelayMs);
    }
  }
}

/** Adds the missing replicas to a bucket that was created while servers were missing, once they are there. */
export async function addReplicas(manager: JetStreamManager, info: StreamInfo): Promise<StreamInfo> {
  const { name, num_replicas } = info.config;
  // A single server may accept the change all the same, and then not open the stream again.
  const isClustered = info.cluster?.name !== undefined;
  if (num_replicas >= replicasWanted || !isClustered) return info;
  try {
    return await manager.streams.update(name, { num_replicas: replicasWanted });
  } catch {
    // There are still too few servers.
    return info;
  }
}

function toBucket(connection: NatsConnection, name: string, kv: KV): Bucket {
  return {
    async get(key) {
      const entry = await kv.get(key);
      if (entry?.operation !== 'PUT') return undefined;
      return { value: entry.string(), revision: entry.revision, writtenAt: entry.created.getTime() };
    },
    put: (key, value, timeout) => kv.put(key, value, { timeout }),
    create: (key, value) => kv.create(key, value).catch(undefinedIfOutdated),
    // This is not `KV.update`, which expects a revision of the key. Clusters of NATS up to 2.9.20 check that before they
    // replicate, so that several writes at once all succeed. They check the revision of the whole stream when they
    // apply a write, so only one succeeds.
    replace(key, value, revision) {
      const inDomain = domainOptions(connection).domain === undefined ? '' : `${apiPrefixOf(connection)}.`;
      const expect = { lastSubjectSequence: revision, lastSequence: revision };
      const written = jetStreamClient(connection).publish(`${inDomain}$KV.${name}.${key}`, value, { expect });
      return written.then(({ seq }) => seq, undefinedIfOutdated);
    },
    delete: (key) => kv.delete(key),
  };
}

/** Returns undefined for the error that somebody else has written first. @throws any other error */
function undefinedIfOutdated(error: unknown): undefined {
  if (error instanceof JetStreamApiError && wrongRevisionCodes.includes(error.code)) return undefined;
  throw error;
}

/** Returns the manager of JetStream's streams, in the domain of the connection. @throws Error where there is no JetStream */
export function jetStreamManager(connection: NatsConnection, { checkAPI = true } = {}): Promise<JetStreamManager> {
  return jetstreamManager(jetStreamConnectionOf(connection), {
    ...domainOptions(connection),
    timeout: timeoutMs,
    checkAPI,
  });
}

/** Returns a client of JetStream, in the domain of the connection. */
export function jetStreamClient(connection: NatsConnection, timeout = timeoutMs): JetStreamClient {
  return jetstream(jetStreamConnectionOf(connection), { ...domainOptions(connection), timeout });
}

/** Returns undefined for the error "not found". @throws any other error */
export function undefinedIfNotFound(error: unknown): undefined {
  if (error instanceof JetStreamApiError && error.code === notFound) return undefined;
  throw error;
}
