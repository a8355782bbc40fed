/** The way a host joins a cluster: it takes a lease, then a claim that no other host can have, or it takes nothing. */

import { sleep } from '../../engine/event-loop/clock.ts';
import type { CodeVersion } from '../../engine/process/code-version.ts';
import type { AddonModule } from '../../runtimes/modules/addon-module.ts';
import type { ClusterBuckets, KeyCopies } from '../nats/bucket-store.ts';
import { clusterNotFound } from '../nats/cluster-buckets.ts';
import { reportUnexpected } from '../nats/unexpected-errors.ts';
import { areOtherVersions, checkAddons, checkOwnAddons, withAddons, withIncludedFiles } from './addon-versions.ts';
import {
  addHost,
  checkClusterSettings,
  findLostClaim,
  hostInUseError,
  type JoinRequest,
  resumeHost,
  sharesOfChildren,
} from './claims.ts';
import {
  type ClusterDocument,
  createClusterDocument,
  type HostCode,
  type HostEntry,
  type HostProcess,
  type InitialCluster,
} from './cluster-document.ts';
import { DocumentStore, type DocumentVersion } from './document-store.ts';
import { HostLease } from './host-lease.ts';
import { LeaseStore } from './lease-store.ts';
import type { HostShare } from './machine-shares.ts';
import {
  addSavedDocument,
  checkNoOldMembers,
  checkOldVolumes,
  restoreDocument,
  restoresCluster,
} from './saved-document.ts';
import { hasEnded, thisProcess } from './this-process.ts';
import { checkVersionSkew, closedToOldReleases, exchangeFormats, hostsThatCannotMix } from './version-skew.ts';

/** Where a host has its copy of the cluster's document. */
export interface DocumentCopy {
  /** For people. */
  readonly path: string;
  readDocument(): ClusterDocument | undefined;
  storeDocument(document: ClusterDocument): void;
  readonly keys?: KeyCopies;
}

/** The options for joining a cluster. */
export interface JoinOptions {
  readonly cluster: string;
  readonly host: string;
  /** The cluster to create where it does not exist; without this, the cluster must exist. */
  readonly initialCluster?: InitialCluster;
  /** What the host claims. By default nothing new: it keeps what it had. */
  readonly request?: Partial<JoinRequest>;
  readonly code: CodeVersion;
  /** The modules that this process has loaded; by default those of `initialCluster`. */
  readonly addons?: readonly AddonModule[] | undefined;
  /** The formats of what this host exchanges with others; by default those of this Troupe. */
  readonly exchange?: HostCode['exchange'];
  /** By default the host has no copy, and cannot bring back a cluster that NATS has lost. */
  readonly copy?: DocumentCopy;
  /** Called when NATS had lost the cluster: before this host joins and writes it again, or after a host has. */
  readonly onLoss?: () => Promise<void>;
  /** Called with the host's entry before it is written, and what is left for its children. If it throws, nothing is claimed. */
  readonly checkClaim?: (entry: HostEntry, children: readonly HostShare[]) => Promise<void>;
  /** Called with the unexpected errors of what it does in the background. */
  readonly warn?: (line: string) => void;
  /** How long a lease lasts, in ms; by default as the cluster has it, or 20 s. */
  readonly leaseMaxAgeMs?: number;
}

/** Interval in ms between two reads of a lease that may still be renewed. */
const pollMs = 250;
/** The longest time that NATS takes to remove an expired entry, in ms. */
const removalMaxMs = 1_500;

/** The result of joining. */
export interface JoinResult {
  readonly process: HostProcess;
  readonly lease: HostLease;
  readonly documentStore: DocumentStore;
  readonly version: DocumentVersion;
  /** Creates again what NATS has lost: the leases and the document. @throws HostsError */
  restoreStore(): Promise<void>;
}

/**
 * Takes a lease, then the claim. Creates the cluster first where `founding` says so and there is none.
 *
 * @throws HostsError; then nothing is claimed
 */
