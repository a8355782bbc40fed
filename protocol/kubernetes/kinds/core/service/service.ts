/** Services. */

import { deepEqual } from '../../../../deep-equal.ts';
import type { JsonObject } from '../../../../json-object.ts';
import type { Service, ServicePort } from '../../../../objects.ts';
import { dns1123Label } from '../../../names.ts';
import { ageColumn, kindTable, nameColumn, type ObjectParts, textColumn, wideColumn } from '../../../tables/column.ts';
import { countOf, fieldsOf, objectsOf, textOf, textsOf } from '../../../tables/fields.ts';
import { formatLabels } from '../../../tables/labels.ts';
import { isIPv6 } from '../../../validation/ip-address.ts';
import { addressWarnings, subnetWarnings } from '../../../validation/warnings.ts';
import { defineKind } from '../../define-kind.ts';
import { fillMissing, mapEach, mapField, omitField } from '../../fill-fields.ts';
import { isExternallyAccessible, isHeadless, needsClusterIP, needsNodePorts } from './service-shape.ts';
import {
  validateAddresses,
  validateService,
  validateServiceChange,
  validateServiceStatus,
} from './service-validation.ts';

type ServiceSpec = Service['spec'];

/** Services. Every Service but an ExternalName has a ClusterIP. */
export const serviceKind = defineKind<Service>('services', {
  nameRule: dns1123Label,
  defaults: (service) => mapField(fillMissing(service, { spec: {} }), 'spec', defaultSpec),
  initialStatus: () => ({ loadBalancer: {} }),
  prepareCreate: (service) => mapField(service, 'spec', (spec) => withFamilies(normalizeClusterIPs(spec))),
  prepareUpdate: (service, old) =>
    withoutOldBalancer(mapField(service, 'spec', (spec) => keepAllocations(spec, old.spec))),
  statusDefaults: (status) =>
    mapField(status, 'loadBalancer', (balancer) =>
      mapField(balancer, 'ingress', (all) =>
        mapEach(all, (one) => (one.ip ? fillMissing(one, { ipMode: 'VIP' }) : one)),
      ),
    ),
  validateFirst: validateAddresses,
  validate: validateService,
  keptAddresses: ({ spec: { clusterIPs = [], externalIPs = [], loadBalancerSourceRanges = [] } }) => [
    ...clusterIPs,
    ...externalIPs,
    ...loadBalancerSourceRanges.map((range) => range.trim()),
  ],
  validateUpdate: validateServiceChange,
  validateStatus: validateServiceStatus,
  warnings: serviceWarnings,
  allowsCreateOnUpdate: true,
  selectableFields: { 'spec.clusterIP': '', 'spec.type': '' },
  table: kindTable([
    nameColumn,
    textColumn('Type', 'How the service is exposed.', ({ spec }) => textOf(spec.type)),
    textColumn('Cluster-IP', 'Its address inside the cluster.', ({ spec }) => textsOf(spec.clusterIPs)[0] ?? '<none>'),
    textColumn('External-IP', 'Its addresses outside the cluster.', externalCell),
    textColumn(
      'Port(s)',
      'The ports it listens on.',
      ({ spec }) => objectsOf(spec.ports).map(portText).join(',') || '<none>',
    ),
    ageColumn,
    wideColumn(
      textColumn('Selector', 'Which pods are behind it, by their labels.', ({ spec }) => formatLabels(spec.selector)),
    ),
  ]),
  readiness: (service, countAddresses) => {
    const count = countAddresses(service);
    return { holds: count > 0, seen: count > 0 ? `has ${count} addresses` : 'has no address' };
  },
});

const oldHints = 'service.kubernetes.io/topology-aware-hints';

/** Returns the warnings about a Service (`GetWarningsForService`). */
function serviceWarnings({ metadata, spec }: Service): string[] {
  const { externalIPs = [], loadBalancerIP = '', loadBalancerSourceRanges = [], type, externalName } = spec;
  const isNamed = type === 'ExternalName';
  const ignoredIf = (isIgnored: unknown, field: string, when: string) =>
    isIgnored ? [`spec.${field} is ignored ${when}`] : [];
  return [
    ...(metadata.annotations?.[oldHints] === undefined
      ? []
      : [`annotation ${oldHints} is deprecated, please use service.kubernetes.io/topology-mode instead`]),
    ...(isHeadless(spec)
      ? [
          ...ignoredIf(loadBalancerIP, 'loadBalancerIP', 'for headless services'),
          ...ignoredIf(externalIPs.length, 'externalIPs', 'for headless services'),
          ...ignoredIf(spec.sessionAffinity !== 'None', 'SessionAffinity', 'for headless services'),
        ]
      : (spec.clusterIPs ?? []).flatMap((ip, i) => addressWarnings(ip, `spec.clusterIPs[${i}]`))),
    ...externalIPs.flatMap((ip, i) => addressWarnings(ip, `spec.externalIPs[${i}]`)),
    ...(externalIPs.length > 0 && !isNamed && !isHeadless(spec)
      ? ['spec.externalIPs is deprecated and may no longer be implemented in some clusters']
      : []),
    ...addressWarnings(loadBalancerIP, 'spec.loadBalancerIP'),
    ...loadBalancerSourceRanges.flatMap((range, i) => subnetWarnings(range, `spec.loadBalancerSourceRanges[${i}]`)),
    ...ignoredIf(isNamed && externalIPs.length, 'externalIPs', 'when spec.type is "ExternalName"'),
    ...ignoredIf(!isNamed && externalName, 'externalName', 'when spec.type is not "ExternalName"'),
    ...(spec.trafficDistribution === 'PreferClose'
      ? ['spec.trafficDistribution: "PreferClose" is deprecated; use "PreferSameZone"']
      : []),
  ];
}

