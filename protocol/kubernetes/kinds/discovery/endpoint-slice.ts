/** EndpointSlices. */

import { copyWith } from '../../../copy-object.ts';
import { deepEqual } from '../../../deep-equal.ts';
import type { JsonObject } from '../../../json-object.ts';
import type { Endpoint, EndpointHints, EndpointPort, EndpointSlice } from '../../../objects.ts';
import { duplicate, type FieldError, invalid, notSupported, required, tooMany } from '../../field-errors.ts';
import { keyOf, withMeta } from '../../meta.ts';
import { dns1123Label, dns1123Subdomain, labelValue, type NameRule, qualifiedName } from '../../names.ts';
import { ageColumn, firstOf, kindTable, nameColumn, textColumn } from '../../tables/column.ts';
import { countOf, isSet, objectsOf, textOf, textsOf } from '../../tables/fields.ts';
import {
  nameErrors,
  protocols,
  validateEnum,
  validateImmutableField,
  validateNewItems,
} from '../../validation/fields.ts';
import { isIPv4, isIPv6 } from '../../validation/ip-address.ts';
import { validateCanonicalIP, validateIP, validateNonSpecialIP } from '../../validation/ip-validation.ts';
import { defineKind } from '../define-kind.ts';
import { fillMissing, mapEach, mapField, omitField } from '../fill-fields.ts';

const addressTypes = ['FQDN', 'IPv4', 'IPv6'];

const maxEndpoints = 1000;

const maxPorts = 20_000;

const maxAddresses = 100;

const maxHints = 8;

export const endpointSliceKind = defineKind<EndpointSlice>('endpointslices.discovery.k8s.io', {
  nameRule: dns1123Subdomain,
  defaults: (slice) =>
    mapField(slice, 'ports', (ports) =>
      mapEach(ports, (port) => {
        const filled = fillMissing(port, { protocol: 'TCP' });
        return filled.name === undefined ? copyWith(filled, { name: '' }) : filled;
      }),
    ),
  generationFields: ({ ports, metadata: { labels } }) => ({ ports, labels }),
  prepareCreate: dropTopology,
  prepareUpdate: (slice, old) => {
    const before = old.endpoints;
    const isKept = (one: Endpoint, i: number) => isSameToGo(one, before?.[i] as Endpoint);
    if (slice.endpoints?.length === before?.length && (slice.endpoints ?? []).every(isKept)) return slice;
    // The topology counts as a change, although it is not stored.
    return dropTopology(withMeta(slice, { generation: (old.metadata.generation ?? 0) + 1 }));
  },
  validateCreate: (slice) => [...validateTypeAndPorts(slice), ...validateEndpoints(slice)],
  validateUpdate: (slice, old) => {
    const errors = validateEndpoints(slice);
    return [
      ...validateTypeAndPorts(slice),
      // Endpoints that an earlier version accepted do not block other changes.
      ...(errors.length > 0 && deepEqual(slice.endpoints, old.endpoints) ? [] : errors),
      ...validateImmutableField(slice.addressType ?? '', old.addressType ?? '', 'addressType'),
    ];
  },
  warnings: ({ addressType }, old) =>
    addressType === 'FQDN' && old === undefined ? ['spec.addressType: FQDN endpoints are deprecated'] : [],
  table: kindTable([
    nameColumn,
    textColumn('AddressType', 'What kind of addresses it has.', ({ object }) => textOf(object.addressType)),
    textColumn(
      'Ports',
      'The ports of its endpoints.',
      ({ object }) => firstOf(objectsOf(object.ports).map(slicePort)) || '<unset>',
    ),
    textColumn(
      'Endpoints',
      'The addresses of its endpoints, ready or not.',
      ({ object }) => firstOf(objectsOf(object.endpoints).flatMap(({ addresses }) => textsOf(addresses))) || '<unset>',
    ),
    ageColumn,
  ]),
  readiness: 'exists',
});

/** To Go, empty conditions and none are the same. */
function isSameToGo(a: Endpoint, b: Endpoint): boolean {
  return a === b || deepEqual(fillMissing(a, { conditions: {} }), fillMissing(b, { conditions: {} }));
}

/** Returns the number of a port, or else its name. One without either stands for all ports. */
function slicePort(port: JsonObject): string {
  if (isSet(port.port)) return `${countOf(port.port)}`;
  return isSet(port.name) ? textOf(port.name) : '*';
}

/** Removes the topology of `v1beta1`, which cannot be written in `v1`. */
function dropTopology(slice: EndpointSlice): EndpointSlice {
  return mapField(slice, 'endpoints', (endpoints) =>
    mapEach(endpoints, (endpoint) => omitField(endpoint, 'deprecatedTopology') as Endpoint),
  );
}

function validateTypeAndPorts({ addressType, ports }: EndpointSlice): FieldError[] {
  return [...validateEnum(addressType, addressTypes, 'addressType'), ...validatePorts(ports ?? [])];
}

