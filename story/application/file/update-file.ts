/** Writes what was learnt into `troupe-app.yaml`, and leaves all that the team has written as it is. */

import { type Document, isMap, isNode, isScalar, type Node, type Pair, type YAMLMap } from 'yaml';
import { yamlOptions } from '../../../cluster/manifests/manifests.ts';
import { parseOnlyDocument } from '../../../cluster/manifests/yaml-parser.ts';
import type { JsonObject } from '../../../protocol/json-object.ts';
import type { Application, Origin } from '../application.ts';
import {
  type FactLine,
  fieldsAt,
  formatOrigin,
  formatRecord,
  givenEntryRule,
  type LineKey,
  linesOf,
  readRecord,
  type WrittenValues,
} from './file-format.ts';
import { correctedFields } from './known-facts.ts';

const emptyFile = `# What Troupe knows about this application. Correct it, and commit it: later runs keep your changes and comments.

# The Services where clients enter. Add their load at busy times as "rate: 50/s".
entries:

# role: server, store (gets no further replicas), worker, telemetry or load-generator.
# Add "startup: 20s" where you know how long a container takes until it listens.
workloads:

# The Services that each workload calls. Delete a call that is wrong, and add those that are missing.
# need: required (requests fail without it), optional, unsure (both are tried), background, at-start or telemetry.
calls:

# The findings that you accept, each with a reason, such as "rollout/admin: only used in office hours".
accept:
`;

const recordComment = ' What Troupe has written above, to recognise your changes. Do not edit it.';

/** Returns the text of the file for an application. `before` is its present text, which must be valid. */
export function updateApplicationFile(before: string | undefined, application: Application): string {
  const text = before?.trim() ? before : emptyFile;
  const document: Document = parseOnlyDocument(text, yamlOptions);
  if (!isMap(document.contents)) document.contents = document.createNode({});
  const content = document.toJS() as JsonObject;
  const lines = linesOf(content);
  const record = readRecord(content);
  const learnt = learntLines(application);
  const editor = new Editor(document);
  // Entries from the command line replace the others for one run, so these have not become stale.
  const keepsEntries = application.entries.some(({ origin }) => origin.detail === givenEntryRule);
  for (const key of new Set([...learnt.keys(), ...record.keys()])) {
    const line = lines.get(key);
    const written = record.get(key);
    const fresh = learnt.get(key);
    const path = key.split(' ');
    const [section, name] = path;
    const isGiven = section === 'entries' && fresh !== undefined && fresh.origin === undefined;
    if (line === undefined && written !== undefined && !isGiven) {
      // A line that the team has deleted is remembered as long as its workload exists.
      if (section !== 'entries' && !learnt.has(`workloads ${name}`)) record.delete(key);
    } else if (fresh === undefined) {
      const isKept = section === 'entries' && keepsEntries && !line?.origin?.startsWith('guess');
      if (isKept || correctedFields(key, line ?? {}, written).length > 0) continue;
      editor.remove(path);
      record.delete(key);
    } else if (line === undefined) {
      editor.add(path, fresh.origin === undefined ? { ...fresh, origin: 'team' } : fresh);
      if (fresh.origin === undefined) record.delete(key);
      else record.set(key, textsOf(key, fresh));
    } else if (written !== undefined || section === 'workloads') {
      const corrected = correctedFields(key, line, written);
      const own = [...fieldsAt(key), 'origin' as const].filter((field) => !corrected.includes(field));
      for (const field of own) {
        const isKept = field === 'origin' && (fresh.origin === undefined || line.origin === undefined);
        if (!isKept && fresh[field] !== line[field]) editor.set(path, field, fresh[field]);
      }
      const texts = textsOf(key, fresh);
      record.set(key, { ...written, ...Object.fromEntries(own.map((field) => [field, texts[field]])) });
    }
  }
  const recorded = formatRecord(record);
  if (JSON.stringify(recorded) !== JSON.stringify(formatRecord(readRecord(content)))) editor.setRecord(recorded);
  if (!editor.hasChanged) return text;
  const updated = document.toString({ lineWidth: 0, nullStr: '' });
  return text.includes('\r\n') ? updated.replace(/\r?\n/g, '\r\n') : updated;
}

