/** NetworkPolicies, in the words of `kubectl describe`. Their lines have no columns. */

import type * as networking from '../../../protocol/api-types/networking-v1.ts';
import { timeOf } from '../../../protocol/kubernetes/tables/age.ts';
import { selectorCell } from '../../../protocol/kubernetes/tables/labels.ts';
import type { NetworkPolicy } from '../../../protocol/objects.ts';
import { toRfc3339 } from '../../../protocol/time.ts';
import { line, markLines } from './lines.ts';

/** The directions, with their words. */
const directions = {
  ingress: { type: 'Ingress', title: 'From', end: 'source' },
  egress: { type: 'Egress', title: 'To', end: 'destination' },
} as const;

type Direction = keyof typeof directions;

/** Describes a NetworkPolicy. */
export function describeNetworkPolicy({ metadata, spec }: NetworkPolicy): string {
  const { podSelector = {}, policyTypes = [], ingress = [], egress = [] } = spec ?? {};
  const selector = selectorCell(podSelector);
  const allPods = '<none> (Allowing the specific traffic to all pods in this namespace)';
  const rules = (direction: Direction, all: readonly Rule[]) =>
    policyTypes.includes(directions[direction].type)
      ? [`  Allowing ${direction} traffic:`, ...ruleLines(direction, all)]
      : [`  Not affecting ${direction} traffic`];
  const lines = [
    'Spec:',
    `  PodSelector:     ${selector === '<none>' ? allPods : selector}`,
    ...rules(
      'ingress',
      ingress.map(({ ports, from }) => ({ ports, peers: from })),
    ),
    ...rules(
      'egress',
      egress.map(({ ports, to }) => ({ ports, peers: to })),
    ),
    `  Policy Types: ${policyTypes.join(', ') || '<none>'}`,
  ];
  return [
    line('Name', metadata.name),
    line('Namespace', metadata.namespace),
    line('Created on', createdText(metadata.creationTimestamp)),
    markLines(metadata),
    ...lines.map((text) => `${text}\n`),
  ].join('');
}

/** Formats a time as Go's `Time.String`: `2024-05-01 12:00:00 +0000 UTC`. */
function createdText(time: string | undefined): string {
  return `${toRfc3339(timeOf(time) ?? 0)
    .replace('T', ' ')
    .replace('Z', '')} +0000 UTC`;
}

/** A rule of either direction. */
interface Rule {
  readonly ports: readonly networking.NetworkPolicyPort[] | undefined;
  readonly peers: readonly networking.NetworkPolicyPeer[] | undefined;
}

function ruleLines(direction: Direction, rules: readonly Rule[]): string[] {
  if (rules.length === 0) return [`    <none> (Selected pods are isolated for ${direction} connectivity)`];
  const { title, end } = directions[direction];
  return rules
    .flatMap(({ ports = [], peers = [] }, i) => [
      ...(ports.length === 0 ? ['To Port: <any> (traffic allowed to all ports)'] : ports.map(portText)),
      ...(peers.length === 0
        ? [`${title}: <any> (traffic not restricted by ${end})`]
        : peers.flatMap((peer) => [`${title}:`, ...peerLines(peer).map((text) => `  ${text}`)])),
      ...(i === rules.length - 1 ? [] : ['----------']),
    ])
    .map((text) => `    ${text}`);
}

function portText({ port, endPort, protocol = 'TCP' }: networking.NetworkPolicyPort): string {
  const first = port ?? '<nil>';
  return endPort === undefined ? `To Port: ${first}/${protocol}` : `To Port Range: ${first}-${endPort}/${protocol}`;
}

function peerLines({ podSelector, namespaceSelector, ipBlock }: networking.NetworkPolicyPeer): string[] {
  const lines: string[] = [];
  if (namespaceSelector !== undefined) lines.push(`NamespaceSelector: ${selectorCell(namespaceSelector)}`);
  if (podSelector !== undefined) lines.push(`PodSelector: ${selectorCell(podSelector)}`);
  if (lines.length > 0 || ipBlock === undefined) return lines;
  return ['IPBlock:', `  CIDR: ${ipBlock.cidr}`, `  Except: ${ipBlock.except?.join(', ') ?? ''}`];
}
