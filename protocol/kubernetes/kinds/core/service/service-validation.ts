/** The validation of Services. */

import type { Service, ServicePort } from '../../../../objects.ts';
import { duplicate, type FieldError, forbidden, invalid, notSupported, required } from '../../../field-errors.ts';
import { dns1123Label, dns1123Subdomain, qualifiedName } from '../../../names.ts';
import { nameErrors, protocols, validateEnum, validatePortNumber } from '../../../validation/fields.ts';
import { isIPv6 } from '../../../validation/ip-address.ts';
import { validateCIDR, validateIP, validateNonSpecialIP } from '../../../validation/ip-validation.ts';
import { validateLabels } from '../../../validation/metadata.ts';
import { validatePort } from '../pod/probe-validation.ts';
import { isExternallyAccessible, isHeadless } from './service-shape.ts';

type ServiceSpec = Service['spec'];

const types = ['ClusterIP', 'ExternalName', 'LoadBalancer', 'NodePort'];

const trafficDistributions = ['PreferClose', 'PreferSameZone', 'PreferSameNode'];

const onlyForLoadBalancers = "may only be used when `type` is 'LoadBalancer'";

/** One day, as Kubernetes's MaxClientIPServiceAffinitySeconds. */
const maxAffinitySeconds = 86_400;

/** Validates a Service, apart from its addresses. */
export function validateService({ spec }: Service): FieldError[] {
  const ports = spec.ports ?? [];
  const errors: FieldError[] = [];
  if (ports.length === 0 && !isHeadless(spec) && spec.type !== 'ExternalName') errors.push(required('spec.ports'));
  errors.push(...validateByType(spec));
  const names = new Set<string>();
  ports.forEach((port, i) => {
    errors.push(...validateServicePort(port, ports.length > 1, names, `spec.ports[${i}]`));
  });
  errors.push(...validateLabels(spec.selector, 'spec.selector'));
  errors.push(...validateAffinity(spec));
  (spec.externalIPs ?? []).forEach((ip, i) => {
    const wrong = validateIP(ip, `spec.externalIPs[${i}]`);
    errors.push(...(wrong.length > 0 ? wrong : validateNonSpecialIP(ip, `spec.externalIPs[${i}]`)));
  });
  errors.push(...validateEnum(spec.type, types, 'spec.type'));
  errors.push(...validateUniquePorts(spec, ports));
  return [...errors, ...validateLoadBalancing(spec), ...validateTrafficPolicies(spec)];
}

function validateByType(spec: ServiceSpec): FieldError[] {
  if (spec.type === 'ExternalName') return validateExternalName(spec);
  if ((spec.type !== 'LoadBalancer' && spec.type !== 'NodePort') || !isHeadless(spec)) return [];
  return [invalid('spec.clusterIPs[0]', 'None', `may not be set to 'None' for ${spec.type} services`)];
}

function validateExternalName(spec: ServiceSpec): FieldError[] {
  const detail = 'may not be set for ExternalName services';
  const errors = (['clusterIPs', 'ipFamilies', 'ipFamilyPolicy'] as const)
    .filter((field) => (spec[field]?.length ?? 0) > 0)
    .map((field) => forbidden(`spec.${field}`, detail));
  const name = (spec.externalName ?? '').replace(/\.$/, '');
  if (name === '') return [...errors, required('spec.externalName')];
  return [...errors, ...nameErrors(dns1123Subdomain, name, 'spec.externalName')];
}

function validateServicePort(port: ServicePort, needsName: boolean, names: Set<string>, path: string): FieldError[] {
  const errors: FieldError[] = [];
  if (port.name) {
    errors.push(...nameErrors(dns1123Label, port.name, `${path}.name`));
    if (names.has(port.name)) errors.push(duplicate(`${path}.name`, port.name));
    names.add(port.name);
  } else if (needsName) {
    errors.push(required(`${path}.name`));
  }
  errors.push(...validatePortNumber(port.port ?? 0, `${path}.port`));
  errors.push(...validateEnum(port.protocol, protocols, `${path}.protocol`));
  errors.push(...validatePort(port.targetPort, `${path}.targetPort`));
  if (port.appProtocol !== undefined)
    errors.push(...nameErrors(qualifiedName, port.appProtocol, `${path}.appProtocol`));
  return errors;
}

