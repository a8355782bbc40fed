/** ResourceSlices, which list the devices of a node. */

import type * as resourcev1 from '../../../api-types/resource-v1.ts';
import type { StoredObject } from '../../../objects.ts';
import { type FieldError, invalid, quoted, required } from '../../field-errors.ts';
import { withMeta } from '../../meta.ts';
import { dns1123Subdomain } from '../../names.ts';
import { ageColumn, kindTable, nameColumn, textColumn } from '../../tables/column.ts';
import { fieldsOf, textOf } from '../../tables/fields.ts';
import { nameErrors, validateImmutableField } from '../../validation/fields.ts';
import { validateNodeSelector } from '../core/pod/affinity-validation.ts';
import { defineKind } from '../define-kind.ts';
import { fillMissing, mapEach, mapField, omitField } from '../fill-fields.ts';
import { validateDriver, validatePool } from './device-names.ts';
import { validateSet } from './device-rules.ts';
import { validateCounters, validateDevice } from './slice-device.ts';

export type ResourceSlice = StoredObject<resourcev1.ResourceSlice>;

type Spec = Partial<resourcev1.ResourceSliceSpec>;

const maxDevices = 128;

/** The maximum if a device has taints or consumes counters. */
const maxSpecialDevices = 64;

const maxCounterSets = 8;

export const resourceSliceResource = 'resourceslices.resource.k8s.io';

/** ResourceSlices. */
export const resourceSliceKind = defineKind<ResourceSlice>(resourceSliceResource, {
  nameRule: dns1123Subdomain,
  generationFields: ({ spec }) => spec && mapField(spec, 'pool', (pool) => fillMissing(pool, { generation: 0 })),
  prepareCreate: withoutDisabled,
  prepareUpdate: (slice, old) => {
    const kept = withoutDisabled(slice);
    // The fields that are left out count as a change, although they are not stored.
    return kept === slice ? slice : withMeta(kept, { generation: (old.metadata.generation ?? 0) + 1 });
  },
  validateCreate: ({ spec }) => validateSlice(spec ?? {}),
  validateUpdate: ({ spec }, old) => [
    ...validateSlice(spec ?? {}, old.spec),
    ...validateImmutableField(spec?.pool?.name ?? '', old.spec?.pool?.name ?? '', 'spec.pool.name'),
    ...validateImmutableField(spec?.driver ?? '', old.spec?.driver ?? '', 'spec.driver'),
    ...validateImmutableField(spec?.nodeName, old.spec?.nodeName, 'spec.nodeName'),
  ],
  warnings: ({ spec }) => capitalWarnings(spec?.driver),
  selectableFields: { 'spec.nodeName': '', 'spec.driver': '' },
  table: kindTable([
    nameColumn,
    textColumn('Node', 'The node that has the devices.', ({ spec }) => textOf(spec.nodeName)),
    textColumn('Driver', 'The driver of the devices.', ({ spec }) => textOf(spec.driver)),
    textColumn('Pool', 'The pool that the devices belong to.', ({ spec }) => textOf(fieldsOf(spec.pool).name)),
    ageColumn,
  ]),
  readiness: 'exists',
});

/** Gives the taints of devices that lack it the time from which `tolerationSeconds` count. */
export function withTaintTimes(slice: ResourceSlice, timeAdded: string): ResourceSlice {
  return mapDevices(slice, (device) =>
    mapField(device, 'taints', (taints) => mapEach(taints, (taint) => fillMissing(taint, { timeAdded }))),
  );
}

function mapDevices(slice: ResourceSlice, change: (device: resourcev1.Device) => resourcev1.Device): ResourceSlice {
  return mapField(slice, 'spec', (spec) => mapField(spec, 'devices', (devices) => mapEach(devices, change)));
}

/** The fields of an attribute that belong to the feature gate `DRAListTypeAttributes`. */
const listsOfAttribute = ['bools', 'ints', 'strings', 'versions'] as const;

/** Leaves out the fields of devices whose feature gates are off by default in Kubernetes v1.36. */
function withoutDisabled(slice: ResourceSlice): ResourceSlice {
  return mapDevices(slice, (device) =>
    mapField(omitField(device, 'nodeAllocatableResourceMappings'), 'attributes', withoutLists),
  );
}

