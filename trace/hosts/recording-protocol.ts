/** The protocol between hosts and the sessions that record them: subjects, commands, answers and headers. */

import { escapeToken, hostAddress } from '../../protocol/subjects.ts';
import { type TraceLevel, traceLevels } from '../../protocol/trace/records.ts';

/** The last token of the subject for a host's recording commands. The host's transport does not subscribe to it. */
const traceService = 'trace';

/** Returns the subject for a host's recording commands: `start`, `stop`, `status`. */
export function traceSubject(cluster: string, host: string): string {
  return hostAddress(cluster, host, traceService);
}

/** Returns the subject that a host publishes its blocks to. */
export function blockSubject(cluster: string, host: string): string {
  return `${traceSubject(cluster, host)}.blocks`;
}

/** Returns the pattern for the blocks of all hosts of a cluster. */
export function blockPattern(cluster: string): string {
  return `${escapeToken(cluster)}.host.*.${traceService}.blocks`;
}

/** The headers of a published block. */
export const blockHeaders = {
  /** Distinguishes one recording of a host from the next; the count of blocks starts again in each. */
  recording: 'Troupe-Recording',
  /** The host's name. */
  host: 'Troupe-Host',
  /** ms since the Unix epoch, on the host's clock: all records before this time are published. */
  reached: 'Troupe-Reached',
  /** The beginning of the host's run, in ms since the Unix epoch. */
  epoch: 'Troupe-Epoch',
  /** How many blocks and records there were until now, with this block and with those that were not published. */
  blocks: 'Troupe-Blocks',
  records: 'Troupe-Records',
  /** `2/5` for the second of five parts of a block that is larger than a message; absent for a whole block. */
  part: 'Troupe-Part',
  /** How many of those records the host has given up, and for how many ms this block waited on the host. */
  dropped: 'Troupe-Dropped',
  waited: 'Troupe-Waited',
} as const;

/** For how long a host retries a block, and the stream recognizes a duplicate of it, in ms. */
export const retryForMs = 10 * 60_000;

/** A command to a host: a word, with its options as JSON. */
export type TraceCommand =
  | {
      readonly do: 'start';
      readonly level: TraceLevel;
      /** The session that sends the command. The host records what all sessions together need. */
      readonly session: string;
      /** ms after which the request expires, unless it is repeated; never without it. */
      readonly leaseMs?: number;
    }
  | { readonly do: 'stop'; readonly session: string }
  | { readonly do: 'status' };

/** The session of a command without one, such as from the `nats` tool. */
const manualSession = 'by-hand';

/** The answer of a host. */
export interface RecordingStatus {
  /** Undefined while it does not record. */
  readonly level?: TraceLevel;
  readonly sessions: readonly string[];
  /** The ID of the present recording, or of the last one. */
  readonly recording: string;
  /** Finished blocks, the records in them, and the records that wait for the next block. */
  readonly blocks: number;
  readonly records: number;
  readonly waiting: number;
  /** ms since the Unix epoch on the host's clock. */
  readonly atMs: number;
  /** Always true: all hosts follow one clock. Without it, a recorder of 0.8 would shift their times. */
  readonly hasClusterClock?: boolean;
  /** Published bytes. */
  readonly bytes: number;
  /** Blocks that could not be stored, with the records in them, and the reason for the last one. */
  readonly lostBlocks: number;
  readonly lostRecords: number;
  readonly trouble?: string;
}

/** Encodes a command. */
export function encodeCommand(command: TraceCommand): string {
  const { do: word, ...rest } = command;
  return Object.keys(rest).length === 0 ? word : `${word} ${JSON.stringify(rest)}`;
}

/**
 * Decodes a command; the short forms `start`, `start full` and `stop` work too.
 *
 * @throws Error naming the valid commands
 */
export function decodeCommand(text: string): TraceCommand {
  const [, word, rest = ''] = /^\s*(\S*)\s*(.*)/s.exec(text) ?? [];
  if (word === '' || word === 'status') return { do: 'status' };
  const options = rest.startsWith('{')
    ? (JSON.parse(rest) as Record<string, unknown>)
    : { level: rest.trim() || 'messages' };
  const session = typeof options.session === 'string' && options.session !== '' ? options.session : manualSession;
  if (word === 'stop') return { do: 'stop', session };
  const level = traceLevels.find((one) => one === options.level);
  if (word !== 'start' || level === undefined) {
    throw new Error(`"${text.trim()}" is not a command: start [${traceLevels.join('|')}], stop, status`);
  }
  return { do: 'start', level, session, ...(typeof options.leaseMs === 'number' && { leaseMs: options.leaseMs }) };
}
