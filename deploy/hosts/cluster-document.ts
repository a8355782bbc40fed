/**
 * The cluster's document: its settings, and which host has which part of it. It is plain JSON and replaced as a whole.
 */

import { type ClusterSpec, type NodeGroup, nodeOfGroup } from '../../cluster/cluster-spec.ts';
import type { CodeVersion } from '../../engine/process/code-version.ts';
import type { NodeConfig } from '../../protocol/node-config.ts';
import type { ControlPlaneComponent } from '../../protocol/subjects.ts';
import type { AddonModule } from '../../runtimes/modules/addon-module.ts';

/**
 * The format of the document. Formats 1 to 4 have the same layout, and are read as they are. Releases before 0.8 refuse
 * this one, and that keeps them out of the cluster.
 */
export const documentFormat = 5;

/** The settings of a cluster without its nodes, which belong to hosts. */
export type ClusterSettings = Omit<ClusterSpec, 'nodes'>;

/** A range of equal nodes with consecutive names and addresses. No two ranges overlap. */
export interface NodeRange extends NodeGroup {
  readonly prefix: string;
  /** The number in the name of the first node. */
  readonly first: number;
  /** The position of the first node in the cluster, from 0. Its address is made from it (`nodeAddressOf`). */
  readonly from: number;
}

/** The replicas of each component that a host has. */
export type HostRoles = Readonly<Partial<Record<ControlPlaneComponent, readonly number[]>>>;

/**
 * The formats of what hosts exchange: messages, the values in etcd and its log, and the cluster's document. A format has
 * a new number when hosts with the one before cannot read it.
 */
export interface ExchangeFormats {
  /** The format that a host writes. */
  readonly writes: number;
  /** The oldest and the newest format that it reads. */
  readonly reads: readonly [oldest: number, newest: number];
}

/** The code that a host runs, and what it can exchange with others. */
export interface HostCode extends CodeVersion {
  readonly exchange: ExchangeFormats;
  /** Always 1 and true: a host of 0.8 refuses commands and speed `max` while another host lacks them. */
  readonly commands?: number;
  readonly isPaced?: true;
}

/** The identity of one process of a host. */
export interface HostProcess {
  /** A random ID, new for every process. The process whose ID is in the document has the claim. */
  readonly id: string;
  /** The name of its machine, for people. */
  readonly machine: string;
  readonly pid: number;
  /** Where the PID is valid: the machine's boot and the PID namespace; empty where the system does not say. */
  readonly pidSpace: string;
  /** Distinguishes this process from a later one with the same PID, where the system can. */
  readonly startedTicks?: string;
  /** What it runs; absent for a process of Troupe 0.1 or older, which runs the code of the document. */
  readonly code?: HostCode;
}

/** The claim of a host, whether it is alive or not. */
export interface HostEntry extends HostProcess {
  /** When this process joined: ms since the Unix epoch, on its own clock. */
  readonly joinedAt: number;
  /** How many processes have joined under this name. */
  readonly starts: number;
  /** When the process left in good order; absent while it is joined, and after a crash. */
  readonly leftAt?: number;
  /** How often this process got its claim back after its lease had expired. */
  readonly returns: number;
  /** The document's count of changes when this process last got its claim; absent up to Troupe 0.7. */
  readonly claimedAtChange?: number;
  readonly roles: HostRoles;
  readonly nodes: readonly NodeRange[];
  /** The host whose command starts this one too, with `--hosts`. */
  readonly parent?: string;
  /** The hashes of the modules that the process runs, if it has any. */
  readonly addons?: string;
  /** The modules that it has brought to the running cluster. Their actors run on this host alone. */
  readonly ownAddons?: readonly AddonModule[];
  /** The machines of node groups that run on this process now. */
  readonly cloudMachines?: readonly CloudMachine[];
  /** Whether pods or add-ons have stored files on this host; absent up to Troupe 0.8. */
  readonly hasVolumes?: boolean;
  /** After a restore: the addresses of the actors whose files it holds until their hosts have joined. */
  readonly heldVolumes?: readonly string[];
}

/** A machine that the cloud has started. */
export interface CloudMachine {
  readonly name: string;
  readonly address: string;
  readonly zone: string;
  /** Only the label of a hollow node. */
  readonly labels?: Readonly<Record<string, string>>;
}

/** A member of etcd that was started before. From then on it may only run with the same data. */
export interface StartedMember {
  /** The ID that is stored beside its data. */
  readonly data: string;
  /** The host that started it. */
  readonly host: string;
  readonly at: number;
}

/** The clock of a cluster since its last change: at the wall time `wallMs` it shows `atMs` (both since the Unix epoch). */
export interface ClusterClock {
  readonly atMs: number;
  readonly wallMs: number;
  /** ms of the cluster's time per ms of real time, while it is not paused. */
  readonly speed: number;
  readonly isPaused: boolean;
  /** Speed `max`: `speed` is 1, and the hosts keep setting this clock ahead of their time, which never passes it. */
  readonly isMax?: true;
}

/** The servers of a served NATS. */
export interface ServedServers {
  /** The fingerprint of their certificate authority. */
  readonly authority: string;
  readonly addresses: readonly string[];
}

/** A cluster from which another one was restored. */
export interface Predecessor {
  readonly foundedAt: number;
  readonly servers?: ServedServers | undefined;
}