function validateUniquePorts(spec: ServiceSpec, ports: readonly ServicePort[]): FieldError[] {
  const nodePorts = new Set<string>();
  const own = new Set<string>();
  const errors: FieldError[] = [];
  ports.forEach(({ nodePort }, i) => {
    if (!nodePort || spec.type !== 'ClusterIP') return;
    errors.push(forbidden(`spec.ports[${i}].nodePort`, "may not be used when `type` is 'ClusterIP'"));
  });
  ports.forEach(({ protocol, nodePort }, i) => {
    const key = `${protocol} ${nodePort}`;
    if (nodePort && nodePorts.has(key)) errors.push(duplicate(`spec.ports[${i}].nodePort`, nodePort));
    nodePorts.add(key);
  });
  ports.forEach(({ protocol, port = 0 }, i) => {
    const key = `${protocol} ${port}`;
    if (own.has(key)) {
      const shown = { Name: '', Protocol: protocol, AppProtocol: null, Port: port, TargetPort: 0, NodePort: 0 };
      errors.push(duplicate(`spec.ports[${i}]`, shown));
    }
    own.add(key);
  });
  return errors;
}

function validateAffinity({ sessionAffinity, sessionAffinityConfig }: ServiceSpec): FieldError[] {
  const errors = validateEnum(sessionAffinity, ['ClientIP', 'None'], 'spec.sessionAffinity');
  const path = 'spec.sessionAffinityConfig';
  if (sessionAffinity === 'None' && sessionAffinityConfig !== undefined) {
    return [...errors, forbidden(path, 'must not be set when session affinity is None')];
  }
  if (sessionAffinity !== 'ClientIP') return errors;
  const whenClientIP = 'when session affinity type is ClientIP';
  if (sessionAffinityConfig === undefined) return [...errors, required(path, whenClientIP)];
  const seconds = sessionAffinityConfig.clientIP?.timeoutSeconds;
  if (seconds === undefined) return [...errors, required(`${path}.clientIP.timeoutSeconds`, whenClientIP)];
  if (seconds > 0 && seconds <= maxAffinitySeconds) return errors;
  const span = `must be greater than 0 and less than ${maxAffinitySeconds}`;
  return [...errors, invalid(`${path}.clientIP.timeoutSeconds`, seconds, span)];
}

const policies = ['PreferDualStack', 'RequireDualStack', 'SingleStack'];

/** Validates the addresses and their families. Kubernetes allocates them before it validates the rest. */
export function validateAddresses({ spec }: Service): FieldError[] {
  if (spec.type === 'ExternalName') return [];
  const { clusterIP = '', clusterIPs = [], ipFamilies = [], ipFamilyPolicy } = spec;
  const errors: FieldError[] = [];
  if (clusterIP === '' && clusterIPs.length > 0) {
    errors.push(invalid('spec.clusterIPs', clusterIPs, 'must be empty when `clusterIP` is not specified'));
  } else if (clusterIP !== '' && clusterIPs.length === 0) {
    errors.push(required('spec.clusterIPs'));
  } else if (clusterIP !== '' && clusterIPs[0] !== clusterIP) {
    errors.push(invalid('spec.clusterIPs', clusterIPs, 'first value must match `clusterIP`'));
  }
  ipFamilies.forEach((family, i) => {
    const path = `spec.ipFamilies[${i}]`;
    if (family !== 'IPv4' && family !== 'IPv6') errors.push(notSupported(path, family, ['IPv4', 'IPv6']));
    if (ipFamilies.indexOf(family) < i) errors.push(duplicate(path, family));
  });
  if (ipFamilyPolicy !== undefined && !policies.includes(ipFamilyPolicy)) {
    errors.push(notSupported('spec.ipFamilyPolicy', ipFamilyPolicy, policies));
  }
  errors.push(...validateClusterIPs(clusterIPs, ipFamilies));
  return errors.length > 0 ? errors : validateFamilies(spec);
}

