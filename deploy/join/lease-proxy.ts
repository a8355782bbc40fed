/**
 * The service that writes the leases of hosts with only nodes. All leases are in one bucket, and NATS has no permission
 * for headers or sizes: whoever writes to it can clear it with a rollup, or fill it. So the server diverts their writes
 * to its own host, which passes on the value or the deletion alone, within a quota. The hosts notice nothing of it.
 */

import { headers, type Msg, type NatsConnection } from 'nats';
import { bucketName, leaseMaxAgeMs } from '../nats/cluster-buckets.ts';
import { hasNoResponder } from '../nats/nats-error.ts';

/** A diverted write has this subject, followed by its key: `HOST.PROCESS`. */
export const leaseProxySubject = 'troupe-join.lease';
/**
 * With three servers, their other writes have this prefix, and are passed on unchanged. After a reload, NATS 2.9 does not
 * tell a returning peer where the answers to another account go, so these answers must not cross a route.
 */
export const relaySubject = 'troupe-join.relay';
/** What a host may have in the bucket: enough for about 20 processes. */
const quotaBytes = 4096;
/** The most that JetStream adds to an entry. */
const overheadBytes = 80;
const timeoutMs = 5_000;
const operationHeader = 'KV-Operation';
const rollupHeader = 'Nats-Rollup';
/** JetStream's answer during an election. */
const noLeader = JSON.stringify({ error: { code: 503, err_code: 10008, description: 'the stream has no leader' } });

/** Counts the bytes of each host's entries until they expire. */
export class LeaseQuota {
  readonly #entries = new Map<string, readonly { key: string; bytes: number; atMs: number }[]>();

  /**
   * Counts a write in place of the last one of its key. Returns false, and counts nothing, if it does not fit. A host can
   * write through each of the `servers`, so they divide its quota.
   */
  reserve(host: string, key: string, bytes: number, atMs: number, servers = 1): boolean {
    const others = this.#entries.get(host)?.filter((one) => one.key !== key && atMs - one.atMs < leaseMaxAgeMs) ?? [];
    if (others.reduce((sum, one) => sum + one.bytes, bytes) > quotaBytes / servers) return false;
    this.#entries.set(host, [...others, { key, bytes, atMs }]);
    return true;
  }
}

/** Serves the diverted writes until the connection closes. Only that host's account can reach a host's subjects. */
export function proxyLeases(
  connection: NatsConnection,
  cluster: string,
  countServers: () => number,
  report: (error: unknown) => void,
): void {
  const quota = new LeaseQuota();
  const write = async (message: Msg): Promise<Uint8Array | string> => {
    const key = message.subject.slice(leaseProxySubject.length + 1);
    const [host = '', id = ''] = key.split('.');
    const subject = `$KV.${bucketName(cluster, 'leases')}.${key}`;
    if (message.headers?.has(rollupHeader) || !/^[\w-]{1,64}$/.test(id))
      return refusal('a host may change only its own lease');
    const bytes = Buffer.byteLength(subject) + message.data.length + overheadBytes;
    if (!quota.reserve(host, key, bytes, performance.now(), countServers()))
      return refusal(`host ${host} has used up its space for leases, which expire after ${leaseMaxAgeMs / 1000} s`);
    const deletion = message.headers?.has(operationHeader) ? headers() : undefined;
    deletion?.set(operationHeader, 'DEL');
    const options = { timeout: timeoutMs, ...(deletion && { headers: deletion }) };
    return (await connection.request(subject, message.data, options)).data;
  };
  const relay = async ({ subject, data, headers }: Msg) =>
    (
      await connection.request(subject.slice(relaySubject.length + 1), data, {
        timeout: timeoutMs,
        ...(headers && { headers }),
      })
    ).data;
  serve(connection, `${leaseProxySubject}.*.*`, write, report);
  serve(connection, `${relaySubject}.>`, relay, report);
}

function serve(
  connection: NatsConnection,
  subject: string,
  write: (message: Msg) => Promise<Uint8Array | string>,
  report: (error: unknown) => void,
): void {
  const explain = (error: Error) => (hasNoResponder(error) ? noLeader : Promise.reject(error));
  const handle = async (message: Msg) => message.respond(await write(message).catch(explain));
  // If JetStream does not answer, the host gets no answer either, and retries.
  connection.subscribe(subject, { callback: (error, message) => void (error ?? handle(message).catch(report)) });
}

/** Returns JetStream's answer to a bad request. */
function refusal(description: string): string {
  return JSON.stringify({ error: { code: 400, err_code: 10003, description } });
}
