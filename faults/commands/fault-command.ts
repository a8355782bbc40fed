/** Faults as data: the same from a command line, over NATS, on a cluster's own socket and from the steps of a story. */

import type { CloudPart, ZonePart } from '../../protocol/messages/cloud.ts';
import type { AimedAt, AimForm, MessageChoice } from '../fault-definition.ts';
import type { FaultKind, FormOfKind, ParametersOf } from '../kinds/fault-catalog.ts';

/** Selects the messages that a fault affects, with the ends of a link by their names. */
export interface MessageSelector extends Omit<MessageChoice, 'link'> {
  /** The two ends of a link. */
  readonly between?: readonly [a: LinkPlaces, b: LinkPlaces];
  /** Only messages from the first end of `between` to the second. */
  readonly oneWay?: boolean;
  readonly pods?: FoundPods;
}

/**
 * The addresses of the containers behind the pods that the ends of a link name. A commander of several hosts asks all
 * of them. A single host finds its pods by itself.
 */
export type FoundPods = Readonly<Record<string, readonly string[]>>;

/** What is at one end of a link: a place, a pod or a process, written as in `TargetName`; or several of them. */
export type LinkPlaces = string | readonly string[];

/** The link between two ends. */
export interface LinkSpec {
  readonly a: LinkPlaces;
  readonly b: LinkPlaces;
  readonly oneWay?: boolean;
  readonly pods?: FoundPods;
}

/** The target of a fault by its name. */
export interface TargetName {
  /**
   * One of these:
   * - a place: a machine, a zone, a host, or `*` for everything (`zone/NAME` or `host/NAME` where a
   *   machine has that name too)
   * - a control plane component, which means all its replicas: `kube-scheduler`
   * - a pod: `pod/NAME`, or `NAMESPACE/pod/NAME`
   * - the address of an actor or a pattern, with or without the cluster's token in front; it means the whole process
   */
  readonly whom: string;
  /** One container of a pod; all by default. */
  readonly container?: string;
}

/** The fields that say what a fault affects, for each form of targets. */
export interface TargetFields extends Record<AimForm, object> {
  readonly links: LinkSpec;
  readonly messages: MessageSelector;
  readonly target: TargetName;
  readonly registry: { readonly is: AimedAt['registry'] };
  readonly cloud: CloudPart;
  readonly zone: ZonePart;
  /** Pods, or an outside client: its user, or the program in its user agent; `*` stands for any text. */
  readonly client: { readonly client: string } | (TargetName & { readonly pods?: FoundPods });
}

/** The specification of one kind of fault: what it affects, and its parameters from the catalogue. */
export type FaultSpecOf<Kind extends FaultKind> = {
  readonly kind: Kind;
} & TargetFields[FormOfKind<Kind>] &
  Readonly<ParametersOf<Kind>>;
/** The specification of a fault. */
export type FaultSpec = { [Kind in FaultKind]: FaultSpecOf<Kind> }[FaultKind];

/** A fault with its duration, and who commands it. */
export interface FaultCommand {
  /** A unique ID: a command that arrives twice is carried out once. */
  readonly id: string;
  readonly fault: FaultSpec;
  /** Who commands it; for people. */
  readonly by: string;
  /** When it was commanded: ms since the Unix epoch, on the commander's clock; for people. */
  readonly at: number;
  /**
   * How long the fault lasts, in ms of the cluster's time. With `isForever` it has no end. With neither, it lasts as
   * long as its commander repeats the command at least every `commandLeaseMs`. A fault that is over at once, such as a
   * `restart`, has neither.
   */
  readonly forMs?: number;
  readonly isForever?: boolean;
  /** With `forMs`: the fault also ends when its commander stops repeating the command. */
  readonly isLeased?: boolean;
  /** The counter that several hosts share for this fault, from the answer to `prepare`. */
  readonly counter?: string;
}

/** ms of real time without a repeated command after which a fault ends. */
export const commandLeaseMs = 10_000;
/** Interval in ms of real time at which a commander repeats its command. */
export const commandRenewMs = 2_500;