/** Refuses IPv6, which this cluster does not have. A headless Service without a selector may have it all the same. */
function validateFamilies(spec: ServiceSpec): FieldError[] {
  const { clusterIPs = [], ipFamilies = [], ipFamilyPolicy, selector = {} } = spec;
  const unclear = clusterIPs.flatMap((ip, i) =>
    i < ipFamilies.length || !isIPv6(ip)
      ? []
      : [invalid(`spec.clusterIPs[${i}]`, clusterIPs, 'IPv6 is not configured on this cluster')],
  );
  if (ipFamilyPolicy === 'SingleStack') {
    const refuse = (several: string) => {
      const detail = `must be 'RequireDualStack' or 'PreferDualStack' when multiple ${several} are specified`;
      unclear.push(invalid('spec.ipFamilyPolicy', ipFamilyPolicy, detail));
    };
    if (clusterIPs.length === 2) refuse('cluster IPs');
    if (ipFamilies.length === 2) refuse('IP families');
  }
  if (unclear.length > 0) return unclear;
  if (isHeadless(spec) && Object.keys(selector).length === 0) return [];
  const errors = ipFamilies.flatMap((family, i) =>
    family === 'IPv4' ? [] : [invalid(`spec.ipFamilies[${i}]`, family, 'not configured on this cluster')],
  );
  if (ipFamilyPolicy !== 'RequireDualStack') return errors;
  const detail = 'this cluster is not configured for dual-stack services';
  return [invalid('spec.ipFamilyPolicy', ipFamilyPolicy, detail), ...errors];
}

function validateClusterIPs(clusterIPs: readonly string[], families: readonly string[]): FieldError[] {
  const isWithout = clusterIPs[0] === 'None';
  if (isWithout && clusterIPs.length === 1) return [];
  const errors = clusterIPs.flatMap((ip, i) => (isWithout && i === 0 ? [] : validateIP(ip, `spec.clusterIPs[${i}]`)));
  if (isWithout) errors.push(invalid('spec.clusterIPs', clusterIPs, "'None' must be the first and only value"));
  if (clusterIPs.length > 2) errors.push(invalid('spec.clusterIPs', clusterIPs, 'may only hold up to 2 values'));
  if (errors.length > 0) return errors;
  if (clusterIPs.length > 1 && new Set(clusterIPs.map(isIPv6)).size === 1) {
    errors.push(invalid('spec.clusterIPs', clusterIPs, 'may specify no more than one IP for each IP family'));
  }
  clusterIPs.forEach((ip, i) => {
    const expected = families[i];
    if (expected === undefined || (expected === 'IPv6') === isIPv6(ip)) return;
    const detail = `expected an ${expected} value as indicated by \`ipFamilies[${i}]\``;
    errors.push(invalid(`spec.clusterIPs[${i}]`, ip, detail));
  });
  return errors;
}

function validateLoadBalancing(spec: ServiceSpec): FieldError[] {
  const isLoadBalancer = spec.type === 'LoadBalancer';
  const errors: FieldError[] = [];
  const ranges = spec.loadBalancerSourceRanges ?? [];
  // Kubernetes writes this path with a capital letter.
  const rangesPath = 'spec.LoadBalancerSourceRanges';
  if (ranges.length > 0 && !isLoadBalancer) errors.push(forbidden(rangesPath, onlyForLoadBalancers));
  errors.push(...ranges.flatMap((range, i) => validateCIDR(range.trim(), `${rangesPath}[${i}]`)));
  if (spec.allocateLoadBalancerNodePorts !== undefined && !isLoadBalancer) {
    errors.push(forbidden('spec.allocateLoadBalancerNodePorts', onlyForLoadBalancers));
  }
  if (spec.loadBalancerClass === undefined) return errors;
  if (!isLoadBalancer) return [...errors, forbidden('spec.loadBalancerClass', onlyForLoadBalancers)];
  return [...errors, ...nameErrors(qualifiedName, spec.loadBalancerClass, 'spec.loadBalancerClass')];
}

