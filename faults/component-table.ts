/** The components that a fault can name: those of Kubernetes, and those of the cluster's add-ons. */

import { type Addon, placeOf, tokenOf } from '../actors/addons/addon.ts';
import type { ControlPlane } from '../cluster/cluster-spec.ts';
import { componentsOf } from '../cluster/components.ts';
import { ownField } from '../protocol/copy-object.ts';
import { type AddonModule, languageOf } from '../runtimes/modules/addon-module.ts';
import { controlPlaneComponents, nodeComponents } from './fault-target.ts';

/** A component, and where it runs. */
export interface ComponentEntry {
  /** Its name; for a component that is replaced, the name of the add-on. */
  readonly name: string;
  /** The token that stands for it in addresses. */
  readonly token: string;
  readonly on: NonNullable<Addon['on']>;
  /** Whether hosts have brought it to the running cluster. Only they have its module. */
  readonly isOnOwnHost?: true;
  /** The add-on that brings it. */
  readonly addon?: Addon;
}

/** The components of a cluster by name. One that is replaced is there under both names. */
export type ComponentTable = ReadonlyMap<string, ComponentEntry>;

/** Returns the components of a cluster with these modules. */
export function componentTableOf(modules?: readonly AddonModule[]): ComponentTable {
  const table = new Map<string, ComponentEntry>();
  for (const [name, token] of Object.entries(controlPlaneComponents))
    table.set(name, { name, token, on: 'control-plane' });
  for (const [name, token] of Object.entries(nodeComponents)) table.set(name, { name, token, on: 'nodes' });
  // Unchanged programs have no components, and a trace is read without them.
  for (const addon of componentsOf(modules?.filter((module) => languageOf(module) === undefined)).addons) {
    const { name, actor, replaces } = addon;
    const entry = { name, token: tokenOf(addon), on: placeOf(addon), addon };
    if (actor !== undefined) table.set(name, entry);
    if (replaces !== undefined) table.set(replaces, entry);
  }
  return table;
}

/** Returns how many replicas a component of the control plane has. */
export function replicaCountOf({ token, addon }: ComponentEntry, controlPlane: ControlPlane): number {
  return ownField<number>({ ...controlPlane }, token) ?? addon?.replicas ?? 1;
}
