/** `kubectl wait`: waits until objects exist, are gone, or are in a state. */

import { readCondition, type WaitCondition } from '../../../protocol/kubernetes/kubectl/conditions.ts';
import { booleanFlag, durationFlag, textFlag } from '../../../protocol/kubernetes/kubectl/flags.ts';
import { CommandError, isReason, throwErrors } from '../../../protocol/kubernetes/kubectl/kubectl-errors.ts';
import { outputFlags } from '../../../protocol/kubernetes/kubectl/printing/object-printer.ts';
import type { JsonFields } from '../../../protocol/kubernetes/kubectl/requests.ts';
import type { Invocation } from '../invocation.ts';
import { FollowTimeout, followObject, waitUntilGone } from '../resources/follow-object.ts';
import { selectionFlags } from '../resources/resource-flags.ts';
import { type SelectedObject, selectObjects } from '../resources/select-objects.ts';
import { printDone } from '../resources/write-objects.ts';
import { defineVerb } from '../verb.ts';

const flags = {
  ...selectionFlags,
  ...outputFlags,
  all: booleanFlag(),
  'field-selector': textFlag(),
  for: textFlag(undefined, '', { choices: ['condition=', 'create', 'delete', 'jsonpath='] }),
  timeout: durationFlag(30_000),
};

type WaitCall = Invocation<typeof flags>;

const weekMs = 604_800_000;
/** How often `--for=create` looks. */
const lookEveryMs = 500;

export const wait = defineVerb({
  name: 'wait',
  summary: 'Wait for a specific condition on one or many resources.',
  usage:
    "([-f FILENAME] | TYPE NAME | TYPE [(-l label | --all)]) [--for=create|--for=delete|--for condition=available|--for=jsonpath='{}'[=value]]",
  examples: [
    'kubectl wait --for=condition=Ready pod/web',
    'kubectl wait --for=delete pod/web --timeout=60s',
    "kubectl wait --for=jsonpath='{.status.phase}'=Running pod/web",
  ],
  flags,
  async run(call) {
    const goal = call.flags.for.toLowerCase();
    const isMet = goal === 'delete' || goal === 'create' ? undefined : readCondition(call.flags.for);
    const timeout = call.flags.timeout < 0 ? weekMs : call.flags.timeout;
    if (goal === 'create') await waitForCreation(call, timeout);
    const { objects, errors } = await select(call);
    const left = errors.filter((error) => goal !== 'delete' || !isReason(error, 'NotFound'));
    if (objects.length === 0 && left.length === 0 && goal !== 'delete')
      throw new CommandError('no matching resources found');
    const act = async (one: SelectedObject) => {
      const object = goal === 'create' ? one.object : await waitFor(call, one, isMet, timeout);
      printDone(call, object, 'condition met');
    };
    await call.forEach(objects, act, left);
  },
});

function select(call: WaitCall) {
  const { all, 'field-selector': fieldSelector } = call.flags;
  return selectObjects(call, { all, selectsAll: all, fieldSelector, isLatest: true });
}

async function waitForCreation(call: WaitCall, timeout: number): Promise<void> {
  const end = call.now() + timeout;
  for (;;) {
    const { errors } = await select(call);
    const others = errors.filter((error) => !isReason(error, 'NotFound'));
    throwErrors(others);
    if (errors.length === 0) return;
    if (call.now() >= end) throw new CommandError('timed out waiting for the condition');
    await call.sleep(lookEveryMs);
  }
}

async function waitFor(
  call: WaitCall,
  one: SelectedObject,
  isMet: WaitCondition | undefined,
  timeout: number,
): Promise<JsonFields> {
  const where = `${one.mapping.resource}/${one.name}`;
  try {
    if (timeout === 0) {
      if (isMet?.(one.object)) return one.object;
      throw new CommandError(`condition not met for ${where}`);
    }
    if (isMet === undefined) {
      await waitUntilGone(call, one, one.object.metadata.uid, timeout);
      return one.object;
    }
    for await (const object of followObject(call, one, timeout)) {
      if (object !== undefined && isMet(object)) return object;
    }
  } catch (error) {
    if (error instanceof FollowTimeout) throw new CommandError(`timed out waiting for the condition on ${where}`);
    throw error;
  }
  return one.object;
}
