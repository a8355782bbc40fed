/** Translates the targets of live faults into those of stories, which have no hosts, no addresses and other pods. */

import { controlPlaneMachine } from '../../cluster/cluster-part.ts';
import { replicasOf } from '../../deploy/hosts/role-claims.ts';
import { componentTableOf } from '../../faults/component-table.ts';
import { FaultError } from '../../faults/fault-error.ts';
import type { FaultTarget } from '../../faults/fault-target.ts';
import { isAddressPattern, type PlaceKind, parsePods, parseTarget } from '../../faults/parse-target.ts';
import type { Pod } from '../../protocol/objects.ts';
import { matchesSubject, unescapeToken } from '../../protocol/subjects.ts';
import type { Target } from '../../story/format/target.ts';
import type { Incident } from './incident.ts';
import { findPod, podChoiceOf } from './recorded-pods.ts';

/** A replica of the control plane, with its address after the cluster's token. */
interface Replica {
  readonly address: string;
  readonly target: { readonly component: string; readonly replica: number };
}

/** Returns the replicas of the control plane that run, with those of add-ons. */
export function recordedReplicas({ header: { cluster } }: Incident): Replica[] {
  const components = [...componentTableOf(cluster.addons).values()];
  return replicasOf(cluster).flatMap(([token, count]) => {
    const component = components.find((one) => one.token === token)?.name ?? token;
    return Array.from({ length: count }, (_, replica) => ({
      address: `master.${token}.${replica}`,
      target: { component, replica },
    }));
  });
}

/** Parses the target of a command. @throws FaultError */
export function parseRecordedTarget({ header, hosts, nodeConfigs }: Incident, text: string): FaultTarget {
  const { name, addons, masterZones = [] } = header.cluster;
  const kindsOf = (one: string): PlaceKind[] => {
    if (nodeConfigs.has(one)) return ['machine'];
    if (masterZones.includes(one) || [...nodeConfigs.values()].some(({ zone }) => zone === one)) return ['zone'];
    return hosts.hosts.includes(one) || header.part?.host === one ? ['host'] : [];
  };
  const isRole = isAddressPattern(name, text) && !/[.>*]/.test(text) && kindsOf(text).length === 0;
  return parseTarget({ cluster: name, components: componentTableOf(addons), kindsOf }, isRole ? `${text}.>` : text, '');
}

/** Returns what the target of a command meant at a time. @throws FaultError for one that a story cannot have */
export function targetsOf(incident: Incident, text: string, atMs: number): Target[] {
  const target = parseRecordedTarget(incident, text);
  if (target === '*') throw refusal('a story cannot aim at everything');
  if ('zone' in target) return [target];
  if ('host' in target) return targetsOnHost(incident, target.host);
  if ('address' in target) return targetsAt(incident, target.address, atMs);
  if ('pod' in target) {
    const { pod, namespace } = target;
    if (typeof pod !== 'string')
      return [{ pod: { matching: parsePods(text)?.selector ?? '', namespace, pick: 'all' } }];
    return [podTarget(incident, atMs, (one) => one.name === pod && one.namespace === namespace)];
  }
  const { node } = target as { node: string };
  const replicas = replicasWhere(incident, (one) => controlPlaneMachine(one.target.replica) === node);
  return replicas.length > 0 && !incident.nodeConfigs.has(node) ? replicas : [{ node }];
}

function replicasWhere(incident: Incident, isMeant: (replica: Replica) => boolean): Target[] {
  return recordedReplicas(incident).flatMap((replica) => (isMeant(replica) ? [replica.target] : []));
}

function targetsOnHost(incident: Incident, host: string): Target[] {
  const {
    hosts,
    header: { part },
  } = incident;
  const own = part?.host === host && {
    nodes: part.nodes.map(({ name }) => name),
    replicas: Object.entries(part.masters).flatMap(([token, all = []]) => all.map((i) => `master.${token}.${i}`)),
  };
  if (!own && !hosts.hosts.includes(host)) throw refusal(`the trace does not say what ran on host ${host}`);
  const { nodes, replicas } = own || hosts.partOf(host);
  return [...nodes.map((node) => ({ node })), ...replicasWhere(incident, ({ address }) => replicas.includes(address))];
}

function targetsAt(incident: Incident, address: string, atMs: number): Target[] {
  const [, role, second = '>', third = '>', fourth = '>', below, name = ''] = address.split('.');
  const anyFor = (token: string) => (token === '>' ? '*' : token);
  const node = anyFor(second) === '*' ? { pick: 'all' } : unescapeToken(second);
  if (role === 'node' && third === '>') return [{ node }];
  if (role === 'node' && third === 'pod') {
    const container = below === 'pause' ? below : below === 'container' && unescapeToken(name);
    return [{ ...podTarget(incident, atMs, ({ uid }) => uid === fourth), ...(container && { container }) }];
  }
  const [on, token] = role === 'node' ? ['nodes', third] : ['outside', role === 'host' ? third : second];
  const components = [...componentTableOf(incident.header.cluster.addons).values()];
  const found =
    role === 'master'
      ? replicasWhere(incident, (one) => matchesSubject(`master.${anyFor(second)}.${anyFor(third)}`, one.address))
      : components
          .filter((one) => one.on === on && one.token === token)
          .map((one) => ({ component: one.name, ...(role === 'node' && { node }) }));
  if (found.length === 0 || fourth !== '>') throw refusal(`a story cannot aim at ${address}`);
  return found;
}

function podTarget(incident: Incident, atMs: number, isMeant: (metadata: Pod['metadata']) => boolean): Target {
  const pod = findPod(incident, atMs, isMeant);
  if (pod === undefined) throw refusal('its pod is not in the trace');
  if (pod.spec.nodeName === undefined || pod.status?.phase === 'Succeeded') throw refusal('its pod was not running');
  const { namespace, name } = pod.metadata;
  return { pod: incident.objects.hasStore ? podChoiceOf(pod) : `${namespace}/pod/${name}` };
}

function refusal(what: string): FaultError {
  return new FaultError('', what, '');
}
