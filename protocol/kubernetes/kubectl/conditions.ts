/** What `kubectl wait` and `kubectl rollout status` wait for. */

import { CommandError } from './kubectl-errors.ts';
import { findResults, parse, relaxedPath } from './printing/json-path.ts';
import type { JsonFields } from './requests.ts';

export type WaitCondition = (object: JsonFields) => boolean;

/** Reads `condition=Ready`, `condition=Ready=false` or `jsonpath='{.status.phase}'=Running`. @throws CommandError */
export function readCondition(text: string): WaitCondition {
  const [, kind, rest = ''] = /^(condition|jsonpath)=([\s\S]*)$/.exec(text) ?? [];
  if (kind === 'jsonpath') return pathCondition(rest);
  if (kind === undefined) throw new CommandError(`unrecognized condition: ${JSON.stringify(text)}`);
  const [name = '', status = 'true'] = rest.toLowerCase().split('=');
  return (object) => {
    const { generation } = object.metadata;
    const condition = object.status?.conditions?.find(({ type }: JsonFields) => type.toLowerCase() === name);
    const seen = condition?.observedGeneration ?? object.status?.observedGeneration ?? generation;
    return condition !== undefined && !(seen < generation) && condition.status.toLowerCase() === status;
  };
}

function pathCondition(text: string): WaitCondition {
  // A double `==` belongs to a filter.
  const parts = text.split(/(?<!=)=(?!=)/);
  if (parts.length > 2)
    throw new CommandError(
      "jsonpath wait format must be --for=jsonpath='{.status.readyReplicas}'=3 or --for=jsonpath='{.status.readyReplicas}'",
    );
  const [path = '', value] = parts;
  const template = parse(relaxedPath(path));
  const wanted = value?.replaceAll(/^['"]|['"]$/g, '');
  if (wanted === '')
    throw new CommandError(
      "jsonpath wait has to have a value after equal sign, like --for=jsonpath='{.status.readyReplicas}'=3",
    );
  return (object) => {
    const results = findResults(template, object);
    if ((results[0]?.length ?? 0) === 0) return false;
    if (results.length > 1) throw new CommandError('given jsonpath expression matches more than one list');
    if (results[0]!.length > 1) throw new CommandError('given jsonpath expression matches more than one value');
    const [found] = results[0]!;
    if (wanted === undefined) return true;
    if (typeof found === 'object' && found !== null)
      throw new CommandError('jsonpath leads to a nested object or list which is not supported');
    return String(found).trim() === wanted.trim();
  };
}

/** What is printed, and whether the rollout is over. */
type Progress = readonly [line: string, isDone: boolean];

/** The progress of a rollout, by kind. */
export const describeProgress: Partial<Record<string, (object: JsonFields, revision: number) => Progress>> = {
  Deployment: ofDeployment,
  DaemonSet: ofDaemonSet,
  StatefulSet: ofStatefulSet,
};

function ofDeployment({ metadata, spec, status = {} }: JsonFields, revision: number): Progress {
  const running = Number(metadata.annotations?.['deployment.kubernetes.io/revision'] ?? 0);
  if (revision > 0 && revision !== running)
    throw new CommandError(`desired revision (${revision}) is different from the running revision (${running})`);
  if (metadata.generation > (status.observedGeneration ?? 0))
    return ['Waiting for deployment spec update to be observed...', false];
  const { updatedReplicas = 0, replicas = 0, availableReplicas = 0 } = status;
  const progressing = status.conditions?.find(({ type }: JsonFields) => type === 'Progressing');
  if (progressing?.reason === 'ProgressDeadlineExceeded')
    throw new CommandError(`deployment "${metadata.name}" exceeded its progress deadline`);
  const waiting = `Waiting for deployment "${metadata.name}" rollout to finish:`;
  if (updatedReplicas < spec.replicas)
    return [`${waiting} ${updatedReplicas} out of ${spec.replicas} new replicas have been updated...`, false];
  if (replicas > updatedReplicas)
    return [`${waiting} ${replicas - updatedReplicas} old replicas are pending termination...`, false];
  if (availableReplicas < updatedReplicas)
    return [`${waiting} ${availableReplicas} of ${updatedReplicas} updated replicas are available...`, false];
  return [`deployment "${metadata.name}" successfully rolled out`, true];
}

function checkStrategy({ spec }: JsonFields): void {
  if (spec.updateStrategy?.type !== 'RollingUpdate')
    throw new CommandError('rollout status is only available for RollingUpdate strategy type');
}

function ofDaemonSet(object: JsonFields): Progress {
  checkStrategy(object);
  const { metadata, status = {} } = object;
  if (metadata.generation > (status.observedGeneration ?? 0))
    return ['Waiting for daemon set spec update to be observed...', false];
  const { updatedNumberScheduled = 0, desiredNumberScheduled = 0, numberAvailable = 0 } = status;
  const updated = updatedNumberScheduled;
  const wanted = desiredNumberScheduled;
  const waiting = `Waiting for daemon set "${metadata.name}" rollout to finish:`;
  if (updated < wanted) return [`${waiting} ${updated} out of ${wanted} new pods have been updated...`, false];
  if (numberAvailable < wanted)
    return [`${waiting} ${numberAvailable} of ${wanted} updated pods are available...`, false];
  return [`daemon set "${metadata.name}" successfully rolled out`, true];
}

function ofStatefulSet(object: JsonFields): Progress {
  checkStrategy(object);
  const { metadata, spec, status = {} } = object;
  if (!status.observedGeneration || metadata.generation > status.observedGeneration)
    return ['Waiting for statefulset spec update to be observed...', false];
  const { readyReplicas = 0, updatedReplicas = 0, currentReplicas = 0, updateRevision, currentRevision } = status;
  if (readyReplicas < spec.replicas) return [`Waiting for ${spec.replicas - readyReplicas} pods to be ready...`, false];
  if (spec.updateStrategy.rollingUpdate !== undefined) {
    const wanted = spec.replicas - (spec.updateStrategy.rollingUpdate.partition ?? 0);
    return updatedReplicas < wanted
      ? [
          `Waiting for partitioned roll out to finish: ${updatedReplicas} out of ${wanted} new pods have been updated...`,
          false,
        ]
      : [`partitioned roll out complete: ${updatedReplicas} new pods have been updated...`, true];
  }
  if (updateRevision !== currentRevision)
    return [
      `waiting for statefulset rolling update to complete ${updatedReplicas} pods at revision ${updateRevision}...`,
      false,
    ];
  return [`statefulset rolling update complete ${currentReplicas} pods at revision ${currentRevision}...`, true];
}
