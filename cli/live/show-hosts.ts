/** `troupe up --nats … --page`: serves the page of the whole cluster from its first host. */

import type { NatsOptions } from '../../engine/nats/credentials.ts';
import { connectNats } from '../../engine/nats/nats-client.ts';
import { version } from '../../engine/process/version.ts';
import { RestClient } from '../../gateway/live/rest-client.ts';
import { HostsPage, type HostsPageOptions } from '../../page/live/hosts-page.ts';
import type { KubernetesList } from '../../protocol/messages/api.ts';
import type { KeyValue } from '../../protocol/messages/etcd.ts';
import type { KubernetesObject } from '../../protocol/objects.ts';
import { currentContextOf } from './kubeconfig-contexts.ts';
import { openPage, type PageAccess } from './page-access.ts';

/** The objects that the page shows something of: their paths, and the beginnings of their keys in etcd. */
const shownObjects: Readonly<Record<string, string>> = {
  '/api/v1/nodes': '/registry/minions/',
  '/api/v1/pods': '/registry/pods/',
  '/api/v1/services': '/registry/services/specs/',
  // Only to mask their values.
  '/api/v1/secrets': '/registry/secrets/',
  '/api/v1/events': '/registry/events/',
  '/api/v1/persistentvolumeclaims': '/registry/persistentvolumeclaims/',
  '/api/v1/replicationcontrollers': '/registry/controllers/',
  '/apis/apps/v1/daemonsets': '/registry/daemonsets/',
  '/apis/apps/v1/deployments': '/registry/deployments/',
  '/apis/apps/v1/replicasets': '/registry/replicasets/',
  '/apis/apps/v1/statefulsets': '/registry/statefulsets/',
  '/apis/batch/v1/jobs': '/registry/jobs/',
  '/apis/discovery.k8s.io/v1/endpointslices': '/registry/endpointslices/',
  '/apis/storage.k8s.io/v1/storageclasses': '/registry/storageclasses/',
  '/apis/coordination.k8s.io/v1/leases': '/registry/leases/',
};

/** Serves the page of a cluster that is ready. Returns its address, and a function that ends it. */
export async function showHosts(
  access: PageAccess,
  cluster: { readonly name: string; readonly nats: NatsOptions; readonly kubeconfig: string } & Pick<
    HostsPageOptions,
    'answer'
  >,
  warn: (line: string) => void,
): Promise<{ url: string; close: () => Promise<void> }> {
  const link = await connectNats({ ...cluster.nats, name: 'troupe page' });
  const { server, tls } = currentContextOf(cluster.kubeconfig);
  const client = new RestClient({ url: server, ca: String(tls.ca), cert: String(tls.cert), key: String(tls.key) });
  try {
    const { page, url } = await openPage(access.port, () =>
      HostsPage.start({
        ...access,
        connection: link.nats,
        cluster: cluster.name,
        version: version(),
        command: 'troupe up',
        listObjects: () => listObjects(client),
        answer: cluster.answer,
        warn,
      }),
    );
    const close = async () => {
      await page.close();
      client.close();
      await link.close();
    };
    return { url, close };
  } catch (error) {
    client.close();
    await link.close();
    throw error;
  }
}

async function listObjects(client: RestClient): Promise<KeyValue[]> {
  const lists = await Promise.all(
    Object.entries(shownObjects).map(async ([path, prefix]) => {
      const list = await client.get<KubernetesList>(path);
      const { apiVersion, items } = list;
      const kind = list.kind.replace(/List$/, '');
      return items.map((item) => keyValueOf(prefix, { ...item, apiVersion, kind }));
    }),
  );
  return lists.flat();
}

function keyValueOf(prefix: string, value: KubernetesObject): KeyValue {
  const { namespace, name, resourceVersion } = value.metadata;
  const key = `${prefix}${namespace === undefined ? '' : `${namespace}/`}${name}`;
  const revision = Number(resourceVersion);
  return { key, value, createRevision: revision, modRevision: revision, version: 1, lease: 0 };
}
