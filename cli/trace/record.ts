/** `troupe trace record`: records a running cluster of several hosts in one trace, or fetches what was recorded. */

import { liveHosts, readCluster } from '../../deploy/hosts/cluster-admin.ts';
import { specOf } from '../../deploy/hosts/cluster-document.ts';
import { readReachedTime } from '../../deploy/hosts/nats-pacing.ts';
import { RecordingSession } from '../../deploy/recording/recording-session.ts';
import { fetchRecording } from '../../deploy/recording/stored-recording.ts';
import { defaultStreamLimits, openTraceStream, type StreamLimits } from '../../deploy/recording/trace-stream.ts';
import { outputKinds } from '../../engine/disk/output-kinds.ts';
import { connectNats, type NatsClient } from '../../engine/nats/nats-client.ts';
import { currentCode } from '../../engine/process/code-version.ts';
import { version } from '../../engine/process/version.ts';
import { InputError } from '../../protocol/text/input-error.ts';
import type { TraceLevel } from '../../protocol/trace/records.ts';
import { mergedHeader, type TraceHeader } from '../../trace/format/header.ts';
import type { MergedCounts } from '../../trace/hosts/merged-trace.ts';
import { untilSignal } from '../live/until-signal.ts';
import { chooseCluster } from '../nats/find-cluster.ts';
import { operatorNatsOptions } from '../nats/operator-options.ts';
import { natsClusterArgs, secretsOf } from '../nats/options.ts';
import { UsageError } from '../shared/arguments.ts';
import { defineCommand, option, outputFile, under } from '../shared/cli-command.ts';
import { type CommandOutput, logArgs, runWithLog } from '../shared/command-log.ts';
import { parseTraceLevel } from '../shared/recording.ts';
import { parseDurationOption, parseSizeOption, parseTimestamp } from './units.ts';

const natsTimeoutMs = 5_000;

/** The command. */
export const command = defineCommand({
  description:
    'Records all hosts of a running cluster on NATS into one trace, in causal order, or takes the last minutes from their flight recorders. Exit code: 0 complete, 1 records are missing, or an error, 2 bad usage.',
  examples: `EXAMPLES

  troupe trace record -o run.troupe --nats nats://10.0.0.1:4222  until Ctrl-C
  troupe trace record -o run.troupe --for 60s --level full       one minute, with states
  troupe trace record -o run.troupe --since 10m                  what NATS has buffered
  troupe trace record -o run.troupe --last 5m                    from the flight recorders
  troupe trace record -o run.troupe --last 5m --folder ./data-b    with the folder of a dead host
`,
  args: {
    ...under('recording', {
      output: outputFile(option('FILE', 'The file to write', { alias: 'o' }), outputKinds.trace),
      level: option('LEVEL', 'What to record: messages (default), or full (states and disk writes too)'),
      for: option('TIME', 'How long to record, such as 60s or 1h (default: until Ctrl-C)'),
      since: option(
        'TIME',
        'Records nothing new, and fetches what NATS still holds of earlier recordings: since 10m ago, or since 2026-03-01T12:00:00Z',
      ),
      'max-bytes': option(
        'SIZE',
        'The size of the buffer in NATS; the oldest records are dropped first (default: 1GB)',
      ),
      'max-age': option('TIME', 'How long records stay in that buffer (default: 24h)'),
    }),
    ...under('flight recorder', {
      last: option('TIME', 'Records nothing new, and takes the last TIME from hosts that run with --flight-recorder'),
      until: option('TIME', 'Ends --last at an earlier time, such as 2026-03-01T12:00:00Z'),
      folder: option('DIR', 'The data folder or flight recorder folder of a host that is not running; may be repeated'),
    }),
    ...natsClusterArgs,
    ...logArgs,
  },
  async run({ args, rawArgs }) {
    const path = args.output;
    if (path === undefined || path === '')
      throw new UsageError('troupe trace record needs a file', 'write -o run.troupe');
    if (args.last !== undefined) {
      const { runLastMinutes } = await import('./record/last-command.ts');
      return runLastMinutes({ ...args, output: path, last: args.last }, rawArgs);
    }
    for (const name of ['until', 'folder'] as const)
      if (args[name] !== undefined) throw new UsageError(`--${name} needs --last`, 'add --last 5m');
    const level = parseTraceLevel(args.level ?? 'messages', ['messages', 'full']);
    const lastMs = args.for === undefined ? undefined : parseDurationOption('for', args.for);
    // A timer of Node fires at once if it is set for more than 24.8 days.
    if (lastMs !== undefined && lastMs > 576 * 3_600_000)
      throw new UsageError(`--for ${args.for} is too long`, 'write at most 576h, or omit it to record until Ctrl-C');
    const keep: StreamLimits = {
      bytesMax:
        args['max-bytes'] === undefined
          ? defaultStreamLimits.bytesMax
          : parseSizeOption('max-bytes', args['max-bytes']),
      ageMaxMs:
        args['max-age'] === undefined ? defaultStreamLimits.ageMaxMs : parseDurationOption('max-age', args['max-age']),
    };
    const sinceMs = args.since === undefined ? undefined : parseSince(args.since);
    if (sinceMs !== undefined && (args['max-bytes'] ?? args['max-age']) !== undefined)
      throw new UsageError('--since only reads the buffer in NATS', 'omit --max-bytes and --max-age');
    const nats = operatorNatsOptions(args, 'troupe trace record');
    let isAllThere = true;
    const record = async (signal: AbortSignal, output: CommandOutput) => {
      const cluster = await chooseCluster(args, nats, signal);
      output.log.bind({ cluster });
      const link = await connectNats({ ...nats, signal, connectTimeoutMs: natsTimeoutMs });
      try {
        const request = { cluster, path, level, keep, lastMs };
        const counts = await (sinceMs === undefined
          ? recordCluster(link, request, signal, output)
          : fetchCluster(link, request, sinceMs, signal, output));
        isAllThere = counts.lost === 0 && counts.uncountedGaps === 0 && counts.hosts > 0;
      } catch (error) {
        const { syscall, message } = error as NodeJS.ErrnoException;
        if (syscall === undefined) throw error;
        throw new InputError([{ file: path, what: `cannot be written: ${message}`, fix: 'name another file with -o' }]);
      } finally {
        await link.close();
      }
    };
    const ended = await runWithLog(args, { fields: { trace: path }, secrets: secretsOf(args) }, (output) =>
      untilSignal((signal) => record(signal, output), { log: output.log }),
    );
    return ended === 0 ? (isAllThere ? 0 : 1) : ended;
  },
});

