/** A controller in Go, as a test in virtual time runs it. */

import { groupResource } from '../../../protocol/kubernetes/resources.ts';
import { InputError } from '../../../protocol/text/input-error.ts';
import { readGoModule } from '../../../runtimes/go/modules.ts';
import { findLeftOutFiles } from '../../../story/assumptions/addon-scopes.ts';
import { assumptionsOf } from '../../../story/assumptions/assumption.ts';
import { Inventory } from '../../../story/assumptions/inventory.ts';
import { findOmissions } from '../../../story/assumptions/omissions.ts';
import type { ControllerCommand } from '../controller-command.ts';
import { controllerAnnotation } from '../observed-objects.ts';
import { type AppliedObject, appliedObjects, type Workload } from '../workload.ts';
import { prepareOperator } from './operator-manifests.ts';
import type { ControllerProgram } from './program-log.ts';
import { webhookServersOf } from './webhook-secrets.ts';

/** A program, and the workload with what its manifests need. */
interface BuiltController {
  readonly controller: ControllerProgram;
  readonly workload: Workload;
}

/** Builds a Go package, or reads a `.wasm` file. @throws InputError, also if it cannot be tested with this workload */
export function buildController(command: ControllerCommand, workload: Workload): BuiltController {
  const { manifests } = workload;
  refuseWebhooks(workload.file, [...appliedObjects(workload), ...(manifests?.objects ?? [])]);
  const built = readGoModule(command.program);
  // An image of the workload may run the same program, in the ordinary way.
  const names = [`${built.names[0]}@controller`];
  const module = { ...built, names, programs: names, reusesInit: true } as const;
  const files = findLeftOutFiles({ ...module, names: [command.program] }).map(({ text = '' }) => text);
  if (manifests === undefined) {
    const webhooks = describeUnsimulated(appliedObjects(workload), workload, (name) => name === 'webhooks');
    const notes = [...files, ...webhooks.map((text) => `${text}; with --manifests the controller serves its own`)];
    return { controller: { ...command, module, notes }, workload };
  }
  const prepared = prepareOperator(command, module, workload, manifests);
  const { installation, notes } = prepared;
  const unsimulated = describeUnsimulated(
    installation.objects,
    prepared.workload,
    (name) => !saidElsewhere.includes(name),
  );
  return {
    controller: { ...command, module, installation, notes: [...files, ...notes, ...unsimulated] },
    workload: prepared.workload,
  };
}

/** The assumptions of a story that say nothing here: the controller acts on its kinds, and a workload has no traffic. */
const saidElsewhere: readonly string[] = ['kinds', 'uncalled-services', 'calls'];

/** Returns what a story would say is not simulated of some objects. */
function describeUnsimulated(
  writes: readonly AppliedObject[],
  { cluster }: Workload,
  isSaid: (name: string) => boolean,
): string[] {
  const objects = writes.map(({ kind, object }) => ({ resource: groupResource(kind), object }));
  const omissions = findOmissions(new Inventory(objects, cluster)).filter(
    ({ name, subject }) =>
      isSaid(name) && subject !== controllerAnnotation && !subject.startsWith('cert-manager.io/inject-'),
  );
  return assumptionsOf(omissions).map(({ text }) => text);
}

/** The API server cannot reach a URL. With `failurePolicy: Ignore`, the test would not even notice. */
function refuseWebhooks(file: string, writes: readonly AppliedObject[]): void {
  for (const { object, name } of writes) {
    if (webhookServersOf(object).every(({ url }) => url === undefined)) continue;
    const what = `${object.kind} ${name} has a webhook with a URL, which cannot be called in virtual time`;
    const fix = 'give it a Service and use --manifests, or test the controller as a real process';
    throw new InputError([{ file, what, fix }]);
  }
}
