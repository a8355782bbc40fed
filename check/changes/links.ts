/** The links of a pod: the values in its settings that lead to something else in the manifests. */

import { cleanPath } from '../../actors/node/pod/volumes/mounts.ts';
import { valueAt } from '../../cluster/manifests/field-path.ts';
import { ownField } from '../../protocol/copy-object.ts';
import { fieldsOf, objectsOf, textOf } from '../../protocol/kubernetes/tables/fields.ts';
import { memoizeByObject } from '../../protocol/memoize.ts';
import type { Container, Pod } from '../../protocol/objects.ts';
import { isNotCalled, wordsOf } from '../../story/application/learn/vocabulary.ts';
import { Configuration } from '../../story/assumptions/named-hosts.ts';
import { hasRightTypes } from '../../story/import/recording.ts';
import { generatedKeysOf } from '../update/generated-objects.ts';
import { claimMountsOf, isBelow } from './lost-claims.ts';
import type { RenderedObject } from './object-diff.ts';
import { dataKeysIn, type ObjectIndex, type ObjectReference, podOf, writtenNamespaceOf } from './object-index.ts';

/** A value of a setting, and what it leads to. */
export interface Link {
  readonly kind: 'address' | 'port' | 'path' | 'reference';
  /** `env DB_HOST`, `argument --port`, `file nginx.conf`, `volume data` */
  readonly setting: string;
  /** It may be confidential, so no report has it. */
  readonly value: string;
  /** Undefined if it leads to nothing. */
  readonly end: LinkEnd | undefined;
  /** The objects that it can mean. */
  readonly meant?: readonly ObjectReference[];
}

interface LinkEnd {
  /** `the Service db` */
  readonly title: string;
  readonly existsIn: (place: ContainerPlace) => boolean;
}

/** A container among the objects of one commit. */
export interface ContainerPlace {
  readonly index: ObjectIndex;
  readonly owner: RenderedObject;
  readonly pod: Pod;
  readonly container: Container;
}

/** Returns the containers of an object. */
export function containersOf(owner: RenderedObject, index: ObjectIndex): ContainerPlace[] {
  const pod = podOf(owner);
  if (pod === undefined) return [];
  return [...pod.spec.containers, ...(pod.spec.initContainers ?? [])].map((container) => ({
    index,
    owner,
    pod,
    container,
  }));
}

/** Returns all values of a container that can be links. */
export function linksOf(place: ContainerPlace): Link[] {
  return [addressesOf, portsOf, pathsOf, referencesOf].flatMap((find) => find(place));
}

/** Secrets have only checksums here. */
const configurationOf = memoizeByObject((index: ObjectIndex) => {
  const configMaps = index.objects
    .map(({ object }) => object)
    .filter((one) => one.kind === 'ConfigMap' && hasRightTypes(one));
  return new Configuration({
    objectsOf: <T>(resource: string) => (resource === 'configmaps' ? (configMaps as T[]) : []),
  });
});

