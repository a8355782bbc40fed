/**
 * How a backup gets the files of volumes from every host. Only control hosts and operators may ask for them.
 *
 *   {"do":"begin"}                 fixes what they are now, and answers with the number of a stream
 *   {"do":"read","id":1,"at":0}    bytes from there on; none at the end
 *   {"do":"keep","id":1}           keeps the stream while those of other hosts are read
 */

import type { NatsConnection, Subscription } from 'nats';
import { encodeBlob } from '../../engine/disk/journal.ts';
import { sleep, systemClock } from '../../engine/event-loop/clock.ts';
import { payloadLimitOf } from '../../engine/nats/payload-limit.ts';
import { storedVolumes } from '../../protocol/messages/volume-log.ts';
import { hostAddress } from '../../protocol/subjects.ts';
import type { KeptFile } from '../live/volume-disks.ts';
import { askForBytes, serveBytes } from '../nats/bytes-service.ts';
import { HostsError } from '../nats/hosts-error.ts';
import { OpenStreams } from './open-streams.ts';
import { recordsOfVolumes } from './volume-records.ts';

type VolumesRequest =
  | { readonly do: 'begin' }
  | { readonly do: 'read'; readonly id: number; readonly at: number }
  | { readonly do: 'keep'; readonly id: number };

/** The timeout of a request, and for how long a read is repeated, which outlasts the loss of a NATS server. In ms. */
const timeoutMs = 15_000;
const retryForMs = 30_000;
const retryPauseMs = 500;

/** The volumes of a host, as they were when it was asked. */
export interface CapturedVolumes {
  readonly pieces: Iterable<Uint8Array> | AsyncIterable<Uint8Array>;
  /** Tells their host that they are still wanted. */
  keep?(): void;
}

/** Fixes what files have now, and returns their blobs. These share their pages with the running cluster. */
export function encodeKeptFiles(files: readonly KeptFile[]): Generator<Uint8Array> {
  const fixed = files.map(({ name, records, hasVolumes }) => ({
    name,
    records: hasVolumes ? recordsOfVolumes(storedVolumes(records)) : [...records],
  }));
  return (function* () {
    for (const { name, records } of fixed) yield* encodeBlob(records, name);
  })();
}

/** Answers the requests for the volumes of a host. */
export function serveVolumes(
  nats: NatsConnection,
  cluster: string,
  host: string,
  capture: () => Iterator<Uint8Array>,
): Subscription {
  const streams = new OpenStreams();
  return serveBytes(nats, subjectOf(cluster, host), async (data) => {
    const request = JSON.parse(Buffer.from(data).toString()) as VolumesRequest;
    if (request.do === 'begin') return Buffer.from(String(streams.open(capture())));
    if (request.do === 'read') return streams.read(request.id, request.at, Math.floor(payloadLimitOf(nats) / 2));
    streams.keep(request.id);
    return new Uint8Array();
  });
}

/** Asks another host for its volumes; undefined if it does not answer. Reading them throws HostsError. */
export async function captureVolumesOf(
  nats: NatsConnection,
  cluster: string,
  host: string,
): Promise<CapturedVolumes | undefined> {
  const ask = (request: VolumesRequest) =>
    askForBytes(nats, subjectOf(cluster, host), JSON.stringify(request), timeoutMs).catch(({ message }: Error) => {
      throw new HostsError('bad-ask', `host ${host}`, `cannot hand over its volumes: ${message}`, 'try again');
    });
  const begun = await ask({ do: 'begin' });
  if (begun === undefined) return undefined;
  const id = Number(Buffer.from(begun).toString());
  const read = async (at: number): Promise<Uint8Array> => {
    for (const until = systemClock.now() + retryForMs; systemClock.now() < until;) {
      const bytes = await ask({ do: 'read', id, at });
      if (bytes !== undefined) return bytes;
      await sleep(systemClock, retryPauseMs);
    }
    const fix = 'check it with troupe cluster hosts, and try again';
    throw new HostsError('nats', `host ${host}`, 'stopped answering while its volumes were read', fix);
  };
  async function* pieces() {
    for (let at = 0, bytes = await read(0); bytes.length > 0;) {
      at += bytes.length;
      // The host encodes its next piece while this one is written. A failure is thrown where that is awaited.
      const next = read(at);
      next.catch(() => {});
      yield bytes;
      bytes = await next;
    }
  }
  // What has gone wrong shows when the stream is read.
  return { pieces: pieces(), keep: () => void ask({ do: 'keep', id }).catch(() => {}) };
}

/** No add-on can have the name `gateway`. */
function subjectOf(cluster: string, host: string): string {
  return `${hostAddress(cluster, host, 'gateway')}.volumes`;
}
