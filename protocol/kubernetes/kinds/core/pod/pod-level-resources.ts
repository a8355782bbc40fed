/** The resources of a whole pod (`spec.resources`), which its containers share. */

import type * as core from '../../../../api-types/core-v1.ts';
import { ownField } from '../../../../copy-object.ts';
import type { PodSpec } from '../../../../objects.ts';
import { type FieldError, forbidden, invalid, notSupported } from '../../../field-errors.ts';
import { addQuantities, compareQuantities, formatQuantity, parseQuantity, type Quantity } from '../../../quantity.ts';
import { validateResourceName, validateResources } from '../../../validation/resource-validation.ts';
import { mapField } from '../../fill-fields.ts';
import { isSidecar } from './pod-resources.ts';

const isSupported = (name: string) => name === 'cpu' || name === 'memory' || name.startsWith('hugepages-');

/** Fills in missing requests: what the containers request together, or else the limit of the pod. */
export function defaultPodResources(spec: PodSpec): PodSpec {
  return mapField(spec, 'resources', (resources) => {
    const { limits = {}, requests = {} } = resources;
    const filled = { ...requests };
    if (Object.keys({ ...limits, ...requests }).length === 0) return resources;
    for (const [name, quantity] of sumRequests(spec)) {
      if (isSupported(name) && !name.startsWith('hugepages-')) filled[name] ??= formatQuantity(quantity);
    }
    for (const name in limits) if (isSupported(name)) filled[name] ??= limits[name] as string;
    return Object.keys(filled).length === Object.keys(requests).length ? resources : { ...resources, requests: filled };
  });
}

/** Validates the resources of a pod, and that its containers fit in. */
export function validatePodResources(spec: PodSpec, path: string): FieldError[] {
  const { resources } = spec;
  if (resources === undefined) return [];
  if (spec.os?.name === 'windows') return [forbidden(path, 'may not be set for a windows pod')];
  const { limits = {}, requests = {}, claims } = resources;
  const errors =
    claims === undefined ? [] : [forbidden(`${path}.claims`, 'claims may not be set for Resources at pod-level')];
  errors.push(...validateResources(resources, path, spec.resourceClaims, validatePodResourceName));
  for (const [name, sum] of sumRequests(spec)) {
    const request = ownField(requests, name);
    if (request === undefined || compareQuantities(parseQuantity(request), sum) >= 0) continue;
    const detail = `must be greater than or equal to aggregate container requests of ${formatQuantity(sum)}`;
    errors.push(invalid(`${path}.requests[${name}]`, request, detail));
  }
  return [
    ...errors,
    ...(spec.containers ?? []).flatMap((one, i) => validateLimits(one, limits, `${path}.containers[${i}]`)),
  ];
}

function validatePodResourceName(name: string, path: string): FieldError[] {
  const wrong = validateResourceName(name, path);
  return wrong.length > 0 || isSupported(name) ? wrong : [notSupported(path, name, ['cpu', 'hugepages-', 'memory'])];
}

function validateLimits(container: core.Container, podLimits: Readonly<Record<string, string>>, path: string) {
  return Object.entries(container.resources?.limits ?? {}).flatMap(([name, limit]) => {
    const most = ownField(podLimits, name);
    if (most === undefined || compareQuantities(parseQuantity(limit), parseQuantity(most)) <= 0) return [];
    return [invalid(`${path}[${name}].limits`, limit, `must be less than or equal to pod limits of ${most}`)];
  });
}

/** Sums up what the containers request, with the moment of initialization that needs most. */
function sumRequests({ containers = [], initContainers = [] }: PodSpec): ReadonlyMap<string, Quantity> {
  const sum = new Map<string, Quantity>();
  const sidecars = new Map<string, Quantity>();
  const most = new Map<string, Quantity>();
  for (const container of containers) addRequests(sum, container);
  for (const container of initContainers) {
    const moment = new Map(sidecars);
    addRequests(moment, container);
    if (isSidecar(container)) {
      addRequests(sidecars, container);
      addRequests(sum, container);
    }
    for (const [name, amount] of moment) raise(most, name, amount);
  }
  for (const [name, amount] of most) raise(sum, name, amount);
  return sum;
}

function addRequests(sum: Map<string, Quantity>, { resources }: core.Container): void {
  for (const [name, text] of Object.entries(resources?.requests ?? {})) {
    const before = sum.get(name);
    const amount = parseQuantity(text);
    sum.set(name, before === undefined ? amount : addQuantities(before, amount));
  }
}

function raise(amounts: Map<string, Quantity>, name: string, least: Quantity): void {
  const before = amounts.get(name);
  if (before === undefined || compareQuantities(before, least) < 0) amounts.set(name, least);
}
