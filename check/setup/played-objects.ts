/**
 * The objects that a check applies. They keep all that decides about availability, and lose what only a real cluster
 * could serve: labels of nodes, storage drivers, commands of probes, and the values of Secrets.
 */

import { isPlainServer } from '../../actors/node/pod/container-worker/config/known-servers.ts';
import { listeningPorts } from '../../actors/node/pod/container-worker/config/listening-ports.ts';
import { findImage } from '../../actors/outside/registry/catalogue.ts';
import { controllerOf, hasProxyMark } from '../../actors/programs/ingress/known-controllers.ts';
import { startsServer } from '../../actors/programs/server-commands.ts';
import { withField } from '../../cluster/manifests/field-values.ts';
import { type Manifest, readLocated } from '../../cluster/manifests/manifests.ts';
import type { ContainerProgram } from '../../protocol/container-program.ts';
import { istioRoleOf } from '../../protocol/istio.ts';
import { zoneLabel } from '../../protocol/kubernetes/kinds/storage/csi-drivers.ts';
import { hostnameLabel } from '../../protocol/node-config.ts';
import type {
  Container,
  KubernetesObject,
  PersistentVolumeClaim,
  PodSpec,
  Probe,
  StatefulSet,
} from '../../protocol/objects.ts';
import { isShared, rivalsFor } from '../../story/application/play/disks.ts';
import { isTrivial } from '../../story/application/play/guesses.ts';
import { referenceTest } from '../../story/application/play/references.ts';
import { type DeployedWorkload, objectNameOf, targetPortsOf } from '../../story/application/play/workloads.ts';
import { findPin } from '../../story/application/remedies/choices.ts';

/** The kinds that are applied as they are, in this order. Autoscalers come only with more load. */
const plainKinds = [
  'Namespace',
  'PriorityClass',
  'ServiceAccount',
  'LimitRange',
  'ResourceQuota',
  'Service',
  'NetworkPolicy',
  'PodDisruptionBudget',
];

/** Returns the objects besides the workloads themselves. `entries` are the workloads that clients reach. */
export function supportingObjects(
  manifests: readonly Manifest[],
  workloads: readonly DeployedWorkload[],
  entries: readonly DeployedWorkload[],
): Manifest[] {
  const ofKind = (kind: string) => manifests.filter((manifest) => manifest.kind.kind === kind);
  const isReferredTo = referenceTest(workloads.map(({ pod }) => pod.spec));
  const used = (kind: string) => ofKind(kind).filter(({ object }) => isReferredTo(kind, object.metadata.name));
  const hooks = workloads.flatMap(({ pod }) => pod.spec.containers.map(hookCommandsOf)).join(' ');
  const claims = used('PersistentVolumeClaim');
  const hasClaims = claims.length > 0 || workloads.some((workload) => claimTemplatesOf(workload).length > 0);
  const isOfIstio = ({ kind, object }: Manifest) =>
    kind.group.endsWith('istio.io') ||
    (kind.kind === 'CustomResourceDefinition' && /istio\.io$/.test(object.metadata.name));
  return [
    ...plainKinds.flatMap(ofKind),
    ...[...used('ConfigMap'), ...used('Secret')].map((one) => ({ ...one, object: withoutValues(one.object, hooks) })),
    ...(hasClaims ? storageObjects.map((object) => besides(workloads[0] as DeployedWorkload, object)) : []),
    ...claims.map((one) => ({
      ...one,
      object: inTheCloud(one.object as PersistentVolumeClaim, rivalsFor(one, workloads).length > 0),
    })),
    ...manifests.filter(isOfIstio),
    ...(ofKind('NetworkPolicy').length > 0 ? entries.map((entry) => besides(entry, admittingVisitors(entry))) : []),
  ];
}

/** Returns the manifest of a new object, with the position of the workload that it is for. */
export function besides({ manifest }: DeployedWorkload, value: object): Manifest {
  const { position } = manifest;
  return readLocated([{ value, position, locate: () => position }]).manifests[0] as Manifest;
}

