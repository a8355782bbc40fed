/** The live cluster as the site of a story: its engine, its nodes, and the faults and triggers on its hosts. */

import { Cluster } from '../../../cluster/cluster.ts';
import type { ClusterSpec } from '../../../cluster/cluster-spec.ts';
import { needsCounter } from '../../../faults/commands/across-hosts.ts';
import type { AimedFault } from '../../../faults/commands/apply-fault.ts';
import type { NodeConfig } from '../../../protocol/node-config.ts';
import { escapeToken, hostAddress } from '../../../protocol/subjects.ts';
import type { TriggerPoint } from '../../format/step.ts';
import type { BegunFault } from '../../play/fault-record.ts';
import type { RunSite } from '../../play/run-state.ts';
import { StoryError } from '../../play/story-error.ts';
import type { HostDescription } from '../story-protocol.ts';
import { ClusterMirror } from './cluster-mirror.ts';
import type { HostFeed, HostNeeds } from './host-feed.ts';
import { RemoteEngine } from './remote-engine.ts';

/** A live cluster before a story. */
export interface FoundCluster {
  readonly hosts: readonly HostDescription[];
  /** With the nodes of all hosts, apart from the machines of the cloud. */
  readonly spec: ClusterSpec;
  readonly etcd: NonNullable<HostDescription['etcd']>;
}

/** Returns the host of each replica of a component. */
const hostsWith = ({ hosts }: FoundCluster, component: string) =>
  hosts.flatMap(({ host, replicas }) => replicas.filter((one) => one.includes(`.${component}.`)).map(() => host));

/** Returns the host of a story's own actors. One with an API server may send to all others, and all may answer it. */
const homeOf = (found: FoundCluster) => hostsWith(found, 'apiserver')[0] ?? '';

/** Returns which hosts a story on a cluster cannot do without. */
export function needsOf(found: FoundCluster): HostNeeds {
  return (remaining) => {
    if (!remaining.includes(homeOf(found))) return "the story's users and traffic run there";
    const members = hostsWith(found, 'etcd');
    const left = members.filter((host) => remaining.includes(host)).length;
    if (left > members.length / 2) return undefined;
    if (left === 0) return 'no other host has a member of etcd, from which the story reads the objects';
    return `etcd has no quorum with ${left} of ${members.length} members, so the story would judge outdated objects`;
  };
}

/** A cluster whose nodes are those of the hosts. */
class RemoteCluster extends Cluster {
  /** The names of the nodes that the story has added and removed. */
  readonly added: string[] = [];
  readonly removed: string[] = [];
  readonly #feed: HostFeed;
  readonly #prefix: string;
  readonly #outside: string;
  /** The hosts that cannot take new nodes. */
  readonly #fixed: readonly string[];

  constructor(engine: RemoteEngine, { spec, hosts }: FoundCluster, feed: HostFeed, prefix: string) {
    super(engine, spec);
    this.#feed = feed;
    this.#prefix = prefix;
    this.#fixed = hosts.filter(({ hasFixedNodes }) => hasFixedNodes).map(({ host }) => host);
    this.#outside = hosts.find(({ outside }) => outside !== undefined)?.outside ?? '';
    for (const node of spec.nodes) this.nodesByName.set(node.name, node);
    feed.onNodes = () => this.#readNodes();
    this.#readNodes();
  }

  override clientAddress(name: string): string {
    return this.#prefix + escapeToken(name);
  }

  override outsideAddress(name: string): string {
    return this.#outside + escapeToken(name);
  }

