/** The graph of an application's Services, on which the failure of a finding travels from its cause to the visitors. */

import type { Application, ServiceCall } from '../../../../story/application/application.ts';
import type { ShownFinding } from '../../../exported/check-contents.ts';
import type { GraphData, GraphEdge, GraphNode } from '../../graph/graph-elements.ts';

/** No Service has a space in its name. */
const visitors = 'the clients';

/** What a line says about a call that visitors do not surely need. */
const weakCalls: Partial<Record<ServiceCall['need'], string>> = {
  unsure: 'may be optional',
  optional: 'optional',
  background: 'in the background',
  'at-start': 'at start',
};

/** Returns the graph. Only the finding's own chain fails in it, since that is what was measured. */
export function findingGraph(
  { entries, services, workloads, calls }: Application,
  finding?: Pick<ShownFinding, 'workload' | 'chain' | 'failsRequests'>,
): GraphData {
  const cardsOf = (workload: string) => {
    const own = services.filter(({ workloads }) => workloads.includes(workload)).map(({ name }) => name);
    return own.length > 0 ? own : [`workload ${workload}`];
  };
  const chain = finding === undefined || finding.chain.length === 0 ? [] : [visitors, ...finding.chain];
  const failing = finding?.failsRequests ? chain : [];
  const cause = finding && (finding.chain.at(-1) ?? cardsOf(finding.workload)[0]);
  const entered = entries.map(({ service }) => service);
  const isReached = (card: string) => entered.includes(card) || calls.some(({ to }) => to === card);
  // A workload may have Services that nobody calls, such as a headless one. They would repeat all its calls.
  const shownCardsOf = (workload: string) => {
    const cards = cardsOf(workload);
    return cards.some(isReached) ? cards.filter(isReached) : cards.slice(0, 1);
  };
  const edges = new Map<string, GraphEdge>();
  const addEdge = (from: string, to: string, note?: string) => {
    const fails = failing.some((id, i) => id === from && failing[i + 1] === to);
    const known = edges.get(`${from} ${to}`);
    if (known !== undefined && !known.isWeak) return;
    const edge = { from, to, state: fails ? 'failing' : 'well', ...(fails && { rate: 10 }) } as const;
    edges.set(`${from} ${to}`, note === undefined ? edge : { ...edge, isWeak: true, note });
  };
  for (const service of entered) addEdge(visitors, service);
  const shown = workloads.filter(({ role }) => role !== 'telemetry' && role !== 'load-generator');
  for (const { from, to, need, isAssumed } of calls) {
    if (need === 'telemetry' || !shown.some(({ name }) => name === from)) continue;
    for (const card of shownCardsOf(from)) addEdge(card, to, isAssumed ? 'assumed' : weakCalls[need]);
  }
  // These calls are known, or else the chain would not have them.
  for (const [i, to] of chain.slice(1).entries()) if (!edges.has(`${chain[i]} ${to}`)) addEdge(chain[i], to);
  const ids = new Set([
    visitors,
    ...shown.flatMap(({ name }) => shownCardsOf(name)),
    ...[...edges.values()].map(({ to }) => to),
    ...(cause === undefined ? [] : [cause]),
  ]);
  const nodes = [...ids].map((id): GraphNode => {
    const kind = id === visitors ? 'visitors' : id.startsWith('workload ') ? 'workload' : 'service';
    const name = id === visitors ? 'Clients' : id.replace('workload ', '');
    return { id, name, kind, state: id === cause ? 'cause' : failing.includes(id) ? 'failing' : 'well' };
  });
  return { nodes, edges: [...edges.values()], chain };
}

/** The most cards around a failure. With more, its fix would be far below. */
const nearCardsMax = 10;

/** Returns the part of a graph around its failure: the chain, then the callers of the cause, then what is next to them. */
export function nearFailure(graph: GraphData): GraphData {
  const { nodes, edges, chain = [] } = graph;
  const cause = nodes.find(({ state }) => state === 'cause')?.id;
  if (cause === undefined || nodes.length <= nearCardsMax + 4) return graph;
  const near = new Set([cause, ...chain.toReversed()]);
  const neighbours = [...near].flatMap((id) => [
    ...edges.filter(({ to }) => to === id).map(({ from }) => from),
    ...edges.filter(({ from }) => from === id).map(({ to }) => to),
  ]);
  for (const id of neighbours) if (near.size < nearCardsMax) near.add(id);
  return {
    chain,
    nodes: nodes.filter(({ id }) => near.has(id)),
    edges: edges.filter(({ from, to }) => near.has(from) && near.has(to)),
  };
}
