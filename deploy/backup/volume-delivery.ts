/**
 * After a restore, brings the files of volumes from the host that holds them to the hosts of their actors. They are sent
 * to a subject below the actor's address, so NATS's permissions keep them from any other host. A request has an offset and
 * the bytes there; one without bytes ends the file.
 *
 * The holder removes a file once its owner has it on disk, and only then takes it off its list in the document. The owner
 * starts only after that, so no file arrives twice with writes in between.
 */

import { open } from 'node:fs/promises';
import type { NatsConnection } from 'nats';
import { sleep } from '../../engine/event-loop/clock.ts';
import { payloadLimitOf } from '../../engine/nats/payload-limit.ts';
import { deepEqual } from '../../protocol/deep-equal.ts';
import type { Membership } from '../hosts/membership.ts';
import { describeKeepers, type HeldFiles, heldFilesOf, ownerOf } from '../hosts/volume-owners.ts';
import { askForBytes, serveBytes } from '../nats/bytes-service.ts';
import { reportUnexpected } from '../nats/unexpected-errors.ts';
import type { HeldVolumes } from './held-volumes.ts';

/** A host that sends or gets files. */
export interface DeliverySite {
  readonly nats: NatsConnection;
  readonly membership: Membership;
  readonly held: HeldVolumes;
  readonly print: (line: string) => void;
  readonly warn: (line: string) => void;
}

const offsetBytes = 6;
/** The timeout of a request, of which the last one waits for a sync. In ms. */
const timeoutMs = 30_000;
const pollMs = 500;
/** After how many ms a host that still waits says what to do. */
const waitAdvisedMs = 30_000;

/** Returns the files that other hosts hold for this one. */
export function awaitedFilesOf({ document, host }: Membership): HeldFiles[] {
  return heldFilesOf(document).filter(({ holder, owner }) => owner?.host === host && holder !== host);
}

/** Returns when all restored files of a host are among its volumes. @throws DataError, the reason of the signal */
export async function receiveVolumes(site: DeliverySite, signal: AbortSignal): Promise<void> {
  const { membership, held, print, warn } = site;
  const awaited = awaitedFilesOf(membership);
  if (awaited.length > 0) await waitForFiles(site, awaited, signal);
  const own = held.addresses().flatMap((savedAs) => {
    const owner = ownerOf(membership.document, savedAs);
    return owner?.host === membership.host ? [[savedAs, owner.address] as const] : [];
  });
  const arrived = new Map(own);
  held.adopt(arrived);
  if (arrived.size > 0) print(`restored the volumes of ${describeKeepers([...arrived.keys()])}`);
  const lost = awaited.map(({ savedAs }) => savedAs).filter((savedAs) => !arrived.has(savedAs));
  if (lost.length > 0) warn(`the volumes of ${describeKeepers(lost)} are empty: no host has their restored files`);
}

async function waitForFiles(site: DeliverySite, awaited: readonly HeldFiles[], signal: AbortSignal): Promise<void> {
  const { nats, membership, held, print, warn } = site;
  const { holder } = awaited[0] as HeldFiles;
  const keepers = describeKeepers(awaited.map(({ savedAs }) => savedAs));
  print(`waiting for host ${holder} to send the restored volumes of ${keepers}`);
  const fix = `start it; to go on without them, run troupe cluster hosts --release ${holder}`;
  const cancelAdvice = membership.clock.wait(waitAdvisedMs, () => warn(`host ${holder} has sent nothing yet: ${fix}`));
  const report = reportUnexpected(warn, 'storing restored volumes');
  const subscriptions = awaited.map(({ savedAs, owner }) =>
    serveBytes(nats, subjectOf(owner?.address ?? ''), async (data) => {
      cancelAdvice();
      await storePiece(held, savedAs, Buffer.from(data)).catch((error: Error) => {
        report(error);
        throw error;
      });
      return new Uint8Array();
    }),
  );
  try {
    while (awaitedFilesOf(membership).length > 0) {
      await sleep(membership.clock, pollMs, signal);
      signal.throwIfAborted();
      await membership.refresh().catch(reportUnexpected(warn, "reading the cluster's document"));
    }
  } finally {
    cancelAdvice();
    for (const subscription of subscriptions) subscription.unsubscribe();
  }
}

async function storePiece(held: HeldVolumes, savedAs: string, request: Buffer): Promise<void> {
  const at = request.readUIntLE(0, offsetBytes);
  const bytes = request.subarray(offsetBytes);
  const file = await open(held.beginFile(savedAs), at === 0 ? 'w' : 'a', 0o600);
  try {
    if ((await file.stat()).size !== at) throw new Error('a part of them is missing');
    await (bytes.length > 0 ? file.writeFile(bytes) : file.sync());
  } finally {
    await file.close();
  }
  if (bytes.length === 0) held.finishFile(savedAs);
}

/** Sends the files that a host holds to their owners as these join, until it has none left or the signal fires. */
export async function deliverVolumes(site: DeliverySite, signal: AbortSignal): Promise<void> {
  const { membership, held, warn } = site;
  const left = new Set(held.addresses());
  const report = reportUnexpected(warn, 'sending restored volumes');
  const deliverAll = async () => {
    for (const savedAs of left) if (await deliver(site, savedAs, signal).catch(report)) left.delete(savedAs);
    const heldVolumes = [...left];
    if (!deepEqual(heldVolumes, membership.entry.heldVolumes ?? [])) await membership.updateEntry({ heldVolumes });
  };
  while (!signal.aborted && left.size + (membership.document.hosts[membership.host]?.heldVolumes?.length ?? 0) > 0) {
    await deliverAll().catch(report);
    await sleep(membership.clock, 2 * pollMs, signal);
  }
}

/** Returns whether the owner of a file has it now. One that does not answer gets all of it again later. */
async function deliver({ nats, membership, held }: DeliverySite, savedAs: string, signal: AbortSignal) {
  const owner = ownerOf(membership.document, savedAs);
  if (owner === undefined || membership.document.hosts[owner.host]?.leftAt !== undefined) return false;
  let at = 0;
  const send = async (bytes: Uint8Array) => {
    const request = Buffer.concat([Buffer.alloc(offsetBytes), bytes]);
    request.writeUIntLE(at, 0, offsetBytes);
    at += bytes.length;
    return !signal.aborted && (await askForBytes(nats, subjectOf(owner.address), request, timeoutMs)) !== undefined;
  };
  const bytesMax = Math.floor(payloadLimitOf(nats) / 2);
  for (const piece of held.piecesOf(savedAs))
    for (let from = 0; from < piece.length; from += bytesMax)
      if (!(await send(piece.subarray(from, from + bytesMax)))) return false;
  if (!(await send(new Uint8Array())) || signal.aborted) return false;
  held.remove(savedAs);
  return true;
}

function subjectOf(address: string): string {
  return `${address}.restore`;
}
