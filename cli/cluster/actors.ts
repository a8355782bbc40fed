/** `troupe cluster actors`: lists the actors on the hosts of a cluster, with their host and state. */

import type { ListedActivity } from '../../deploy/hosts/actor-list.ts';
import { liveHosts, readCluster } from '../../deploy/hosts/cluster-admin.ts';
import { type PlacedActor, queryActors } from '../../deploy/hosts/query-hosts.ts';
import type { NatsClient } from '../../engine/nats/nats-client.ts';
import { describeState } from '../../engine/statechart/state-name.ts';
import { natsClusterArgs } from '../nats/options.ts';
import { withCluster } from '../nats/visit.ts';
import { defineCommand, jsonLines, under } from '../shared/cli-command.ts';
import { formatColumns } from '../shared/columns.ts';
import { subjectPatterns } from '../shared/subject-patterns.ts';
import { printJson, printLine, printWarning } from '../shared/terminal.ts';

/** The command. */
export const command = defineCommand({
  description:
    'Lists the actors of a cluster on NATS with their hosts and states. Exit code: 0 listed, 1 there are none, a host did not answer, or an error, 2 bad usage.',
  examples: `EXAMPLES

  troupe cluster actors --nats nats://10.0.0.1:4222  all actors
  troupe cluster actors node.node-7                  everything on a node
  troupe cluster actors 'node.*.kubelet'             all kubelets

In a subject, * matches one token and > matches the rest. Without either, it selects that address
and everything under it. The cluster's name may be omitted.

The state of a controller or an API server also names its oldest sync or request, the stage where
that is waiting, and how many more there are. The JSON lists them as "activities".
`,
  args: {
    subject: { type: 'positional', required: false, description: 'Only actors under this subject' },
    ...natsClusterArgs,
    ...under('output', { json: jsonLines }),
  },
  async run({ args }) {
    return await withCluster(args, 'troupe cluster actors', (link, cluster) =>
      listActors(link, cluster, args.subject, args.json === true),
    );
  },
});

async function listActors(
  { nats }: NatsClient,
  cluster: string,
  subject: string | undefined,
  asJson: boolean,
): Promise<number> {
  const document = await readCluster(nats, cluster);
  const living = [...(await liveHosts(nats, document))];
  const calls = await Promise.all(
    subjectPatterns(cluster, subject).map((one) => queryActors(nats, cluster, living, one)),
  );
  const found = calls.flatMap((call) => call.actors);
  const silent = [...new Set(calls.flatMap((call) => call.silent))];
  if (asJson) for (const actor of found) printJson(JSON.stringify(actor));
  else if (found.length > 0) for (const line of formatColumns(actorRows(found))) printLine(line);
  else
    printLine(
      subject === undefined ? `there are no actors in cluster ${cluster}` : `there are no actors under ${subject}`,
    );
  for (const host of silent) printWarning(`host ${host} did not answer: its actors are not listed`);
  return found.length > 0 && silent.length === 0 ? 0 : 1;
}

function actorRows(found: readonly PlacedActor[]): string[][] {
  const head = ['ADDRESS', 'HOST', 'KIND', 'LIFE', 'STATE'];
  const rows = found.map(({ address, host, kind, incarnation, state, activities = [] }) => {
    return [
      address,
      host,
      kind,
      String(incarnation),
      `${describeState(state) || '-'}${describeActivities(activities)}`,
    ];
  });
  return [head, ...rows];
}

/** Names the oldest sync or request with its stage, and how many more there are: `: default/web scaling, +2`. */
function describeActivities([oldest, ...more]: readonly ListedActivity[]): string {
  if (oldest === undefined) return '';
  return `: ${oldest.about} ${oldest.stage}${more.length === 0 ? '' : `, +${more.length}`}`;
}
