/** `kubectl rollout`: history, undo, restart, pause and resume of Deployments, DaemonSets and StatefulSets. */

import { deepEqual } from '../../../protocol/deep-equal.ts';
import { type FlagTable, type FlagValues, numberFlag } from '../../../protocol/kubernetes/kubectl/flags.ts';
import { CommandError, failedTo } from '../../../protocol/kubernetes/kubectl/kubectl-errors.ts';
import { objectPrinter, outputFlags } from '../../../protocol/kubernetes/kubectl/printing/object-printer.ts';
import { alignColumns } from '../../../protocol/kubernetes/kubectl/printing/tab-writer.ts';
import type { JsonFields } from '../../../protocol/kubernetes/kubectl/requests.ts';
import { groupResource } from '../../../protocol/kubernetes/resources.ts';
import { toRfc3339 } from '../../../protocol/time.ts';
import { templateLines } from '../describe/pod.ts';
import type { Invocation } from '../invocation.ts';
import { fileFlags, selectorFlag } from '../resources/resource-flags.ts';
import { referenceOf, type SelectedObject, selectObjects } from '../resources/select-objects.ts';
import { dryRunOf, patchObject, printDone, writeFlags } from '../resources/write-objects.ts';
import { defineVerb, type Verb } from '../verb.ts';
import { revisionsOf, type WorkloadRevision } from './revisions.ts';
import { statusVerb } from './status.ts';

const selection = { ...fileFlags, ...selectorFlag };

/** Defines a verb that does something with each workload. */
function rolloutVerb<F extends FlagTable>(
  name: string,
  summary: string,
  flags: F,
  act: (call: Invocation<F>, one: SelectedObject) => Promise<void>,
): Verb {
  return defineVerb({
    name,
    summary,
    usage: '(TYPE NAME | TYPE/NAME) [flags]',
    flags: { ...selection, ...flags },
    async run(call) {
      const { filename } = call.flags as FlagValues<typeof selection>;
      if (call.args.length === 0 && filename.length === 0) throw new CommandError('required resource not specified');
      const { objects, errors } = await selectObjects(call, { selectsAll: true, isLatest: true });
      if (objects.length === 0 && errors.length === 0 && name !== 'history' && name !== 'undo')
        call.warn(`No resources found in ${call.namespace} namespace.`);
      await call.forEach(objects, (one) => act(call as unknown as Invocation<F>, one), errors);
    },
  });
}

const history = rolloutVerb(
  'history',
  'View rollout history.',
  { ...outputFlags, revision: numberFlag() },
  async (call, one) => {
    const { revision } = call.flags;
    if (revision < 0) throw new CommandError(`revision must be a positive integer: ${revision}`);
    const revisions = await revisionsOf(call, one);
    const print = objectPrinter(call);
    if (print !== undefined) {
      const shown = revisions.filter((old) => revision === 0 || old.revision === revision);
      for (const { object } of shown) call.write(print(object));
      return;
    }
    const heading = revision === 0 ? '' : `with revision #${revision}`;
    call.print(`${referenceOf(one)} ${heading}\n${describeRevisions(revisions, revision)}`);
  },
);

function describeRevisions(revisions: readonly WorkloadRevision[], revision: number): string {
  if (revisions.length === 0) return 'No rollout history found.';
  if (revision > 0) {
    const found = revisions.find((old) => old.revision === revision);
    if (found === undefined) throw new CommandError('unable to find the specified revision');
    return describeTemplate(found.template);
  }
  const rows = revisions.map((old) => `${old.revision}\t${old.changeCause || '<none>'}\n`);
  return alignColumns(`REVISION\tCHANGE-CAUSE\n${rows.join('')}`, { minWidth: 0, padding: 2, remembers: false });
}

/** kubectl leaves the tabs of the description as they are. */
function describeTemplate(template: JsonFields): string {
  return templateLines(template).replaceAll(/\n {2}\t/g, '\n\t');
}

const skippedAnnotations = [
  'kubectl.kubernetes.io/last-applied-configuration',
  'deployment.kubernetes.io/revision',
  'deployment.kubernetes.io/revision-history',
  'deployment.kubernetes.io/desired-replicas',
  'deployment.kubernetes.io/max-replicas',
  'deprecated.deployment.rollback.to',
];

