/** The calls that manifests show: addresses in the configuration of containers, and NetworkPolicies. */

import { ownField } from '../../../protocol/copy-object.ts';
import { matchesLabels, selectorFromLabelSelector } from '../../../protocol/kubernetes/selectors/label-selectors.ts';
import type { InventoryContainer } from '../../../protocol/model-scope.ts';
import type { KubernetesObject, LabelSelector, NetworkPolicy } from '../../../protocol/objects.ts';
import { joinNames } from '../../../protocol/text/lists.ts';
import type { Address, NamedHost } from '../../assumptions/named-hosts.ts';
import type { WrongAddress } from '../application.ts';
import { type Clue, type FactOrigin, seenIn } from './clue.ts';
import { isTypoOf } from './near-misses.ts';
import type { ApplicationIndex, IndexedService, IndexedWorkload } from './parts.ts';
import type { Roles } from './roles.ts';
import { isFrontEnd, isGateway, isNotCalled, isTelemetrySetting, stemOf, storeNamed, wordsOf } from './vocabulary.ts';

/** The addresses that a container gets from one place: a file, an `envFrom`, its own variables, or its arguments. */
interface AddressList {
  readonly reader: IndexedWorkload;
  /** The ConfigMap or Secret, if the container gets it as a whole. */
  readonly holder: KubernetesObject | undefined;
  /** All Services in it, also the reader's own. */
  readonly services: Set<IndexedService>;
  readonly clues: Clue[];
}

/** Returns the calls whose addresses the workloads are given. Those that lead nowhere are added to `notes` or `wrong`. */
export function addressClues(parts: ApplicationIndex, roles: Roles, notes: string[], wrong: WrongAddress[]): Clue[] {
  const unmatched = new Map<string, string>();
  const lists = parts.workloads.flatMap((from) =>
    from.containers.flatMap((candidate) => {
      const isOnWay = ['server', 'worker'].includes(roles.get(from)?.role ?? '');
      const variables = parts.configuration.variablesOf(candidate);
      const own = new Map<unknown, AddressList>();
      for (const named of [...parts.configuration.hostsOf(candidate), ...namedServices(variables)]) {
        const { place, source, host, isSecret } = named;
        const to = parts.resolve(host, candidate.pod.metadata.namespace);
        if (to === undefined && !(isOnWay && place !== 'file' && isWorthNaming(named))) continue;
        const setting = wordsOf(place.startsWith('env') ? source : named.setting);
        if (isNotCalled(setting) || /^(image|password|token|secret)$/.test(setting.at(-1) ?? '')) continue;
        const need = isTelemetrySetting(setting) ? 'telemetry' : candidate.isTask ? 'at-start' : undefined;
        const isTelling = isOnWay && need === undefined && !isSecret && place !== 'file';
        const noteWrong = ({ name }: IndexedService, address: string) =>
          wrong.push({ from: from.name, to: name, address, setting: ruleOf(named) });
        if (to === undefined) {
          const meant = isTelling ? findMistyped(host, parts) : undefined;
          if (meant !== undefined) noteWrong(meant, host);
          const entry = `${isSecret ? 'an address in a Secret' : host} (${from.name}, ${ruleOf(named)})`;
          if (need !== 'telemetry') unmatched.getOrInsertComputed(isSecret ? entry : host, () => entry);
          continue;
        }
        const holder = place === 'env' ? undefined : named.holder;
        const create = (): AddressList => ({ reader: from, holder, services: new Set(), clues: [] });
        const list = own.getOrInsertComputed(place === 'file' ? source : (holder ?? place), create);
        list.services.add(to);
        if (to.parts.includes(from)) continue;
        const port = named.port ?? (Number(ownField(variables, source.replace(/HOST(NAME)?$/, 'PORT'))) || undefined);
        if (port !== undefined && !hasPort(to, port)) {
          // In a file, a word with a colon and a number is often no address.
          if (place === 'file' && named.scheme === undefined) continue;
          const what = `${from.name} names ${isSecret ? 'a port' : `port ${port}`} that the Service ${to.name} does not have`;
          if (isTelling && named.port !== undefined) noteWrong(to, `${host}:${port}`);
          if (isOnWay) notes.push(`${what} (${ruleOf(named)}). The call is simulated on another port.`);
        }
        list.clues.push({
          from,
          to,
          port,
          protocol: protocolOf(named),
          need,
          ...factOriginOf(named, from, candidate, parts),
        });
      }
      return [...own.values()];
    }),
  );
  if (unmatched.size > 0)
    notes.push(
      `No Service with pods matches these addresses, so calls to them are not simulated: ${joinNames([...unmatched.values()])}.`,
    );
  const byContent = Map.groupBy(lists, ({ services }) =>
    [...services]
      .map(({ name }) => name)
      .sort()
      .join(),
  );
  return [...byContent.values()].flatMap((equal) => {
    if (isDirectory(equal)) return weighShared(equal, roles);
    const byHolder = Map.groupBy(equal, (list) => list.holder ?? list);
    return [...byHolder.values()].flatMap((shared) => weighShared(shared, roles));
  });
}

