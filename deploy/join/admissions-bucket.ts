/**
 * The admissions that three servers share, in a bucket that only they can reach. A change succeeds only against the
 * latest revision. Each server also has a copy on disk, which counts where the bucket is empty or older.
 */

import type { NatsConnection } from 'nats';
import { deepEqual } from '../../protocol/deep-equal.ts';
import type { Bucket } from '../nats/bucket-store.ts';
import { HostsError } from '../nats/hosts-error.ts';
import { jetStreamManager, type OpenBucket, openBucket } from '../nats/kv-bucket.ts';
import { retryWhileElecting } from '../nats/leader-election.ts';
import { type Admissions, type Decision, laterOf, withNextCount } from './admissions.ts';

const key = 'admissions';
const settings = { history: 1, max_bytes: 4 * 1024 * 1024, description: 'Who may connect to these servers' };
/** The largest value. It must fit into one message of NATS, also after all its tokens are marked as revoked. */
const bytesMax = 900_000;

/** The bucket, behind one connection. */
export class AdmissionsBucket {
  readonly #connection: NatsConnection;
  #bucket: Bucket | undefined;

  constructor(connection: NatsConnection) {
    this.#connection = connection;
  }

  /** Decides on the latest admissions, and stores the result. `own` is this server's copy. @throws HostsError */
  change<Result extends Decision>(own: Admissions, decide: (latest: Admissions) => Result): Promise<Result> {
    let tried: Result | undefined;
    const attempt = async (): Promise<Result> => {
      const bucket = await this.#open();
      const entry = await bucket.get(key);
      // NATS may have stored a write without confirming it.
      if (tried !== undefined && entry?.value === JSON.stringify(tried.admissions)) return tried;
      const stored = entry && (JSON.parse(entry.value) as Admissions);
      const latest = laterOf(stored ?? own, own);
      const result = withNextCount(latest, decide(latest), Date.now());
      if (deepEqual(result.admissions, stored)) return result;
      tried = result;
      const value = JSON.stringify(result.admissions);
      if (value.length > bytesMax && sizeOf(result.admissions) > sizeOf(latest))
        throw new HostsError(
          'had',
          'the cluster',
          'has too many machines for three servers',
          'revoke those that are gone',
        );
      const revision = await (entry ? bucket.replace(key, value, entry.revision) : bucket.create(key, value));
      return revision === undefined ? attempt() : result;
    };
    const attemptOnOpenBucket = () =>
      attempt().catch((error) => {
        // The store may have been rebuilt, without the bucket.
        this.#bucket = undefined;
        throw error;
      });
    return retryWhileElecting(this.#connection, 'changing the list of machines', attemptOnOpenBucket, { isOpen: true });
  }

  async #open(): Promise<Bucket> {
    if (this.#bucket !== undefined) return this.#bucket;
    const manager = await jetStreamManager(this.#connection);
    const options = { creates: true, replicates: false, settings };
    this.#bucket = ((await openBucket(manager, this.#connection, 'troupe-admissions', options)) as OpenBucket).bucket;
    return this.#bucket;
  }
}

/** Returns a size that no revocation raises. */
function sizeOf({ machines, tokens }: Admissions): number {
  return JSON.stringify(machines).length + tokens.length;
}
