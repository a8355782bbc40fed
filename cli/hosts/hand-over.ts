/**
 * What a host hands over before its actors end, as the components of Kubernetes do at SIGTERM. Otherwise the other hosts
 * would find out by timeouts.
 */

import { once } from 'node:events';
import { setTimeout as pause } from 'node:timers/promises';
import type { LeaderElectionState } from '../../actors/client-go/leader-election/actor.ts';
import { releaseLease } from '../../actors/client-go/leader-election/lease.ts';
import { externalMachine } from '../../cluster/cluster-part.ts';
import type { LiveHost } from '../../deploy/hosts/live-host.ts';
import type { Membership } from '../../deploy/hosts/membership.ts';
import type { Engine } from '../../engine/engine.ts';
import { ClusterClient } from '../../gateway/cluster/cluster-client.ts';
import type { Message } from '../../protocol/message.ts';
import type { ObjectGet, ObjectReplace, RequestSucceeded } from '../../protocol/messages/api.ts';
import type { LeaderMove, MemberDescribe, MemberList, MemberListed } from '../../protocol/messages/etcd.ts';
import type { Lease } from '../../protocol/objects.ts';
import { childAddress, controlPlaneAddress } from '../../protocol/subjects.ts';

/** How long all of it may take, in ms. The last hosts of a cluster find nobody who takes anything. */
const handOverMaxMs = 5_000;
/** How long a call may take, in ms. */
const callMaxMs = 2_000;
const pollMs = 20;

/** The host that ends, and a client on it. */
interface EndingHost extends Pick<LiveHost, 'liveCluster' | 'part' | 'transport'> {
  readonly client: ClusterClient;
}

/**
 * Hands over what a host leads and serves, if there are others. It never fails: they can do without it. Nobody else may
 * use the host's client any more.
 */
export async function handOver({ liveCluster, part, transport }: LiveHost, membership: Membership): Promise<void> {
  const others = Object.entries(membership.document.hosts).filter(([name]) => name !== part.host);
  const hasOthers = others.some(([, { leftAt, roles }]) => leftAt === undefined && Object.keys(roles).length > 0);
  if (!hasOthers || !membership.isCertainlyValid()) return;
  const { engine, cluster } = liveCluster;
  const client = new ClusterClient(engine, cluster.hostActorAddress('gateway'), externalMachine);
  const isOver = AbortSignal.timeout(handOverMaxMs);
  const steps = async () => {
    for (const step of [releaseLeases, moveLeadership, drainApiServers])
      if (!isOver.aborted) await step({ client, liveCluster, part, transport }, isOver);
  };
  // A run that has failed answers nothing, or throws. It has reported that itself.
  await Promise.race([steps(), once(isOver, 'abort')]).catch(() => {});
}

/** Stops the candidates that give their Lease back, and does it for them. Others wait until theirs has expired. */
async function releaseLeases({ client, liveCluster, part }: EndingHost): Promise<void> {
  const { engine, cluster } = liveCluster;
  for (const [component, indexes = []] of Object.entries(part.masters)) {
    for (const index of indexes) {
      const address = controlPlaneAddress(cluster.spec.name, component, index);
      const election = engine.inspectActor(childAddress(address, 'leader-election'));
      const { input } = (election?.state ?? {}) as Partial<LeaderElectionState>;
      if (input?.releasesOnCancel !== true) continue;
      engine.stop(address);
      const target = { resource: 'leases.coordination.k8s.io', namespace: input.namespace, name: input.name };
      const found = await client.request<ObjectGet>(cluster.apiserver, 'object.get', target, { deadlineMs: callMaxMs });
      const lease = found.type === 'request.succeeded' ? ((found as RequestSucceeded).body.object as Lease) : undefined;
      if (lease?.spec?.holderIdentity !== input.identity) continue;
      const body = { ...target, object: releaseLease(lease, client.now()) };
      await client.request<ObjectReplace>(cluster.apiserver, 'object.replace', body, { deadlineMs: callMaxMs });
    }
  }
}

/** Lets the API servers finish what the other hosts have asked them for, and nothing new. */
async function drainApiServers(
  { client, liveCluster, part, transport }: EndingHost,
  isOver: AbortSignal,
): Promise<void> {
  const { engine, cluster } = liveCluster;
  await transport.leaveGroups();
  for (const index of part.masters.apiserver ?? [])
    await drainApiServer(engine, client, controlPlaneAddress(cluster.spec.name, 'apiserver', index), isOver);
}

/** Stops an API server once it has answered all requests that have reached this host. */
export async function drainApiServer(
  engine: Engine,
  client: ClusterClient,
  address: string,
  isOver: AbortSignal,
): Promise<void> {
  // Requests that have just arrived may still be in the engine's queue. This read from the cache is behind them.
  const read = { resource: 'namespaces', name: 'default', resourceVersion: '0' };
  await client.request<ObjectGet>(address, 'object.get', read, { deadlineMs: callMaxMs });
  while (!isOver.aborted && (engine.summarizeActor(address)?.activities ?? []).length > 0) await pause(pollMs);
  // Its clients see that their watches have ended, and open them at another one.
  engine.stop(address);
}

/** Moves the leadership of etcd to the first member that answers, as etcd does when it is stopped. */
async function moveLeadership({ client, liveCluster, part }: EndingHost): Promise<void> {
  const ask = <Asked extends Message>(member: string, type: Asked['type'], body: Asked['body']) =>
    client.request<Asked>(member, type, body, { deadlineMs: callMaxMs });
  for (const index of part.masters.etcd ?? []) {
    const member = controlPlaneAddress(liveCluster.cluster.spec.name, 'etcd', index);
    const { type, body } = (await ask<MemberList>(member, 'member.list', undefined)) as MemberListed;
    if (type !== 'member.listed' || body.leader !== member) continue;
    const others = body.voters.filter((voter) => voter !== member);
    const describe = async (voter: string) => {
      const answer = await ask<MemberDescribe>(voter, 'member.describe', undefined);
      return answer.type === 'member.described' ? voter : Promise.reject(new Error(answer.type));
    };
    const to = await Promise.any(others.map(describe)).catch(() => undefined);
    if (to !== undefined) await ask<LeaderMove>(member, 'leader.move', { to });
  }
}
