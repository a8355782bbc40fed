/** `kubectl rollout status`: follows a rollout until it is done. */

import { describeProgress } from '../../../protocol/kubernetes/kubectl/conditions.ts';
import { booleanFlag, durationFlag, numberFlag } from '../../../protocol/kubernetes/kubectl/flags.ts';
import { CommandError } from '../../../protocol/kubernetes/kubectl/kubectl-errors.ts';
import type { Invocation } from '../invocation.ts';
import { FollowTimeout, followObject } from '../resources/follow-object.ts';
import { fileFlags, selectorFlag } from '../resources/resource-flags.ts';
import { type SelectedObject, selectObjects } from '../resources/select-objects.ts';
import { defineVerb } from '../verb.ts';
import { groupKindOf } from './revisions.ts';

const flags = {
  ...fileFlags,
  ...selectorFlag,
  revision: numberFlag(),
  timeout: durationFlag(),
  watch: booleanFlag('w', true),
};

export const statusVerb = defineVerb({
  name: 'status',
  summary: 'Show the status of the rollout.',
  usage: '(TYPE NAME | TYPE/NAME) [flags]',
  examples: ['kubectl rollout status deployment/web --timeout=90s'],
  flags,
  async run(call) {
    if (call.args.length === 0 && call.flags.filename.length === 0)
      throw new CommandError('required resource not specified');
    if (call.flags.revision < 0) throw new CommandError(`revision must be a positive integer: ${call.flags.revision}`);
    const { objects, errors } = await selectObjects(call, { selectsAll: true, isLatest: true });
    if (objects.length === 0 && errors.length === 0) call.warn(`No resources found in ${call.namespace} namespace.`);
    await call.forEach(objects, (one) => follow(call, one), errors);
  },
});

async function follow(call: Invocation<typeof flags>, one: SelectedObject): Promise<void> {
  const describe = describeProgress[one.mapping.kind];
  if (describe === undefined) throw new CommandError(`no status viewer has been implemented for ${groupKindOf(one)}`);
  try {
    for await (const object of followObject(call, one, call.flags.timeout)) {
      if (object === undefined) throw new CommandError('object has been deleted');
      const [line, isDone] = describe(object, call.flags.revision);
      call.print(line);
      if (isDone || !call.flags.watch) return;
    }
  } catch (error) {
    if (error instanceof FollowTimeout) throw new CommandError('timed out waiting for the condition');
    throw error;
  }
}
