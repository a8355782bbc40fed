/** Services, endpoints and Ingresses, in the words of `kubectl describe`. */

import type * as core from '../../../protocol/api-types/core-v1.ts';
import type * as networking from '../../../protocol/api-types/networking-v1.ts';
import { formatLabels } from '../../../protocol/kubernetes/tables/labels.ts';
import type { EndpointSlice, Endpoints, Service, ServicePort, StoredObject } from '../../../protocol/objects.ts';
import type { ClusterReader } from './cluster-reader.ts';
import {
  annotationLines,
  headLines,
  indentOf,
  labelLines,
  line,
  lineIf,
  lineOrNone,
  markLines,
  rowLines,
  tableLines,
} from './lines.ts';

/** Describes a Service with the endpoints of each port. */
export async function describeService({ metadata, spec, status }: Service, cluster: ClusterReader): Promise<string> {
  const slices = await slicesOf(metadata.namespace, metadata.name, cluster).catch(() => []);
  const { ports = [], healthCheckNodePort } = spec;
  return [
    headLines(metadata),
    line('Selector', formatLabels(spec.selector)),
    line('Type', spec.type),
    lineIf('IP Family Policy', spec.ipFamilyPolicy),
    lineOrNone('IP Families', spec.ipFamilies?.join(',')),
    line('IP', spec.clusterIP),
    lineOrNone('IPs', spec.clusterIPs?.join(',')),
    lineIf('External IPs', spec.externalIPs?.join(',')),
    lineIf('Desired LoadBalancer IP', spec.loadBalancerIP),
    lineIf('External Name', spec.externalName),
    lineIf('LoadBalancer Ingress', balancerText(status?.loadBalancer?.ingress)),
    ...ports.map((port) => portLines(port, slices)),
    line('Session Affinity', spec.sessionAffinity),
    lineIf('External Traffic Policy', spec.externalTrafficPolicy),
    lineIf('Internal Traffic Policy', spec.internalTrafficPolicy),
    lineIf('HealthCheck NodePort', healthCheckNodePort || ''),
    lineIf('LoadBalancer Source Ranges', spec.loadBalancerSourceRanges?.join(',')),
  ].join('');
}

function slicesOf(namespace: string | undefined, service: string, cluster: ClusterReader): Promise<EndpointSlice[]> {
  const labelSelector = `kubernetes.io/service-name=${service}`;
  return cluster.list(`/apis/discovery.k8s.io/v1/namespaces/${namespace}/endpointslices`, { labelSelector });
}

function balancerText(ingress: readonly (core.LoadBalancerIngress & { ipMode?: string })[] = []): string {
  const texts = ingress.map(({ ip, ipMode, hostname = '' }) =>
    ip ? `${ip}${ipMode ? ` (${ipMode})` : ''}` : hostname,
  );
  return texts.join(', ');
}

function portLines({ name, port, protocol, targetPort, nodePort }: ServicePort, slices: readonly EndpointSlice[]) {
  const title = name || '<unset>';
  return [
    line('Port', `${title}\t${port}/${protocol}`),
    line('TargetPort', `${targetPort}/${protocol}`),
    nodePort ? line('NodePort', `${title}\t${nodePort}/${protocol}`) : '',
    line('Endpoints', endpointText(slices, name ?? '')),
  ].join('');
}

/** How many endpoints are shown. */
const endpointMax = 3;

/**
 * Formats the ready endpoints of a port: `10.244.0.5:80,10.244.1.4:80,10.244.2.4:80 + 2 more...`. Kubectl also writes
 * `+ 0 more...`: it looks at the next endpoint before it knows whether that is ready.
 */
function endpointText(slices: readonly EndpointSlice[], portName: string): string {
  if (slices.length === 0) return '<none>';
  const all = slices.flatMap((slice) => portEndpoints(slice, portName));
  const ready = all.filter(({ isReady }) => isReady);
  const last = ready[endpointMax - 1];
  const hasMore = last !== undefined && all.at(-1) !== last;
  const texts = ready.slice(0, endpointMax).map(({ text }) => text);
  return texts.join(',') + (hasMore ? ` + ${ready.length - endpointMax} more...` : '');
}

/** Returns the endpoints of one port; those of a slice without ports have only an address. */
function portEndpoints({ ports, endpoints }: EndpointSlice, portName: string): { text: string; isReady: boolean }[] {
  const hasPorts = (ports ?? []).length > 0;
  const matching = hasPorts ? ports!.filter(({ name = '' }) => name === portName) : [undefined];
  return matching.flatMap((port) =>
    (endpoints ?? []).map(({ addresses: [address = ''], conditions }) => ({
      text: port === undefined ? address : `${address.includes(':') ? `[${address}]` : address}:${port.port}`,
      isReady: conditions?.ready !== false,
    })),
  );
}

