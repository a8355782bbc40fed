/** The environment variables with the addresses of a namespace's Services. */

import { hasSameItems } from '../../../protocol/memoize.ts';
import type { Service, ServicePort } from '../../../protocol/objects.ts';

/** The last result for the Services of each namespace, by the last of them. Kubelets that see the same ones share it. */
const shared = new WeakMap<Service, { services: readonly Service[]; variables: Record<string, string> }>();

/** Returns `{SVC}_SERVICE_HOST`, `{SVC}_SERVICE_PORT` and the docker-link variables of Services (kubelet's envvars). */
export function serviceVariables(services: readonly Service[]): Readonly<Record<string, string>> {
  const last = services.at(-1);
  if (last === undefined) return {};
  const known = shared.get(last);
  if (known !== undefined && hasSameItems(known.services, services)) return known.variables;
  const variables: Record<string, string> = {};
  for (const service of services) addVariables(variables, service);
  shared.set(last, { services, variables });
  return variables;
}

/** Returns whether a Service has a cluster IP. A headless Service has none, and gets no variables. */
function hasClusterIP(service: Service): boolean {
  const ip = service.spec.clusterIP;
  return ip !== undefined && ip !== '' && ip !== 'None';
}

function addVariables(variables: Record<string, string>, service: Service): void {
  const ip = service.spec.clusterIP;
  const [first, ...others] = service.spec.ports ?? [];
  if (ip === undefined || !hasClusterIP(service) || first === undefined) return;
  const prefix = variableName(service.metadata.name);
  variables[`${prefix}_SERVICE_HOST`] = ip;
  variables[`${prefix}_SERVICE_PORT`] = String(first.port);
  const ports = [first, ...others];
  for (const port of ports) {
    if (port.name) variables[`${prefix}_SERVICE_PORT_${variableName(port.name)}`] = String(port.port);
  }
  variables[`${prefix}_PORT`] = url(ip, first);
  for (const port of ports) addLink(variables, prefix, ip, port);
}

function addLink(variables: Record<string, string>, service: string, ip: string, port: ServicePort): void {
  const protocol = port.protocol ?? 'TCP';
  const prefix = `${service}_PORT_${port.port}_${protocol}`;
  variables[prefix] = url(ip, port);
  variables[`${prefix}_PROTO`] = protocol.toLowerCase();
  variables[`${prefix}_PORT`] = String(port.port);
  variables[`${prefix}_ADDR`] = ip;
}

function url(ip: string, port: ServicePort): string {
  return `${(port.protocol ?? 'TCP').toLowerCase()}://${ip}:${port.port}`;
}

function variableName(name: string): string {
  return name.toUpperCase().replaceAll('-', '_');
}