/** Formats a port: `80/TCP`, or `80:30080/TCP` with a node port. */
function portText({ port, nodePort, protocol }: JsonObject): string {
  const ports = countOf(nodePort) > 0 ? `${countOf(port)}:${countOf(nodePort)}` : `${countOf(port)}`;
  return `${ports}/${textOf(protocol) || 'TCP'}`;
}

function externalCell({ spec, status }: ObjectParts): string {
  const externalIPs = textsOf(spec.externalIPs);
  switch (spec.type) {
    case 'ExternalName':
      return textOf(spec.externalName);
    case 'LoadBalancer':
      return [...balancedAddresses(status), ...externalIPs].join(',') || '<pending>';
    case 'ClusterIP':
    case 'NodePort':
      return externalIPs.join(',') || '<none>';
    default:
      return '<unknown>';
  }
}

/** Returns the addresses of the load balancer, sorted and unique. */
export function balancedAddresses({ loadBalancer }: JsonObject): string[] {
  const all = objectsOf(fieldsOf(loadBalancer).ingress).map(({ ip, hostname }) => textOf(ip) || textOf(hostname));
  return [...new Set(all.filter((address) => address !== ''))].sort();
}

function defaultSpec(original: ServiceSpec): ServiceSpec {
  let spec = fillMissing(original, { sessionAffinity: 'None', type: 'ClusterIP' });
  spec = mapField(spec, 'ports', (ports) => mapEach(ports, defaultPort));
  if (spec.sessionAffinity === 'None') spec = omitField(spec, 'sessionAffinityConfig');
  if (spec.sessionAffinity === 'ClientIP' && spec.sessionAffinityConfig?.clientIP?.timeoutSeconds === undefined) {
    // Three hours, as DefaultClientIPServiceAffinitySeconds.
    spec = { ...spec, sessionAffinityConfig: { clientIP: { timeoutSeconds: 10_800 } } };
  }
  if (isExternallyAccessible(spec)) spec = fillMissing(spec, { externalTrafficPolicy: 'Cluster' });
  if (spec.type !== 'ExternalName') spec = fillMissing(spec, { internalTrafficPolicy: 'Cluster' });
  if (spec.type === 'LoadBalancer') spec = fillMissing(spec, { allocateLoadBalancerNodePorts: true });
  return spec;
}

function defaultPort(port: ServicePort): ServicePort {
  const filled = fillMissing(port, { protocol: 'TCP', targetPort: port.port });
  return filled.targetPort === 0 ? { ...filled, targetPort: port.port } : filled;
}

/**
 * Fills `clusterIPs` from the older field `clusterIP`, for clients that set only that one.
 */
function normalizeClusterIPs(spec: ServiceSpec): ServiceSpec {
  if (!spec.clusterIP) return omitField(spec, 'clusterIP');
  return spec.clusterIPs === undefined || spec.clusterIPs.length === 0
    ? { ...spec, clusterIPs: [spec.clusterIP] }
    : spec;
}

/**
 * Sets the IP families. This cluster has only IPv4, but a headless Service without a selector may have endpoints of
 * either family.
 */
function withFamilies(spec: ServiceSpec): ServiceSpec {
  if (spec.type === 'ExternalName') return spec;
  if (isHeadless(spec) && Object.keys(spec.selector ?? {}).length === 0) {
    const { ipFamilyPolicy = 'RequireDualStack', ipFamilies: [first = 'IPv4', second] = [] } = spec;
    const other = first === 'IPv4' ? 'IPv6' : 'IPv4';
    const isWhole = second !== undefined || ipFamilyPolicy === 'SingleStack';
    const ipFamilies = isWhole ? (spec.ipFamilies ?? [first]) : [first, other];
    return deepEqual(ipFamilies, spec.ipFamilies) && spec.ipFamilyPolicy
      ? spec
      : { ...spec, ipFamilyPolicy, ipFamilies };
  }
  // An address of the other family is refused, and its family stays unclear.
  const filled = isIPv6(spec.clusterIPs?.[0] ?? '') ? spec : fillMissing(spec, { ipFamilies: ['IPv4'] });
  // Dual stack is only preferred, and there is one stack, so the policy is SingleStack.
  return fillMissing(filled, { ipFamilyPolicy: 'SingleStack' });
}

