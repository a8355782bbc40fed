/** Turns the waves of a deployer into the steps of a story, and says why such a story has stopped. */

import type { Manifest } from '../../cluster/manifests/manifests.ts';
import type { Trial } from '../../lab/runs/trial/run-trial.ts';
import type { Step } from '../../lab/story/format/step.ts';
import { formatMs } from '../../lab/story/value-formats.ts';
import { deepEqual } from '../../protocol/deep-equal.ts';
import type { KubernetesObject } from '../../protocol/objects.ts';
import { settingsFor } from '../setup/deployer.ts';
import type { Harm } from './harm.ts';
import { dataKeysOf, idOf, isTask, mention, needsOf } from './release.ts';
import type { SimulatedRelease } from './simulated-release.ts';
import type { Wave } from './waves.ts';

/** The objects in a cluster, by `idOf`. */
export type LiveObjects = ReadonlyMap<string, KubernetesObject>;

/** A step that waits for an object, and what the cluster has by then. */
export interface DeployerWait {
  readonly subject: Manifest;
  /** Whether a later wave waits for it. A refusal, which is in the last wave, is then never reached. */
  readonly holdsUpWaves: boolean;
  readonly live: LiveObjects;
}

/** The steps of a deployment, and what the cluster has after them. */
export interface DeploymentSteps {
  readonly steps: readonly Step[];
  readonly waits: ReadonlyMap<Step | undefined, DeployerWait>;
  readonly live: LiveObjects;
}

/** Returns the steps that change something. */
export function stepsOfWaves(
  waves: readonly Wave[],
  to: SimulatedRelease,
  before: LiveObjects,
  recreated: ReadonlySet<string> = new Set(),
): DeploymentSteps {
  const { deployer } = to.release;
  const steps: Step[] = [];
  const waits = new Map<Step, DeployerWait>();
  const live = new Map(before);
  const touched = new Set<string>();
  const remove = (ids: readonly string[]) => {
    const existing = ids.filter((id) => live.delete(id));
    if (existing.length > 0) steps.push({ delete: existing });
  };
  const apply = (all: readonly KubernetesObject[]) => {
    const objects = all.filter((object) => !deepEqual(object, live.get(idOf({ object }))));
    for (const object of objects) {
      live.set(idOf({ object }), object);
      touched.add(idOf({ object }));
    }
    if (objects.length > 0) steps.push({ apply: objects });
  };
  apply(
    to.surroundings
      .filter((one) => one.object.kind !== 'PersistentVolumeClaim' || !live.has(idOf(one)))
      .map(({ object }) => object),
  );
  for (const [i, { applied = [], deleted = [], awaited = [] }] of waves.entries()) {
    const due = applied.filter((one) =>
      isTask(one) ? awaited.includes(one) : !(live.has(idOf(one)) && settingsFor(deployer, one.object).onlyCreates),
    );
    const objects = due.flatMap((one) => to.objectOf(one) ?? []).map((object) => ({ object }));
    remove(
      objects
        .filter((one) => isTask(one) || (recreated.has(idOf(one)) && one.object.kind !== 'PersistentVolumeClaim'))
        .map(idOf),
    );
    apply(objects.map(({ object }) => object));
    remove(deleted.map(idOf));
    for (const subject of awaited) {
      const object = to.objectOf(subject);
      const withinMs = to.patienceMs(subject);
      if (object === undefined || withinMs === undefined || !touched.has(idOf({ object }))) continue;
      const step = { after: '1s', when: { ready: idOf({ object }) }, within: formatMs(withinMs) };
      steps.push(step);
      waits.set(step, { subject, holdsUpWaves: i < waves.length - 1, live: new Map(live) });
    }
  }
  return { steps, waits, live };
}

/** Returns the index of the step at which a run gave up; NaN if it did not. */
export function stuckIndexOf({ reasons }: Trial): number {
  return Number(reasons[0]?.timedOut?.step) - 1;
}

/** Returns an object of the files that pods wait for, since the cluster lacks it or one of its keys. */
export function findMissing({ subject, live }: DeployerWait, to: SimulatedRelease) {
  return needsOf({ object: to.objectOf(subject) ?? subject.object }).flatMap((need) => {
    const object = live.get(idOf(need));
    const key = object && dataKeysOf(need).find((one) => !dataKeysOf({ object }).includes(one));
    return (object && !key) || need.object.metadata.name === 'kube-root-ca.crt' ? [] : { ...need, key };
  })[0];
}

/** Says why a deployment hangs. `what` is `This update` or `A first installation`. */
export function describeHang(what: string, wait: DeployerWait, to: SimulatedRelease, trial: Trial): Harm {
  const { subject, live } = wait;
  const { deployer, objects, hooks } = to.release;
  const missing = findMissing(wait, to);
  const hang = { subject, isLasting: true };
  if (missing !== undefined && to.missing.has(idOf(missing)))
    return {
      ...hang,
      headline: `${what} hangs: ${mention(subject)} needs ${mention(missing)}, which neither commit has.`,
      explanation: 'The old pods used a ConfigMap from these manifests. No new pod starts without this one.',
      advice: 'Correct its name, or add it. If something else creates it, accept the finding.',
    };
  if (missing !== undefined) {
    const isLater = objects.has(idOf(missing)) || (isTask(subject) && hooks.some((one) => idOf(one) === idOf(missing)));
    return {
      ...hang,
      headline: `${what} hangs: ${mention(subject)} needs ${missing.key ? `the key ${missing.key} of ` : ''}${mention(missing)}, which ${isLater ? 'comes after it' : 'is not there'}.`,
      explanation: isLater
        ? `${deployer.tool} waits for this ${subject.object.kind} before it applies that, so its pod never starts.`
        : `${deployer.tool} does not keep that object, so the new pods never start.`,
      advice: !isLater
        ? 'Keep it as an ordinary object for as long as pods refer to it.'
        : hooks.includes(subject)
          ? 'Give the hook its own copy, under another name, as a hook that runs earlier.'
          : 'Move that object to an earlier sync wave.',
    };
  }
  const pod = trial.pods?.find(({ owner, isReady }) => owner === idOf(subject) && !isReady);
  const quota = [...live.values()].find(
    ({ kind, metadata }) => kind === 'ResourceQuota' && metadata.namespace === subject.object.metadata.namespace,
  );
  const headline = `${what} hangs: ${mention(subject)} never gets its new pods${pod ? ' ready' : ''}.`;
  if (pod !== undefined)
    return {
      ...hang,
      headline,
      explanation: `A pod stays in ${pod.status}${pod.message ? `: ${pod.message.replace(/\.$/, '')}` : ''}.`,
      advice: 'If the old pods hold a disk, a port or a node that the new ones need, let them stop first.',
    };
  return {
    ...hang,
    headline,
    explanation: quota
      ? `The API server does not admit them beside the running pods; the namespace has the ResourceQuota ${quota.metadata.name}.`
      : 'The API server does not admit them.',
    advice: quota
      ? 'Leave room for them in the quota, or roll out with maxSurge: 0 and maxUnavailable: 1.'
      : 'Check the LimitRange and the pod security level; the story shows the refusal.',
  };
}
