/** `kubectl patch`: changes fields of an object. */

import { parseSmallYaml } from '../../../cluster/manifests/yaml-parser.ts';
import { booleanFlag, textFlag } from '../../../protocol/kubernetes/kubectl/flags.ts';
import { CommandError } from '../../../protocol/kubernetes/kubectl/kubectl-errors.ts';
import type { JsonFields } from '../../../protocol/kubernetes/kubectl/requests.ts';
import { applyJsonPatch } from '../../../protocol/kubernetes/patch/json-patch.ts';
import { mergePatch } from '../../../protocol/kubernetes/patch/merge-patch.ts';
import { strategicMerge } from '../../../protocol/kubernetes/patch/strategic-merge.ts';
import { schemaOf } from '../../../protocol/kubernetes/schema/schema.ts';
import type { Invocation } from '../invocation.ts';
import { fileFlags } from '../resources/resource-flags.ts';
import { selectObjects } from '../resources/select-objects.ts';
import { dryRunOf, patchObject, printDone, writeFlags } from '../resources/write-objects.ts';
import { defineVerb } from '../verb.ts';

const flags = {
  ...writeFlags,
  ...fileFlags,
  local: booleanFlag(),
  patch: textFlag('p'),
  'patch-file': textFlag(),
  subresource: textFlag(),
  type: textFlag(undefined, 'strategic', { choices: ['json', 'merge', 'strategic'] }),
};

export const patch = defineVerb({
  name: 'patch',
  summary: 'Update fields of a resource.',
  usage: '(-f FILENAME | TYPE NAME) [-p PATCH|--patch-file FILE]',
  examples: [
    `kubectl patch deployment web -p '{"spec":{"replicas":3}}'`,
    'kubectl patch node node-1 --patch-file cordon.yaml',
  ],
  flags,
  async run(call) {
    const change = readPatch(call);
    const type = call.flags.type.toLowerCase();
    if (type !== 'json' && type !== 'merge' && type !== 'strategic')
      throw new CommandError(`--type must be one of [json merge strategic], not ${JSON.stringify(call.flags.type)}`);
    const { subresource } = call.flags;
    const { objects, errors } = await selectObjects(call, { subresource });
    if (objects.length === 0 && errors.length === 0) throw new CommandError('no objects passed to patch');
    const act = async (one: (typeof objects)[number]) => {
      const patched = isLocal(call)
        ? patchHere(one.object, change, type)
        : await patchObject(call, one, type, change, { manager: 'kubectl-patch', ...(subresource && { subresource }) });
      const isSame = JSON.stringify(patched) === JSON.stringify(one.object);
      printDone(call, patched, isSame ? 'patched (no change)' : 'patched');
    };
    await call.forEach(objects, act, errors);
  },
});

function isLocal(call: Invocation<typeof flags>): boolean {
  return call.flags.local || dryRunOf(call) === 'client';
}

function readPatch(call: Invocation<typeof flags>): unknown {
  const file = call.flags['patch-file'];
  if (call.flags.patch !== '' && file !== '')
    throw new CommandError('cannot specify --patch and --patch-file together');
  if (call.flags.patch === '' && file === '')
    throw new CommandError('must specify --patch or --patch-file containing the contents of the patch');
  const text = file === '' ? call.flags.patch : call.session.files.read(file);
  if (text === undefined) throw new CommandError(`unable to read patch file: open ${file}: no such file or directory`);
  // JSON goes to the API server as it is, which says what is wrong with it.
  if (/^\s*[{[]/.test(text) && !isLocal(call)) return text;
  try {
    return parseSmallYaml(text);
  } catch (error) {
    throw new CommandError(`unable to parse ${JSON.stringify(call.flags.patch)}: yaml: ${(error as Error).message}`);
  }
}

function patchHere(object: JsonFields, change: unknown, type: 'json' | 'merge' | 'strategic'): JsonFields {
  if (type === 'json') return applyJsonPatch(object, change as never) as JsonFields;
  if (type === 'merge') return mergePatch(object, change) as JsonFields;
  return strategicMerge(object, change as JsonFields, schemaOf(object.apiVersion, object.kind));
}