function validateTrafficPolicies(spec: ServiceSpec): FieldError[] {
  const errors: FieldError[] = [];
  const external = spec.externalTrafficPolicy;
  if (isExternallyAccessible(spec)) {
    errors.push(...validateEnum(external, ['Cluster', 'Local'], 'spec.externalTrafficPolicy'));
  } else if (external) {
    errors.push(invalid('spec.externalTrafficPolicy', external, 'may only be set for externally-accessible services'));
  }
  if (spec.healthCheckNodePort && !(spec.type === 'LoadBalancer' && external === 'Local')) {
    const detail = "may only be set when `type` is 'LoadBalancer' and `externalTrafficPolicy` is 'Local'";
    errors.push(invalid('spec.healthCheckNodePort', spec.healthCheckNodePort, detail));
  }
  const internal = spec.internalTrafficPolicy;
  if (spec.type !== 'ExternalName' || internal !== undefined) {
    errors.push(...validateEnum(internal, ['Cluster', 'Local'], 'spec.internalTrafficPolicy'));
  }
  const distribution = spec.trafficDistribution;
  if (distribution !== undefined && !trafficDistributions.includes(distribution)) {
    errors.push(notSupported('spec.trafficDistribution', distribution, trafficDistributions));
  }
  return errors;
}

/** Validates what an update has changed. A ClusterIP cannot change once it is set. */
export function validateServiceChange({ spec }: Service, oldService: Service): FieldError[] {
  const old = oldService.spec;
  if (spec.type === 'ExternalName' || old.type === 'ExternalName') return [];
  const ips = spec.clusterIPs ?? [];
  const before = old.clusterIPs ?? [];
  const errors: FieldError[] = [];
  if (!(isHeadless(spec) && isHeadless(old))) {
    if (before.length > 0 && ips.length === 0) {
      errors.push(invalid('spec.clusterIPs[0]', ips, 'primary clusterIP can not be unset'));
    } else if (before.length > 0 && ips[0] !== before[0]) {
      errors.push(invalid('spec.clusterIPs[0]', ips, 'may not change once set'));
    }
  }
  const families = spec.ipFamilies ?? [];
  const oldFamilies = old.ipFamilies ?? [];
  const staysFamily = isHeadless(spec) || isHeadless(old) || families.length === 0 || oldFamilies.length === 0;
  if (!staysFamily && families[0] !== oldFamilies[0]) {
    errors.push(invalid('spec.ipFamilies[0]', families, 'may not change once set'));
  }
  if (spec.type === 'LoadBalancer' && old.type === 'LoadBalancer' && spec.loadBalancerClass !== old.loadBalancerClass) {
    errors.push(invalid('spec.loadBalancerClass', spec.loadBalancerClass, 'may not change once set'));
  }
  return errors;
}

/** Validates the addresses in the status, which a load balancer sets. */
export function validateServiceStatus({ spec, status }: Service): FieldError[] {
  const ingress = status?.loadBalancer?.ingress ?? [];
  const path = 'status.loadBalancer.ingress';
  if (spec.type !== 'LoadBalancer' && ingress.length > 0) {
    return [forbidden(path, "may only be used when `spec.type` is 'LoadBalancer'")];
  }
  return ingress.flatMap(({ ip, hostname, ipMode }, i) => [
    ...(ip ? validateIP(ip, `${path}[${i}].ip`) : []),
    ...(ipMode === undefined ? [] : ipModeErrors(ipMode, ip, `${path}[${i}].ipMode`)),
    ...(hostname ? nameErrors(dns1123Subdomain, hostname, `${path}[${i}].hostname`) : []),
  ]);
}

function ipModeErrors(ipMode: string, ip: string | undefined, path: string): FieldError[] {
  if (!ip) return [forbidden(path, 'may not be specified when `ip` is not set')];
  return ipMode === 'VIP' || ipMode === 'Proxy' ? [] : [notSupported(path, ipMode, ['Proxy', 'VIP'])];
}
