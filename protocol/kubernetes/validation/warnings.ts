/** Warnings that several kinds give to those who write them. */

import type * as core from '../../api-types/core-v1.ts';
import { ownField } from '../../copy-object.ts';
import type { KubernetesObject } from '../../objects.ts';
import { canonicalQuantity, parseQuantity } from '../quantity.ts';
import { formatIpAddress, maskAddress, parseIpAddress } from './ip-address.ts';

/** Returns the warnings about an address. */
export function addressWarnings(text: string, path: string): string[] {
  const address = parseIpAddress(text);
  const canonical = address === undefined ? text : formatIpAddress(address);
  if (address?.bits !== 128 || canonical === text) return [];
  return [`${path}: IPv6 address "${text}" should be in RFC 5952 canonical format ("${canonical}")`];
}

/** Returns the warnings about a subnet. An address in it, as in `10.0.0.5/8`, may mean the whole subnet or itself. */
export function subnetWarnings(text: string, path: string): string[] {
  const [host = '', digits = ''] = text.split('/');
  const address = parseIpAddress(host);
  if (address === undefined) return [];
  const network = maskAddress(address, Number(digits));
  const canonical = `${formatIpAddress(network)}/${Number(digits)}`;
  if (network.number !== address.number) {
    const single = `${formatIpAddress(address)}/${address.bits}`;
    return [`${path}: CIDR value "${text}" is ambiguous in this context (should be "${canonical}" or "${single}"?)`];
  }
  if (address.bits === 32 || canonical === text) return [];
  return [`${path}: IPv6 CIDR value "${text}" should be in RFC 5952 canonical format ("${canonical}")`];
}

/** Returns a warning for each amount of bytes that is no whole number, as in `memory: 100m`. */
export function fractionWarnings(
  amounts: Readonly<Record<string, string>> | undefined,
  path: string,
  names: readonly string[] = ['memory', 'ephemeral-storage'],
): string[] {
  return names.flatMap((name) => {
    const amount = ownField(amounts, name);
    if (amount === undefined || parseQuantity(amount).nano % 10n ** 9n === 0n) return [];
    return [`${path}[${name}]: fractional byte value "${canonicalQuantity(amount)}" is invalid, must be an integer`];
  });
}

/** The labels of nodes that are deprecated, with what to use instead. */
export const deprecatedNodeLabels: ReadonlyMap<string, string> = new Map([
  ['beta.kubernetes.io/arch', 'deprecated since v1.14; use "kubernetes.io/arch" instead'],
  ['beta.kubernetes.io/os', 'deprecated since v1.14; use "kubernetes.io/os" instead'],
  ['failure-domain.beta.kubernetes.io/region', 'deprecated since v1.17; use "topology.kubernetes.io/region" instead'],
  ['failure-domain.beta.kubernetes.io/zone', 'deprecated since v1.17; use "topology.kubernetes.io/zone" instead'],
  ['beta.kubernetes.io/instance-type', 'deprecated since v1.17; use "node.kubernetes.io/instance-type" instead'],
  ['app.kubernetes.io/created-by', 'deprecated since v1.19'],
  ['scheduler.alpha.kubernetes.io/preferAvoidPods', 'deprecated since v1.22; use Taints and Tolerations instead'],
  ['node-role.kubernetes.io/master', 'use "node-role.kubernetes.io/control-plane" instead'],
]);

/** Returns the warnings about the labels in a term of a node selector. */
export function termWarnings(term: core.NodeSelectorTerm | undefined, path: string): string[] {
  return (term?.matchExpressions ?? []).flatMap(({ key }, i) =>
    labelWarning(key, `${path}.matchExpressions[${i}].key`),
  );
}

/** Returns the warning about a label of nodes. */
export function labelWarning(label: string, path: string): string[] {
  const message = deprecatedNodeLabels.get(label);
  return message === undefined ? [] : [`${path}: ${label} is ${message}`];
}

export function annotationWarnings(
  { metadata }: KubernetesObject,
  messages: Readonly<Record<string, string>>,
): string[] {
  return Object.entries(messages).flatMap(([key, message]) =>
    metadata.annotations?.[key] === undefined ? [] : [`metadata.annotations[${key}]: ${message}`],
  );
}
