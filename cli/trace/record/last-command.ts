/** `troupe trace record --last`: takes a trace from flight recorders, over NATS, from folders, or both. */

import { connectNats } from '../../../engine/nats/nats-client.ts';
import { InputError } from '../../../protocol/text/input-error.ts';
import { shellQuote } from '../../../protocol/text/shell-quote.ts';
import type { RunArgs } from '../../live/find-runs.ts';
import { untilSignal } from '../../live/until-signal.ts';
import { chooseCluster } from '../../nats/find-cluster.ts';
import { operatorNatsOptions } from '../../nats/operator-options.ts';
import { isOnNats, type NatsArgs, secretsOf } from '../../nats/options.ts';
import { isOverNats } from '../../nats/reach-cluster.ts';
import { badValue, UsageError } from '../../shared/arguments.ts';
import { type CommandOutput, runWithLog } from '../../shared/command-log.ts';
import { repeatedValues } from '../../shared/repeated-options.ts';
import { parsePositiveDuration, parseTimestamp } from '../units.ts';
import { findClusterOfHosts, findInFolders, findLocalFolders, findOnHosts, takeLastMinutes } from './last-minutes.ts';

/** The options that are for a recording through NATS only. */
const otherOptions = ['for', 'since', 'max-bytes', 'max-age'] as const;
const natsTimeoutMs = 5_000;

type LastArgs = NatsArgs &
  RunArgs &
  Parameters<typeof runWithLog>[0] & { readonly output: string; readonly last: string } & {
    readonly [Name in (typeof otherOptions)[number] | 'until' | 'level']?: string | undefined;
  };

/** Runs the command, and returns its exit code. @throws UsageError */
export async function runLastMinutes(args: LastArgs, rawArgs: readonly string[]): Promise<number> {
  for (const name of otherOptions)
    if (args[name] !== undefined) throw new UsageError(`--${name} cannot be used with --last`, `omit --${name}`);
  if ((args.level ?? 'messages') !== 'messages')
    throw new UsageError('a flight recorder keeps only the level messages', 'omit --level');
  const path = args.output;
  const lastMs = parsePositiveDuration('last', args.last) as number;
  const untilMs = args.until === undefined ? undefined : parseTimestamp(args.until);
  if (args.until !== undefined && untilMs === undefined)
    throw badValue('until', 'a time', args.until, 'write, for example, 2026-03-01T12:00:00Z');
  const from = repeatedValues(rawArgs, 'folder');
  const request = { path, lastMs, untilMs, command: commandOf(args, from) };
  let isComplete = false;
  const take = async (signal: AbortSignal, output: CommandOutput) => {
    const isNatsGiven = from.length > 0 ? isOnNats(args) : isOverNats(args);
    const localCluster = isNatsGiven || from.length > 0 ? undefined : findClusterOfHosts(args);
    const usesNats = isNatsGiven || localCluster !== undefined;
    const sources = await findInFolders(from.length > 0 || usesNats ? from : findLocalFolders(args));
    if (!usesNats) return takeLastMinutes({ sources, absent: new Map() }, request, signal, output);
    const nats = operatorNatsOptions({ ...args, cluster: localCluster ?? args.cluster }, 'troupe trace record');
    const cluster = localCluster ?? (await chooseCluster(args, nats, signal));
    const link = await connectNats({ ...nats, signal, connectTimeoutMs: natsTimeoutMs });
    try {
      return await takeLastMinutes(await findOnHosts(link.nats, cluster, sources), request, signal, output);
    } finally {
      await link.close();
    }
  };
  const run = async (signal: AbortSignal, output: CommandOutput) => {
    isComplete = await take(signal, output).catch((error: NodeJS.ErrnoException) => {
      if (error.syscall === undefined) throw error;
      throw new InputError([
        { file: path, what: `cannot be written: ${error.message}`, fix: 'name another file with -o' },
      ]);
    });
  };
  const ended = await runWithLog(args, { fields: { trace: path }, secrets: secretsOf(args) }, (output) =>
    untilSignal((signal) => run(signal, output), { log: output.log }),
  );
  return ended === 0 && !isComplete ? 1 : ended;
}

/** Returns the command that takes the same trace again. It has no credentials. */
function commandOf(args: LastArgs, from: readonly string[]): string {
  const servers = args.nats?.replace(/\/\/[^/,]*@/g, '//');
  const options = [
    ['-o', args.output],
    ['--last', args.last],
    ['--nats', servers],
    ['--cluster', args.cluster],
    ...from.map((folder) => ['--folder', folder]),
  ];
  const words = options.flatMap(([name, value]) => (value === undefined ? [] : `${name} ${shellQuote(value)}`));
  return `troupe trace record ${words.join(' ')}`;
}
