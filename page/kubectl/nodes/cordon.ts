/** `kubectl cordon` and `kubectl uncordon`: whether new pods may come to a node. */

import { CommandError, throwErrors } from '../../../protocol/kubernetes/kubectl/kubectl-errors.ts';
import type { Invocation } from '../invocation.ts';
import { selectorFlag } from '../resources/resource-flags.ts';
import { type SelectedObject, selectObjects } from '../resources/select-objects.ts';
import { dryRunOf, patchObject, printDone, writeFlags } from '../resources/write-objects.ts';
import { defineVerb } from '../verb.ts';

const cordonFlags = { ...writeFlags, ...selectorFlag };

export const cordon = defineVerb({
  name: 'cordon',
  usage: 'NODE',
  summary: 'Mark node as unschedulable.',
  examples: ['kubectl cordon node-1'],
  flags: cordonFlags,
  completes: 'nodes',
  run: async (call) => markNodes(call, await selectNodes(call), true),
});

export const uncordon = defineVerb({
  name: 'uncordon',
  usage: 'NODE',
  summary: 'Mark node as schedulable.',
  examples: ['kubectl uncordon node-1'],
  flags: cordonFlags,
  completes: 'nodes',
  run: async (call) => markNodes(call, await selectNodes(call), false),
});

/** Finds the nodes of a command line. @throws CommandError */
export async function selectNodes(call: Invocation<typeof cordonFlags>): Promise<readonly SelectedObject[]> {
  const { args, flags, given, path } = call;
  const see = `See '${path} -h' for help and examples`;
  if (args.length === 0 && !given.has('selector'))
    throw new CommandError(`USAGE: ${path.replace(/^kubectl /, '')} NODE [flags]\n${see}`);
  if (args.length > 0 && flags.selector !== '')
    throw new CommandError(`error: cannot specify both a node name and a --selector option\n${see}`);
  const names = args.map((arg) => (arg.includes('/') ? arg : `nodes/${arg}`));
  const { objects, errors } = await selectObjects(call, { args: names.length === 0 ? ['nodes'] : names });
  throwErrors(errors);
  const other = objects.find(({ mapping }) => mapping.kind !== 'Node');
  if (other === undefined) return objects;
  const { group, version, resource } = other.mapping;
  throw new CommandError(`error: expected resource of type node, got "${group}/${version}, Resource=${resource}"`);
}

/** Marks nodes, and prints what was done with each. A refusal is printed, and the others are still marked. */
export async function markNodes(
  call: Invocation<typeof writeFlags>,
  nodes: readonly SelectedObject[],
  unschedulable: boolean,
): Promise<void> {
  const verb = unschedulable ? 'cordon' : 'uncordon';
  for (const node of nodes) {
    const isMarked = (node.object.spec?.unschedulable ?? false) === unschedulable;
    try {
      const patch = { spec: { unschedulable: unschedulable || null } };
      if (!isMarked && dryRunOf(call) !== 'client') await patchObject(call, node, 'strategic', patch, { manager: '' });
      printDone(call, node.object, `${isMarked ? 'already ' : ''}${verb}ed`);
    } catch (error) {
      call.throwIfInterrupted();
      call.warn(`error: unable to ${verb} node "${node.name}": ${(error as Error).message}`);
    }
  }
}
