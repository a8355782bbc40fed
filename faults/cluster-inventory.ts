/** The machines, zones and hosts of a live cluster, and the check that a fault names existing ones. */

import type { CloudPart } from '../protocol/messages/cloud.ts';
import { closestWord } from '../protocol/spelling.ts';
import { nodeOf, unescapeToken } from '../protocol/subjects.ts';
import type { AddonModule } from '../runtimes/modules/addon-module.ts';
import { FaultError } from './fault-error.ts';
import { type FaultTarget, isPlace, type PlaceTarget } from './fault-target.ts';
import { completeAddress, type PlaceKind, parseTarget, placeKinds, type TargetNames } from './parse-target.ts';

/** A machine of the cluster. One of the control plane may have replicas on several hosts. */
export interface InventoryMachine {
  readonly zone: string;
  readonly hosts: readonly string[];
  /** Every host has a machine of this name, so it belongs to none. */
  readonly isEverywhere?: boolean;
  /** With several hosts: it belongs to a node group. */
  readonly isOfCloud?: boolean;
  readonly isHollow?: boolean;
}

/** The machines and components of all hosts, which faults can name. */
export interface ClusterInventory extends Omit<TargetNames, 'kindsOf'> {
  readonly machines: ReadonlyMap<string, InventoryMachine>;
  readonly hosts: readonly string[];
  /** The node groups of the cloud, with their zones. */
  readonly groups?: ReadonlyMap<string, readonly string[]>;
  /** The modules with users' add-ons, which can define faults. */
  readonly addons?: readonly AddonModule[] | undefined;
}

/** Parses a target, and checks that its place exists. The result is the same on every host. @throws FaultError */
export function parseFaultTarget(inventory: ClusterInventory, text: string, field: string): FaultTarget {
  const kindsOf = (name: string) =>
    placeKinds.filter((kind) => (kind === 'machine' ? inventory.machines : namesOf(inventory, kind)).has(name));
  const target = parseTarget({ ...inventory, kindsOf }, text, field);
  if (target === '*') return target;
  if ('address' in target) checkNode(inventory, target.address, field);
  if (!isPlace(target)) return target;
  const kind = 'node' in target ? 'machine' : 'zone' in target ? 'zone' : 'host';
  const [name = ''] = Object.values(target);
  if (!kindsOf(name).includes(kind)) throw unknownPlace(inventory, name, name === text ? placeKinds : [kind], field);
  return target;
}

/** Returns the names of the machines of a place. */
export function machinesOf({ machines }: ClusterInventory, place: Exclude<PlaceTarget, '*'>): string[] {
  if ('node' in place) return [place.node];
  const isIn = ({ zone, hosts, isEverywhere }: InventoryMachine) =>
    'zone' in place ? zone === place.zone : hosts.includes(place.host) && isEverywhere !== true;
  return [...machines].filter(([, machine]) => isIn(machine)).map(([name]) => name);
}

/** Reads a part of the cloud, and checks its names. @throws FaultError */
export function readCloudPart(
  { machines, groups = new Map() }: ClusterInventory,
  { zone, group }: CloudPart,
): CloudPart {
  const zones = [...machines.values()].map((machine) => machine.zone).filter((name) => name !== '');
  if (zone !== undefined) checkName('zone', zone, new Set([...zones, ...[...groups.values()].flat()]));
  if (group !== undefined) checkName('node group', group, new Set(groups.keys()));
  return { ...(zone !== undefined && { zone }), ...(group !== undefined && { group }) };
}

function checkName(kind: 'zone' | 'node group', name: string, names: ReadonlySet<string>): void {
  if (names.has(name)) return;
  const close = closestWord(name, [...names]);
  const fix = close === undefined ? `there are ${listFirst([...names])}` : `did you mean "${close}"?`;
  throw new FaultError(kind === 'zone' ? 'fault.zone' : 'fault.group', `there is no ${kind} "${name}"`, fix);
}

function namesOf({ machines, hosts }: ClusterInventory, kind: PlaceKind): Set<string> {
  if (kind === 'machine') return new Set(machines.keys());
  if (kind === 'host') return new Set(hosts);
  return new Set([...machines.values()].map(({ zone }) => zone).filter((zone) => zone !== ''));
}

function unknownPlace(
  inventory: ClusterInventory,
  name: string,
  kinds: readonly PlaceKind[],
  field: string,
): FaultError {
  const kind = kinds.length === 1 ? kinds[0] : `${kinds.slice(0, -1).join(', ')} or ${kinds.at(-1)}`;
  const what = `there is no ${kind} "${name}"`;
  const names = kinds.flatMap((sort) => [...namesOf(inventory, sort)]);
  const close = closestWord(name, names);
  return new FaultError(
    field,
    what,
    close === undefined ? `there are ${listFirst(names)}` : `did you mean "${close}"?`,
  );
}

function listFirst(names: readonly string[]): string {
  if (names.length === 0) return 'none';
  return names.length <= 8 ? names.join(', ') : `${names.slice(0, 6).join(', ')} and ${names.length - 6} more`;
}

/** Completes an address pattern, and checks its node. @throws FaultError */
export function completePattern(inventory: ClusterInventory, written: string, field: string): string {
  const pattern = completeAddress(inventory.cluster, written, field);
  checkNode(inventory, pattern, field);
  return pattern;
}

function checkNode(inventory: ClusterInventory, pattern: string, field: string): void {
  const token = nodeOf(pattern);
  if (token === undefined || token === '*' || token === '>') return;
  const node = unescapeToken(token);
  if (!inventory.machines.has(node)) throw unknownPlace(inventory, node, ['machine'], field);
}
