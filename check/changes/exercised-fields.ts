/**
 * Whether a played object acted in the runs, and which of its fields they put to the test. A run also carries fields
 * for which any value works, since it has stand-ins for programs, nodes and disks: an image, a request, a probe's path.
 */

import { valueAt } from '../../cluster/manifests/field-path.ts';
import { type FieldPath, fieldAt } from '../../cluster/manifests/field-values.ts';
import { zoneLabel } from '../../protocol/kubernetes/kinds/storage/csi-drivers.ts';
import { fieldsOf, textsOf } from '../../protocol/kubernetes/tables/fields.ts';
import { hostnameLabel } from '../../protocol/node-config.ts';
import type { KubernetesObject, NetworkPolicy, Service } from '../../protocol/objects.ts';
import type { Flow } from '../../story/application/play/flows.ts';
import { type DeployedWorkload, ownSelectorOf, targetPortOf } from '../../story/application/play/workloads.ts';
import { isDescriptive, schemaPathOf } from './changed-fields.ts';
import type { PlayedSide } from './played-side.ts';

/** Returns whether the result of a run can depend on a field. `keyed` is the played object with keyed lists. */
export type FieldTest = (path: FieldPath, keyed: unknown) => boolean;

/** Returns the test for the fields of a played object; undefined if the object has acted in no run. */
export function exercisedFieldsOf(object: KubernetesObject, side: PlayedSide): FieldTest | undefined {
  switch (object.kind) {
    case 'Service':
      return ofService(object, side);
    case 'NetworkPolicy':
      return ofPolicy(object as NetworkPolicy, side);
    case 'PodDisruptionBudget':
      if (side.selectedBy(object, valueAt(object, 'spec.selector')).length === 0) return undefined;
      return side.hasRun('drain') ? matching(/^spec\.(selector|minAvailable|maxUnavailable)\b/) : undefined;
    case 'HorizontalPodAutoscaler':
    case 'ScaledObject':
      return ofAutoscaler(object, side);
    case 'ResourceQuota':
    case 'LimitRange':
      return side.selectedBy(object, {}).length > 0 ? matching(limitsOfPods) : undefined;
    case 'Namespace':
      if (!side.workloads.some((one) => one.object.namespace === object.metadata.name)) return undefined;
      return matching(/^metadata\.labels\.pod-security\.kubernetes\.io\/enforce$/);
    default: {
      const workload = side.workloadOf(object);
      return workload && ofWorkload(workload, side);
    }
  }
}

const matching = (fields: RegExp) => (path: FieldPath) => fields.test(schemaPathOf(path));

const limitsOfPods = /^spec\.(hard\.(requests\.|limits\.|count\/)?|limits\.(min\.|max\.)?)(pods|cpu|memory|type)$/;

const portOf = ({ call, entry }: Flow) => (call ?? entry).port;

/** Returns the numbers and names of the ports at which a workload's pods got requests. */
function requestedPortsOf({ services, pod }: DeployedWorkload, side: PlayedSide): unknown[] {
  const numbers = services.flatMap(({ object }) =>
    side.flowsTo(object).flatMap((flow) => targetPortOf(object as Service, portOf(flow), pod) ?? []),
  );
  const declared = pod.spec.containers.flatMap(({ ports = [] }) => ports);
  return [
    ...numbers,
    ...declared.flatMap(({ name, containerPort }) => (numbers.includes(containerPort) && name) || []),
  ];
}

function ofWorkload(workload: DeployedWorkload, side: PlayedSide): FieldTest {
  const ports = requestedPortsOf(workload, side);
  const selected = [
    ownSelectorOf(workload)?.matchLabels,
    ...workload.services.map(({ object }) => valueAt(object, 'spec.selector')),
    ...workload.budgets.map(({ object }) => valueAt(object, 'spec.selector.matchLabels')),
  ].flatMap((labels) => Object.keys(fieldsOf(labels)));
  return (path, keyed) => {
    const field = schemaPathOf(path).replace(/^spec\.template\./, '');
    if (/^spec\.(replicas|selector|podManagementPolicy)\b/.test(field)) return true;
    if (/^spec\.(affinity|topologySpreadConstraints)\b/.test(field))
      return path.some((_, i) => placesPods(fieldAt(keyed, path.slice(0, i)), workload, side));
    if (/^spec\.(strategy|updateStrategy|minReadySeconds)\b/.test(field)) return side.hasRun('rollout', workload);
    if (path[1] === 'template' && path[2] === 'metadata')
      return isDescriptive(path) || (path[3] === 'labels' && selected.includes(String(path[4])));
    if (/^spec\.(containers|initContainers)\.name$/.test(field)) return true;
    // How a pod starts and stops shows only in the requests to it.
    if (ports.length === 0) return false;
    if (field === 'spec.terminationGracePeriodSeconds') return true;
    const start = workload.podPath.length + 2;
    const container = fieldAt(keyed, path.slice(0, start));
    return field.startsWith('spec.containers.') && affectsRequests(container, path.slice(start), ports);
  };
}

/** Returns a selector with plain lists again. */
function selectorOf(keyed: unknown): object | undefined {
  if (keyed === undefined) return undefined;
  const { matchLabels, matchExpressions } = fieldsOf(keyed);
  return { matchLabels, matchExpressions: Object.values(fieldsOf(matchExpressions)) };
}

