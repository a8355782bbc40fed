/** Endpoints, the older form of EndpointSlices. */

import type { JsonObject } from '../../../json-object.ts';
import type { EndpointAddress, Endpoints } from '../../../objects.ts';
import { type FieldError, required } from '../../field-errors.ts';
import { dns1123Label, dns1123Subdomain, qualifiedName } from '../../names.ts';
import { ageColumn, firstOf, kindTable, nameColumn, textColumn } from '../../tables/column.ts';
import { countOf, fieldsOf, listOf, objectsOf, textOf } from '../../tables/fields.ts';
import { nameErrors, protocols, validateEnum, validateNewItems, validatePortNumber } from '../../validation/fields.ts';
import { validateIP, validateNonSpecialIP } from '../../validation/ip-validation.ts';
import { defineKind } from '../define-kind.ts';
import { fillMissing, mapEach, mapField } from '../fill-fields.ts';

/** Endpoints. Users may write them by hand for a Service without a selector. */
export const endpointsKind = defineKind<Endpoints>('endpoints', {
  nameRule: dns1123Subdomain,
  defaults: (endpoints) =>
    mapField(endpoints, 'subsets', (subsets) =>
      mapEach(subsets, (subset) =>
        mapField(subset, 'ports', (ports) => mapEach(ports, (port) => fillMissing(port, { protocol: 'TCP' }))),
      ),
    ),
  validate: validateEndpoints,
  allowsCreateOnUpdate: true,
  deprecation: 'v1 Endpoints is deprecated in v1.33+; use discovery.k8s.io/v1 EndpointSlice',
  table: kindTable([
    nameColumn,
    textColumn('Endpoints', 'The addresses that are ready.', ({ object }) => endpointsCell(listOf(object.subsets))),
    ageColumn,
  ]),
  readiness: 'exists',
});

/** Returns the addresses. The cell is empty if no address is ready. */
function endpointsCell(subsets: readonly unknown[]): string {
  return subsets.length === 0 ? '<none>' : firstOf(subsets.flatMap((subset) => addressesOf(fieldsOf(subset))));
}

/** Returns every address with every port. Without ports, as in a headless Service, the addresses are alone. */
function addressesOf({ addresses, ports }: JsonObject): string[] {
  const ips = objectsOf(addresses).map(({ ip }) => textOf(ip));
  const numbers = objectsOf(ports).map(({ port }) => countOf(port));
  if (numbers.length === 0) return ips;
  return numbers.flatMap((port) => ips.map((ip) => `${ip.includes(':') ? `[${ip}]` : ip}:${port}`));
}

const validAddresses = new WeakSet<EndpointAddress>();

function validateEndpoints({ subsets = [] }: Endpoints): FieldError[] {
  return subsets.flatMap(({ addresses = [], notReadyAddresses = [], ports = [] }, i) => {
    const path = `subsets[${i}]`;
    const errors: FieldError[] = [];
    if (addresses.length + notReadyAddresses.length === 0) {
      errors.push(required(path, 'must specify `addresses` or `notReadyAddresses`'));
    }
    errors.push(
      ...validateNewItems(addresses, validAddresses, (one, j) => validateAddress(one, `${path}.addresses[${j}]`)),
    );
    errors.push(
      ...validateNewItems(notReadyAddresses, validAddresses, (one, j) =>
        validateAddress(one, `${path}.notReadyAddresses[${j}]`),
      ),
    );
    ports.forEach((port, j) => {
      const here = `${path}.ports[${j}]`;
      if (port.name) errors.push(...nameErrors(dns1123Label, port.name, `${here}.name`));
      else if (ports.length > 1) errors.push(required(`${here}.name`));
      errors.push(
        ...validatePortNumber(port.port ?? 0, `${here}.port`),
        ...validateEnum(port.protocol, protocols, `${here}.protocol`),
      );
      if (port.appProtocol !== undefined)
        errors.push(...nameErrors(qualifiedName, port.appProtocol, `${here}.appProtocol`));
    });
    return errors;
  });
}

function validateAddress(address: EndpointAddress, path: string): FieldError[] {
  const errors = validateIP(address.ip ?? '', `${path}.ip`);
  if (address.hostname) errors.push(...nameErrors(dns1123Label, address.hostname, `${path}.hostname`));
  if (address.nodeName !== undefined)
    errors.push(...nameErrors(dns1123Subdomain, address.nodeName, `${path}.nodeName`));
  return [...errors, ...validateNonSpecialIP(address.ip ?? '', `${path}.ip`)];
}
