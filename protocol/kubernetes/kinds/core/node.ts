/** Nodes. */

import type { JsonObject } from '../../../json-object.ts';
import type { Node } from '../../../objects.ts';
import { conditionOf, isReady } from '../../conditions.ts';
import { duplicate, type FieldError, forbidden, invalid, quoted } from '../../field-errors.ts';
import { kwokKeyWarnings } from '../../kwok.ts';
import { dns1123Subdomain } from '../../names.ts';
import {
  ageColumn,
  type Column,
  kindTable,
  nameColumn,
  type ObjectParts,
  textColumn,
  wideColumn,
} from '../../tables/column.ts';
import { fieldsOf, isSet, objectsOf, textOf } from '../../tables/fields.ts';
import { validateSubnetFamilies } from '../../validation/ip-families.ts';
import { validateCIDR } from '../../validation/ip-validation.ts';
import { validateAmount } from '../../validation/resource-validation.ts';
import { subnetWarnings } from '../../validation/warnings.ts';
import { defineKind } from '../define-kind.ts';
import { fillMissing, mapField, omitField } from '../fill-fields.ts';
import { validateTaints } from './pod/taint-validation.ts';

/** Nodes. The kubelet creates a node together with its status. */
export const nodeKind = defineKind<Node>('nodes', {
  nameRule: dns1123Subdomain,
  defaults: (node) =>
    mapField(mapField(fillMissing(node, { spec: {} }), 'spec', defaultSubnets), 'status', defaultStatus),
  keepsCreatorStatus: true,
  statusDefaults: defaultStatus,
  prepareCreate: (node) => withoutConfigSource(mapField(node, 'status', (status) => omitField(status, 'config'))),
  prepareUpdate: (node, old) => (old.spec?.configSource === undefined ? withoutConfigSource(node) : node),
  prepareStatusUpdate: (node, old) =>
    old.status?.config === undefined ? mapField(node, 'status', (status) => omitField(status, 'config')) : node,
  validate: validateNode,
  warnings: nodeWarnings,
  validateUpdate: validateNodeChange,
  validateStatus: (node, old) => [
    ...validateAmounts(node),
    ...validateFeatures(node.status?.declaredFeatures ?? []),
    ...validateNodeChange(node, old),
  ],
  selectableFields: { 'spec.unschedulable': 'false' },
  table: kindTable([
    nameColumn,
    textColumn('Status', 'Whether the node is ready, and takes pods.', ({ object }) => nodeStatus(object)),
    textColumn('Roles', 'What the node is for, by its labels.', rolesCell),
    ageColumn,
    textColumn('Version', 'The version of its kubelet.', ({ status }) =>
      textOf(fieldsOf(status.nodeInfo).kubeletVersion),
    ),
    wideColumn(
      textColumn('Internal-IP', 'Its address inside the cluster.', ({ status }) => addressOf(status, 'InternalIP')),
    ),
    wideColumn(
      textColumn('External-IP', 'Its address outside the cluster.', ({ status }) => addressOf(status, 'ExternalIP')),
    ),
    nodeInfoColumn('OS-Image', 'Its operating system.', 'osImage'),
    wideColumn(
      textColumn('Kernel-Version', 'The version of its kernel, and its architecture.', ({ status }) => {
        const { kernelVersion, architecture } = fieldsOf(status.nodeInfo);
        const version = textOf(kernelVersion) || '<unknown>';
        return isSet(architecture) ? `${version} (${textOf(architecture)})` : version;
      }),
    ),
    nodeInfoColumn('Container-Runtime', 'What runs its containers.', 'containerRuntimeVersion'),
  ]),
  readiness: (node) => (isReady(node) ? { holds: true, seen: 'is Ready' } : { holds: false, seen: 'is NotReady' }),
});

/** Returns the status of a node: `Ready`, `NotReady,SchedulingDisabled`. It is NotReady if its condition is Unknown. */
export function nodeStatus(node: object): string {
  const { spec, status } = node as JsonObject;
  const ready = conditionOf(objectsOf(fieldsOf(status).conditions), 'Ready');
  const readiness = ready === undefined ? 'Unknown' : ready.status === 'True' ? 'Ready' : 'NotReady';
  return fieldsOf(spec).unschedulable === true ? `${readiness},SchedulingDisabled` : readiness;
}

const rolePrefix = 'node-role.kubernetes.io/';

const roleLabel = 'kubernetes.io/role';

function rolesCell({ metadata }: ObjectParts): string {
  const roles = Object.entries(fieldsOf(metadata.labels)).map(([key, value]) =>
    key.startsWith(rolePrefix) ? key.slice(rolePrefix.length) : key === roleLabel ? textOf(value) : '',
  );
  return [...new Set(roles.filter((role) => role !== ''))].sort().join(',') || '<none>';
}

function addressOf({ addresses }: JsonObject, kind: string): string {
  const found = objectsOf(addresses).find(({ type }) => type === kind);
  return found === undefined ? '<none>' : textOf(found.address);
}

