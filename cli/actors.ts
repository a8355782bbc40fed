/** `troupe actors`: lists the actors on the hosts of a cluster, with their host and state. */

import type { ListedActivity } from '../deploy/hosts/actor-list.ts';
import { liveHosts, readCluster } from '../deploy/hosts/cluster-admin.ts';
import { type PlacedActor, queryActors } from '../deploy/hosts/query-hosts.ts';
import type { NatsClient } from '../engine/nats/nats-client.ts';
import { describeState } from '../engine/statechart/state-name.ts';
import { natsClusterArgs } from './nats/options.ts';
import { withCluster } from './nats/visit.ts';
import { defineCommand } from './shared/cli-command.ts';
import { formatColumns } from './shared/columns.ts';
import { subjectPatterns } from './shared/subject-patterns.ts';
import { printJson, printLine, printWarning } from './shared/terminal.ts';

/** The command. */
export const command = defineCommand({
  description:
    'Lists the actors of a cluster with their hosts and states. Exit code: 0 listed, 1 there are none, a host did not answer, or an error, 2 bad usage.',
  examples: `EXAMPLES

  troupe actors --nats nats://10.0.0.1:4222             all of them
  troupe actors master.etcd                             the members of etcd
  troupe actors node.node-7                             all that is on a node
  troupe actors 'node.*.kubelet'                        the kubelets
  troupe actors 'c.node.*.pod.>' --json                 pods and their containers, an object a line

A subject is one of NATS: * stands for one token, > for all that follow. Without either, what is at that address and
all that is under it. The cluster's name may be left away.

The state of a controller or an API server also names its oldest sync or request, the stage at which that waits, and how
many more there are. The JSON has them as "activities".
`,
  args: {
    subject: { type: 'positional', required: false, description: 'Only actors under this subject' },
    ...natsClusterArgs,
    json: { type: 'boolean', description: 'Prints JSON, one object per line' },
  },
  async run({ args }) {
    return await withCluster(args, 'troupe actors', (link, cluster) =>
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
  else printLine(subject === undefined ? `no actor lives in cluster ${cluster}` : `no actor lives under ${subject}`);
  for (const host of silent) printWarning(`host ${host} did not answer: who lives there is not listed`);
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
