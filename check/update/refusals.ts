/** Asks an API server that has the objects of one commit what it refuses of those of another. */

import { dryRunEach, dryRunManifests } from '../../cluster/manifests/dry-run.ts';
import { restAfterKey, stepsOf, valueAt } from '../../cluster/manifests/field-path.ts';
import { type FieldPath, fieldAt, withField } from '../../cluster/manifests/field-values.ts';
import { hookEventsOf, ownerAnnotation } from '../../cluster/manifests/helm-release.ts';
import type { Manifest, ManifestProblem } from '../../cluster/manifests/manifests.ts';
import { deepEqual } from '../../protocol/deep-equal.ts';
import { amountsOf } from '../../protocol/kubernetes/kinds/core/pod/pod-resources.ts';
import type { KubernetesObject, PersistentVolumeClaim } from '../../protocol/objects.ts';
import { listWords } from '../../protocol/text/lists.ts';
import type { SourceManifest } from '../../story/application/learn/sources.ts';
import { type Deployer, settingsFor } from '../setup/deployer.ts';
import { identityOf } from '../sources/dump.ts';
import { changedPaths, formatPath } from './changed-paths.ts';
import type { Harm } from './harm.ts';
import { idOf, isTask, mention, type Release } from './release.ts';
import { isProvider } from './secret-providers.ts';
import { isTransient } from './waves.ts';

/** What stops a deployment, and the objects that the deployer deletes and creates instead. */
export interface Refusals {
  readonly harms: readonly Harm[];
  /** The refusals of Jobs that the cluster may not have under that name by then. The update goes on without them. */
  readonly questions: readonly Harm[];
  readonly recreated: ReadonlySet<string>;
}

/** A Job that is deleted this soon after its end is gone before the next deployment. */
const shortTtlSeconds = 3600;

/** Returns the refusals of an update. The Namespaces and classes among `all` exist beforehand. */
export function findRefusals(from: Release, to: Release, all: readonly Manifest[]): Refusals {
  const deployer = wasAppliedByClient(from) ? { ...to.deployer, isServerSide: false } : to.deployer;
  const changed = [...to.objects.values()].filter(
    (one) =>
      !deepEqual(one.object, from.objects.get(idOf(one))?.object) &&
      !settingsFor(deployer, one.object).onlyCreates &&
      // A Rollout is only simulated as a Deployment.
      (one as SourceManifest).written === undefined,
  );
  const apply = (some: readonly Manifest[]) => dryRun(some, existingBefore(some, from, all), deployer);
  const problems = apply(changed.filter((one) => !isProvider(one)));
  const harms: Harm[] = [];
  const questions: Harm[] = [];
  const recreated = new Set<string>();
  for (const subject of changed) {
    const problem = problems.get(subject);
    const before = from.objects.get(idOf(subject));
    if (problem === undefined) harms.push(...findForeign(subject, from, to));
    else if (before === undefined) harms.push(describeRefusal(subject, problem, []));
    else if (settingsFor(deployer, subject.object).recreates) recreated.add(idOf(subject));
    else {
      const fields = refusedFields(before, subject, problem, (one) => apply([one]).get(one) !== undefined);
      const harm = describeRefusal(subject, problem, fields);
      const question = caveatAbout(before, from);
      if (question === undefined) harms.push(harm);
      else questions.push({ ...harm, question });
    }
  }
  return { harms, questions, recreated };
}

/** Helm upgrades a release in the way that it installed it. One that the server would refuse was installed by Helm 3. */
function wasAppliedByClient({ deployer, objects }: Release): boolean {
  if (deployer.tool !== 'Helm' || !deployer.isServerSide) return false;
  return dryRunManifests([...objects.values()], deployer).some(({ what }) =>
    what.includes('duplicate entries for key'),
  );
}

/** Returns the user's changes that a problem is about. The API server may name no more than `spec`. */
function refusedFields(
  before: Manifest,
  after: Manifest,
  { field }: ManifestProblem,
  isRefused: (version: Manifest) => boolean,
): string[] {
  const depth = stepsOf(field).length;
  const inside = changedPaths(before.object, after.object).filter(
    (path) => restAfterKey(formatPath(path), field) !== undefined,
  );
  const parts = [...Map.groupBy(inside, (path) => path[depth]).values()];
  const isRefusedAlone = ([path = []]: readonly FieldPath[]) => {
    const part = path.slice(0, depth + 1);
    return isRefused({ ...after, object: withField(before.object, part, fieldAt(after.object, part) ?? null) });
  };
  return (parts.length > 1 ? parts.filter(isRefusedAlone) : parts).flat().map(formatPath);
}

/** Returns the question whether the cluster has a Job under its name; undefined if it surely has. */
function caveatAbout({ object }: Manifest, { varyingNames }: Release): string | undefined {
  const { part } = varyingNames.get(identityOf(object)) ?? {};
  if (part !== undefined) return `Does ${part} give the Job another name each time you deploy?`;
  const ttlSeconds = ttlSecondsOf(object);
  if (ttlSeconds === undefined) return undefined;
  return `Did its last run end over ${ttlSeconds} seconds ago, so that Kubernetes has deleted it?`;
}

