/** Reads a recording of kwokctl: YAML documents, first all objects, then every change with its time. */

import { splitJsonObjects } from '../../../cluster/manifests/json-objects.ts';
import { yamlOptions } from '../../../cluster/manifests/manifests.ts';
import { decodeBeginning } from '../../../cluster/manifests/text-file.ts';
import { parseOnlyDocument } from '../../../cluster/manifests/yaml-parser.ts';
import { explainParserError } from '../../../cluster/manifests/yaml-text.ts';
import { objectKey } from '../../../protocol/kubernetes/meta.ts';
import { QuantityError } from '../../../protocol/kubernetes/quantity.ts';
import { apiVersionOf, findResource } from '../../../protocol/kubernetes/resources.ts';
import type { KubernetesObject } from '../../../protocol/objects.ts';
import { InputError } from '../../../protocol/text/input-error.ts';
import { parseJson } from '../../../protocol/text/parse-json.ts';
import { toRfc3339Micro } from '../../../protocol/time.ts';
import { applyRecordedPatch } from '../apply-patch.ts';
import { logFilter } from '../dump.ts';
import { isPrintedUse, type PodMetrics, podUseOf, readPrintedUse } from '../pod-use.ts';
import { anyMap, anyValue, fieldsOf, findFormError, listOf, text as textForm } from '../record-form.ts';
import { ImportedRecording, sourceKeyOf } from '../recording.ts';
import { checkObject, importError, linesOf, openSource, type RecordingFile } from '../source.ts';

/** A change in a recording, of the API group `action.kwok.x-k8s.io`. */
interface ResourcePatch {
  readonly resource?: { readonly group?: string; readonly resource?: string };
  readonly target?: { readonly name?: string; readonly namespace?: string };
  /** Time since the recording began. */
  readonly durationNanosecond?: number;
  readonly method?: string;
  /** The object, or a strategic merge patch for its previous version. */
  readonly template?: object;
}

const patchForm = fieldsOf({
  apiVersion: textForm,
  kind: textForm,
  metadata: anyMap,
  durationNanosecond: anyValue,
  method: anyValue,
  resource: fieldsOf({ group: textForm, resource: textForm }),
  target: fieldsOf({ name: textForm, namespace: textForm }),
  template: anyMap,
});

const methods: readonly string[] = ['create', 'patch', 'delete'];
const actionGroup = 'action.kwok.x-k8s.io/';

