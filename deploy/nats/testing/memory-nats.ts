/** JetStream's buckets in memory and in virtual time, behind links that can be slow, lossy or cut. */

import { JetStreamApiError } from '@nats-io/jetstream';
import { errors, type ServerInfo } from 'nats';
import type { Clock } from '../../../engine/event-loop/clock.ts';
import { type Random, seedOf, splitRandom } from '../../../engine/hash/random.ts';
import { VirtualTime } from '../../../engine/testing/virtual-time.ts';
import type { Bucket, BucketEntry, BucketStore, ClusterBuckets, OpenOptions } from '../bucket-store.ts';
import { bucketName, clusterNotFound, leaseMaxAgeMs } from '../cluster-buckets.ts';
import { retryWhileElecting } from '../leader-election.ts';

/** What a bucket holds. */
interface Stream {
  readonly createdAt: number;
  readonly maxAgeMs: number;
  lastRevision: number;
  readonly entries: Map<string, BucketEntry>;
}

/** All that the servers have stored, by the names of the buckets. */
export type Streams = Map<string, Stream>;

/** A request, as a link sees it. */
export interface StoreRequest {
  readonly verb: keyof Bucket | 'open' | 'remove';
  readonly bucket: string;
}

/** What happens to one request. By default it is answered after the link's latency. */
export interface RequestFate {
  readonly requestDelayMs?: number;
  readonly replyDelayMs?: number;
  readonly lose?: 'request' | 'reply';
  /** The request is refused with this error. */
  readonly error?: Error;
  /** A read is answered from this old copy, as by a server that was just cut off. */
  readonly readFrom?: Streams;
}

const defaultTimeoutMs = 5_000;

/** The NATS servers of a test. */
export class MemoryNats {
  readonly time = new VirtualTime();
  readonly random: Random;
  /** Whether there are several servers, so that clients wait for elections. */
  isClustered = false;
  /** Replace it to lose the store, or to restore a backup. */
  streams: Streams = new Map();

  constructor(seed = 1) {
    this.random = splitRandom(seedOf(seed), 0, 0, 0);
  }

  /** Connects a process. */
  connect(clock: Clock = this.time): MemoryStore {
    return new MemoryStore(this, clock);
  }

  /** Returns a copy of all that is stored. */
  backup(): Streams {
    return structuredClone(this.streams);
  }
}

/** The link of one process to the servers. */
export class MemoryStore implements BucketStore {
  readonly connection: BucketStore['connection'];
  readonly clock: Clock;
  /** Decides what happens to each request when it is sent. */
  fate: (request: StoreRequest) => RequestFate | undefined = () => undefined;
  /** The calls that have no effect here, in order. */
  readonly calls: ('reconnect' | 'addMissingReplicas' | 'restoreKeys')[] = [];
  readonly #nats: MemoryNats;

  constructor(nats: MemoryNats, clock: Clock) {
    this.#nats = nats;
    this.clock = clock;
    this.connection = {
      info: { ...(nats.isClustered && { cluster: 'test' }) } as ServerInfo,
      getServer: () => 'memory',
    };
  }

  changeServer(): void {
    this.calls.push('reconnect');
  }

  random(): number {
    return this.#nats.random.next();
  }

  open(cluster: string, options: OpenOptions): Promise<ClusterBuckets> {
    const placement = bucketName(cluster, 'placement');
    const leases = bucketName(cluster, 'leases');
    const open = async () => {
      const found = await this.#openStream(placement, options.isFounding, Number.POSITIVE_INFINITY);
      if (found === undefined) throw clusterNotFound(this.connection, cluster);
      const { maxAgeMs, createdAt } = (await this.#openStream(
        leases,
        true,
        options.leaseMaxAgeMs ?? leaseMaxAgeMs,
      )) as Stream;
      const buckets = { placement: this.#bucket(placement), leases: this.#bucket(leases) };
      return { store: this, cluster, ...buckets, leaseMaxAgeMs: maxAgeMs, leasesSince: createdAt, replicas: 1 };
    };
    return retryWhileElecting(this.connection, `opening the buckets of cluster ${cluster}`, open, {
      clock: this.clock,
    });
  }

