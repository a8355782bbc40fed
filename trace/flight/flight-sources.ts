/**
 * Where the segments of a flight recorder are read from: a folder on this machine, or a running host over NATS.
 *
 *   flight                                             the host's clock and segments, as JSON
 *   flight {"number":17,"part":"messages","at":0}      a zero byte, then the next bytes of that file
 */

import { open } from 'node:fs/promises';
import type { NatsConnection } from 'nats';
import type { Engine } from '../../engine/engine.ts';
import { payloadLimitOf } from '../../engine/nats/payload-limit.ts';
import { traceSubject } from '../hosts/recording-protocol.ts';
import type { FlightRecorder } from './flight-recorder.ts';
import { type ListedSegment, listSegments, type SegmentPart, segmentParts, segmentPath } from './segment-files.ts';

/** A position in a file of a segment. */
export interface FilePosition {
  readonly number: number;
  readonly part: SegmentPart;
  readonly at: number;
}

/** The segments of one host. */
export interface FlightSource {
  /** For people: the host, or the folder. */
  readonly name: string;
  /** Set if its files are read on this machine. */
  readonly folder?: string;
  readonly segments: readonly ListedSegment[];
  /** Whether the last segment is still being written. */
  readonly isRunning: boolean;
  /** For a host that has answered: its clock when it did, in ms since the Unix epoch. */
  readonly nowMs?: number;
  /** Why the host is not recording at the moment. */
  readonly trouble?: string | undefined;
  /** Returns some bytes from a position; none where the file has been deleted. @throws Error */
  read(position: FilePosition): Promise<Uint8Array>;
}

/** A host's answer to `flight`; without `segments` where it has no flight recorder. */
interface FlightStatus {
  readonly atMs: number;
  readonly segments?: readonly ListedSegment[];
  readonly trouble?: string | undefined;
  readonly error?: string;
}

/** The most bytes in one answer: the messages of the host's actors wait behind it. */
const chunkBytesMax = 256 * 1024;
/** The timeout of a request. */
const timeoutMs = 5_000;
/** How many times a request is made. */
const attempts = 3;

/** Returns the segments in a folder. @throws Error of the system */
export function folderSource(folder: string, isRunning: boolean): FlightSource {
  const read = (position: FilePosition) => readChunk(folder, position, 16 * chunkBytesMax);
  return { name: folder, folder, segments: listSegments(folder), isRunning, read };
}

async function readChunk(folder: string, { number, part, at }: FilePosition, bytesMax: number): Promise<Uint8Array> {
  const file = await open(segmentPath(folder, number, part)).catch((error: NodeJS.ErrnoException) =>
    error.code === 'ENOENT' ? undefined : Promise.reject(error),
  );
  try {
    const buffer = Buffer.allocUnsafe(bytesMax);
    return buffer.subarray(0, (await file?.read(buffer, 0, bytesMax, at))?.bytesRead ?? 0);
  } finally {
    await file?.close();
  }
}

/** Returns the function with which a host answers. It returns undefined for other commands. */
export function flightAnswers(
  engine: Pick<Engine, 'now'>,
  connection: NatsConnection,
  recorder: FlightRecorder | undefined,
): (command: string) => Promise<Uint8Array | string> | undefined {
  const answer = async (argument: string) => {
    if (argument === '' || recorder === undefined) {
      recorder?.flush();
      const kept = recorder && { segments: listSegments(recorder.options.folder), trouble: recorder.trouble };
      return JSON.stringify({ atMs: engine.now(), ...kept } satisfies FlightStatus);
    }
    const { number, part, at } = JSON.parse(argument) as FilePosition;
    if (![number, at].every((one) => Number.isSafeInteger(one) && one >= 0) || !segmentParts.includes(part))
      throw new Error('write flight {"number":17,"part":"messages","at":0}');
    const bytesMax = Math.min(chunkBytesMax, Math.floor(payloadLimitOf(connection) / 2));
    return Buffer.concat([Buffer.of(0), await readChunk(recorder.options.folder, { number, part, at }, bytesMax)]);
  };
  return (command) => (/^flight\b/.test(command) ? answer(command.slice('flight'.length).trim()) : undefined);
}

/** Why a host cannot be read over NATS. */
export type HostAbsence = 'silent' | 'off';

/** Asks hosts for their segments. */
export async function askHosts(
  connection: NatsConnection,
  cluster: string,
  hosts: readonly string[],
): Promise<Map<string, FlightSource | HostAbsence>> {
  const request = async (host: string, command: string) =>
    connection.request(traceSubject(cluster, host), command, { timeout: timeoutMs });
  const sourceOf = async (host: string): Promise<FlightSource | HostAbsence> => {
    const status = (await request(host, 'flight').catch(() => undefined))?.json<FlightStatus>();
    if (status === undefined || status.error !== undefined) return 'silent';
    const { atMs, segments, trouble } = status;
    if (segments === undefined) return 'off';
    const read = async (position: FilePosition, attempt = 1): Promise<Uint8Array> => {
      const reply = await request(host, `flight ${JSON.stringify(position)}`).catch(() => undefined);
      if (reply?.data[0] === 0) return reply.data.subarray(1);
      if (reply !== undefined) throw new Error(reply.json<FlightStatus>().error);
      if (attempt === attempts) throw new Error('it stopped answering');
      return read(position, attempt + 1);
    };
    return { name: `host ${host}`, segments, isRunning: true, nowMs: atMs, trouble, read };
  };
  return new Map(await Promise.all(hosts.map(async (host) => [host, await sourceOf(host)] as const)));
}