interface RecordingRequest {
  readonly cluster: string;
  readonly path: string;
  readonly level: TraceLevel;
  readonly keep: StreamLimits;
  readonly lastMs: number | undefined;
}

/** Parses a duration before now, or a time as RFC 3339 has it, to ms since the Unix epoch. @throws UsageError */
function parseSince(text: string): number {
  if (!text.includes('-')) return Math.max(0, Date.now() - parseDurationOption('since', text));
  const ms = parseTimestamp(text);
  if (ms !== undefined) return ms;
  throw new UsageError(`--since must be a duration or a time, not "${text}"`, 'write 10m or 2026-03-01T12:00:00Z');
}

async function headerOf(client: NatsClient, { cluster, level }: RecordingRequest): Promise<TraceHeader> {
  const document = await readCluster(client.nats, cluster);
  const seed = document.seed;
  const code = currentCode(version()).fingerprint;
  const epochMs = Math.floor((await readReachedTime(client.nats, document)).nowMs);
  return mergedHeader({ level, version: version(), code, epochMs, seed, cluster: specOf(document) });
}

/** Records until the signal fires or the time is over. */
async function recordCluster(
  client: NatsClient,
  request: RecordingRequest,
  signal: AbortSignal,
  { print, warn }: CommandOutput,
): Promise<MergedCounts> {
  const { cluster, path, level, keep, lastMs } = request;
  const header = await headerOf(client, request);
  // A refusal must leave no file.
  await openTraceStream(client.nats, cluster, keep);
  const session = new RecordingSession({
    connection: client.nats,
    cluster,
    path,
    header,
    hosts: async () => [...(await liveHosts(client.nats, await readCluster(client.nats, cluster)))].sort(),
    streamLimits: keep,
    log: print,
    warn,
  });
  const until = lastMs === undefined ? 'until Ctrl-C' : `for ${lastMs / 1000} s`;
  print(`troupe trace record  cluster ${cluster}  level ${level}  ${until}`);
  const over = lastMs === undefined ? signal : AbortSignal.any([signal, AbortSignal.timeout(Math.ceil(lastMs))]);
  const began = performance.now();
  const since = new Date().toISOString();
  const counts = await session.run(over);
  for (const line of summaryLines(counts, path, performance.now() - began)) print(line);
  if (!session.isAllRead) print(`NATS may hold more. To fetch it: troupe trace record -o FILE --since ${since}`);
  return counts;
}

/** Writes what NATS holds from a time on. */
async function fetchCluster(
  client: NatsClient,
  request: RecordingRequest,
  sinceMs: number,
  signal: AbortSignal,
  { print, warn }: CommandOutput,
): Promise<MergedCounts> {
  const { cluster, path, level, lastMs = Number.POSITIVE_INFINITY } = request;
  const header = await headerOf(client, request);
  const untilMs = Math.min(sinceMs + lastMs, Date.now());
  print(`troupe trace record  cluster ${cluster}  level ${level}  since ${new Date(sinceMs).toISOString()}`);
  const clusterSpeed = (await readCluster(client.nats, cluster)).clock?.speed;
  const options = { connection: client.nats, cluster, path, header, sinceMs, untilMs, clusterSpeed, warn };
  const { counts, fromMs, toMs } = await fetchRecording(options, signal);
  for (const line of summaryLines(counts, path, toMs - fromMs)) print(line);
  return counts;
}

function summaryLines(
  { records, messages, bytes, hosts, lost, unordered, uncountedGaps }: MergedCounts,
  path: string,
  ms: number,
): string[] {
  const lines = [
    `${path}: ${messages} messages of ${hosts} host${hosts === 1 ? '' : 's'} in ${(ms / 1000).toFixed(1)} s, ${records} records, ${bytes} bytes`,
  ];
  if (lost > 0) lines.push(`${lost} records were lost; the file marks where`);
  if (uncountedGaps > 0) {
    const places = uncountedGaps === 1 ? 'one place' : `${uncountedGaps} places`;
    lines.push(`an unknown number of records is missing in ${places}, which the file marks`);
  }
  if (unordered > 0)
    lines.push(`${unordered} ${unordered === 1 ? 'message is' : 'messages are'} recorded as received, but not as sent`);
  return lines;
}
