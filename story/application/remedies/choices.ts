/** The signs that a team has chosen to run a workload as it does. No fix of a check undoes them. */

import type { Manifest } from '../../../cluster/manifests/manifests.ts';
import { zoneLabel } from '../../../protocol/kubernetes/kinds/storage/csi-drivers.ts';
import { hostnameLabel } from '../../../protocol/node-config.ts';
import { isSingleton, wordsOf } from '../learn/vocabulary.ts';
import { disksOf } from '../play/disks.ts';
import { autoscalerSpecOf, type DeployedWorkload, specOf } from '../play/workloads.ts';

/** The volumes of a cloud's disks that a pod names itself. */
const inlineDisks = ['awsElasticBlockStore', 'gcePersistentDisk', 'azureDisk', 'cinder', 'rbd', 'iscsi'];

/** Returns whether a workload mounts a disk that only one node can have. */
export function hasOwnDisk(workload: DeployedWorkload, manifests: readonly Manifest[]): boolean {
  const { volumes = [] } = workload.pod.spec;
  return disksOf(workload, manifests).length > 0 || volumes.some((one) => inlineDisks.some((kind) => kind in one));
}

/** Returns whether a second copy of a workload would surely lack the data of the first. */
export function keepsData(workload: DeployedWorkload, manifests: readonly Manifest[]): boolean {
  return workload.role === 'store' || workload.manifest.kind.kind === 'StatefulSet' || hasOwnDisk(workload, manifests);
}

/** Returns a folder of the node in which a workload may keep data. */
export function findHostFolder({ pod: { spec } }: DeployedWorkload): string | undefined {
  const written = spec.containers.flatMap(({ volumeMounts = [] }) => volumeMounts).filter(({ readOnly }) => !readOnly);
  return (spec.volumes ?? [])
    .filter(({ name }) => written.some((mount) => mount.name === name))
    .map(({ hostPath }) => hostPath?.path)
    .find((path) => path !== undefined && !/^\/(var\/)?(run|log|etc|proc|sys|dev|usr)\b/.test(path));
}

/** Returns why two pods of a workload may not be able to run at once, as the rest of a sentence. */
export function whyOnlyOne(workload: DeployedWorkload): string | undefined {
  const { object, main, localDatabase, autoscaler, replicas } = workload;
  const { type, rollingUpdate } = specOf(workload).strategy ?? {};
  const folder = findHostFolder(workload);
  const started = [...(main.command ?? []), ...(main.args ?? [])].filter((word) => !word.startsWith('-'));
  if (localDatabase !== undefined) return `it seems to keep a database in a file (${localDatabase})`;
  if (folder !== undefined) return `it writes to ${folder} on its node`;
  if (replicas !== 1) return undefined;
  if (type === 'Recreate') return 'its strategy is Recreate';
  if (/^0%?$/.test(String(rollingUpdate?.maxSurge))) return 'its strategy has maxSurge: 0';
  if (autoscaler !== undefined && autoscalerSpecOf(autoscaler).maxReplicas === 1) return 'its maxReplicas is 1';
  if (main.ports?.some(({ hostPort }) => hostPort)) return 'it takes a port of its node';
  if (isSingleton(wordsOf(object.name).slice(-2)) || isSingleton(wordsOf(started.join(' '))))
    return 'its name or command is that of a program that runs only once';
  return undefined;
}

/** Returns whether the manifests leave the number of pods to something else. */
export function isScaledElsewhere(workload: DeployedWorkload): boolean {
  const { autoscaler, scaledObject, manifest } = workload;
  const isLeftOut = autoscaler === undefined && specOf(workload).replicas === undefined;
  return scaledObject !== undefined || (isLeftOut && !['Pod', 'DaemonSet'].includes(manifest.kind.kind));
}

/** Returns the label by which a workload's pods are tied to one node or one zone. */
export function findPin({ pod }: DeployedWorkload): typeof hostnameLabel | typeof zoneLabel | undefined {
  const { nodeName, nodeSelector = {}, affinity } = pod.spec;
  const terms = affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms ?? [];
  const isTied = (label: string) =>
    label in nodeSelector ||
    (terms.length === 1 &&
      terms[0]?.matchExpressions?.some(
        ({ key, operator, values }) => key === label && operator === 'In' && values?.length === 1,
      ));
  return nodeName !== undefined || isTied(hostnameLabel) ? hostnameLabel : isTied(zoneLabel) ? zoneLabel : undefined;
}
