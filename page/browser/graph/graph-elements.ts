/** A graph of Services as plain data. The page makes it from a run, and a report from what it has found. */

import type { ShownPod } from '../../snapshot/cluster-change.ts';

/** `idle` has no traffic, or none that is known. */
export type CallState = 'well' | 'idle' | 'failing';

/** The visitors, a Service, or a workload that calls Services and has none itself. */
export interface GraphNode {
  readonly id: string;
  readonly name: string;
  readonly kind: 'visitors' | 'service' | 'workload';
  /** `cause` is the workload that a check has disrupted. The graph of a run has none. */
  readonly state: CallState | 'cause';
  readonly pods?: readonly Pick<ShownPod, 'health' | 'runs'>[];
  /** A few words on its card: `12/s`, `40% fail`, `2 replicas`. */
  readonly note?: string;
}

/** The calls of one node to another. */
export interface GraphEdge {
  readonly from: string;
  readonly to: string;
  readonly state: CallState;
  /** The requests per second. More of them make more dots. */
  readonly rate?: number;
  /** Whether the call is optional or only assumed. Its line is dotted, and its note should say why. */
  readonly isWeak?: boolean;
  /** What a tooltip and a screen reader say about it. */
  readonly note?: string;
}

/** A graph. Its first node, usually the visitors, begins the drawing. */
export interface GraphData {
  readonly nodes: readonly GraphNode[];
  readonly edges: readonly GraphEdge[];
  /** The ids along one way through the graph, caller first. It stands out, and the other lines fade. */
  readonly chain?: readonly string[];
}
