/** The graph of Services at one moment of a run: what each call carries, which fail, and where that begins. */

import type { ShownPod } from '../../snapshot/cluster-change.ts';
import { partsOf, visitors } from '../../snapshot/service-calls.ts';
import { describeTraffic, rateOf, sumRecent } from '../headline/failing-requests.ts';
import type { DescribedCluster } from '../headline/unready-pods.ts';
import { byName, formatRate } from '../words.ts';
import { type CallLink, countsOn, nameOfNode } from './call-traffic.ts';
import { type CallFacts, explainFailure, type FailureStart, isDown } from './failure-start.ts';
import type { CallState, GraphData, GraphEdge, GraphNode } from './graph-elements.ts';

/** A graph, and what it says in words. */
export interface MomentGraph extends GraphData {
  /** Where failures begin; those that reach the visitors come first. */
  readonly starts: readonly (FailureStart & { readonly name: string })[];
  /** That all is well, or that visitors feel nothing of what fails; empty where they do. */
  readonly summary: string;
}

/** Describes the links of a run at a moment, in ms since its start. */
export function graphAt(links: readonly CallLink[], cluster: DescribedCluster, atMs: number): MomentGraph {
  const ids = [...new Set(links.flatMap(({ from, to }) => [from, to]))];
  ids.sort((a, b) => Number(b === visitors) - Number(a === visitors) || byName(a, b));
  const namespace = usualNamespace(ids);
  const nameOf = (id: string) => nameOfNode(id, namespace);
  const pods = podsByNode(cluster);
  const calls = callsAt(links, cluster, pods, atMs);
  const failing = calls.filter(({ state }) => state === 'failing');
  const felt = reachedFromVisitors(failing);
  const starts = [...new Set([...felt, ...failing.map(({ to }) => to)])]
    .filter((id) => id !== visitors)
    .flatMap((id) => explainFailure(id, { calls, pods: pods.get(id) ?? [], cluster, atMs, nameOf }) ?? [])
    .map((start) => ({ ...start, name: nameOf(start.id) }))
    .sort((a, b) => Number(felt.has(b.id)) - Number(felt.has(a.id)));

  const nodes = ids.map((id): GraphNode => {
    const isCalled = calls.some(({ to }) => to === id);
    const own = calls.filter(({ from, to }) => (isCalled ? to : from) === id);
    const counts = own.flatMap((call) => call.counts);
    const { answered, failed } = sumRecent(counts, atMs);
    const start = starts.find((one) => one.id === id);
    const isFailing = own.some(({ state }) => state === 'failing');
    const rate = rateOf(counts, atMs);
    const traffic = failed > 0 ? describeFailed(failed / (answered + failed)) : rate > 0 ? `${formatRate(rate)}/s` : '';
    return {
      id,
      name: nameOf(id),
      kind: id === visitors ? 'visitors' : id.startsWith('workload:') ? 'workload' : 'service',
      state: start?.isUnreached ? 'idle' : isFailing ? 'failing' : rate > 0 ? 'well' : 'idle',
      ...(id !== visitors && { pods: pods.get(id) ?? [] }),
      // Callers that back off send little, so the share of failures would look too small.
      note: start?.isUnreached ? 'not reached' : start && isDown(id, pods.get(id) ?? [], cluster) ? 'down' : traffic,
    };
  });
  const edges = calls.map(({ from, to, state, counts }): GraphEdge => {
    const rate = rateOf(counts, atMs);
    const note = rate === 0 && state === 'failing' ? 'no request gets through' : describeTraffic(counts, atMs);
    return { from, to, state, rate, note };
  });
  return { nodes, edges, starts, summary: summarize(calls, atMs) };
}

/** Returns the namespace that most nodes are in. Their names do without it. */
function usualNamespace(ids: readonly string[]): string {
  const namespaces = ids.flatMap((id) => nameOfNode(id, '').split('/').slice(0, -1));
  const countOf = (namespace: string) => namespaces.filter((one) => one === namespace).length;
  return [...new Set(namespaces)].sort((a, b) => countOf(b) - countOf(a))[0] ?? 'default';
}

function podsByNode({ pods }: DescribedCluster): Map<string, ShownPod[]> {
  const byNode = new Map<string, ShownPod[]>();
  for (const pod of pods.values()) {
    if (pod.health === 'completed') continue;
    for (const id of partsOf(pod.group ?? '')) byNode.getOrInsert(id, []).push(pod);
  }
  return byNode;
}

/**
 * A caller may fail without sending anything: a gRPC client backs off, and a proxy without endpoints answers itself.
 * So a silent call of a failing caller fails if its last requests did, or if no pod could answer it.
 */
function callsAt(
  links: readonly CallLink[],
  cluster: DescribedCluster,
  pods: ReadonlyMap<string, readonly ShownPod[]>,
  atMs: number,
): CallFacts[] {
  const calls = links.map((link) => {
    const counts = countsOn(link, cluster.requests);
    const { answered, failed } = sumRecent(counts, atMs);
    const state: CallState = failed > 0 ? 'failing' : answered > 0 ? 'well' : 'idle';
    return { ...link, counts, state };
  });
  const failing = new Set(calls.filter(({ state }) => state === 'failing').map(({ to }) => to));
  return calls.map((call) => {
    if (!failing.has(call.from) || call.state === 'failing') return call;
    const last = call.counts.at(-1);
    // A pod that terminates may still answer.
    const isAnswered = last !== undefined && last.failed === 0 && last.atMs >= atMs - 2000;
    const isStuck = call.state === 'idle' && last?.answered === 0;
    return (isDown(call.to, pods.get(call.to) ?? [], cluster) && !isAnswered) || isStuck
      ? { ...call, state: 'failing' }
      : call;
  });
}

/** Returns the nodes to which failing calls lead from the visitors, nearest first. */
function reachedFromVisitors(failing: readonly CallFacts[]): Set<string> {
  const reached = new Set([visitors]);
  for (const id of reached) for (const { from, to } of failing) if (from === id) reached.add(to);
  return reached;
}

/** Writes a share of failures so that it is neither 0% nor, unless all fail, 100%. */
function describeFailed(share: number): string {
  return share === 1 ? 'all fail' : `${Math.min(99, Math.max(1, Math.round(share * 100)))}% fail`;
}

function summarize(calls: readonly CallFacts[], atMs: number): string {
  const counts = calls.flatMap((call) => (call.from === visitors ? call.counts : []));
  const { answered, failed } = sumRecent(counts, atMs);
  if (failed > 0) return '';
  if (calls.some(({ state }) => state === 'failing')) return answered > 0 ? 'Clients are not affected.' : '';
  return calls.some(({ state }) => state === 'well') ? 'All calls are answered.' : 'No requests at this time.';
}
