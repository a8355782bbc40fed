/** Plays a scenario of the control plane in Troupe. */

import type { Lease } from '../../protocol/objects.ts';
import { fault } from '../scenarios/fault-words.ts';
import { startTestCluster, type TestCluster } from '../test-cluster.ts';
import { type ApiFigures, type ApiScenario, idleDeployment, standbySeconds } from './api-scenario.ts';

/** Returns the figures of a scenario in Troupe. */
export function simulateApi(scenario: ApiScenario, seed = 1): ApiFigures {
  const { isElected } = scenario;
  const name = scenario.fault;
  const cluster = startTestCluster({
    seed,
    nodes: 1,
    controlPlane: { apiserver: 2, 'controller-manager': isElected ? 2 : 1 },
    settings: { 'kube-controller-manager': { 'leader-elect': isElected } },
  });
  const { engine } = cluster;
  const secondsSince = (fromMs: number) => Math.round((engine.now() - fromMs) / 100) / 10;
  const index = isElected ? (leads(cluster, 0) ? 0 : 1) : 0;
  const manager = `c.master.controller-manager.${index}`;
  const server = `c.master.apiserver.${index}`;
  const servers = new Set<string>();
  engine.record({
    delivered: ({ from }, receiver) => {
      if (from.startsWith(manager) && receiver.startsWith(cluster.cluster.apiserver)) servers.add(receiver);
    },
  });
  cluster.advance(10_000);
  deploy(cluster, 'first');
  cluster.advance(1000);
  const connections = servers.size;
  fault(cluster, name, server.slice(2), name === 'cut' ? 'master.etcd.0' : manager.slice(2));
  if (!isElected) {
    const fromMs = engine.now();
    deploy(cluster, 'second');
    return { connections, actsAgain: secondsSince(fromMs) };
  }
  const election = engine.inspectActor(`${manager}.leader-election`)?.state as { observed: Lease };
  const renewedMs = Date.parse(election.observed.spec?.renewTime ?? '');
  cluster.until('the leader gives up', () => !leads(cluster, index));
  const stepsDown = secondsSince(renewedMs);
  cluster.until('another one leads', () => leads(cluster, 1 - index));
  const figures = { connections, stepsDown, takesOver: secondsSince(renewedMs) };
  if (name === 'forget') return figures;
  // The former leader is a standby on that server now.
  cluster.advance(standbySeconds * 1000);
  return { ...figures, standbyReconnects: servers.size - connections };
}

/** Returns whether a controller manager runs its controllers. */
function leads({ engine }: TestCluster, index: number): boolean {
  const election = engine.summarizeActor(`c.master.controller-manager.${index}.leader-election`);
  return JSON.stringify(election?.stateValue ?? '').includes('leading');
}

function deploy(cluster: TestCluster, name: string): void {
  cluster.create(idleDeployment(name));
  const hasReplicaSet = () => cluster.list('replicasets.apps', { labelSelector: `app=${name}` }).length > 0;
  cluster.until(`${name} has a ReplicaSet`, hasReplicaSet);
}
