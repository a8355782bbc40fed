/** The Endpoints object that a Service should have. */

import { deepEqual } from '../../../../protocol/deep-equal.ts';
import { headlessLabel } from '../../../../protocol/kubernetes/kinds/discovery/endpoint-slice.ts';
import { withMeta } from '../../../../protocol/kubernetes/meta.ts';
import type { EndpointSubset, Endpoints, Service } from '../../../../protocol/objects.ts';
import { isOverCapacity, truncateSubsets } from './capacity.ts';

/** The annotation with the time of the change that caused a write. */
export const triggerTimeAnnotation = 'endpoints.kubernetes.io/last-change-trigger-time';
const overCapacityAnnotation = 'endpoints.kubernetes.io/over-capacity';
/** The annotation of Endpoints that are used for leader election. They have no Service. */
export const leaderAnnotation = 'control-plane.alpha.kubernetes.io/leader';

/** The label by which people see that this controller writes the Endpoints. */
const managerLabel = { 'endpoints.kubernetes.io/managed-by': 'endpoint-controller' };

type Labels = Record<string, string>;

/** Returns whether existing Endpoints are up to date. */
export function isCurrent(endpoints: Endpoints, service: Service, subsets: readonly EndpointSubset[]): boolean {
  const { [headlessLabel]: _, ...labels } = endpoints.metadata.labels ?? {};
  const isCapacityStale =
    isOverCapacity(endpoints.subsets ?? []) || endpoints.metadata.annotations?.[overCapacityAnnotation] !== undefined;
  return (
    !isCapacityStale &&
    deepEqual(labels, { ...service.metadata.labels, ...managerLabel }) &&
    deepEqual(endpoints.subsets ?? [], subsets)
  );
}

/** Makes the Endpoints of a Service, based on the existing ones. */
export function endpointsOf(
  service: Service,
  existing: Endpoints | undefined,
  subsets: readonly EndpointSubset[],
  triggerTime: string | undefined,
): Endpoints {
  const isTruncated = isOverCapacity(subsets);
  const { [triggerTimeAnnotation]: _, [overCapacityAnnotation]: __, ...others } = existing?.metadata.annotations ?? {};
  const annotations: Labels = {
    ...others,
    ...(triggerTime !== undefined && { [triggerTimeAnnotation]: triggerTime }),
    ...(isTruncated && { [overCapacityAnnotation]: 'truncated' }),
  };
  return {
    ...withMeta(existing ?? newEndpoints(service), {
      labels: labelsOf(service),
      annotations: unlessEmpty(annotations),
    }),
    subsets: isTruncated ? truncateSubsets(subsets) : [...subsets],
  };
}

function newEndpoints({ metadata: { name, namespace } }: Service): Endpoints {
  const metadata = { name, ...(namespace === undefined ? {} : { namespace }) };
  return { apiVersion: 'v1', kind: 'Endpoints', metadata };
}

function labelsOf({ metadata, spec }: Service): Labels {
  const { [headlessLabel]: _, ...labels } = metadata.labels ?? {};
  const hasAddress = spec.clusterIP !== undefined && spec.clusterIP !== '' && spec.clusterIP !== 'None';
  return { ...labels, ...(!hasAddress && { [headlessLabel]: '' }), ...managerLabel };
}

function unlessEmpty(map: Labels): Labels | undefined {
  return Object.keys(map).length === 0 ? undefined : map;
}
