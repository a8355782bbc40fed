/** Decides which cluster to start, from the command line and from the data of an earlier start. */

import { isDeepStrictEqual } from 'node:util';
import { groupMachinesMax } from '../../cluster/cluster-spec.ts';
import { DataError, type DataFolder } from '../../deploy/live/data-folder.ts';
import { plural } from '../../protocol/text/counts.ts';
import type { StoryCluster } from '../../story/format/story.ts';
import { prepareHeapFor } from '../shared/larger-heap.ts';
import { type ClusterOptions, parseClusterOptions, programsOf, type RequestedCluster } from './cluster-options.ts';
import { withPresentAddons } from './saved-addons.ts';

/** The cluster to start. */
export interface ClusterToStart extends RequestedCluster {
  readonly seed: number | string;
  /** The seed of the first start, if this is a later one. */
  readonly firstSeed?: number | string | undefined;
  /** The number of earlier starts. */
  readonly starts: number;
  /** The version of Troupe that made the first of them. */
  readonly dataVersion: string | undefined;
  /** Differences between the options and the saved data, each with the side that wins. */
  readonly differences: readonly string[];
}

/** Decides which cluster to start, and saves it if there is a folder. @throws InputError, UsageError, DataError */
export function decideClusterToStart(
  options: ClusterOptions & { seed?: string | undefined },
  folder: DataFolder<StoryCluster> | undefined,
  version: string,
): ClusterToStart {
  const saved = folder?.readDescription();
  if (folder !== undefined && saved !== undefined && 'host' in saved.cluster) {
    const fix = 'add the --hosts, --serve-nats or --nats that it was started with, or use another folder';
    throw new DataError(folder.path, 'has the data of a cluster of several hosts', fix);
  }
  const base = saved && withPresentAddons(saved.cluster, options);
  const requested = parseClusterOptions(options, base?.cluster);
  // This refuses a script that no image runs.
  programsOf(options, requested.spec.addons ?? []);
  const wantedSeed = parseSeed(options.seed);
  const seed = saved?.seed ?? wantedSeed ?? randomSeed();
  const differences = [...(base?.differences ?? [])];
  let { spec } = requested;
  let asked = requested.requested;
  if (saved !== undefined) {
    const before = parseClusterOptions({ set: [] }, base?.cluster);
    // The etcd members know each other by name, and a new one would have to be added to their group.
    const isOther = spec.controlPlane.etcd !== before.spec.controlPlane.etcd || spec.name !== before.spec.name;
    if (isOther) {
      differences.push(
        `the saved data is for ${describeEtcd(before)}, not ${describeEtcd(requested)}: using the saved one`,
      );
      asked = withIdentity(asked, before.requested);
      const { name } = before.spec;
      spec = { ...spec, name, controlPlane: { ...spec.controlPlane, etcd: before.spec.controlPlane.etcd } };
    }
    if (wantedSeed !== undefined && wantedSeed !== saved.seed) {
      differences.push(`the saved data has seed ${saved.seed}, not ${wantedSeed}: using the saved one`);
    }
    differences.push(...describeChanges(before, { requested: asked, spec }));
  }
  prepareHeapFor(spec.nodes.length + groupMachinesMax(spec));
  const starts = saved?.starts ?? 0;
  const dataVersion = saved?.firstVersion ?? saved?.version;
  folder?.storeDescription({ version, firstVersion: dataVersion ?? version, seed, cluster: asked, starts: starts + 1 });
  // Every start has a seed of its own. With the same seed, two starts would give two objects the same uid.
  const seedOfStart = starts === 0 ? seed : `${seed}/${starts + 1}`;
  return {
    requested: asked,
    spec,
    seed: seedOfStart,
    firstSeed: saved?.seed,
    starts,
    dataVersion,
    differences,
  };
}

function describeEtcd({ spec: { name, controlPlane } }: RequestedCluster): string {
  return `a cluster "${name}" with ${plural(controlPlane.etcd, 'etcd member', 'etcd members')}`;
}

function withIdentity(cluster: StoryCluster, before: StoryCluster): StoryCluster {
  const { name, ...rest } = cluster;
  const { etcd: __, ...masters } = cluster.controlPlane ?? {};
  const etcd = before.controlPlane?.etcd;
  return {
    ...rest,
    ...(before.name !== undefined && { name: before.name }),
    controlPlane: { ...masters, ...(etcd !== undefined && { etcd }) },
  };
}

function describeChanges(before: RequestedCluster, now: RequestedCluster): string[] {
  const lines: string[] = [];
  const nodesBefore = new Map(before.spec.nodes.map((node) => [node.name, node]));
  const nodesNow = new Map(now.spec.nodes.map((node) => [node.name, node]));
  const removed = [...nodesBefore.keys()].filter((name) => !nodesNow.has(name));
  const added = [...nodesNow.keys()].filter((name) => !nodesBefore.has(name));
  const changed = [...nodesNow].filter(
    ([name, node]) => nodesBefore.has(name) && !isDeepStrictEqual(node, nodesBefore.get(name)),
  );
  const all = `${now.spec.nodes.length} nodes, not ${before.spec.nodes.length}: the command line wins`;
  if (added.length > 0) lines.push(`${all}; ${joinNames(added)} will join`);
  if (removed.length > 0) lines.push(`${all}; ${joinNames(removed)} will not come back, and become NotReady`);
  if (changed.length > 0)
    lines.push(`different machines for ${joinNames(changed.map(([name]) => name))}: the command line wins`);
  const parts = ['settings', 'images', 'masterZones'] as const;
  const { etcd, ...masters } = now.spec.controlPlane;
  const { etcd: __, ...mastersBefore } = before.spec.controlPlane;
  if (!isDeepStrictEqual(masters, mastersBefore)) lines.push('a different control plane: the command line wins');
  for (const part of parts) {
    if (isDeepStrictEqual(now.spec[part], before.spec[part])) continue;
    lines.push(`different ${part === 'masterZones' ? 'zones' : part}: the command line wins`);
  }
  return lines;
}

function joinNames(names: readonly string[]): string {
  return names.length <= 3 ? names.join(', ') : `${names[0]}, ${names[1]} and ${names.length - 2} more`;
}

function parseSeed(text: string | undefined): number | string | undefined {
  if (text === undefined) return undefined;
  return /^\d+$/.test(text) && Number.isSafeInteger(Number(text)) ? Number(text) : text;
}

/** Returns a random seed, so that two clusters without a given seed differ. */
function randomSeed(): number {
  return Math.floor(Math.random() * 2 ** 32);
}
