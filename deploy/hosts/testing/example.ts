/** The cluster, processes and join requests that tests of hosts start from. */

import { singleControlPlane } from '../../../cluster/cluster-spec.ts';
import type { CodeVersion } from '../../../engine/process/code-version.ts';
import { HostsError } from '../../nats/hosts-error.ts';
import { addHost, type JoinRequest } from '../claims.ts';
import {
  type ClusterDocument,
  createClusterDocument,
  type HostProcess,
  type InitialCluster,
} from '../cluster-document.ts';
import { parseRoles } from '../role-claims.ts';

/** The code version that all hosts run in tests. */
export const code: CodeVersion = { version: '1.0.0', fingerprint: 'aaaaaaaaaaaa' };

/** A cluster with three members of etcd. */
export const initialCluster: InitialCluster = {
  frame: {
    name: 'c',
    controlPlane: { ...singleControlPlane, etcd: 3, apiserver: 2, scheduler: 1, 'controller-manager': 1, dns: 2 },
    settings: {},
    images: [],
  },
  seed: 7,
  foundedAt: Date.UTC(2026, 0, 1),
};

/** The document of that cluster before any host has joined. */
export const emptyDocument: ClusterDocument = createClusterDocument(initialCluster, code, 'a');

/** An observer of a membership that ignores everything. */
export const silentObserver = { uncertain() {}, confirmed() {}, lost() {}, changed() {} };

/** Returns a process with this ID. */
export function processOf(id: string): HostProcess {
  return { id, machine: `machine-${id}`, pid: 100, pidSpace: '' };
}

/** Returns a join request with roles as on the command line, and a number of nodes. */
export function joinRequest(roles: string, nodes = 0, more: Partial<JoinRequest> = {}): JoinRequest {
  return { roles: parseRoles(roles), nodes: [{ count: nodes }], takeOver: [], data: {}, ...more };
}

/** Adds a host to the document. */
export function withJoinedHost(
  document: ClusterDocument,
  host: string,
  request: JoinRequest = joinRequest(''),
  living: readonly string[] = [],
): ClusterDocument {
  return addHost(document, host, processOf(`${host}-id`), request, new Set(living), Date.UTC(2026, 0, 2));
}

/** Returns the HostsError that an action throws. @throws Error when the action succeeds */
export async function refusalOf(action: () => unknown): Promise<HostsError> {
  try {
    await action();
  } catch (error) {
    if (error instanceof HostsError) return error;
    throw error;
  }
  throw new Error('it was not refused');
}
