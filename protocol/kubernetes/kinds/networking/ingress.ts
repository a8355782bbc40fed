/** Ingresses, which map hosts and paths to Services. */

import type * as networking from '../../../api-types/networking-v1.ts';
import type { StoredObject } from '../../../objects.ts';
import { type FieldError, invalid, notSupported, required } from '../../field-errors.ts';
import { dns1123Label, dns1123Subdomain, portName, portNumber, wildcardSubdomain } from '../../names.ts';
import { ageColumn, kindTable, nameColumn, type ObjectParts, textColumn } from '../../tables/column.ts';
import { isSet, objectsOf, sizeOf, textOf } from '../../tables/fields.ts';
import { nameErrors, pathSegmentProblems } from '../../validation/fields.ts';
import { isIPv4, isIPv6 } from '../../validation/ip-address.ts';
import { validateIP } from '../../validation/ip-validation.ts';
import { balancedAddresses } from '../core/service/service.ts';
import { defineKind } from '../define-kind.ts';
import { fillMissing } from '../fill-fields.ts';

type Ingress = StoredObject<networking.Ingress>;

export type NamedReference = Partial<networking.IngressClassParametersReference>;

const classAnnotation = 'kubernetes.io/ingress.class';

/** Ingresses, which map hosts and paths to Services. */
export const ingressKind = defineKind<Ingress>('ingresses.networking.k8s.io', {
  nameRule: dns1123Subdomain,
  defaults: (ingress) => fillMissing(ingress, { spec: {} }),
  initialStatus: () => ({ loadBalancer: {} }),
  generationFields: ({ spec }) => spec,
  validate: validateIngress,
  validateCreate: ({ metadata, spec }) => {
    const old = metadata.annotations?.[classAnnotation];
    const name = spec?.ingressClassName;
    if (old === undefined || name === undefined || old === name) return [];
    const detail = 'must match `ingressClassName` when both are specified';
    return [invalid(`annotations.${classAnnotation}`, old, detail)];
  },
  validateStatus: validateIngressStatus,
  warnings: ({ metadata, spec }, old) => {
    const isOldForm = metadata.annotations?.[classAnnotation] !== undefined && spec?.ingressClassName === undefined;
    if (old !== undefined || !isOldForm) return [];
    return [`annotation "${classAnnotation}" is deprecated, please use 'spec.ingressClassName' instead`];
  },
  table: kindTable([
    nameColumn,
    textColumn('Class', 'The class of controllers that is to serve it.', ({ spec }) =>
      isSet(spec.ingressClassName) ? textOf(spec.ingressClassName) : '<none>',
    ),
    textColumn('Hosts', 'The hosts it is for.', hostsCell),
    textColumn('Address', 'Where it is reached.', ({ status }) => balancedAddresses(status).join(',')),
    textColumn('Ports', 'The ports that are open.', ({ spec }) => (sizeOf(spec.tls) > 0 ? '80, 443' : '80')),
    ageColumn,
  ]),
  readiness: 'exists',
});

function validateIngress({ spec = {} }: Ingress): FieldError[] {
  const { rules = [], tls = [], defaultBackend, ingressClassName } = spec;
  const errors: FieldError[] = [];
  if (rules.length === 0 && defaultBackend === undefined) {
    errors.push(invalid('spec', rules, 'either `defaultBackend` or `rules` must be specified'));
  }
  if (defaultBackend !== undefined) errors.push(...validateBackend(defaultBackend, 'spec.defaultBackend'));
  errors.push(...rules.flatMap((rule, i) => validateIngressRule(rule, `spec.rules[${i}]`)));
  tls.forEach(({ hosts = [], secretName }, i) => {
    hosts.forEach((host, at) => {
      errors.push(...nameErrors(hostRule(host), host, `spec.tls[${i}].hosts[${at}]`));
    });
    if (secretName) errors.push(...nameErrors(dns1123Subdomain, secretName, `spec.tls[${i}].secretName`));
  });
  if (ingressClassName === undefined) return errors;
  return [...errors, ...nameErrors(dns1123Subdomain, ingressClassName, 'spec.ingressClassName')];
}

function hostRule(host: string) {
  return host.includes('*') ? wildcardSubdomain : dns1123Subdomain;
}

