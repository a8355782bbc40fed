/** IPAddresses, which show the addresses of Services that are in use. */

import type * as networking from '../../../api-types/networking-v1.ts';
import type { KubernetesObject, Service, StoredObject } from '../../../objects.ts';
import { type FieldError, required } from '../../field-errors.ts';
import { dns1123Subdomain } from '../../names.ts';
import { kindTable, nameColumn, textColumn } from '../../tables/column.ts';
import { fieldsOf, isSet, textOf } from '../../tables/fields.ts';
import { nameErrors, pathSegmentProblems, validateImmutableField } from '../../validation/fields.ts';
import { validateCanonicalIP } from '../../validation/ip-validation.ts';
import { defineKind } from '../define-kind.ts';
import { apiVersion } from './service-cidr.ts';

type IPAddress = StoredObject<networking.IPAddress>;

/** IPAddresses, whose names are the addresses. */
export const ipAddressKind = defineKind<IPAddress>('ipaddresses.networking.k8s.io', {
  nameRule: (name) => validateCanonicalIP(name, '').map(({ detail }) => detail),
  validate: ({ spec }) => validateParent((spec as Partial<networking.IPAddressSpec> | undefined)?.parentRef),
  validateUpdate: ({ spec }, old) => validateImmutableField(spec?.parentRef, old.spec?.parentRef, 'spec.parentRef'),
  table: kindTable([
    nameColumn,
    textColumn('ParentRef', 'The object that has the address.', ({ spec }) => {
      if (!isSet(spec.parentRef)) return '<none>';
      const { group, resource, namespace, name } = fieldsOf(spec.parentRef);
      const type = isSet(group) && group !== '' ? `${textOf(resource)}.${textOf(group)}` : textOf(resource);
      return [type.toLowerCase(), ...(textOf(namespace) === '' ? [] : [namespace]), textOf(name)].join('/');
    }),
  ]),
  readiness: 'exists',
});

function validateParent(parent: Partial<networking.ParentReference> | undefined): FieldError[] {
  const at = 'spec.parentRef';
  if (parent === undefined) return [required(at)];
  const { group, resource, name, namespace } = parent;
  return [
    ...(group ? nameErrors(dns1123Subdomain, group, `${at}.group`) : []),
    ...(resource ? nameErrors(pathSegmentProblems, resource, `${at}.resource`) : [required(`${at}.resource`)]),
    ...(name ? nameErrors(pathSegmentProblems, name, `${at}.name`) : [required(`${at}.name`)]),
    ...(namespace ? nameErrors(pathSegmentProblems, namespace, `${at}.namespace`) : []),
  ];
}

const manager = 'ipaddress.kubernetes.io/managed-by';

const allocator = 'ipallocator.k8s.io';

/** Makes the IPAddress of a Service; undefined if it has no address. */
export function addressOfService({ metadata, spec }: Service): IPAddress | undefined {
  const address = spec.clusterIP;
  if (!address || address === 'None') return undefined;
  const { namespace = '', name } = metadata;
  return {
    apiVersion,
    kind: 'IPAddress',
    metadata: {
      name: address,
      labels: { 'ipaddress.kubernetes.io/ip-family': address.includes(':') ? 'IPv6' : 'IPv4', [manager]: allocator },
    },
    spec: { parentRef: { group: '', resource: 'services', namespace, name } },
  };
}

/** Returns whether an object is the IPAddress of a Service, and not one that a user has created. */
export function isAllocatedAddress({ metadata }: KubernetesObject): boolean {
  return metadata.labels?.[manager] === allocator;
}
