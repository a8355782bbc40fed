/** `troupe outages`: lists the published outages, plays one with its page, or checks them with many seeds. */

import { findOutage, shippedOutages } from '../lab/outages/shipped-outages.ts';
import { parseJobs, parseSeedRange } from './lab/seeds.ts';
import { checkOutages } from './outages/outage-check.ts';
import { listOutages } from './outages/outage-list.ts';
import { showOutage } from './outages/outage-page.ts';
import { isTurnedOff, UsageError } from './shared/arguments.ts';
import { defineCommand } from './shared/cli-command.ts';
import { parsePort } from './shared/ports.ts';

/** The command. */
export const command = defineCommand({
  description:
    'Lists published outages of Kubernetes clusters, and plays them as published and with their fix. Exit code: 0 done, 1 an outage does not go as its story says, or bad input, 2 bad usage, 130 stopped by Ctrl-C.',
  examples: `EXAMPLES

  troupe outages                            lists them by theme
  troupe outages priorities                 says what this one cost, and serves its page until Ctrl-C
  troupe outages priorities --no-page       only says what it cost
  troupe outages outage/story.yaml          the same for a story of your own
  troupe outages --seeds 1..20              does each fail as published and pass with its fix, with all these seeds?
  troupe run priorities --variant fixed     prints all that happens in one run
  troupe init outage                        writes the story of an outage of your own
`,
  args: {
    outage: {
      type: 'positional',
      description: 'The outage to play: its name, or the YAML file of your own',
      valueHint: 'NAME',
      required: false,
    },
    'no-page': { type: 'boolean', description: 'Serves no page' },
    'page-port': { type: 'string', description: 'The port of the page; by default any free one', valueHint: 'P' },
    seeds: { type: 'string', description: 'Checks the outage, or all, with these seeds', valueHint: '1..20' },
    jobs: { type: 'string', description: 'The number of parallel runs; by default one per core', valueHint: 'N' },
    json: { type: 'boolean', description: 'Prints the list as JSON' },
  },
  async run({ args }) {
    const [name, extra] = args._;
    if (extra !== undefined) throw new UsageError('troupe outages takes one outage', `leave ${extra} out`);
    if (args.json && (name ?? args.seeds) !== undefined)
      throw new UsageError('--json is for the list', 'for a run as JSON, write troupe run NAME --json');
    const jobs = parseJobs(args.jobs);
    if (args.seeds !== undefined)
      return checkOutages(name === undefined ? shippedOutages() : [findOutage(name)], parseSeedRange(args.seeds), jobs);
    if (name === undefined) return listOutages(shippedOutages(), { asJson: args.json === true });
    const port = isTurnedOff(args, 'page') ? undefined : parsePort(args['page-port'] ?? '0', 'page-port');
    return showOutage(findOutage(name), { port, jobs });
  },
});
