/**
 * Writes the access to a cluster into a new or existing kubeconfig, as
 * `kubectl config set-cluster` and similar commands do.
 */

import { readFileSync, readlinkSync, rmSync, symlinkSync } from 'node:fs';
import { dirname } from 'node:path';
import { type Document, isMap, isSeq, stringify, type YAMLMap, type YAMLSeq } from 'yaml';
import { parseSmallDocument } from '../../cluster/manifests/yaml-parser.ts';
import { makeFolder, writeAtomically } from '../../engine/disk/durable-files.ts';
import { isRunning, ticksOf } from '../../engine/process/running.ts';
import { FileError } from '../../protocol/text/file-error.ts';
import type { KeyedCertificate } from '../certificates/authority.ts';

/** A cluster and the credentials of its user. */
export interface KubeconfigEntry {
  /** The name of cluster, user and context. */
  readonly name: string;
  /** `https://127.0.0.1:6443`. */
  readonly server: string;
  /** The authority's certificate in PEM. */
  readonly authority: string;
  readonly user: KeyedCertificate;
}

/** Thrown if a kubeconfig cannot be written. */
export class KubeconfigError extends FileError {
  override readonly name = 'KubeconfigError';
}

/**
 * Merges an entry into the text of a kubeconfig and makes it the current context. The rest stays.
 * @throws KubeconfigError
 */
export function mergeKubeconfig(text: string, access: KubeconfigEntry, path = 'the kubeconfig'): string {
  const document = parseConfig(text.trim() === '' ? stringify(emptyConfig) : text, path);
  const { name, server, authority, user } = access;
  const cluster = { 'certificate-authority-data': base64(authority), server };
  setEntry(document, 'clusters', { name, cluster });
  setEntry(document, 'users', {
    name,
    user: { 'client-certificate-data': base64(user.certificate), 'client-key-data': base64(user.key) },
  });
  setEntry(document, 'contexts', { name, context: { cluster: name, user: name } });
  document.set('current-context', name);
  return document.toString();
}

function parseConfig(text: string, path: string): Document {
  let what = 'it is not a map';
  try {
    const document = parseSmallDocument(text);
    if (isMap(document.contents)) return document;
  } catch (error) {
    what = (error as Error).message;
  }
  throw new KubeconfigError(path, `is not a kubeconfig: ${what}`, 'fix it, or choose another file with --kubeconfig');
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
 * Merges an entry into a file, which only its owner may then read. Holds client-go's lock meanwhile.
 *
 * @throws KubeconfigError
 */
export function writeKubeconfig(path: string, access: KubeconfigEntry): void {
  try {
    makeFolder(dirname(path));
    const lock = `${path}.lock`;
    takeLock(lock);
    try {
      writeAtomically(path, mergeKubeconfig(readIfExists(path), access, path));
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
