/**
 * Which versions of Troupe can run the hosts of one cluster at the same time, and in which order to upgrade them. All
 * functions are pure.
 */

import type { CodeVersion } from '../../engine/process/code-version.ts';
import { isHollow } from '../../protocol/hollow-nodes.ts';
import { HostsError } from '../nats/hosts-error.ts';
import {
  type ClusterDocument,
  documentFormat,
  documentFormatRestored,
  type ExchangeFormats,
  type HostCode,
  type HostEntry,
} from './cluster-document.ts';

/** The formats of this Troupe. `deploy/hosts/README.md` says when to change them. */
export const exchangeFormats: ExchangeFormats = { writes: 1, reads: [1, 2] };
/** What a host with hollow nodes writes. An older node controller would take their shared renewals for silence. */
const hollowFormat = 2;

/** Returns the entry of a host with the format that its nodes need. @throws HostsError if another host cannot read it */
export function withFormatOfNodes(document: ClusterDocument, host: string, entry: HostEntry): HostEntry {
  const { code, nodes } = entry;
  const hasHollowNodes = nodes.some(isHollow) || document.frame.nodeGroups?.some(({ node }) => isHollow(node));
  if (code === undefined || !hasHollowNodes) return entry;
  const isCurrent = (other: HostEntry) =>
    other === document.hosts[host] || (other.code !== undefined && reads(other.code.exchange, hollowFormat));
  checkHostsAreCurrent(document, 'share a cluster with hollow nodes', isCurrent);
  return { ...entry, code: { ...code, exchange: { ...code.exchange, writes: hollowFormat } } };
}

/**
 * The version of the commands that hosts of this Troupe answer. Version 1 has the cluster's clock, traffic, leased
 * faults, faults of clients, counts for the whole cluster, and the machines of node groups.
 */
export const commandsVersion = 1;

const answersCommands = ({ code }: HostEntry) => (code?.commands ?? 0) >= commandsVersion;

/** Returns whether a host waits for those that lag. */
export const isPaced = (entry: HostEntry | undefined) => entry?.code?.isPaced === true;

/** Returns the hosts that have not left and do not answer these commands, each with its version of Troupe. */
export function olderHosts(
  { hosts, code }: ClusterDocument,
  isCurrent = answersCommands,
): { host: string; version: string }[] {
  return Object.entries(hosts)
    .filter(([, entry]) => entry.leftAt === undefined && !isCurrent(entry))
    .map(([host, entry]) => ({ host, version: codeOf(entry, code).version }));
}

/**
 * Checks that all hosts answer the commands of this Troupe. One without a lease counts too, since it may come back.
 *
 * @param need what the older host cannot do, such as `change the cluster's clock`
 * @throws HostsError that names the first older host
 */
export function checkHostsAreCurrent(document: ClusterDocument, need: string, isCurrent = answersCommands): void {
  const [older] = olderHosts(document, isCurrent);
  if (older === undefined) return;
  const fix = `upgrade it or stop it; if it is gone for good, run troupe cluster hosts --release ${older.host}`;
  throw new HostsError('other-code', `host ${older.host}`, `runs Troupe ${older.version}, which cannot ${need}`, fix);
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
  if (!(format >= documentFormat && format <= documentFormatRestored)) {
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
  const versions = [...new Set(running.map(({ version }) => version))].sort((a, b) =>
    a.localeCompare(b, 'en', { numeric: true }),
  );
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

function canMix(other: Partial<HostCode> & CodeVersion, own: HostCode): boolean {
  const { exchange } = other;
  return exchange !== undefined && reads(exchange, own.exchange.writes) && reads(own.exchange, exchange.writes);
}

function reads({ reads: [oldest, newest] }: ExchangeFormats, format: number): boolean {
  return oldest <= format && format <= newest;
}

function cannotMixError(host: string, other: Partial<HostCode> & CodeVersion, own: HostCode): HostsError {
  const what = `runs Troupe ${other.version}, which cannot share a cluster with ${own.version}`;
  const between = other.exchange && nextMinor(other.version);
  const steps = between === undefined ? '' : `upgrade one minor version at a time, all hosts to ${between} first; or `;
  const fix = `${steps}stop all hosts, and restart them with ${own.version}`;
  return new HostsError('other-code', `host ${host}`, what, fix);
}

/** Returns the minor version after that of a version: `0.4` for `0.3.1`. */
function nextMinor(version: string): string | undefined {
  const [, major, minor] = /^(\d+)\.(\d+)\./.exec(version) ?? [];
  return minor === undefined ? undefined : `${major}.${Number(minor) + 1}`;
}
