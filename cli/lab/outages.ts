/** `troupe lab outages`: lists the published outages, plays one with its page, or checks them with many seeds. */

import { findOutage, shippedOutages } from '../../lab/runs/outages/shipped-outages.ts';
import { pageArgs } from '../live/page-access.ts';
import { isTurnedOff, refuseExtra, UsageError } from '../shared/arguments.ts';
import { defineCommand, flag, input, option } from '../shared/cli-command.ts';
import { parsePort } from '../shared/ports.ts';
import { checkOutages } from './outages/outage-check.ts';
import { listOutages } from './outages/outage-list.ts';
import { showOutage } from './outages/outage-page.ts';
import { jobsArg, parseJobs, parseSeedRange } from './seeds.ts';

/** The command. */
export const command = defineCommand({
  description:
    'Lists published Kubernetes outages, and runs them as published and with their fix. Exit code: 0 done, 1 an outage does not match its story, or bad input, 2 bad usage, 130 stopped by Ctrl-C.',
  examples: `EXAMPLES

  troupe lab outages                     lists them by theme
  troupe lab outages priorities          shows its impact, and serves its page until Ctrl-C
  troupe lab outages outage/story.yaml   the same for your own, from troupe init outage
  troupe lab outages --seeds 1..20       checks that each fails, and passes with its fix
  troupe run priorities --variant fixed  prints the timeline of one run
`,
  args: {
    outage: input({
      type: 'positional',
      description: 'The name of an outage, or a story file',
      valueHint: 'NAME',
      required: false,
    }),
    'no-page': flag('Serves no page'),
    'page-port': pageArgs['page-port'],
    seeds: option('FIRST..LAST', 'Checks the outage, or all of them, with these seeds'),
    jobs: jobsArg,
    json: flag('Prints the list as JSON, or with --seeds the number of outages that match their story'),
  },
  async run({ args }) {
    const name = args.outage;
    refuseExtra(args._, 1);
    if (args.json && name !== undefined && args.seeds === undefined)
      throw new UsageError(
        '--json is only for the list and for --seeds',
        'for a run as JSON, write troupe run NAME --json',
      );
    const jobs = parseJobs(args.jobs);
    const asJson = args.json === true;
    if (args.seeds !== undefined) {
      const outages = name === undefined ? shippedOutages() : [findOutage(name)];
      return checkOutages(outages, parseSeedRange(args.seeds), { jobs, asJson });
    }
    if (name === undefined) return listOutages(shippedOutages(), { asJson });
    const port = isTurnedOff(args, 'page') ? undefined : parsePort(args['page-port'] ?? '0', 'page-port');
    return showOutage(findOutage(name), { port, jobs });
  },
});
