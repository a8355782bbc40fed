/** Hides the values of Secrets in what is made to be shown or shared: in the Secrets, and where containers have copies. */

import { replaceUrlPasswords } from '../protocol/text/url-passwords.ts';
import type { TraceRecord } from '../protocol/trace/records.ts';
import { messageOf } from './record-filter.ts';
import { bytesOf, formLengthMin, formsOf, textOf } from './secret-forms.ts';
import { storedVersionsIn } from './stored-versions.ts';

type Fields = Readonly<Record<string, unknown>>;

/**
 * Where a text stands. `copy`: in what a program reads or writes. `object`: in another API object. Names and addresses
 * are never changed, since a password can be a word such as `postgres`. `annotation`: a copy in an annotation.
 * `page`: among the sentences and names of a page.
 */
type Place = 'outside' | 'object' | 'copy' | 'annotation' | 'secret' | 'secret annotations' | 'value' | 'page';

const valueFields = /^(data|stringData|value|.*last-applied-configuration)$/;
const copyFields =
  /^(env|variables|volumes|files|mounts|content|batch|command|args|headers|path|text|output|log|fields|programs|lines|sentences|why)$/;

const hashCount = 2 ** 16;
const masked = '(masked)';
/** Takes the place of a reference to an object around it, which would lead back to the values. */
const circular = '(circular)';

/** Learns the values from records, and returns copies without them. */
export class SecretMask {
  /** Each value in plain text and in Base64, with its number. Numbers show that a value has changed. */
  readonly #values = new Map<string, number>();
  /** What is hidden within a text. A short value is hidden only where it is the whole text. */
  readonly #forms = new Set<string>();
  /** The lengths of the forms with each beginning, the longest first. */
  readonly #lengthsByStart = new Map<string, number[]>();
  /** Marks the hashes of those beginnings. It rules out most places of a long text, such as a page of a database. */
  readonly #startHashes = new Uint8Array(hashCount);
  /** The API objects without the values that are known so far. */
  #objects = new WeakMap<object, unknown>();
  /** The words in the names of pods, nodes and Services. */
  readonly #nameWords = new Set<string>();
  /** The objects of a saved state can refer to each other. These have been reached, by their place. */
  #visited: Map<Place, Map<object, unknown>> | undefined;
  #isLearning = false;
  #count = 0;
  readonly #isForExport: boolean;

  /** What is exported has no password in a URL, even if the run has no Secret. */
  constructor({ isForExport = false } = {}) {
    this.#isForExport = isForExport;
  }

  /** Whether there may be something to hide. */
  get hasValues(): boolean {
    return this.#count > 0 || this.#isForExport;
  }

  /** Learns from a record, also from one that is not going to be shown. */
  handleRecord(record: TraceRecord): void {
    if (record.what === 'actor.saved' || record.what === 'actor.spawned' || record.what === 'host.begun')
      this.#learnFrom(record);
    const { type = '', body } = messageOf(record) ?? {};
    if (body === undefined) return;
    const { object } = Object(body);
    for (const { kv } of storedVersionsIn({ type, body })) this.addObject(kv.value);
    if (type === 'changes.plan') this.hide(body);
    else for (const one of [body, object]) this.addObject(one);
  }

