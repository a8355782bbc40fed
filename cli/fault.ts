/** `troupe fault`: injects faults into a live cluster, lists them and heals them. */

import type { ArgsDef } from 'citty';
import { type ParsedOptions, readFaultDuration } from '../faults/commands/fault-arguments.ts';
import { type FaultClient, prepareCommand } from '../faults/commands/fault-client.ts';
import { optionName } from '../faults/fault-definition.ts';
import { FaultError } from '../faults/fault-error.ts';
import { type FaultKind, faultCatalog, faultKinds } from '../faults/kinds/fault-catalog.ts';
import { InputError } from '../protocol/text/input-error.ts';
import { connectHosts } from './fault/fault-client.ts';
import { durationArgs, faultArguments, parseFaultArguments, readUsage } from './fault/fault-options.ts';
import { makeFaultCommand, sendFault } from './fault/send-fault.ts';
import { healFaults, listFaults } from './fault/table.ts';
import { untilSignal } from './live/until-signal.ts';
import { clusterArgs } from './nats/reach-cluster.ts';
import { UsageError } from './shared/arguments.ts';
import { type CliCommand, type CommandGroup, defineCommand } from './shared/cli-command.ts';

/** The faults that the help lists first. All others follow in their own order. */
const firstKinds: readonly FaultKind[] = [
  'cut',
  'slow',
  'lose',
  'corrupt',
  'hold',
  'reorder',
  'duplicate',
  'throttle',
  'refuse',
  'reset',
  'crash',
  'shutdown',
  'restart',
  'pause',
  'disk',
  'decay',
  'skew',
];

const list = defineCommand({
  description: 'Lists the active faults.',
  examples: formatExamples(['list', 'list --json']),
  args: { json: { type: 'boolean', description: 'Prints JSON, one object per line' }, ...clusterArgs },
  run: ({ args }) => withHosts(args as unknown as ParsedOptions, (hosts) => listFaults(hosts, args.json === true)),
});

const heal = defineCommand({
  description: 'Heals faults.',
  examples: formatExamples(['heal cut-4f1a9c', 'heal --all']),
  args: {
    ids: { type: 'positional', description: 'The IDs that troupe fault list shows', required: false },
    all: { type: 'boolean', description: 'Heals all faults' },
    ...clusterArgs,
  },
  run({ args }) {
    const ids = args._;
    if ((ids.length === 0) === (args.all !== true))
      throw new UsageError('troupe fault heal needs ids, or --all', 'see them with troupe fault list');
    return withHosts(args as unknown as ParsedOptions, (hosts) => healFaults(hosts, args.all === true ? 'all' : ids));
  },
});

/** The command. */
export const command: CommandGroup = {
  description:
    'Injects, lists and heals faults in a live cluster. Exit code: 0 done, 1 failed on some hosts or bad input, 2 bad usage.',
  examples: `EXAMPLES

  troupe fault cut node-3 node-4 --for 60s      partitions the two for a minute
  troupe fault cut node-3                       isolates node-3 until Ctrl-C
  troupe fault crash kube-scheduler             kill -9 on all its replicas
  troupe fault crash master.scheduler.0         kill -9 on one
  troupe fault crash node-2 --for 5m            powers off a machine for five minutes
  troupe fault pause host/b --for 20s --nats nats://10.0.0.1:4222
                                                pauses one host of several, over NATS
  troupe fault list                             lists the active faults and their impact
  troupe fault heal --all                       heals all faults

With --for, a fault lasts this long on the cluster's clock. With --forever it lasts until it is healed. With neither it
lasts as long as the command runs: Ctrl-C heals it, and it expires ten seconds after the command is killed.
`,
  parts: {
    ...Object.fromEntries(
      [...new Set([...firstKinds, ...faultKinds])].map((kind) => [optionName(kind), faultCommand(kind)]),
    ),
    list,
    heal,
  },
};

function faultCommand(kind: FaultKind): CliCommand {
  const { says, endedBy, examples } = faultCatalog[kind];
  const name = optionName(kind);
  const args = faultArguments(kind);
  return defineCommand({
    description: says,
    examples: formatExamples(examples),
    args: { ...args, ...(endedBy !== 'nothing' && durationArgs), ...clusterArgs },
    run(line) {
      const options = line.args as unknown as ParsedOptions;
      checkPositionals(name, args, line.args._);
      const request = makeFaultCommand(
        parseFaultArguments(kind, options),
        readUsage(() => readFaultDuration(options)),
      );
      return withHosts(options, async (hosts, signal) => {
        const prepared = await prepareCommand(hosts, request).catch((error) => {
          if (!(error instanceof FaultError)) throw error;
          throw new InputError([{ file: `troupe fault ${name}`, what: error.what, fix: error.fix }]);
        });
        return sendFault(hosts, prepared, signal);
      });
    },
  });
}

function checkPositionals(name: string, args: ArgsDef, positionals: readonly string[]): void {
  const expected = Object.values(args).filter(({ type }) => type === 'positional').length;
  const extra = positionals[expected];
  if (extra === undefined) return;
  throw new UsageError(`troupe fault ${name} takes no "${extra}"`, `see troupe fault ${name} --help`);
}

/** Connects to the hosts of the cluster and runs `act`. The signal fires when the process is asked to end. */
async function withHosts(
  options: ParsedOptions,
  act: (hosts: FaultClient, signal: AbortSignal) => Promise<number>,
): Promise<number> {
  let code = 0;
  await untilSignal(async (signal) => {
    const access = await connectHosts(options, signal).catch((error) => {
      if (!signal.aborted) throw error;
    });
    if (access === undefined) return;
    try {
      code = await act(access.hosts, signal);
    } finally {
      await access.close();
    }
  });
  return code;
}

function formatExamples(lines: readonly string[]): string {
  return `EXAMPLES\n\n${lines.map((line) => `  troupe fault ${line}\n`).join('')}`;
}
