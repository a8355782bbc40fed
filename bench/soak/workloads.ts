/** The pods of the soak, which its controllers, schedulers and kubelets keep running. */

import { setTimeout as pause } from 'node:timers/promises';
import { type ApiClient, ApiError, type ApiList } from './api-client.ts';

const replicas = 4;
const app = (name: string, kind: 'Deployment' | 'StatefulSet') => ({
  kind,
  metadata: { name },
  spec: {
    replicas,
    selector: { matchLabels: { app: name } },
    ...(kind === 'StatefulSet' && { serviceName: name, podManagementPolicy: 'Parallel' }),
    template: {
      metadata: { labels: { app: name } },
      spec: { containers: [{ name, image: 'nginx', ports: [{ containerPort: 80 }] }] },
    },
  },
});
const workloads = { deployments: app('web', 'Deployment'), statefulsets: app('store', 'StatefulSet') };

interface WithStatus {
  readonly status: {
    readonly conditions?: readonly { readonly type: string; readonly status: string }[];
    readonly readyReplicas?: number;
  };
}

/** Creates the workloads, with several attempts: a control plane that has just started answers late. */
export async function startWorkloads([client]: readonly ApiClient[]): Promise<void> {
  for (const [resource, object] of Object.entries(workloads)) {
    const path = `/apis/apps/v1/namespaces/default/${resource}`;
    const isThere = (error: unknown) => error instanceof ApiError && error.code === 409;
    while (!(await client?.call('POST', path, object).catch(isThere))) await pause(1_000);
  }
}

/** Waits until all nodes and all pods are ready, as every API server says. */
export async function untilWorkloadsAreReady(clients: readonly ApiClient[], nodes: number): Promise<void> {
  for (const client of clients) while (!(await areReady(client, nodes).catch(() => false))) await pause(1_000);
}

async function areReady(client: ApiClient, nodes: number): Promise<boolean> {
  const { items } = await client.call<ApiList<WithStatus>>('GET', '/api/v1/nodes');
  const isReady = ({ status }: WithStatus) =>
    status.conditions?.some((condition) => condition.type === 'Ready' && condition.status === 'True') === true;
  if (items.filter(isReady).length !== nodes) return false;
  for (const [resource, { metadata }] of Object.entries(workloads)) {
    const { status } = await client.call<WithStatus>(
      'GET',
      `/apis/apps/v1/namespaces/default/${resource}/${metadata.name}`,
    );
    if (status.readyReplicas !== replicas) return false;
  }
  return true;
}
