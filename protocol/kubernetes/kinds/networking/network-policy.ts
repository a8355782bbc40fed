/** NetworkPolicies. */

import type * as networking from '../../../api-types/networking-v1.ts';
import type { NetworkPolicy } from '../../../objects.ts';
import { type FieldError, forbidden, invalid, notSupported, required } from '../../field-errors.ts';
import { dns1123Subdomain, portName, portNumber } from '../../names.ts';
import { ageColumn, kindTable, nameColumn, textColumn } from '../../tables/column.ts';
import { selectorCell } from '../../tables/labels.ts';
import { nameErrors } from '../../validation/fields.ts';
import { isStrictSubset, parseSubnet, validateCIDR } from '../../validation/ip-validation.ts';
import { validateLabelSelector } from '../../validation/label-selector.ts';
import { subnetWarnings } from '../../validation/warnings.ts';
import { defineKind } from '../define-kind.ts';
import { fillAbsent, fillMissing, mapEach, mapField } from '../fill-fields.ts';

type Port = networking.NetworkPolicyPort;

type Peer = networking.NetworkPolicyPeer;

/** NetworkPolicies. */
export const networkPolicyKind = defineKind<NetworkPolicy>('networkpolicies.networking.k8s.io', {
  nameRule: dns1123Subdomain,
  defaults: defaultPolicy,
  generationFields: ({ spec }) => spec,
  validate: validatePolicy,
  keptAddresses: ({ spec }) =>
    [
      ...(spec?.ingress ?? []).flatMap(({ from = [] }) => from),
      ...(spec?.egress ?? []).flatMap(({ to = [] }) => to),
    ].flatMap(({ ipBlock }) => (ipBlock === undefined ? [] : [ipBlock.cidr, ...(ipBlock.except ?? [])])),
  warnings: networkPolicyWarnings,
  table: kindTable([
    nameColumn,
    textColumn('Pod-Selector', 'Which pods it is for, by their labels.', ({ spec }) => selectorCell(spec.podSelector)),
    ageColumn,
  ]),
  readiness: 'exists',
});

/** Returns the warnings about the subnets of a NetworkPolicy. */
function networkPolicyWarnings({ spec }: { spec?: networking.NetworkPolicySpec }): string[] {
  const peers = [
    ...(spec?.ingress ?? []).map(({ from = [] }, i) => ({ peers: from, path: `spec.ingress[${i}].from` })),
    ...(spec?.egress ?? []).map(({ to = [] }, i) => ({ peers: to, path: `spec.egress[${i}].to` })),
  ];
  return peers.flatMap(({ peers, path }) =>
    peers.flatMap(({ ipBlock }, i) => [
      ...subnetWarnings(ipBlock?.cidr ?? '', `${path}[${i}].ipBlock.cidr`),
      ...(ipBlock?.except ?? []).flatMap((cidr, j) => subnetWarnings(cidr, `${path}[${i}].ipBlock.except[${j}]`)),
    ]),
  );
}

function defaultPolicy(policy: NetworkPolicy): NetworkPolicy {
  return mapField(fillMissing(policy, { spec: { podSelector: {} } }), 'spec', (original) => {
    const ports = (list: Port[]) => mapEach(list, (port) => fillAbsent(port, { protocol: 'TCP' }));
    const selecting = fillMissing(original, { podSelector: {} });
    let spec = mapField(selecting, 'ingress', (rules) => mapEach(rules, (rule) => mapField(rule, 'ports', ports)));
    spec = mapField(spec, 'egress', (rules) => mapEach(rules, (rule) => mapField(rule, 'ports', ports)));
    if ((spec.policyTypes ?? []).length > 0) return spec;
    const isOfEgress = (spec.egress ?? []).length > 0;
    return { ...spec, policyTypes: isOfEgress ? ['Ingress', 'Egress'] : ['Ingress'] };
  });
}

function validatePolicy({ spec }: NetworkPolicy): FieldError[] {
  const { podSelector, ingress = [], egress = [], policyTypes = [] } = spec ?? ({} as networking.NetworkPolicySpec);
  const errors = validateLabelSelector(podSelector, 'spec.podSelector');
  ingress.forEach(({ ports, from }, i) => {
    errors.push(...validateRule(ports, from, `spec.ingress[${i}]`, 'from'));
  });
  egress.forEach(({ ports, to }, i) => {
    errors.push(...validateRule(ports, to, `spec.egress[${i}]`, 'to'));
  });
  if (policyTypes.length > 2) {
    return [...errors, invalid('spec.policyTypes', policyTypes, 'may not specify more than two policyTypes')];
  }
  const types = ['Ingress', 'Egress'];
  policyTypes.forEach((type, i) => {
    if (!types.includes(type)) errors.push(notSupported(`spec.policyTypes[${i}]`, type, types));
  });
  return errors;
}

function validateRule(ports: Port[] = [], peers: Peer[] = [], path: string, side: string): FieldError[] {
  return [
    ...ports.flatMap((port, i) => validatePort(port, `${path}.ports[${i}]`)),
    ...peers.flatMap((peer, i) => validatePeer(peer, `${path}.${side}[${i}]`)),
  ];
}

const protocols = ['TCP', 'UDP', 'SCTP'];

function validatePort({ protocol, port, endPort }: Port, path: string): FieldError[] {
  const errors: FieldError[] = [];
  if (protocol !== undefined && !protocols.includes(protocol)) {
    errors.push(notSupported(`${path}.protocol`, protocol, protocols));
  }
  const end = `${path}.endPort`;
  if (typeof port !== 'number' && endPort !== undefined) {
    const which = port === undefined ? 'not specified' : 'non-numeric';
    errors.push(invalid(end, endPort, `may not be specified when \`port\` is ${which}`));
  }
  if (typeof port === 'string') return [...errors, ...nameErrors(portName, port, `${path}.port`)];
  if (port === undefined) return errors;
  errors.push(...portNumber(port).map((message) => invalid(`${path}.port`, port, message)));
  if (endPort === undefined) return errors;
  if (endPort < port) errors.push(invalid(end, port, 'must be greater than or equal to `port`'));
  return [...errors, ...portNumber(endPort).map((message) => invalid(end, endPort, message))];
}

function validatePeer({ podSelector, namespaceSelector, ipBlock }: Peer, path: string): FieldError[] {
  const errors = [
    ...validateLabelSelector(podSelector, `${path}.podSelector`),
    ...validateLabelSelector(namespaceSelector, `${path}.namespaceSelector`),
  ];
  if (ipBlock === undefined) {
    const isNobody = podSelector === undefined && namespaceSelector === undefined;
    return isNobody ? [required(path, 'must specify a peer')] : errors;
  }
  errors.push(...validateBlock(ipBlock, `${path}.ipBlock`));
  if (podSelector === undefined && namespaceSelector === undefined) return errors;
  return [...errors, forbidden(path, 'may not specify both ipBlock and another peer')];
}

function validateBlock({ cidr = '', except = [] }: Partial<networking.IPBlock>, path: string): FieldError[] {
  if (cidr === '') return [required(`${path}.cidr`)];
  const errors = validateCIDR(cidr, `${path}.cidr`);
  const block = parseSubnet(cidr);
  if (block === undefined) return errors;
  const exceptErrors = except.flatMap((one, i) => {
    const here = `${path}.except[${i}]`;
    const wrong = validateCIDR(one, here);
    const excepted = parseSubnet(one);
    if (excepted === undefined || isStrictSubset(excepted, block)) return wrong;
    return [...wrong, invalid(here, one, 'must be a strict subset of `cidr`')];
  });
  return [...errors, ...exceptErrors];
}
