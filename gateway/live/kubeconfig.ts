/**
 * Writes the access to a cluster into a new or existing kubeconfig, as
 * `kubectl config set-cluster` and similar commands do.
 */

import { readFileSync, readlinkSync, rmSync, symlinkSync } from 'node:fs';
import { dirname } from 'node:path';
import { type Document, isMap, isSeq, stringify, type YAMLMap, type YAMLSeq } from 'yaml';
import { writeOutput } from '../../cluster/files/output-file.ts';
import { valueAt } from '../../cluster/manifests/field-path.ts';
import { parseSmallDocument } from '../../cluster/manifests/yaml-parser.ts';
import { makeFolder } from '../../engine/disk/durable-files.ts';
import { type OutputKind, privateMode } from '../../engine/disk/output-kinds.ts';
import { isRunning, type StartedProcess, ticksOf } from '../../engine/process/running.ts';
import { isJsonObject, type JsonObject } from '../../protocol/json-object.ts';
import { objectsOf } from '../../protocol/kubernetes/tables/fields.ts';
import { FileError } from '../../protocol/text/file-error.ts';
import type { KeyedCertificate } from '../certificates/authority.ts';

/** A cluster and the credentials of its user. */
export interface KubeconfigEntry {
  /** The name of cluster, user and context, unless another cluster has it. */
  readonly name: string;
  /** The name that the cluster was started with, if it is another. */
  readonly cluster?: string;
  /** `https://127.0.0.1:6443`. */
  readonly server: string;
  /** The authority's certificate in PEM. */
  readonly authority: string;
  readonly user: KeyedCertificate;
}

/** What an entry says about its writer, in an extension that kubectl keeps. */
type EntryWriter = StartedProcess & { readonly cluster: string };

/** The name of the extension, and of the entries of a cluster in one process. */
export const ownName = 'troupe';

/** A kubeconfig as an output. It is merged with, so any one will do. */
export const kubeconfigKind: OutputKind = {
  name: 'a kubeconfig',
  recognizes: (_, path) => isMap(parseConfig(readIfExists(path), path).contents),
  mode: privateMode,
  makesFolders: true,
};

/** Thrown if a kubeconfig cannot be written. */
export class KubeconfigError extends FileError {
  override readonly name = 'KubeconfigError';
}

/**
 * Merges an entry into the text of a kubeconfig and makes it the current context. The rest stays.
 * @throws KubeconfigError
 */
export function mergeKubeconfig(text: string, access: KubeconfigEntry, path = 'the kubeconfig'): string {
  const document = parseConfig(text, path);
  const { server, authority, user } = access;
  const name = chooseName(document, access);
  const writer: EntryWriter = {
    cluster: access.cluster ?? access.name,
    pid: process.pid,
    startedTicks: ticksOf(process.pid),
  };
  const extensions = [{ name: ownName, extension: writer }];
  const cluster = { 'certificate-authority-data': base64(authority), server, extensions };
  setEntry(document, 'clusters', { name, cluster });
  setEntry(document, 'users', {
    name,
    user: { 'client-certificate-data': base64(user.certificate), 'client-key-data': base64(user.key) },
  });
  setEntry(document, 'contexts', { name, context: { cluster: name, user: name } });
  document.set('current-context', name);
  return document.toString();
}

/** Returns the name that this cluster has in a file, or else the first that no entry of another cluster has. */
function chooseName(document: Document, access: KubeconfigEntry): string {
  const config: unknown = document.toJS();
  const entriesOf = (list: string) => objectsOf(valueAt(config, list));
  const taken = new Set(['clusters', 'users', 'contexts'].flatMap(entriesOf).map(({ name }) => name));
  const cluster = access.cluster ?? access.name;
  const longer = cluster === access.name ? cluster : `${access.name}-${cluster}`;
  const names = [access.name, longer, ...Array.from({ length: taken.size }, (_, i) => `${longer}-${i + 2}`)];
  const isOwn = (name: string) => entriesOf('clusters').some((one) => one.name === name && isEntryOf(one, access));
  return names.find(isOwn) ?? (names.find((name) => !taken.has(name)) as string);
}

