/** `kubectl describe`: objects with what belongs to them, and their events. */

import { booleanFlag, type FlagValues } from '../../../protocol/kubernetes/kubectl/flags.ts';
import { CommandError, isReason } from '../../../protocol/kubernetes/kubectl/kubectl-errors.ts';
import type { JsonFields } from '../../../protocol/kubernetes/kubectl/requests.ts';
import type { KubernetesObject } from '../../../protocol/objects.ts';
import type { ResourceMapping } from '../api/discovery.ts';
import type { Invocation } from '../invocation.ts';
import { selectionFlags } from '../resources/resource-flags.ts';
import { fetchObject, type SelectedObject, selectObjects } from '../resources/select-objects.ts';
import { defineVerb } from '../verb.ts';
import { clusterReader } from './cluster-reader.ts';
import { describeObject } from './describers.ts';

const describeFlags = { ...selectionFlags, 'show-events': booleanFlag('', true) };

type Call = Invocation<typeof describeFlags>;

export const describe = defineVerb({
  name: 'describe',
  usage: '(-f FILENAME | TYPE [NAME_PREFIX | -l label] | TYPE/NAME)',
  summary: 'Show details of a specific resource or group of resources.',
  examples: ['kubectl describe nodes node-1', 'kubectl describe pods -l app=web', 'kubectl describe deployment/web'],
  flags: describeFlags,
  completes: 'resources',
  async run(call) {
    const { args, flags } = call;
    if (args.length === 0 && flags.filename.length === 0 && flags.kustomize === '')
      throw new CommandError(
        'You must specify the type of resource to describe. Use "kubectl api-resources" for a complete list of supported resources.',
      );
    const { objects, errors } = await selectObjects(call, { selectsAll: true, isLatest: true });
    const isMissing = errors.length > 0 && errors.every((error) => isReason(error, 'NotFound'));
    if (isMissing && args.length === 2) return describeByPrefix(call, errors[0]!);
    let separator = '';
    const describeOne = async (one: SelectedObject) => {
      call.write(separator + (await textOf(call, one)));
      separator = '\n\n';
    };
    await call.forEach(objects, describeOne, errors);
    if (objects.length > 0) return;
    call.warn(flags['all-namespaces'] ? 'No resources found' : `No resources found in ${call.namespace} namespace.`);
  },
});

async function textOf(call: Call, one: SelectedObject): Promise<string> {
  const { 'chunk-size': chunkSize, 'show-events': showEvents } = call.flags as FlagValues<typeof describeFlags>;
  return describeObject(
    (await preferredObject(call, one)) as KubernetesObject,
    clusterReader(call.client, () => call.now(), chunkSize),
    showEvents,
  );
}

/** Returns an object in the version that its description is written for, whichever the user named. */
async function preferredObject(call: Call, { mapping, namespace, name, object }: SelectedObject): Promise<JsonFields> {
  if (mapping.isPreferred) return object;
  const isPreferred = (one: ResourceMapping) =>
    one.isPreferred && one.group === mapping.group && one.resource === mapping.resource;
  const preferred = (await call.discovery.resources(call.client)).find(isPreferred);
  return preferred === undefined ? object : fetchObject(call, { mapping: preferred, namespace, name });
}

/** Describes all objects whose names begin with what was written. @throws the first error if there are none */
async function describeByPrefix(call: Call, notFound: Error): Promise<void> {
  const [type = '', prefix = ''] = call.args;
  const { objects, errors } = await selectObjects(call, { args: [type], selectsAll: true });
  const found = objects.filter(({ name }) => name.startsWith(prefix));
  if (found.length === 0 && errors.length === 0) throw notFound;
  await call.forEach(found, async (one) => call.print(await textOf(call, one)), errors);
}
