/** The workloads of an application together with their objects: pod templates, Services, budgets and autoscalers. */

import { fieldAt } from '../../../cluster/manifests/field-values.ts';
import type { Manifest } from '../../../cluster/manifests/manifests.ts';
import { matchesLabels, selectorFromLabelSelector } from '../../../protocol/kubernetes/selectors/label-selectors.ts';
import type {
  Container,
  Deployment,
  LabelSelector,
  Pod,
  PodDisruptionBudget,
  Service,
} from '../../../protocol/objects.ts';
import type { Application, AppWorkload, ManifestName } from '../application.ts';

/** A workload with what its manifests say. */
export interface DeployedWorkload extends AppWorkload {
  readonly manifest: Manifest;
  /** Its pod template, or the bare pod. */
  readonly pod: Pod;
  /** The path from the object to the spec of that pod. */
  readonly podPath: readonly string[];
  /** The container that serves and calls. */
  readonly main: Container;
  /** How many pods it has at quiet times; undefined for a DaemonSet. */
  readonly replicas: number | undefined;
  readonly services: readonly Manifest[];
  readonly budgets: readonly Manifest[];
  readonly autoscaler: Manifest | undefined;
}

/** The part of a HorizontalPodAutoscaler that all its versions have. */
export interface AutoscalerSpec {
  readonly scaleTargetRef?: { readonly name?: string };
  readonly minReplicas?: number;
  readonly maxReplicas?: number;
}

/** Returns the name of a manifest's object. */
export function objectNameOf({ object }: Pick<Manifest, 'object'>): ManifestName {
  return { kind: object.kind, namespace: object.metadata.namespace ?? 'default', name: object.metadata.name };
}

/** Returns a text that is the same for the names of one object. A Rollout is the Deployment that plays it. */
export function keyOfObject({ kind, namespace, name }: ManifestName): string {
  return `${kind === 'Rollout' ? 'Deployment' : kind} ${namespace}/${name}`;
}

/** Returns the workloads of an application that are among these manifests. */
export function findWorkloads(application: Application, manifests: readonly Manifest[]): DeployedWorkload[] {
  const byKey = new Map(manifests.map((manifest) => [keyOfObject(objectNameOf(manifest)), manifest]));
  const ofKind = (kind: string) => manifests.filter((manifest) => manifest.kind.kind === kind);
  const budgets = ofKind('PodDisruptionBudget');
  const autoscalers = ofKind('HorizontalPodAutoscaler');
  return application.workloads.flatMap((workload): DeployedWorkload[] => {
    const manifest = byKey.get(keyOfObject(workload.object));
    if (manifest === undefined) return [];
    const { kind, namespace, name } = objectNameOf(manifest);
    const { spec } = manifest.object as Deployment;
    const pod = (kind === 'Pod' ? manifest.object : { metadata: {}, ...spec.template }) as Pod;
    const main = pod.spec.containers.find((one) => one.name === workload.container) ?? pod.spec.containers[0];
    if (main === undefined) return [];
    const isBeside = (other: Manifest) => objectNameOf(other).namespace === namespace;
    const autoscaler = autoscalers.find((one) => isBeside(one) && autoscalerSpecOf(one).scaleTargetRef?.name === name);
    const { scaledObject } = workload;
    const least = autoscaler === undefined ? spec.replicas : autoscalerSpecOf(autoscaler).minReplicas;
    // With visitors, KEDA keeps at least one pod.
    const replicas = scaledObject === undefined ? least : Math.max(1, scaledObject.minReplicaCount);
    const isCovering = ({ object }: Manifest) =>
      matchesLabels(selectorFromLabelSelector((object as PodDisruptionBudget).spec?.selector), pod.metadata.labels);
    return [
      {
        ...workload,
        manifest,
        pod,
        podPath: kind === 'Pod' ? ['spec'] : ['spec', 'template', 'spec'],
        main,
        replicas: kind === 'DaemonSet' ? undefined : (replicas ?? 1),
        services: application.services
          .filter(({ workloads }) => workloads.includes(workload.name))
          .flatMap(({ object }) => byKey.get(keyOfObject(object)) ?? []),
        budgets: budgets.filter((budget) => isBeside(budget) && isCovering(budget)),
        autoscaler,
      },
    ];
  });
}