  /** Searching the copies would take long: the state of a database's pod has all its files. */
  #learnFrom(record: TraceRecord): void {
    this.#isLearning = true;
    this.hide(record);
    this.#isLearning = false;
  }

  /** Learns the values of an object, if it is a Secret. */
  addObject(object: unknown): void {
    if (object && isAboutSecrets(object as Fields)) this.hide(object);
    const { kind, metadata } = Object(object);
    if (kind === 'Pod' || kind === 'Service') this.addName(`${metadata?.namespace}/${metadata?.name}`);
  }

  /** Learns a name. Masking `postgres` in a sentence on the pod `postgres-0` would only give the password away. */
  addName(name: string): void {
    // The random parts of names have no vowels.
    for (const word of name.split(/[-/.]/)) if (/[aeiou]/.test(word)) this.#nameWords.add(word);
  }

  /** Returns what a page shows without the values, in all sentences and in the output of programs. */
  hideInPage<Value>(value: Value): Value {
    return this.hasValues ? (this.#hide(value, 'page') as Value) : value;
  }

  /** Returns plain data without the values. What has none is returned as it is. */
  hide<Value>(value: Value): Value {
    this.#visited = Object(value).what === 'actor.saved' ? new Map() : undefined;
    const hidden = this.#hide(value, 'outside') as Value;
    this.#visited = undefined;
    return hidden;
  }

  /** Returns a text without the values that are known, and without the passwords of URLs. */
  hideIn(text: string, keepsNames = false): string {
    return replaceUrlPasswords(this.#hideForms(text, keepsNames), masked);
  }

  #hideForms(text: string, keepsNames: boolean): string {
    if (this.#count === 0) return text;
    if (this.#values.has(text.trim())) return masked;
    let shown = '';
    let from = 0;
    for (let at = 0; at <= text.length - formLengthMin; at = Math.max(at + 1, from)) {
      if (this.#startHashes[hashAt(text, at)] === 0) continue;
      const value = this.#formAt(text, at);
      if (value === undefined || (keepsNames && value.split('-').every((word) => this.#nameWords.has(word)))) continue;
      shown += text.slice(from, at) + masked;
      from = at + value.length;
    }
    return shown + text.slice(from);
  }

  /** Returns the longest form that begins at a place of a text. */
  #formAt(text: string, at: number): string | undefined {
    const lengths = this.#lengthsByStart.get(text.slice(at, at + formLengthMin));
    const length = lengths?.find((one) => at + one <= text.length && this.#forms.has(text.slice(at, at + one)));
    return length === undefined ? undefined : text.slice(at, at + length);
  }

  #hide(value: unknown, place: Place): unknown {
    if (typeof value === 'string') {
      if (place === 'value') return this.#learn(value);
      if (this.#isLearning) return value;
      if (place === 'page' && /\s/.test(value)) return this.hideIn(value, true);
      // A short annotation, such as the revision 1, equals a value only by chance.
      const isCopy = place === 'copy' || (place === 'annotation' && value.length >= formLengthMin);
      return isCopy ? this.hideIn(value) : replaceUrlPasswords(value, masked);
    }
    if (typeof value !== 'object' || value === null) return value;
    const visited = this.#visited?.getOrInsertComputed(place, () => new Map());
    if (visited === undefined) return this.#hideObject(value, place);
    if (!visited.has(value)) visited.set(value, circular).set(value, this.#hideObject(value, place));
    return visited.get(value);
  }

  #hideObject(value: object, place: Place): unknown {
    if (value instanceof Uint8Array) {
      if (this.#isLearning) return value;
      const text = new TextDecoder().decode(value);
      return this.hideIn(text) === text ? value : masked;
    }
    if (value instanceof Map) return new Map([...value].map(([key, one]) => [key, this.#hide(one, place)]));
    const fields = value as Fields;
    if (place === 'value' || place === 'secret' || place === 'page') return this.#hideFields(fields, place);
    if (isAboutSecrets(fields)) return this.#hideFields(fields, 'secret');
    if (fields.metadata === undefined || fields.kind === undefined) return this.#hideFields(fields, place);
    if (this.#isLearning) return this.#hideFields(fields, 'object');
    // Many messages share one API object.
    return this.#objects.getOrInsertComputed(fields, () => this.#hideFields(fields, 'object'));
  }

  #hideFields(fields: Fields, place: Place): Fields {
    let copy: Record<string, unknown> | undefined;
    for (const name in fields) {
      const value = fields[name];
      const hidden = this.#hide(value, placeOf(name, value, place));
      if (Object.is(hidden, value)) continue;
      copy ??= Array.isArray(fields) ? Object([...fields]) : { ...fields };
      copy![name] = hidden;
    }
    return copy ?? fields;
  }

  #learn(written: string): string {
    const value = written.trim();
    if (value === '' || value.startsWith('(masked')) return written;
    if (!this.#values.has(value)) {
      // One in `stringData` may only look like Base64. Its forms are then learned from the stored Secret.
      const decoded = fromBase64(value);
      const wholes = [value, decoded, textOf(decoded)].map((whole) => whole.trim()).filter(Boolean);
      const number = this.#values.get(wholes.at(-1)!) ?? ++this.#count;
      for (const whole of wholes) if (!this.#values.has(whole)) this.#values.set(whole, number);
      for (const form of [value, ...formsOf(decoded || bytesOf(written))]) this.#addForm(form);
      this.#objects = new WeakMap();
    }
    return `(masked ${this.#values.get(value)})`;
  }

  #addForm(form: string): void {
    if (form.length < formLengthMin) return;
    this.#forms.add(form);
    this.#startHashes[hashAt(form, 0)] = 1;
    const lengths = this.#lengthsByStart.getOrInsert(form.slice(0, formLengthMin), []);
    if (lengths.includes(form.length)) return;
    lengths.push(form.length);
    lengths.sort((a, b) => b - a);
  }
}

/** Returns a hash of three characters of a text. */
function hashAt(text: string, at: number): number {
  return ((text.charCodeAt(at) << 10) ^ (text.charCodeAt(at + 1) << 5) ^ text.charCodeAt(at + 2)) & (hashCount - 1);
}

function isAboutSecrets({ kind, resource }: Fields): boolean {
  return kind === 'Secret' || kind === 'SecretList' || resource === 'secrets';
}

function placeOf(name: string, value: unknown, outer: Place): Place {
  if (outer === 'value') return outer;
  const isText = typeof value === 'string';
  if (outer === 'page') return isOutput(name, value) ? 'copy' : outer;
  if (outer === 'secret annotations') return valueFields.test(name) ? 'value' : 'annotation';
  if (outer === 'secret') {
    if (name === 'annotations') return 'secret annotations';
    const isValue = valueFields.test(name) && Object(value).kind !== 'Secret';
    return isValue || (isText && name === 'patch') ? 'value' : outer;
  }
  if (name === 'annotations') return 'annotation';
  if (isText && (name === 'message' || name === 'body')) return 'copy';
  if (outer !== 'outside') return outer;
  // The kubelet takes these out of pull Secrets.
  if (name === 'credentials') return 'value';
  return copyFields.test(name) ? 'copy' : outer;
}

/** A line that a program has printed can be a value and nothing else. */
function isOutput(name: string, value: unknown): boolean {
  return /^(log|lines|message|body|path)$/.test(name) && [value].flat().every((line) => typeof line === 'string');
}

/** Returns the bytes that a text in Base64 stands for, and none for another text. */
function fromBase64(text: string): string {
  try {
    return atob(text);
  } catch {
    return '';
  }
}