/** Returns the Service whose name is one typo away from a host. */
export function findMistyped(host: string, { services }: ApplicationIndex): IndexedService | undefined {
  const [name = ''] = host.split('.');
  if (name.length < 6 || name.length > 63 || (host.includes('.') && !host.includes('.svc'))) return undefined;
  return services.find(({ service }) => isTypoOf(name, service.metadata.name));
}

/** Returns the variables that name a Service without looking like an address: `CART_SERVICE=cart`, `REDIS=cache`. */
function namedServices(variables: Readonly<Record<string, string>>): NamedHost[] {
  return Object.entries(variables).flatMap(([source, host]): NamedHost[] => {
    const isNamed =
      /[a-z]_?(service|svc)$/i.test(source) || (!source.includes('_') && storeNamed([source.toLowerCase()]));
    const address = { host, port: undefined, scheme: undefined, setting: '' };
    return isNamed && host.length < 64 ? [{ ...address, source, place: 'env', isSecret: false }] : [];
  });
}

/** Returns whether a word that matches no Service is surely the address of another program. */
function isWorthNaming({ host, port, scheme, setting, place }: NamedHost): boolean {
  if (!/^[a-z][a-z\d.-]*[a-z\d]$/.test(host) || /^(localhost|true|false|kubernetes\.default.*)$/.test(host))
    return false;
  if (host.includes('.svc') || (scheme !== undefined && !host.includes('.')))
    return !/^(file|unix|s3|gs|sqlite)$/.test(scheme ?? '');
  return place !== 'args' && (port === undefined ? /(host|addr|address)$/i.test(setting) : port >= 80);
}

function hasPort({ ports, service }: IndexedService, port: number): boolean {
  return service.spec.clusterIP === 'None' || ports.some((one) => one.port === port);
}

/** Returns the protocol that an address shows. */
export function protocolOf({ scheme = '', setting }: Address): Clue['protocol'] {
  return /^(grpc|dns$)/.test(scheme) || /grpc/i.test(setting) ? 'grpc' : undefined;
}

function ruleOf({ place, source }: NamedHost): string {
  return place === 'args' ? 'arguments' : `${place === 'file' ? 'file' : 'env'} ${source}`;
}

function factOriginOf(
  named: NamedHost,
  from: IndexedWorkload,
  { pod, container, isTask }: InventoryContainer,
  parts: ApplicationIndex,
): FactOrigin {
  const { holder, place, source } = named;
  const rule = ruleOf(named) + (isTask ? ' of an init container' : '');
  if (holder !== undefined && place !== 'env')
    return seenIn(parts.manifestOf(holder), rule, `${'stringData' in holder ? 'stringData' : 'data'}[${source}]`);
  const list = pod.spec.containers.includes(container) ? 'containers' : 'initContainers';
  const at = `${from.manifest.kind.kind === 'Pod' ? '' : 'spec.template.'}spec.${list}[${pod.spec[list]?.indexOf(container)}]`;
  const field =
    place === 'args'
      ? container.args
        ? 'args'
        : 'command'
      : `env[${container.env?.findIndex(({ name }) => name === source)}]`;
  return seenIn(from.manifest, rule, `${at}.${field}`);
}

