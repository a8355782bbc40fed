/** Counts the ready addresses of each Service, over all its EndpointSlices. */

import {
  headlessLabel,
  isEndpointReady,
  serviceKeyOf,
} from '../../protocol/kubernetes/kinds/discovery/endpoint-slice.ts';
import { keyOf, objectKey, splitKey } from '../../protocol/kubernetes/meta.ts';
import type { EndpointSlice, Endpoints, KubernetesObject } from '../../protocol/objects.ts';
import type { TimelineEvent } from './timeline-event.ts';

/** A period in which a Service had no ready endpoints (also before its first pod was ready), in ms since the start. */
export interface EndpointGap {
  /** `namespace/name`. */
  readonly service: string;
  readonly fromMs: number;
  /** Absent while it lasts. */
  untilMs?: number;
}

/** The counts follow the changes of EndpointSlices, or of Endpoints where a recording has nothing else. */
export class ServiceAddresses {
  /** In the order in which they began. */
  readonly gaps: EndpointGap[] = [];
  /** For each Service: in how many objects each address is. It can be in two while it moves between slices. */
  private readonly byService = new Map<string, Map<string, number>>();

  /** Handles a changed object. Returns the timeline event of the Service if its number of addresses has changed. */
  handleChange(
    now: KubernetesObject | undefined,
    before: KubernetesObject | undefined,
    atMs: number,
  ): TimelineEvent | undefined {
    const object = now ?? before;
    const key = object && (object.kind === 'Endpoints' ? objectKey(object) : serviceKeyOf(object as EndpointSlice));
    if (key === undefined) return undefined;
    const isNew = !this.byService.has(key);
    const addresses = this.byService.get(key) ?? new Map<string, number>();
    this.byService.set(key, addresses);
    const old = addresses.size;
    for (const address of readyAddresses(now)) addresses.set(address, (addresses.get(address) ?? 0) + 1);
    for (const address of readyAddresses(before)) {
      const count = (addresses.get(address) ?? 1) - 1;
      if (count > 0) addresses.set(address, count);
      else addresses.delete(address);
    }
    if ((isNew || old > 0) && addresses.size === 0) this.gaps.push({ service: key, fromMs: atMs });
    const gap = old === 0 && addresses.size > 0 ? this.gaps.findLast(({ service }) => service === key) : undefined;
    if (gap !== undefined) gap.untilMs = atMs;
    return addresses.size === old || key === 'default/kubernetes' ? undefined : eventOf(key, addresses.size, atMs);
  }

  /** Returns the number of ready addresses of a Service. */
  countOf(namespace: string, service: string): number {
    return this.byService.get(keyOf(namespace, service))?.size ?? 0;
  }
}

function readyAddresses(object: KubernetesObject | undefined): string[] {
  const { endpoints = [], subsets = [], ports } = (object ?? {}) as Partial<EndpointSlice & Endpoints>;
  // The pods that lack a named target port are in a slice without ports. Only a headless Service needs none.
  if (object?.kind === 'EndpointSlice' && !ports?.length && object.metadata.labels?.[headlessLabel] === undefined)
    return [];
  return [
    ...endpoints.filter(isEndpointReady).flatMap(({ addresses }) => addresses),
    ...subsets.flatMap(({ addresses = [] }) => addresses.map(({ ip }) => ip)),
  ];
}

function eventOf(service: string, count: number, atMs: number): TimelineEvent {
  const each = count === 0 ? ' has no address' : count === 1 ? ' has 1 address' : ` has ${count} addresses`;
  const weight = count === 0 ? 'bad' : 'plain';
  return { atMs, who: 'endpoint-controller', weight, before: 'Service', subject: splitKey(service).name, each };
}
