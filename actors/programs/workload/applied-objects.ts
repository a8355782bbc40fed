/** The objects that a program applies to the cluster when it has started, as jobs for certificates or passwords do. */

import { findKind, groupResource } from '../../../protocol/kubernetes/resources.ts';
import type { KubernetesObject } from '../../../protocol/objects.ts';
import { toleratedMessage } from '../../../protocol/rest/logged-refusal.ts';
import type { NamedTarget } from '../../client-go/api-calls.ts';
import { type BuiltInProcess, defineBuiltIn } from '../built-in-program.ts';
import { expandVariables, userOf, variablesOf } from '../pod-access.ts';
import { containsWords } from '../process-plan.ts';
import type { ApiReply } from '../program.ts';

/** The note of a request for an object. An object that exists already is changed by a second request. */
interface ObjectNote {
  written: KubernetesObject;
  isChange: boolean;
}

/** The number of objects that the program still applies. */
interface ApplierState {
  applying: number;
}

type ApplierProcess = BuiltInProcess<ApplierState, ObjectNote>;

/** The program behind `workload.applies`. The process does not end before all objects are applied. */
export const applier = defineBuiltIn<ApplierState, ObjectNote>({
  name: 'applies',
  runsIn: ({ workload }) => workload.applies !== undefined,
  onStart: applyObjects,
  onApiReply: handleApplied,
  isBusy: ({ state }) => state.applying > 0,
});

/** The annotation of an object that only some commands of an image make. It has words of their command line. */
const commandAnnotation = 'troupe/command';

const requestOptions = { deadlineMs: 60_000, retries: 11, retryMs: 5000 };

/** Creates all objects with the rights of the pod's service account. */
function applyObjects(process: ApplierProcess): void {
  const variables = variablesOf(process);
  const objects = (process.workload.applies ?? []).map((one) => withVariables(one, variables) as KubernetesObject);
  const { command = [], args = [] } = process.input.config;
  // The others belong to another command of the same image. So does a name with a flag that this command does not have.
  const named = objects.filter(
    ({ metadata: { name, annotations } }) =>
      !name.includes('$(') && containsWords([...command, ...args], annotations?.[commandAnnotation] ?? ''),
  );
  process.state = { applying: named.length };
  for (const written of named) {
    const note: ObjectNote = { written, isChange: false };
    process.callApi({ verb: 'create', object: written, ...targetOf(process, written) }, note, requestOptions);
  }
}

function changeObject(process: ApplierProcess, written: KubernetesObject): void {
  const target = { ...targetOf(process, written), fieldManager: process.input.config.name, force: true };
  const note: ObjectNote = { written, isChange: true };
  process.callApi({ verb: 'patch', patchType: 'apply', object: written, ...target }, note, requestOptions);
}

function targetOf(process: ApplierProcess, { apiVersion, kind, metadata }: KubernetesObject): NamedTarget {
  const known = findKind(apiVersion, kind);
  const group = apiVersion.includes('/') ? `.${apiVersion.split('/', 1)[0]}` : '';
  const resource = known === undefined ? `${kind.toLowerCase()}s${group}` : groupResource(known);
  const target: NamedTarget = { resource, name: metadata.name, ...userOf(process) };
  if (known?.namespaced !== false) target.namespace = metadata.namespace ?? process.input.namespace;
  return target;
}

function withVariables(value: unknown, variables: Readonly<Record<string, string>>): unknown {
  if (typeof value === 'string') return expandVariables(value, variables);
  if (Array.isArray(value)) return value.map((item) => withVariables(item, variables));
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([key, inner]) => [key, withVariables(inner, variables)]));
}

/** Handles the reply of the API server. A refusal ends the program with an error. */
function handleApplied(process: ApplierProcess, { error }: ApiReply, { written, isChange }: ObjectNote): void {
  if (error?.reason === 'AlreadyExists' && !isChange) {
    changeObject(process, written);
    return;
  }
  const title = `${written.kind} ${written.metadata.name}`;
  const isForbidden = error?.reason === 'Forbidden';
  // Many jobs may create their object, and not change it.
  const isKept = isChange && isForbidden;
  const isApplied = error === undefined;
  process.state.applying -= 1;
  if (isApplied || isKept) process.log(isKept ? `${title} exists already` : `applied ${title}`);
  else process.log(`error: ${title}: ${error.message}`, 'stderr');
  const isTolerated = isKept || (isForbidden && process.workload.mayBeRefused === true);
  if (isTolerated) process.actor.log('debug', toleratedMessage);
  if (isApplied || isTolerated) process.updateEnd();
  else process.exit(1);
}
