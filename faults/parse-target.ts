/**
 * Parses a target that is written as text: `node-1`, `zone/a`, `kube-scheduler`, `master.etcd.0`, `shop/pod/web`.
 *
 * Stories, `troupe fault`, `up().fault` and the page all use this parser. Whether the target exists is checked by
 * `cluster-inventory.ts` for a live cluster, and by the validation of a story.
 */

import { parseSelector, type Selector, SelectorError } from '../protocol/kubernetes/selectors/label-selectors.ts';
import { closestWord } from '../protocol/spelling.ts';
import { escapeToken } from '../protocol/subjects.ts';
import type { ComponentTable } from './component-table.ts';
import { FaultError } from './fault-error.ts';
import type { FaultTarget, PlaceTarget } from './fault-target.ts';

/** The kinds of places that a name can mean. */
export const placeKinds = ['machine', 'zone', 'host'] as const;
export type PlaceKind = (typeof placeKinds)[number];

/** What the parser needs to know about a cluster. */
export interface TargetNames {
  readonly cluster: string;
  readonly components: ComponentTable;
  /** How the addresses of add-ons outside the cluster begin, after the cluster's token; `client` by default. */
  readonly outside?: string;
  /** Returns the kinds of places that have this name. */
  kindsOf(name: string): readonly PlaceKind[];
}

/** The possible second tokens of an address. */
const roles = ['master', 'node', 'client', 'host', 'registry'];

/**
 * Parses a target. A component's name means all its replicas, unless a place has that name. Any other bare name is
 * taken for a machine.
 *
 * @throws FaultError
 */
export function parseTarget(names: TargetNames, text: string, field: string): FaultTarget {
  const { cluster, kindsOf } = names;
  if (text === '*') return '*';
  const { namespace = '', name, selector } = parsePods(text) ?? {};
  if (name !== undefined) return { pod: name, namespace };
  if (selector !== undefined) return { pod: { matching: parsePodSelector(selector, field) }, namespace };
  const [, prefix, rest = ''] = /^(machine|node|zone|host)\/(.+)$/s.exec(text) ?? [];
  if (prefix !== undefined) return placeOf(prefix, rest);
  const kinds = kindsOf(text);
  if (kinds.length > 1) {
    const forms = kinds.map((one) => `${one}/${text}`).join(' or ');
    throw new FaultError(field, `"${text}" is a ${kinds.join(' and a ')}`, `write ${forms}`);
  }
  if (kinds[0] !== undefined) return placeOf(kinds[0], text);
  const address = isAddressText(text) ? text : componentPattern(names, text, field);
  return address === undefined ? { node: text } : { address: completeAddress(cluster, address, field) };
}

/**
 * Returns the address pattern for all replicas of a component; undefined for a name that is not like a component's.
 *
 * @throws FaultError for a component of nodes, and for a mistyped name
 */
function componentPattern({ components, outside = 'client' }: TargetNames, text: string, field: string) {
  const { on, token, isOnOwnHost } = components.get(text) ?? {};
  if (on === 'control-plane') return `master.${token}.*`;
  if (on === 'outside') return `${isOnOwnHost ? 'host.*' : outside}.${token}`;
  if (on === 'nodes')
    throw new FaultError(field, `every node has a ${text}`, `write node.NODE.${token}, or 'node.*.${token}' for all`);
  // A name that ends with a number may be that of a node that joins later.
  const close = /\d$/.test(text) && !text.startsWith('kube-') ? undefined : closestWord(text, components.keys());
  if (close !== undefined) throw new FaultError(field, `there is no component "${text}"`, `did you mean "${close}"?`);
  return undefined;
}

function placeOf(kind: string, name: string): PlaceTarget {
  if (kind === 'zone') return { zone: name };
  return kind === 'host' ? { host: name } : { node: name };
}

/** Parses `[NAMESPACE/]pod/NAME` or `[NAMESPACE/]pods/SELECTOR`; returns undefined for any other text. */
export function parsePods(text: string): { namespace: string; name?: string; selector?: string } | undefined {
  const [, namespace = 'default', name] = /^(?:([^/]+)\/)?pod\/([^/]+)$/.exec(text) ?? [];
  if (name !== undefined) return { namespace, name };
  const [, selectorNamespace = 'default', selector] = /^(?:([^/=]+)\/)?pods\/(.+)$/s.exec(text) ?? [];
  return selector === undefined ? undefined : { namespace: selectorNamespace, selector };
}

function parsePodSelector(text: string, field: string): Selector {
  try {
    return parseSelector(text);
  } catch (error) {
    if (!(error instanceof SelectorError)) throw error;
    throw new FaultError(field, error.message, 'write a selector as for kubectl -l, such as pods/app=web');
  }
}

/** Returns whether a text has the form of an address or a pattern, and not of a name. */
function isAddressText(text: string): boolean {
  return /[.>]/.test(text) && !/^[^.]+\//.test(text);
}

/** Returns the same where a single token, such as `master`, also stands for all addresses below it. */
export function isAddressPattern(cluster: string, text: string): boolean {
  return isAddressText(text) || ['*', escapeToken(cluster), ...roles].includes(text);
}

/** Adds the cluster's token to an address pattern that omits it. @throws FaultError if it is not an address */
export function completeAddress(clusterName: string, written: string, field: string): string {
  const cluster = escapeToken(clusterName);
  const tokens = written.split('.');
  if (/\s/.test(written) || tokens.includes(''))
    throw new FaultError(
      field,
      `"${written}" is not an address`,
      'write one such as node.NODE.kubelet or master.scheduler.0',
    );
  const [first = '', second = ''] = tokens;
  if (first === '*' || first === '>' || (first === cluster && ['', '>', '*', ...roles].includes(second)))
    return written;
  if (roles.includes(first)) return `${cluster}.${written}`;
  const token = first === cluster ? second : first;
  const close = closestWord(token, [cluster, ...roles]);
  const fix =
    close === undefined
      ? `addresses begin with ${cluster}. or with ${roles.join(', ')}`
      : `did you mean "${written.replace(token, close)}"?`;
  throw new FaultError(field, `"${written}" is not an address in this cluster`, fix);
}
