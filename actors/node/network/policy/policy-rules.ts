/** The rules of NetworkPolicies, parsed for the data path, and whether a rule admits a connection. */

import type {
  NetworkPolicyEgressRule,
  NetworkPolicyIngressRule,
  NetworkPolicyPort,
} from '../../../../protocol/api-types/networking-v1.ts';
import {
  isEverything,
  matchesLabels,
  type Selector,
  selectorFromLabelSelector,
} from '../../../../protocol/kubernetes/selectors/label-selectors.ts';
import { memoizeByObject } from '../../../../protocol/memoize.ts';
import type { PodIdentity } from '../../../../protocol/messages/network.ts';
import type { Labels, NetworkPolicy, Pod } from '../../../../protocol/objects.ts';
import { addressNumber, parseSubnet, type Subnet, subnetContains } from '../ipv4.ts';

/** The direction of a connection, as the isolated pod sees it. */
export type Direction = 'ingress' | 'egress';

/** The rules for each direction. One that is not isolated is undefined. */
export type RulesByDirection = { readonly [One in Direction]: readonly NetworkPolicyRule[] | undefined };

/** The rules of a policy. */
export interface PolicyRules extends RulesByDirection {
  /** The pods that the policy isolates. */
  readonly pods: Selector;
  /** Whether a rule selects namespaces by their labels. */
  readonly selectsNamespaces: boolean;
}

/** A rule: any of its peers on any of its ports. Without peers it means everybody, without ports all ports. */
export interface NetworkPolicyRule {
  readonly peers: readonly PolicyPeer[] | undefined;
  readonly ports: readonly NetworkPolicyPort[] | undefined;
  /** The rule as the policy has it. */
  readonly source: ApiRule;
}

/** Addresses, or pods. */
export type PolicyPeer = AddressPeer | PodPeer;
interface AddressPeer {
  readonly blocks: readonly Subnet[];
  readonly except: readonly Subnet[];
}
interface PodPeer {
  readonly pods: Selector;
  /** The namespaces of the pods; undefined for the namespace of the policy. */
  readonly namespaces: Selector | undefined;
}

/** The other end of an isolated pod's connection. */
export interface ConnectionPeer {
  readonly ip: string;
  /** Undefined if the address belongs to no pod, or to one that is not known. */
  readonly pod: PodIdentity | undefined;
  /** The labels of the pod's namespace. */
  readonly namespaceLabels: Labels | undefined;
}

/** The port that a connection is opened to, after address translation. */
export interface ServerPort {
  readonly port: number;
  readonly protocol: string;
  /** The pod that serves it, if it is one; its containers name ports. */
  readonly pod: Pod | undefined;
}

type ApiRule = NetworkPolicyIngressRule & NetworkPolicyEgressRule;
type ApiPeer = NonNullable<NonNullable<NonNullable<NetworkPolicy['spec']>['ingress']>[number]['from']>[number];

/** Returns the rules of a policy. All nodes share the result. */
export const rulesOfPolicy = memoizeByObject(({ spec }: NetworkPolicy): PolicyRules => {
  const { podSelector = {}, policyTypes = [], ingress = [], egress = [] } = spec ?? {};
  const rules = {
    ingress: policyTypes.includes('Ingress') ? ingress.map((rule) => parseRule(rule, rule.from)) : undefined,
    egress: policyTypes.includes('Egress') ? egress.map(parseEgressRule) : undefined,
  };
  const peers = [...(rules.ingress ?? []), ...(rules.egress ?? [])].flatMap((rule) => rule.peers ?? []);
  const selectsNamespaces = peers.some(
    (peer) => 'pods' in peer && peer.namespaces !== undefined && !isEverything(peer.namespaces),
  );
  return { ...rules, pods: selectorFromLabelSelector(podSelector), selectsNamespaces };
});

/** Returns a rule for egress, parsed. */
export const parseEgressRule = memoizeByObject((rule: NetworkPolicyEgressRule) => parseRule(rule, rule.to));

/** An empty list of peers or ports means the same as none. */
function parseRule(source: ApiRule, peers: readonly ApiPeer[] = []): NetworkPolicyRule {
  const { ports = [] } = source;
  return {
    source,
    peers: peers.length === 0 ? undefined : peers.map(parsePeer),
    ports: ports.length === 0 ? undefined : ports,
  };
}

function parsePeer({ ipBlock, podSelector = {}, namespaceSelector }: ApiPeer): PolicyPeer {
  if (ipBlock !== undefined) return { blocks: subnetsOf([ipBlock.cidr]), except: subnetsOf(ipBlock.except ?? []) };
  const namespaces = namespaceSelector && selectorFromLabelSelector(namespaceSelector);
  return { pods: selectorFromLabelSelector(podSelector), namespaces };
}

/** Pods here have IPv4 addresses only, so that blocks of IPv6 match nothing. */
function subnetsOf(blocks: readonly string[]): Subnet[] {
  return blocks.map(parseSubnet).filter((subnet) => subnet !== undefined);
}

/** Returns whether a rule selects pods by their labels, or ports by the names that pods give them. */
export function dependsOnPeer({ peers = [], ports = [] }: NetworkPolicyRule): boolean {
  return peers.some((peer) => 'pods' in peer) || ports.some(({ port }) => typeof port === 'string');
}

/** Returns whether a rule of a policy in `namespace` admits a connection. */
export function admits(rule: NetworkPolicyRule, namespace: string, peer: ConnectionPeer, server: ServerPort): boolean {
  return (
    (rule.ports === undefined || rule.ports.some((port) => matchesPort(port, server))) &&
    (rule.peers === undefined || rule.peers.some((one) => matchesPeer(one, namespace, peer)))
  );
}

function matchesPort({ port, endPort, protocol = 'TCP' }: NetworkPolicyPort, server: ServerPort): boolean {
  if (protocol !== server.protocol) return false;
  if (port === undefined) return true;
  if (typeof port === 'number') return server.port >= port && server.port <= (endPort ?? port);
  return containerPortsOf(server.pod).some(
    (one) => one.name === port && one.containerPort === server.port && (one.protocol ?? 'TCP') === protocol,
  );
}

/** Returns the declared ports of all containers. Sidecars serve too. */
function containerPortsOf(pod: Pod | undefined) {
  if (pod === undefined) return [];
  const { containers, initContainers = [] } = pod.spec;
  return [...containers, ...initContainers].flatMap(({ ports = [] }) => ports);
}

function matchesPeer(peer: PolicyPeer, namespace: string, { ip, pod, namespaceLabels }: ConnectionPeer): boolean {
  if ('blocks' in peer) {
    const address = addressNumber(ip);
    const isIn = (subnet: Subnet) => subnetContains(subnet, address);
    return peer.blocks.some(isIn) && !peer.except.some(isIn);
  }
  if (pod === undefined || !matchesLabels(peer.pods, pod.labels)) return false;
  if (peer.namespaces === undefined) return pod.namespace === namespace;
  return isEverything(peer.namespaces) || matchesLabels(peer.namespaces, namespaceLabels);
}