export async function joinCluster(buckets: ClusterBuckets, options: JoinOptions): Promise<JoinResult> {
  const { host, exchange = exchangeFormats, warn = () => {} } = options;
  const { store, cluster, leaseMaxAgeMs } = buckets;
  const process = {
    ...thisProcess(),
    code: { ...options.code, exchange, commands: 1, isPaced: true as const },
  };
  const leases = new LeaseStore(buckets);
  const placement = new DocumentStore(buckets);
  const restoreStore = async () => {
    const known = placement.latest;
    if (!restoresCluster(known, host)) return;
    await store.open(cluster, { isFounding: true, isRestoring: true, isHost: true, leaseMaxAgeMs });
    // Each host learns of the loss when it reads the new document.
    await restore(placement, known);
    if (options.copy?.keys !== undefined) await store.restoreKeys(cluster, options.copy.keys);
  };
  const reportRestore = reportUnexpected(warn, "writing the cluster's state back to NATS");
  const reportReplicas = reportUnexpected(warn, 'adding replicas in NATS');
  let joined: HostEntry;
  const lease = new HostLease(leases, {
    host,
    process,
    confirm: async () => {
      const known = placement.latest;
      const resume = (latest: ClusterDocument) => resumeHost(addKnown(latest, known, host), host, process.id);
      const lost = findLostClaim((await placement.change(resume)).document, host, joined);
      if (lost !== undefined) throw lost;
    },
    restore: () => restoreStore().catch(reportRestore),
    // Hosts that only have nodes may not change what is in NATS.
    maintain: async () => {
      if (restoresCluster(placement.latest, host)) await store.addMissingReplicas(cluster).catch(reportReplicas);
    },
  });
  // The lease comes before the claim, so that other hosts never see the claim of a live host without a lease.
  await lease.acquire();
  try {
    const version = await claim(buckets, { ...options, process, lease, leases, placement });
    joined = version.document.hosts[host] as HostEntry;
    return { process, lease, documentStore: placement, version, restoreStore };
  } catch (error) {
    await lease.release().catch(() => {});
    throw error;
  }
}

/** Adds what a host has read before, and NATS has lost since. @throws HostsError */
export function addKnown(document: ClusterDocument, known: ClusterDocument | undefined, host: string): ClusterDocument {
  return known === undefined ? document : addSavedDocument(document, known, `host ${host}`);
}

/** Writes the document again, unless another host was faster. @throws HostsError */
async function restore(
  placement: DocumentStore,
  saved: ClusterDocument,
  onLoss?: JoinOptions['onLoss'],
): Promise<void> {
  if (await placement.exists()) return;
  await onLoss?.();
  await placement.create(restoreDocument(saved));
}

interface ClaimContext extends JoinOptions {
  readonly process: HostProcess & { readonly code: HostCode };
  readonly lease: HostLease;
  readonly leases: LeaseStore;
  readonly placement: DocumentStore;
}

