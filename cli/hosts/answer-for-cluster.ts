/**
 * Answers the requests on a host's control socket, and those of its page, for the whole cluster. So commands on its machine
 * need no NATS options.
 *
 *   {"do":"document"}                        the cluster's document
 *   {"do":"relay","host":"b","request":{…}}  the answer of a host to a request about faults; null without one
 */

import type { NatsConnection } from 'nats';
import { controlClusterTime } from '../../deploy/hosts/control-clock.ts';
import type { LiveHost } from '../../deploy/hosts/live-host.ts';
import type { Membership } from '../../deploy/hosts/membership.ts';
import { natsFaultClient } from '../../deploy/hosts/nats-faults.ts';
import { isTrafficCommand } from '../../deploy/live/live-traffic.ts';
import { isTimeRequest } from '../../deploy/live/time-control.ts';
import type { FaultRequest } from '../../faults/commands/fault-requests.ts';
import type { ClusterClient } from '../../gateway/cluster/cluster-client.ts';
import { answerApply, isApplyRequest } from '../../gateway/live/answer-apply.ts';

/** The host that answers. */
interface AnsweringHost {
  readonly nats: NatsConnection;
  readonly membership: Membership;
  readonly host: LiveHost;
  readonly client: ClusterClient;
}

/** Carries out a request. @throws Error with what is wrong in it; HostsError */
export async function answerForCluster(
  { nats, membership, host, client }: AnsweringHost,
  request: unknown,
): Promise<unknown> {
  const { cluster } = membership;
  if (isTimeRequest(request))
    return controlClusterTime(nats, cluster, request, { host: membership.host, clock: host.clock });
  if (isTrafficCommand(request)) return host.traffic.answer(request);
  if (isApplyRequest(request)) return answerApply(client, host.liveCluster.cluster.apiserver, request);
  const fields = Object(request) as { do?: unknown; host?: unknown; request?: FaultRequest };
  if (fields.do === 'document') return membership.refresh().catch(() => membership.document);
  if (fields.do === 'faults') return host.faults.answer(request);
  if (fields.do !== 'relay' || typeof fields.host !== 'string' || fields.request === undefined)
    throw new Error('this is one of several hosts, and does not know this request: use the same version of Troupe');
  if (fields.host === membership.host) return host.faults.answer(fields.request);
  return (await natsFaultClient(nats, cluster, async () => []).request(fields.host, fields.request)) ?? null;
}
