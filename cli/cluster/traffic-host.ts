/** Chooses the host that sends the traffic of `troupe cluster traffic --nats`, and passes the requests on to it. */

import { setTimeout as pause } from 'node:timers/promises';
import type { NatsConnection } from 'nats';
import { liveHosts, readCluster } from '../../deploy/hosts/cluster-admin.ts';
import { trafficSubject } from '../../deploy/hosts/host-traffic.ts';
import type { TrafficCommand } from '../../deploy/live/live-traffic.ts';
import { InputError } from '../../protocol/text/input-error.ts';
import type { ClusterArgs } from '../nats/reach-cluster.ts';
import { withCluster } from '../nats/visit.ts';

/** Sends a request about traffic to a cluster. @throws InputError where it refuses, or does not answer */
export type AskTraffic = <Answer>(request: TrafficCommand) => Promise<Answer>;

/** How long a host may take to answer. */
const answerTimeoutMs = 10_000;
/** How long requests for results are retried while NATS is unreachable. */
const retryForMs = 15_000;
const retryPauseMs = 500;

/** Connects to the host that the options choose, and runs `send`. Returns the exit code. @throws InputError */
export function withTrafficHost(
  args: ClusterArgs & { readonly host?: string | undefined },
  command: string,
  send: (ask: AskTraffic, signal: AbortSignal) => Promise<void>,
): Promise<number> {
  return withCluster(args, command, async ({ nats }, cluster, signal) => {
    const host = await chooseHost(nats, cluster, args.host, command);
    const ask = async <Answer>(request: TrafficCommand): Promise<Answer> => {
      const deadline = performance.now() + (request.do === 'traffic-results' ? retryForMs : 0);
      for (;;) {
        const answer = await nats
          .request(trafficSubject(cluster, host), JSON.stringify(request), { timeout: answerTimeoutMs })
          .then(
            (reply) => reply.json<Answer & { error?: string }>(),
            () => undefined,
          );
        if (answer?.error !== undefined)
          throw new InputError([{ file: command, what: `host ${host}: ${answer.error}` }]);
        if (answer !== undefined) return answer;
        if (performance.now() >= deadline || signal.aborted) {
          const fix = 'see troupe cluster hosts, and send from another one with --host NAME';
          throw new InputError([
            { file: command, what: `host ${host}, which sends the traffic, does not answer`, fix },
          ]);
        }
        await pause(retryPauseMs);
      }
    };
    await send(ask, signal);
    return 0;
  });
}

/** Returns the wanted host, or else one with an API server, if it can send traffic. @throws InputError, HostsError */
async function chooseHost(
  nats: NatsConnection,
  cluster: string,
  wanted: string | undefined,
  file: string,
): Promise<string> {
  const document = await readCluster(nats, cluster);
  const hasApiServer = (name: string) => Number((document.hosts[name]?.roles.apiserver ?? []).length > 0);
  const living = [...(await liveHosts(nats, document))].sort().sort((a, b) => hasApiServer(b) - hasApiServer(a));
  const chosen = living.find((name) => wanted === undefined || name === wanted);
  if (chosen !== undefined) return chosen;
  const what = wanted === undefined ? `cluster ${cluster} has no running host` : `no host ${wanted} is running`;
  const fix =
    living.length === 0 ? 'start one with troupe up --nats URL' : `the running hosts are ${living.join(', ')}`;
  throw new InputError([{ file, what, fix }]);
}
