/** Whether the server behind an APIService sends its discovery document. The API server has checked its Service. */

import type { APIService } from '../../protocol/kubernetes/kinds/apiregistration/api-service.ts';
import {
  type AvailableCondition,
  discoveryUrl,
  failedDiscovery,
  passedChecks,
} from '../../protocol/kubernetes/kinds/apiregistration/availability.ts';
import type { ObjectGet, RequestSucceeded } from '../../protocol/messages/api.ts';
import type { Service } from '../../protocol/objects.ts';
import type { ClusterClient } from '../cluster/cluster-client.ts';
import type { ExtensionServers } from './extension-server.ts';

/** How long the aggregator waits for a document of a server. */
export const documentTimeoutMs = 5_000;
/** The user as whom it asks. */
export const aggregator = { name: 'system:kube-aggregator', groups: ['system:masters'] };

/** The state of a server: its condition, and its discovery document if it is available. */
export interface Availability {
  readonly condition: AvailableCondition;
  readonly discovery: string;
}

/** Asks the server of an APIService for its discovery document. */
export async function checkAvailability(
  client: ClusterClient,
  apiserver: string,
  servers: ExtensionServers,
  apiService: APIService,
): Promise<Availability> {
  // The gateway cannot reach such a server, which must not make it unavailable for the cluster.
  if (await isExternalName(client, apiserver, apiService)) return { condition: passedChecks, discovery: '' };
  const { group = '', version = '' } = apiService.spec ?? {};
  const path = `/apis/${group}/${version}`;
  const request = { method: 'GET', path, headers: { accept: 'application/json' }, content: '' };
  const response = await servers.send(apiService, aggregator, request, documentTimeoutMs);
  const url = discoveryUrl(apiService);
  const isGood = typeof response !== 'string' && response.status >= 200 && response.status < 300;
  if (isGood) return { condition: passedChecks, discovery: response.content ?? '' };
  const reason =
    typeof response === 'string' ? `Get "${url}": ${response}` : `bad status from ${url}: ${response.status}`;
  return { condition: failedDiscovery(url, reason), discovery: '' };
}

async function isExternalName(client: ClusterClient, apiserver: string, { spec }: APIService): Promise<boolean> {
  const { namespace = '', name = '' } = spec?.service ?? {};
  const found = await client.request<ObjectGet>(apiserver, 'object.get', { resource: 'services', namespace, name });
  return (
    found.type === 'request.succeeded' &&
    ((found as RequestSucceeded).body.object as Service).spec.type === 'ExternalName'
  );
}