/** Returns whether equal lists are a mere directory of the application: three of those who get it are in it. */
function isDirectory(lists: readonly AddressList[]): boolean {
  const listed = lists.filter(({ reader, services }) => reader.services.some((own) => services.has(own)));
  return new Set(listed.map(({ reader }) => reader)).size >= 3 && (lists[0]?.services.size ?? 0) >= 3;
}

/** Weighs the clues of equal lists. If several workloads get one, not each of them calls all that is in it. */
function weighShared(lists: readonly AddressList[], roles: Roles): readonly Clue[] {
  const clues = lists.flatMap((list) => list.clues);
  const readers = [...new Set(lists.map(({ reader }) => reader))];
  if (readers.length === 1) return clues;
  const roleOf = ({ parts: [part] }: IndexedService) => roles.get(part as IndexedWorkload);
  const isFront = (words: readonly string[]) => isGateway(words) || isFrontEnd(words);
  const fronts = readers.filter((part) => isFront(part.words) && roles.get(part)?.role === 'server');
  const products = Map.groupBy(lists[0]?.services ?? [], (service) => roleOf(service)?.product);
  const isMere = isDirectory(lists);
  return clues.flatMap((clue): Clue[] => {
    const { from, to } = clue;
    const { role, product } = roleOf(to) ?? {};
    const unsure: Clue[] = isMere ? [] : [{ ...clue, need: clue.need ?? 'unsure', rule: `shared ${clue.rule}` }];
    if (['store', 'telemetry'].includes(roles.get(from)?.role ?? '')) return [];
    if (role === 'telemetry') return [clue];
    if (role === 'store') {
      const isOnly = new Set(products.get(product)?.flatMap(({ parts }) => parts)).size === 1;
      return isOnly || stemOf(from.words) === stemOf(to.words) ? [clue] : unsure;
    }
    if (fronts.includes(from) && (!isMere || fronts.length === 1)) return [clue];
    return isFront(to.words) ? [] : unsure;
  });
}

/** The most workloads that a selector of a NetworkPolicy may match. One that matches more says nothing about each. */
const selectedMax = 3;

/** Returns the calls that NetworkPolicies allow between workloads that they single out by their labels. */
export function policyClues(parts: ApplicationIndex): Clue[] {
  const namespaceOf = ({ manifest }: IndexedWorkload) => manifest.object.metadata.namespace;
  const byNamespace = Map.groupBy(parts.workloads, namespaceOf);
  const select = (labels: LabelSelector | undefined, among: readonly IndexedWorkload[] = []) => {
    const selector = selectorFromLabelSelector(labels);
    if (selector.requirements.length === 0) return [];
    const found = among.filter(({ main }) => matchesLabels(selector, main.pod.metadata.labels));
    return found.length > selectedMax ? [] : found;
  };
  return parts.manifests.flatMap((manifest) => {
    if (manifest.resource !== 'networkpolicies.networking.k8s.io') return [];
    const { metadata, spec } = manifest.object as NetworkPolicy;
    const near = byNamespace.get(metadata.namespace);
    const own = select(spec?.podSelector, near);
    const rules = [
      ...(spec?.ingress ?? []).map(({ from, ports }, i) => ({ peers: from, ports, field: `spec.ingress[${i}]` })),
      ...(spec?.egress ?? []).map(({ to, ports }, i) => ({ peers: to, ports, field: `spec.egress[${i}]` })),
    ];
    return rules.flatMap(({ peers = [], ports = [], field }) => {
      const others = peers.flatMap((peer) => select(peer.podSelector, peer.namespaceSelector ? parts.workloads : near));
      const [callers, callees] = field.includes('ingress') ? [others, own] : [own, others];
      const seen = seenIn(manifest, `NetworkPolicy ${metadata.name}`, field);
      return callers.flatMap((from) =>
        callees.flatMap(({ services: [to] }): Clue[] => {
          if (to === undefined || to.parts.includes(from)) return [];
          const allowed = to.ports.find(({ port, targetPort = port }) => ports.some((one) => one.port === targetPort));
          return [{ from, to, port: allowed?.port, ...seen }];
        }),
      );
    });
  });
}
