/** The options of `troupe up --story`, and those of `troupe up` that do not go with it. */

import { basename, extname } from 'node:path';
import { UsageError } from '../shared/arguments.ts';
import { flag, input, option, under } from '../shared/cli-command.ts';

/** The options. */
export const drillArgs = under('drill', {
  story: input(
    option(
      'STORY',
      "Starts this story's cluster, runs the story, and ends with its verdict (docs/reference/drills.md)",
    ),
  ),
  variant: option('NAME', 'Runs a variant of the story, such as fixed'),
  hide: flag("Hides the story's explanations and its timeline until the end, and shows only alerts"),
});

/** The options that describe a cluster, which the story does. */
const clusterOptions = [
  ...[
    'config',
    'cluster',
    'nodes',
    'hollow-nodes',
    'zones',
    'cpu',
    'memory',
    'pods',
    'gpus',
    'node-group',
    'control-plane',
    'etcd',
  ],
  ...['api-servers', 'dns', 'addon', 'images', 'missing-image'],
];

/** Refuses options that need `--story`, or cannot be used with it. @throws UsageError */
export function checkDrillOptions(args: Readonly<Record<string, unknown>>): void {
  const isGiven = (name: string) => args[name] !== undefined && args[name] !== false;
  if (args.story === undefined) {
    const name = ['variant', 'hide'].find(isGiven);
    if (name !== undefined) throw new UsageError(`--${name} needs --story`, 'add, for example, --story priorities');
    return;
  }
  const refuse = (what: string, why: string, fix: string) => {
    throw new UsageError(`${what} cannot be used with --story: ${why}`, fix);
  };
  const described = clusterOptions.find(isGiven);
  if (described !== undefined)
    refuse(`--${described}`, 'the story describes the cluster', 'omit it, or use --set, such as --set cluster.nodes=5');
  for (const name of ['nats', 'serve-nats', 'hosts'].filter(isGiven))
    refuse(`--${name}`, 'a drill runs in one process', 'omit it, or use troupe run STORY --nats URL on running hosts');
  for (const name of ['data-dir', 'restore'].filter(isGiven))
    refuse(`--${name}`, 'a drill begins with a new cluster', 'omit it; the trace keeps what has happened');
  if (args.speed === 'max') refuse('--speed max', 'nobody could act in time', 'give a number, such as 10');
}

/** Returns the file in which a drill is recorded without `--record`. */
export function defaultTraceOf(story: string): string {
  return `drill-${basename(story, extname(story)).replace(/[^\w-]/g, '') || 'story'}.troupe`;
}
