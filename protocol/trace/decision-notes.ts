/**
 * The log lines in which a component notes why it does something or nothing, where Kubernetes has no Event or condition
 * that says so. `troupe trace why` quotes them. They change nothing in a run.
 */

import type { Self } from '../actor.ts';
import type { KubernetesObject } from '../objects.ts';
import type { CauseCode } from '../reasons/cause.ts';
import { outputNote } from './output-notes.ts';
import { isRequestNote } from './request-notes.ts';

/** The text of these lines. */
export const decisionNote = 'decided';

export interface NotedObject {
  readonly kind: string;
  readonly namespace?: string | undefined;
  readonly name: string;
  /** Without it, any object of that name is meant. */
  readonly uid?: string;
}

export interface ComponentDecision {
  readonly code: CauseCode;
  /** A word that tells it from the component's other decisions. */
  readonly topic: string;
  /** Completes "the controller": `does not start the Job that is due`. */
  readonly does: string;
  /** Completes "because". */
  readonly because: string;
  /** The fields that have decided, as paths in a spec: `tolerations.0.operator`. */
  readonly fields?: readonly string[];
  /** The object that has these fields, if it is another one. */
  readonly fieldsOf?: NotedObject;
  readonly waitsFor?: NotedObject;
}

/** The fields of a line. It holds until the component's next one about that object. */
export type DecisionNote = { readonly about: NotedObject } & Partial<ComponentDecision>;

export function notedObjectOf({ kind, metadata: { namespace, name, uid } }: KubernetesObject): NotedObject {
  return { kind, ...(namespace && { namespace }), name, ...(uid && { uid }) };
}

/** Notes a decision about an object. Without one, the last no longer holds. */
export function noteDecision(
  self: Pick<Self, 'log'>,
  object: KubernetesObject,
  decision: ComponentDecision | undefined,
): void {
  self.log('debug', decisionNote, { about: notedObjectOf(object), ...decision });
}

/** Returns whether a log line is only for readers of traces. */
export function isTraceNote(text: string): boolean {
  return text === decisionNote || text === outputNote || isRequestNote(text);
}
