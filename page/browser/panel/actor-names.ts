/** The names, the kinds and the selections of actors, from the form of their addresses. */

import { isAddress, isProcess, nodeOf, unescapeToken } from '../../../protocol/subjects.ts';
import { groupOf } from '../../snapshot/selected-address.ts';
import type { Selection } from '../address-state.ts';
import { addonAt } from '../shown-addons.ts';
import { programs } from '../words.ts';

/** What an address says of its actor. */
interface ActorForm {
  readonly form: RegExp;
  /** The kind of its statechart, as the definition of the actor has it. `$1` is what the form has caught. */
  readonly kind: string;
  readonly name: string;
}

/** The first one that fits counts. Actors are listed in this order. */
const forms: readonly ActorForm[] = [
  { form: /\.pod\.[^.]+$/, kind: 'pod', name: 'pod worker' },
  { form: /\.pod\.[^.]+\.pause$/, kind: 'pause', name: 'pause container' },
  { form: /\.pod\.[^.]+\.container\.([^.]+)$/, kind: 'container', name: 'container $1' },
  { form: /\.pod\.[^.]+\.worker\.([^.]+)$/, kind: 'container-worker', name: 'worker of $1' },
  { form: /\.node\.[^.]+\.(kubelet)$/, kind: '$1', name: '$1' },
  { form: /\.node\.[^.]+\.runtime$/, kind: 'container-runtime', name: 'container runtime' },
  { form: /\.node\.[^.]+\.network$/, kind: 'network', name: 'node network' },
  { form: /\.network\.routes$/, kind: 'reflected-routes', name: 'reflected routes' },
  { form: /\.node\.[^.]+\.(kube-proxy)$/, kind: '$1', name: '$1' },
  { form: /\.leader-election$/, kind: 'leader-election', name: 'leader election' },
  { form: /\.master\.controller-manager\.\d+\.([^.]+)$/, kind: 'controller', name: '$1' },
  { form: /\.informer\.([^.]+)$/, kind: 'informer', name: 'informer of $1' },
  { form: /\.client\.(user-\d+)$/, kind: 'user', name: '$1' },
  { form: /\.(?:client\.|actor\.(?=traffic_))([^.]+)$/, kind: 'traffic', name: '$1' },
  { form: /\.(registry)$/, kind: 'registry', name: 'image registry' },
];

/** What the page says of an actor. */
export interface NamedActor {
  readonly address: string;
  readonly kind: string;
  readonly name: string;
  /** Its place in a list. */
  readonly rank: number;
}

/** Returns the kind and the name of the actor at an address. */
export function describeActor(address: string): NamedActor {
  const [, component = '', index] = /\.master\.([^.]+)\.(\d+)$/.exec(address) ?? [];
  const program = programs[component];
  if (program !== undefined) return { address, kind: program, name: `${program}-${index}`, rank: 0 };
  const addon = addonAt(address);
  if (addon !== undefined && !/(^|\.)(leader-election|informer\.[^.]+)$/.test(addon.child))
    return { address, kind: '', name: addon.child || addon.name, rank: forms.length };
  for (const [rank, { form, kind, name }] of forms.entries()) {
    const [found, part = ''] = form.exec(address) ?? [];
    if (found === undefined) continue;
    return { address, kind: kind.replace('$1', part), name: name.replace('$1', unescapeToken(part)), rank };
  }
  return { address, kind: '', name: address, rank: forms.length };
}

/** Names the other end of a message of `own`. The address of a pod has only its UID, which means nothing to a reader. */
export function nameOfPeer(address: string, own: string): string {
  const group = groupOf(address);
  if (!isAddress(address) || !/\.node\.[^.]+\.pod\./.test(group)) return address.replace(/^[^.]+\./, '');
  return `${describeActor(address).name} of ${group === groupOf(own) ? 'this pod' : `a pod on ${nodeOf(group)}`}`;
}

/** Returns whether an actor is one of the programs of a node, a pod or a replica, not something inside of one. */
export function isMainActor(address: string): boolean {
  return isProcess(address) || groupOf(address) === address;
}

/**
 * Returns the selection that shows an actor; undefined for groups of receivers, and for what is outside of the cluster.
 * `pods` has the addresses of the shown pods, by their numbers from 1 on. Without them a pod is shown by its address.
 */
export function selectionOf(address: string, pods: readonly string[] = []): Selection | undefined {
  if (!isAddress(address) || (/^[^.]+\.host\./.test(address) && addonAt(address) === undefined)) return undefined;
  const group = groupOf(address);
  const pod = pods.indexOf(group) + 1;
  if (pod > 0) return withPart({ is: 'pod', id: pod }, address);
  const node = /\.node\.[^.]+$/.test(group) ? nodeOf(group) : undefined;
  const base =
    node === undefined ? ({ is: 'replica', address: group } as const) : ({ is: 'node', name: node } as const);
  return withPart(base, address);
}

/** Returns the same node, pod or replica with one of its actors; that of the selection itself needs no part. */
export function withPart(selected: Selection, address: string): Selection {
  const { part: _, ...base } = { part: '', ...selected } as Selection & { part: string };
  const part = address.slice(groupOf(address).length + 1);
  const isItself = part === (selected.is === 'node' ? 'kubelet' : '');
  return isItself || selected.is === 'service' ? (base as Selection) : ({ ...base, part } as Selection);
}
