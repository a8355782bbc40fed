/** `kubectl create`: creates the objects of files, or one from flags. */

import { withLastApplied } from '../../../protocol/kubernetes/kubectl/apply.ts';
import { booleanFlag, textFlag } from '../../../protocol/kubernetes/kubectl/flags.ts';
import { CommandError, usageMessage, withSource } from '../../../protocol/kubernetes/kubectl/kubectl-errors.ts';
import type { JsonFields } from '../../../protocol/kubernetes/kubectl/requests.ts';
import type { KubernetesObject } from '../../../protocol/objects.ts';
import { fileFlags, selectorFlag } from '../resources/resource-flags.ts';
import { type SelectedObject, selectObjects } from '../resources/select-objects.ts';
import { createObject, dryRunOf, printDone, validateFlag, writeFlags } from '../resources/write-objects.ts';
import { defineVerb, type Verb } from '../verb.ts';
import { accessCreations } from './access.ts';
import { configurationCreations } from './configuration.ts';
import { limitCreations } from './limits.ts';
import { networkCreations } from './network.ts';
import { workloadCreations } from './workloads.ts';

const fromFiles = defineVerb({
  name: 'create',
  summary: 'Create a resource from a file or from stdin.',
  usage: '-f FILENAME',
  examples: [
    'kubectl create -f web.yaml',
    'kubectl create deployment web --image=nginx --replicas=2',
    'kubectl create configmap settings --from-literal=colour=red --dry-run=client -o yaml',
  ],
  flags: {
    ...writeFlags,
    ...validateFlag,
    ...fileFlags,
    ...selectorFlag,
    raw: textFlag(),
    'save-config': booleanFlag(),
  },
  async run(call) {
    const { filename, raw } = call.flags;
    if (call.args.length > 0) throw usageMessage(`Unexpected args: [${call.args.join(' ')}]`, call.path);
    if (filename.length === 0) throw new CommandError('must specify one of -f and -k');
    if (raw !== '') {
      const body = filename[0] === '-' ? call.stdin : call.session.files.read(filename[0]!);
      return call.write(await call.client.text('POST', raw, { body: body ?? '' }));
    }
    const { objects, errors } = await selectObjects(call);
    if (objects.length === 0 && errors.length === 0) throw new CommandError('no objects passed to create');
    const act = async (one: SelectedObject) => {
      const saved = call.flags['save-config'];
      const object = saved ? (withLastApplied(one.object as KubernetesObject) as JsonFields) : one.object;
      if (dryRunOf(call) === 'client') return printDone(call, object, 'created');
      try {
        printDone(call, await createObject(call, { ...one, object }), 'created');
      } catch (error) {
        throw withSource(error, 'creating', one.source);
      }
    };
    await call.forEach(objects, act, errors);
  },
});

export const create: Verb = {
  ...fromFiles,
  verbs: [
    ...workloadCreations,
    ...networkCreations,
    ...configurationCreations,
    ...accessCreations,
    ...limitCreations,
  ].sort((a, b) => (a.name < b.name ? -1 : 1)),
};
