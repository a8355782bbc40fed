/** ResourceClaims, which ask for devices. */

import type * as resourcev1 from '../../../api-types/resource-v1.ts';
import type { StoredObject } from '../../../objects.ts';
import { type FieldError, required } from '../../field-errors.ts';
import { withMeta } from '../../meta.ts';
import { dns1123Subdomain } from '../../names.ts';
import { ageColumn, kindTable, nameColumn, textColumn } from '../../tables/column.ts';
import { isBeingDeleted, isSet, sizeOf } from '../../tables/fields.ts';
import { validateImmutableField } from '../../validation/fields.ts';
import { validateMeta } from '../../validation/metadata.ts';
import { defineKind } from '../define-kind.ts';
import { fillMissing, fillZeros, mapEach, mapField } from '../fill-fields.ts';
import { requestNames, validateConfiguration, validateReferences, validateRequests } from './claim-requests.ts';
import { validateClaimStatus, withoutDeallocated } from './claim-status.ts';
import { validateQualifiedAttribute } from './device-names.ts';
import { validateList } from './device-rules.ts';

type ResourceClaim = StoredObject<resourcev1.ResourceClaim>;

type Request = Partial<resourcev1.ExactDeviceRequest>;

export const maxItems = 32;

/** ResourceClaims, each of which asks for devices. */
export const resourceClaimKind = defineKind<ResourceClaim>('resourceclaims.resource.k8s.io', {
  nameRule: dns1123Subdomain,
  defaults: (claim) => mapField(claim, 'spec', defaultClaim),
  initialStatus: () => ({}),
  validateCreate: ({ spec }) => validateClaim(spec ?? {}, 'spec'),
  validateUpdate: ({ metadata, spec }, old) => [
    ...validateMeta(metadata, true, dns1123Subdomain),
    ...validateImmutableField(spec?.devices ?? {}, old.spec?.devices ?? {}, 'spec', spec),
  ],
  prepareStatusUpdate: (claim, old) => {
    const { labels, annotations, finalizers, ownerReferences } = old.metadata;
    return mapField(
      withMeta(claim, { labels, annotations, finalizers, ownerReferences }) as ResourceClaim,
      'status',
      (status) => withoutDeallocated(status, old.status ?? {}),
    );
  },
  validateStatus: ({ metadata, spec, status = {} }, old) =>
    validateClaimStatus(status, old.status ?? {}, spec?.devices ?? {}, metadata.deletionTimestamp !== undefined),
  table: kindTable([
    nameColumn,
    textColumn('State', 'Whether it has devices, and whether pods use them.', ({ metadata, status }) => {
      const isDeleted = isBeingDeleted(metadata);
      const states = isDeleted ? ['deleted'] : [];
      if (!isSet(status.allocation)) return isDeleted ? 'deleted' : 'pending';
      return [...states, 'allocated', ...(sizeOf(status.reservedFor) > 0 ? ['reserved'] : [])].join(',');
    }),
    ageColumn,
  ]),
  readiness: 'exists',
});

export function defaultClaim(spec: resourcev1.ResourceClaimSpec): resourcev1.ResourceClaimSpec {
  const defaultRequest = <T extends Request>(request: T): T => {
    const tolerant = mapField(request as Request, 'tolerations', (list) =>
      mapEach(list, (toleration) => fillMissing(toleration, { operator: 'Equal' })),
    );
    const filled = fillMissing<Request>(tolerant, { allocationMode: 'ExactCount' });
    return (filled.allocationMode === 'ExactCount' ? fillZeros(filled, { count: 1 }) : filled) as T;
  };
  return mapField(spec, 'devices', (devices) =>
    mapField(devices, 'requests', (requests) =>
      mapEach(requests, (request) =>
        mapField(mapField(request, 'exactly', defaultRequest), 'firstAvailable', (list) =>
          mapEach(list, defaultRequest),
        ),
      ),
    ),
  );
}

export function validateClaim({ devices = {} }: Partial<resourcev1.ResourceClaimSpec>, path: string): FieldError[] {
  const { requests = [], constraints = [], config = [] } = devices;
  const names = requestNames(devices);
  const here = `${path}.devices`;
  return [
    ...validateRequests(requests, `${here}.requests`),
    ...validateList(constraints, maxItems, `${here}.constraints`, (one, place) =>
      validateConstraint(one, names, place),
    ),
    ...validateList(config, maxItems, `${here}.config`, (one, place) => [
      ...validateReferences(one.requests ?? [], names, `${place}.requests`),
      ...validateConfiguration(one, place),
    ]),
  ];
}

function validateConstraint(
  { requests = [], matchAttribute, distinctAttribute }: resourcev1.DeviceConstraint,
  names: readonly string[],
  path: string,
): FieldError[] {
  const errors = validateReferences(requests, names, `${path}.requests`);
  if (matchAttribute !== undefined) {
    return [...errors, ...validateQualifiedAttribute(matchAttribute, `${path}.matchAttribute`)];
  }
  if (distinctAttribute !== undefined) {
    return [...errors, ...validateQualifiedAttribute(distinctAttribute, `${path}.distinctAttribute`)];
  }
  // Kubernetes says so though no field is set.
  const detail = 'exactly one of "matchAttribute" or "distinctAttribute" is required, but multiple fields are set';
  return [...errors, required(path, detail)];
}
