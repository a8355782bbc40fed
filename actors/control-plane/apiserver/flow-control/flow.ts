/** What API Priority and Fairness decides by: levels, FlowSchemas and flows. */

import type * as flowcontrol from '../../../../protocol/api-types/flowcontrol-v1.ts';
import type { FlowSchema } from '../../../../protocol/kubernetes/kinds/flowcontrol/flow-control-defaults.ts';

/** A priority level, with its share of the server. */
export interface Level {
  readonly name: string;
  /** The number of requests that it may serve at once, before it lends or borrows. Infinite for the exempt level. */
  readonly seats: number;
  /** The number of its seats that it never lends. */
  readonly guaranteed: number;
  /** The number of seats that it may borrow. */
  readonly borrowable: number;
  /** Undefined for a level that refuses requests instead of queuing them. */
  readonly queuing: Required<flowcontrol.QueuingConfiguration> | undefined;
}

/** Requests that share their queues: those of one user or namespace, as the FlowSchema says. */
export interface RequestFlow {
  readonly level: Level;
  /** What the hand of queues is dealt by. */
  readonly name: string;
}

/** The flow of the earlier requests of one sender that were alike. */
export interface KnownFlow extends RequestFlow {
  readonly type: string;
  readonly resource: string;
  readonly subresource: string;
  readonly namespace: string;
}

/** What decides on a request: the levels by name, and the FlowSchemas in the order in which they are tried. */
export interface FlowSettings {
  readonly levels: ReadonlyMap<string, Level>;
  readonly schemas: readonly FlowSchema[];
  /** Below this number of requests, each level has a free seat. */
  readonly alwaysFree: number;
  /** The flows of earlier requests, by their senders. */
  readonly flows: Map<string, KnownFlow[]>;
}