async function claim({ store, cluster }: ClusterBuckets, context: ClaimContext): Promise<DocumentVersion> {
  const { host, initialCluster, code, copy, placement, lease, leases, process } = context;
  const request: JoinRequest = { roles: [], nodes: [], takeOver: [], data: {}, ...context.request };
  const { addons: modules = initialCluster?.frame.addons ?? [] } = context;
  const checked = async (document: ClusterDocument) => {
    await context.checkClaim?.(document.hosts[host] as HostEntry, sharesOfChildren(document, host, request));
    return document;
  };
  const saved = copy?.readDocument();
  if (restoresCluster(saved, host)) await restore(placement, saved, context.onLoss);
  else if (!(await placement.exists())) {
    if (initialCluster === undefined) throw clusterNotFound(store.connection, cluster);
    const created = createClusterDocument(initialCluster, code, host);
    // Troupe 0.1 kept no copy: data of etcd without one are from a cluster that NATS has lost.
    const first = Object.keys(request.data).length > 0 ? restoreDocument(created) : created;
    const founded = await placement.create(
      await checked(addHost(first, host, process, request, new Set(), store.clock.wall())),
    );
    if (founded !== undefined) return founded;
  }
  return placement.change(async (latest) => {
    // An earlier attempt has written this already, and NATS did not confirm it.
    if (latest.hosts[host]?.id === process.id) return latest;
    const place = copy?.path ?? host;
    const isOfPredecessor =
      saved !== undefined && latest.predecessors?.some(({ foundedAt }) => foundedAt === saved.foundedAt);
    if (isOfPredecessor) checkNoOldMembers(request.data, place);
    const document = saved === undefined || isOfPredecessor ? latest : addSavedDocument(latest, saved, place);
    const addons = withIncludedFiles(document, modules);
    // Only `troupe up` changes the versions of add-ons, and only while no other host runs.
    const changesAddons = initialCluster !== undefined && areOtherVersions(document, addons);
    const ownAddons = changesAddons ? [] : checkAddons(document, addons);
    checkOwnAddons(document, host, ownAddons, initialCluster !== undefined);
    if (initialCluster !== undefined) checkClusterSettings(document, initialCluster.frame);
    for (const name of [host, ...request.takeOver]) await awaitLeaseExpiry(leases, document, name, host);
    const others = Object.keys(document.hosts).filter((name) => name !== host);
    const strangers = (changesAddons ? others : hostsThatCannotMix(document, host, process.code)).filter(
      (name) => !hasEnded(document.hosts[name] as HostEntry),
    );
    // Those of another version may have died just now, too.
    const maybeAlive = strangers.filter((name) => mayBeAlive(document.hosts[name]));
    await Promise.all(maybeAlive.map((name) => awaitLeaseExpiry(leases, document, name, host)));
    // A host that takes nothing from another process need not know whether that process is alive.
    const takesFromLive = [host, ...request.takeOver].some((name) => mayBeAlive(document.hosts[name]));
    const needsNoCheck = !takesFromLive && strangers.length === 0;
    const living = needsNoCheck ? new Set<string>() : await leases.certainlyAlive(document, host, process);
    checkVersionSkew(document, host, process.code, new Set(strangers.filter((name) => living.has(name))));
    if (changesAddons && strangers.some((name) => living.has(name))) checkAddons(document, addons);
    const current = closedToOldReleases(changesAddons ? withAddons(document, addons) : document);
    const joined = addHost({ ...current, code }, host, process, { ...request, ownAddons }, living, store.clock.wall());
    if (isOfPredecessor) checkOldVolumes(joined, saved, host, place);
    await checked(joined);
    // Waiting for other hosts may have taken long.
    if (lease.ageMs > leases.maxAgeMs / 4) await lease.acquire();
    return joined;
  });
}

/**
 * Returns whether the process of an entry may still run: it has not left in good order, and is not known to have died.
 */
function mayBeAlive(entry: HostEntry | undefined): boolean {
  return entry !== undefined && entry.leftAt === undefined && !hasEnded(entry);
}

/**
 * Waits until a host's lease has expired, if it has one, since the host may have died just now. If the lease is renewed
 * meanwhile, the host is alive.
 *
 * @throws HostsError when the host is alive
 */
async function awaitLeaseExpiry(
  leases: LeaseStore,
  document: ClusterDocument,
  name: string,
  host: string,
): Promise<void> {
  const entry = document.hosts[name];
  if (entry === undefined) return;
  if (!mayBeAlive(entry) && name === host) return leases.remove(name, entry.id);
  const lease = await leases.find(name, entry.id);
  if (lease === undefined) return;
  // A host with a NATS user of its own may not remove the lease of another.
  if (
    !mayBeAlive(entry) &&
    (await leases.remove(name, entry.id).then(
      () => true,
      () => false,
    ))
  )
    return;
  const deadline = leases.clock.now() + leases.maxAgeMs + removalMaxMs;
  while (leases.clock.now() < deadline) {
    await sleep(leases.clock, pollMs);
    const current = await leases.find(name, entry.id);
    if (current === undefined) return;
    // A takeover from a live host is refused by the change itself, with its own message.
    if (current.revision !== lease.revision && name !== host) return;
    if (current.revision !== lease.revision) throw hostInUseError(name, entry);
  }
}
