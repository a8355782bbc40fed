/** What the readers of the clouds' health check annotations share: their result, their error, and the checks of nodes. */

import type { BalancerBehaviour } from '../../../../protocol/load-balancing.ts';
import type { TargetProbe } from '../../../../protocol/messages/balancers.ts';
import type { Service } from '../../../../protocol/objects.ts';
import { kubeProxyPort } from '../../../node/network/direct-server.ts';

/** The health check that a Service asks for. */
export interface RequestedCheck {
  /** The intervals and thresholds that its annotations set. */
  readonly timing?: Partial<BalancerBehaviour>;
  readonly probe?: TargetProbe;
  /** Set where the check passes on nodes without a pod, even with `externalTrafficPolicy: Local`. */
  readonly isLocal?: false;
}

/** A cloud or its controller rejects the settings of a Service. */
export class BalancerError extends Error {
  override readonly name = 'BalancerError';
  /** The reason of the event, for a controller that has its own. */
  readonly reason: string | undefined;

  constructor(message: string, reason?: string) {
    super(message);
    this.reason = reason;
  }
}

/** Returns the port whose health check stands for all ports of a Service. */
export function checkedPortOf({ spec }: Service) {
  return spec.ports?.find(({ protocol = 'TCP' }) => protocol === 'TCP');
}

/** Parses a number as Go's `strconv.ParseInt` does. */
export function parseInteger(text: string): number | undefined {
  return /^[+-]?\d+$/.test(text) ? Number(text) : undefined;
}

/** Returns the check of a port of the nodes. kube-proxy answers on its own ports. */
export function checkOfNodes({ spec }: Service, probe: TargetProbe): RequestedCheck {
  const { port, http } = probe;
  // It accepts connections there on every node. Only the HTTP status tells whether the node has a pod.
  if (port !== undefined && port === spec.healthCheckNodePort) return http === undefined ? { isLocal: false } : {};
  const isServed = http === undefined || ['/healthz', '/livez'].includes(http.path);
  return port === kubeProxyPort && isServed ? { isLocal: false } : { probe };
}
