/** The questions that a check asks where a team may have chosen to run a workload as it does. */

import type { Manifest } from '../../cluster/manifests/manifests.ts';
import { type DeployedWorkload, specOf } from '../../story/application/play/workloads.ts';
import { hasOwnDisk, isScaledElsewhere, whyOnlyOne } from '../../story/application/remedies/choices.ts';

/** A question to the team, and what to do after each answer. */
export interface ChoiceQuestion {
  readonly asks: string;
  readonly question: string;
  readonly advice: string;
  /** Whether the answer only decides about the remedy. */
  readonly isLossCertain?: boolean;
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