/** Describes Endpoints. */
export function describeEndpoints({ metadata, subsets = [] }: Endpoints): string {
  const addressesOf = (addresses: readonly core.EndpointAddress[] = []) => addresses.map(({ ip }) => ip).join(',');
  const texts = subsets.map(({ addresses, notReadyAddresses, ports = [] }) => {
    const rows = ports.map(({ name, port, protocol }) => [name || '<unset>', port, protocol]);
    return [
      lineOrNone('Addresses', addressesOf(addresses), 1),
      lineOrNone('NotReadyAddresses', addressesOf(notReadyAddresses), 1),
      rows.length === 0 ? '' : `${indentOf(1)}Ports:\n${tableLines(portTitles, rows, 2)}`,
      '\n',
    ].join('');
  });
  return `${headLines(metadata)}Subsets:\n${texts.join('')}`;
}

const portTitles = ['Name', 'Port', 'Protocol'];

/** Describes an EndpointSlice. */
export function describeEndpointSlice({ metadata, addressType, ports, endpoints }: EndpointSlice): string {
  const rows = (ports ?? []).map(({ name, port, protocol }) => [name || '<unset>', port ?? '<unset>', protocol]);
  const texts = (endpoints ?? []).map(({ addresses, conditions, hostname, targetRef, nodeName, zone }) =>
    [
      lineOrNone('- Addresses', addresses.join(', '), 1),
      `${indentOf(2)}Conditions:\n`,
      line('Ready', conditions?.ready ?? '<unset>', 3),
      line('Hostname', hostname ?? '<unset>', 2),
      lineIf('TargetRef', targetRef && `${targetRef.kind}/${targetRef.name}`, 2),
      line('NodeName', nodeName ?? '<unset>', 2),
      line('Zone', zone ?? '<unset>', 2),
    ].join(''),
  );
  return [
    headLines(metadata),
    line('AddressType', addressType),
    rows.length === 0 ? 'Ports: <unset>\n' : `Ports:\n${tableLines(portTitles, rows)}`,
    texts.length === 0 ? 'Endpoints: <none>\n' : `Endpoints:\n${texts.join('')}`,
  ].join('');
}

export type Ingress = StoredObject<networking.Ingress>;
export type IngressClass = StoredObject<networking.IngressClass>;

/** Describes an Ingress with the endpoints behind each path. */
export async function describeIngress({ metadata, spec = {}, status }: Ingress, cluster: ClusterReader) {
  const { namespace } = metadata;
  const textOf = (backend: networking.IngressBackend) => backendText(backend, namespace, cluster);
  const standard = spec.defaultBackend === undefined ? '<default>' : await textOf(spec.defaultBackend);
  const rows: string[][] = [];
  for (const { host, http } of spec.rules ?? []) {
    if (http === undefined) continue;
    rows.push([host || '*', '']);
    for (const { path = '', backend } of http.paths) rows.push([indentOf(1), `${path} `, await textOf(backend)]);
  }
  const addresses = (status?.loadBalancer?.ingress ?? []).map(({ ip, hostname }) => ip || hostname || '');
  return [
    line('Name', metadata.name),
    labelLines('Labels', metadata.labels),
    line('Namespace', namespace),
    line('Address', [...new Set(addresses)].sort().join(',')),
    lineOrNone('Ingress Class', spec.ingressClassName),
    line('Default backend', standard),
    tlsLines(spec.tls),
    'Rules:\n',
    tableLines(['Host', 'Path', 'Backends'], rows.length === 0 ? [['*', '*', standard]] : rows),
    annotationLines('Annotations', metadata.annotations),
  ].join('');
}

async function backendText({ service, resource }: networking.IngressBackend, namespace = '', cluster: ClusterReader) {
  if (service === undefined) {
    const { apiGroup = '<none>', kind, name } = resource ?? {};
    return resource === undefined ? '' : `APIGroup: ${apiGroup}, Kind: ${kind}, Name: ${name}`;
  }
  const { name, port = {} } = service;
  try {
    const slices = await slicesOf(namespace, name, cluster);
    const { spec } = await cluster.get<Service>(`/api/v1/namespaces/${namespace}/services/${name}`);
    const found = spec.ports?.find((one) => (port.number ? one.port === port.number : one.name === port.name));
    return `${name}:${port.number || port.name} (${endpointText(slices, found?.name ?? '')})`;
  } catch (error) {
    return `${name}:${port.number || port.name} (<error: ${(error as Error).message}>)`;
  }
}

function tlsLines(all: readonly networking.IngressTLS[] = []): string {
  if (all.length === 0) return '';
  const rows = all.map(({ secretName, hosts = [] }) => [
    secretName ? `${secretName} terminates ${hosts.join(',')}` : `SNI routes ${hosts.join(',')}`,
  ]);
  return `TLS:\n${rowLines(rows)}`;
}

/** Describes an IngressClass. */
export function describeIngressClass({ metadata, spec = {} }: IngressClass): string {
  const { controller, parameters } = spec;
  const lines = [line('Name', metadata.name), markLines(metadata), line('Controller', controller)];
  if (parameters !== undefined) {
    const { apiGroup, kind, name } = parameters;
    lines.push('Parameters:\n', lineIf('APIGroup', apiGroup, 1), line('Kind', kind, 1), line('Name', name, 1));
  }
  return lines.join('');
}
