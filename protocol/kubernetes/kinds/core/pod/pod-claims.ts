/** The validation of the devices that a pod claims, and of its containers' references to these claims. */

import type * as core from '../../../../api-types/core-v1.ts';
import { ownField } from '../../../../copy-object.ts';
import type { Pod } from '../../../../objects.ts';
import { duplicate, type FieldError, invalid, notFound, required } from '../../../field-errors.ts';
import { dns1123Label, dns1123Subdomain } from '../../../names.ts';
import { nameErrors } from '../../../validation/fields.ts';

const sources = ['resourceClaimName', 'resourceClaimTemplateName'] as const;

/** Validates the claims of a pod. Each names a ResourceClaim or a ResourceClaimTemplate. */
export function validatePodClaims(claims: readonly core.PodResourceClaim[], path: string): FieldError[] {
  const names = new Set<string>();
  return claims.flatMap((claim, i) => {
    const here = `${path}[${i}]`;
    const { name } = claim;
    const errors: FieldError[] = [];
    if (!name) errors.push(required(`${here}.name`));
    else if (names.has(name)) errors.push(duplicate(`${here}.name`, name));
    else errors.push(...nameErrors(dns1123Label, name, `${here}.name`));
    names.add(name);
    const given = sources.filter((source) => claim[source] !== undefined);
    const listed = sources.map((source) => `\`${source}\``);
    if (given.length === 2) {
      errors.push(invalid(here, claim, `at most one of ${listed.join(' or ')} may be specified`));
    }
    if (given.length === 0) errors.push(invalid(here, claim, `must specify one of: ${listed.join(', ')}`));
    for (const source of given) errors.push(...nameErrors(dns1123Subdomain, claim[source], `${here}.${source}`));
    return errors;
  });
}

/** Validates that a container refers to claims of its pod, and to each request of a claim once. */
export function validateClaimReferences(
  references: readonly (core.ResourceClaim & { readonly request?: string })[],
  podClaims: readonly core.PodResourceClaim[],
  path: string,
): FieldError[] {
  const used = new Set<string>();
  const known = [...new Set(podClaims.map(({ name }) => name).filter(Boolean))].sort();
  return references.flatMap(({ name, request }, i) => {
    const here = `${path}[${i}]`;
    if (!name) return [required(here)];
    const errors: FieldError[] = [];
    if (used.has(name)) errors.push(duplicate(here, name));
    else {
      const key = request ? `${name}/${request}` : name;
      if (request) errors.push(...nameErrors(dns1123Label, request, `${here}.request`));
      const isUsed = used.has(key) || (!request && [...used].some((one) => one.startsWith(`${name}/`)));
      if (isUsed) errors.push(duplicate(here, key));
      used.add(key);
    }
    if (known.includes(name)) return errors;
    const names = known.length === 0 ? ' which is empty' : `: ${known.join(', ')}`;
    const detail = `must be one of the names in pod.spec.resourceClaims${names}`;
    return [...errors, { ...notFound(here, name), detail }];
  });
}

/** Validates which claim stands for the devices that containers request as extended resources. */
export function validateExtendedClaim({ spec, status }: Pod, path: string): FieldError[] {
  const claim = status?.extendedResourceClaimStatus;
  if (claim === undefined) return [];
  const { requestMappings = [], resourceClaimName = '' } = claim;
  const errors =
    requestMappings.length === 0
      ? [required(`${path}.requestMappings`, 'at least one request mapping is required')]
      : [];
  const containers = new Map([...(spec.initContainers ?? []), ...spec.containers].map((one) => [one.name, one]));
  const seen = new Set<string>();
  requestMappings.forEach(({ containerName = '', resourceName = '', requestName = '' }, i) => {
    const here = `${path}.requestMappings[${i}]`;
    const container = containers.get(containerName);
    if (container === undefined) {
      const detail = 'must match the name of an entry in spec.initContainers.name or spec.containers.name';
      errors.push(invalid(`${here}.containerName`, containerName, detail));
    } else if (ownField(container.resources?.requests, resourceName) === undefined) {
      const places = 'spec.initContainers.resources.requests or spec.containers.resources.requests';
      const detail = `must match the extended resource name of an entry in ${places}`;
      errors.push(invalid(`${here}.resourceName`, resourceName, detail));
    }
    errors.push(...nameErrors(dns1123Label, requestName, `${path}.requestName`));
    const values = { containerName, resourceName, requestName };
    const key = Object.values(values).join('\n');
    if (seen.has(key)) {
      for (const [field, value] of Object.entries(values)) errors.push(duplicate(`${here}.${field}`, value));
    }
    seen.add(key);
  });
  if (resourceClaimName === '') return [...errors, required(`${path}.resourceClaimName`)];
  return [...errors, ...nameErrors(dns1123Subdomain, resourceClaimName, `${path}.resourceClaimName`)];
}
