/** Messages about the forwarding rules of Services, between kube-proxy and a node's network. */

import type { Message } from '../message.ts';
import type { SocketAddress } from './network.ts';

/** How a Service port chooses an endpoint: iptables' random choice, or a scheduler of ipvs. */
export type LoadBalancing = 'random' | 'rr' | 'lc' | 'sh';

/** The rule for a Service port, which kube-proxy writes to the node's forwarding table. */
export interface ForwardingRule {
  /** `namespace/service:port-name`. */
  key: string;
  protocol: 'TCP' | 'UDP';
  clusterIP: string;
  port: number;
  /** 0 for none. */
  nodePort: number;
  externalIPs: readonly string[];
  balancing: LoadBalancing;
  /** Seconds for which a client keeps its endpoint; 0 for no session affinity. */
  affinitySeconds: number;
  /** The endpoints in the whole cluster that this node may use. */
  endpoints: readonly SocketAddress[];
  /** This node's endpoints, if some traffic may only go to them; else absent. */
  localEndpoints?: readonly SocketAddress[];
  /** For UDP: all endpoints that still serve, if these are more than `endpoints`. They keep their clients. */
  servingEndpoints?: readonly SocketAddress[];
  /**
   * The traffic that may only go to this node's endpoints: to the cluster IP (`internal`), to node ports and external
   * addresses (`external`, also if absent), or both.
   */
  localTraffic?: 'internal' | 'external' | 'all';
  /** The node's port on which kube-proxy tells whether the Service has endpoints there. */
  healthCheckNodePort?: number;
}
/**
 * The chains of iptables for external and local traffic that a kube-proxy knows. `old`: KUBE-XLB, until 1.23. `both`: it
 * writes KUBE-EXT and KUBE-SVL, and deletes the old ones, until 1.27. Later versions know only the new ones, and say nothing.
 */
export type IptablesChains = 'old' | 'both';
/**
 * Changes the node's forwarding table, which survives kube-proxy as it does in the kernel. With `replace` it becomes
 * exactly `set`. `keepsFlows` leaves stale UDP conntrack entries in place (an old behaviour). Reply: `rules.applied` or
 * `rules.refused`.
 */
export type RulesApply = Message<
  'rules.apply',
  {
    replace: boolean;
    set: readonly ForwardingRule[];
    remove: readonly string[];
    keepsFlows?: true;
    chains?: IptablesChains;
  }
>;
/** The table stays as it was: iptables-restore has failed. */
export type RulesRefused = Message<'rules.refused', { message: string }>;
export type RulesApplied = Message<'rules.applied', { count: number }>;
/** Tells the node's kube-proxy that the table is empty because the node's network was restarted. */
export type RulesFlushed = Message<'rules.flushed', undefined>;
/** Asks the node's kube-proxy on which nodes the endpoints of Services are. Reply: `endpoints.located`. */
export type EndpointsLocate = Message<'endpoints.locate', undefined>;
/** The name of the node for each endpoint address. */
export type EndpointsLocated = Message<'endpoints.located', { nodes: Map<string, string> }>;
