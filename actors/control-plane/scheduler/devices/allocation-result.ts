/** The allocation of a claim, as its status shows it. */

import type * as resourcev1 from '../../../../protocol/api-types/resource-v1.ts';
import type { Node } from '../../../../protocol/objects.ts';
import type { ChosenDevice, ChosenDevices } from './device-search.ts';
import { type DeviceClass, nameOfRequest, type RequestedDevices, type ResourceClaim } from './requested-devices.ts';

type NodeSelector = NonNullable<resourcev1.AllocationResult['nodeSelector']>;
type Term = NodeSelector['nodeSelectorTerms'][number];
type Requirement = NonNullable<Term['matchExpressions']>[number];
type Configuration = resourcev1.DeviceAllocationConfiguration;

/** Returns the allocation of a claim. A shared device still lacks its `shareID`. */
export function allocationOf(claim: ResourceClaim, chosen: ChosenDevices, node: Node): resourcev1.AllocationResult {
  const config = [...classConfiguration(chosen.alternatives), ...claimConfiguration(claim, chosen.alternatives)];
  const nodeSelector = nodeSelectorFor(chosen.devices, node.metadata.name);
  return {
    devices: { results: chosen.devices.map(resultOf), ...(config.length > 0 && { config }) },
    ...(nodeSelector !== undefined && { nodeSelector }),
  };
}

function resultOf({
  requested,
  device: { device, slice },
  capacity,
}: ChosenDevice): resourcev1.DeviceRequestAllocationResult {
  const { tolerations = [] } = requested.wanted;
  const { bindingConditions, bindingFailureConditions } = device;
  return {
    request: nameOfRequest(requested.name),
    driver: slice.spec.driver,
    pool: slice.spec.pool.name,
    device: device.name,
    ...(requested.hasAdminAccess && { adminAccess: true }),
    ...(tolerations.length > 0 && { tolerations }),
    ...(bindingConditions !== undefined && { bindingConditions }),
    ...(bindingFailureConditions !== undefined && { bindingFailureConditions }),
    ...(capacity !== undefined && Object.keys(capacity).length > 0 && { consumedCapacity: { ...capacity } }),
  };
}

/** Returns the configuration of the classes, each once, with the requests that it is for. */
function classConfiguration(alternatives: readonly RequestedDevices[]): Configuration[] {
  const requestsOf = new Map<DeviceClass, string[]>();
  for (const { deviceClass, name } of alternatives) {
    requestsOf.set(deviceClass, [...(requestsOf.get(deviceClass) ?? []), nameOfRequest(name)]);
  }
  return [...requestsOf].flatMap(([{ spec }, requests]) =>
    (spec?.config ?? []).map((config) => ({ source: 'FromClass', requests, ...config })),
  );
}

/** Returns the configuration of the claim that concerns its requests, or the alternatives that were possible. */
function claimConfiguration({ spec }: ResourceClaim, alternatives: readonly RequestedDevices[]): Configuration[] {
  return (spec?.devices?.config ?? []).flatMap((config) => {
    const { requests = [] } = config;
    const found = { source: 'FromClaim', ...config };
    if (requests.length === 0) return [found];
    const concerned = alternatives.filter(
      ({ name }) => requests.includes(name.request) || requests.includes(nameOfRequest(name)),
    );
    return concerned.map(() => found);
  });
}

/** Returns the nodes on which the devices can be used, or undefined if that is all nodes. */
function nodeSelectorFor(devices: readonly ChosenDevice[], node: string): NodeSelector | undefined {
  const fields: Requirement[] = [];
  const expressions: Requirement[] = [];
  for (const { device } of devices) {
    const place = device.slice.spec.perDeviceNodeSelection ? device.device : device.slice.spec;
    if (place.nodeName !== undefined || device.device.bindsToNode) {
      return { nodeSelectorTerms: [{ matchFields: [{ key: 'metadata.name', operator: 'In', values: [node] }] }] };
    }
    const [term] = place.nodeSelector?.nodeSelectorTerms ?? [];
    addNew(fields, term?.matchFields);
    addNew(expressions, term?.matchExpressions);
  }
  if (fields.length + expressions.length === 0) return undefined;
  const term = {
    ...(expressions.length > 0 && { matchExpressions: expressions }),
    ...(fields.length > 0 && { matchFields: fields }),
  };
  return { nodeSelectorTerms: [term] };
}

function addNew(known: Requirement[], requirements: readonly Requirement[] = []): void {
  for (const one of requirements) if (!known.some((other) => isSame(one, other))) known.push(one);
}

function isSame(a: Requirement, b: Requirement): boolean {
  const x = new Set(a.values);
  const y = new Set(b.values);
  return a.key === b.key && a.operator === b.operator && x.size === y.size && [...x].every((value) => y.has(value));
}
