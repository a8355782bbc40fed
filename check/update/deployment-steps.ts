/** Turns the waves of a deployer into the steps of a story, and says why such a story has stopped. */

import type { Manifest } from '../../cluster/manifests/manifests.ts';
import type { Trial } from '../../lab/runs/trial/run-trial.ts';
import { deepEqual } from '../../protocol/deep-equal.ts';
import type { KubernetesObject } from '../../protocol/objects.ts';
import type { Step } from '../../story/format/step.ts';
import { formatMs } from '../../story/value-formats.ts';
import { settingsFor } from '../setup/deployer.ts';
import type { Harm } from './harm.ts';
import { dataKeysOf, type Holder, idOf, isTask, mention, needsOf } from './release.ts';
import { standInFor } from './secret-providers.ts';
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
  const plan = new StepPlan(to, before);
  plan.apply(to.surroundings.filter((one) => !isClaim(one) || !before.has(idOf(one))));
  for (const [i, { applied = [], deleted = [], awaited = [] }] of waves.entries()) {
    const due = applied.filter((one) => (isTask(one) ? awaited.includes(one) : !plan.leavesAlone(one)));
    const objects = due.flatMap((one) => to.objectOf(one) ?? []).map((object) => ({ object }));
    plan.remove(objects.filter((one) => isTask(one) || (recreated.has(idOf(one)) && !isClaim(one))));
    plan.apply(objects);
    plan.remove(deleted.map(standInFor));
    for (const subject of awaited) plan.waitFor(subject, i < waves.length - 1);
  }
  return plan;
}

const isClaim = ({ object }: Holder) => object.kind === 'PersistentVolumeClaim';

/** Collects steps, and leaves out those that would change nothing. */
class StepPlan implements DeploymentSteps {
  readonly steps: Step[] = [];
  readonly waits = new Map<Step, DeployerWait>();
  readonly live: Map<string, KubernetesObject>;
  readonly #to: SimulatedRelease;
  readonly #touched = new Set<string>();

  constructor(to: SimulatedRelease, before: LiveObjects) {
    this.#to = to;
    this.live = new Map(before);
  }

  leavesAlone(one: Holder): boolean {
    return this.live.has(idOf(one)) && settingsFor(this.#to.release.deployer, one.object).onlyCreates === true;
  }

  apply(all: readonly Holder[]): void {
    const changed = all.filter((one) => !deepEqual(one.object, this.live.get(idOf(one))));
    for (const one of changed) {
      this.live.set(idOf(one), one.object);
      this.#touched.add(idOf(one));
    }
    if (changed.length > 0) this.steps.push({ apply: changed.map(({ object }) => object) });
  }

  remove(all: readonly Holder[]): void {
    const existing = all.map(idOf).filter((id) => this.live.delete(id));
    if (existing.length > 0) this.steps.push({ delete: existing });
  }

  waitFor(subject: Manifest, holdsUpWaves: boolean): void {
    const object = this.#to.objectOf(subject);
    const withinMs = this.#to.patienceMs(subject);
    if (object === undefined || withinMs === undefined || !this.#touched.has(idOf({ object }))) return;
    const step = { after: '1s', when: { ready: idOf({ object }) }, within: formatMs(withinMs) };
    this.steps.push(step);
    this.waits.set(step, { subject, holdsUpWaves, live: new Map(this.live) });
  }
}

/** Returns the index of the step at which a run gave up; NaN if it did not. */
export function stuckIndexOf({ reasons }: Trial): number {
  return Number(reasons[0]?.timedOut?.step) - 1;
}

interface MissingObject extends Holder {
  /** Set if the object exists, but lacks this key. */
  readonly key?: string;
}

interface HangCause {
  /** What the headline says about the object that hangs. */
  readonly symptom: string;
  readonly explanation: string;
  readonly advice: string;
}

/** Returns an object of the files that pods wait for, since the cluster lacks it or one of its keys. */
export function findMissing({ subject, live }: DeployerWait, to: SimulatedRelease): MissingObject | undefined {
  const simulated = needsOf({ object: to.objectOf(subject) ?? subject.object }).map(standInFor);
  for (const need of simulated) {
    if (need.object.metadata.name === 'kube-root-ca.crt') continue;
    const object = live.get(idOf(need));
    if (object === undefined) return needsOf(subject).find((one) => idOf(standInFor(one)) === idOf(need)) ?? need;
    const key = dataKeysOf(need).find((one) => !dataKeysOf({ object }).includes(one));
    if (key !== undefined) return { ...need, key };
  }
  return undefined;
}

/** Says why a deployment hangs. `what` is `This update` or `A first installation`. */
export function describeHang(what: string, wait: DeployerWait, to: SimulatedRelease, trial: Trial): Harm {
  const { subject } = wait;
  const missing = findMissing(wait, to);
  const { symptom, explanation, advice } = missing ? explainMissing(subject, missing, to) : explainPods(wait, trial);
  return { subject, isLasting: true, headline: `${what} hangs: ${mention(subject)} ${symptom}.`, explanation, advice };
}

function explainMissing(subject: Manifest, missing: MissingObject, to: SimulatedRelease): HangCause {
  const { deployer, objects, hooks } = to.release;
  const id = idOf(missing);
  if (to.missing.has(id))
    return {
      symptom: `needs ${mention(missing)}, which neither commit has`,
      explanation: 'The old pods used a ConfigMap from these manifests. No new pod starts without this one.',
      advice: 'Correct its name, or add it. If something else creates it, accept the finding.',
    };
  const needed = missing.key ? `the key ${missing.key} of ${mention(missing)}` : mention(missing);
  const isLater = objects.has(id) || (isTask(subject) && hooks.some((one) => idOf(one) === id));
  if (!isLater)
    return {
      symptom: `needs ${needed}, which is not there`,
      explanation: `${deployer.tool} does not keep that object, so the new pods never start.`,
      advice: 'Keep it as an ordinary object for as long as pods refer to it.',
    };
  return {
    symptom: `needs ${needed}, which comes after it`,
    explanation: `${deployer.tool} waits for this ${subject.object.kind} before it applies that, so its pod never starts.`,
    advice: hooks.includes(subject)
      ? 'Give the hook its own copy, under another name, as a hook that runs earlier.'
      : 'Move that object to an earlier sync wave.',
  };
}

function explainPods({ subject, live }: DeployerWait, trial: Trial): HangCause {
  const pod = trial.pods?.find(({ owner, isReady }) => owner === idOf(subject) && !isReady);
  if (pod !== undefined) {
    const reason = pod.message ? `: ${pod.message.replace(/\.$/, '')}` : '';
    return {
      symptom: 'never gets its new pods ready',
      explanation: `A pod stays in ${pod.status}${reason}.`,
      advice: 'If the old pods hold a disk, a port or a node that the new ones need, let them stop first.',
    };
  }
  const quota = [...live.values()].find(
    ({ kind, metadata }) => kind === 'ResourceQuota' && metadata.namespace === subject.object.metadata.namespace,
  );
  if (quota !== undefined)
    return {
      symptom: 'never gets its new pods',
      explanation: `The API server does not admit them beside the running pods; the namespace has the ResourceQuota ${quota.metadata.name}.`,
      advice: 'Leave room for them in the quota, or roll out with maxSurge: 0 and maxUnavailable: 1.',
    };
  return {
    symptom: 'never gets its new pods',
    explanation: 'The API server does not admit them.',
    advice: 'Check the LimitRange and the pod security level; the story shows the refusal.',
  };
}