  /** Of the hosts that may, that with the fewest nodes gets it, and one without any only if no host has nodes. */
  override addNode(node: NodeConfig, version = this.version): void {
    const load = (nodes: readonly NodeConfig[]) => nodes.length || Number.MAX_SAFE_INTEGER;
    const [[host = ''] = []] = [...this.#feed.nodesByHost]
      .filter(([name]) => !this.#fixed.includes(name) && !this.#feed.isLost(name))
      .sort(([, a], [, b]) => load(a) - load(b));
    this.#feed.call(host, 'addNode', node, version);
    this.added.push(node.name);
    this.engine.catchUp();
  }

  override removeNode(name: string): void {
    this.#feed.call(undefined, 'removeNode', name);
    this.removed.push(name);
    this.engine.catchUp();
  }

  #readNodes(): void {
    const nodes = new Map([...this.#feed.nodesByHost.values()].flat().map((node) => [node.name, node]));
    for (const name of this.nodesByName.keys()) if (!nodes.has(name)) this.nodesByName.delete(name);
    for (const [name, node] of nodes) this.nodesByName.set(name, node);
  }
}

/** Where a story plays on a live cluster. */
export class LiveSite implements RunSite {
  readonly engine: RemoteEngine;
  readonly cluster: RemoteCluster;
  readonly causes: ClusterMirror;
  /** What faults have done differently, since there are several hosts. */
  readonly caveats = new Set<string>();
  readonly #feed: HostFeed;
  readonly #firstNodes: ReadonlySet<string>;
  #count = 0;

  constructor(found: FoundCluster, feed: HostFeed, seed: number | string) {
    const host = homeOf(found);
    const home = { host, prefix: `${hostAddress(found.spec.name, host, 'actor')}.story_` };
    this.#feed = feed;
    this.#firstNodes = new Set(found.spec.nodes.map(({ name }) => name));
    this.causes = new ClusterMirror(found.etcd);
    this.engine = new RemoteEngine(seed, feed, this.causes, home);
    this.cluster = new RemoteCluster(this.engine, found, feed, home.prefix);
  }

  /** Every host applies the fault to what it has of the targets. @throws StoryError where one cannot */
  beginFault({ kind, aimedAt, parameters }: AimedFault): BegunFault {
    const feed = this.#feed;
    const id = this.#count++;
    const fault = { kind, aimedAt, parameters };
    const first = [...feed.nodesByHost.keys()].find((host) => !feed.isLost(host));
    const [counter] = needsCounter(fault) ? feed.call(first, 'openCounter') : [];
    const isNew = ({ name }: NodeConfig) => !this.#firstNodes.has(name);
    const newMachines = [...feed.nodesByHost].flatMap(([host, nodes]) =>
      nodes.filter(isNew).map(({ name, zone = '' }) => [name, { zone, hosts: [host] }] as const),
    );
    const answers = feed.call(undefined, 'beginFault', id, fault, { counter, newMachines });
    feed.throwFailure();
    const results = answers.map((answer) => {
      if ('refusal' in answer) throw new StoryError(answer.refusal);
      return answer;
    });
    this.engine.catchUp();
    for (const { caveat } of results) if (caveat !== undefined) this.caveats.add(`${kind}: ${caveat}`);
    const targets = [...new Set(results.flatMap((one) => one.targets))];
    const { detail } = results.find((one) => one.detail !== undefined) ?? {};
    const isAffected = (i: number) => targets.length === 0 || results[i]?.targets.length !== 0;
    // A host that is lost later cannot tell what it has counted, and a crash has hit at least its targets.
    let most = kind === 'crash' && !('afterFileCalls' in parameters) ? targets.length : 0;
    const count = () => {
      most = Math.max(
        most,
        feed.call(undefined, 'countImpact', id).reduce((sum, n, i) => sum + (isAffected(i) ? n : 0), 0),
      );
      return most;
    };
    const end = () => {
      feed.call(undefined, 'endFault', id);
      this.engine.catchUp();
    };
    return {
      active: {
        targets,
        affectedCount: count,
        end,
        ...(detail !== undefined && { detail }),
        ...(results.some(({ endsWithProcess }) => endsWithProcess) && { endsWithProcess: true }),
      },
      impact: { count, stop: () => void feed.call(undefined, 'stopCounting', id) },
    };
  }

  stopAt(point: TriggerPoint): () => void {
    const id = this.#count++;
    this.#feed.call(undefined, 'watchTrigger', id, point);
    return () => void this.#feed.call(undefined, 'unwatchTrigger', id);
  }
}