/** Returns the variables and arguments of a container. An argument is known by the flag before it. */
function settingsOf(place: ContainerPlace): { setting: string; value: string }[] {
  const { command = [], args = [] } = place.container;
  const variables = configurationOf(place.index).variablesOf(place);
  const expand = (text: string) => text.replace(/\$\((\w+)\)/g, (all, name) => ownField(variables, name) || all);
  const words = [...command, ...args].join(' ').split(/[\s="';]+/);
  return [
    ...Object.entries(variables).map(([name, text]) => ({ setting: `env ${name}`, value: expand(text) })),
    ...words.map((word, i) => {
      const flag = /^--?[\w.-]+$/.exec(words[i - 1] ?? '');
      return { setting: flag ? `argument ${flag[0]}` : 'args', value: expand(word) };
    }),
  ];
}

function addressesOf(place: ContainerPlace): Link[] {
  const configuration = configurationOf(place.index);
  const variables = configuration.variablesOf(place);
  return configuration.hostsOf(place).flatMap((named): Link[] => {
    const { host, source } = named;
    // A word in capitals is a variable that the program or its shell fills in.
    if (isNotCalled(wordsOf(named.setting)) || /^[A-Z][A-Z\d_]*$/.test(host)) return [];
    const port = named.port ?? (Number(ownField(variables, source.replace(/HOST(NAME)?$/, 'PORT'))) || undefined);
    const meant = servicesNamedBy(host, writtenNamespaceOf(place.owner));
    const service = meant.find((one) => accepts(place.index.find(one), port));
    const end = service && {
      title: `the Service ${service.name}`,
      existsIn: ({ index }: ContainerPlace) => index.find(service) !== undefined,
    };
    const setting = named.place === 'args' ? 'args' : `${named.place === 'file' ? 'file' : 'env'} ${source}`;
    return [{ kind: 'address', setting, value: port === undefined ? host : `${host}:${port}`, end, meant }];
  });
}

/** Reads `db`, `db.shop.svc`, and `db-0.db` for a single pod. */
function servicesNamedBy(host: string, own: string | undefined): ObjectReference[] {
  const parts = host
    .toLowerCase()
    .replace(/\.svc(\..*)?$/, '')
    .split('.');
  const readings = /-\d+$/.test(parts[0] ?? '') ? [parts, parts.slice(1)] : [parts];
  return readings.flatMap(([name, namespace = own, ...rest]) =>
    name === undefined || rest.length > 0 ? [] : { kind: 'Service', name, namespace },
  );
}

function accepts(service: RenderedObject | undefined, port: number | undefined): boolean {
  if (service === undefined) return false;
  const { ports, clusterIP, type } = fieldsOf(valueAt(service.object, 'spec'));
  const takesAnyPort = clusterIP === 'None' || type === 'ExternalName';
  return port === undefined || takesAnyPort || objectsOf(ports).some((one) => one.port === port);
}

function portsOf(place: ContainerPlace): Link[] {
  const settings = settingsOf(place);
  const isLocal = (host: string) => /^(0\.0\.0\.0|127\.0\.0\.1|localhost|::)$/.test(host);
  const remote = new Set(settings.flatMap(({ setting, value }) => (isLocal(value) ? [] : setting.toLowerCase())));
  const asked = askedPortsOf(place);
  return settings.flatMap(({ setting, value }): Link[] => {
    const [, address, digits] = /^((?:https?:\/\/)?(?:|0\.0\.0\.0|\[::\]|[*+]):)?(\d{1,5})$/.exec(value) ?? [];
    if (digits === undefined || (address === undefined && !isOwnPort(setting.toLowerCase(), remote))) return [];
    const title = asked.find(({ port }) => port === Number(digits))?.title;
    // A proxy beside it may take the requests to a declared port.
    const isDeclared = place.container.ports?.some(({ containerPort }) => containerPort === Number(digits));
    if (title === undefined && isDeclared && place.pod.spec.containers.length > 1) return [];
    const existsIn = (other: ContainerPlace) => askedPortsOf(other).some((one) => one.title === title);
    return [{ kind: 'port', setting, value: digits, end: title === undefined ? undefined : { title, existsIn } }];
  });
}

/** Returns whether a setting is a port to listen on. With a `remote` DB_HOST, DB_PORT is that of another program. */
function isOwnPort(setting: string, remote: ReadonlySet<string>): boolean {
  if (/( -p|listen| -{0,2}((app|http|listen|server)[_.-])?port)$/.test(setting)) return true;
  return setting.endsWith('port') && !remote.has(setting.replace(/port$/, 'host'));
}

/** Returns the ports that a container's probes and the Services of its pod connect to. */
function askedPortsOf({ index, owner, container }: ContainerPlace): { title: string; port: unknown }[] {
  const numberOf = (port: unknown) => container.ports?.find(({ name }) => name === port)?.containerPort ?? port;
  const ofProbes = (['readinessProbe', 'startupProbe', 'livenessProbe'] as const).flatMap((name) => {
    const { httpGet, tcpSocket, grpc } = container[name] ?? {};
    const handler = httpGet ?? tcpSocket ?? grpc;
    return handler === undefined ? [] : { title: `the port of its ${name}`, port: numberOf(handler.port) };
  });
  const ofServices = index.servicesOf(owner).flatMap(({ object }) =>
    objectsOf(valueAt(object, 'spec.ports')).map(({ port, targetPort }) => ({
      title: `the target of port ${port} of the Service ${object.metadata.name}`,
      port: numberOf(targetPort || port),
    })),
  );
  return [...ofProbes, ...ofServices];
}

function pathsOf(place: ContainerPlace): Link[] {
  const claimsIn = ({ owner, container }: ContainerPlace) =>
    claimMountsOf(owner).filter((one) => one.container === container.name);
  const claims = claimsIn(place);
  const mounted = (place.container.volumeMounts ?? []).map(({ mountPath }) => textOf(mountPath).replace(/\/$/, ''));
  const innermostFirst = mounted.toSorted((a, b) => b.length - a.length);
  return settingsOf(place).flatMap(({ setting, value: text }): Link[] => {
    const [, written] = /^(?:jdbc:)?(?:file:|sqlite3?:)?(\/[^?]*)/.exec(text) ?? [];
    if (written === undefined) return [];
    const value = `/${cleanPath(written)}`;
    const folder = innermostFirst.find((one) => isBelow(value, one));
    const claim = claims.find(({ path }) => path === folder)?.claim;
    const existsIn = (other: ContainerPlace) => claimsIn(other).some((one) => one.claim === claim);
    const end = claim === undefined ? undefined : { title: `the claim ${claim}, mounted at ${folder}`, existsIn };
    return [{ kind: 'path', setting, value, end }];
  });
}

/** The fields that refer to a ConfigMap or Secret. */
const referringField = /^(configMap|secret)(KeyRef|Ref)?$/;

function referencesOf({ index, owner, pod, container }: ContainerPlace): Link[] {
  const { env = [], envFrom = [], volumeMounts = [] } = container;
  const volumes = (pod.spec.volumes ?? []).filter(({ name }) => volumeMounts.some((one) => one.name === name));
  const linksIn = (setting: string, source: unknown) =>
    Object.entries(fieldsOf(source)).flatMap(([field, reference]) => {
      if (!referringField.test(field)) return [];
      const { name, secretName, key, items } = fieldsOf(reference);
      const kind = field.startsWith('secret') ? 'Secret' : 'ConfigMap';
      const holder = { kind, name: textOf(name ?? secretName), namespace: writtenNamespaceOf(owner) };
      const keys = objectsOf(items).map((item) => item.key);
      return (keys.length > 0 ? keys : [key]).map((one) => linkToKey(setting, holder, textOf(one), index));
    });
  return [
    ...env.flatMap(({ name, valueFrom }) => linksIn(`env ${name}`, valueFrom)),
    ...envFrom.flatMap((source) => linksIn('envFrom', source)),
    ...volumes.flatMap((one) =>
      (one.projected?.sources ?? [one]).flatMap((source) => linksIn(`volume ${one.name}`, source)),
    ),
  ];
}

/** An empty key stands for the whole object. */
function linkToKey(setting: string, holder: ObjectReference, key: string, index: ObjectIndex): Link {
  const title = `${key === '' ? '' : `the key ${key} of `}the ${holder.kind} ${holder.name}`;
  const existsIn = (place: ContainerPlace) => provides(place.index, holder, key);
  const end = provides(index, holder, key) ? { title, existsIn } : undefined;
  return { kind: 'reference', setting, value: `${holder.name} ${key}`.trim(), end, meant: [holder] };
}

function provides(index: ObjectIndex, holder: ObjectReference, key: string): boolean {
  const written = index.find(holder);
  if (written !== undefined && (key === '' || dataKeysIn(written).includes(key))) return true;
  const generator = index.generatorOf(holder);
  if (generator === undefined) return false;
  const { keys, mayHaveMore } = generatedKeysOf(generator.object);
  return key === '' || mayHaveMore || keys.includes(key);
}
