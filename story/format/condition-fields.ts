/** What a story writes for each condition. Their definitions are in `story/conditions/`. */

import type { CountComparison, DurationText } from './basic-values.ts';
import type { Target } from './target.ts';

/** The conditions on objects alone. */
interface ObjectConditionFields {
  ready?: string | readonly string[];
  pods?: PodsCondition;
  nodes?: NodesCondition;
  endpoints?: Readonly<Record<string, CountComparison>>;
}

export interface ConditionFields extends ObjectConditionFields {
  stable?: DurationText;
  clientsSee?: ClientViewCondition;
  answers?: string | readonly string[];
  traffic?: TrafficCondition;
  event?: EventCondition;
  log?: LogCondition;
  panics?: PanicsCondition;
  messages?: MessagesCondition;
  played?: PlaybackCondition;
  cel?: string;
  is?: string;
}

/** The parts of a run by its faults: before the first one, from then until the cluster has healed, and after that. */
export const faultPhaseNames = ['before', 'fault', 'after'] as const;

export type FaultPhase = (typeof faultPhaseNames)[number];

/** What `during` can name. A `change`, such as a rollout or a drain, can be in progress in any of the other phases. */
export const phases = [...faultPhaseNames, 'change'] as const;

export type Phase = (typeof phases)[number];

/** What the watches and informers of clients show, which may be old. */
export interface ClientViewCondition extends ObjectConditionFields {
  /** The replica of the API server that the clients use; every one by default. */
  server?: number;
}

export interface EventCondition {
  reason: string;
  about?: string;
  message?: string;
  count?: CountComparison;
}

export interface LogCondition {
  line: string;
  pod?: string;
  container?: string;
  addon?: string;
  count?: CountComparison;
}

export interface PanicsCondition {
  count?: CountComparison;
  except?: string | readonly string[];
}

export interface MessagesCondition {
  /** Their type; any by default. */
  type?: string;
  from?: Target;
  to?: Target;
  about?: string;
  /** Only messages that have this field, or this value in it. */
  field?: string;
  value?: string | number | boolean | null;
  count?: CountComparison;
}

export interface NodesCondition {
  count?: CountComparison;
  matching?: string;
  status?: string;
}

/** The progress of recorded changes that are played. */
export interface PlaybackCondition {
  /** Number of changes still to come. */
  left?: CountComparison;
  /** Number of changes that the API server refused. */
  refused?: CountComparison;
  /** Share of the time in which as many pods ran as in the recording, within `lag`. */
  pods?: string;
  lag?: DurationText;
}

export interface PodsCondition {
  namespace?: string;
  count?: CountComparison;
  matching?: string;
  status?: string;
  node?: string;
  restarts?: CountComparison;
  ready?: boolean;
}

export interface TrafficCondition {
  of?: string;
  during?: Phase;
  success?: string;
  failed?: CountComparison;
  p50?: string;
  p99?: string;
}
