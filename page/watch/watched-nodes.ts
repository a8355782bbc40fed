/** The nodes of a run: what the API says of each, whether it really runs, and how long its silence goes unnoticed. */

import { leaseKey } from '../../protocol/fast-forward.ts';
import { isHollow } from '../../protocol/hollow-nodes.ts';
import { conditionOf } from '../../protocol/kubernetes/conditions.ts';
import { nodeStatus } from '../../protocol/kubernetes/kinds/core/node.ts';
import { fieldsOf, textOf } from '../../protocol/kubernetes/tables/fields.ts';
import type { FastForwardSwitched } from '../../protocol/messages/system.ts';
import type { Node } from '../../protocol/objects.ts';
import type { NodePower, NodeUse, ShownNode } from '../snapshot/cluster-change.ts';
import type { ChangeCollector } from './change-collector.ts';
import { isSameUse, type NodeUseReader } from './node-use.ts';

interface WatchedNode {
  shown: ShownNode | undefined;
  use: NodeUse | undefined;
  /** The last renewal of its lease, in ms since the start. */
  renewedMs: number;
  /** Since when it has a taint that evicts its pods. */
  taintedMs?: number | undefined;
  /** The last heartbeat in its status, and when that was written. */
  posted?: { readonly heartbeat: unknown; readonly atMs: number };
  /** Whether the kubelet runs, and the network in the node's kernel. */
  hasKubelet: boolean;
  hasNetwork: boolean;
}

/** How long the node controller waits for silent nodes, and then for their pods. */
export interface NodePatience {
  readonly graceMs: number;
  readonly evictionMs: number;
  /** How often it checks the nodes. */
  readonly checkEveryMs?: number;
}

const zoneLabel = 'topology.kubernetes.io/zone';
const unreadyTaints: readonly unknown[] = ['node.kubernetes.io/unreachable', 'node.kubernetes.io/not-ready'];
const rackLabel = 'topology.kubernetes.io/rack';
/** The kubelet renews its lease every 10 s. After this time the node counts as silent, in ms. */
const silentAfterMs = 15_000;

/** How long a new node may take to get Ready, in ms. */
const joiningMs = 120_000;

/** Follows all nodes, by name. */
export class WatchedNodes {
  readonly #nodes = new Map<string, WatchedNode>();
  readonly #collector: ChangeCollector;
  readonly #patience: NodePatience;
  /** When the watching of a running cluster began. What was there by then has only the times in its objects. */
  beganMs = -1;
  #isFastForward = false;
  /** When the node controller made its first check; unknown if that was before the watching began. */
  #firstCheckMs: number | undefined;

  constructor(collector: ChangeCollector, patience: NodePatience) {
    this.#collector = collector;
    this.#patience = patience;
  }

  /** The number of nodes. */
  get size(): number {
    return this.#nodes.size;
  }

  /** Returns what the page shows of a node. */
  shown(name: string): ShownNode | undefined {
    return this.#nodes.get(name)?.shown;
  }

  zoneOf(name: string): string {
    return this.#nodes.get(name)?.shown?.zone ?? '';
  }

