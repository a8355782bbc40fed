/** `kubectl apply`: makes objects as their files say, and keeps what others have set. */

import { goJson } from '../../../protocol/kubernetes/apply/go-json.ts';
import { lastAppliedAnnotation } from '../../../protocol/kubernetes/apply/last-applied.ts';
import { planApply, withLastApplied } from '../../../protocol/kubernetes/kubectl/apply.ts';
import { booleanFlag, durationFlag, numberFlag, textFlag } from '../../../protocol/kubernetes/kubectl/flags.ts';
import {
  CommandError,
  isReason,
  ServerError,
  usageMessage,
  withSource,
} from '../../../protocol/kubernetes/kubectl/kubectl-errors.ts';
import { objectPrinter } from '../../../protocol/kubernetes/kubectl/printing/object-printer.ts';
import { type JsonFields, pathOf } from '../../../protocol/kubernetes/kubectl/requests.ts';
import { schemaOf } from '../../../protocol/kubernetes/schema/schema.ts';
import type { KubernetesObject } from '../../../protocol/objects.ts';
import { longNameOf } from '../api/discovery.ts';
import type { Invocation } from '../invocation.ts';
import { fileFlags, selectorFlag } from '../resources/resource-flags.ts';
import { fetchObject, type SelectedObject, selectObjects } from '../resources/select-objects.ts';
import {
  createObject,
  dryRunOf,
  patchObject,
  printDone,
  validateFlag,
  writeFlags,
} from '../resources/write-objects.ts';
import { defineVerb } from '../verb.ts';

const flags = {
  ...writeFlags,
  ...validateFlag,
  ...fileFlags,
  ...selectorFlag,
  all: booleanFlag(),
  cascade: textFlag(undefined, 'background', { bare: 'background' }),
  force: booleanFlag(),
  'force-conflicts': booleanFlag(),
  'grace-period': numberFlag(-1),
  overwrite: booleanFlag(undefined, true),
  prune: booleanFlag(),
  'server-side': booleanFlag(),
  subresource: textFlag(),
  timeout: durationFlag(),
  wait: booleanFlag(),
};

type ApplyCall = Invocation<typeof flags>;

/** How often a patch is tried again after a conflict, and the delay after the first time, in ms. */
const patchRetriesMax = 5;
const patchBackoffMs = 1_000;

export const apply = defineVerb({
  name: 'apply',
  summary: 'Apply a configuration to a resource by file name or stdin.',
  usage: '-f FILENAME [options]',
  examples: ['kubectl apply -f web.yaml', 'kubectl apply -f - --server-side', 'kubectl apply -f . --dry-run=server'],
  flags,
  completes: 'none',
  async run(call) {
    if (call.args.length > 0) throw usageMessage(`Unexpected args: [${call.args.join(' ')}]`, call.path);
    dryRunOf(call);
    if (call.flags.filename.length === 0 && call.flags.kustomize === '')
      throw new CommandError('must specify one of -f and -k');
    if (call.flags.prune)
      throw new CommandError('--prune is not in this page: use kubectl delete for what you no longer want');
    if (call.flags['server-side'] && dryRunOf(call) === 'client')
      throw new CommandError(
        "--dry-run=client doesn't work with --server-side (did you mean --dry-run=server instead?)",
      );
    const { objects, errors } = await selectObjects(call);
    if (objects.length === 0 && errors.length === 0) throw new CommandError('no objects passed to apply');
    const applied: JsonFields[] = [];
    const printsObjects = call.flags.output !== '' && call.flags.output !== 'name';
    const act = async (one: SelectedObject) => {
      const { object, done } = await (call.flags['server-side'] ? applyInServer(call, one) : applyOne(call, one));
      if (object.metadata?.deletionTimestamp)
        call.warn(`Warning: Detected changes to resource ${one.name} which is currently being deleted.`);
      if (printsObjects) applied.push(object);
      else printDone(call, object, done);
    };
    try {
      await call.forEach(objects, act, errors);
    } finally {
      if (applied.length > 0) call.write(objectPrinter(call)!(applied.length === 1 ? applied[0]! : listOf(applied)));
    }
  },
});

function listOf(items: readonly JsonFields[]): JsonFields {
  return { apiVersion: 'v1', items, kind: 'List', metadata: { resourceVersion: '' } };
}

interface AppliedObject {
  readonly object: JsonFields;
  readonly done: string;
}