function validateIngressRule({ host = '', http }: networking.IngressRule, path: string): FieldError[] {
  const errors: FieldError[] = [];
  if (host !== '') {
    if (isAddress(host)) errors.push(invalid(`${path}.host`, host, 'must be a DNS name, not an IP address'));
    errors.push(...nameErrors(hostRule(host), host, `${path}.host`));
  }
  if (http === undefined) return errors;
  const paths = http.paths ?? [];
  if (paths.length === 0) errors.push(required(`${path}.http.paths`));
  return [...errors, ...paths.flatMap((httpPath, i) => validatePath(httpPath, `${path}.http.paths[${i}]`))];
}

function isAddress(text: string): boolean {
  return isIPv4(text) || isIPv6(text);
}

const pathTypes = ['Exact', 'ImplementationSpecific', 'Prefix'];

const forbiddenSequences = ['//', '/./', '/../', '%2f', '%2F'];

const forbiddenSuffixes = ['/..', '/.'];

function validatePath(httpPath: Partial<networking.HTTPIngressPath>, field: string): FieldError[] {
  const { pathType, path = '' } = httpPath;
  if (pathType === undefined) return [required(`${field}.pathType`, 'pathType must be specified')];
  const errors: FieldError[] = [];
  const refuse = (detail: string) => errors.push(invalid(`${field}.path`, path, detail));
  if (!pathTypes.includes(pathType)) errors.push(notSupported(`${field}.pathType`, pathType, pathTypes));
  else if (pathType === 'ImplementationSpecific') {
    if (path !== '' && !path.startsWith('/')) refuse('must be an absolute path');
  } else {
    if (!path.startsWith('/')) refuse('must be an absolute path');
    for (const text of forbiddenSequences) if (path.includes(text)) refuse(`must not contain '${text}'`);
    for (const text of forbiddenSuffixes) if (path.endsWith(text)) refuse(`cannot end with '${text}'`);
  }
  return [...errors, ...validateBackend(httpPath.backend ?? {}, `${field}.backend`)];
}

function validateBackend({ resource, service }: networking.IngressBackend, path: string): FieldError[] {
  if (resource !== undefined && service !== undefined) {
    return [invalid(path, '', 'cannot set both resource and service backends')];
  }
  if (resource !== undefined) return validateReference(resource, `${path}.resource`);
  if (service === undefined) return [invalid(path, '', 'resource or service backend is required')];
  const { name = '', port = {} } = service as Partial<networking.IngressServiceBackend>;
  const errors =
    name === '' ? [required(`${path}.service.name`)] : nameErrors(dns1123Label, name, `${path}.service.name`);
  if (port.name && port.number) return [...errors, invalid(path, '', 'cannot set both port name & port number')];
  if (port.name) return [...errors, ...nameErrors(portName, port.name, `${path}.service.port.name`)];
  if (!port.number) return [...errors, required(path, 'port name or number is required')];
  const wrong = portNumber(port.number).map((message) => invalid(`${path}.service.port.number`, port.number, message));
  return [...errors, ...wrong];
}

export function validateReference({ apiGroup, kind = '', name = '' }: NamedReference, path: string): FieldError[] {
  const errors = apiGroup === undefined ? [] : nameErrors(dns1123Subdomain, apiGroup, `${path}.apiGroup`);
  for (const [field, text] of [
    ['kind', kind],
    ['name', name],
  ] as const) {
    errors.push(
      ...(text === '' ? [required(`${path}.${field}`)] : nameErrors(pathSegmentProblems, text, `${path}.${field}`)),
    );
  }
  return errors;
}

function validateIngressStatus({ status }: Ingress): FieldError[] {
  return (status?.loadBalancer?.ingress ?? []).flatMap(({ ip, hostname }, i) => {
    const path = `status.loadBalancer.ingress[${i}]`;
    const errors = ip ? validateIP(ip, `${path}.ip`) : [];
    if (!hostname) return errors;
    errors.push(...nameErrors(dns1123Subdomain, hostname, `${path}.hostname`));
    if (!isAddress(hostname)) return errors;
    return [...errors, invalid(`${path}.hostname`, hostname, 'must be a DNS name, not an IP address')];
  });
}

const maxHosts = 3;

/** Returns the hosts. As in kube-apiserver, the number of omitted ones includes rules without a host. */
function hostsCell({ spec }: ObjectParts): string {
  const rules = objectsOf(spec.rules).map(({ host }) => textOf(host));
  const hosts: string[] = [];
  let more = false;
  for (const host of rules) {
    if (hosts.length === maxHosts) more = true;
    else if (host !== '') hosts.push(host);
  }
  if (hosts.length === 0) return '*';
  return more ? `${hosts.join(',')} + ${rules.length - maxHosts} more...` : hosts.join(',');
}