/** Keeps allocated values that an update leaves out, and drops those that the new type does not have. */
function keepAllocations(original: ServiceSpec, old: ServiceSpec): ServiceSpec {
  let spec = original;
  if (needsClusterIP(spec) && needsClusterIP(old)) spec = fillMissing(spec, addressesOf(spec, old));
  if (needsNodePorts(spec) && needsNodePorts(old))
    spec = mapField(spec, 'ports', (ports) => keepNodePorts(ports, old.ports ?? []));
  if (needsHealthCheck(spec) && needsHealthCheck(old))
    spec = fillMissing(spec, keepIfMissing(old, 'healthCheckNodePort'));
  if (spec.type !== 'ExternalName') spec = fillMissing(spec, keepIfMissing(old, 'ipFamilyPolicy'));
  return withFamilies(normalizeClusterIPs(dropFieldsOfOldType(syncClusterIPs(spec, old), old)));
}

/** Clears the addresses of a load balancer that the type does not have. The load balancer itself is deleted later. */
function withoutOldBalancer(service: Service): Service {
  const { spec, status } = service;
  const isOld = spec.type !== 'LoadBalancer' && status?.loadBalancer?.ingress !== undefined;
  return isOld ? { ...service, status: { ...status, loadBalancer: {} } } : service;
}

function keepIfMissing<Field extends keyof ServiceSpec>(spec: ServiceSpec, field: Field): Partial<ServiceSpec> {
  return spec[field] === undefined ? {} : { [field]: spec[field] };
}

function addressesOf(spec: ServiceSpec, old: ServiceSpec): Partial<ServiceSpec> {
  const isSame = !spec.clusterIP || spec.clusterIP === old.clusterIP;
  return { ...keepIfMissing(old, 'clusterIP'), ...(isSame && keepIfMissing(old, 'clusterIPs')) };
}

/** Updates `clusterIPs` if a client has sent only `clusterIP`. */
function syncClusterIPs(spec: ServiceSpec, old: ServiceSpec): ServiceSpec {
  if (spec.clusterIP === old.clusterIP && (spec.clusterIPs ?? []).length === 0)
    return fillMissing(omitField(spec, 'clusterIPs'), keepIfMissing(old, 'clusterIPs'));
  const changed = spec.clusterIP !== old.clusterIP && spec.clusterIPs?.join() === old.clusterIPs?.join();
  if (!changed) return spec;
  return spec.clusterIP ? { ...spec, clusterIPs: [spec.clusterIP] } : omitField(spec, 'clusterIPs');
}

/** Returns whether a Service needs a node port for health checks. */
export function needsHealthCheck({ type, externalTrafficPolicy }: ServiceSpec): boolean {
  return type === 'LoadBalancer' && externalTrafficPolicy === 'Local';
}

/** Gives ports without a node port the one that the port of the same name had. */
function keepNodePorts(ports: ServicePort[], old: readonly ServicePort[]): ServicePort[] {
  const usedNodePorts = new Set(ports.map((port) => port.nodePort));
  const before = new Map(old.map(({ name = '', nodePort }) => [name, nodePort]));
  return mapEach(ports, (port) => {
    const nodePort = port.nodePort || before.get(port.name ?? '');
    return nodePort && !port.nodePort && !usedNodePorts.has(nodePort) ? { ...port, nodePort } : port;
  });
}

/** Drops the fields of the old type, so that a client that changes only the type need not clear them. */
function dropFieldsOfOldType(original: ServiceSpec, old: ServiceSpec): ServiceSpec {
  let spec = original;
  if (needsClusterIP(old) && !needsClusterIP(spec)) {
    if (deepEqual(spec.clusterIPs ?? [], old.clusterIPs ?? []))
      spec = omitField(omitField(spec, 'clusterIP'), 'clusterIPs');
    for (const field of ['ipFamilies', 'ipFamilyPolicy'] as const)
      if (deepEqual(spec[field], old[field])) spec = omitField(spec, field);
  }
  if (needsNodePorts(old) && !needsNodePorts(spec) && haveSameNodePorts(spec, old)) {
    spec = mapField(spec, 'ports', (ports) => mapEach(ports, (port) => omitField(port, 'nodePort')));
  }
  if (
    isExternallyAccessible(old) &&
    !isExternallyAccessible(spec) &&
    spec.externalTrafficPolicy === old.externalTrafficPolicy
  ) {
    spec = omitField(spec, 'externalTrafficPolicy');
  }
  if (old.type === 'LoadBalancer' && spec.type !== 'LoadBalancer') {
    for (const field of ['allocateLoadBalancerNodePorts', 'loadBalancerClass'] as const) {
      if (spec[field] === old[field]) spec = omitField(spec, field);
    }
  }
  if (needsHealthCheck(old) && !needsHealthCheck(spec) && spec.healthCheckNodePort === old.healthCheckNodePort)
    spec = omitField(spec, 'healthCheckNodePort');
  return spec;
}

function haveSameNodePorts(spec: ServiceSpec, old: ServiceSpec): boolean {
  const nodePorts = (one: ServiceSpec) => (one.ports ?? []).map((port) => port.nodePort).filter((port) => port);
  const before = new Set(nodePorts(old));
  return nodePorts(spec).every((port) => before.has(port));
}
