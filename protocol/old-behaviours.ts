/** Bugs of older Kubernetes versions, by the report about each, so that an experiment can reproduce a published bug. */

import type { Flag } from './flags.ts';

/** A behaviour that Kubernetes no longer has. */
export interface OldBehaviour {
  /** The components that can be set to behave so. */
  readonly components: readonly string[];
  /** What the components then do. */
  readonly does: string;
  /** The first version without the behaviour. */
  readonly mendedIn: string;
}

/** All old behaviours, as docs/reference/old-behaviours.md lists them. */
export const oldBehaviours = {
  'kubernetes#24597': {
    components: ['kube-controller-manager'],
    does: 'evicts the pods of all nodes when it hears from none, although it may be the one that is cut off',
    mendedIn: '1.3',
  },
  'kubernetes#48638': {
    components: ['kubelet'],
    does: 'keeps using a dead connection to an API server, until TCP times out after 15 minutes',
    mendedIn: '1.11',
  },
  'kubernetes#50813': {
    components: ['kube-scheduler'],
    does: 'schedules no pod with pod affinity or anti-affinity while a pod that it matches is on a deleted node',
    mendedIn: '1.9',
  },
  'kubernetes#56261': {
    components: ['kube-scheduler'],
    does: 'lists nodes again after a broken watch, but keeps deleted nodes in its cache',
    mendedIn: '1.10',
  },
  'kubernetes#59848': {
    components: ['kubelet', 'kube-controller-manager'],
    does: 'starts from the cache of an API server, however stale it is',
    mendedIn: '1.35',
  },
  'kubernetes#65013': {
    components: ['kube-controller-manager'],
    does: 'removes cordoned nodes from load balancers, even if their pods are still serving',
    mendedIn: '1.19',
  },
  'kubernetes#125467': {
    components: ['kube-proxy'],
    does: 'keeps sending UDP traffic to a deleted pod, as long as the client uses the same port',
    mendedIn: '1.32',
  },
  'kubernetes#125761': {
    components: ['kube-controller-manager', 'kube-scheduler'],
    does: "measures the age of the leader's Lease by the wall clock, and takes over when that clock jumps",
    mendedIn: '1.9',
  },
} as const satisfies Readonly<Record<string, OldBehaviour>>;

/** The report that an old behaviour is named after. */
export type OldBehaviourName = keyof typeof oldBehaviours;

/** Makes the setting that switches on old behaviours of a component. */
export function oldBehavioursOf(component: string): Flag<readonly OldBehaviourName[]> {
  const all = Object.entries<OldBehaviour>(oldBehaviours);
  const knownNames = all.filter(([, { components }]) => components.includes(component)).map(([name]) => name);
  const read = (value: unknown) => {
    const names = typeof value === 'string' ? value.split(',') : value;
    if (!Array.isArray(names) || !names.every((name) => knownNames.includes(name))) return undefined;
    return names as OldBehaviourName[];
  };
  const usage = 'Behaviours of older Kubernetes versions to restore, by name. (Not a Kubernetes flag.)';
  return { fallback: [], usage, read, form: `a list of ${knownNames.join(', ')}` };
}
