/** `kubectl scale`: sets how many pods there are. */

import {
  booleanFlag,
  durationFlag,
  numberFlag,
  required,
  textFlag,
} from '../../../protocol/kubernetes/kubectl/flags.ts';
import { CommandError, throwErrors } from '../../../protocol/kubernetes/kubectl/kubectl-errors.ts';
import { pathOf } from '../../../protocol/kubernetes/kubectl/requests.ts';
import type { Invocation } from '../invocation.ts';
import { FollowTimeout, followObject } from '../resources/follow-object.ts';
import { fileFlags, selectorFlag } from '../resources/resource-flags.ts';
import { type SelectedObject, selectObjects } from '../resources/select-objects.ts';
import { dryRunOf, patchObject, printDone, writeFlags } from '../resources/write-objects.ts';
import { defineVerb } from '../verb.ts';

const flags = {
  ...writeFlags,
  ...fileFlags,
  ...selectorFlag,
  all: booleanFlag(),
  'current-replicas': numberFlag(-1),
  replicas: required(numberFlag()),
  'resource-version': textFlag(),
  timeout: durationFlag(),
};

export const scale = defineVerb({
  name: 'scale',
  summary: 'Set a new size for a deployment, replica set, or replication controller.',
  usage: '[--current-replicas=count] --replicas=COUNT (-f FILENAME | TYPE NAME)',
  examples: ['kubectl scale deployment web --replicas=3', 'kubectl scale --replicas=0 deployment/web deployment/api'],
  flags,
  async run(call) {
    const { replicas, all } = call.flags;
    if (replicas < 0)
      throw new CommandError('The --replicas=COUNT flag is required, and COUNT must be greater than or equal to 0');
    const { objects, errors } = await selectObjects(call, { selectsAll: all, all });
    if (objects.length === 0) {
      const why = errors.length === 0 ? '' : ` ${errors[0]!.message}`;
      throw new CommandError(`no objects passed to scale${why}`);
    }
    for (const one of objects) {
      if (dryRunOf(call) !== 'client') await scaleOne(call, one);
      printDone(call, one.object, 'scaled');
    }
    throwErrors(errors);
  },
});

async function scaleOne(call: Invocation<typeof flags>, one: SelectedObject): Promise<void> {
  const { replicas, timeout } = call.flags;
  await checkPrecondition(call, one);
  const options = { manager: '', subresource: 'scale' };
  await patchObject(call, one, 'merge', { spec: { replicas } }, options);
  if (timeout === 0 || dryRunOf(call) !== 'none') return;
  try {
    for await (const object of followObject(call, one, timeout)) {
      const { observedGeneration = 0, replicas: _, ...status } = object?.status ?? {};
      const isSeen = observedGeneration >= (object?.metadata.generation ?? 0);
      if (object === undefined || (isSeen && (status.readyReplicas ?? 0) === replicas)) return;
    }
  } catch (error) {
    if (error instanceof FollowTimeout)
      throw new CommandError(`timed out waiting for ${JSON.stringify(one.name)} to be synced`);
    throw error;
  }
}

async function checkPrecondition(call: Invocation<typeof flags>, one: SelectedObject): Promise<void> {
  const { 'current-replicas': expected, 'resource-version': version } = call.flags;
  if (expected === -1 && version === '') return;
  const { spec, metadata } = await call.client.get(pathOf(one.mapping, one.namespace, one.name, 'scale'));
  const current = spec.replicas ?? 0;
  if (expected !== -1 && current !== expected)
    throw new CommandError(`Expected replicas to be ${expected}, was ${current}`);
  if (version !== '' && metadata.resourceVersion !== version)
    throw new CommandError(`Expected resource version to be ${version}, was ${metadata.resourceVersion}`);
}
