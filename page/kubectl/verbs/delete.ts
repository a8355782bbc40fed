/** `kubectl delete`: deletes objects, and waits until they are gone. */

import { booleanFlag, durationFlag, numberFlag, textFlag } from '../../../protocol/kubernetes/kubectl/flags.ts';
import { CommandError, isReason, withSource } from '../../../protocol/kubernetes/kubectl/kubectl-errors.ts';
import { pathOf } from '../../../protocol/kubernetes/kubectl/requests.ts';
import type { Invocation } from '../invocation.ts';
import { FollowTimeout, waitUntilGone } from '../resources/follow-object.ts';
import { fileFlags, selectorFlag } from '../resources/resource-flags.ts';
import { referenceOf, type SelectedObject, selectObjects } from '../resources/select-objects.ts';
import { dryRunOf, writeFlags } from '../resources/write-objects.ts';
import { defineVerb } from '../verb.ts';

/** The flags that say how to delete, which other verbs have too. */
export const deletionFlags = {
  cascade: textFlag(undefined, 'background', { bare: 'background', choices: ['background', 'foreground', 'orphan'] }),
  force: booleanFlag(),
  'grace-period': numberFlag(-1),
  timeout: durationFlag(),
  wait: booleanFlag(undefined, true),
};

const flags = {
  ...fileFlags,
  ...selectorFlag,
  ...deletionFlags,
  all: booleanFlag(),
  'all-namespaces': booleanFlag('A'),
  'dry-run': writeFlags['dry-run'],
  'field-selector': textFlag(),
  'ignore-not-found': booleanFlag(),
  interactive: booleanFlag('i'),
  now: booleanFlag(),
  output: textFlag('o', '', { choices: ['name'] }),
  raw: textFlag(),
};

type DeleteCall = Invocation<typeof flags>;

export const deleteVerb = defineVerb({
  name: 'delete',
  summary: 'Delete resources by file names, stdin, resources and names, or by resources and label selector.',
  usage: '([-f FILENAME] | TYPE [(NAME | -l label | --all)])',
  examples: [
    'kubectl delete pod web',
    'kubectl delete deployment,service -l app=web',
    'kubectl delete pod web --force',
  ],
  flags,
  async run(call) {
    const { raw, output, all } = call.flags;
    if (raw !== '') return call.write(await call.client.text('DELETE', raw));
    const gracePeriod = gracePeriodOf(call);
    if (output !== '' && output !== 'name')
      throw new CommandError(`unexpected -o output mode: ${output}. We only support '-o name'`);
    if (all && call.flags.selector !== '') throw new CommandError('cannot set --all and --selector at the same time');
    if (gracePeriod === 0 && call.flags.force)
      call.warn(
        'Warning: Immediate deletion does not wait for confirmation that the running resource has been terminated. ' +
          'The resource may continue to run on the cluster indefinitely.',
      );
    const fieldSelector = call.flags['field-selector'];
    const selected = await selectObjects(call, { all, fieldSelector, fetches: false });
    const ignoresMissing =
      call.flags['ignore-not-found'] ||
      (!call.given.has('ignore-not-found') && (all || `${call.flags.selector}${fieldSelector}` !== ''));
    const errors = selected.errors.filter((error) => !ignoresMissing || !isReason(error, 'NotFound'));
    if (call.flags.interactive && !(await isConfirmed(call, selected.objects))) return;
    await deleteObjects(call, selected.objects, errors, { gracePeriod, ignoresMissing });
  },
});

/** Returns the seconds of `--grace-period`, `--now` and `--force`; -1 for those of the object. @throws CommandError */
function gracePeriodOf({ flags }: DeleteCall): number {
  const written = flags['grace-period'];
  if (flags.now && written !== -1) throw new CommandError('--now and --grace-period cannot be specified together');
  if (flags.force && written > 0)
    throw new CommandError('--force and --grace-period greater than 0 cannot be specified together');
  if (flags.now || (written === 0 && !flags.force)) return 1;
  return flags.force ? 0 : written;
}

async function isConfirmed(call: DeleteCall, objects: readonly SelectedObject[]): Promise<boolean> {
  call.print(`You are about to delete the following ${objects.length} resource(s):`);
  for (const one of objects) call.print(referenceOf(one));
  call.write('Do you want to continue? (y/n): ');
  for await (const answer of call.terminal.input) {
    if (/^\s*y\s*$/i.test(answer)) return true;
    break;
  }
  call.print('deletion is cancelled');
  return false;
}

interface DeletionDetails {
  readonly gracePeriod: number;
  readonly ignoresMissing?: boolean;
}

type DeletionCall = Invocation<typeof deletionFlags>;

/** Deletes objects, and waits for their end. @throws CommandError for those that could not be deleted */
export async function deleteObjects(
  call: DeletionCall,
  objects: readonly SelectedObject[],
  errors: Error[],
  { gracePeriod, ignoresMissing = false }: DeletionDetails,
): Promise<void> {
  const deleted = new Map<SelectedObject, string | undefined>();
  const dryRun = dryRunOf(call);
  let warnsOfScope = call.hasNamespaceFlag && !(call.flags as Partial<DeleteCall['flags']>)['all-namespaces'];
  const act = async (one: SelectedObject) => {
    if (warnsOfScope && !one.mapping.namespaced) {
      call.warn('Warning: deleting cluster-scoped resources, not scoped to the provided namespace');
      warnsOfScope = false;
    }
    const uid = dryRun === 'client' ? undefined : await deleteOne(call, one, gracePeriod, ignoresMissing);
    if (uid === null) return;
    deleted.set(one, uid);
    printDeleted(call, one, gracePeriod === 0 ? 'force deleted' : 'deleted');
  };
  await call.forEach(objects, act, errors);
  if (objects.length === 0) return call.print('No resources found');
  if (dryRun !== 'none' || !call.flags.wait) return;
  for (const [one, uid] of deleted) {
    try {
      await waitUntilGone(call, one, uid, call.flags.timeout);
    } catch (error) {
      if (!(error instanceof FollowTimeout)) throw error;
      throw new CommandError(`timed out waiting for the condition on ${one.mapping.resource}/${one.name}`);
    }
  }
}

/** Deletes an object. Returns its uid; null where there was none, and that is no error. */
async function deleteOne(
  call: DeletionCall,
  one: SelectedObject,
  gracePeriod: number,
  ignoresMissing: boolean,
): Promise<string | undefined | null> {
  const { cascade } = call.flags;
  const body = {
    kind: 'DeleteOptions',
    apiVersion: 'v1',
    ...(gracePeriod >= 0 && { gracePeriodSeconds: gracePeriod }),
    propagationPolicy: cascade.charAt(0).toUpperCase() + cascade.slice(1),
  };
  const query = { dryRun: dryRunOf(call) === 'server' ? 'All' : undefined };
  try {
    const answer = await call.client.request('DELETE', pathOf(one.mapping, one.namespace, one.name), { body, query });
    return answer.metadata?.uid ?? answer.details?.uid;
  } catch (error) {
    if (ignoresMissing && isReason(error, 'NotFound')) return null;
    throw withSource(error, 'deleting', one.source);
  }
}

function printDeleted(call: DeletionCall, one: SelectedObject, done: string): void {
  const rehearsal = { none: '', client: ' (dry run)', server: ' (server dry run)' }[dryRunOf(call)];
  const [kind, name] = referenceOf(one).split('/');
  const isNamed = (call.flags as Partial<DeleteCall['flags']>).output === 'name';
  call.print(isNamed ? referenceOf(one) : `${kind} "${name}" ${done}${rehearsal}`);
}
