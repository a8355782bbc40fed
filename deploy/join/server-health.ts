/**
 * Finds out whether a served NATS has stopped storing. After one failed write, as on a full disk, NATS closes the stream
 * or disables JetStream until its next start, and 2.9.10 hangs while it calls itself healthy.
 */

import { randomBytes } from 'node:crypto';
import { rm, statfs, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { errors, type NatsConnection } from 'nats';
import { isFullDiskError } from '../../engine/disk/file-operations.ts';

/** The server's `/healthz` and `/jsz`, for a user of the system account. */
export const healthSubjects = ['$SYS.REQ.SERVER.PING.HEALTHZ', '$SYS.REQ.SERVER.PING.JSZ'] as const;
/** So a server counts as hung after about as long as a lease is valid. In ms. */
const timeoutMs = 5_000;
/** A restart needs this much free space. */
const probeBytes = 1024 * 1024;

/** Returns what is wrong with a server; undefined if it is healthy. @throws if that cannot be told now */
export async function findServerProblem(connection: NatsConnection): Promise<string | undefined> {
  const [health, streams] = healthSubjects;
  const askedAt = performance.now();
  const ask = (subject: string, options: object) =>
    connection.request(subject, JSON.stringify(options), { timeout: timeoutMs });
  try {
    // The state of the streams does not come if one of them hangs.
    const [answer] = await Promise.all([
      ask(health, { details: true }),
      ask(streams, { accounts: true, streams: true }),
    ]);
    // NATS 2.9 has no details, and names only the first problem.
    const { data } = answer.json<{ data: { error?: string; errors?: { error: string }[] } }>();
    return data.error ?? data.errors?.map(({ error }) => error).join('; ');
  } catch (error) {
    // A timer that is late shows that this process has stalled, and the answer may be waiting in its socket.
    if (!(error instanceof errors.TimeoutError) || performance.now() - askedAt > 1.2 * timeoutMs) throw error;
    return 'JetStream does not answer';
  }
}

/** Returns whether a folder has no space left. It writes to it only if the file system says so. */
export async function isDiskFull(folder: string): Promise<boolean> {
  const space = await statfs(folder).catch(() => undefined);
  return (
    space !== undefined && space.bavail * space.bsize < probeBytes && (await findDiskProblem(folder)) !== undefined
  );
}

/** Returns why a folder cannot be written; undefined if it can. */
export async function findDiskProblem(folder: string): Promise<string | undefined> {
  const path = join(folder, 'probe.new');
  try {
    // Random bytes take their space also on a file system that compresses.
    await writeFile(path, randomBytes(probeBytes), { flush: true });
    return undefined;
  } catch (error) {
    return isFullDiskError(error as Error)
      ? `the disk of ${folder} is full; free up some space`
      : (error as Error).message;
  } finally {
    await rm(path, { force: true }).catch(() => {});
  }
}