/** The document of a cluster. */
export interface ClusterDocument {
  readonly format: number;
  /** The code of the process that joined last. */
  readonly code: CodeVersion;
  readonly frame: ClusterSettings;
  readonly seed: number | string;
  /** When the cluster began, in ms since the Unix epoch. */
  readonly foundedAt: number;
  readonly foundedBy: string;
  /** The cluster from which it was restored, then the one from which that was, and so on. */
  readonly predecessors?: readonly Predecessor[];
  readonly hosts: Readonly<Record<string, HostEntry>>;
  /** By the index of the member. */
  readonly members: Readonly<Record<string, StartedMember>>;
  /** Set once etcd has lost or left out a member. One that starts empty must then catch up before it counts. */
  readonly hasNewcomers?: true;
  /**
   * How often the document was changed. It only grows, also where NATS has lost the document and a host writes it again;
   * the revisions of NATS begin anew then. Documents of Troupe 0.1 have no count.
   */
  readonly changes?: number;
  /** The count of the copy from which a host wrote the document again. */
  readonly restoredFrom?: number;
  /** The size of the largest message that the NATS servers of all hosts accept, in bytes. */
  readonly payloadMax?: number;
  /** Absent until the cluster is paused or changes its speed: until then its time is the wall clock's. */
  readonly clock?: ClusterClock;
}

/** The initial content of a cluster's document. */
export interface InitialCluster {
  readonly frame: ClusterSettings;
  readonly seed: number | string;
  readonly foundedAt: number;
  /** 1 by default. */
  readonly speed?: number;
  readonly isMax?: boolean;
}

/** Returns the document of a new cluster, before any host has joined. */
export function createClusterDocument(initial: InitialCluster, code: CodeVersion, host: string): ClusterDocument {
  const { frame, seed, foundedAt, speed = 1, isMax = false } = initial;
  const document = { format: documentFormat, code, frame, seed, foundedAt, foundedBy: host, hosts: {}, members: {} };
  if (speed === 1 && !isMax) return document;
  return {
    ...document,
    clock: { atMs: foundedAt, wallMs: foundedAt, speed, isPaused: false, ...(isMax && { isMax }) },
  };
}

/** Returns how often a document was changed. */
export function changesOf({ changes = 0 }: ClusterDocument): number {
  return changes;
}

/** Returns the hashes of a cluster's modules as one text; undefined without any. */
export function addonHashesOf({ addons }: Pick<ClusterSettings, 'addons'>): string | undefined {
  return addons?.map(({ hash }) => hash).join();
}

/** Returns the nodes of a host, in the order of their positions in the cluster. */
export function nodesOfHost(entry: Pick<HostEntry, 'nodes'> | undefined): NodeConfig[] {
  return [...(entry?.nodes ?? [])].sort((a, b) => a.from - b.from).flatMap(nodesOfRange);
}

/** Returns the nodes of a range, with their names and addresses. */
function nodesOfRange(range: NodeRange): NodeConfig[] {
  return Array.from({ length: range.count }, (_, i) =>
    nodeOfGroup(range, `${range.prefix}${range.first + i}`, range.from + i, i),
  );
}

/** Returns the specification of the whole cluster, with the nodes and the add-ons of all hosts. */
export function specOf({ frame, hosts }: ClusterDocument): ClusterSpec {
  const entries = Object.values(hosts);
  const own = new Map(entries.flatMap(({ ownAddons = [] }) => ownAddons).map((module) => [module.hash, module]));
  const addons = own.size > 0 && { addons: [...(frame.addons ?? []), ...own.values()] };
  return { ...frame, ...addons, nodes: nodesOfHost({ nodes: entries.flatMap(({ nodes }) => nodes) }) };
}

/** Returns the host that has a replica; undefined where none has it. */
export function hostOfReplica(
  { hosts }: ClusterDocument,
  component: ControlPlaneComponent,
  index: number,
): string | undefined {
  return Object.keys(hosts).find((name) => hosts[name]?.roles[component]?.includes(index));
}

/** Describes replicas for people: `etcd 0, apiserver 0 and 2`. With `frame`, add-ons have their own names. */
export function describeRoles(roles: HostRoles, frame?: ClusterSettings): string {
  const ofAddons = (frame?.addons ?? []).flatMap(({ components }) => components);
  const nameOf = (role: string) => ofAddons.find(({ token }) => token === role)?.name ?? role;
  return Object.entries(roles)
    .filter(([, indexes = []]) => indexes.length > 0)
    .map(([component, indexes = []]) => `${nameOf(component)} ${indexes.join(' and ')}`)
    .join(', ');
}

/** Returns the names of the actors that a host has brought. */
export function ownActorsOf({ ownAddons = [] }: HostEntry): string[] {
  return ownAddons.flatMap(({ components }) => components.map(({ name }) => name));
}

/** Describes nodes for people: `node-4..node-503 (500)`. */
export function describeNodes(ranges: readonly Omit<NodeRange, 'from'>[]): string {
  return ranges.map(describeRange).join(', ');
}

function describeRange({ prefix, first, count }: Omit<NodeRange, 'from'>): string {
  return count === 1 ? `${prefix}${first}` : `${prefix}${first}..${prefix}${first + count - 1} (${count})`;
}