/** Returns the commands of a container's hooks, as one line. */
function hookCommandsOf({ lifecycle }: Container): string {
  return [lifecycle?.postStart, lifecycle?.preStop].flatMap((hook) => hook?.exec?.command ?? []).join(' ');
}

/** The stories of a check are files that people pass on. Only `hooks` read values: the scripts in ConfigMaps. */
export function withoutValues(object: KubernetesObject, hooks: string): KubernetesObject {
  const { apiVersion, kind, metadata, data, stringData, binaryData } = object as KubernetesObject &
    Record<string, object | undefined>;
  const keys = Object.keys({ ...data, ...stringData, ...binaryData });
  const { name, namespace } = metadata;
  const fileNames = hooks.split(/[^\w.-]+/);
  const blank = Object.fromEntries(
    keys.map((key) => [
      key,
      (kind === 'ConfigMap' && fileNames.includes(key) && (data as Record<string, string>)?.[key]) || '',
    ]),
  );
  return { apiVersion, kind, metadata: { name, ...(namespace && { namespace }) }, data: blank } as KubernetesObject;
}

const storageObjects = [
  ['disk', 'ebs.csi.aws.com'],
  ['shared', 'efs.csi.aws.com'],
].flatMap(([name, driver]) => [
  {
    apiVersion: 'storage.k8s.io/v1',
    kind: 'CSIDriver',
    metadata: { name: driver },
    spec: { attachRequired: name === 'disk' },
  },
  {
    apiVersion: 'storage.k8s.io/v1',
    kind: 'StorageClass',
    metadata: { name },
    provisioner: driver,
    // While a claim waits for its first pod, it draws all others to that node.
    volumeBindingMode: name === 'disk' ? 'WaitForFirstConsumer' : 'Immediate',
  },
]);

function inTheCloud<Claim extends Pick<PersistentVolumeClaim, 'spec'>>(claim: Claim, hasRivals = false): Claim {
  const { accessModes, resources } = claim.spec ?? {};
  const kept = withField(claim, ['metadata', 'annotations'], null);
  // Where pods compete for a disk, all else would depend on where they happen to land.
  const spec = { accessModes: hasRivals ? ['ReadWriteMany'] : accessModes, resources };
  return { ...kept, spec: { ...spec, storageClassName: hasRivals || isShared(claim) ? 'shared' : 'disk' } };
}

/** Returns the templates from which a StatefulSet makes claims. */
export function claimTemplatesOf({ manifest }: DeployedWorkload): readonly Pick<PersistentVolumeClaim, 'spec'>[] {
  return (manifest.object as StatefulSet).spec.volumeClaimTemplates ?? [];
}

/** Clients come through an ingress controller or a load balancer, whatever the team's policies say. */
function admittingVisitors({ manifest, pod }: DeployedWorkload): object {
  const { namespace, name } = objectNameOf(manifest);
  return {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'NetworkPolicy',
    metadata: { name: `visitors-of-${name}`, namespace },
    spec: { podSelector: { matchLabels: pod.metadata.labels ?? {} }, ingress: [{}] },
  };
}

/** Returns a workload's object, which has its program already, as the cluster of a check can run it. */
export function playedWorkload(workload: DeployedWorkload, object: KubernetesObject, zone: string): KubernetesObject {
  const { podPath, replicas, manifest } = workload;
  const templates = claimTemplatesOf(workload).map((claim) => inTheCloud(claim));
  let played = withField(object, podPath, playedPod(workload, zone));
  if (replicas !== undefined && manifest.kind.kind !== 'Pod')
    played = withField(played, ['spec', 'replicas'], replicas);
  return templates.length === 0 ? played : withField(played, ['spec', 'volumeClaimTemplates'], templates);
}

const keptVolumes = ['configMap', 'secret', 'projected', 'downwardAPI', 'emptyDir', 'persistentVolumeClaim'];

