/** What the streams of a served NATS need when its servers change: to be copied, and to get their replicas. */

import { createInbox, type NatsConnection } from 'nats';
import { addReplicas, jetStreamManager, undefinedIfNotFound } from '../nats/kv-bucket.ts';

const timeoutMs = 5_000;
/** NATS checks all of a stream before it answers the last part of a backup. */
const restoreTimeoutMs = 120_000;

/** Adds the missing replicas to all streams of an account. */
export async function replicateStreams(connection: NatsConnection): Promise<void> {
  const manager = await jetStreamManager(connection);
  // A list with the streams' states would hold up JetStream while one of them has no leader.
  for await (const name of manager.streams.names()) await addReplicas(manager, await manager.streams.info(name));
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
