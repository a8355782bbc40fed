/** Types of the steps and actions of a story as its file writes them. */

import type { AimedAt } from '../../faults/fault-definition.ts';
import {
  type FaultKindOn,
  type FormOfKind,
  faultKindsOn,
  type ParametersOf,
} from '../../faults/kinds/fault-catalog.ts';
import type { CloudPart, ZonePart } from '../../protocol/messages/cloud.ts';
import type { ActionFields } from './action-fields.ts';
import type { DurationText } from './basic-values.ts';
import type { Condition } from './condition.ts';
import type { LinkSelector, MessageSelector, NodeChoice, Target, TargetAliases } from './target.ts';

/**
 * A point of the run: before a message arrives, after an actor has entered a state, before etcd writes an object, or
 * after it has written one and before anybody is informed.
 */
export interface TriggerPoint {
  message?: string;
  from?: Target;
  to?: Target;
  about?: string;
  state?: string;
  of?: Target;
  writing?: string;
  written?: string;
  /** A field: of the object, where it has to change, or of the message body. */
  field?: string;
  /** The new value of the field, or the one in the message; any by default, and null for none. */
  value?: string | number | boolean | null;
  /** Which occurrence is meant, counted from 1. */
  nth?: number;
}

/** An action: at most one action field, its duration, and a text. */
export interface StoryAction extends StoryActions {
  /** How long a fault lasts. It ends by itself while the story continues. */
  for?: DurationText;
  /** Applies the fault to its targets one by one within this time, and heals them one by one in another order. */
  swizzle?: DurationText;
  say?: string;
  /** The cluster has to refuse the action with a message that has this text. */
  refused?: string;
}

/** A step: a time and an action. */
export interface Step extends StoryAction {
  /** A time since the start, or a point of the run at which the action is done. */
  at?: DurationText | TriggerPoint;
  after?: DurationText;
  when?: Condition;
  within?: DurationText;
  /**
   * Repeats the action, `times` in all, while the story continues; `about 1m` means random intervals with that mean.
   */
  every?: string;
  times?: number;
  /** After each interval, also waits for this. Repetitions that no longer fit into `times` intervals are left out. */
  waitFor?: Condition;
  /** Does one of these, chosen at random with the story's seed; each time anew. */
  random?: readonly StoryAction[];
}

/** How a step names the target of a fault, for each form of targets. */
interface StoryTargets {
  readonly links: LinkSelector;
  readonly messages: MessageSelector;
  readonly target: Target;
  readonly client: Target;
  readonly cloud: CloudPart;
  readonly zone: ZonePart;
}

/** The faults of the catalog, each with its targets and parameters. */
type FaultActions = {
  [Kind in FaultKindOn<keyof StoryTargets>]?: StoryTargets[FormOfKind<Kind>] & ParametersOf<Kind>;
};

type CloudFaultKind = FaultKindOn<'cloud'>;
type CloudActions = { [Kind in CloudFaultKind]?: FaultActions[Kind] | 'everywhere' };

/** All action fields. */
export interface StoryActions extends Omit<FaultActions, 'lose' | CloudFaultKind>, CloudActions, ActionFields {
  /**
   * Steps that run one after the other while the story continues. Their times count from the beginning of the group.
   */
  steps?: readonly Step[];
  /** `message` is the message at which the step is triggered. */
  lose?: 'message' | MessageSelector;
  registry?: AimedAt['registry'] | 'available';
}

/** The action fields as users can write them, before texts and aliases are expanded. */
export type WrittenActions = {
  [Name in keyof StoryActions]?: Name extends FaultKindOn<keyof StoryTargets> | 'heal'
    ? string | (Exclude<StoryActions[Name], string | undefined> & TargetAliases)
    : Name extends 'cordon' | 'uncordon' | 'drain'
      ? NodeChoice | { node: NodeChoice } | { zone: string }
      : Name extends 'steps'
        ? readonly WrittenStep[]
        : StoryActions[Name];
};

/** A step as users can write it. */
export interface WrittenStep extends Omit<Step, ActionName | 'random'>, WrittenActions {
  random?: readonly (Omit<StoryAction, ActionName> & WrittenActions)[];
}

export type ActionName = keyof StoryActions;
/** Faults of links and messages. */
export const linkActions = faultKindsOn('links', 'messages');
export type LinkActionName = (typeof linkActions)[number];
