/** `kubectl taint`: adds taints to nodes, changes or removes them. */

import { booleanFlag } from '../../../protocol/kubernetes/kubectl/flags.ts';
import { CommandError } from '../../../protocol/kubernetes/kubectl/kubectl-errors.ts';
import {
  changeTaints,
  parseTaints,
  removesTaint,
  type TaintChanges,
} from '../../../protocol/kubernetes/kubectl/taints.ts';
import type { Node } from '../../../protocol/objects.ts';
import type { Invocation } from '../invocation.ts';
import { selectorFlag } from '../resources/resource-flags.ts';
import { type SelectedObject, selectObjects } from '../resources/select-objects.ts';
import { dryRunOf, patchObject, printDone, validateFlag, writeFlags } from '../resources/write-objects.ts';
import { defineVerb } from '../verb.ts';

const taintFlags = {
  ...writeFlags,
  ...validateFlag,
  ...selectorFlag,
  overwrite: booleanFlag(),
  all: booleanFlag(),
};

export const taint = defineVerb({
  name: 'taint',
  usage: 'NODE NAME KEY_1=VAL_1:TAINT_EFFECT_1 ... KEY_N=VAL_N:TAINT_EFFECT_N',
  summary: 'Update the taints on one or more nodes.',
  examples: ['kubectl taint nodes node-1 dedicated=db:NoSchedule', 'kubectl taint nodes node-1 dedicated-'],
  flags: taintFlags,
  completes: 'nodes',
  async run(call) {
    const { flags, path } = call;
    const { resources, specs } = splitArguments(call.args);
    const changes = parseTaints(specs, (text) => new CommandError(`${text}\nSee '${path} -h' for help and examples`));
    const mapping = await call.discovery.find(call.client, resources[0]!);
    if (mapping.kind !== 'Node')
      throw new CommandError(`invalid resource type ${resources[0]!.toLowerCase()}, only node types are supported`);
    checkConflicts(changes);
    if (flags.all && flags.selector !== '')
      throw new CommandError("setting 'all' parameter with a non empty selector is prohibited");
    const isNamed = !flags.all && flags.selector === '';
    if (isNamed && resources.length < 2)
      throw new CommandError("at least one resource name must be specified since 'all' parameter is not set");
    const { objects, errors } = await selectObjects(call, {
      args: isNamed ? ['nodes', ...resources.slice(1)] : ['nodes'],
      all: flags.all,
    });
    await call.forEach(objects, (node) => taintNode(call, node, changes), errors);
  },
});

/** Separates `nodes node-1` from the taints after them. @throws CommandError */
function splitArguments(args: readonly string[]): { resources: readonly string[]; specs: readonly string[] } {
  const isTaint = (arg: string) => /[=:]|-$/.test(arg);
  const first = args.findIndex(isTaint);
  const resources = first < 0 ? args : args.slice(0, first);
  const specs = first < 0 ? [] : args.slice(first);
  const misplaced = specs.find((arg) => !isTaint(arg));
  if (misplaced !== undefined)
    throw new CommandError(`all resources must be specified before taint changes: ${misplaced}`);
  if (resources.length === 0) throw new CommandError('one or more resources must be specified as <resource> <name>');
  if (specs.length === 0) throw new CommandError('at least one taint update is required');
  return { resources, specs };
}

function checkConflicts({ added, removed }: TaintChanges): void {
  const conflicts = removed.flatMap((one) =>
    added.filter((other) => removesTaint(one, other)).map(() => `${one.key}=${one.effect}`),
  );
  if (conflicts.length > 0)
    throw new CommandError(
      `can not both modify and remove the following taint(s) in the same command: ${conflicts.join(', ')}`,
    );
}

async function taintNode(
  call: Invocation<typeof taintFlags>,
  node: SelectedObject,
  changes: TaintChanges,
): Promise<void> {
  const { overwrite } = call.flags;
  const { added, removed } = changes;
  const taints = changeTaints(node.object as Node, changes, overwrite, (text) => new CommandError(text));
  const hasAdded = added.length > 0;
  const done = overwrite || (hasAdded && removed.length > 0) ? 'modified' : hasAdded ? 'tainted' : 'untainted';
  const patch = { spec: { taints: taints.length === 0 ? null : taints } };
  if (dryRunOf(call) !== 'client') await patchObject(call, node, 'merge', patch, { manager: 'kubectl-taint' });
  // Without "(dry run)", unlike other verbs.
  if (call.flags.output === '') call.print(`node/${node.name} ${done}`);
  else printDone(call, node.object, done);
}
