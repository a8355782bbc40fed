/** The signs that a team has chosen to run a workload as it does. A check asks about these, and no fix undoes them. */

import type { Manifest } from '../../cluster/manifests/manifests.ts';
import type { Deployment } from '../../protocol/objects.ts';
import { isSingleton, wordsOf } from '../../story/application/learn/vocabulary.ts';
import { autoscalerSpecOf, type DeployedWorkload } from '../../story/application/play/workloads.ts';
import { disksOf } from '../setup/disks.ts';

/** A question to the team, and what to do after each answer. */
export interface ChoiceQuestion {
  readonly asks: string;
  readonly question: string;
  readonly advice: string;
  /** Whether the answer only decides about the remedy. */
  readonly isLossCertain?: boolean;
}

const specOf = ({ manifest }: DeployedWorkload) => (manifest.object as Deployment).spec;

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

const restOfFix = 'with a readiness probe, a preStop hook and a disruption budget';

/** Returns the question about a workload that has one pod and keeps no data, if that may be on purpose. */
export function askAboutOnePod(workload: DeployedWorkload): ChoiceQuestion | undefined {
  const { name, scaledObject } = workload;
  const reason = whyOnlyOne(workload);
  if (reason !== undefined)
    return {
      isLossCertain: !isScaledElsewhere(workload),
      asks: 'two-pods',
      question: `Can two pods of ${name} run at once?`,
      advice: `They may not, since ${reason}. If they can, run two and roll them out, ${restOfFix}. If not, accept the finding.`,
    };
  if (scaledObject !== undefined)
    return {
      asks: 'least-pods',
      question: `Is ${name} meant to scale down to one pod?`,
      advice: `KEDA owns its replicas. If not, set minReplicaCount: 2 in the ScaledObject ${scaledObject.name}.`,
    };
  if (!isScaledElsewhere(workload)) return undefined;
  return {
    asks: 'scaler',
    question: `Does something else scale ${name}?`,
    advice: `Its manifest has no replicas. If something scales it, leave the field out, since each deploy would reset it, and let that keep two pods. If not, set replicas: 2, ${restOfFix}.`,
  };
}

/** Says how several pods can get at the same data. The locks of a database's files are unsafe on network file systems. */
export function adviceOnSharing(workloads: readonly DeployedWorkload[]): string {
  if (workloads.some(({ role }) => role === 'store'))
    return "use the database's own replication, with a disk for each pod.";
  const setting = workloads.find(({ localDatabase }) => localDatabase !== undefined)?.localDatabase;
  if (setting !== undefined) return `move its embedded database (${setting}) to a database server.`;
  return 'move the data to a database server or an object store. A ReadWriteMany volume is safe only for plain files, not for an embedded database.';
}

/** Returns the question about a rollout that stops all old pods first, if the team has chosen that. */
export function askAboutRecreate(
  workload: DeployedWorkload,
  manifests: readonly Manifest[],
): ChoiceQuestion | undefined {
  const { name } = workload;
  if (specOf(workload).strategy?.type !== 'Recreate') return undefined;
  if (hasOwnDisk(workload, manifests))
    return {
      isLossCertain: true,
      asks: 'gap',
      question: `Is that gap acceptable for ${name}?`,
      advice: `Keep Recreate: a rolling update would hang on its disk. To close the gap, ${adviceOnSharing([workload])}`,
    };
  const reason = workload.localDatabase && whyOnlyOne(workload);
  return {
    isLossCertain: true,
    asks: 'two-versions',
    question: `Can an old and a new pod of ${name} run at once?`,
    advice: `${reason ? `They may not, since ${reason}. ` : ''}If they can, use the strategy RollingUpdate. If not, accept the finding.`,
  };
}