async function applyOne(call: ApplyCall, one: SelectedObject): Promise<AppliedObject> {
  const { object, source, name } = one;
  if (name === '' && object.metadata?.generateName)
    throw new CommandError(`from ${object.metadata.generateName}: cannot use generate name with apply`);
  const live = await fetchOrUndefined(call, one);
  const isRehearsal = dryRunOf(call) === 'client';
  if (live === undefined) {
    const configured = withoutNulls(withLastApplied(object as KubernetesObject)) as JsonFields;
    if (isRehearsal) return { object: configured, done: 'created' };
    try {
      const created = await createObject(call, { ...one, object: configured }, 'kubectl-client-side-apply');
      return { object: created, done: 'created' };
    } catch (error) {
      throw withSource(error, 'creating', source);
    }
  }
  if (isRehearsal) return { object: live, done: 'configured' };
  if (live.metadata.annotations?.[lastAppliedAnnotation] === undefined)
    call.warn(
      `Warning: resource ${one.mapping.resource}/${name} is missing the ${lastAppliedAnnotation} annotation which is ` +
        'required by kubectl apply. kubectl apply should only be used on resources created declaratively by either ' +
        'kubectl create --save-config or kubectl apply. The missing annotation will be patched automatically.',
    );
  return patchLive(call, one, live);
}

async function fetchOrUndefined(call: ApplyCall, one: SelectedObject): Promise<JsonFields | undefined> {
  try {
    return await fetchObject(call, one);
  } catch (error) {
    if (isReason(error, 'NotFound')) return undefined;
    throw withSource(
      error,
      `retrieving current configuration of:\n${describeObject(one)}\nfrom server for:`,
      one.source,
    );
  }
}

/** Sends what differs. After a conflict it compares again. */
async function patchLive(call: ApplyCall, one: SelectedObject, first: JsonFields): Promise<AppliedObject> {
  const { source, object } = one;
  const isBuiltIn = schemaOf(object.apiVersion, object.kind) !== undefined;
  let live = first;
  for (let tries = 0; ; tries++) {
    const plan = planApply(object as KubernetesObject, live as KubernetesObject);
    if (plan.do !== 'patch') return { object: live, done: 'unchanged' };
    try {
      const options = { manager: 'kubectl-client-side-apply' };
      const patched = await patchObject(call, one, isBuiltIn ? 'strategic' : 'merge', plan.patch, options);
      return { object: patched, done: 'configured' };
    } catch (error) {
      const isConflict = isReason(error, 'Conflict');
      if (call.flags.force && (isConflict || isReason(error, 'Invalid'))) return recreate(call, one);
      if (!isConflict || tries === patchRetriesMax) {
        const activity = `applying patch:\n${goJson(plan.patch)}\nto:\n${describeObject(one)}\nfor:`;
        throw withSource(withSource(error, 'patching', source), activity, source);
      }
      if (tries > 0) await call.sleep(patchBackoffMs);
      live = await fetchObject(call, one);
    }
  }
}

/** As `--force`: deletes the object, and creates it as the file says. */
async function recreate(call: ApplyCall, one: SelectedObject): Promise<AppliedObject> {
  const path = pathOf(one.mapping, one.namespace, one.name);
  await call.client.request('DELETE', path, { body: { gracePeriodSeconds: 0, propagationPolicy: 'Background' } });
  const object = withLastApplied(one.object as KubernetesObject) as JsonFields;
  return { object: await createObject(call, { ...one, object }, 'kubectl-client-side-apply'), done: 'configured' };
}

async function applyInServer(call: ApplyCall, one: SelectedObject): Promise<AppliedObject> {
  const force = call.flags['force-conflicts'];
  try {
    const subresource = call.flags.subresource;
    const options = { manager: 'kubectl', query: { force }, ...(subresource && { subresource }) };
    return { object: await patchObject(call, one, 'apply', one.object, options), done: 'serverside-applied' };
  } catch (error) {
    if (!(error instanceof ServerError) || error.reason !== 'Conflict') throw error;
    throw new CommandError(`${error.message}\n${conflictAdvice}`);
  }
}

const conflictAdvice = `Please review the fields above--they currently have other managers. Here
are the ways you can resolve this warning:
* If you intend to manage all of these fields, please re-run the apply
  command with the \`--force-conflicts\` flag.
* If you do not intend to manage all of the fields, please edit your
  manifest to remove references to the fields that should keep their
  current managers.
* You may co-own fields by updating your manifest to match the existing
  value; in this case, you'll become the manager if the other manager(s)
  stop managing the field (remove it from their configuration).
See https://kubernetes.io/docs/reference/using-api/server-side-apply/#conflicts`;

/** Describes an object as in the longest messages of kubectl. */
function describeObject({ mapping, name, namespace }: SelectedObject): string {
  return (
    `Resource: "${longNameOf(mapping)}", GroupVersionKind: "${mapping.group}/${mapping.version}, Kind=${mapping.kind}"\n` +
    `Name: "${name}", Namespace: "${namespace}"`
  );
}

function withoutNulls(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withoutNulls);
  if (typeof value !== 'object' || value === null) return value;
  const fields = Object.entries(value).filter(([, inner]) => inner !== null);
  return Object.fromEntries(fields.map(([name, inner]) => [name, withoutNulls(inner)]));
}