/** Returns whether a value is an affinity term or a spread constraint about pods and node labels that the runs had. */
function placesPods(value: unknown, { manifest }: DeployedWorkload, side: PlayedSide): boolean {
  const { topologyKey, labelSelector } = fieldsOf(fieldsOf(value).podAffinityTerm ?? value);
  const hasLabel = topologyKey === hostnameLabel || topologyKey === zoneLabel;
  return hasLabel && side.selectedBy(manifest.object, selectorOf(labelSelector)).length > 0;
}

/** A stand-in answers each probe at once, and starts as fast as its liveness and startup probes demand. */
function affectsRequests(container: unknown, path: FieldPath, ports: readonly unknown[]): boolean {
  const field = schemaPathOf(path);
  const value = fieldAt(container, path);
  if (/^ports\.(containerPort|protocol)$/.test(field))
    return ports.includes(fieldAt(container, [...path.slice(0, 2), 'containerPort']));
  if (/^readinessProbe\.\w+\.port$/.test(field)) return ports.includes(value);
  if (field === 'lifecycle.preStop.exec.command')
    return /^((\/bin\/)?(ba)?sh -c )?(\/bin\/)?sleep \d+$/.test(textsOf(value).join(' '));
  return /^(lifecycle\.preStop\.sleep|readinessProbe\.(initialDelaySeconds|periodSeconds|successThreshold))/.test(
    field,
  );
}

/** Clients go to the name of a Service, so no run depends on how it is exposed. */
function ofService(service: KubernetesObject, side: PlayedSide): FieldTest | undefined {
  const ports: unknown[] = side.flowsTo(service).map(portOf);
  if (ports.length === 0) return undefined;
  return (path, keyed) => {
    const field = schemaPathOf(path);
    if (/^spec\.ports\.(port|targetPort|protocol)$/.test(field))
      return ports.includes(fieldAt(keyed, [...path.slice(0, 3), 'port']));
    if (/^spec\.(type|clusterIP)$/.test(field)) return /^(ClusterIP|None)$/.test(String(fieldAt(keyed, path)));
    return /^spec\.(selector|publishNotReadyAddresses)\b/.test(field);
  };
}

/** A policy acts on the calls between played pods. The runs admit all requests to the pods at which clients enter. */
function ofPolicy(policy: NetworkPolicy, side: PlayedSide): FieldTest | undefined {
  const { podSelector = {}, egress = [], policyTypes } = policy.spec ?? {};
  const types = policyTypes ?? (egress.length > 0 ? ['Ingress', 'Egress'] : ['Ingress']);
  const namesOf = (selector: unknown) => new Set(side.selectedBy(policy, selector).map(({ name }) => name));
  const own = namesOf(podSelector);
  const entries = new Set(side.flows.flatMap(({ parent, workloads }) => (parent ? [] : workloads)));
  const calls = side.flows.flatMap(({ call, workloads }) =>
    call ? workloads.map((to) => ({ from: call.from, to })) : [],
  );
  const inbound = types.includes('Ingress') ? calls.filter(({ to }) => own.has(to) && !entries.has(to)) : [];
  const outbound = types.includes('Egress') ? calls.filter(({ from }) => own.has(from)) : [];
  if (inbound.length + outbound.length === 0) return undefined;
  return (path, keyed) => {
    const [, field, , part] = path;
    if (field === 'podSelector') return true;
    if (field === 'policyTypes') return types.every((type) => (type === 'Egress' ? outbound : inbound).length > 0);
    if (field !== 'ingress' && field !== 'egress') return false;
    const end = field === 'ingress' ? 'from' : 'to';
    const governed = field === 'ingress' ? inbound : outbound;
    const callsOf = (peer: unknown) => {
      const names = namesOf(valueAt(peer, 'namespaceSelector') ? undefined : selectorOf(valueAt(peer, 'podSelector')));
      return governed.filter((call) => names.has(call[end]));
    };
    const item = fieldAt(keyed, path.slice(0, 5));
    if (part !== 'ports') return callsOf(item).length > 0;
    const peers = Object.values(fieldsOf(fieldAt(keyed, [...path.slice(0, 3), end])));
    const callees = new Set((peers.length === 0 ? governed : peers.flatMap(callsOf)).map(({ to }) => to));
    return side.workloads.some(
      (one) => callees.has(one.name) && requestedPortsOf(one, side).includes(valueAt(item, 'port')),
    );
  };
}

/** Only the runs with more load apply a HorizontalPodAutoscaler. */
function ofAutoscaler(autoscaler: KubernetesObject, side: PlayedSide): FieldTest | undefined {
  const workload = side.scaledBy(autoscaler);
  if (workload === undefined) return undefined;
  const isApplied = autoscaler === workload.autoscaler?.object && side.hasRun('load', workload);
  return (path, keyed) => {
    const field = schemaPathOf(path);
    if (/^spec\.minReplica(s|Count)$/.test(field)) return fieldAt(keyed, path) === workload.replicas;
    if (path[1] === 'metrics') return isApplied && fieldAt(keyed, [...path.slice(0, 3), 'resource', 'name']) === 'cpu';
    if (/^spec\.(maxReplicas|behavior\.scaleUp)\b/.test(field)) return isApplied;
    return field === 'spec.scaleTargetRef.name';
  };
}