function nodeInfoColumn(column: string, description: string, field: string): Column<ObjectParts> {
  return wideColumn(
    textColumn(column, description, ({ status }) => textOf(fieldsOf(status.nodeInfo)[field]) || '<unknown>'),
  );
}

/** Makes both fields for the subnets of a node agree. The older one, `podCIDR`, has the first of them. */
function defaultSubnets(spec: NonNullable<Node['spec']>): NonNullable<Node['spec']> {
  const { podCIDR, podCIDRs = [] } = spec;
  if (podCIDR && podCIDR !== podCIDRs[0]) return { ...spec, podCIDRs: [podCIDR] };
  return podCIDR || podCIDRs[0] === undefined ? spec : { ...spec, podCIDR: podCIDRs[0] };
}

/** Drops the source of a kubelet's configuration, which Kubernetes no longer reads. */
function withoutConfigSource(node: Node): Node {
  return mapField(node, 'spec', (spec) => omitField(spec, 'configSource'));
}

function defaultStatus(status: NonNullable<Node['status']>): NonNullable<Node['status']> {
  return status.capacity === undefined ? status : fillMissing(status, { allocatable: status.capacity });
}

function nodeWarnings({ metadata, spec = {} }: Node): string[] {
  return [
    ...kwokKeyWarnings(metadata.labels, 'metadata.labels'),
    ...(spec.configSource === undefined ? [] : ['spec.configSource: the feature is removed']),
    ...(spec.externalID ? ['spec.externalID: this field is deprecated, and is unused by Kubernetes'] : []),
    ...(spec.podCIDRs ?? []).flatMap((subnet, i) => subnetWarnings(subnet, `spec.podCIDRs[${i}]`)),
  ];
}

function validateNode(node: Node): FieldError[] {
  // Kubernetes reports taints under this path.
  const errors = validateTaints(node.spec?.taints ?? [], 'metadata.taints');
  errors.push(...validateAmounts(node));
  const cidrs = node.spec?.podCIDRs ?? [];
  errors.push(...cidrs.flatMap((cidr, i) => validateCIDR(cidr, `spec.podCIDRs[${i}]`)));
  errors.push(...validateSubnetFamilies(cidrs, 'spec.podCIDRs'));
  errors.push(...validateFeatures(node.status?.declaredFeatures ?? []));
  const swap = node.status?.nodeInfo?.swap?.capacity;
  if (swap !== undefined && swap <= 0)
    errors.push(invalid('metadata.nodeSwapStatus.capacity', swap, 'must be greater than zero'));
  return errors;
}

const featureName = /^[A-Z][a-zA-Z0-9]*(\/[a-zA-Z][a-zA-Z0-9]*)*$/;

/** Validates the features that a kubelet says it has. They must be sorted. */
function validateFeatures(features: readonly string[]): FieldError[] {
  return features.flatMap((feature, i) => {
    const path = `status.declaredFeatures[${i}]`;
    const errors: FieldError[] = [];
    if (!featureName.test(feature)) {
      const form =
        "must start with an UpperCamelCase segment, with subsequent segments separated by '/' (e.g., MyFeature or MyFeature/mySubFeature), and contain only alphanumeric characters and slashes";
      errors.push(invalid(path, feature, `invalid feature name ${quoted(feature)}: ${form}`));
    }
    const before = features[i - 1];
    if (before === feature) errors.push(duplicate(path, feature));
    else if (before !== undefined && before > feature)
      errors.push(invalid(path, feature, 'list must be sorted alphabetically'));
    return errors;
  });
}

function validateAmounts({ status }: Node): FieldError[] {
  return (['capacity', 'allocatable'] as const).flatMap((field) =>
    Object.entries(status?.[field] ?? {}).flatMap(([name, quantity]) =>
      validateAmount(name, quantity, `status.${field}.${name}`),
    ),
  );
}

function validateNodeChange(node: Node, old: Node): FieldError[] {
  const errors: FieldError[] = [];
  const addresses = new Set<string>();
  (node.status?.addresses ?? []).forEach((address, i) => {
    const key = `${address.type} ${address.address}`;
    if (addresses.has(key)) errors.push(duplicate(`status.addresses[${i}]`, address));
    addresses.add(key);
  });
  const cidrs = node.spec?.podCIDRs ?? [];
  const before = old.spec?.podCIDRs ?? [];
  if (before.length > 0 && before.join() !== cidrs.join()) {
    errors.push(forbidden('spec.podCIDRs', 'node updates may not change podCIDR except from "" to valid'));
  }
  if ((node.spec?.externalID ?? '') !== (old.spec?.externalID ?? ''))
    errors.push(forbidden('spec.externalID', 'may not be updated'));
  const provider = old.spec?.providerID;
  if (provider && provider !== node.spec?.providerID) {
    errors.push(forbidden('spec.providerID', 'node updates may not change providerID except from "" to valid'));
  }
  return errors;
}
