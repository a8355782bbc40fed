/** A controller in Go, as a test in virtual time runs it. */

import { readGoModule } from '../../../cluster/extensions/typescript/go-modules.ts';
import type { KubernetesObject } from '../../../protocol/objects.ts';
import { InputError } from '../../../protocol/text/input-error.ts';
import type { ControllerCommand } from '../controller-command.ts';
import type { Workload } from '../workload.ts';
import type { ControllerProgram } from './program-launcher.ts';

/** Builds a Go package, or reads a `.wasm` file. @throws InputError, also if it cannot be tested with this workload */
export function buildController(command: ControllerCommand, workload: Workload): ControllerProgram {
  refuseWebhooks(workload);
  const built = readGoModule(command.program);
  // An image of the workload may run the same program, in the ordinary way.
  const names = [`${built.names[0]}@controller`];
  return { ...command, module: { ...built, names, programs: names, reusesInit: true } };
}

/** The parts of objects that name webhooks. */
interface WebhookOwner extends KubernetesObject {
  readonly webhooks?: readonly Webhook[];
  readonly spec?: { readonly conversion?: { readonly webhook?: Webhook } };
}

interface Webhook {
  readonly clientConfig?: { readonly url?: string };
}

/** The API server cannot reach the controller. With `failurePolicy: Ignore`, the test would not even notice. */
function refuseWebhooks({ file, first, steps }: Workload): void {
  for (const write of [...first, ...steps.flatMap(({ writes }) => writes)]) {
    if (write.verb !== 'apply' || !/^(?:admissionregistration|apiextensions)\./.test(write.kind.group)) continue;
    const { kind, webhooks = [], spec } = write.object as WebhookOwner;
    if ([...webhooks, spec?.conversion?.webhook].every((webhook) => webhook?.clientConfig?.url === undefined)) continue;
    const what = `${kind} ${write.name} has a webhook with a URL, which cannot be called in virtual time`;
    throw new InputError([{ file, what, fix: 'leave the webhook out, or test the controller as a real process' }]);
  }
}
