/** `kubectl label` and `kubectl annotate`: change the metadata of objects by `key=value` and `key-`. */

import { ownField } from '../../../protocol/copy-object.ts';
import { booleanFlag, textFlag } from '../../../protocol/kubernetes/kubectl/flags.ts';
import { CommandError } from '../../../protocol/kubernetes/kubectl/kubectl-errors.ts';
import {
  annotations,
  type KeyChanges,
  labels,
  type MetadataField,
} from '../../../protocol/kubernetes/kubectl/metadata-changes.ts';
import { splitPairs } from '../../../protocol/kubernetes/kubectl/resource-arguments.ts';
import type { Invocation } from '../invocation.ts';
import { fileFlags, selectorFlag } from '../resources/resource-flags.ts';
import { type SelectedObject, selectObjects } from '../resources/select-objects.ts';
import { dryRunOf, patchObject, printDone, writeFlags } from '../resources/write-objects.ts';
import { defineVerb } from '../verb.ts';

const flags = {
  ...writeFlags,
  ...fileFlags,
  ...selectorFlag,
  all: booleanFlag(),
  'all-namespaces': booleanFlag('A'),
  'field-selector': textFlag(),
  list: booleanFlag(),
  overwrite: booleanFlag(),
  'resource-version': textFlag(),
};

type MetadataCall = Invocation<typeof flags>;

export const label = defineVerb({
  name: 'label',
  summary: 'Update the labels on a resource.',
  usage: '[--overwrite] (-f FILENAME | TYPE NAME) KEY_1=VAL_1 ... KEY_N=VAL_N',
  examples: [
    'kubectl label pod web tier=front',
    'kubectl label node node-1 disk-',
    'kubectl label pods --all status=ok --overwrite',
  ],
  flags,
  run: (call) => changeMetadata(call, labels),
});

export const annotate = defineVerb({
  name: 'annotate',
  summary: 'Update the annotations on a resource.',
  usage: '[--overwrite] (-f FILENAME | TYPE NAME) KEY_1=VAL_1 ... KEY_N=VAL_N',
  examples: ["kubectl annotate deployment web note='my front end'", 'kubectl annotate deployment web note-'],
  flags,
  run: (call) => changeMetadata(call, annotations),
});

async function changeMetadata(call: MetadataCall, kind: MetadataField): Promise<void> {
  const { args, pairs } = splitPairs(call.args, kind.word, true);
  const changes = kind.parse(pairs);
  const { list, all, selector, output, filename } = call.flags;
  if (list && output !== '') throw new CommandError('--list and --output may not be specified together');
  if (all && selector !== '') throw new CommandError('cannot set --all and --selector at the same time');
  if (args.length === 0 && filename.length === 0)
    throw new CommandError('one or more resources must be specified as <resource> <name> or <resource>/<name>');
  if (pairs.length === 0 && !list) throw new CommandError(`at least one ${kind.word} update is required`);
  const options = { args, all, selectsAll: all, fieldSelector: call.flags['field-selector'], isLatest: true };
  const { objects, errors, isSingle } = await selectObjects(call, options);
  const act = (one: SelectedObject) =>
    list ? listMetadata(call, one, kind, isSingle) : changeOne(call, one, kind, changes);
  await call.forEach(objects, act, errors);
}

async function listMetadata(
  call: MetadataCall,
  { object, mapping, name }: SelectedObject,
  { field }: MetadataField,
  isSingle: boolean,
): Promise<void> {
  if (!isSingle) call.print(`Listing ${field} for ${mapping.kind}.${mapping.group}/${name}:`);
  for (const [key, value] of Object.entries(object.metadata[field] ?? {}).sort())
    call.print(`${isSingle ? '' : ' '}${key}=${value}`);
}

async function changeOne(
  call: MetadataCall,
  one: SelectedObject,
  kind: MetadataField,
  changes: KeyChanges,
): Promise<void> {
  const { object } = one;
  const { field } = kind;
  const current: Record<string, string> = object.metadata[field] ?? {};
  const isRehearsal = dryRunOf(call) === 'client';
  if (kind === labels && !isRehearsal) {
    const missing = Object.keys(changes).filter((key) => changes[key] === null && !Object.hasOwn(current, key));
    for (const key of missing) call.print(`label ${JSON.stringify(key)} not found.`);
  }
  if (!call.flags.overwrite) kind.findOverwrites(current, changes);
  const changed = Object.entries({ ...current, ...changes }).filter(([, value]) => value !== null);
  const metadata = { ...object.metadata, [field]: Object.fromEntries(changed) };
  if (changed.length === 0 && object.metadata[field] === undefined) delete metadata[field];
  const after = { ...object, metadata };
  const done = kind.describe(object, after, call.flags.overwrite);
  if (isRehearsal) return printDone(call, after, done);
  const differing = Object.entries(changes).filter(([key, value]) => (ownField(current, key) ?? null) !== value);
  const resourceVersion = call.flags['resource-version'] || undefined;
  const patch = differing.length === 0 ? {} : { metadata: { [field]: Object.fromEntries(differing), resourceVersion } };
  const answer = await patchObject(call, one, 'merge', patch, {
    manager: `kubectl-${kind.word === 'label' ? 'label' : 'annotate'}`,
  });
  printDone(call, answer, done);
}
