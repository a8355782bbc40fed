/** Makes pods that are as healthy as those of a dump, whatever their images, and as slow to become ready. */

import { type ContainerProgram, programAnnotation } from '../../protocol/container-program.ts';
import { withFields } from '../../protocol/copy-object.ts';
import { podRequests } from '../../protocol/kubernetes/kinds/core/pod/pod-resources.ts';
import { findKind, type ResourceKind } from '../../protocol/kubernetes/resources.ts';
import type { Container, Pod, PodSpec } from '../../protocol/objects.ts';
import { stripServerFields } from '../../story/import/strip-server-fields.ts';
import { doNotDisrupt, unreadyGate } from '../../story/play/actions/tolerant-drain.ts';
import { computeType } from './node-providers.ts';
import { probeDelayMsOf } from './workloads.ts';

/** How a pod behaves. `waiting` never starts its containers, as without its image, so it stays Pending on its node. */
export interface PodBehaviour {
  readonly health: 'ready' | 'unready' | 'waiting';
  /** The time until it is ready: 0 for a pod that is running already, undefined if it is not known. */
  readonly readyMs: number | undefined;
}

/** Makes the simulated pod for a real one. */
export type PodMaker = (pod: Pod, behaviour: PodBehaviour) => Pod;

/** The time until a pod is ready where no pod shows it, besides the delay of its probes. */
export const guessedStartMs = 10_000;
export const neverMs = 365 * 86_400_000;
const podKind = findKind('v1', 'Pod') as ResourceKind;

/** Returns a copy with other fields. Undefined removes one. */
export const edited = withFields as <T extends object>(object: T, change: Readonly<Record<string, unknown>>) => T;

/** Keeps a pod's containers, ports, probes and settings, for stories with traffic and any fault. `trouble` makes it fail. */
export function wholePod(real: Pod, { health, readyMs }: PodBehaviour, trouble: ContainerProgram = {}): Pod {
  const pod = stripServerFields(real, podKind, true) as Pod;
  const { volumes, containers, initContainers, securityContext } = pod.spec;
  const probeOf = (probe: Container['readinessProbe'], isAtOnce = readyMs === 0) =>
    probe &&
    edited(probe, {
      // Scripts are in files that the dump lacks, and support bundles redact addresses.
      exec: probe.exec && { command: ['true'] },
      httpGet: probe.httpGet && edited(probe.httpGet, { host: undefined }),
      tcpSocket: probe.tcpSocket && edited(probe.tcpSocket, { host: undefined }),
      ...(isAtOnce && { initialDelaySeconds: undefined }),
    });
  const containerOf = (one: Container) => {
    const seconds = Math.min(preStopSecondsOf(one), pod.spec.terminationGracePeriodSeconds ?? 30);
    return edited(one, {
      readinessProbe: probeOf(one.readinessProbe),
      startupProbe: probeOf(one.startupProbe),
      livenessProbe: probeOf(one.livenessProbe, false),
      lifecycle: seconds > 0 ? { preStop: { sleep: { seconds } } } : undefined,
      resources: one.resources && edited(one.resources, { claims: undefined }),
      volumeDevices: undefined,
    });
  };
  const spec = edited(pod.spec, {
    ...placementOf(pod.spec),
    ...Object.fromEntries(unknownToNodes.map((field) => [field, undefined])),
    containers: containers.map(containerOf),
    initContainers: initContainers?.map(containerOf),
    securityContext: securityContext && edited(securityContext, { sysctls: undefined }),
    volumes: volumes?.map((one) =>
      mountable.some((source) => source in one)
        ? one
        : { name: one.name, hostPath: { path: one.hostPath?.path ?? `/mnt/${one.name}` } },
    ),
  });
  const launchMs = Math.max(0, (readyMs ?? 0) - probeDelayMsOf(pod));
  return withHealth({ ...pod, spec }, { ...(launchMs > 0 && { launchMs }), ...trouble }, health);
}

const unknownToNodes = [
  'schedulerName',
  'runtimeClassName',
  'overhead',
  'os',
  'resourceClaims',
  'ephemeralContainers',
  'activeDeadlineSeconds',
];
const mountable = ['persistentVolumeClaim', 'emptyDir', 'configMap', 'secret', 'projected', 'downwardAPI'];

/** The image of all lean pods. */
export const leanImage = 'placeholder:1';

