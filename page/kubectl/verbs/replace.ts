/** `kubectl replace`: writes whole objects in place of the present ones. */

import { withLastApplied } from '../../../protocol/kubernetes/kubectl/apply.ts';
import { booleanFlag, textFlag } from '../../../protocol/kubernetes/kubectl/flags.ts';
import { CommandError, withSource } from '../../../protocol/kubernetes/kubectl/kubectl-errors.ts';
import type { JsonFields } from '../../../protocol/kubernetes/kubectl/requests.ts';
import type { KubernetesObject } from '../../../protocol/objects.ts';
import { fileFlags } from '../resources/resource-flags.ts';
import { fetchObject, type SelectedObject, selectObjects } from '../resources/select-objects.ts';
import {
  createObject,
  dryRunOf,
  printDone,
  replaceObject,
  validateFlag,
  writeFlags,
} from '../resources/write-objects.ts';
import { defineVerb } from '../verb.ts';
import { deleteObjects, deletionFlags } from './delete.ts';

export const replace = defineVerb({
  name: 'replace',
  summary: 'Replace a resource by file name or stdin.',
  usage: '-f FILENAME',
  examples: ['kubectl replace -f web.yaml', 'kubectl replace --force -f pod.yaml'],
  flags: {
    ...writeFlags,
    ...validateFlag,
    ...fileFlags,
    ...deletionFlags,
    'save-config': booleanFlag(),
    subresource: textFlag(),
  },
  completes: 'none',
  async run(call) {
    const { force, filename } = call.flags;
    if (call.flags['grace-period'] >= 0 && !force) throw new CommandError('--grace-period must have --force specified');
    if (call.flags.timeout !== 0 && !force) throw new CommandError('--timeout must have --force specified');
    if (force && dryRunOf(call) !== 'none') throw new CommandError('--dry-run can not be used when --force is set');
    if (filename.length === 0) throw new CommandError('must specify --filename to replace');
    const { objects, errors } = await selectObjects(call);
    const configured = (object: JsonFields) =>
      call.flags['save-config'] ? (withLastApplied(object as KubernetesObject) as JsonFields) : object;
    if (force) {
      const gracePeriod = call.flags['grace-period'];
      await deleteObjects(call, objects, errors, { gracePeriod, ignoresMissing: true });
    }
    const act = async (one: SelectedObject) => {
      const object = configured(one.object);
      if (dryRunOf(call) === 'client') return printDone(call, object, 'replaced');
      if (force) return printDone(call, await createObject(call, { ...one, object }, 'kubectl-replace'), 'replaced');
      try {
        const { metadata } = await fetchObject(call, one);
        // A file without a version replaces whatever there is.
        const resourceVersion = object.metadata.resourceVersion ?? metadata.resourceVersion;
        const versioned = { ...object, metadata: { ...object.metadata, resourceVersion } };
        const answer = await replaceObject(
          call,
          { ...one, object: versioned },
          'kubectl-replace',
          call.flags.subresource,
        );
        printDone(call, answer, 'replaced');
      } catch (error) {
        throw withSource(error, 'replacing', one.source);
      }
    };
    await call.forEach(objects, act, errors);
  },
});
