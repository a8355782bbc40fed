/** `kubectl label` and `kubectl annotate`: change the metadata of objects by `key=value` and `key-`. */

import { ownField, setField } from '../../../protocol/copy-object.ts';
import { labelValue } from '../../../protocol/kubernetes/names.ts';
import type { JsonFields } from '../api/rest-client.ts';
import { booleanFlag, textFlag } from '../flags.ts';
import type { Invocation } from '../invocation.ts';
import { CommandError, throwErrors } from '../kubectl-errors.ts';
import { splitPairs } from '../resources/resource-arguments.ts';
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

/** New values, and null for keys that go. */
type KeyChanges = Readonly<Record<string, string | null>>;

/** What is different between labels and annotations. */
interface MetadataField {
  readonly field: 'labels' | 'annotations';
  readonly word: 'label' | 'annotation';
  readonly parse: (pairs: readonly string[]) => KeyChanges;
  readonly findOverwrites: (current: Readonly<Record<string, string>>, changes: KeyChanges) => void;
  readonly describe: (before: JsonFields, after: JsonFields, overwrites: boolean) => string;
}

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

const labels: MetadataField = {
  field: 'labels',
  word: 'label',
  parse(pairs) {
    const changes: Record<string, string | null> = {};
    for (const pair of pairs) {
      const [key = '', value, ...more] = pair.split('=');
      if (value === undefined) {
        if (!pair.endsWith('-')) throw new CommandError(`unknown label spec: ${pair}`);
        setOnce(changes, pair.slice(0, -1), null, 'can not both modify and remove a label in the same command');
        continue;
      }
      if (more.length > 0) throw new CommandError(`invalid label spec: ${pair}`);
      const problems = labelValue(value);
      if (problems.length > 0)
        throw new CommandError(`invalid label value: ${JSON.stringify(pair)}: ${problems.join(';')}`);
      setOnce(changes, key, value, 'can not both modify and remove a label in the same command');
    }
    return changes;
  },
  findOverwrites(current, changes) {
    const errors = findChanged(current, changes).map(
      ([key, value]) => new CommandError(`'${key}' already has a value (${value}), and --overwrite is false`),
    );
    throwErrors(errors);
  },
  describe(before, after, overwrites) {
    const [old, changed] = [JSON.stringify(before), JSON.stringify(after)];
    if (old === changed) return 'not labeled';
    return !overwrites && changed.length < old.length ? 'unlabeled' : 'labeled';
  },
};

/** The annotation that may always be changed. */
const changeCause = 'kubernetes.io/change-cause';

const annotations: MetadataField = {
  field: 'annotations',
  word: 'annotation',
  parse(pairs) {
    const changes: Record<string, string | null> = {};
    const wrong: string[] = [];
    for (const pair of pairs) {
      const equals = pair.indexOf('=');
      const message = 'can not both modify and remove the following annotation(s) in the same command: ';
      if (equals > 0) setOnce(changes, pair.slice(0, equals), pair.slice(equals + 1), message + pair.slice(0, equals));
      else if (pair.endsWith('-') && pair !== '-')
        setOnce(changes, pair.slice(0, -1), null, message + pair.slice(0, -1));
      else wrong.push(pair);
    }
    if (wrong.length > 0) throw new CommandError(`invalid annotation format: ${wrong.join(', ')}`);
    return changes;
  },
  findOverwrites(current, changes) {
    const changed = findChanged(current, changes).filter(([key]) => key !== changeCause);
    if (changed.length === 0) return;
    const list = changed.map(([key, value]) => `'${key}' already has a value (${value})`).join('; ');
    throw new CommandError(`--overwrite is false but found the following declared annotation(s): ${list}`);
  },
  describe: () => 'annotated',
};

function setOnce(changes: Record<string, string | null>, key: string, value: string | null, problem: string): void {
  const before = ownField(changes, key);
  if (before !== undefined && (before === null) !== (value === null)) throw new CommandError(problem);
  setField(changes, key, value);
}

function findChanged(current: Readonly<Record<string, string>>, changes: KeyChanges): [string, string][] {
  const isOther = ([key, value]: [string, string]) => typeof changes[key] === 'string' && changes[key] !== value;
  return Object.entries(current).filter(isOther);
}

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
