/** The ways into and out of the cluster on a host: its API gateway, if it has one, and its egress. */

import type { HostFolder } from '../../deploy/hosts/host-folder.ts';
import type { LiveHost } from '../../deploy/hosts/live-host.ts';
import type { HostsError } from '../../deploy/nats/hosts-error.ts';
import type { NatsClient } from '../../engine/nats/nats-client.ts';
import { openEgress } from '../../gateway/egress/egress.ts';
import type { LiveGatewayOptions } from '../../gateway/live/live-gateway.ts';
import { failure } from '../../protocol/kubernetes/status.ts';
import { encodeStatus } from '../../protocol/rest/responses.ts';
import type { RequestTracer } from '../../replay/export/otlp/request-tracer.ts';
import { readGatewayOptions } from '../live/gateway-options.ts';
import { kubeconfigPath } from '../live/kubeconfig-path.ts';
import { describeApiReach } from '../live/listen-address.ts';
import type { HostOptions } from './host-settings.ts';

/** A host that has begun, and its session. */
export interface AccessContext {
  readonly link: NatsClient;
  readonly host: LiveHost;
  readonly folder: HostFolder | undefined;
  readonly tracer: RequestTracer | undefined;
  /** Returns why the API must refuse all requests now, if it must. */
  readonly refusal: () => HostsError | undefined;
  readonly warn: (line: string) => void;
  readonly atEnd: (cleanup: () => void | Promise<void>) => void;
}

/** Opens the egress, and the API gateway if the host has an API server and is not a child. */
export async function openAccess(options: HostOptions, context: AccessContext) {
  const { link, host, folder, tracer, refusal, warn, atEnd } = context;
  const { port, listen, advertise, reachableHosts = [] } = options;
  const { liveCluster, part, clientFaults } = host;
  const servesNats = 'listen' in options.nats || options.serveNats !== undefined;
  const replicas = part.masters.apiserver ?? [];
  if (replicas.length === 0) {
    for (const name of ['kubeconfig', 'listen', ...(servesNats ? [] : (['advertise'] as const))] as const)
      if (options[name] !== undefined) warn(`--${name} has no effect: this host has no API server`);
    openEgress(liveCluster.cluster, { allowedHosts: reachableHosts });
    return undefined;
  }
  // Hosts that only have nodes start sooner without it.
  const { openHostEgress, openHostGateway } = await import('./host-gateway.ts');
  if (options.parent !== undefined) return openHostEgress(link, liveCluster.cluster, reachableHosts);
  const address = { listen, advertise, servesNats };
  const reach = await describeApiReach(address);
  if (reach !== undefined) warn(reach);
  const { close, ...files } = readGatewayOptions(options);
  if (close !== undefined) atEnd(close);
  const traceRequest: LiveGatewayOptions['traceRequest'] = (request, handle) => {
    const { message, fix } = refusal() ?? {};
    if (message !== undefined) return Promise.resolve(encodeStatus(failure.serviceUnavailable(`${message}: ${fix}`)));
    return tracer ? tracer.traceRequest(request, handle) : handle();
  };
  const kubeconfig = kubeconfigPath(options.kubeconfig, folder?.path);
  const gateway = await openHostGateway(link, liveCluster.cluster, {
    port,
    ...address,
    kubeconfig,
    replicas,
    gatewayOptions: { ...files, traceRequest, reachableHosts, clientFaults },
    copies: folder?.keys,
  });
  atEnd(() => gateway.gateway.close());
  return { ...gateway, kubeconfig };
}
