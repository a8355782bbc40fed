/** Pods and pod templates, in the words of `kubectl describe`. */

import type * as core from '../../../protocol/api-types/core-v1.ts';
import { qosClass } from '../../../protocol/kubernetes/kinds/core/pod/pod-resources.ts';
import { ageSince } from '../../../protocol/kubernetes/tables/age.ts';
import { selectorCell } from '../../../protocol/kubernetes/tables/labels.ts';
import type { ObjectMeta, Pod, PodTemplateSpec, Toleration } from '../../../protocol/objects.ts';
import type { ClusterReader } from './cluster-reader.ts';
import { containerLines, resourceLines, seccompLines } from './containers.ts';
import {
  annotationLines,
  labelLines,
  line,
  lineIf,
  lineOrNone,
  linesOf,
  markLines,
  rowLines,
  sortBy,
  timeText,
} from './lines.ts';
import { volumeLines } from './volumes.ts';

/** Describes a pod. */
export function describePod(pod: Pod, cluster: ClusterReader): string {
  const { metadata, spec, status = {} } = pod;
  return [
    line('Name', metadata.name),
    line('Namespace', metadata.namespace),
    lineIf('Priority', spec.priority),
    lineIf('Priority Class Name', spec.priorityClassName),
    lineIf('Runtime Class Name', spec.runtimeClassName),
    lineIf('Service Account', spec.serviceAccountName),
    lineOrNone('Node', spec.nodeName && `${spec.nodeName}/${status.hostIP ?? ''}`),
    status.startTime === undefined ? '' : line('Start Time', timeText(status.startTime)),
    markLines(metadata),
    phaseLines(pod, cluster.now()),
    lineIf('Reason', status.reason),
    lineIf('Message', status.message),
    seccompLines(spec.securityContext?.seccompProfile, 0),
    line('IP', status.podIP),
    addressLines(status.podIPs),
    controllerLine(metadata),
    lineIf('NominatedNodeName', status.nominatedNodeName),
    podResourceLines(spec),
    allContainerLines(pod),
    conditionLines('Readiness Gates', readinessGates(pod)),
    conditionLines('Conditions', status.conditions),
    volumeLines(spec.volumes),
    line('QoS Class', status.qosClass || qosClass(pod)),
    labelLines('Node-Selectors', spec.nodeSelector),
    tolerationLines(spec.tolerations),
    spreadLines(spec.topologySpreadConstraints),
  ].join('');
}

function phaseLines({ metadata, status = {} }: Pod, nowMs: number): string {
  const { deletionTimestamp, deletionGracePeriodSeconds } = metadata;
  const hasEnded = status.phase === 'Failed' || status.phase === 'Succeeded';
  if (deletionTimestamp === undefined || hasEnded) return line('Status', status.phase);
  return (
    line('Status', `Terminating (lasts ${ageSince(deletionTimestamp, nowMs)})`) +
    line('Termination Grace Period', `${deletionGracePeriodSeconds}s`)
  );
}

function addressLines(addresses: readonly core.PodIP[] = []): string {
  if (addresses.length === 0) return lineOrNone('IPs', '');
  return `IPs:\n${addresses.map(({ ip }) => line('IP', ip, 1)).join('')}`;
}

/** Writes which controller owns an object, if one does. */
export function controllerLine({ ownerReferences = [] }: ObjectMeta): string {
  const owner = ownerReferences.find(({ controller }) => controller);
  return owner === undefined ? '' : line('Controlled By', `${owner.kind}/${owner.name}`);
}

function podResourceLines({ resources }: core.PodSpec & { resources?: core.ResourceRequirements }): string {
  return resources === undefined ? '' : `Resources:\n${resourceLines(resources, 1)}`;
}

function allContainerLines(pod: Pod): string {
  const { initContainers = [], containers, ephemeralContainers = [] } = pod.spec;
  const { initContainerStatuses, containerStatuses, ephemeralContainerStatuses } = pod.status ?? {};
  const ephemeral = ephemeralContainers as core.Container[];
  return [
    initContainers.length === 0 ? '' : containerLines('Init Containers', initContainers, initContainerStatuses, pod),
    containerLines('Containers', containers, containerStatuses, pod),
    ephemeral.length === 0 ? '' : containerLines('Ephemeral Containers', ephemeral, ephemeralContainerStatuses, pod),
  ].join('');
}

function readinessGates({ spec, status }: Pod): { type: string; status: string }[] {
  return (spec.readinessGates ?? []).map(({ conditionType }) => ({
    type: conditionType,
    status: status?.conditions?.find(({ type }) => type === conditionType)?.status ?? '<none>',
  }));
}

function conditionLines(title: string, conditions: readonly { type: string; status: string }[] = []): string {
  if (conditions.length === 0) return '';
  const rows = conditions.map(({ type, status }) => [`${type} `, `${status} `]);
  return `${title}:\n${rowLines([['Type', 'Status'], ...rows])}`;
}

/** Describes the template of a controller's pods. */
export function templateLines({ metadata = {}, spec }: PodTemplateSpec): string {
  if (spec === undefined) return 'Pod Template:\n  <unset>';
  const { initContainers = [], topologySpreadConstraints } = spec;
  return [
    'Pod Template:\n',
    labelLines('Labels', metadata.labels, 1),
    Object.keys(metadata.annotations ?? {}).length === 0 ? '' : annotationLines('  Annotations', metadata.annotations),
    lineIf('Service Account', spec.serviceAccountName, 1),
    initContainers.length === 0 ? '' : containerLines('Init Containers', initContainers),
    containerLines('Containers', spec.containers),
    volumeLines(spec.volumes, true),
    spreadLines(topologySpreadConstraints, 1),
    lineIf('Priority Class Name', spec.priorityClassName, 1),
    labelLines('Node-Selectors', spec.nodeSelector, 1),
    tolerationLines(spec.tolerations, 1),
  ].join('');
}

function tolerationLines(tolerations: readonly Toleration[] = [], level = 0): string {
  const sorted = sortBy(tolerations, ({ key }) => key);
  return linesOf('Tolerations', sorted.map(tolerationText), level);
}

function tolerationText({ key = '', value, effect, operator, tolerationSeconds }: Toleration): string {
  const subject = `${key}${value ? `=${value}` : ''}${effect ? `:${effect}` : ''}`;
  const exists = operator === 'Exists' && !value ? `${subject === '' ? '' : ' '}op=Exists` : '';
  return `${subject}${exists}${tolerationSeconds === undefined ? '' : ` for ${tolerationSeconds}s`}`;
}

function spreadLines(constraints: readonly core.TopologySpreadConstraint[] = [], level = 0): string {
  if (constraints.length === 0) return '';
  const sorted = sortBy(constraints, ({ topologyKey }) => topologyKey);
  const texts = sorted.map(({ topologyKey, whenUnsatisfiable, maxSkew, labelSelector }) => {
    const selector = labelSelector === undefined ? '' : ` for selector ${selectorCell(labelSelector)}`;
    return `${topologyKey}:${whenUnsatisfiable} when max skew ${maxSkew} is exceeded${selector}`;
  });
  return linesOf('Topology Spread Constraints', texts, level);
}
