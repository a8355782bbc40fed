/** `kubectl edit`: lets the user edit objects, and sends what was changed. */

import { booleanFlag, textFlag } from '../../../protocol/kubernetes/kubectl/flags.ts';
import { CommandError, ServerError, throwErrors } from '../../../protocol/kubernetes/kubectl/kubectl-errors.ts';
import { formatJson } from '../../../protocol/kubernetes/kubectl/printing/json-path.ts';
import { writeYaml } from '../../../protocol/kubernetes/kubectl/printing/yaml.ts';
import type { JsonFields } from '../../../protocol/kubernetes/kubectl/requests.ts';
import { groupResource } from '../../../protocol/kubernetes/resources.ts';
import type { Invocation } from '../invocation.ts';
import { patchBetween } from '../resources/pod-specs.ts';
import { fileFlags } from '../resources/resource-flags.ts';
import { type SelectedObject, selectObjects } from '../resources/select-objects.ts';
import { doneLine, patchObject, validateFlag, writeFlags } from '../resources/write-objects.ts';
import { readYamlDocuments } from '../resources/yaml-problems.ts';
import { defineVerb } from '../verb.ts';

const flags = {
  ...fileFlags,
  ...validateFlag,
  'field-manager': writeFlags['field-manager'],
  output: textFlag('o', '', { choices: ['json', 'yaml'] }),
  'output-patch': booleanFlag(),
  'save-config': booleanFlag(),
  subresource: textFlag(),
};

type EditCall = Invocation<typeof flags>;

const header = `# Please edit the object below. Lines beginning with a '#' will be ignored,
# and an empty file will abort the edit. If an error occurs while saving this file will be
# reopened with the relevant failures.
#
`;

export const edit = defineVerb({
  name: 'edit',
  summary: 'Edit a resource in the editor.',
  usage: '(RESOURCE/NAME | -f FILENAME)',
  examples: ['kubectl edit deployment/web', 'kubectl edit service web -o json'],
  flags,
  async run(call) {
    const { objects, errors } = await selectObjects(call, { selectsAll: true, isLatest: true });
    throwErrors(errors);
    if (objects.length === 0) throw new CommandError('edit cancelled, no objects found');
    const originals = objects.map((one) => ({ ...one, object: withoutManagedFields(one.object) }));
    await editUntilValid(call, originals);
  },
});

function withoutManagedFields({ metadata, ...object }: JsonFields): JsonFields {
  const { managedFields: _, ...others } = metadata;
  return { ...object, metadata: others };
}

async function editUntilValid(call: EditCall, originals: readonly SelectedObject[]): Promise<void> {
  const format = call.flags.output === 'json' ? (value: JsonFields) => `${formatJson(value)}\n` : writeYaml;
  const shown = originals.length === 1 ? originals[0]!.object : listOf(originals);
  const original = format(shown);
  let text = original;
  let reasons = '';
  for (;;) {
    const saved = await call.session.context.edit(nameOf(call, originals), header + reasons + text, call.signal);
    call.throwIfInterrupted();
    const edited = withoutComments(saved ?? text);
    if (reasons !== '' && edited === withoutComments(text))
      throw preserved(call, edited, 'Edit cancelled, no valid changes were saved.');
    if (edited === withoutComments(original)) return call.warn('Edit cancelled, no changes made.');
    if (edited.trim() === '') return call.warn('Edit cancelled, saved file was empty.');
    reasons = await save(call, originals, edited);
    if (reasons === '') return;
    text = edited;
  }
}

function nameOf(call: EditCall, originals: readonly SelectedObject[]): string {
  const { mapping, name } = originals[0]!;
  const extension = call.flags.output === 'json' ? 'json' : 'yaml';
  return originals.length === 1 ? `${mapping.singular}-${name}.${extension}` : `edit.${extension}`;
}

function listOf(originals: readonly SelectedObject[]): JsonFields {
  return { apiVersion: 'v1', items: originals.map(({ object }) => object), kind: 'List', metadata: {} };
}

function withoutComments(text: string): string {
  return text.replaceAll(/^[ \t]*#.*(?:\n|$)/gm, '');
}

/** Sends the changes. Returns the comments for the next try; empty if there is none. */
async function save(call: EditCall, originals: readonly SelectedObject[], text: string): Promise<string> {
  const documents = readYamlDocuments(text);
  const broken = documents.find(({ error }) => error !== undefined);
  if (broken !== undefined) {
    const subject = subjectOf(originals[0]!);
    call.warn(`error: ${subject} is invalid`);
    return `# ${subject} was not valid:\n# * <nil>: Invalid value: "The edited file failed validation": ${broken.error}\n#\n`;
  }
  const edited = documents.flatMap(({ value }) => (value as JsonFields).items ?? [value]) as JsonFields[];
  let reasons = '';
  for (const object of edited) {
    const one = originals.find((other) => isSame(other.object, object));
    if (one === undefined) throw preserved(call, text, 'At least one of apiVersion, kind and name was changed');
    const patch = patchBetween(one.object, object);
    if (Object.keys(patch).length === 0) {
      if (originals.length > 1) call.print(doneLine(call, object, 'skipped'));
      continue;
    }
    if (call.flags['output-patch']) call.print(`Patch: ${JSON.stringify(patch)}`);
    const { subresource } = call.flags;
    try {
      const options = { manager: 'kubectl-edit', ...(subresource && { subresource }) };
      call.print(doneLine(call, await patchObject(call, one, 'strategic', patch, options), 'edited'));
    } catch (error) {
      reasons += explainRefusal(call, one, error);
    }
  }
  return reasons;
}

/** Keeps a text that was not accepted among the files, and returns the error for it. */
function preserved(call: EditCall, text: string, message: string): CommandError {
  const path = `kubectl-edit-${Math.floor(call.now() / 1000)}.${call.flags.output === 'json' ? 'json' : 'yaml'}`;
  call.session.files.write(path, text);
  call.warn(`A copy of your changes has been stored to "${path}"`);
  return new CommandError(message);
}

function isSame(a: JsonFields, b: JsonFields): boolean {
  return a.apiVersion === b.apiVersion && a.kind === b.kind && a.metadata.name === b.metadata?.name;
}

function subjectOf({ mapping, name }: SelectedObject): string {
  return `${groupResource(mapping)} "${name}"`;
}

/** Prints what was refused, and returns the comment for the editor. @throws CommandError where editing does not help */
function explainRefusal(call: EditCall, one: SelectedObject, error: unknown): string {
  if (!(error instanceof ServerError)) throw error;
  const subject = subjectOf(one);
  if (error.reason === 'NotFound') throw new CommandError(`error: ${subject} could not be found on the server`);
  if (error.reason !== 'Invalid') throw new CommandError(`error: ${subject} could not be patched: ${error.message}`);
  call.warn(`error: ${subject} is invalid`);
  const causes = error.status.details?.causes ?? [];
  const lines = causes.map(({ field, message = '' }) => `# * ${field}: ${message.replaceAll('\n', '\n# ')}\n`);
  return `# ${subject} was not valid:\n${lines.join('')}#\n`;
}
