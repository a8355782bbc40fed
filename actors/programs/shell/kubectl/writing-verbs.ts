/** The verbs of kubectl in a pod that change objects. */

import { planApply, withLastApplied } from '../../../../protocol/kubernetes/kubectl/apply.ts';
import { encodeAll, readData } from '../../../../protocol/kubernetes/kubectl/key-sources.ts';
import {
  CommandError,
  failedTo,
  isReason,
  withSource,
} from '../../../../protocol/kubernetes/kubectl/kubectl-errors.ts';
import { annotations, labels, type MetadataField } from '../../../../protocol/kubernetes/kubectl/metadata-changes.ts';
import { objectPrinter, objectReference } from '../../../../protocol/kubernetes/kubectl/printing/object-printer.ts';
import { type JsonFields, patchTypes, pathOf } from '../../../../protocol/kubernetes/kubectl/requests.ts';
import { splitPairs } from '../../../../protocol/kubernetes/kubectl/resource-arguments.ts';
import { apiVersionOf, findKind } from '../../../../protocol/kubernetes/resources.ts';
import type { KubernetesObject } from '../../../../protocol/objects.ts';
import { toRfc3339 } from '../../../../protocol/time.ts';
import { readYamlValues } from '../../../../protocol/yaml.ts';
import { type PodCall, UnsimulatedUse } from './pod-call.ts';
import { type KubectlTarget, manifestTarget, readTarget, singleTargets, targetPath, unlessMissing } from './targets.ts';

type PatchFormat = keyof typeof patchTypes;

/** Sends a write. */
function send(
  call: PodCall,
  method: string,
  path: string,
  body: unknown,
  manager: string,
  type?: PatchFormat,
): JsonFields {
  const { flags } = call;
  if (flags['dry-run'] === 'client') throw new UnsimulatedUse('--dry-run=client');
  const query = {
    dryRun: flags['dry-run'] === 'server' ? 'All' : '',
    fieldManager: flags['field-manager'] || manager,
    fieldValidation: flags.filename.length > 0 ? 'Strict' : '',
    force: (type === 'apply' && flags['force-conflicts']) || '',
  };
  return call.request(method, path, { query, body, ...(type && { contentType: patchTypes[type] }) });
}

function printDone(call: PodCall, object: JsonFields, done: string): void {
  const rehearsal = { client: ' (dry run)', server: ' (server dry run)' }[call.flags['dry-run']] ?? '';
  call.write(objectPrinter(call)?.(object) ?? `${objectReference(object)} ${done}${rehearsal}\n`);
}

/** Does something, and names the file of the object in a refusal. */
function fromSource<Result>({ source }: KubectlTarget, activity: string, act: () => Result): Result {
  try {
    return act();
  } catch (error) {
    throw error instanceof CommandError ? withSource(error, activity, source) : error;
  }
}

function createOne(call: PodCall, target: KubectlTarget, object = target.object!, manager = 'kubectl-create'): void {
  const post = () => send(call, 'POST', pathOf(target.kind, target.namespace), object, manager);
  printDone(call, call.flags['dry-run'] === 'client' ? object : fromSource(target, 'creating', post), 'created');
}

function create(call: PodCall): void {
  const [what, ...rest] = call.args;
  const name = rest.at(-1) ?? '';
  const make = (kind: string, fields: object, failure?: string) => {
    const metadata = { name, ...(kind !== 'Namespace' && call.flags.namespace && { namespace: call.flags.namespace }) };
    try {
      createOne(call, manifestTarget(call, { apiVersion: 'v1', kind, metadata, ...fields }));
    } catch (error) {
      throw failure === undefined ? error : failedTo(failure, error);
    }
  };
  const { type } = call.flags;
  if (what === undefined) call.forEach(singleTargets(call), (target) => createOne(call, target));
  else if (what === 'namespace' || what === 'ns') make('Namespace', {});
  else if (what === 'configmap' || what === 'cm')
    make('ConfigMap', { data: readData(call, 'ConfigMap', name) }, 'failed to create configmap: ');
  else if (what === 'secret' && rest[0] === 'generic')
    make(
      'Secret',
      { data: encodeAll(readData(call, 'Secret', name)), ...(type && { type }) },
      'failed to create secret ',
    );
  else throw new UnsimulatedUse(what);
}

function apply(call: PodCall): void {
  const manager = 'kubectl-client-side-apply';
  const targets = singleTargets(call);
  if (targets.length === 0) throw new CommandError('no objects passed to apply');
  call.forEach(targets, (target) => {
    const object = target.object as KubernetesObject;
    if (call.flags['server-side']) {
      printDone(call, send(call, 'PATCH', targetPath(target), object, 'kubectl', 'apply'), 'serverside-applied');
      return;
    }
    const live = fromSource(target, 'retrieving current configuration of', () =>
      unlessMissing(() => readTarget(call, target)),
    );
    const plan = planApply(object, live as KubernetesObject | undefined);
    if (live === undefined) createOne(call, target, withLastApplied(object), manager);
    else if (plan.do !== 'patch') printDone(call, live, 'unchanged');
    else {
      const type = findKind(object.apiVersion, object.kind) === undefined ? 'merge' : 'strategic';
      printDone(
        call,
        fromSource(target, 'patching', () => send(call, 'PATCH', targetPath(target), plan.patch, manager, type)),
        'configured',
      );
    }
  });
}

