/** ServiceCIDRs, the address ranges of Services. */

import type * as networking from '../../../api-types/networking-v1.ts';
import type { StoredObject } from '../../../objects.ts';
import { type FieldError, invalid, required } from '../../field-errors.ts';
import { dns1123Subdomain } from '../../names.ts';
import { ageColumn, kindTable, nameColumn, textColumn } from '../../tables/column.ts';
import { textsOf } from '../../tables/fields.ts';
import { validateImmutableField } from '../../validation/fields.ts';
import { parseSubnet, validateCanonicalCIDR } from '../../validation/ip-validation.ts';
import { defineKind } from '../define-kind.ts';

export type ServiceCIDR = StoredObject<networking.ServiceCIDR>;

const notAllocated =
  'ServiceCIDRs are stored, but this cluster allocates addresses from --service-cluster-ip-range alone';

/** ServiceCIDRs. */
export const serviceCidrKind = defineKind<ServiceCIDR>('servicecidrs.networking.k8s.io', {
  nameRule: dns1123Subdomain,
  initialStatus: () => ({}),
  keepsMetadataOnStatusUpdate: true,
  validateCreate: ({ spec }) => validateCidrs(spec?.cidrs ?? []),
  validateUpdate: ({ spec }, old) => validateCidrChange(spec?.cidrs ?? [], old.spec?.cidrs ?? []),
  warnings: () => [notAllocated],
  table: kindTable([
    nameColumn,
    textColumn('CIDRs', 'The ranges from which Services get their addresses.', ({ spec }) =>
      textsOf(spec.cidrs).join(','),
    ),
    ageColumn,
  ]),
  readiness: 'exists',
});

const path = 'spec.cidrs';

function validateCidrs(cidrs: readonly string[]): FieldError[] {
  if (cidrs.length === 0) return [required(path, 'at least one CIDR required')];
  if (cidrs.length > 2) return [invalid(path, cidrs, 'may only hold up to 2 values')];
  const errors = cidrs.flatMap((cidr, i) => validateCanonicalCIDR(cidr, `${path}[${i}]`));
  const [first = '', second] = cidrs;
  const family = parseSubnet(first)?.first.bits;
  if (second === undefined || family === undefined || family !== parseSubnet(second)?.first.bits) return errors;
  const detail = 'may specify no more than one IP for each IP family, i.e 192.168.0.0/24 and 2001:db8::/64';
  return [...errors, invalid(path, cidrs, detail)];
}

/** A second range may be added, and nothing else may change. */
function validateCidrChange(cidrs: readonly string[], old: readonly string[]): FieldError[] {
  const isExtended = old.length === 1 && cidrs.length === 2;
  if (cidrs.length !== old.length && !isExtended) return [invalid(path, cidrs, 'field is immutable')];
  const errors = old.flatMap((cidr, i) => validateImmutableField(cidrs[i], cidr, `${path}[${i}]`));
  return isExtended ? [...errors, ...validateCidrs(cidrs)] : errors;
}

export const apiVersion = 'networking.k8s.io/v1';

/** Makes the ServiceCIDR `kubernetes`, which has the range of `--service-cluster-ip-range`. `time` is in RFC 3339. */
export function defaultServiceCidr(cidr: string, time: string): ServiceCIDR {
  const ready = {
    type: 'Ready',
    status: 'True',
    lastTransitionTime: time,
    reason: '',
    message: 'Kubernetes default Service CIDR is ready',
  };
  return {
    apiVersion,
    kind: 'ServiceCIDR',
    metadata: { name: 'kubernetes' },
    spec: { cidrs: [cidr] },
    status: { conditions: [ready] },
  };
}
