/** Many watches of one resource that all get every event: how many events reach them, and whether any is lost. */

import type { ClientHttp2Session } from 'node:http2';
import type { Client } from './client.ts';
import { openSession } from './http2-client.ts';
import type { ServerAccess } from './live-server.ts';

/** Watches on one connection; the server's limit. */
const watchesPerConnection = 100;
const collection = '/api/v1/namespaces/default/configmaps';
const newline = 10;

/** The result of the measurement. */
export interface WatchResult {
  /** Events per second that reached all watches together. */
  readonly eventsPerSecond: number;
  /** Events that did not reach one of the watches. */
  readonly lost: number;
  /** Seconds from the last write until the last event has arrived. */
  readonly lagSeconds: number;
}

/** Opens watches, writes objects at a constant rate for a while, and counts the events of each watch. */
export async function watchMany(
  access: ServerAccess,
  client: Client,
  { watches, perSecond, seconds }: { watches: number; perSecond: number; seconds: number },
): Promise<WatchResult> {
  const connections = Math.ceil(watches / watchesPerConnection);
  const sessions = await Promise.all(Array.from({ length: connections }, () => openSession(access)));
  const received = new Array<number>(watches).fill(0);
  let lastAt = 0;
  const countEvents = (watch: number, chunk: Buffer) => {
    for (let at = chunk.indexOf(newline); at >= 0; at = chunk.indexOf(newline, at + 1))
      received[watch] = received[watch]! + 1;
    lastAt = performance.now();
  };
  await Promise.all(
    received.map((_, watch) => watchOne(sessions[Math.floor(watch / watchesPerConnection)]!, watch, countEvents)),
  );
  const startedAt = performance.now();
  const written = await writeSteadily(client, perSecond, seconds);
  const writtenAt = performance.now();
  await waitUntil(
    () => received.every((count) => count >= written) || performance.now() - Math.max(lastAt, writtenAt) > 5_000,
  );
  for (const session of sessions) session.destroy();
  const total = received.reduce((sum, count) => sum + count, 0);
  return {
    eventsPerSecond: (total * 1000) / (lastAt - startedAt),
    lost: written * watches - total,
    lagSeconds: Math.max(0, lastAt - writtenAt) / 1000,
  };
}

function watchOne(session: ClientHttp2Session, watch: number, onData: (watch: number, piece: Buffer) => void) {
  const path = `${collection}?watch=1&labelSelector=load%3Dwatched`;
  const stream = session.request({ ':path': path });
  stream.on('data', (chunk: Buffer) => onData(watch, chunk));
  stream.end();
  return new Promise<void>((resolve) => stream.once('response', () => resolve()));
}

async function writeSteadily(client: Client, perSecond: number, seconds: number): Promise<number> {
  const startedAt = performance.now();
  const writes: Promise<number>[] = [];
  const total = perSecond * seconds;
  await waitUntil(() => {
    const due = Math.min(total, Math.floor(((performance.now() - startedAt) / 1000) * perSecond));
    while (writes.length < due) writes.push(client.request('POST', collection, watchedConfigMap(writes.length)));
    return writes.length === total;
  });
  await Promise.all(writes);
  return total;
}

function watchedConfigMap(i: number): object {
  const metadata = { name: `watched-${i}`, labels: { load: 'watched' } };
  return { apiVersion: 'v1', kind: 'ConfigMap', metadata, data: { text: 'x'.repeat(500) } };
}

async function waitUntil(isSo: () => boolean): Promise<void> {
  while (!isSo()) await new Promise((resolve) => setTimeout(resolve, 5));
}
