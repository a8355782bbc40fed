/** The changes that bring the EndpointSlices of a Service up to date. */

import { deepEqual } from '../../../../protocol/deep-equal.ts';
import { controllerReference, withMeta } from '../../../../protocol/kubernetes/meta.ts';
import type { EndpointPort, EndpointSlice, Node, Pod, Service } from '../../../../protocol/objects.ts';
import type { Store } from '../../../client-go/store.ts';
import { triggerTimeAnnotation } from '../endpoint/endpoints.ts';
import { prefixOf } from '../pods/template.ts';
import { type AddressType, addressTypesOf, desiredEndpoints, type PortGroup } from './desired-endpoints.ts';
import { portsKey } from './endpoint-set.ts';
import { packEndpoints, reuseDeleted, type SliceChanges, type SliceForm } from './pack-endpoints.ts';
import { sliceLabels } from './slice-labels.ts';

/** A Service with everything that its slices depend on. */
export interface ServiceState {
  readonly service: Service;
  readonly pods: readonly Pod[];
  readonly nodes: Store<Node>;
  /** The slices that the controller has made for the Service. */
  readonly slices: readonly EndpointSlice[];
  readonly endpointsMax: number;
}

/** Adds hints to changed slices, and changes others whose hints are wrong. `unchanged` are the slices that stay. */
export type HintRule = (changes: SliceChanges, unchanged: readonly EndpointSlice[], type: AddressType) => SliceChanges;

/** The changes of a Service's slices, and why pods are missing in them. */
export interface SlicePlan extends SliceChanges {
  readonly skipped: readonly string[];
}

/** Returns the changes for a Service. */
export function planSlices(state: ServiceState, addHints: HintRule): SlicePlan {
  const types = addressTypesOf(state.service);
  const plans = types.map((type) => planAddressType(state, type, addHints));
  const outdated = state.slices.filter(({ addressType }) => !types.includes(addressType as AddressType));
  return {
    creates: plans.flatMap(({ creates }) => creates),
    updates: plans.flatMap(({ updates }) => updates),
    deletes: [...plans.flatMap(({ deletes }) => deletes), ...outdated],
    skipped: [...new Set(plans.flatMap(({ skipped }) => skipped))],
  };
}

function planAddressType(state: ServiceState, type: AddressType, addHints: HintRule): SlicePlan {
  const { service, pods, nodes } = state;
  const existing = state.slices.filter(({ addressType }) => addressType === type);
  const { groups, skipped } = desiredEndpoints(service, pods, nodes, type);
  const form: SliceForm = {
    endpointsMax: state.endpointsMax,
    labels: sliceLabels(service),
    makeSlice: (ports) => newSlice(service, type, ports),
  };
  const changes = withPlaceholder(planGroups(groups, service, existing, form), existing, form);
  const names = new Set([...changes.updates, ...changes.deletes].map(({ metadata }) => metadata.name));
  const unchanged = existing.filter(({ metadata }) => !names.has(metadata.name));
  const hinted = addHints(changes, unchanged, type);
  return { ...reuseDeleted(hinted, (slice) => isOwnedBy(slice, service)), skipped };
}

/** Packs the endpoints of each group. Slices of an earlier Service and of ports that are gone are deleted. */
function planGroups(
  groups: ReadonlyMap<string, PortGroup>,
  service: Service,
  existing: readonly EndpointSlice[],
  form: SliceForm,
): SliceChanges {
  const keys = existing.map((slice) => (isOwnedBy(slice, service) ? portsKey(slice.ports ?? []) : undefined));
  const changes = [...groups].map(([key, group]) => {
    const slices = existing.filter((_, i) => keys[i] === key);
    return packEndpoints(group, slices, form);
  });
  const outdated = existing.filter((_, i) => !groups.has(keys[i] ?? 'none'));
  return {
    creates: changes.flatMap(({ creates }) => creates),
    updates: changes.flatMap(({ updates }) => updates),
    deletes: [...outdated, ...changes.flatMap(({ deletes }) => deletes)],
  };
}

/** Gives a Service without endpoints an empty slice, which tells that the controller has seen it. */
function withPlaceholder(changes: SliceChanges, existing: readonly EndpointSlice[], form: SliceForm): SliceChanges {
  const { creates, deletes } = changes;
  if (existing.length !== deletes.length || creates.length > 0) return changes;
  const placeholder = form.makeSlice([]);
  const [only] = deletes;
  if (deletes.length === 1 && only !== undefined && isSamePlaceholder(only, placeholder)) {
    return { ...changes, deletes: [] };
  }
  return { ...changes, creates: [placeholder] };
}

function isSamePlaceholder(slice: EndpointSlice, placeholder: EndpointSlice): boolean {
  return (
    (slice.endpoints ?? []).length === 0 &&
    (slice.ports ?? []).length === 0 &&
    deepEqual(slice.metadata.labels, placeholder.metadata.labels) &&
    deepEqual(slice.metadata.ownerReferences, placeholder.metadata.ownerReferences)
  );
}

function isOwnedBy({ metadata }: EndpointSlice, { metadata: { uid } }: Service): boolean {
  const owners = metadata.ownerReferences ?? [];
  return owners.some((owner) => owner.uid === uid && owner.kind === 'Service' && owner.apiVersion === 'v1');
}

function newSlice(service: Service, addressType: AddressType, ports: EndpointPort[]): EndpointSlice {
  const { name, namespace } = service.metadata;
  return {
    apiVersion: 'discovery.k8s.io/v1',
    kind: 'EndpointSlice',
    metadata: {
      // A new object has no name yet, but the type of stored objects requires one.
      name: '',
      generateName: prefixOf(name),
      ...(namespace === undefined ? {} : { namespace }),
      labels: sliceLabels(service),
      ownerReferences: [controllerReference(service)],
    },
    addressType,
    endpoints: [],
    ports,
  };
}

/** Writes the time of the change that caused a write into a slice, or removes the last one. */
export function withTriggerTime(slice: EndpointSlice, time: string | undefined): EndpointSlice {
  const { [triggerTimeAnnotation]: _, ...others } = slice.metadata.annotations ?? {};
  const annotations = time === undefined ? others : { ...others, [triggerTimeAnnotation]: time };
  return withMeta(slice, { annotations: Object.keys(annotations).length === 0 ? undefined : annotations });
}