/** Keeps only what scheduling and eviction depend on, in one container without probes. It has nothing confidential. */
export const leanPod: PodMaker = (real, { health, readyMs = probeDelayMsOf(real) + guessedStartMs }) => {
  const { name, namespace, labels, annotations } = (stripServerFields(real, podKind, true) as Pod).metadata;
  const { containers, initContainers = [], restartPolicy, terminationGracePeriodSeconds, hostNetwork } = real.spec;
  const amounts = Object.entries(podRequests(real)).filter(([, amount]) => amount > 0);
  const requests = amounts.map(
    ([resource, amount]) => [resource, resource === 'cpu' ? `${amount}m` : String(amount)] as const,
  );
  const limits = requests.filter(([resource]) => /\/|^hugepages/.test(resource));
  const running = [...containers, ...initContainers.filter((one) => one.restartPolicy === 'Always')];
  const ports = running
    .flatMap(({ ports = [] }) => ports)
    .flatMap(({ containerPort, hostPort = hostNetwork ? containerPort : 0, protocol = 'TCP' }) =>
      hostPort ? [[`${hostPort}/${protocol}`, { containerPort: hostPort, hostPort, protocol }] as const] : [],
    );
  const volumes = real.spec.volumes?.filter((one) => one.persistentVolumeClaim) ?? [];
  const container = {
    name: 'main',
    image: leanImage,
    resources: {
      requests: Object.fromEntries(requests),
      ...(limits.length > 0 && { limits: Object.fromEntries(limits) }),
    },
    ...(ports.length > 0 && { ports: [...new Map(ports).values()] }),
    ...(volumes.length > 0 && { volumeMounts: volumes.map((one) => ({ name: one.name, mountPath: `/${one.name}` })) }),
  };
  const spec = edited({ containers: [container] } as PodSpec, {
    ...placementOf(real.spec),
    restartPolicy,
    terminationGracePeriodSeconds,
    automountServiceAccountToken: false,
    enableServiceLinks: false,
    volumes: volumes.length > 0 ? volumes : undefined,
  });
  const shutdownMs = 1000 * Math.max(0, ...containers.map(preStopSecondsOf));
  const program = {
    startupMs: 0,
    memoryBytes: 2 ** 20,
    ...(readyMs > 0 && { launchMs: readyMs }),
    ...(shutdownMs > 0 && { shutdownMs }),
  };
  const metadata = {
    name,
    namespace,
    labels,
    annotations: annotations?.[doNotDisrupt] === 'true' ? { [doNotDisrupt]: 'true' } : {},
  };
  return withHealth(
    { apiVersion: 'v1', kind: 'Pod', metadata, spec } as Pod,
    health === 'waiting' ? { launchMs: neverMs } : program,
    health,
  );
};

function withHealth(pod: Pod, program: ContainerProgram, health: PodBehaviour['health']): Pod {
  const text = JSON.stringify(program);
  return {
    ...pod,
    metadata: { ...pod.metadata, annotations: { [programAnnotation]: text, ...pod.metadata.annotations } },
    spec: edited(pod.spec, { readinessGates: health === 'ready' ? undefined : [{ conditionType: unreadyGate }] }),
  };
}

/** Returns the fields that say where a pod may run. */
function placementOf(spec: PodSpec) {
  const {
    nodeName,
    nodeSelector,
    affinity,
    topologySpreadConstraints,
    tolerations,
    priorityClassName,
    schedulingGates,
  } = spec;
  const rules: Pick<PodSpec, 'affinity' | 'topologySpreadConstraints'> = JSON.parse(
    JSON.stringify({ affinity, topologySpreadConstraints }),
    unmerged,
  );
  return {
    nodeName,
    nodeSelector,
    tolerations,
    priorityClassName,
    schedulingGates,
    ...rules,
    ...fargatePlacementOf(spec),
  };
}

/** Fargate's scheduler gives each pod a node of its own. Here the pod selects those nodes, and their pool grows. */
function fargatePlacementOf({ schedulerName, tolerations = [] }: PodSpec) {
  if (schedulerName !== 'fargate-scheduler') return undefined;
  return {
    nodeSelector: { [computeType]: 'fargate' },
    tolerations: [...tolerations, { key: computeType, operator: 'Exists' }],
  };
}

/** The API server merges `matchLabelKeys` into the selector of a new pod, and refuses a pod that has both. */
function unmerged(
  _: string,
  term: {
    matchLabelKeys?: string[];
    mismatchLabelKeys?: string[];
    labelSelector?: { matchExpressions?: { key: string }[] };
  } | null,
) {
  const keys = [...(term?.matchLabelKeys ?? []), ...(term?.mismatchLabelKeys ?? [])];
  const selector = term?.labelSelector;
  if (selector?.matchExpressions)
    selector.matchExpressions = selector.matchExpressions.filter(({ key }) => !keys.includes(key));
  return term;
}

function preStopSecondsOf({ lifecycle }: Container): number {
  const { sleep, exec } = lifecycle?.preStop ?? {};
  return sleep?.seconds ?? Number(/\bsleep (\d+)/.exec(exec?.command?.join(' ') ?? '')?.[1] ?? 0);
}