/** Returns the Jobs and CronJobs among some manifests. They are no part of an application, which serves requests. */
export function findJobs(manifests: readonly Manifest[]): DeployedWorkload[] {
  return manifests.flatMap((manifest): DeployedWorkload[] => {
    const object = objectNameOf(manifest);
    const templatePath = jobTemplatePaths[object.kind];
    const pod = templatePath && ({ metadata: {}, ...(fieldAt(manifest.object, templatePath) as object) } as Pod);
    const main = pod?.spec.containers[0];
    if (templatePath === undefined || pod === undefined || main === undefined) return [];
    const alone = { replicas: undefined, services: [], budgets: [], autoscaler: undefined };
    const podPath = [...templatePath, 'spec'];
    return [
      { name: object.name, object, container: main.name, role: 'worker', manifest, pod, podPath, main, ...alone },
    ];
  });
}

const jobTemplatePaths: Partial<Record<string, readonly string[]>> = {
  Job: ['spec', 'template'],
  CronJob: ['spec', 'jobTemplate', 'spec', 'template'],
};

/** Returns the selector by which a workload finds its pods; undefined for a bare pod. */
export function ownSelectorOf({ manifest }: DeployedWorkload): LabelSelector | undefined {
  const { selector } = (manifest.object as Deployment).spec;
  return selector && manifest.kind.kind === 'ReplicationController'
    ? ({ matchLabels: selector } as LabelSelector)
    : selector;
}

/** Returns the spec of a workload's object. */
export function specOf({ manifest }: DeployedWorkload): Deployment['spec'] {
  return (manifest.object as Deployment).spec;
}

/** Returns the spec of a HorizontalPodAutoscaler. */
export function autoscalerSpecOf({ object }: Manifest): AutoscalerSpec {
  return (object as { spec?: AutoscalerSpec }).spec ?? {};
}

/** Returns the port of a pod to which a port of a Service leads; undefined for a name that the pod does not have. */
export function targetPortOf(service: Service, port: number, pod: Pod): number | undefined {
  const targetPort = service.spec.ports?.find((one) => one.port === port)?.targetPort || port;
  if (typeof targetPort === 'number') return targetPort;
  return pod.spec.containers.flatMap(({ ports = [] }) => ports).find(({ name }) => name === targetPort)?.containerPort;
}

/** Returns the ports of a workload's pods to which its Services lead. */
export function targetPortsOf({ services, pod }: DeployedWorkload): number[] {
  const ports = services.flatMap(({ object }) => {
    const service = object as Service;
    return (service.spec.ports ?? []).flatMap(({ port }) => targetPortOf(service, port, pod) ?? []);
  });
  return [...new Set(ports)];
}

/** Returns the numbers in a container's variables and arguments. Any of them may be a port. */
export function numbersInSettings({ env = [], command = [], args = [] }: Container): number[] {
  const settings = [...env.map(({ value = '' }) => value), ...command, ...args];
  return settings.flatMap((setting) => String(setting).match(/\d+/g) ?? []).map(Number);
}

/** Returns the requests per second that each pod set of a workload gets at busy times; undefined if unknown. */
export function busyRateOf(
  { name }: Pick<DeployedWorkload, 'name'>,
  { entries, calls, services }: Application,
): number | undefined {
  const rates = services
    .filter(({ workloads }) => workloads.includes(name))
    .flatMap((service) =>
      [
        ...entries.filter((one) => one.service === service.name),
        ...calls.filter(({ to }) => to === service.name),
      ].flatMap(({ rate }) => (rate === undefined ? [] : [rate / service.workloads.length])),
    );
  return rates.length === 0 ? undefined : rates.reduce((sum, rate) => sum + rate);
}
