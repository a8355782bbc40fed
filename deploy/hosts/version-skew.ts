/**
 * Which versions of Troupe can run the hosts of one cluster at the same time, and in which order to upgrade them. All
 * functions are pure.
 */

import type { CodeVersion } from '../../engine/process/code-version.ts';
import { HostsError } from '../nats/hosts-error.ts';
import {
  type ClusterDocument,
  documentFormat,
  type ExchangeFormats,
  type HostCode,
  type HostEntry,
} from './cluster-document.ts';

/** The formats of this Troupe. `deploy/hosts/README.md` says when to change them. */
export const exchangeFormats: ExchangeFormats = { writes: 2, reads: [1, 2] };
/** The oldest release whose hosts can share a cluster with this one. */
const oldestRelease = '0.8';

/**
 * Returns a document that keeps out the releases before `oldestRelease`: they refuse its format when they start. A process
 * of theirs that is only cut off or suspended finds that its claim has another ID, and exits.
 */
export function closedToOldReleases(document: ClusterDocument): ClusterDocument {
  const hosts = Object.entries(document.hosts).map(([name, entry]) => {
    const mayWake = entry.leftAt === undefined && isTooOld(codeOf(entry, document.code));
    return [name, mayWake ? { ...entry, id: 'too-old' } : entry] as const;
  });
  return { ...document, format: documentFormat, hosts: Object.fromEntries(hosts) };
}

/**
 * Returns the other hosts whose processes cannot run beside this code. Whether they are alive is not known here.
 */
export function hostsThatCannotMix({ hosts, code }: ClusterDocument, host: string, own: HostCode): string[] {
  return Object.keys(hosts).filter((name) => name !== host && !canMix(codeOf(hosts[name] as HostEntry, code), own));
}

/**
 * Checks that a process with this code can join. `living` are the hosts with a valid lease, at least among those that
 * `hostsThatCannotMix` returns.
 *
 * @throws HostsError that says which host prevents it, and in which order to upgrade
 */
export function checkVersionSkew(
  document: ClusterDocument,
  host: string,
  own: HostCode,
  living: ReadonlySet<string>,
): void {
  const { format, code, frame, hosts } = document;
  if (!(format >= 1 && format <= documentFormat)) {
    const what = `was created by Troupe ${code.version}, which writes format ${format}; this is ${own.version}, which writes format ${documentFormat}`;
    throw new HostsError('other-code', `cluster ${frame.name}`, what, `run Troupe ${code.version} on all hosts`);
  }
  const newer = unreadableVersion(document, own);
  if (newer !== undefined) {
    const what = `has messages and values of Troupe ${newer}, which ${own.version} cannot read`;
    throw new HostsError('other-code', `cluster ${frame.name}`, what, `start this host with Troupe ${newer}`);
  }
  const [stranger] = hostsThatCannotMix(document, host, own).filter((name) => living.has(name));
  if (stranger !== undefined) throw cannotMixError(stranger, codeOf(hosts[stranger] as HostEntry, code), own);
}

/**
 * Returns the version of a host that has written what this code cannot read. A host that has ended counts too: its
 * values are in etcd.
 */
export function unreadableVersion({ hosts }: ClusterDocument, { exchange }: HostCode): string | undefined {
  const [, newest] = exchange.reads;
  return Object.values(hosts).find(({ code }) => (code?.exchange.writes ?? 0) > newest)?.code?.version;
}

/** How far an upgrade of the hosts is. */
export interface UpgradeProgress {
  /** The versions that run, the newest last. */
  readonly versions: readonly string[];
  /** The host to start with the newest version next. */
  readonly next: string;
}

/**
 * Returns the next step of an upgrade; undefined when all living hosts run one version. The order is that of Kubernetes:
 * API servers, the rest of the control plane, nodes.
 */
export function upgradeProgress(
  { hosts, code }: ClusterDocument,
  living: ReadonlySet<string>,
): UpgradeProgress | undefined {
  const running = Object.entries(hosts)
    .filter(([name]) => living.has(name))
    .map(([name, entry]) => ({ name, entry, version: codeOf(entry, code).version }));
  const versions = [...new Set(running.map(({ version }) => version))].sort(compareVersions);
  const behind = running.filter(({ version }) => version !== versions.at(-1));
  const [next] = behind.sort((a, b) => placeInOrder(a.entry) - placeInOrder(b.entry));
  return next && { versions, next: next.name };
}

function placeInOrder({ roles }: HostEntry): number {
  if ((roles.apiserver ?? []).length > 0) return 0;
  return Object.keys(roles).length > 0 ? 1 : 2;
}

/** Returns the code of a host's process. Up to Troupe 0.1, all hosts ran the code of the document. */
function codeOf({ code }: HostEntry, common: CodeVersion): Partial<HostCode> & CodeVersion {
  return code ?? common;
}

function compareVersions(a: string, b: string): number {
  return a.localeCompare(b, 'en', { numeric: true });
}

function isTooOld({ version }: CodeVersion): boolean {
  return compareVersions(version, oldestRelease) < 0;
}

function canMix(other: Partial<HostCode> & CodeVersion, own: HostCode): boolean {
  const { exchange } = other;
  if (exchange === undefined || isTooOld(other)) return false;
  return reads(exchange, own.exchange.writes) && reads(own.exchange, exchange.writes);
}

function reads({ reads: [oldest, newest] }: ExchangeFormats, format: number): boolean {
  return oldest <= format && format <= newest;
}

function cannotMixError(host: string, other: CodeVersion, own: HostCode): HostsError {
  const what = `runs Troupe ${other.version}, which cannot share a cluster with ${own.version}`;
  const fix = `stop all hosts, and restart them with ${own.version}; to keep the cluster running, upgrade it one minor version at a time`;
  return new HostsError('other-code', `host ${host}`, what, fix);
}
