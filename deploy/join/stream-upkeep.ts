/** What the streams of a served NATS need when its servers change: to be copied, and to get their replicas. */

import { createInbox, type NatsConnection } from 'nats';
import { addReplicas, jetStreamManager, undefinedIfNotFound } from '../nats/kv-bucket.ts';
import type { MemberServer } from './admissions.ts';
import { natsNameOf, serversWanted } from './member-servers.ts';

/** The subject on which the system account removes a server from JetStream. */
export const removePeerSubject = '$JS.API.SERVER.REMOVE';
const timeoutMs = 5_000;
/** NATS checks all of a stream before it answers the last part of a backup. */
const restoreTimeoutMs = 120_000;

/** JetStream's own group of servers, as its leader sees it. */
interface MetaGroup {
  readonly leader?: string;
  readonly replicas?: readonly { readonly name: string; readonly peer: string; readonly current: boolean }[];
}

/**
 * Removes the servers from JetStream that have been replaced, whose replicas NATS then moves. Only JetStream's leader does
 * so. Returns whether this server is the leader of exactly the listed servers.
 */
export async function removeReplacedServers(
  system: NatsConnection,
  servers: readonly MemberServer[],
): Promise<boolean> {
  const { server_id: id, server_name: name } = system.info ?? {};
  const { data } = await call<{ data: { meta_cluster?: MetaGroup } }>(system, `$SYS.REQ.SERVER.${id}.JSZ`, {});
  const { leader, replicas = [] } = data.meta_cluster ?? {};
  const listed = servers.map(natsNameOf);
  const followers = replicas.filter((one) => one.current && listed.includes(one.name));
  if (leader !== name || followers.length < serversWanted - 1) return false;
  const replaced = replicas.find((one) => !followers.includes(one));
  if (replaced !== undefined) await call(system, removePeerSubject, { peer_id: replaced.peer });
  return replaced === undefined;
}

/** Adds the missing replicas to all streams of an account. */
export async function replicateStreams(connection: NatsConnection): Promise<void> {
  const manager = await jetStreamManager(connection);
  for await (const info of manager.streams.list()) await addReplicas(manager, info);
}

/** Copies a stream, if it exists, to other servers with NATS's backup and restore. */
export async function copyStream(name: string, from: NatsConnection, to: NatsConnection): Promise<void> {
  const info = await (await jetStreamManager(from)).streams.info(name).catch(undefinedIfNotFound);
  if (info === undefined) return;
  // An earlier attempt may have left a copy.
  await (await jetStreamManager(to)).streams.delete(name).catch(undefinedIfNotFound);
  const { config, state } = info;
  const target = await call<{ deliver_subject: string }>(to, `$JS.API.STREAM.RESTORE.${name}`, { config, state });
  const inbox = createInbox();
  const parts = from.subscribe(inbox);
  const silence = setTimeout(() => parts.unsubscribe(), restoreTimeoutMs).unref();
  try {
    await call(from, `$JS.API.STREAM.SNAPSHOT.${name}`, { deliver_subject: inbox, no_consumers: true });
    for await (const part of parts) {
      silence.refresh();
      // An empty part is the end, for both sides.
      if (part.data.length === 0) return await call(to, target.deliver_subject, undefined, restoreTimeoutMs);
      await to.request(target.deliver_subject, part.data, { timeout: timeoutMs });
      part.respond();
    }
    throw new Error(`the backup of ${name} has stopped`);
  } finally {
    clearTimeout(silence);
  }
}

async function call<Answer>(
  nats: NatsConnection,
  subject: string,
  body?: object,
  timeout = timeoutMs,
): Promise<Answer> {
  const message = await nats.request(subject, JSON.stringify(body), { timeout });
  const answer = message.json<Answer & { error?: { description: string } }>();
  if (answer.error !== undefined) throw new Error(answer.error.description);
  return answer;
}
