/** `kubectl get --watch`: the objects, and then each change to them until Ctrl-C. */

import { CommandError, throwErrors } from '../../../protocol/kubernetes/kubectl/kubectl-errors.ts';
import { objectPrinter, tableFormats } from '../../../protocol/kubernetes/kubectl/printing/object-printer.ts';
import { TabWriter } from '../../../protocol/kubernetes/kubectl/printing/tab-writer.ts';
import { type JsonFields, pathOf } from '../../../protocol/kubernetes/kubectl/requests.ts';
import { readArguments } from '../../../protocol/kubernetes/kubectl/resource-arguments.ts';
import { listPages, mappingsOf, type SelectionOptions, selectObjects } from '../resources/select-objects.ts';
import { type GetCall, tablePrinter } from './get-options.ts';

/** Prints what there is, unless only changes are wanted, and then what changes. */
export async function watchObjects(call: GetCall, options: SelectionOptions, isTable: boolean): Promise<void> {
  const { flags } = call;
  const mode = flags.watch ? '--watch' : '--watch-only';
  if (flags['sort-by'] !== '')
    call.warn(
      `warning: ${mode} requested, --sort-by will be ignored${flags.watch ? ' for watch events received' : ''}`,
    );
  const { types, names } = readArguments(call.args);
  if (types.length > 1) throw new CommandError('you may only specify a single resource type');
  const isCollection = types.length === 1 && names.length === 0;
  const source = isCollection ? await watchedCollection(call, options) : await watchedObject(call, options);
  const print = makePrinter(call, source, isTable);
  if (flags.watch) for (const object of source.objects) print(object, 'ADDED');
  const { path, query, resourceVersion } = source;
  let isRepeated = !isCollection;
  for await (const { type, object } of call.client.watch(path, {
    ...(options.accept && { accept: options.accept }),
    query: { ...options.query, ...query, resourceVersion, allowWatchBookmarks: undefined },
  })) {
    if (type === 'BOOKMARK') continue;
    if (type === 'ERROR') throw new CommandError(object.message ?? 'the watch has ended');
    // The watch of one object begins with the object itself.
    if (!isRepeated) print(object, type);
    isRepeated = false;
  }
  call.throwIfInterrupted();
}

interface WatchedSource {
  readonly mapping: Parameters<typeof tablePrinter>[1]['mapping'];
  readonly objects: readonly JsonFields[];
  readonly path: string;
  readonly query: Readonly<Record<string, string>>;
  readonly resourceVersion: string;
}

async function watchedCollection(call: GetCall, options: SelectionOptions): Promise<WatchedSource> {
  const { types } = readArguments(call.args);
  const mappings = await mappingsOf(call, types);
  if (mappings.length > 1) throw new CommandError('you may only specify a single resource type');
  const mapping = mappings[0]!;
  const { selector } = call.flags;
  const objects: JsonFields[] = [];
  let resourceVersion = '';
  for await (const page of listPages(call, mapping, { ...options, selector })) {
    resourceVersion = page.metadata?.resourceVersion ?? '';
    objects.push(...(page.kind === 'Table' ? [page] : page.items));
  }
  return {
    mapping,
    objects,
    resourceVersion,
    path: pathOf(mapping, call.flags['all-namespaces'] ? undefined : call.namespace),
    query: { labelSelector: selector, fieldSelector: options.fieldSelector ?? '' },
  };
}

async function watchedObject(call: GetCall, options: SelectionOptions): Promise<WatchedSource> {
  const { objects, errors } = await selectObjects(call, options);
  throwErrors(errors);
  if (objects.length !== 1)
    throw new CommandError(
      'watch is only supported on individual resources and resource collections - ' +
        (objects.length > 1 ? 'more than 1 resource was found' : `${objects.length} resources were found`),
    );
  const { mapping, namespace, name, object } = objects[0]!;
  const query = { fieldSelector: `metadata.name=${name}` };
  return { mapping, objects: [object], path: pathOf(mapping, namespace), query, resourceVersion: '0' };
}

function makePrinter(
  call: GetCall,
  source: WatchedSource,
  isTable: boolean,
): (object: JsonFields, type: string) => void {
  const showsEvents = call.flags['output-watch-events'];
  if (!isTable) {
    const print = objectPrinter(call, tableFormats)!;
    return (object, type) => call.write(print(showsEvents ? { object, type } : object));
  }
  const writer = new TabWriter((text) => call.write(text));
  const printer = tablePrinter(call, source, false);
  return (object, type) => {
    printer.print(object, writer, showsEvents ? type : undefined);
    writer.flush();
  };
}
