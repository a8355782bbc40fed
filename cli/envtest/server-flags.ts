/** The flags that tests pass to `kube-apiserver`, and what each means here. */

import { flags as clusterFlags } from '../../actors/control-plane/apiserver/flags.ts';

/** The flags of the process itself; all others are settings of the API server in the cluster. */
const ownFlags = [
  'audit-log-path',
  'audit-policy-file',
  'bind-address',
  'cert-dir',
  'client-ca-file',
  'secure-port',
  'service-account-key-file',
  'service-account-signing-key-file',
  'tls-cert-file',
  'tls-private-key-file',
  'token-auth-file',
] as const;

/** Flags that make no difference here: there is no other etcd, no cgroup, and RBAC is always on. */
const withoutEffect = new Set([
  'allow-privileged',
  'api-audiences',
  'delete-collection-workers',
  'etcd-servers',
  'etcd-prefix',
  'etcd-cafile',
  'etcd-certfile',
  'etcd-keyfile',
  'profiling',
  'v',
  'watch-cache',
]);

type OwnFlag = (typeof ownFlags)[number];

/** The parsed command line. */
export interface ServerFlags {
  /** The flags of the process. Of a repeated flag, the last one counts. */
  readonly own: { readonly [Name in OwnFlag]?: string };
  /** The settings of kube-apiserver in the cluster. */
  readonly settings: Readonly<Record<string, string>>;
  /** The flags that have no effect although they would on the real one, as they were written. */
  readonly ignored: readonly string[];
}

/** Parses the words after `kube-apiserver`: `--name=value`, `--name value`, or `--name` alone for `true`. */
export function parseServerFlags(words: readonly string[]): ServerFlags {
  const own: Partial<Record<OwnFlag, string>> = {};
  const settings: Record<string, string> = {};
  const ignored: string[] = [];
  for (const [name, value] of flagsIn(words)) {
    if (isOwnFlag(name)) own[name] = value;
    if (Object.hasOwn(clusterFlags, name)) settings[name] = value;
    else if (!isOwnFlag(name) && !withoutEffect.has(name) && !isDefault(name, value))
      ignored.push(`--${name}=${value}`);
  }
  return { own, settings, ignored };
}

function* flagsIn(words: readonly string[]): Generator<readonly [name: string, value: string]> {
  for (let i = 0; i < words.length; i++) {
    const [, name, value] = /^--?([^=]+)(?:=(.*))?$/s.exec(words[i] ?? '') ?? [];
    if (name === undefined) continue;
    const next = words[i + 1];
    if (value !== undefined) yield [name, value];
    else if (next === undefined || next.startsWith('-')) yield [name, 'true'];
    else {
      yield [name, next];
      i++;
    }
  }
}

function isOwnFlag(name: string): name is OwnFlag {
  return (ownFlags as readonly string[]).includes(name);
}

/** Returns whether a flag asks for what is so anyway. */
function isDefault(name: string, value: string): boolean {
  return name === 'authorization-mode' && value.split(',').includes('RBAC');
}

/** Returns the text that envtest reads to see which flags there are. */
export function helpText(): string {
  const names = [...ownFlags, ...Object.keys(clusterFlags)].sort();
  const flags = [...new Set(names)].map((name) => `      --${name}`);
  return `Troupe's API server for envtest.\n\nFlags:\n${flags.join('\n')}\n`;
}