function ttlSecondsOf(object: KubernetesObject): number | undefined {
  const seconds = object.kind === 'Job' ? valueAt(object, 'spec.ttlSecondsAfterFinished') : undefined;
  return typeof seconds === 'number' ? seconds : undefined;
}

/** Returns the first problem of each changed object. */
function dryRun(changed: readonly Manifest[], existing: readonly Manifest[], deployer: Deployer) {
  const problems = changed.length === 0 ? [] : dryRunEach([...existing, ...changed], deployer).slice(existing.length);
  return new Map(changed.map((one, i) => [one, problems[i]?.[0]]));
}

/** Returns the objects that the API server must have in order to judge the changed ones. */
function existingBefore(changed: readonly Manifest[], from: Release, all: readonly Manifest[]): Manifest[] {
  const nextById = new Map(changed.map((one) => [idOf(one), one]));
  const live = [...from.objects].flatMap(([id, one]) => {
    const next = nextById.get(id);
    if (next !== undefined) return isGone(one, from) ? [] : asLive(one, next);
    // Services compete for node ports.
    return one.object.kind === 'Service' ? one : [];
  });
  const shared = all.filter(
    (one) =>
      /^(Namespace|CustomResourceDefinition|PriorityClass|RuntimeClass)$/.test(one.object.kind) &&
      (one.object.kind === 'Namespace' || !nextById.has(idOf(one))),
  );
  return [...shared, ...live];
}

function describeRefusal(subject: Manifest, { field, what }: ManifestProblem, changed: readonly string[]): Harm {
  // The value can be a whole pod template, with its passwords.
  const reason = what
    .split('\n', 1)[0]
    ?.replace(/^Invalid value: .*[}\]"]: /, '')
    .replace(/\.$/, '');
  const refusal = `${[field, reason].filter(Boolean).join(': ')}.`;
  const inner = changed.filter((one) => one !== field);
  return {
    subject,
    field: changed[0] ?? field,
    isLasting: true,
    headline: `The API server refuses this change of ${mention(subject)}.`,
    explanation: inner.length > 0 ? `You changed ${listWords(inner, 3)}. The server says: ${refusal}` : refusal,
    advice: adviceOn(subject, field),
  };
}

function adviceOn({ object: { kind } }: Manifest, field: string): string {
  if (field.startsWith('spec.strategy'))
    return 'Server-side apply keeps the default of rollingUpdate. Remove it from the live object first, with kubectl patch.';
  if (field.endsWith('nodePort')) return 'Use another node port, or delete the Service that has it first.';
  if (kind === 'Job') return 'Give each version of the Job its own name, or make it a hook.';
  if (kind === 'StatefulSet')
    return 'Undo that part, or delete the StatefulSet with --cascade=orphan just before you deploy.';
  return `Undo that part, or add a ${kind} with a new name and remove this one in a later change.`;
}

/** Returns whether the cluster has no Job of this name when the next one is applied. */
function isGone({ object }: Manifest, { varyingNames }: Release): boolean {
  const isRenamed = varyingNames.get(identityOf(object))?.isCertain === true;
  return isRenamed || (ttlSecondsOf(object) ?? Infinity) <= shortTtlSeconds;
}

/** Returns an object as the cluster may have it by now. */
function asLive(before: Manifest, next: Manifest): Manifest {
  let { object } = before;
  const { kind } = object;
  // A change may only write down what the cluster has filled in.
  const filled = ['storageClassName', 'volumeName', 'clusterIP', 'clusterIPs'].filter(
    (field) =>
      valueAt(object, `spec.${field}`) === undefined &&
      String(valueAt(next.object, `spec.${field}`) ?? 'None') !== 'None',
  );
  const sizeOf = (claim: Manifest) =>
    amountsOf((claim.object as PersistentVolumeClaim).spec?.resources?.requests).storage ?? 0;
  // Only a bound claim can grow, and a dry run binds none.
  if (kind === 'PersistentVolumeClaim' && sizeOf(next) > sizeOf(before)) filled.push('resources');
  for (const field of filled) object = withField(object, ['spec', field], valueAt(next.object, `spec.${field}`));
  return { ...before, object };
}

/** Helm does not own what its hooks have left behind. */
function findForeign(subject: Manifest, from: Release, { deployer }: Release): Harm[] {
  const hook = from.hooks.find(
    (one) => idOf(one) === idOf(subject) && hookEventsOf(one.object).length > 0 && !isTransient(one),
  );
  if (
    deployer.tool !== 'Helm' ||
    deployer.adopts ||
    !hook ||
    isTask(hook) ||
    from.objects.has(idOf(subject)) ||
    hook.object.metadata.annotations?.[ownerAnnotation]
  )
    return [];
  return [
    {
      subject,
      isLasting: true,
      stopsAll: true,
      headline: `Helm refuses to take over ${mention(subject)}.`,
      explanation: 'It was a hook, so it exists without the ownership metadata of the release.',
      advice: 'Upgrade once with --take-ownership, or give it a new name.',
    },
  ];
}
