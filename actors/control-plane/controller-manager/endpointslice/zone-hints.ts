/** The hints that spread the endpoints of a Service over the zones (`service.kubernetes.io/topology-mode: Auto`). */

import { isEndpointReady } from '../../../../protocol/kubernetes/kinds/discovery/endpoint-slice.ts';
import type { Endpoint, EndpointSlice, Service } from '../../../../protocol/objects.ts';
import type { SliceChanges } from './pack-endpoints.ts';
import { withHints } from './traffic-hints.ts';
import { allocateToZones, type ZoneAllocation, type ZoneShares } from './zone-allocation.ts';

/** The number of endpoints for each zone. */
export type HintsByZone = Map<string, number>;

/** Slices with hints, or why they cannot have any. */
export type ZoneHints =
  | { readonly changes: SliceChanges; readonly hintsByZone: HintsByZone; readonly problem?: undefined }
  | { readonly problem: string };

/** Returns whether a Service asks for hints by zone. The older annotation counts first. */
export function asksForZoneHints({ metadata: { annotations = {} } }: Service): boolean {
  const mode =
    annotations['service.kubernetes.io/topology-aware-hints'] ?? annotations['service.kubernetes.io/topology-mode'];
  return mode === 'Auto' || mode === 'auto';
}

/**
 * Gives each zone as many endpoints as its share of the CPU. Endpoints stay in their own zone as far as possible, and
 * unchanged slices stay as they are if their hints still fit.
 */
export function addZoneHints(
  changes: SliceChanges,
  unchanged: readonly EndpointSlice[],
  shares: ZoneShares | undefined,
): ZoneHints {
  const slices = [...changes.creates, ...changes.updates];
  const allocations = allocateToZones(shares, readyEndpoints([...slices, ...unchanged]).length);
  if (typeof allocations === 'string') return { problem: allocations };
  const hintsByZone: HintsByZone = new Map();
  const outdated = unchanged.filter((slice) => !countHints(slice, hintsByZone, allocations));
  const open = readyEndpoints([...slices, ...outdated]);
  if (open.some(({ zone }) => !zone)) return { problem: 'One or more endpoints do not have a zone specified' };
  const zones = new Map(open.map((endpoint) => [endpoint, endpoint.zone ?? '']));
  for (const zone of zones.values()) change(hintsByZone, zone, 1);
  redistribute(zones, hintsByZone, allocations);
  if (hintsByZone.size === 0) return { problem: 'No hints allocated for zones' };
  const hinted = (slice: EndpointSlice) =>
    withHints(slice, (endpoint) => {
      const name = zones.get(endpoint);
      return name === undefined ? undefined : { forZones: [{ name }] };
    });
  const corrected = outdated.map(hinted).filter((slice, i) => slice !== outdated[i]);
  const updates = [...changes.updates.map(hinted), ...corrected];
  return { changes: { creates: changes.creates.map(hinted), updates, deletes: changes.deletes }, hintsByZone };
}

/** Counts the hints of an unchanged slice. Returns false, and counts nothing, if its hints are missing or do not fit. */
function countHints(
  slice: EndpointSlice,
  hintsByZone: HintsByZone,
  allocations: ReadonlyMap<string, ZoneAllocation>,
): boolean {
  const own: HintsByZone = new Map();
  for (const { hints } of readyEndpoints([slice])) {
    const zones = hints?.forZones ?? [];
    if (zones.length === 0 || zones.some(({ name }) => !allocations.has(name))) return false;
    for (const { name } of zones) change(own, name, 1);
  }
  for (const [zone, count] of own) {
    if (count + (hintsByZone.get(zone) ?? 0) > (allocations.get(zone)?.maximum ?? 0)) return false;
  }
  for (const [zone, count] of own) change(hintsByZone, zone, count);
  return true;
}

/** Moves endpoints from zones that have too many to zones that have too few. */
function redistribute(
  zones: Map<Endpoint, string>,
  hintsByZone: HintsByZone,
  allocations: ReadonlyMap<string, ZoneAllocation>,
): void {
  const { giving, receiving } = transfersOf(hintsByZone, allocations);
  for (const [endpoint, from] of zones) {
    const [to] = receiving.keys();
    if (to === undefined) return;
    if (!giving.has(from)) continue;
    zones.set(endpoint, to);
    takeOne(giving, from);
    takeOne(receiving, to);
    change(hintsByZone, to, 1);
    change(hintsByZone, from, -1);
  }
}

/** Returns how many endpoints each zone gives and receives. Differences of less than half an endpoint stay. */
function transfersOf(
  hintsByZone: HintsByZone,
  allocations: ReadonlyMap<string, ZoneAllocation>,
): { giving: HintsByZone; receiving: HintsByZone } {
  const giving: HintsByZone = new Map();
  const receiving: HintsByZone = new Map();
  const surplus = new Map<string, number>();
  for (const [zone, { desired }] of allocations) surplus.set(zone, (hintsByZone.get(zone) ?? 0) - desired);
  for (;;) {
    const sorted = [...surplus].sort(([, a], [, b]) => b - a);
    const [from, most] = sorted[0] ?? ['', 0];
    const [to, least] = sorted.at(-1) ?? ['', 0];
    if (most < 0.5 || -least < 0.5 || (most < 1 && -least < 1)) return { giving, receiving };
    change(giving, from, 1);
    change(receiving, to, 1);
    change(surplus, from, -1);
    change(surplus, to, 1);
  }
}

function readyEndpoints(slices: readonly EndpointSlice[]): Endpoint[] {
  return slices.flatMap(({ endpoints }) => (endpoints ?? []).filter(isEndpointReady));
}

function change(counts: Map<string, number>, zone: string, by: number): void {
  counts.set(zone, (counts.get(zone) ?? 0) + by);
}

function takeOne(counts: HintsByZone, zone: string): void {
  const left = (counts.get(zone) ?? 0) - 1;
  if (left > 0) counts.set(zone, left);
  else counts.delete(zone);
}