/** Returns the lines that an application has. Those of the team have no origin. */
function learntLines({ entries, workloads, calls }: Application): Map<LineKey, FactLine> {
  const line = (key: LineKey, fields: object, origin: Origin | undefined): [LineKey, FactLine] => {
    const all = { ...fields, origin: origin && origin.source !== 'team' ? formatOrigin(origin) : undefined };
    return [key, Object.fromEntries(Object.entries(all).filter(([, value]) => value !== undefined))];
  };
  const perSecond = (rate: number | undefined) => rate && `${Math.max(0.0001, Number(rate.toFixed(4)))}/s`;
  const seconds = (ms: number | undefined) => (ms === undefined ? undefined : `${ms / 1000}s`);
  return new Map([
    ...entries.map(({ service, port, rate, origin }) =>
      line(`entries ${service}`, { port, rate: perSecond(rate) }, origin),
    ),
    ...workloads.map(({ name, role, isJava, launchMs, startupMs, startupMsMax, origin }) =>
      line(
        `workloads ${name}`,
        {
          role,
          java: isJava,
          launch: seconds(launchMs),
          startup: seconds(startupMs),
          startupAtMost: seconds(startupMsMax),
        },
        origin,
      ),
    ),
    ...calls.map(({ from, to, need, port, protocol, rate, origin }) =>
      line(`calls ${from} ${to}`, { need, port, protocol, rate: perSecond(rate) }, origin),
    ),
  ]);
}

function textsOf(key: LineKey, line: FactLine): WrittenValues {
  return Object.fromEntries(fieldsAt(key).map((field) => [field, line[field]?.toString()]));
}

/** Changes a document without losing a comment. */
class Editor {
  hasChanged = false;
  readonly #document: Document;

  constructor(document: Document) {
    this.#document = document;
  }

  add(path: readonly string[], line: FactLine): void {
    this.#put(this.#mapAt(path.slice(0, -1)), path.at(-1) ?? '', this.#document.createNode(line, { flow: true }));
  }

  set(path: readonly string[], field: string, value: unknown): void {
    const line = this.#document.getIn(path, true);
    // The short form, an empty line and an alias are the team's.
    if (!isMap(line)) return;
    this.hasChanged = true;
    if (value === undefined) line.delete(field);
    else line.set(field, value);
    line.items.sort((a, b) => Number(nameOf(a) === 'origin') - Number(nameOf(b) === 'origin'));
  }

  /** Removes a line, and a caller that has no calls left. Their comments move to the next line. */
  remove(path: readonly string[]): void {
    const parent = this.#document.getIn(path.slice(0, -1), true);
    if (!isMap(parent)) return;
    const index = parent.items.findIndex((pair) => nameOf(pair) === path.at(-1));
    if (index < 0) return;
    this.hasChanged = true;
    const [{ key, value }] = parent.items.splice(index, 1) as [Pair];
    const comments = [key, value].flatMap((node) => (isNode(node) ? [node.commentBefore, node.comment] : []));
    const next = parent.items[index]?.key;
    if (isNode(next)) next.commentBefore = joined(...comments, next.commentBefore);
    else parent.comment = joined(...comments, parent.comment);
    if (parent.items.length === 0 && path.length > 2) this.remove(path.slice(0, -1));
  }

  setRecord(record: Readonly<Record<string, string>>): void {
    const root = this.#document.contents as YAMLMap;
    const isNew = !root.has('learnt');
    const map = this.#mapAt(['learnt']);
    map.items = (this.#document.createNode(record) as YAMLMap).items;
    if (isNew) Object.assign(root.items.at(-1)?.key ?? {}, { commentBefore: recordComment, spaceBefore: true });
  }

  /** Returns the map at a path, which it creates where needed. */
  #mapAt(path: readonly string[]): YAMLMap {
    this.hasChanged = true;
    let map = this.#document.contents as YAMLMap;
    for (const name of path) {
      const found: unknown = map.get(name, true);
      const inner = isMap(found)
        ? found
        : (this.#document.createNode((isNode(found) && found.toJS(this.#document)) || {}) as YAMLMap);
      if (inner !== found) {
        if (isNode(found)) inner.commentBefore = joined(found.commentBefore, found.comment);
        this.#put(map, name, inner);
      }
      if (inner.items.length === 0) inner.flow = false;
      map = inner;
    }
    return map;
  }

  #put(map: YAMLMap, name: string, value: Node): void {
    if (map.has(name)) map.set(name, value);
    else map.items.push(this.#document.createPair(name, value));
  }
}

function nameOf({ key }: Pair): string {
  return String(isScalar(key) ? key.value : key);
}

function joined(...comments: (string | null | undefined)[]): string | null {
  return comments.filter(Boolean).join('\n') || null;
}