function deleteVerb(call: PodCall): void {
  const { flags } = call;
  const targets = singleTargets(call);
  const seconds = flags.force ? 0 : flags['grace-period'] || 1;
  const propagationPolicy = flags.cascade.charAt(0).toUpperCase() + flags.cascade.slice(1);
  const dryRun = flags['dry-run'] === 'server' ? ['All'] : undefined;
  const body = { propagationPolicy, dryRun, ...(seconds >= 0 && { gracePeriodSeconds: seconds }) };
  const deleted: [KubectlTarget, string][] = [];
  call.forEach(targets, (target) => {
    const remove = () => fromSource(target, 'deleting', () => send(call, 'DELETE', targetPath(target), body, ''));
    const answer = flags['ignore-not-found'] || flags.all || flags.selector ? unlessMissing(remove) : remove();
    if (answer === undefined) return;
    deleted.push([target, answer.metadata?.uid ?? answer.details?.uid]);
    const [kind] = objectReference({ apiVersion: apiVersionOf(target.kind), kind: target.kind.kind }).split('/');
    call.write(
      flags.output ? `${kind}/${target.name}\n` : `${kind} "${target.name}" ${flags.force ? 'force ' : ''}deleted\n`,
    );
  });
  if (targets.length === 0) call.write('No resources found\n');
  if (!flags.wait || dryRun) return;
  for (const [target, uid] of deleted) {
    if (!call.poll(() => isGone(call, target, uid), flags.timeout))
      throw new CommandError(`timed out waiting for the condition on ${target.kind.resource}/${target.name}`);
  }
}

function isGone(call: PodCall, target: KubectlTarget, uid: string): boolean {
  try {
    return readTarget(call, target).metadata.uid !== uid;
  } catch (error) {
    // kubectl does not fail if it may delete, but not wait.
    if (isReason(error, 'NotFound', 'Forbidden')) return true;
    throw error;
  }
}

/** A patch, and the word for its result. */
type ObjectChange = readonly [patch: unknown, describe: (after: JsonFields) => string];

/** Reads each object and patches it. */
function patchEach(
  call: PodCall,
  targets: readonly KubectlTarget[],
  verb: string,
  type: PatchFormat,
  change: (object: JsonFields) => ObjectChange,
): void {
  call.forEach(targets, (target) => {
    const before = readTarget(call, target);
    const [patch, describe] = change(before);
    const path = targetPath(target, verb === 'scale' ? verb : call.flags.subresource);
    const after = send(call, 'PATCH', path, patch, `kubectl-${verb}`, type);
    printDone(call, verb === 'scale' ? before : after, describe(after));
  });
}

function patch(call: PodCall): void {
  const { type } = call.flags;
  const text = call.flags.patch;
  const format = type || 'strategic';
  if (format !== 'json' && format !== 'merge' && format !== 'strategic')
    throw new CommandError(`--type must be one of [json merge strategic], not "${type}"`);
  if (text === '') throw new CommandError('must specify --patch or --patch-file containing the contents of the patch');
  const values = readYamlValues(text);
  if (typeof values === 'string') throw new CommandError(`unable to parse ${JSON.stringify(text)}: yaml: ${values}`);
  patchEach(call, singleTargets(call), 'patch', format, ({ metadata }) => [
    values[0],
    (after) => (after.metadata.resourceVersion === metadata.resourceVersion ? 'patched (no change)' : 'patched'),
  ]);
}

function changeMetadata(call: PodCall, kind: MetadataField, verb: string): void {
  const { args, pairs } = splitPairs(call.args, kind.word, true);
  const changes = kind.parse(pairs);
  const { overwrite } = call.flags;
  if (pairs.length === 0) throw new CommandError(`at least one ${kind.word} update is required`);
  call.args = args;
  patchEach(call, singleTargets(call), verb, 'merge', ({ metadata }) => {
    const current = metadata[kind.field] ?? {};
    if (!overwrite) kind.findOverwrites(current, changes);
    return [
      { metadata: { [kind.field]: changes } },
      (after) => kind.describe(current, after.metadata[kind.field] ?? {}, overwrite),
    ];
  });
}

function scale(call: PodCall): void {
  const { replicas } = call.flags;
  if (replicas < 0) throw new CommandError('required flag(s) "replicas" not set');
  if (call.flags.timeout > 0) throw new UnsimulatedUse('--timeout');
  const targets = singleTargets(call);
  if (targets.length === 0) throw new CommandError('no objects passed to scale');
  patchEach(call, targets, 'scale', 'merge', () => [{ spec: { replicas } }, () => 'scaled']);
}

function restart(call: PodCall): void {
  const metadata = {
    annotations: { 'kubectl.kubernetes.io/restartedAt': call.once(() => toRfc3339(call.run.environment.dateMs)) },
  };
  patchEach(call, singleTargets(call, true), 'rollout', 'strategic', ({ kind }) => {
    if (!/^(Deployment|DaemonSet|StatefulSet)$/.test(kind)) throw new CommandError('restarting is not supported');
    return [{ spec: { template: { metadata } } }, () => 'restarted'];
  });
}

export const writingVerbs = {
  create,
  apply,
  delete: deleteVerb,
  patch,
  label: (call: PodCall) => changeMetadata(call, labels, 'label'),
  annotate: (call: PodCall) => changeMetadata(call, annotations, 'annotate'),
  scale,
  'rollout restart': restart,
};
