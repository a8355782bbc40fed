/** Writes objects as kubectl does: with a dry run, a field manager, and one line for what was done. */

import { type FlagValues, textFlag } from '../../../protocol/kubernetes/kubectl/flags.ts';
import { CommandError } from '../../../protocol/kubernetes/kubectl/kubectl-errors.ts';
import {
  objectPrinter,
  objectReference,
  outputFlags,
} from '../../../protocol/kubernetes/kubectl/printing/object-printer.ts';
import { type JsonFields, patchTypes, pathOf, type Query } from '../../../protocol/kubernetes/kubectl/requests.ts';
import { toRfc3339Micro } from '../../../protocol/time.ts';
import type { Invocation } from '../invocation.ts';
import type { SelectedObject } from './select-objects.ts';

/** The flags of verbs that write objects. */
export const writeFlags = {
  ...outputFlags,
  'dry-run': textFlag(undefined, 'none', { bare: 'unchanged', choices: ['client', 'none', 'server'] }),
  'field-manager': textFlag(),
};

/** `--validate`, of verbs that send whole objects. */
export const validateFlag = {
  validate: textFlag(undefined, 'strict', { bare: 'strict', choices: ['ignore', 'strict', 'warn'] }),
};

/** Where a command only tries: nowhere, in kubectl, or in the API server. */
export type DryRun = 'none' | 'client' | 'server';

/** The answers so far: a deprecated spelling is reported once. */
const dryRuns = new WeakMap<Invocation, DryRun>();

/** Returns what `--dry-run` says. @throws CommandError */
export function dryRunOf(call: Invocation): DryRun {
  return dryRuns.getOrInsertComputed(call, () => readDryRun(call));
}

function readDryRun(call: Invocation): DryRun {
  const { 'dry-run': value = 'none' } = call.flags as Partial<FlagValues<typeof writeFlags>>;
  if (value === 'none' || value === 'client' || value === 'server') return value;
  const isBoolean = /^(?:true|false|1|0|t|f)$/i.test(value);
  if (value !== 'unchanged' && !isBoolean)
    throw new CommandError(`Invalid dry-run value (${value}). Must be "none", "server", or "client".`);
  const meant = value === 'unchanged' || /^[1t]/i.test(value) ? 'client' : 'none';
  const written = isBoolean ? `--dry-run=${value} is deprecated (boolean value)` : '--dry-run is deprecated';
  call.warn(`W${klogTime(call.now())} helpers.go:702] ${written} and can be replaced with --dry-run=${meant}.`);
  return meant;
}

/** Formats a time as in the messages of Kubernetes's log. */
function klogTime(ms: number): string {
  const [, month, day, time] = /-(\d+)-(\d+)T([^Z]+)Z/.exec(toRfc3339Micro(ms)) ?? [];
  return `${month}${day} ${time}       1`;
}

/** Returns the query parameters of a write. */
function writeQuery(call: Invocation, manager: string): Query {
  const flags = call.flags as Partial<FlagValues<typeof writeFlags & typeof validateFlag>>;
  return {
    dryRun: dryRunOf(call) === 'server' ? 'All' : undefined,
    fieldManager: flags['field-manager'] || manager,
    ...(flags.validate !== undefined && { fieldValidation: validationOf(flags.validate) }),
  };
}

function validationOf(value: string): string {
  if (value === 'strict' || /^(?:true|1|t)$/i.test(value)) return 'Strict';
  if (value === 'warn') return 'Warn';
  if (value === 'ignore' || /^(?:false|0|f)$/i.test(value)) return 'Ignore';
  throw new CommandError(
    `invalid - validate option ${JSON.stringify(value)}; must be one of: strict (or true), warn, ignore (or false)`,
  );
}

/** Creates an object. @throws ServerError */
export function createObject(
  call: Invocation,
  { mapping, namespace, object }: Pick<SelectedObject, 'mapping' | 'namespace' | 'object'>,
  manager = 'kubectl-create',
): Promise<JsonFields> {
  return call.client.request('POST', pathOf(mapping, namespace), { query: writeQuery(call, manager), body: object });
}

/** Sends a patch. @throws ServerError */
export function patchObject(
  call: Invocation,
  { mapping, namespace, name }: Pick<SelectedObject, 'mapping' | 'namespace' | 'name'>,
  type: keyof typeof patchTypes,
  patch: unknown,
  { manager, subresource, query }: { manager: string; subresource?: string; query?: Query },
): Promise<JsonFields> {
  return call.client.request('PATCH', pathOf(mapping, namespace, name, subresource), {
    query: { ...writeQuery(call, manager), ...query },
    body: patch,
    contentType: patchTypes[type],
  });
}

/** Replaces an object. @throws ServerError */
export function replaceObject(
  call: Invocation,
  { mapping, namespace, name, object }: SelectedObject,
  manager: string,
  subresource?: string,
): Promise<JsonFields> {
  const path = pathOf(mapping, namespace, name, subresource);
  return call.client.request('PUT', path, { query: writeQuery(call, manager), body: object });
}

/** Prints what was done with an object, or the object itself with `-o`. */
export function printDone(call: Invocation<typeof outputFlags>, object: JsonFields, done: string): void {
  const print = objectPrinter(call);
  if (print === undefined) call.print(doneLine(call, object, done));
  else call.write(print(object));
}

/** Returns the line for what was done with an object: `pod/web created (dry run)`. */
export function doneLine(call: Invocation, object: JsonFields, done: string): string {
  const rehearsal = { none: '', client: ' (dry run)', server: ' (server dry run)' }[dryRunOf(call)];
  return `${objectReference(object)} ${done}${rehearsal}`;
}