  async addMissingReplicas(): Promise<void> {
    this.calls.push('addMissingReplicas');
  }

  async restoreKeys(): Promise<void> {
    this.calls.push('restoreKeys');
  }

  async remove(cluster: string): Promise<void> {
    for (const bucket of [bucketName(cluster, 'leases'), bucketName(cluster, 'placement')])
      await this.#send({ verb: 'remove', bucket }, (streams) => streams.delete(bucket));
  }

  #openStream(bucket: string, creates: boolean, maxAgeMs: number): Promise<Stream | undefined> {
    return this.#send({ verb: 'open', bucket }, (streams) => {
      if (creates && !streams.has(bucket))
        streams.set(bucket, { createdAt: this.#nats.time.wall(), maxAgeMs, lastRevision: 0, entries: new Map() });
      return streams.get(bucket);
    });
  }

  #bucket(bucket: string): Bucket {
    const { time } = this.#nats;
    const request = <Result>(verb: keyof Bucket, act: (stream: Stream) => Result, timeoutMs?: number) =>
      this.#send({ verb, bucket }, (streams) => act(streams.get(bucket) ?? missingStream(verb)), timeoutMs);
    const read = ({ entries, maxAgeMs }: Stream, key: string) => {
      const entry = entries.get(key);
      return entry !== undefined && time.wall() - entry.writtenAt < maxAgeMs ? entry : undefined;
    };
    const write = (stream: Stream, key: string, value: string) => {
      stream.entries.set(key, { value, revision: ++stream.lastRevision, writtenAt: time.wall() });
      return stream.lastRevision;
    };
    return {
      get: (key) => request('get', (stream) => read(stream, key)),
      put: (key, value, timeoutMs) => request('put', (stream) => write(stream, key, value), timeoutMs),
      create: (key, value) =>
        request('create', (stream) => (read(stream, key) ? undefined : write(stream, key, value))),
      replace: (key, value, revision) =>
        request('replace', (stream) => {
          const isLatest = read(stream, key)?.revision === revision && stream.lastRevision === revision;
          return isLatest ? write(stream, key, value) : undefined;
        }),
      delete: (key) =>
        request('delete', (stream) => {
          stream.lastRevision++;
          stream.entries.delete(key);
        }),
    };
  }

  /** Carries a request to the server and the reply back. The process gets it, or the timeout, by its own clock. */
  #send<Result>(
    request: StoreRequest,
    act: (streams: Streams) => Result,
    timeoutMs = defaultTimeoutMs,
  ): Promise<Result> {
    const fate = this.fate(request) ?? {};
    const { requestDelayMs = 5 * this.random(), replyDelayMs = 5 * this.random(), lose, error, readFrom } = fate;
    return new Promise((resolve, reject) => {
      const cancel = this.clock.wait(timeoutMs, () => reject(new errors.TimeoutError()));
      const reply = (settle: () => void) => {
        if (lose === 'reply') return;
        this.clock.wait(replyDelayMs, () => {
          cancel();
          settle();
        });
      };
      if (lose === 'request') return;
      this.#nats.time.wait(requestDelayMs, () => {
        try {
          if (error !== undefined) throw error;
          const result = act(request.verb === 'get' && readFrom ? readFrom : this.#nats.streams);
          reply(() => resolve(result));
        } catch (failure) {
          reply(() => reject(failure));
        }
      });
    });
  }
}

/** Returns the error for a request that no server listens to: its bucket is gone, or has no leader. */
export function noResponderError(): Error {
  return Object.assign(new Error('jetstream is not enabled'), { name: 'JetStreamNotEnabled' });
}

/** @throws what the client throws for a bucket that does not exist */
function missingStream(verb: keyof Bucket): never {
  // A failed `create` reads the key, to see whether it was deleted.
  if (verb !== 'get' && verb !== 'create') throw noResponderError();
  throw new JetStreamApiError({ code: 404, err_code: 10059, description: 'stream not found' });
}
