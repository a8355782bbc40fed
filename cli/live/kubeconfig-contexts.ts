/** Reads the contexts of kubeconfigs: which clusters they lead to, and with which certificates. */

import { readFileSync } from 'node:fs';
import { delimiter } from 'node:path';
import { parseSmallYaml } from '../../cluster/manifests/yaml-parser.ts';
import { InputError } from '../../protocol/text/input-error.ts';
import { fieldsOf, findFormError, listOf, text, withoutNulls } from '../../story/import/record-form.ts';

/** A context of a kubeconfig. */
export interface KubeconfigContext {
  readonly name: string;
  /** The name of its cluster. */
  readonly cluster: string;
  /** The URL of the cluster's API server. */
  readonly server: string;
  /** The certificates for a connection, in PEM. */
  readonly tls: { readonly ca?: Buffer; readonly cert?: Buffer; readonly key?: Buffer };
}

type Named<Key extends string, Value> = readonly ({ readonly name: string } & { readonly [Name in Key]?: Value })[];

/** The parts of a kubeconfig that are read here. */
interface Kubeconfig {
  readonly 'current-context'?: string;
  readonly contexts?: Named<'context', { readonly cluster?: string; readonly user?: string }>;
  readonly clusters?: Named<'cluster', { readonly server?: string; readonly 'certificate-authority-data'?: string }>;
  readonly users?: Named<'user', { readonly 'client-certificate-data'?: string; readonly 'client-key-data'?: string }>;
}

const kubeconfigForm = fieldsOf({
  'current-context': text,
  contexts: listOf(fieldsOf({ name: text, context: fieldsOf({ cluster: text, user: text }) })),
  clusters: listOf(fieldsOf({ name: text, cluster: fieldsOf({ server: text, 'certificate-authority-data': text }) })),
  users: listOf(fieldsOf({ name: text, user: fieldsOf({ 'client-certificate-data': text, 'client-key-data': text }) })),
});

const fix = 'name the file that troupe up wrote: troupe status shows it';

/** Returns the current context of a file. @throws InputError if the file has none */
export function currentContextOf(path: string): KubeconfigContext {
  const context = findContext([readKubeconfig(path)], undefined);
  if (context !== undefined) return context;
  throw new InputError([{ file: path, what: 'has no current context with a cluster', fix }]);
}

/** Returns the context that kubectl uses without an option: that of the files in `KUBECONFIG`, if they have one. */
export function currentContext(env: NodeJS.ProcessEnv = process.env): KubeconfigContext | undefined {
  const paths = (env.KUBECONFIG ?? '').split(delimiter).filter((path) => path !== '');
  return findContext(paths.flatMap(readIfPossible), undefined);
}

/** Returns the context of a file that leads to a server, if there is one. */
export function contextFor(path: string, server: string): KubeconfigContext | undefined {
  return findContext(readIfPossible(path), server);
}

/**
 * Returns the context with a server, or else the current one. Files are merged as kubectl does it: of what several have
 * under the same name, the first counts.
 */
function findContext(files: readonly Kubeconfig[], wanted: string | undefined): KubeconfigContext | undefined {
  const current = files.map((file) => file['current-context']).find((name) => name);
  for (const { name, context } of files.flatMap(({ contexts }) => contexts ?? [])) {
    if (wanted === undefined && name !== current) continue;
    const found = files.flatMap(({ clusters }) => clusters ?? []).find((one) => one.name === context?.cluster);
    const { server, 'certificate-authority-data': authority } = found?.cluster ?? {};
    if (found === undefined || server === undefined || (wanted !== undefined && server !== wanted)) continue;
    const user = files.flatMap(({ users }) => users ?? []).find((one) => one.name === context?.user);
    const { 'client-certificate-data': certificate, 'client-key-data': key } = user?.user ?? {};
    const tls = { ...pem('ca', authority), ...pem('cert', certificate), ...pem('key', key) };
    return { name, cluster: found.name, server, tls };
  }
  return undefined;
}

function pem(name: string, data: string | undefined): { [name: string]: Buffer } {
  return data === undefined ? {} : { [name]: Buffer.from(data, 'base64') };
}

/** Returns the file, or nothing if it cannot be read: kubectl, too, ignores a missing file of `KUBECONFIG`. */
function readIfPossible(path: string): Kubeconfig[] {
  try {
    return [readKubeconfig(path)];
  } catch {
    return [];
  }
}

/** @throws InputError if the file cannot be read */
function readKubeconfig(path: string): Kubeconfig {
  let config: unknown;
  try {
    config = withoutNulls(parseSmallYaml(readFileSync(path, 'utf8')) ?? {});
  } catch (error) {
    const what = `cannot be read: ${(error as Error).message.split('\n')[0]}`;
    throw new InputError([{ file: path, what, fix }]);
  }
  const mistake = findFormError(kubeconfigForm, config);
  if (mistake !== undefined) throw new InputError([{ file: path, what: `is not a kubeconfig: ${mistake}`, fix }]);
  return config as Kubeconfig;
}
