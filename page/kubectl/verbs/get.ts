/** `kubectl get`: tables of objects, or the objects themselves. */

import {
  CommandError,
  isReason,
  throwErrors,
  usageMessage,
} from '../../../protocol/kubernetes/kubectl/kubectl-errors.ts';
import { objectPrinter, tableFormats } from '../../../protocol/kubernetes/kubectl/printing/object-printer.ts';
import { sortByField } from '../../../protocol/kubernetes/kubectl/printing/sort-objects.ts';
import { TabWriter } from '../../../protocol/kubernetes/kubectl/printing/tab-writer.ts';
import { tableAccept } from '../../../protocol/kubernetes/kubectl/printing/table-printer.ts';
import type { JsonFields } from '../../../protocol/kubernetes/kubectl/requests.ts';
import { groupResource } from '../../../protocol/kubernetes/resources.ts';
import { type SelectedObject, type SelectionOptions, selectObjects } from '../resources/select-objects.ts';
import { defineVerb } from '../verb.ts';
import { type GetCall, getFlags, tablePrinter } from './get-options.ts';
import { watchObjects } from './get-watch.ts';

export const get = defineVerb({
  name: 'get',
  summary: 'Display one or many resources.',
  usage: '(TYPE[.VERSION][.GROUP] [NAME | -l label] | TYPE[.VERSION][.GROUP]/NAME ...) [flags]',
  examples: [
    'kubectl get pods',
    'kubectl get pods -o wide -w',
    'kubectl get deployment,service -n shop',
    "kubectl get pods -o jsonpath='{.items[*].status.podIP}'",
  ],
  flags: getFlags,
  async run(call) {
    const { raw, output } = call.flags;
    if (raw !== '') return call.write(await call.client.text('GET', raw));
    checkFlags(call);
    const isTable = (output === '' && call.flags.template === '') || output === 'wide';
    const options = selectionOptions(call, isTable);
    if (call.flags.watch || call.flags['watch-only']) return watchObjects(call, options, isTable);
    if (isTable) await printTables(call, options);
    else await printObjects(call, options);
  },
});

function selectionOptions({ flags }: GetCall, isTable: boolean): SelectionOptions {
  return {
    selectsAll: true,
    isLatest: true,
    fieldSelector: flags['field-selector'],
    subresource: flags.subresource,
    ...(isTable && { accept: tableAccept }),
    ...(isTable && flags['sort-by'] !== '' && { query: { includeObject: 'Object' } }),
  };
}

function checkFlags(call: GetCall): void {
  const { flags, args, path } = call;
  if (flags['show-labels'] && flags.output !== '' && flags.output !== 'wide')
    throw new CommandError(`--show-labels option cannot be used with ${flags.output} printer`);
  if (flags['output-watch-events'] && !(flags.watch || flags['watch-only']))
    throw new CommandError('--output-watch-events option can only be used with --watch or --watch-only');
  if (args.length > 0 || flags.filename.length > 0 || flags.kustomize !== '') return;
  call.warn(
    'You must specify the type of resource to get. Use "kubectl api-resources" for a complete list of supported resources.\n',
  );
  throw usageMessage(
    'Required resource not specified.\nUse "kubectl explain <resource>" for a detailed description of that resource (e.g. kubectl explain pods).',
    path,
  );
}

async function select(call: GetCall, options: SelectionOptions) {
  const selected = await selectObjects(call, options);
  if (!call.flags['ignore-not-found']) return selected;
  return { ...selected, errors: selected.errors.filter((error) => !isReason(error, 'NotFound')) };
}

async function printTables(call: GetCall, options: SelectionOptions): Promise<void> {
  const { objects, errors } = await select(call, options);
  const kinds = new Set(objects.map(({ mapping }) => mapping));
  let written = false;
  let separates = false;
  const writer = new TabWriter((text) => {
    call.write(separates ? `\n${text}` : text);
    written = true;
    separates = false;
  });
  for (const { first, tables } of groupByKind(sortTables(call, objects))) {
    writer.forgetWidths();
    separates = written && !call.flags['no-headers'];
    const printer = tablePrinter(call, first, kinds.size > 1);
    for (const table of tables) printer.print(table, writer);
    writer.flush();
  }
  const isNamespaced = !call.flags['all-namespaces'] && objects.every(({ mapping }) => mapping.namespaced);
  if (!written && errors.length === 0 && !call.flags['ignore-not-found'])
    call.warn(isNamespaced ? `No resources found in ${call.namespace} namespace.` : 'No resources found');
  throwErrors(errors);
}

/** Joins the tables of one kind that follow each other. */
function groupByKind(objects: readonly SelectedObject[]): { first: SelectedObject; tables: JsonFields[] }[] {
  const groups: { first: SelectedObject; tables: JsonFields[] }[] = [];
  for (const one of objects) {
    const last = groups.at(-1);
    if (last !== undefined && groupResource(last.first.mapping) === groupResource(one.mapping))
      last.tables.push(one.object);
    else groups.push({ first: one, tables: [one.object] });
  }
  return groups;
}

/**
 * Sorts the rows of a table. As in kubectl, tables of several kinds are compared by fields of their own, and a table is
 * empty if no row has the field.
 */
function sortTables({ flags }: GetCall, objects: readonly SelectedObject[]): readonly SelectedObject[] {
  const field = flags['sort-by'];
  if (field === '') return objects;
  const ordered = objects.length > 1 ? sortByField(objects, field, ({ object }) => object) : objects;
  return ordered.map((one) => ({ ...one, object: { ...one.object, rows: sortRows(one.object.rows ?? [], field) } }));
}

function sortRows(rows: readonly JsonFields[], field: string): readonly JsonFields[] {
  try {
    return sortByField(rows, field, ({ object }) => object);
  } catch {
    return [];
  }
}

async function printObjects(call: GetCall, options: SelectionOptions): Promise<void> {
  const print = objectPrinter(call, tableFormats)!;
  const { objects, errors, isSingle } = await select(call, options);
  if (isSingle && errors.length > 0) throwErrors(errors);
  if (objects.length === 0 && call.flags['ignore-not-found']) return throwErrors(errors);
  if (isSingle) call.write(print(objects[0]!.object));
  else {
    const field = call.flags['sort-by'];
    const items = objects.map(({ object }) => object);
    const sorted = field === '' ? items : sortByField(items, field, (item) => item);
    call.write(print({ apiVersion: 'v1', items: sorted, kind: 'List', metadata: { resourceVersion: '' } }));
  }
  throwErrors(errors);
}
