/** Finds the flight recorders of a cluster's hosts, and writes a trace of their last minutes. */

import { createReadStream, existsSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import type { NatsConnection } from 'nats';
import { checkOutput, streamOutput } from '../../../cluster/files/output-file.ts';
import { readCluster } from '../../../deploy/hosts/cluster-admin.ts';
import { childrenFolderName } from '../../../deploy/live/data-folder.ts';
import { outputKinds } from '../../../engine/disk/output-kinds.ts';
import { InputError } from '../../../protocol/text/input-error.ts';
import { trimTrace } from '../../../replay/actor/trim-trace.ts';
import { keepEarlierTrace } from '../../../trace/earlier-trace.ts';
import { flushAfterMs } from '../../../trace/flight/flight-recorder.ts';
import { askHosts, type FlightSource, folderSource, type HostAbsence } from '../../../trace/flight/flight-sources.ts';
import { segmentParts, segmentPath } from '../../../trace/flight/segment-files.ts';
import { type TakeOptions, takeTrace } from '../../../trace/flight/take-trace.ts';
import type { TraceHeader } from '../../../trace/format/header.ts';
import { TraceReader } from '../../../trace/trace-reader.ts';
import { findRun, noRunMessage, type RunArgs } from '../../live/find-runs.ts';
import { defaultFlightFolder, flightFolderName, isRecordingTo } from '../../live/flight-folders.ts';
import type { CommandOutput } from '../../shared/command-log.ts';
import { checkIsNotRead } from '../../shared/output-files.ts';
import { missingLines } from '../damage.ts';

/** What the user asks for. */
export interface LastMinutesRequest extends Pick<TakeOptions, 'lastMs' | 'untilMs'> {
  readonly path: string;
  /** The command line, without `--until`, for the command that adds a missing host. */
  readonly command: string;
}

/** The flight recorders that can be read, and the hosts whose cannot. */
export type FoundRecorders = Pick<TakeOptions, 'sources' | 'absent'>;

const subject = 'troupe trace record';
const enable = 'start it with --flight-recorder 10m';
const absences: Readonly<Record<HostAbsence, string>> = {
  silent: 'the host did not answer, and its folder was not read',
  off: 'the host runs without --flight-recorder',
};

/** Returns the flight recorders in some folders: data folders, or those that hosts print. @throws InputError */
export async function findInFolders(given: readonly string[]): Promise<FlightSource[]> {
  const folders = [...given, ...given.flatMap(foldersOfChildren)];
  const paths = folders.map((path) => [join(path, flightFolderName)].find((one) => existsSync(one)) ?? path);
  // A running process has its last records in memory.
  if (paths.some(isRecordingTo)) await setTimeout(1.2 * flushAfterMs);
  return paths.map((path, i) => {
    const file = folders[i] ?? path;
    try {
      const source = folderSource(path, isRecordingTo(path));
      if (source.segments.length > 0) return source;
    } catch (error) {
      const what = `cannot be read: ${(error as Error).message}`;
      throw new InputError([{ file, what, fix: 'run this as the user of that host, or copy the folder' }]);
    }
    const fix = 'name the --data-dir of a host, or the folder that it printed after "flight recorder"';
    throw new InputError([
      { file, what: existsSync(path) ? 'has no records of a flight recorder' : 'does not exist', fix },
    ]);
  });
}

/** Returns the flight recorders of the further hosts in a data folder. */
function foldersOfChildren(dataDir: string): string[] {
  const root = join(dataDir, childrenFolderName);
  return (existsSync(root) ? readdirSync(root) : [])
    .map((host) => join(root, host, flightFolderName))
    .filter(existsSync);
}

/** Returns the name of the cluster that the options choose on this machine, if it runs on several hosts. @throws InputError */
export function findClusterOfHosts(args: RunArgs): string | undefined {
  const run = findRun(args, subject);
  return run?.foundedAt === undefined ? undefined : run.cluster;
}

/** Returns the folders of a cluster on this machine: of the running one, or of the last one of its name. @throws InputError */
export function findLocalFolders(args: RunArgs): string[] {
  const run = findRun(args, subject);
  if (run?.flightFolder !== undefined) return [run.flightFolder];
  if (run !== undefined)
    throw new InputError([{ file: subject, what: 'the cluster has no flight recorder', fix: enable }]);
  const all = defaultFlightFolder('');
  const clusters = existsSync(all) ? readdirSync(all).filter((name) => name === (args.cluster ?? name)) : [];
  const [only] = clusters;
  if (only !== undefined && clusters.length === 1 && args.kubeconfig === undefined)
    return readdirSync(defaultFlightFolder(only)).map((host) => defaultFlightFolder(only, host));
  const several = clusters.length > 1 ? `select one of ${clusters.join(', ')} with --cluster, or ` : '';
  const fix = `${several}name the folder of one that has ended with --folder DIR, or the NATS servers with --nats URL`;
  throw new InputError([{ file: subject, what: noRunMessage(args), fix }]);
}

/** Asks all hosts of a cluster. One that does not answer is read from its default folder, if that is on this machine. */
export async function findOnHosts(
  connection: NatsConnection,
  cluster: string,
  folders: readonly FlightSource[],
): Promise<FoundRecorders> {
  const { hosts } = await readCluster(connection, cluster);
  const answers = [...(await askHosts(connection, cluster, Object.keys(hosts).sort()))];
  const running = answers.flatMap(([, answer]) => (typeof answer === 'string' ? [] : [answer]));
  const left = answers
    .filter(([, answer]) => answer === 'silent')
    .map(([host]) => defaultFlightFolder(cluster, host))
    .map((folder) => folderSource(folder, isRecordingTo(folder)))
    .filter(({ segments }) => segments.length > 0);
  const sources = [...running, ...folders, ...left];
  const absent = new Map(
    answers.map(([host, answer]) => {
      const why = typeof answer === 'string' ? absences[answer] : 'its flight recorder could not be read';
      return [host, { why, leftAt: hosts[host]?.leftAt, isUnrecorded: answer === 'off' }] as const;
    }),
  );
  if (sources.length > 0) return { sources, absent };
  const isAnyAlive = answers.some(([, answer]) => answer !== 'silent');
  const what = `no host of cluster ${cluster} ${isAnyAlive ? 'has a flight recorder' : 'answers'}`;
  const fix = isAnyAlive ? 'start each host with --flight-recorder 10m' : 'name their folders with --folder DIR';
  throw new InputError([{ file: subject, what, fix }]);
}

/** Writes the trace, and says what it lacks. Returns whether it is complete. @throws TraceError; Error of the system */
export async function takeLastMinutes(
  found: FoundRecorders,
  { path, lastMs, untilMs, command }: LastMinutesRequest,
  signal: AbortSignal,
  { print, warn }: CommandOutput,
): Promise<boolean> {
  // The segments of a flight recorder are traces too.
  checkIsNotRead(path, found.sources.flatMap(filesOf));
  const { real, isStream } = checkOutput(path, outputKinds.trace);
  const folder = mkdtempSync(join(isStream ? tmpdir() : dirname(real), '.troupe-'));
  try {
    for (const { name } of found.sources) print(`reading ${name}`);
    const taken = await takeTrace({ ...found, lastMs, untilMs, folder, warn }, signal);
    const result = trim(taken.path, taken.fromMs, join(folder, 'trimmed.troupe'), warn);
    const earlier = keepEarlierTrace(path);
    if (earlier !== undefined) warn(earlier.notice);
    await streamOutput(path, outputKinds.trace, createReadStream(result));
    const reader = new TraceReader(result);
    const lines = [describeTrace(path, reader, taken.untilMs), ...missingLines(path, reader)];
    reader.close();
    for (const line of lines) print(line);
    const unread = taken.missing.filter((host) => (found.absent.get(host)?.why ?? absences.silent) === absences.silent);
    if (unread.length > 0) {
      const from = unread.map((host) => `--folder FOLDER-OF-${host}`).join(' ');
      print(`To add ${unread.join(', ')}, copy each host's ${flightFolderName} folder to this machine, and run:`);
      print(`  ${command} --until ${new Date(taken.untilMs).toISOString()} ${from}`);
    }
    return lines.length === 1;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

function filesOf({ folder, segments }: FlightSource): string[] {
  if (folder === undefined) return [];
  return segments.flatMap(({ number }) => segmentParts.map((part) => segmentPath(folder, number, part)));
}

/** Returns the path of a trace that begins at `fromMs` if that is possible, and otherwise of the one that begins earlier. */
function trim(merged: string, fromMs: number, trimmed: string, warn: (line: string) => void): string {
  using reader = new TraceReader(merged);
  if (trimTrace(reader, reader.header as TraceHeader, fromMs, trimmed)) return trimmed;
  const seconds = ((fromMs - reader.beginMs) / 1000).toFixed(1);
  warn(
    `the trace begins ${seconds} s early, at the last states that the hosts saved: this Troupe cannot replay all their actors from there, as with another version or an add-on that is not here`,
  );
  return merged;
}

function describeTrace(path: string, reader: TraceReader, untilMs: number): string {
  const { index, beginMs } = reader;
  const hosts = new Set(
    [...reader.records({ kinds: ['host.begun'] })].flatMap((one) => (one.what === 'host.begun' ? one.host : [])),
  );
  const counts = `${index.kinds.get('message.sent') ?? 0} messages of ${hosts.size} host${hosts.size === 1 ? '' : 's'}`;
  return `${path}: ${counts} in ${((untilMs - beginMs) / 1000).toFixed(1)} s, from ${new Date(beginMs).toISOString()}`;
}
