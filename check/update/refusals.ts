/** Asks an API server that has the objects of one commit what it refuses of those of another. */

import { dryRunEach } from '../../cluster/manifests/dry-run.ts';
import { valueAt } from '../../cluster/manifests/field-path.ts';
import { withField } from '../../cluster/manifests/field-values.ts';
import { hookEventsOf, ownerAnnotation } from '../../cluster/manifests/helm-release.ts';
import type { Manifest, ManifestProblem } from '../../cluster/manifests/manifests.ts';
import type { SourceManifest } from '../../lab/story/application/learn/sources.ts';
import { deepEqual } from '../../protocol/deep-equal.ts';
import { amountsOf } from '../../protocol/kubernetes/kinds/core/pod/pod-resources.ts';
import type { PersistentVolumeClaim } from '../../protocol/objects.ts';
import { type Deployer, settingsFor } from '../setup/deployer.ts';
import type { Harm } from './harm.ts';
import { idOf, isTask, mention, type Release } from './release.ts';
import { isProvider } from './secret-providers.ts';
import { isTransient } from './waves.ts';

/** What stops a deployment, and the objects that the deployer deletes and creates instead. */
export interface Refusals {
  readonly harms: readonly Harm[];
  readonly recreated: ReadonlySet<string>;
}

/** Returns the refusals of an update. The Namespaces and classes among `all` exist beforehand. */
export function findRefusals(from: Release, to: Release, all: readonly Manifest[]): Refusals {
  const { deployer } = to;
  const changed = [...to.objects.values()].filter(
    (one) =>
      !deepEqual(one.object, from.objects.get(idOf(one))?.object) &&
      !settingsFor(deployer, one.object).onlyCreates &&
      // A Rollout is only simulated as a Deployment.
      (one as SourceManifest).written === undefined,
  );
  const served = changed.filter((one) => !isProvider(one));
  const problems = dryRun(served, existingBefore(served, from, all), deployer);
  const recreated = new Set<string>();
  const harms = changed.flatMap((subject): Harm[] => {
    const problem = problems.get(subject);
    if (problem === undefined) return findForeign(subject, from, to);
    if (settingsFor(deployer, subject.object).recreates && from.objects.has(idOf(subject))) {
      recreated.add(idOf(subject));
      return [];
    }
    return [describeRefusal(subject, problem)];
  });
  return { harms, recreated };
}

/** Returns the first problem of each changed object. */
function dryRun(changed: readonly Manifest[], existing: readonly Manifest[], deployer: Deployer) {
  const problems = changed.length === 0 ? [] : dryRunEach([...existing, ...changed], deployer).slice(existing.length);
  return new Map(changed.map((one, i) => [one, problems[i]?.[0]]));
}

/** Returns the objects that the API server must have in order to judge the changed ones. */
function existingBefore(changed: readonly Manifest[], from: Release, all: readonly Manifest[]): Manifest[] {
  const live = [...from.objects].flatMap(([id, one]) => {
    const next = changed.find((other) => idOf(other) === id);
    if (next !== undefined) return asLive(one, next);
    // Services compete for node ports.
    return one.object.kind === 'Service' ? one : [];
  });
  const shared = all.filter(
    (one) =>
      /^(Namespace|CustomResourceDefinition|PriorityClass|RuntimeClass)$/.test(one.object.kind) &&
      (one.object.kind === 'Namespace' || !changed.some((other) => idOf(other) === idOf(one))),
  );
  return [...shared, ...live];
}

function describeRefusal(subject: Manifest, { field, what }: ManifestProblem): Harm {
  // The value can be a whole pod template, with its passwords.
  const reason = what
    .split('\n', 1)[0]
    ?.replace(/^Invalid value: .*[}\]"]: /, '')
    .replace(/\.$/, '');
  return {
    subject,
    field,
    isLasting: true,
    headline: `The API server refuses this change of ${mention(subject)}.`,
    explanation: `${[field, reason].filter(Boolean).join(': ')}.`,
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

/** Returns an object as the cluster may have it by now, or nothing if it may be gone. */
function asLive(before: Manifest, next: Manifest): Manifest[] {
  let { object } = before;
  const { kind, metadata } = object;
  // The name may have Helm's revision, which is always rendered as 1, or a value of the pipeline.
  if (
    kind === 'Job' &&
    (valueAt(object, 'spec.ttlSecondsAfterFinished') !== undefined || /(?<![\d.v])1(-|$)|some-/.test(metadata.name))
  )
    return [];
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
  return [{ ...before, object }];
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