type Attributes = NonNullable<resourcev1.Device['attributes']>;

function withoutLists(attributes: Attributes): Attributes {
  const entries = Object.entries(attributes);
  if (!entries.some(([, attribute]) => listsOfAttribute.some((field) => field in attribute))) return attributes;
  return Object.fromEntries(
    entries.map(([name, attribute]) => [
      name,
      listsOfAttribute.reduce((rest, field) => omitField(rest, field), attribute),
    ]),
  );
}

function capitalWarnings(driver = ''): string[] {
  if (driver === driver.toLowerCase()) return [];
  return [`spec.driver: driver names should be lowercase; ${quoted(driver)} contains uppercase characters`];
}

function validateSlice(spec: Spec, old?: Spec): FieldError[] {
  const { driver, pool, devices = [], sharedCounters } = spec;
  const { name, resourceSliceCount = 0, generation = 0 } = (pool ?? {}) as Partial<resourcev1.ResourcePool>;
  const errors = [...validateDriver(driver, 'spec.driver'), ...validatePool(name, 'spec.pool.name')];
  if (resourceSliceCount <= 0)
    errors.push(invalid('spec.pool.resourceSliceCount', resourceSliceCount, 'must be greater than zero'));
  if (generation < 0) {
    errors.push(invalid('spec.pool.generation', generation, 'must be greater than or equal to zero'));
  }
  errors.push(...validatePlace(spec));
  if (sharedCounters !== undefined && spec.devices !== undefined) {
    errors.push(invalid('spec', '', 'only one of `sharedCounters` or `devices` is allowed'));
  }
  const isSpecial = devices.some(
    ({ taints = [], consumesCounters = [] }) => taints.length + consumesCounters.length > 0,
  );
  const nameOf = ({ name = '' }: Partial<resourcev1.Device>) => name;
  const before = new Map(old?.devices?.map((device) => [nameOf(device), device]));
  return [
    ...errors,
    ...validateSet(devices, isSpecial ? maxSpecialDevices : maxDevices, 'spec.devices', nameOf, (device, path) =>
      validateDevice(device, before.get(nameOf(device)), spec.perDeviceNodeSelection === true, path),
    ),
    ...validateSet(
      sharedCounters ?? [],
      maxCounterSets,
      'spec.sharedCounters',
      (set: Partial<resourcev1.CounterSet>) => set.name ?? '',
      (set, path) => validateCounters(set.name, 'name', set.counters, path),
    ),
  ];
}

/** Validates that a slice says in one way which nodes have the devices. */
function validatePlace(spec: Spec): FieldError[] {
  const { nodeName, nodeSelector } = spec;
  const errors: FieldError[] = [];
  if (nodeName === '') errors.push(invalid('spec.nodeName', '', 'must be either unset or set to a non-empty string'));
  if (nodeName) errors.push(...nameErrors(dns1123Subdomain, nodeName, 'spec.nodeName'));
  if (nodeSelector !== undefined) {
    errors.push(...validateNodeSelector(nodeSelector, 'spec.nodeSelector'));
    const { nodeSelectorTerms = [] } = nodeSelector;
    const detail = 'must have exactly one node selector term';
    if (nodeSelectorTerms.length !== 1)
      errors.push(invalid('spec.nodeSelector.nodeSelectorTerms', nodeSelectorTerms, detail));
  }
  for (const field of ['allNodes', 'perDeviceNodeSelection'] as const) {
    if (spec[field] === false) errors.push(invalid(`spec.${field}`, false, 'must be either unset or set to true'));
  }
  const fields = (['nodeName', 'nodeSelector', 'allNodes', 'perDeviceNodeSelection'] as const)
    .filter((field) => spec[field])
    .map((field) => `\`${field}\``);
  const detail = 'exactly one of `nodeName`, `nodeSelector`, `allNodes`, `perDeviceNodeSelection` is required';
  if (fields.length === 0) errors.push(required('spec', detail));
  if (fields.length > 1) {
    errors.push(invalid('spec', `{${fields.join(', ')}}`, `${detail}, but multiple fields are set`));
  }
  return errors;
}
