/** `kubectl create service` and `ingress`. */

import { listFlag, numberFlag, repeatedFlag, required, textFlag } from '../../../protocol/kubernetes/kubectl/flags.ts';
import { CommandError } from '../../../protocol/kubernetes/kubectl/kubectl-errors.ts';
import type { JsonFields } from '../../../protocol/kubernetes/kubectl/requests.ts';
import { portName, portNumber } from '../../../protocol/kubernetes/names.ts';
import type { Verb } from '../verb.ts';
import { creationVerb, pairsOf } from './creation.ts';

interface ServiceType {
  readonly type: 'ClusterIP' | 'NodePort' | 'LoadBalancer' | 'ExternalName';
  readonly usage: string;
}

const serviceTypes: readonly ServiceType[] = [
  { type: 'ClusterIP', usage: 'NAME [--tcp=<port>:<targetPort>]' },
  { type: 'ExternalName', usage: 'NAME --external-name external.name' },
  { type: 'LoadBalancer', usage: 'NAME [--tcp=port:targetPort]' },
  { type: 'NodePort', usage: 'NAME [--tcp=port:targetPort]' },
];

const serviceFlags = { clusterip: textFlag(), 'external-name': textFlag(), 'node-port': numberFlag(), tcp: listFlag() };

const externalNameFlags = { ...serviceFlags, 'external-name': required(textFlag()) };

function serviceVerb({ type, usage }: ServiceType): Verb {
  return creationVerb({
    name: type.toLowerCase(),
    summary: `Create a ${type} service.`,
    usage,
    flags: type === 'ExternalName' ? externalNameFlags : serviceFlags,
    failure: `failed to create ${type} service: `,
    make({ flags }, name) {
      const { clusterip, 'external-name': externalName, 'node-port': nodePort, tcp } = flags;
      if (clusterip !== 'None' && tcp.length === 0 && type !== 'ExternalName')
        throw new CommandError('at least one tcp port specifier must be provided');
      const ports = tcp.map((text) => ({ ...readPort(text), ...(nodePort > 0 && { nodePort }) }));
      return {
        apiVersion: 'v1',
        kind: 'Service',
        metadata: { labels: { app: name } },
        spec: {
          ...(clusterip !== '' && { clusterIP: clusterip }),
          ...(externalName !== '' && { externalName }),
          ...(ports.length > 0 && { ports }),
          selector: { app: name },
          type,
        },
        status: { loadBalancer: {} },
      };
    },
  });
}

function readPort(text: string): JsonFields {
  const [first = '', second = first] = text.split(':');
  const port = Number(first);
  if (!/^\d+$/.test(first) || port > 65_535)
    throw new CommandError(
      `strconv.ParseUint: parsing ${JSON.stringify(first)}: ${port > 65_535 ? 'value out of range' : 'invalid syntax'}`,
    );
  const isNumber = /^\d+$/.test(second);
  const problems = isNumber ? portNumber(Number(second)) : portName(second);
  if (problems.length > 0) throw new CommandError(problems.join(','));
  return { name: text.replaceAll(':', '-'), port, protocol: 'TCP', targetPort: isNumber ? Number(second) : second };
}

const service: Verb = {
  name: 'service',
  aliases: ['svc'],
  summary: 'Create a service using a specified subcommand.',
  verbs: serviceTypes.map(serviceVerb),
};

const rulePattern = /^([\w*\-.]*)(\/.*)=([\w-]+):([\w-]+)(?:,(tls)(?:=([\w-]+))?)?/;

const ingress = creationVerb({
  name: 'ingress',
  aliases: ['ing'],
  summary: 'Create an ingress with the specified name.',
  usage: 'NAME --rule=host/path=service:port[,tls[=secret]]',
  flags: { annotation: repeatedFlag(), class: textFlag(), 'default-backend': textFlag(), rule: repeatedFlag() },
  failure: 'failed to create ingress: ',
  make({ flags }) {
    const { annotation, 'default-backend': backend, rule } = flags;
    if (backend === '' && rule.length === 0)
      throw new CommandError(
        'not enough information provided: every ingress has to either specify a default-backend (which catches all ' +
          'traffic) or a list of rules (which catch specific paths)',
      );
    const rules = rule.map(readRule);
    const annotations = pairsOf(
      annotation,
      (text) => new CommandError(`annotation ${text} is invalid and should be in format key=[value]`),
    );
    if (backend !== '' && backend.split(':').length !== 2)
      throw new CommandError('default-backend should be in format servicename:serviceport');
    const [name = '', port = ''] = backend.split(':');
    const tls = tlsOf(rules);
    return {
      apiVersion: 'networking.k8s.io/v1',
      kind: 'Ingress',
      metadata: annotation.length > 0 ? { annotations } : {},
      spec: {
        ...(backend !== '' && { defaultBackend: backendOf(name, port) }),
        ...(flags.class !== '' && { ingressClassName: flags.class }),
        ...(rules.length > 0 && { rules: groupByHost(rules) }),
        ...(tls.length > 0 && { tls }),
      },
      status: { loadBalancer: {} },
    };
  },
});

interface IngressRule {
  readonly host: string;
  readonly path: JsonFields;
  readonly hasTls: boolean;
  readonly secretName: string;
}

function readRule(text: string): IngressRule {
  const [, host = '', written, name = '', port = '', tls, secretName = ''] = rulePattern.exec(text) ?? [];
  if (written === undefined)
    throw new CommandError(`rule ${text} is invalid and should be in format host/path=svcname:svcport[,tls[=secret]]`);
  const isPrefix = written.endsWith('*');
  const path = isPrefix ? written.slice(0, -1) : written;
  return {
    host,
    hasTls: tls !== undefined,
    secretName,
    path: { backend: backendOf(name, port), path, pathType: isPrefix ? 'Prefix' : 'Exact' },
  };
}

function backendOf(name: string, port: string): JsonFields {
  return { service: { name, port: /^\d+$/.test(port) ? { number: Number(port) } : { name: port } } };
}

function groupByHost(rules: readonly IngressRule[]): JsonFields[] {
  const paths = new Map<string, JsonFields[]>();
  for (const { host, path } of rules) paths.set(host, [...(paths.get(host) ?? []), path]);
  return [...paths].map(([host, all]) => ({ ...(host !== '' && { host }), http: { paths: all } }));
}

function tlsOf(rules: readonly IngressRule[]): JsonFields[] {
  const hosts = new Map<string, Set<string>>();
  for (const { host, hasTls, secretName } of rules) {
    if (hasTls) hosts.set(secretName, (hosts.get(secretName) ?? new Set()).add(host));
  }
  return [...hosts]
    .map(([secretName, names]) => {
      const named = [...names].filter((host) => host !== '');
      return { ...(named.length > 0 && { hosts: named }), ...(secretName !== '' && { secretName }) };
    })
    .filter((entry) => Object.keys(entry).length > 0);
}

export const networkCreations = [service, ingress];