  /** Handles a node that was written. `elapsedOf` reads the times in its object. */
  set(node: Node, atMs: number, elapsedOf: (time: string | undefined) => number): void {
    const createdMs = elapsedOf(node.metadata.creationTimestamp);
    const { name = '', labels = {} } = node.metadata;
    const watched = this.#nodeOf(name);
    const status = nodeStatus(node);
    const heartbeat = conditionOf(node.status?.conditions, 'Ready')?.lastHeartbeatTime;
    const wasThere = atMs <= this.beganMs;
    if (heartbeat !== watched.posted?.heartbeat)
      watched.posted = { heartbeat, atMs: wasThere ? Math.min(atMs, elapsedOf(heartbeat) || 0) : atMs };
    const taint = node.spec?.taints?.find(({ effect, key }) => effect === 'NoExecute' && unreadyTaints.includes(key));
    // The time of a taint is that of another clock, and has whole seconds.
    if (taint === undefined) watched.taintedMs = undefined;
    else watched.taintedMs ??= wasThere && taint.timeAdded ? elapsedOf(taint.timeAdded) : atMs;
    const isNew = watched.shown === undefined || watched.shown.joinsUntilMs !== undefined;
    this.#show(watched, atMs, {
      name,
      zone: labels[zoneLabel] ?? '',
      rack: labels[rackLabel] ?? '',
      status,
      ...(isNew && !status.startsWith('Ready') && { joinsUntilMs: createdMs + joiningMs }),
      power: powerOf(watched),
      podsMax: Number(textOf(fieldsOf(node.status?.allocatable).pods)) || 110,
      ...pressureOf(node),
      ...(isHollow(node.metadata) && { isHollow: true }),
    });
  }

  remove(name: string): void {
    const watched = this.#nodes.get(name);
    if (watched?.shown === undefined) return;
    watched.shown = undefined;
    watched.use = undefined;
    this.#collector.setNode(name, undefined);
  }

  /** Handles the start of the node controller. */
  beginChecks(atMs: number): void {
    this.#firstCheckMs = atMs;
  }

  /** Returns when the node controller first checks the nodes from a time on. */
  #nextCheckMs(atMs: number): number {
    const { checkEveryMs } = this.#patience;
    if (this.#firstCheckMs === undefined || checkEveryMs === undefined) return atMs;
    return (
      this.#firstCheckMs + Math.max(0, Math.ceil((atMs - this.#firstCheckMs) / checkEveryMs - 1e-9)) * checkEveryMs
    );
  }

  /**
   * Returns the check from which the grace period counts. A new status makes the controller forget the lease, as in
   * Kubernetes, so the check after that takes the old lease for a renewal.
   */
  #heardMs({ renewedMs, posted }: WatchedNode): number {
    const ofLease = this.#nextCheckMs(renewedMs);
    const ofStatus = this.#nextCheckMs(posted?.atMs ?? 0);
    return ofStatus > ofLease ? this.#nextCheckMs(ofStatus + 1) : ofLease;
  }

  /** Handles the renewal of a node's lease. `writtenMs` is the time in the lease. */
  renew(name: string, atMs: number, writtenMs: number): void {
    const watched = this.#nodeOf(name);
    watched.renewedMs = atMs <= this.beganMs && writtenMs < atMs ? writtenMs : atMs;
    if (watched.shown?.silentToMs !== undefined) this.#show(watched, atMs, watched.shown);
  }

  /** Handles that renewals are left out from now on, or that they continue. Only some notices have their times. */
  switchFastForward({ isOn, heartbeats }: FastForwardSwitched['body'], atMs: number): void {
    if (isOn === this.#isFastForward && heartbeats === undefined) return;
    this.#isFastForward = isOn;
    for (const [name, watched] of this.#nodes)
      if (!isOn && watched.renewedMs > 0) watched.renewedMs = atMs - (heartbeats?.[leaseKey(name)] ?? 0);
  }

  /** Handles the start or end of the kubelet or of the network. */
  setProcess(name: string, component: string, runs: boolean, atMs: number): void {
    const watched = this.#nodeOf(name);
    if (component === 'kubelet') watched.hasKubelet = runs;
    else if (component === 'network') watched.hasNetwork = runs;
    else return;
    if (watched.shown !== undefined) this.#show(watched, atMs, { ...watched.shown, power: powerOf(watched) });
  }

  /** Finds nodes that have become silent without an end of their processes. */
  findSilent(atMs: number): void {
    for (const watched of this.#nodes.values()) {
      const { shown, renewedMs } = watched;
      if (shown === undefined || shown.silentFromMs !== undefined || renewedMs === 0) continue;
      if (this.#isOverdue(watched, atMs)) this.#show(watched, atMs, shown);
    }
  }

  /** Reads what is used on all nodes. */
  readUses(read: NodeUseReader): void {
    for (const [name, watched] of this.#nodes) {
      if (watched.shown === undefined || watched.shown.isHollow) continue;
      const use = read(name);
      if (isSameUse(watched.use, use)) continue;
      watched.use = use;
      this.#collector.setNodeUse(name, use ?? null);
    }
  }

  #show(watched: WatchedNode, atMs: number, { silentFromMs, silentToMs, ...node }: ShownNode): void {
    const { renewedMs } = watched;
    const { graceMs, evictionMs } = this.#patience;
    const isSilent = node.power !== 'on' || (renewedMs !== 0 && this.#isOverdue(watched, atMs));
    const isReady = node.status.startsWith('Ready');
    const wasReady = watched.shown?.status.startsWith('Ready') === true;
    const fromMs = isReady === wasReady ? (silentFromMs ?? atMs) : atMs;
    const toMs = isReady
      ? this.#nextCheckMs(this.#heardMs(watched) + graceMs)
      : (watched.taintedMs ?? fromMs) + evictionMs;
    const shown = { ...node, ...(isSilent && renewedMs !== 0 && { silentFromMs: fromMs, silentToMs: toMs }) };
    if (isSame(watched.shown, shown)) return;
    watched.shown = shown;
    this.#collector.setNode(node.name, shown);
  }

  #isOverdue({ renewedMs }: WatchedNode, atMs: number): boolean {
    return !this.#isFastForward && atMs - renewedMs > silentAfterMs;
  }

  #nodeOf(name: string): WatchedNode {
    return this.#nodes.getOrInsertComputed(name, () => ({
      shown: undefined,
      use: undefined,
      renewedMs: 0,
      hasKubelet: false,
      hasNetwork: false,
    }));
  }
}

function powerOf({ hasKubelet, hasNetwork }: WatchedNode): NodePower {
  if (hasKubelet) return 'on';
  return hasNetwork ? 'no kubelet' : 'no power';
}

const pressures = ['MemoryPressure', 'DiskPressure', 'PIDPressure'];

function pressureOf({ status }: Node): { pressure?: string } {
  const present = pressures.filter((type) => conditionOf(status?.conditions, type)?.status === 'True');
  return present.length === 0 ? {} : { pressure: present.join(', ') };
}

function isSame(a: ShownNode | undefined, b: ShownNode): boolean {
  if (a === undefined) return false;
  const fields = ['zone', 'rack', 'status', 'power', 'podsMax', 'pressure', 'silentFromMs', 'silentToMs'] as const;
  return fields.every((field) => a[field] === b[field]);
}