/** Returns whether an entry of `clusters` is for this cluster, or for an earlier start of it that has ended. */
function isEntryOf(entry: JsonObject, { authority, name, cluster = name }: KubeconfigEntry): boolean {
  if (valueAt(entry, 'cluster.certificate-authority-data') === base64(authority)) return true;
  const extension = objectsOf(valueAt(entry, 'cluster.extensions')).find((one) => one.name === ownName)?.extension;
  if (!isJsonObject(extension)) return entry.name === ownName;
  const writer = extension as unknown as EntryWriter;
  return writer.cluster === cluster && (writer.pid === process.pid || !isRunning(writer));
}

function parseConfig(text: string, path: string): Document {
  const refuse = (what: string) =>
    new KubeconfigError(path, `is not a kubeconfig: ${what}`, 'fix it, or choose another file with --kubeconfig');
  let document: Document;
  try {
    document = parseSmallDocument(text);
  } catch (error) {
    throw refuse((error as Error).message);
  }
  if (document.contents === null) return parseSmallDocument(`${text.trim()}\n${stringify(emptyConfig)}`.trimStart());
  if (!isMap(document.contents)) throw refuse('it is not a map');
  const kind = document.get('kind') ?? 'Config';
  if (kind !== 'Config') throw refuse(`its kind is ${kind}`);
  const fields = document.has('kind') ? [] : document.contents.items.map(({ key }) => String(key));
  const foreign = fields.find((field) => !(field in emptyConfig) && field !== 'extensions');
  if (foreign !== undefined) throw refuse(`it has the field ${foreign}`);
  return document;
}

const emptyConfig = {
  apiVersion: 'v1',
  kind: 'Config',
  preferences: {},
  clusters: [],
  users: [],
  contexts: [],
  'current-context': '',
};

/** Sets a named entry of a list, in place of the one with the same name. */
function setEntry(document: Document, list: string, entry: { name: string; [field: string]: unknown }): void {
  const node = document.createNode(entry) as YAMLMap;
  const found = document.get(list);
  if (!isSeq(found)) {
    document.set(list, document.createNode([entry]));
    return;
  }
  const all = found as YAMLSeq;
  // An empty list is written as `[]`. With entries it must be a block.
  all.flow = false;
  const index = all.items.findIndex((item) => isMap(item) && item.get('name') === entry.name);
  if (index < 0) all.add(node);
  else all.items[index] = node;
}

/**
 * Merges an entry into a file, which only its owner may then read. A link stays, as with kubectl. Holds client-go's lock meanwhile.
 *
 * @throws FileError
 */
export function writeKubeconfig(path: string, access: KubeconfigEntry): void {
  try {
    makeFolder(dirname(path));
    const lock = `${path}.lock`;
    takeLock(lock);
    try {
      writeOutput(path, kubeconfigKind, mergeKubeconfig(readIfExists(path), access, path));
    } finally {
      rmSync(lock, { force: true });
    }
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (code === undefined) throw error;
    if (code === 'EEXIST')
      throw new KubeconfigError(path, 'is locked', `if kubectl is not running, delete ${path}.lock`);
    throw new KubeconfigError(path, `cannot be written: ${message}`, 'choose another file with --kubeconfig');
  }
}

/**
 * Takes the lock as a link that names this process, so that a lock which a crash or a power cut has left behind does not
 * keep a host from starting. A lock of kubectl is an empty file, and is respected.
 */
function takeLock(lock: string): void {
  const [, pid, startedTicks] = /^troupe-(\d+)-(\d+)?$/.exec(readLinkIfExists(lock)) ?? [];
  if (pid !== undefined && !isRunning({ pid: Number(pid), startedTicks })) rmSync(lock, { force: true });
  symlinkSync(`troupe-${process.pid}-${ticksOf(process.pid) ?? ''}`, lock);
}

function readLinkIfExists(path: string): string {
  try {
    return readlinkSync(path);
  } catch {
    return '';
  }
}

function readIfExists(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return '';
    throw error;
  }
}

function base64(pem: string): string {
  return Buffer.from(pem).toString('base64');
}