/** Returns whether a file begins with API objects in YAML, or in JSON as kubectl writes them. */
export function isKwok(head: string): boolean {
  return isPrintedUse(head) || /^(apiVersion|kind):/m.test(head) || /^\s*\{\s*"(apiVersion|kind|items)"/.test(head);
}

/** Kinds that fill most of a recording and are never imported. Their documents are not parsed, to save time. */
const ignoredKinds =
  /^ {2}resource: (events|leases|endpoints|endpointslices)$|^kind: (Event|Lease|Endpoints|EndpointSlice)$/m;

/** Times are written as an offset from the beginning of the recording. */
const timeOffset = /\$\(time-offset-nanosecond (-?\d+)\)/g;

/** A YAML document as text, with the number of its first line. */
interface DocumentText {
  readonly line: number;
  readonly text: string;
}

/** Splits a file into its documents. Each object in a list that kubectl printed is one, as such a list can be large. */
async function* documentsOf(source: RecordingFile): AsyncGenerator<DocumentText> {
  let lines: string[] = [];
  let first = 1;
  let isPrintedList = false;
  const take = (next: number): DocumentText => {
    const document = { line: first, text: lines.join('\n') };
    lines = [];
    first = next;
    return document;
  };
  const withoutLogs = logFilter();
  for await (const { line, ...read } of linesOf(source)) {
    const text = withoutLogs(read.text);
    if (/^---(\s|$)/.test(text)) {
      yield* objectsIn(take(line + 1));
      isPrintedList = false;
    } else if (!isPrintedList) {
      lines.push(text);
      // kubectl sorts the fields. People write the kind before the items, and may use anchors in them.
      isPrintedList = text === 'items:' && lines.length === 2 && lines[0] === 'apiVersion: v1';
    } else if (text.startsWith('- ')) {
      yield take(line);
      lines.push(text.slice(2));
    } else if (text === '' || text.startsWith(' ')) lines.push(text.slice(2));
    else {
      yield take(line - 1);
      lines.push('items: []', text);
      isPrintedList = false;
    }
  }
  yield* objectsIn(take(first));
}

/** Splits a document with several JSON objects, one after the other. */
function* objectsIn({ line, text }: DocumentText): Generator<DocumentText> {
  for (const { start, part } of splitJsonObjects(text))
    yield { line: line + text.slice(0, start).split('\n').length - 1, text: part };
}

/** Returns the objects of a list, or the object itself. The objects in a `NodeList` do not say that they are Nodes. */
function itemsOf(value: KubernetesObject & { readonly items?: readonly KubernetesObject[] }): KubernetesObject[] {
  const { apiVersion, kind } = value;
  // Go writes an empty list as null.
  const items = Array.isArray(value) ? value : value.items === null ? [] : value.items;
  if (!Array.isArray(items)) return items === undefined && /List$/.test(kind) && !value.metadata?.name ? [] : [value];
  const itemKind = typeof kind === 'string' ? kind.replace(/List$/, '') : '';
  const type = itemKind === '' ? {} : { apiVersion, kind: itemKind };
  return items.map((item) => ({ ...type, ...item }));
}

/** Returns the API objects of a YAML or JSON file, also those of lists. @throws InputError */
export async function* parseYamlDocuments(source: RecordingFile): AsyncGenerator<KubernetesObject> {
  for await (const { line, text } of documentsOf(source)) {
    const value = parseText(source.path, line, text) as (KubernetesObject & { items?: KubernetesObject[] }) | null;
    if (value === null || value === undefined) continue;
    for (const written of itemsOf(value)) {
      const object = withGeneratedName(written);
      checkObject(source.path, object, { line });
      yield object;
    }
  }
}

/** Returns an object that `kubectl create` would give a name with the beginning of that name. */
function withGeneratedName(object: KubernetesObject): KubernetesObject {
  const { name, generateName } = object?.metadata ?? {};
  if (name !== undefined || generateName === undefined) return object;
  return { ...object, metadata: { ...object.metadata, name: generateName } };
}

/** Reads a recording, which may be in several files. One without changes is a dump. @throws InputError */
export async function readKwok(source: RecordingFile, others: readonly string[] = []): Promise<ImportedRecording> {
  const recording = new ImportedRecording('KWOK recording', { isDated: false });
  recording.extendTo(0);
  await readObjectFile(recording, source);
  // One at a time: a folder may have more files than can be open.
  for (const path of others) await readObjectFile(recording, await openSource(path));
  if (recording.toMs === 0) recording.format = 'dump of API objects';
  return recording;
}

/** Adds the contents of a file to a recording. @throws InputError */
export async function readObjectFile(recording: ImportedRecording, source: RecordingFile): Promise<void> {
  if (source.head.length === 0) recording.skipped.add('because it is empty', `file ${source.path}`);
  if (isPrintedUse(decodeBeginning(source.head))) return readPrintedUses(recording, source);
  for await (const { line, text } of documentsOf(source)) {
    if (text.trim() !== '' && !ignoredKinds.test(text)) readDocument(recording, source.path, line, text);
  }
}

function readDocument(recording: ImportedRecording, path: string, line: number, text: string): void {
  const dated = text.replace(timeOffset, (_all, nanoseconds: string) => toRfc3339Micro(Number(nanoseconds) / 1e6));
  const value = parseText(path, line, dated) as
    | (KubernetesObject & ResourcePatch & { items?: KubernetesObject[] })
    | null;
  if (value === null || value === undefined) return;
  if (typeof value !== 'object')
    recording.skipped.add('because it is neither an API object nor the output of kubectl top pods', `text in ${path}`);
  else if (typeof value.apiVersion !== 'string' || !value.apiVersion.startsWith(actionGroup)) {
    if (/.List$/.test(value.kind)) recording.listedKinds.add(String(value.kind).slice(0, -4));
    for (const object of itemsOf(value)) recordInitialObject(recording, path, line, object);
  } else if (value.kind === 'ResourcePatch') recordPatch(recording, path, line, value);
  else recording.skipped.add('because Troupe does not support these kinds', String(value.kind));
}

/** Parses JSON or YAML. JSON is valid YAML too, but the JSON parser is much faster. */
function parseText(path: string, line: number, text: string): unknown {
  if (text.trimStart().startsWith('{')) {
    try {
      return parseJson(text);
    } catch {
      // The YAML parser reports where the mistake is.
    }
  }
  const refuse = (message: string, at: number, fix = 'the file may be truncated: remove everything from here on') =>
    importError(path, `not valid YAML: ${message}`, fix, { line: at });
  try {
    const document = parseOnlyDocument(text, yamlOptions);
    const [error] = document.errors;
    if (error === undefined) return document.toJS();
    const { what, fix } = explainParserError(error);
    throw refuse(what, line + text.slice(0, error.pos[0]).split('\n').length - 1, fix);
  } catch (error) {
    // The parser throws for unknown aliases, and for documents that are nested too deeply.
    throw error instanceof InputError ? error : refuse((error as Error).message, line);
  }
}

function recordInitialObject(recording: ImportedRecording, path: string, line: number, object: KubernetesObject): void {
  checkObject(path, object, { line });
  recording.positions.set(sourceKeyOf({ ...object.metadata, kind: object.kind }), { file: path, line });
  if (object.kind === 'Pod') recording.podLifetimes.recordedKinds.add('all');
  if (object.kind === 'PodMetrics') recordPodMetrics(recording, path, line, object);
  else recording.recordVersion(0, object);
}

const metricsForm = fieldsOf({
  containers: listOf(fieldsOf({ usage: fieldsOf({ cpu: textForm, memory: textForm }) })),
});

function recordPodMetrics(recording: ImportedRecording, path: string, line: number, metrics: PodMetrics): void {
  const refuse = (what: string) => importError(path, what, 'remove this PodMetrics, or measure again', { line });
  const error = findFormError(metricsForm, metrics);
  if (error !== undefined) throw refuse(error);
  try {
    recording.recordPodUse(metrics, podUseOf(metrics));
  } catch (error) {
    if (error instanceof QuantityError) throw refuse(error.message);
    throw error;
  }
}

/** Reads what `kubectl top pods` printed. With `--containers`, a pod has a line for each container. */
async function readPrintedUses(recording: ImportedRecording, source: RecordingFile): Promise<void> {
  const fix = 'save the output of kubectl top pods -A in a separate file';
  const hasNamespaces = decodeBeginning(source.head).startsWith('NAMESPACE');
  const pods = new Map<string, PodMetrics>();
  for await (const { line, text } of linesOf(source)) {
    if (line === 1 || text.trim() === '') continue;
    const metrics = readPrintedUse(text, hasNamespaces);
    if (metrics === undefined) throw importError(source.path, 'is not a pod measurement', fix, { line });
    const key = objectKey(metrics);
    pods.set(key, { ...metrics, containers: [...(pods.get(key)?.containers ?? []), ...(metrics.containers ?? [])] });
  }
  for (const metrics of pods.values()) recording.recordPodUse(metrics, podUseOf(metrics));
}

function recordPatch(recording: ImportedRecording, path: string, line: number, patch: ResourcePatch): void {
  const fix = 'remove this ResourcePatch, or record again';
  const error = findFormError(patchForm, patch);
  if (error !== undefined) throw importError(path, error, fix, { line });
  recording.nameUnknownFields(patchForm, patch);
  const { resource: { group = '', resource = '' } = {}, target: { name, namespace = '' } = {}, method } = patch;
  const makeError = (field: string, what: string) => importError(path, what, fix, { line, field });
  if (!name) throw makeError('target.name', 'is missing');
  if (typeof patch.durationNanosecond !== 'number') throw makeError('durationNanosecond', 'is not a number');
  if (!methods.includes(method ?? '')) throw makeError('method', `is not one of ${methods.join(', ')}`);
  const atMs = patch.durationNanosecond / 1e6;
  recording.extendTo(atMs);
  const kind = findResource(group === '' ? resource : `${resource}.${group}`);
  if (kind === undefined) {
    recording.skipped.add('because Troupe does not support these kinds', resource);
    return;
  }
  if (kind.kind === 'Pod') recording.podLifetimes.recordedKinds.add('all');
  const identity = { kind, namespace, name };
  const metadata = namespace === '' ? { name } : { name, namespace };
  if (method === 'delete') {
    recording.recordDeletion(atMs, { apiVersion: apiVersionOf(kind), kind: kind.kind, metadata });
    return;
  }
  const before = method === 'patch' ? recording.find(identity) : undefined;
  const after = before === undefined ? patch.template : applyRecordedPatch(before, patch.template);
  if (method === 'patch' && before === undefined) return;
  checkObject(path, after, { line, field: 'template' });
  recording.recordVersion(atMs, after as KubernetesObject);
}