function validatePorts(ports: readonly EndpointPort[]): FieldError[] {
  if (ports.length > maxPorts) return [tooMany('ports', ports.length, maxPorts)];
  const names = new Set<string>();
  return ports.flatMap(({ name = '', protocol = '', appProtocol }, i) => {
    const path = `ports[${i}]`;
    const errors = name === '' ? [] : nameErrors(dns1123Label, name, `${path}.name`);
    if (names.has(name)) errors.push(duplicate(`${path}.name`, name));
    names.add(name);
    if (!protocols.includes(protocol)) errors.push(notSupported(`${path}.protocol`, protocol, protocols));
    if (appProtocol !== undefined) errors.push(...nameErrors(qualifiedName, appProtocol, `${path}.appProtocol`));
    return errors;
  });
}

const validEndpoints = new Map(addressTypes.map((type) => [type, new WeakSet<Endpoint>()]));

function validateEndpoints({ addressType, endpoints }: EndpointSlice): FieldError[] {
  const count = endpoints?.length ?? 0;
  if (count > maxEndpoints) return [tooMany('endpoints', count, maxEndpoints)];
  const valid = validEndpoints.get(addressType) ?? new WeakSet();
  return validateNewItems(endpoints ?? [], valid, (endpoint, i) =>
    validateEndpoint(endpoint, addressType, `endpoints[${i}]`),
  );
}

function validateEndpoint(endpoint: Endpoint, addressType: string, path: string): FieldError[] {
  const { addresses = [], hostname, nodeName, hints } = endpoint;
  const errors: FieldError[] = [];
  if (addresses.length === 0) errors.push(required(`${path}.addresses`, 'must contain at least 1 address'));
  if (addresses.length > maxAddresses) errors.push(tooMany(`${path}.addresses`, addresses.length, maxAddresses));
  addresses.forEach((address, i) => {
    errors.push(...validateAddress(address, addressType, `${path}.addresses`, i));
  });
  if (nodeName !== undefined) errors.push(...nameErrors(dns1123Subdomain, nodeName, `${path}.nodeName`));
  if (hostname !== undefined) errors.push(...nameErrors(dns1123Label, hostname, `${path}.hostname`));
  return hints === undefined ? errors : [...errors, ...validateHints(hints, `${path}.hints`)];
}

function validateAddress(address: string, type: string, path: string, index: number): FieldError[] {
  const here = `${path}[${index}]`;
  if (type === 'FQDN') return validateDomain(address, here);
  if (type !== 'IPv4' && type !== 'IPv6') return [];
  const errors = type === 'IPv4' ? validateIP(address, here) : validateCanonicalIP(address, here);
  if (errors.length > 0) return errors;
  const isRight = type === 'IPv4' ? isIPv4(address) : isIPv6(address);
  if (!isRight) errors.push(invalid(path, address, `must be an ${type} address`));
  return [...errors, ...validateNonSpecialIP(address, here)];
}

/** Validates a fully qualified domain name. It may end with a dot. */
function validateDomain(address: string, path: string): FieldError[] {
  if (address === '') return [required(path)];
  const name = address.replace(/\.$/, '');
  const wrong = dns1123Subdomain(name);
  if (wrong.length > 0) return [invalid(path, name, wrong.join(','))];
  const labels = name.split('.');
  if (labels.length < 2)
    return [invalid(path, name, 'should be a domain with at least two segments separated by dots')];
  const label = labels.find((one) => dns1123Label(one).length > 0);
  return label === undefined ? [] : [invalid(path, label, dns1123Label(label).join(','))];
}

function validateHints({ forZones = [], forNodes = [] }: EndpointHints, path: string): FieldError[] {
  const errors = validateHintNames(forZones, labelValue, `${path}.forZones`);
  if (forZones.length > maxHints) return errors;
  return [...errors, ...validateHintNames(forNodes, dns1123Subdomain, `${path}.forNodes`)];
}

function validateHintNames(hints: readonly { name: string }[], rule: NameRule, path: string): FieldError[] {
  if (hints.length > maxHints) return [tooMany(path, hints.length, maxHints)];
  const names = new Set<string>();
  return hints.flatMap(({ name = '' }, i) => {
    const errors = names.has(name) ? [duplicate(`${path}[${i}].name`, name)] : [];
    names.add(name);
    return [...errors, ...nameErrors(rule, name, `${path}[${i}].name`)];
  });
}

/** The label with the name of the Service that a slice belongs to. */
export const serviceNameLabel = 'kubernetes.io/service-name';

/** The label with the name of the controller that writes a slice. */
export const managedByLabel = 'endpointslice.kubernetes.io/managed-by';

/** The label of slices and Endpoints of a Service without an address of its own. */
export const headlessLabel = 'service.kubernetes.io/headless';

/** Returns the key of the Service that a slice belongs to, or undefined if it names none. */
export function serviceKeyOf({ metadata }: EndpointSlice): string | undefined {
  const name = metadata.labels?.[serviceNameLabel];
  return name ? keyOf(metadata.namespace, name) : undefined;
}

/** Returns whether an endpoint receives traffic. One without the condition does. */
export function isEndpointReady({ conditions }: Endpoint): boolean {
  return conditions?.ready !== false;
}

/** Returns whether an endpoint still answers while it terminates. */
export function isServingWhileTerminating({ conditions }: Endpoint): boolean {
  return conditions?.terminating === true && conditions.serving !== false;
}