const undo = rolloutVerb(
  'undo',
  'Undo a previous rollout.',
  { ...writeFlags, 'to-revision': numberFlag() },
  async (call, one) => {
    const wanted = call.flags['to-revision'];
    const target = findTarget(await revisionsOf(call, one), one, wanted);
    if (dryRunOf(call) === 'client') return printDone(call, one.object, describeTemplate(target.template));
    if (one.object.spec.paused)
      throw new CommandError(
        "you cannot rollback a paused deployment; resume it first with 'kubectl rollout resume' and try again",
      );
    const template = withoutHash(target.template);
    if (deepEqual(template, one.object.spec.template))
      return printDone(call, one.object, `skipped rollback (current template already matches revision ${wanted})`);
    try {
      const options = { manager: '' };
      if (target.patch !== undefined) await patchObject(call, one, 'strategic', target.patch, options);
      else await patchObject(call, one, 'json', deploymentPatch(one.object, target, template), options);
    } catch (error) {
      throw failedTo(`failed restoring revision ${wanted}: `, error);
    }
    printDone(call, one.object, 'rolled back');
  },
);

function findTarget(revisions: readonly WorkloadRevision[], one: SelectedObject, wanted: number): WorkloadRevision {
  const found = wanted === 0 ? revisions.at(-2) : revisions.find(({ revision }) => revision === wanted);
  if (found !== undefined) return found;
  if (wanted !== 0) throw new CommandError(`unable to find specified revision ${wanted} in history`);
  const isDeployment = one.mapping.kind === 'Deployment';
  throw new CommandError(
    isDeployment ? `no rollout history found for deployment "${one.name}"` : 'no last revision to roll back to',
  );
}

function withoutHash(template: JsonFields): JsonFields {
  const { 'pod-template-hash': _, ...labels } = template.metadata?.labels ?? {};
  return { ...template, metadata: { ...template.metadata, labels } };
}

function deploymentPatch({ metadata }: JsonFields, { object }: WorkloadRevision, template: JsonFields): JsonFields[] {
  const kept = Object.entries(metadata.annotations ?? {}).filter(([name]) => skippedAnnotations.includes(name));
  const restored = Object.entries(object.metadata.annotations ?? {}).filter(
    ([name]) => !skippedAnnotations.includes(name),
  );
  return [
    { op: 'replace', path: '/spec/template', value: template },
    { op: 'replace', path: '/metadata/annotations', value: Object.fromEntries([...kept, ...restored]) },
  ];
}

/** Returns the error for an object that cannot be changed like this: `deployments.apps "web" is already paused`. */
function refusal({ mapping, name }: SelectedObject, why: string): CommandError {
  return new CommandError(`error: ${groupResource(mapping)} "${name}" ${why}`);
}

const changeFlags = { ...outputFlags, 'field-manager': writeFlags['field-manager'] };

async function change(call: Invocation<typeof changeFlags>, one: SelectedObject, spec: JsonFields, done: string) {
  try {
    const manager = `kubectl-rollout`;
    const answer = await patchObject(call, one, 'strategic', { spec }, { manager });
    printDone(call, answer, done);
  } catch (error) {
    throw failedTo('failed to patch: ', error);
  }
}

const restart = rolloutVerb('restart', 'Restart a resource.', changeFlags, async (call, one) => {
  const { kind } = one.mapping;
  if (kind !== 'Deployment' && kind !== 'DaemonSet' && kind !== 'StatefulSet')
    throw refusal(one, 'restarting is not supported');
  if (one.object.spec.paused) throw refusal(one, "can't restart paused deployment (run rollout resume first)");
  const restartedAt = toRfc3339(call.now());
  const name = 'kubectl.kubernetes.io/restartedAt';
  if (one.object.spec.template.metadata?.annotations?.[name] === restartedAt)
    throw new CommandError(
      `failed to create patch for ${one.name}: if restart has already been triggered within the past second, ` +
        'please wait before attempting to trigger another',
    );
  const annotations = { [name]: restartedAt };
  await change(call, one, { template: { metadata: { annotations } } }, 'restarted');
});

const pause = rolloutVerb('pause', 'Mark the provided resource as paused.', changeFlags, async (call, one) => {
  if (one.mapping.kind !== 'Deployment') throw refusal(one, 'pausing is not supported');
  if (one.object.spec.paused) throw refusal(one, 'is already paused');
  await change(call, one, { paused: true }, 'paused');
});

const resume = rolloutVerb('resume', 'Resume a paused resource.', changeFlags, async (call, one) => {
  if (one.mapping.kind !== 'Deployment') throw refusal(one, 'resuming is not supported');
  if (!one.object.spec.paused) throw refusal(one, 'is not paused');
  await change(call, one, { paused: null }, 'resumed');
});

export const rollout: Verb = {
  name: 'rollout',
  summary: 'Manage the rollout of one or many resources.',
  examples: ['kubectl rollout status deployment/web', 'kubectl rollout undo deployment/web'],
  verbs: [history, pause, restart, resume, statusVerb, undo],
};