function playedPod(workload: DeployedWorkload, zone: string): PodSpec {
  const { nodeName, nodeSelector, runtimeClassName, schedulerName, readinessGates, resourceClaims, ...spec } =
    workload.pod.spec;
  const { nodeAffinity, ...affinity } = spec.affinity ?? {};
  const pin = findPin(workload);
  const { initContainers, volumes } = spec;
  return {
    ...spec,
    ...(spec.affinity && { affinity }),
    ...(pin && { nodeSelector: pin === hostnameLabel ? { [firstNodeLabel]: 'true' } : { [zoneLabel]: zone } }),
    containers: spec.containers.map((container) => playedContainer(workload, container)),
    ...(initContainers && { initContainers: initContainers.map((container) => playedContainer(workload, container)) }),
    ...(volumes && {
      volumes: volumes.map((volume) =>
        keptVolumes.some((kind) => kind in volume) ? volume : { name: volume.name, emptyDir: {} },
      ),
    }),
  };
}

/** The label of the one node that stands for all that pods are tied to. */
export const firstNodeLabel = 'troupe/first-node';

const probeNames = ['startupProbe', 'readinessProbe', 'livenessProbe'] as const;

function playedContainer(workload: DeployedWorkload, container: Container): Container {
  const port = container === workload.main ? servedPortOf(workload) : undefined;
  // Istio's own containers are known by their arguments.
  if (istioRoleOf(container) !== undefined) return container;
  const { env, command, args, ...kept } = container;
  // Variables and arguments can hold passwords, too. Only a hook could read one, as in `sleep $DELAY`.
  const hookWords = hookCommandsOf(container).split(/\W+/);
  const played: Container = { ...kept, ...(env && { env: env.filter(({ name }) => hookWords.includes(name)) }) };
  // The team has put such an image on its nodes.
  if (played.imagePullPolicy === 'Never') played.imagePullPolicy = 'IfNotPresent';
  if (plainProgramOf(container) !== undefined) played.image = 'troupe/plain-server';
  // A port that only a flag names is open, too.
  if (container !== workload.main && (command ?? args) !== undefined)
    played.ports = [...listeningPorts(workload.pod, container)];
  // Containers share their ports, so one that only repeats a port of the main container does not listen there.
  const isOwn = (port: number | undefined) => !workload.main.ports?.some((one) => one.containerPort === port);
  if (container !== workload.main && played.ports !== undefined)
    played.ports = played.ports.filter(({ containerPort }) => isOwn(containerPort));
  // Without its arguments and variables, a stock server would lack its settings and its password.
  const isConfigured = (command ?? args ?? env ?? container.envFrom) !== undefined;
  // An init container would start the server of its image.
  const isServer = isPlainServer(container.image ?? '') || startsServer(kept);
  if (container !== workload.main && isConfigured && isServer) played.args = ['configured'];
  for (const name of probeNames) {
    const probe = container[name];
    if (probe?.exec !== undefined) played[name] = withoutCommand(probe, port);
  }
  return played;
}

/**
 * Returns the program of an ingress controller without its routing; undefined for other containers. The built-in one
 * would exit, since a check applies neither its arguments nor its roles.
 */
export function plainProgramOf(container: Container): ContainerProgram | undefined {
  const { workload = {} } = findImage([], container.image ?? '');
  const { ingressController, ...plain } = workload;
  const known = ingressController && !istioRoleOf(container) && controllerOf(workload, container);
  return known && hasProxyMark(known, []) ? plain : undefined;
}

/** A command such as `pg_isready` is taken to succeed once the program listens. */
function withoutCommand(probe: Probe, port: number | undefined): Probe {
  const { exec, ...timing } = probe;
  return {
    ...timing,
    ...(port === undefined || isTrivial(probe) ? { exec: { command: ['true'] } } : { tcpSocket: { port } }),
  };
}

/** Returns the port on which a workload's main container gets its requests. */
export function servedPortOf(workload: DeployedWorkload): number | undefined {
  const declared = (workload.main.ports ?? []).map(({ containerPort }) => containerPort);
  const targets = targetPortsOf(workload);
  return targets.find((port) => declared.includes(port)) ?? declared[0] ?? targets[0];
}
