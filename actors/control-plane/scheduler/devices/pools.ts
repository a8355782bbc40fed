/** The pools of devices that a node can reach. A driver publishes each pool as one or more ResourceSlices. */

import { ownField } from '../../../../protocol/copy-object.ts';
import type { ResourceSlice } from '../../../../protocol/kubernetes/kinds/resource/resource-slice.ts';
import { matchesRequired, nodeAffinityOfTerms } from '../../../../protocol/kubernetes/selectors/node-terms.ts';
import type { Node } from '../../../../protocol/objects.ts';
import { byIndex, type Indexers, type Store } from '../../../client-go/store.ts';
import { devicesOf, poolKey, type SliceDevice } from './slice-devices.ts';

/** A pool as one node sees it. */
export interface Pool {
  /** `driver/pool` */
  readonly key: string;
  /** Nothing is allocated from a pool whose slices are being replaced, or contradict each other. */
  readonly state: 'usable' | 'incomplete' | 'invalid';
  /** The devices that the node can reach, in the order in which they are tried. */
  readonly devices: readonly SliceDevice[];
  /** The other devices that share counters with them. */
  readonly others: readonly SliceDevice[];
  readonly counters: readonly ResourceSlice[];
}

/** The indexes of ResourceSlices. */
export const sliceIndexers: Indexers<ResourceSlice> = {
  node: ({ spec }) => [hasCounters(spec) ? '' : (spec.nodeName ?? '')],
  pool: (slice) => [poolKey(slice)],
};

type Place = Pick<ResourceSlice['spec'], 'nodeName' | 'allNodes' | 'nodeSelector'>;

function hasCounters({ sharedCounters = [] }: ResourceSlice['spec']): boolean {
  return sharedCounters.length > 0;
}

/** Returns whether a node is one of those that a slice or a device names. */
export function isOnNode({ nodeName, allNodes, nodeSelector }: Place, node: Node): boolean {
  if (nodeName) return node.metadata.name === nodeName;
  if (allNodes) return true;
  return nodeSelector !== undefined && matchesRequired(nodeAffinityOfTerms(nodeSelector), node);
}

/** Returns the pools that a node can reach, in the order in which the allocator tries them. */
export function gatherPools(slices: Store<ResourceSlice>, node: Node): Pool[] {
  const byPool = new Map<string, ResourceSlice[]>();
  const here = [...byIndex(slices, 'node', node.metadata.name).values(), ...byIndex(slices, 'node', '').values()];
  for (const slice of here) if (isRelevant(slice, node)) addSlice(byPool, slice);
  const pools = [...byPool].flatMap(([key, own]) => makePool(slices, key, own) ?? []);
  // Pools with devices that need time to become ready are tried last.
  const isSlow = ({ devices }: Pool) => devices.some(({ device }) => device.bindingConditions !== undefined);
  const ranked = pools.map((pool) => ({ pool, rank: isSlow(pool) ? 1 : 0, parts: pool.key.split('/') }));
  ranked.sort((a, b) => a.rank - b.rank || compareParts(a.parts, b.parts));
  return ranked.map(({ pool }) => pool);
}

function compareParts([a = '', ...more]: readonly string[], [b = '', ...others]: readonly string[]): number {
  if (a !== b) return a < b ? -1 : 1;
  const x = more.join('/');
  const y = others.join('/');
  return x === y ? 0 : x < y ? -1 : 1;
}

function isRelevant({ spec }: ResourceSlice, node: Node): boolean {
  // The counters of a pool are needed wherever its devices are.
  if (hasCounters(spec)) return true;
  if (!spec.perDeviceNodeSelection) return isOnNode(spec, node);
  return (spec.devices ?? []).some((device) => isOnNode(device, node));
}

/** Adds a slice to its pool. A new generation of a pool replaces the slices of older ones. */
function addSlice(byPool: Map<string, ResourceSlice[]>, slice: ResourceSlice): void {
  const key = poolKey(slice);
  const [first, ...rest] = byPool.get(key) ?? [];
  const age = first === undefined ? 1 : slice.spec.pool.generation - first.spec.pool.generation;
  if (age > 0 || first === undefined) byPool.set(key, [slice]);
  else if (age === 0) byPool.set(key, [first, ...rest, slice]);
}

function makePool(all: Store<ResourceSlice>, key: string, slices: readonly ResourceSlice[]): Pool | undefined {
  const { generation, resourceSliceCount } = (slices[0] as ResourceSlice).spec.pool;
  if (slices.length === resourceSliceCount) return buildPool(key, slices, []);
  const known = [...byIndex(all, 'pool', key).values()];
  // The driver replaces this generation, and the next one has no devices for the node.
  if (known.some(({ spec }) => spec.pool.generation > generation)) return undefined;
  const current = known.filter(({ spec }) => spec.pool.generation === generation);
  if (current.length !== resourceSliceCount) return { ...emptyPool, key, state: 'incomplete' };
  return buildPool(
    key,
    slices,
    current.filter((slice) => !slices.includes(slice)),
  );
}

const emptyPool = { devices: [], others: [], counters: [] };

const byName = (a: ResourceSlice, b: ResourceSlice) => (a.metadata.name < b.metadata.name ? -1 : 1);

function buildPool(key: string, slices: readonly ResourceSlice[], elsewhere: readonly ResourceSlice[]): Pool {
  const counters = slices.filter(({ spec }) => hasCounters(spec));
  const devices = slices
    .filter(({ spec }) => !hasCounters(spec))
    .sort(byName)
    .flatMap(devicesOf);
  const others = elsewhere.flatMap(devicesOf);
  const isValid =
    new Set(devices.map(({ id }) => id)).size === devices.length && areCountersKnown(counters, devices, others);
  return isValid ? { key, state: 'usable', devices, others, counters } : { ...emptyPool, key, state: 'invalid' };
}

/** Returns whether each set of counters has one definition, and devices consume only counters of these sets. */
function areCountersKnown(slices: readonly ResourceSlice[], ...users: readonly (readonly SliceDevice[])[]): boolean {
  const sets = slices.flatMap(({ spec }) => spec.sharedCounters ?? []);
  const byName = new Map(sets.map(({ name, counters }) => [name, counters]));
  if (byName.size < sets.length) return false;
  return users.every((devices) =>
    devices.every(({ device: { consumesCounters = [] } }) =>
      consumesCounters.every(({ counterSet, counters }) => {
        const known = byName.get(counterSet);
        return known !== undefined && Object.keys(counters).every((name) => ownField(known, name) !== undefined);
      }),
    ),
  );
}
